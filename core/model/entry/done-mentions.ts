/**
 * Keeps track of the mentions that a user is done with. The hub and each of the user's machines have a list, and
 * merging gives the same result whatever the order, so the lists may be exchanged at any time.
 */

import { HubError } from '../../base/errors';
import { DAY_MS } from '../../base/units';

/** How long a mention stays under "For you" if the user does nothing about it. */
const MENTION_DAYS = 30;
/** The list is in every `hello`, and must fit in one request. */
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

/**
 * Combines lists, and drops the mentions that have expired anyway. A full list drops its oldest, which are then open
 * again: the user sees that, but wouldn't see a question that was closed for them.
 */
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

/**
 * @param done the list after the mentions were added to it
 * @throws HubError `too_large` if it had no room for one of them
 */
export function assertDone(mentions: readonly MentionId[], done: DoneMentions): void {
  if (done.mentions.length < MAX_DONE_MENTIONS || mentions.every((mention) => isDone(mention, done))) return;
  const count = MAX_DONE_MENTIONS.toLocaleString('en-US');
  throw new HubError('too_large', `Can't mark this as done, because you are done with ${count} newer items.`, {
    advice: `Reply to it instead, or wait until it is ${MENTION_DAYS} days old.`,
  });
}
