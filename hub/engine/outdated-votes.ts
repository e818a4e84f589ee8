/** Records that a vote no longer counts, whatever becomes of the one that has replaced it. See `Mark.outdates`. */

import { entryKey, type EntryName, isVote } from '../../core/model/entry/entry';
import { encodeMark } from '../../core/model/entry/mark-form';
import { isNoteBy } from '../../core/model/entry/notes';
import { appendMark } from './erase-notes';
import type { LogEngine } from './log-engine';
import type { LogSummary, NoteLine } from './log-summary';

export interface VoteLog {
  readonly engine: LogEngine;
  readonly summary: LogSummary;
}

/** Lists the agreements and objections on all versions of an entry, also the erased and hidden ones. */
async function listVotes({ summary }: VoteLog, version: EntryName): Promise<NoteLine[]> {
  const notes = await summary.findNotes([...(await summary.findVersions(entryKey(version)))]);
  return notes.filter(({ stance }) => isVote(stance)).sort((a, b) => a.at.localeCompare(b.at));
}

async function outdate({ engine }: VoteLog, vote: NoteLine, { origin, type, id }: EntryName): Promise<void> {
  const mark = encodeMark({ kind: 'reply', origin, type, ids: [id], outdates: vote.id });
  await appendMark(engine, { origin, client: vote.client, content: 'outdated', mark });
}

/**
 * Call this before a user's new vote is stored. If that then fails, they have said nothing, which is safe.
 * @param before the time of the new vote, if it is an old one that returns
 */
export async function outdateLastVote(
  log: VoteLog,
  version: EntryName,
  client: string,
  before?: string,
): Promise<void> {
  const isEarlier = (vote: NoteLine): boolean => isNoteBy(vote, client) && (before === undefined || vote.at < before);
  const vote = (await listVotes(log, version)).findLast(isEarlier);
  if (vote?.hasText === true) await outdate(log, vote, vote.entry);
}

/** Repeats the records for notes that move to another version, because the first ones stay hidden. */
export async function outdateMovedVotes(log: VoteLog, notes: readonly NoteLine[], target: EntryName): Promise<void> {
  const movedIds = new Set(notes.map(({ id }) => id));
  const votes = await listVotes(log, target);
  for (const [index, vote] of votes.entries()) {
    const isReplaced = (): boolean => votes.slice(index + 1).some((later) => isNoteBy(later, vote.client));
    if (movedIds.has(vote.id) && isReplaced()) await outdate(log, vote, target);
  }
}
