/** Finds whom a proposal or a task asks by name. A team's mention only tells its users, so it never counts here. */

import { getPersonName } from '../entry/entry';
import type { EntryType } from '../entry/entry-types';
import { listMentions, listNamesOf, mentionsUser } from '../entry/mentions';
import { isOpenProposal, type LifecycleFields } from '../entry/stage';
import type { Tally } from '../entry/tally';
import { canRead, type ReadLimits, toReadFilter } from '../protocol/read-access';

/** The hub's users. A reader with read limits doesn't get this list. */
export interface UserList {
  readonly names: readonly string[];
  /** For each user who can't read everything, the limits of each of their clients. */
  readonly limits?: readonly { readonly name: string; readonly reads: readonly ReadLimits[] }[] | undefined;
}

interface AskingEntry extends LifecycleFields {
  readonly type: EntryType;
  readonly content: string;
  readonly tally?: Tally | undefined;
}

/** Adds the users who have yet to answer to the tally of an open proposal. */
export function addAwaited<Entry extends AskingEntry>(
  entry: Entry,
  origin: string,
  users: UserList | undefined,
): Entry {
  const mentions = users !== undefined && isOpenProposal(entry) ? new Set(listMentions(entry.content)) : undefined;
  if (users === undefined || mentions === undefined || mentions.size === 0) return entry;

  const { agreed = [], objected = [] } = entry.tally ?? {};
  const settled = new Set([getPersonName(entry.author ?? ''), ...[...agreed, ...objected].map(({ user }) => user)]);
  const names = new Set(users.names);
  const isAsked = (user: string): boolean =>
    listNamesOf(user, (name) => names.has(name)).some((name) => mentions.has(name));
  const mayRead = (user: string): boolean => {
    const reads = users.limits?.find(({ name }) => name === user)?.reads;
    return reads?.some((limits) => canRead(toReadFilter(limits), { origin, type: entry.type })) ?? true;
  };

  const waiting = users.names.filter((user) => !settled.has(user) && isAsked(user) && mayRead(user));
  return waiting.length === 0 ? entry : { ...entry, tally: { agreed, objected, waiting } };
}

/** @param names those that mention the user */
export function isOpenTaskFor(entry: AskingEntry, names: readonly string[]): boolean {
  if (entry.type !== 'task' || entry.stage === 'obsolete' || entry.dormant === true) return false;
  const isFinished = entry.done_by !== undefined || entry.draft?.status !== undefined;
  return !isFinished && entry.archived !== true && mentionsUser(entry.content, names);
}
