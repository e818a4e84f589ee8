/** Loads what is "For you" in a project, whatever it subscribes to, and takes mentions off that list. */

import { isDeepStrictEqual } from 'node:util';
import { type HubError, onHubError } from '../../base/errors';
import type { ForYou, ForYouQuery, MentionedEntry } from '../../machine/cache-db/for-you';
import type { Env } from '../../machine/files/platform';
import { assertDone, isDone, type MentionId } from '../../model/entry/done-mentions';
import type { Note } from '../../model/entry/notes';
import { isAnswerUnread, isMentionRead, listReadAnswers, type ReadMark } from '../../model/entry/read-mark';
import type { ReceivedView } from '../../reading/view/entry-view';
import { readMentionState, updateMentionState } from '../cache/mention-state';
import { createUnsubscribedCache, findProjectCache, hasNarrowSubscription } from '../cache/project-cache';
import { loadDoneMark } from '../cache/read-marks';
import type { ProjectPaths } from '../project/project-directory';
import { type Connection, readConnection, requireConnection } from '../state/connection-file';
import type { Catalog } from './catalog';

/** Done is stored locally first, so the user shouldn't wait long for the hub. */
const DONE_TIMEOUT_MS = 3_000;

export interface UserForYou extends ForYou {
  /** The names that mention the user. */
  readonly names: readonly string[];
}

interface UserForYouQuery extends Pick<ForYouQuery, 'limit' | 'listsProposals' | 'entrySequence'> {
  /** Selects the replies and answers that are unread, or else all of them since a time. */
  readonly after: ReadMark | Date;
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

function toQuery(
  { after, isSelected = () => true, limit, listsProposals, entrySequence }: UserForYouQuery,
  project: string,
  done: (note: MentionId) => boolean,
): ForYouQuery {
  const common = { nowMs: Date.now(), isSelected, limit, project, listsProposals, entrySequence };
  if (after instanceof Date)
    return { ...common, replyRange: { afterSequence: 0, readSequences: [], since: after.toISOString() } };
  return {
    ...common,
    replyRange: { afterSequence: after.upTo, readSequences: listReadAnswers(after), since: '' },
    // The user may have chosen Done on another machine, which has its own read mark.
    isRead: (entry, note) => !isAnswerUnread({ sequence: note.sequence, entry }, after) || done(note),
  };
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

/** Lists the mentions that the user had read while that still took them off "For you". */
async function listReadBeforeDone(env: Env, connection: Connection, mentioned: readonly MentionedEntry[]) {
  if (mentioned.length === 0) return [];
  const mark = await loadDoneMark(env, connection);
  const { writtenAt = '' } = mark;
  return mentioned.flatMap(({ entry, mentions }) =>
    mentions.filter((mention) => mention.at <= writtenAt && isMentionRead(mention, entry, mark)),
  );
}

const NOTHING: UserForYou = { mentioned: [], replied: [], answers: [], flags: [], proposals: [], names: [] };

/**
 * Uses only local files, so call {@link refreshUnsubscribed} first.
 * @throws HubError if the connection or the cache is unusable
 */
export async function loadForYou(catalog: Catalog, query: UserForYouQuery): Promise<UserForYou> {
  const { env } = catalog.options;
  const connection = await readConnection(catalog.reader, env);
  if (connection === undefined || connection.client === '') return NOTHING;
  const { names, done: storedDone } = await readMentionState(env, connection);
  const unsubscribed = await catalog.openUnsubscribed();

  let done = storedDone;
  for (;;) {
    const recipient = { client: connection.client, names, done };
    const forYouQuery = toQuery(query, connection.project, (note) => isDone(note, recipient.done));
    const cached = await catalog.selectForYou(recipient, forYouQuery);
    const fetched = await unsubscribed?.selectForYou(recipient, forYouQuery);
    const mentioned = combine(cached?.mentioned, fetched?.mentioned, ({ mentions }) => mentions.at(-1));

    // Store these as done, so that the user's other machines learn of them, and select again to fill their places.
    const readMentions = await listReadBeforeDone(env, connection, mentioned);
    if (readMentions.length > 0) {
      done = { mentions: [...done.mentions, ...readMentions] };
      await updateMentionState(env, connection, { done }).catch(onHubError(() => undefined));
      continue;
    }

    return {
      mentioned,
      replied: combine(cached?.replied, fetched?.replied, ({ replies }) => replies.at(-1)),
      answers: combine(cached?.answers, fetched?.answers, (answer) => answer),
      flags: combineEntries(cached?.flags, fetched?.flags),
      proposals: combineEntries(cached?.proposals, fetched?.proposals),
      names,
    };
  }
}

/**
 * Takes mentions off "For you", on all of the user's machines.
 * @returns why the hub doesn't know yet. The next session tells it.
 * @throws HubError if they couldn't be stored on this machine
 */
export async function markMentionsDone(
  paths: ProjectPaths,
  env: Env,
  mentions: readonly MentionId[],
): Promise<HubError | undefined> {
  const connection = await requireConnection(paths, env);
  const { done } = await updateMentionState(env, connection, { done: { mentions } });
  assertDone(mentions, done);

  const { openProjectSession } = await import('../transport/address-failover');
  const { withSession } = await import('../transport/hub-session');
  const opening = openProjectSession({ paths, env }, connection, DONE_TIMEOUT_MS);
  return withSession(opening, (session) => session.request({ kind: 'mentions_done', done }, 'mentions_done')).then(
    () => undefined,
    onHubError((error) => error),
  );
}
