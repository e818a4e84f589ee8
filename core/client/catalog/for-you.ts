/** Loads what is "For you" in a project, whatever it subscribes to. */

import { isDeepStrictEqual } from 'node:util';
import { onHubError } from '../../base/errors';
import type { ForYou, ForYouQuery } from '../../machine/cache-db/for-you';
import { getOldestMentionTime } from '../../model/entry/done-mentions';
import type { Note } from '../../model/entry/notes';
import { hasReadItem } from '../../model/entry/read-mark';
import type { Recipient } from '../../model/lifecycle/audience';
import type { ReceivedView } from '../../reading/view/entry-view';
import { listOpenProposals } from '../../reading/view/open-proposals';
import { MENTION_STATE } from '../cache/mention-state';
import { createUnsubscribedCache, findProjectCache, hasNarrowSubscription } from '../cache/project-cache';
import { loadReadMark, type StoredReadMark } from '../cache/read-marks';
import { readConnection } from '../state/connection-file';
import { POSITIONS } from '../state/positions-file';
import type { Catalog } from './catalog';

export interface UserForYou extends ForYou {
  /** The names that mention the user. */
  readonly names: readonly string[];
}

interface UserForYouQuery extends Pick<ForYouQuery, 'limit' | 'listsProposals' | 'listsTasks' | 'entrySequence'> {
  /** Selects all replies and answers since a time, instead of the unread ones. */
  readonly since?: Date | undefined;
  /** Saves loading the machine's read mark again. */
  readonly mark?: StoredReadMark | undefined;
  readonly isSelected?: ForYouQuery['isSelected'] | undefined;
}

/**
 * Fetches the entries that are for the user, but that the subscription leaves out. Asks the hub only if it leaves any
 * out, and the project has synced something new.
 * @returns a warning if some may be missing
 */
export async function refreshUnsubscribed({ reader, options: { env } }: Catalog): Promise<string | undefined> {
  const refresh = async (): Promise<string | undefined> => {
    const cache = await findProjectCache(reader, env, () => undefined);
    if (cache === undefined || !hasNarrowSubscription(cache.connection)) return undefined;
    const fetched = await createUnsubscribedCache(env, cache.connection).entries.progress();
    const { cursor, since } = (await cache.entries.progress()) ?? {};
    // A project that subscribes to nothing has no cursor, so it can't tell whether anything is new.
    const hasCursor = cursor !== undefined && cache.connection.types?.length !== 0;
    if (hasCursor && isDeepStrictEqual(fetched?.cursor, cursor)) return undefined;
    const { fetchUnsubscribed } = await import('../cache/unsubscribed-entries');
    return fetchUnsubscribed(reader, env, cache, { cursor: cursor ?? { sequence: 0, digest: '' }, since });
  };
  const reason = await refresh().catch(onHubError(({ problem }) => problem));
  return reason && `Mentions and replies outside this project's subscription may be missing. ${reason}`;
}

/**
 * Says what a machine's read mark adds to the user's positions. Until the user has looked at the feed here, the mark only
 * says where the machine has joined, and a reply from before that may still be unread.
 */
export function describeMachine(mark: StoredReadMark | undefined): Pick<ForYouQuery, 'replyRange' | 'wasRead'> {
  if (mark?.lookedAt !== undefined)
    return {
      replyRange: { afterSequence: mark.upTo, since: '' },
      wasRead: (entry, item) => hasReadItem(item, entry, mark),
    };

  const [since = ''] = [getOldestMentionTime(Date.now()), mark?.upToTime].sort();
  const opened = { upTo: 0, beyond: mark?.beyond ?? [] };
  return { replyRange: { afterSequence: 0, since }, wasRead: (entry, item) => hasReadItem(item, entry, opened) };
}

/**
 * Combines two lists, newest first. An entry is in both if the project has only some of its versions.
 * @param fetched has all versions, so it wins
 */
function combine<Item extends { readonly entry: ReceivedView }>(
  cached: readonly Item[] = [],
  fetched: readonly Item[] = [],
  getLast: (item: Item) => Pick<Note, 'sequence'> | undefined,
): Item[] {
  const itemsByEntry = new Map([...cached, ...fetched].map((item) => [item.entry.sequence, item]));
  return [...itemsByEntry.values()].sort((a, b) => (getLast(b)?.sequence ?? 0) - (getLast(a)?.sequence ?? 0));
}

/** Like {@link combine}, for lists of entries. */
function combineEntries<Entry extends ReceivedView>(
  cached: readonly Entry[] = [],
  fetched: readonly Entry[] = [],
): Entry[] {
  const entriesBySequence = new Map([...cached, ...fetched].map((entry) => [entry.sequence, entry]));
  return [...entriesBySequence.values()].sort((a, b) => b.sequence - a.sequence);
}

type User = Omit<Recipient, 'projects'>;

async function selectFromBoth(catalog: Catalog, user: User, query: ForYouQuery): Promise<ForYou> {
  const cached = await catalog.selectForYou(user, query);
  const fetched = await (await catalog.openUnsubscribed())?.selectForYou(user, query);
  return {
    mentioned: combine(cached?.mentioned, fetched?.mentioned, ({ mentions }) => mentions.at(-1)),
    replied: combine(cached?.replied, fetched?.replied, ({ replies }) => replies.at(-1)),
    answers: combine(cached?.answers, fetched?.answers, (answer) => answer),
    flags: combineEntries(cached?.flags, fetched?.flags),
    proposals: listOpenProposals(combineEntries(cached?.proposals, fetched?.proposals)),
    tasks: combineEntries(cached?.tasks, fetched?.tasks),
  };
}

/** @returns undefined if the project has no user */
export async function loadUser(catalog: Catalog, mark: StoredReadMark | undefined): Promise<User | undefined> {
  const { env } = catalog.options;
  const connection = await readConnection(catalog.reader, env);
  if (connection === undefined || connection.client === '') return undefined;
  const { names, teams } = await MENTION_STATE.read(env, connection);
  const user = { client: connection.client, names, teams, positions: await POSITIONS.read(env, connection) };
  if (mark === undefined || mark.hasPositions === true) return user;

  const { carryOverReads } = await import('./upgrade/read-replies');
  const replyRange = { afterSequence: 0, since: '' };
  const query = { nowMs: Date.now(), replyRange, isSelected: () => true, listsRead: true, limit: Infinity };
  const carried = await carryOverReads(catalog.reader, env, mark, await selectFromBoth(catalog, user, query));
  return { ...user, positions: [...user.positions, ...carried] };
}

const NOTHING: UserForYou = { mentioned: [], replied: [], answers: [], flags: [], proposals: [], tasks: [], names: [] };

/**
 * Uses only local files, so call {@link refreshUnsubscribed} first.
 * @throws HubError if the connection or the cache is unusable
 */
export async function loadForYou(catalog: Catalog, query: UserForYouQuery): Promise<UserForYou> {
  const { since, isSelected = () => true, limit, listsProposals, listsTasks, entrySequence } = query;
  const mark = query.mark ?? (await loadReadMark(catalog.reader, catalog.options.env));
  const user = await loadUser(catalog, mark);
  if (user === undefined) return NOTHING;

  const { project } = (await readConnection(catalog.reader, catalog.options.env)) ?? {};
  const range = since && { replyRange: { afterSequence: 0, since: since.toISOString() }, listsRead: true };
  const selection = { nowMs: Date.now(), isSelected, limit, project, listsProposals, listsTasks, entrySequence };
  return {
    ...(await selectFromBoth(catalog, user, { ...selection, ...describeMachine(mark), ...range })),
    names: user.names,
  };
}
