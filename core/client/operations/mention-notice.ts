/** Finds the users that a text can mention, and tells its writer whom it does. */

import { HubError, onHubError } from '../../base/errors';
import { abbreviateList } from '../../base/units';
import { selectRecentClients } from '../../machine/cache-db/client-queries';
import { getPersonName } from '../../model/entry/entry';
import { listMentions, listNamesOf } from '../../model/entry/mentions';
import { isPersonName, RESERVED_NAMES } from '../../model/protocol/roles';
import { findProjectCache } from '../cache/project-cache';
import { readConnection } from '../state/connection-file';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import type { LoadedProject } from './loaded-project';

/** Sentences for the writer. They don't say who will be told, which would reveal other users' read limits. */
export interface MentionNotice {
  /** Such as `Mentions ada and bob.` */
  readonly summary?: string | undefined;
  /** Names the mentions that match no user, or that couldn't be checked. */
  readonly warning?: string | undefined;
}

interface UserNames {
  readonly names: readonly string[];
  /** Whether these are all of the hub's users. The cache knows only those who have shared an entry. */
  readonly isComplete: boolean;
  /** Set if the hub might have given the names, but didn't respond. */
  readonly error?: HubError;
}

/** The text is already shared, so the user shouldn't wait long for the notice. */
const NAMES_TIMEOUT_MS = 3_000;
const MAX_LISTED_NAMES = 10;

const keepUserNames = (names: readonly string[]): string[] =>
  [...new Set(names)].filter((name) => isPersonName(name) && !RESERVED_NAMES.has(name)).sort();

async function requestNames({ paths, options }: LoadedProject): Promise<readonly string[] | undefined> {
  const { env, signal } = options;
  const connection = await readConnection(paths, env);
  if (connection === undefined) return undefined;
  const opening = openProjectSession({ paths, env }, connection, NAMES_TIMEOUT_MS, signal);
  const response = await withSession(opening, (session) => session.request({ kind: 'user_names' }, 'user_names'));
  return response.names;
}

async function readCachedNames({ paths, options }: LoadedProject): Promise<string[]> {
  const cache = await findProjectCache(paths, options.env, () => undefined);
  if (cache === undefined) return [];
  const clients = (await cache.entries.read(selectRecentClients)) ?? [];
  return keepUserNames([cache.connection.client, ...clients].map(getPersonName));
}

export async function loadUserNames(loaded: LoadedProject): Promise<UserNames> {
  const response = await requestNames(loaded).catch(onHubError((error) => error));
  if (response !== undefined && !(response instanceof HubError)) {
    return { names: keepUserNames(response), isComplete: true };
  }

  const names = await readCachedNames(loaded).catch(onHubError(() => []));
  // A hub denies the names to a user with read limits.
  const isExpected = response === undefined || response.code === 'forbidden';
  return isExpected ? { names, isComplete: false } : { names, isComplete: false, error: response };
}

const formatNames = (names: readonly string[]): string =>
  new Intl.ListFormat('en-GB').format(abbreviateList(names, MAX_LISTED_NAMES, ''));

function describeUnmatched(mentions: readonly string[], users: UserNames): string | undefined {
  if (mentions.length === 0) return undefined;
  const list = formatNames(mentions.map((name) => `@${name}`));
  if (users.error !== undefined) return `Couldn't check ${list}. ${users.error.problem}`;
  if (!users.isComplete) return undefined;
  return `${list} ${mentions.length === 1 ? 'matches' : 'match'} no user on this hub.`;
}

export async function describeMentions(loaded: LoadedProject, texts: readonly string[]): Promise<MentionNotice> {
  const mentions = new Set(texts.flatMap((text) => listMentions(text)));
  if (mentions.size === 0) return {};

  const users = await loadUserNames(loaded);
  const mentionedUsers = users.names.filter((user) => listNamesOf(user).some((name) => mentions.has(name)));
  const knownNames = new Set(mentionedUsers.flatMap(listNamesOf));
  const unmatched = [...mentions].filter((name) => !knownNames.has(name));
  return {
    summary: mentionedUsers.length === 0 ? undefined : `Mentions ${formatNames(mentionedUsers)}.`,
    warning: describeUnmatched(unmatched, users),
  };
}
