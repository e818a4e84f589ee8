/** `ctx feed --done <id>`: takes the user's mentions on some entries off "For you". */

import type { ProgramIo } from '../../../core/base/program-io';
import {
  loadForYou,
  loadShownMentions,
  markAsRead,
  saveDonePositions,
  type ShownMentions,
  listOtherReplies,
  listShownMentions,
} from '../../../core/client/catalog/user-feed';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { resolveReaderProject } from '../../../core/client/setup/reader-project';
import { ANONYMOUS_READER } from '../../../core/model/entry/read-mark';
import { type Mention, toPositions } from '../../../core/model/lifecycle/audience';
import { getNewestSequence, type ReceivedView } from '../../../core/reading/view/entry-view';
import { openCatalog } from '../../common/open-catalog';
import { createNoticePrinter, type JsonFlag, printResult, sanitizeLine, sanitizeTitle } from '../../common/output';
import { getTerminalStyle } from '../../common/terminal-style';
import { resolveEntryOrLink } from '../common/entry-lookup';
import { formatMentions, formatReplies } from './feed-text';
import { toMentionJson } from './mention-json';

export async function runFeedDone(references: readonly string[], flags: JsonFlag, io: ProgramIo): Promise<void> {
  const shownByProject = new Map<string, ShownMentions>();
  const beforeSync = async (paths: ProjectPaths): Promise<void> => {
    if (shownByProject.has(paths.root)) return;
    const catalog = await openCatalog(paths, io, { reader: await resolveReaderProject(paths, io.env) });
    shownByProject.set(paths.root, await loadShownMentions(catalog));
  };
  // Look all of them up first, so that a mistyped one changes nothing.
  const resolvedEntries = [];
  for (const reference of references) resolvedEntries.push(await resolveEntryOrLink(reference, { io, beforeSync }));

  const style = getTerminalStyle(io);
  const results: object[] = [];
  let text = '';
  let warning: string | undefined;
  for (const { entry, catalog } of resolvedEntries) {
    const { id, type, number, origin = catalog.project } = entry;
    const isSelected = (other: ReceivedView): boolean =>
      other.sequence === getNewestSequence(entry) || (other.origin === origin && other.first_id === id);
    const forYou = await loadForYou(catalog, { isSelected, limit: 1 });
    const [item] = forYou.mentioned;
    const name = sanitizeLine(await catalog.getShortId(entry));
    const label = `${name}: ${sanitizeTitle(entry.title)}`;
    if (item === undefined) {
      results.push({ id, type, origin, number, count: 0 });
      text += `No mention waits for you on ${label}\n`;
      continue;
    }

    const shown = shownByProject.get(catalog.paths.root) ?? { catalog, mentions: [], progress: undefined };
    const closed = await listShownMentions(item, shown);
    const format = (mentions: readonly Mention[]): string =>
      mentions.length === 0 ? '' : formatMentions([{ ...item, mentions }], [name], { reader: ANONYMOUS_READER }, style);
    if (closed.length > 0) {
      const error = await saveDonePositions(catalog.reader, io.env, toPositions(item.entry, closed, 'done'));
      warning = error && `The hub and your other machines learn of this with the next sync. ${error.problem}`;
      if (closed.some(({ note }) => note === undefined)) await markAsRead(catalog.reader, io.env, [item.entry]);
      // Done reads the conversation up to there, so print what the user hasn't read of it.
      const lastClosed = Math.max(...closed.map(({ sequence }) => sequence));
      const replied = listOtherReplies(forYou)
        .map((other) => ({ ...other, replies: other.replies.filter(({ sequence }) => sequence < lastClosed) }))
        .filter(({ replies }) => replies.length > 0);
      text += `Done with ${label}\n${format(closed.filter(({ isRead }) => isRead !== true))}${formatReplies(replied, [name], style)}`;
    }

    const open = item.mentions.slice(closed.length);
    const openJson = open.length > 0 && { new_mentions: open.map((mention) => toMentionJson(mention, item.entry)) };
    results.push({ id, type, origin, number, count: closed.length, ...openJson });
    if (open.length > 0)
      text += `This has just arrived, and stays open until you reply or run the command again:\n${format(open)}`;
  }
  printResult(flags, io, 'mentions_done', { entries: results }, text);
  if (warning !== undefined) createNoticePrinter(io)(warning);
}
