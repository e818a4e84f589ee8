/** Lists of single mentions: that of a `mentions_done` request, and that of what an editor has announced. */

import { DAY_MS } from '../../base/units';

/** How long a mention stays under "For you" if the user does nothing about it. */
const MENTION_DAYS = 30;
/** A list must fit in one request. */
export const MAX_DONE_MENTIONS = 2_000;

/** A restored hub reuses sequence numbers, so the time is part of a mention's identity. */
export interface MentionId {
  /** The position in the log of the version or note that brought the mention. */
  readonly sequence: number;
  /** When the hub received that, in UTC with milliseconds. */
  readonly at: string;
}

export interface DoneMentions {
  /** Oldest first. */
  readonly mentions: readonly MentionId[];
}

export const NOTHING_DONE: DoneMentions = { mentions: [] };

/** Returns the time of the oldest mention that can still be open. */
export const getOldestMentionTime = (nowMs: number): string => new Date(nowMs - MENTION_DAYS * DAY_MS).toISOString();

const getKey = ({ sequence, at }: MentionId): string => `${at} ${sequence}`;

/** A list is immutable, and is asked about each of the user's mentions and replies. */
const keysByList = new WeakMap<DoneMentions, ReadonlySet<string>>();

export function isDone(mention: MentionId, done: DoneMentions): boolean {
  const keys = keysByList.get(done) ?? new Set(done.mentions.map(getKey));
  keysByList.set(done, keys);
  return keys.has(getKey(mention));
}

/** Combines lists, and drops the mentions that have expired anyway. A full list drops its oldest. */
export function mergeDoneMentions(lists: readonly DoneMentions[], nowMs: number): DoneMentions {
  const oldestTime = getOldestMentionTime(nowMs);
  const mentionsByKey = new Map<string, MentionId>();
  for (const { sequence, at } of lists.flatMap(({ mentions }) => mentions)) {
    if (at >= oldestTime) mentionsByKey.set(getKey({ sequence, at }), { sequence, at });
  }

  const sorted = [...mentionsByKey.values()].sort(
    (a, b) => Date.parse(a.at) - Date.parse(b.at) || a.sequence - b.sequence,
  );
  return { mentions: sorted.slice(-MAX_DONE_MENTIONS) };
}
