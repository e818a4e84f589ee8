/**
 * Keeps track of the mentions that a user is done with. The hub and each of the user's machines have a list, and
 * merging only ever adds to it, so the lists may be exchanged in any order.
 */

import { DAY_MS } from '../../base/units';

/** How long a mention stays under "For you" if the user does nothing about it. */
const MENTION_DAYS = 30;
/** The hub sends the list with every `hello`. */
export const MAX_DONE_MENTIONS = 500;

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
  /** Every mention up to this time is done. It takes the place of the oldest ones in a list that has grown too long. */
  readonly up_to?: string | undefined;
}

export const NOTHING_DONE: DoneMentions = { mentions: [] };

/** Returns the time of the oldest mention that can still be open. */
export const getOldestMentionTime = (nowMs: number): string => new Date(nowMs - MENTION_DAYS * DAY_MS).toISOString();

export const isDone = ({ sequence, at }: MentionId, done: DoneMentions): boolean =>
  at <= (done.up_to ?? '') || done.mentions.some((other) => other.sequence === sequence && other.at === at);

/** Combines lists, and drops the mentions that have expired anyway. */
export function mergeDoneMentions(lists: readonly DoneMentions[], nowMs: number): DoneMentions {
  const oldestTime = getOldestMentionTime(nowMs);
  let upTo = '';
  const mentionsByKey = new Map<string, MentionId>();
  for (const list of lists) {
    if (list.up_to !== undefined && list.up_to > upTo) upTo = list.up_to;
    for (const { sequence, at } of list.mentions) mentionsByKey.set(`${at} ${sequence}`, { sequence, at });
  }

  const sorted = [...mentionsByKey.values()].sort(
    (a, b) => Date.parse(a.at) - Date.parse(b.at) || a.sequence - b.sequence,
  );
  const lastDropped = sorted.at(-MAX_DONE_MENTIONS - 1);
  if (lastDropped !== undefined && lastDropped.at > upTo) upTo = lastDropped.at;

  const mentions = sorted.filter(({ at }) => at > upTo && at >= oldestTime);
  return upTo < oldestTime ? { mentions } : { mentions, up_to: upTo };
}
