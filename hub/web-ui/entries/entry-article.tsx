/** Feeds an entry from the hub to the components that print its page. */

import type { JSX, RenderableProps } from 'preact';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { entryKey } from '../../../core/model/entry/entry';
import { describeTally, listStances } from '../../../core/model/entry/tally';
import type { EntryDetail } from '../../../core/model/protocol/web-api';
import { Article } from '../../../core/reading/components/article';
import { useSectionScrolling } from '../common/text-anchors';
import { findPendingDone, findRow, toggleDone } from '../inbox/for-you';
import { buildAdoption, useAdoption } from '../rules/rule-adoption';
import * as state from '../state/state';
import { useTextModule } from '../text/page-host';
import { buildUnformatted, createTextLinks } from '../text/text-links';
import { buildHeader, buildHistory, toNote } from './entry-header';
import { askToErase, createReplyHost, NO_REPLY_REASONS } from './reply';

export function EntryArticle({ entry, children }: RenderableProps<{ readonly entry: EntryDetail }>): JSX.Element {
  const { origin, rule } = entry;
  const user = state.currentUser.value;
  const key = entryKey({ origin, id: entry.first_id ?? entry.id });
  const row = findRow(key);

  // Only what was waiting when the page opened moves the reader.
  const openedRow = useMemo(() => row, [state.forYou.value === undefined, state.isPageOpen.value]);
  const marked = state.openNote.value || openedRow?.note;
  const withNotes = state.entryWithAllNotes.value ?? entry;
  const isMarkedLoaded = marked === undefined || withNotes.conversation.some(({ sequence }) => sequence === marked);
  useEffect(() => {
    if (!isMarkedLoaded) state.showAllNotes();
  }, [isMarkedLoaded]);

  const textModule = useTextModule();
  const adoption = useAdoption(origin, rule?.name);
  const line = state.passageLine.value;
  // Links keep the list's filters, which are in the page's address.
  const href = state.entryHref(entry.sequence);
  // The entry is loaded again whenever anyone shares anything, and its text rarely changes with that.
  const textKey = useMemo(
    () => JSON.stringify({ ...entry, last: 0, others: [], conversation: [], reply_count: 0, tally: 0 }),
    [entry],
  );
  const text = useMemo(() => {
    const links = { ...createTextLinks(entry, origin), askedName: openedRow?.name };
    return textModule?.buildEntryText(entry, links, line, buildAdoption(adoption, origin, rule?.name));
  }, [textKey, textModule, adoption, line, href, openedRow]);

  const remarks = useMemo(() => {
    const notes = { notes: withNotes.conversation.map(toNote), omitted: withNotes.omitted_from_conversation };
    const client = user?.replies === 'allowed' ? user.name : undefined;
    const asking = row?.mentions.map(({ sequence }) => sequence) ?? [];
    return textModule?.buildRemarks(notes, { client, links: createTextLinks(withNotes, origin), asking, marked });
  }, [withNotes, textModule, user, row, marked, href]);
  // Later replies can push the marked one off the page until all are loaded. It is revealed only once.
  const revealed = useRef<number | undefined>(undefined);
  if (isMarkedLoaded) revealed.current = marked;
  useSectionScrolling([text === undefined, line, revealed.current, openedRow?.name]);

  const conversation = remarks && {
    ...remarks,
    key,
    replyCount: entry.reply_count,
    tally: describeTally(entry.tally),
    stances: entry.replaced_by === undefined ? listStances(entry) : [],
    question: row?.name === undefined || row.mentions.length === 0 ? undefined : row.summary,
    noReplyReason: entry.flags.includes('hidden') || !user ? [] : NO_REPLY_REASONS[user.replies],
  };
  const host = {
    ...createReplyHost(entry, key),
    showAll: state.showAllNotes,
    erase: askToErase,
    markDone: () => row && toggleDone(row),
    canUndoDone: row !== undefined && findPendingDone(row) !== undefined,
    showsNumbers: user?.operator === true,
  };
  const page = {
    ...buildHeader(entry, textModule?.buildTitle(entry.title) ?? entry.title),
    text: text ?? buildUnformatted(entry.fields.map((field) => field.text).join('\n\n')),
    conversation,
    sections: [buildHistory(entry)],
  };
  return (
    <Article page={page} host={host}>
      {children}
    </Article>
  );
}
