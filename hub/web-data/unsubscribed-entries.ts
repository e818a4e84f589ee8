/** Finds the entries that are for a user, but that one of their projects doesn't receive. */

import type { EntryReader } from '../../core/machine/cache-db/entry-reader';
import { selectForYou } from '../../core/machine/cache-db/for-you';
import { ReplyQueries } from '../../core/machine/cache-db/reply-queries';
import type { Sqlite } from '../../core/machine/database/sqlite';
import { getOldestMentionTime } from '../../core/model/entry/done-mentions';
import type { Recipient } from '../../core/model/lifecycle/audience';
import { canRead, type ReadLimits, toReadFilter } from '../../core/model/protocol/read-access';
import type { ReceivedView } from '../../core/reading/view/entry-view';

const MAX_ENTRIES = 100;
/** How many of an entry's newest notes come with it. */
const MAX_NOTES = 200;

export interface ProjectSubscription extends ReadLimits {
  readonly project: string | undefined;
  /** The project has nothing that the hub received before this time. */
  readonly since: string | undefined;
}

export interface UnsubscribedEntries {
  /** The positions in the log of each entry's versions and notes. */
  readonly sequencesByEntry: readonly (readonly number[])[];
  readonly hasMore: boolean;
}

export function selectUnsubscribed(
  sql: Sqlite,
  entries: EntryReader,
  recipient: Recipient,
  subscription: ProjectSubscription,
  nowMs: number,
): UnsubscribedEntries {
  const { project, since = '' } = subscription;
  const filter = toReadFilter(subscription, project);
  const isUnsubscribed = (entry: ReceivedView): boolean =>
    entries.shared
      .findVersions(entry)
      ?.some((version) => !canRead(filter, version) || (version.received_at ?? '') < since) === true;

  // Only the client knows what was read. It also keeps an entry whose mention was just answered, whose page is open.
  const { mentioned, replied, answers, flags, proposals, tasks } = selectForYou(sql, entries, recipient, {
    nowMs,
    replyRange: { afterSequence: 0, since: getOldestMentionTime(nowMs) },
    project,
    listsProposals: true,
    listsTasks: true,
    isSelected: isUnsubscribed,
    listsRead: true,
    listsClosed: true,
    limit: MAX_ENTRIES + 1,
  });
  const waiting = [...flags, ...proposals, ...tasks].filter(isUnsubscribed);
  const all = [...[...mentioned, ...replied, ...answers].map(({ entry }) => entry), ...waiting];
  const distinct = [...new Map(all.map((entry) => [entry.sequence, entry])).values()];

  const listSequences = (entry: ReceivedView): number[] => {
    const { notes } = entries.loadConversation(entry, MAX_NOTES);
    const mentions = mentioned.find((other) => other.entry.sequence === entry.sequence)?.mentions ?? [];
    const versions = entries.shared.findVersions(entry);
    const lines = [...(versions ?? []), ...notes, ...mentions.slice(-MAX_NOTES)];
    const stanceLines = versions === undefined ? [] : new ReplyQueries(sql, entries.shared).listStanceLines(versions);
    return [...new Set([...lines.map(({ sequence }) => sequence), ...stanceLines])].filter((sequence) => sequence > 0);
  };
  return {
    sequencesByEntry: distinct.slice(0, MAX_ENTRIES).map(listSequences),
    hasMore: distinct.length > MAX_ENTRIES,
  };
}
