/** Finds the users that a text can mention, and tells its writer whom it does. */

import { HubError, onHubError } from '../../base/errors';
import { selectRecentClients } from '../../machine/cache-db/client-queries';
import { selectEntryCounts } from '../../machine/cache-db/project-totals';
import { type EntryName, type EntryType, getPersonName } from '../../model/entry/entry';
import {
  type CheckedMentions,
  formatNames,
  type MentionNotice,
  summarizeMentions,
} from '../../model/entry/mention-notice';
import { EVERYONE, listMentions } from '../../model/entry/mentions';
import { isPersonName, RESERVED_NAMES } from '../../model/protocol/roles';
import { findProjectCache } from '../cache/project-cache';
import { requireConnection } from '../state/connection-file';
import { openProjectSession } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import type { LoadedProject } from './loaded-project';

/** A text that was shared, and the entry that it is in or on. */
export interface MentioningText {
  readonly content: string;
  readonly type: EntryType;
  /** Defaults to the writer's project. */
  readonly origin?: string | undefined;
}

/** The text is already shared, so the user shouldn't wait long for the notice. */
const NAMES_TIMEOUT_MS = 3_000;

const keepUserNames = (names: readonly string[]): string[] =>
  [...new Set(names)].filter((name) => isPersonName(name) && !RESERVED_NAMES.has(name)).sort();

/** @throws HubError `forbidden` for a user with read limits */
async function requestNames({ paths, options }: LoadedProject, entry?: Omit<EntryName, 'id'>) {
  const { env, signal } = options;
  const connection = await requireConnection(paths, env);
  const opening = openProjectSession({ paths, env }, connection, NAMES_TIMEOUT_MS, signal);
  const response = await withSession(opening, (session) =>
    session.request({ kind: 'user_names', entry }, 'user_names'),
  );
  return { ...response, names: keepUserNames(response.names) };
}

async function readCachedNames({ paths, options }: LoadedProject): Promise<string[]> {
  const cache = await findProjectCache(paths, options.env, () => undefined);
  if (cache === undefined) return [];
  const clients = (await cache.entries.read(selectRecentClients)) ?? [];
  const projects = (await cache.entries.read(selectEntryCounts))?.keys() ?? [];
  const users = keepUserNames([cache.connection.client, ...clients].map(getPersonName));
  return [...new Set([...users, ...projects, EVERYONE])];
}

/** Lists the hub's users and then its teams, or else those that the cache knows because they have shared an entry. */
export function loadUserNames(loaded: LoadedProject): Promise<readonly string[]> {
  return requestNames(loaded)
    .then(({ names, teams = [] }) => [...names, ...teams])
    .catch(onHubError(() => readCachedNames(loaded)))
    .catch(onHubError(() => []));
}

export async function describeMentions(
  loaded: LoadedProject,
  texts: readonly MentioningText[],
): Promise<MentionNotice> {
  const checked: CheckedMentions[] = [];
  // Read limits name only projects and types, so one request covers all such texts.
  for (const group of Map.groupBy(texts, ({ origin, type }) => `${origin}/${type}`).values()) {
    const mentions = new Set(group.flatMap(({ content }) => listMentions(content)));
    const [first] = group;
    if (first === undefined || mentions.size === 0) continue;

    const entry = { origin: first.origin ?? loaded.project, type: first.type };
    const users = await requestNames(loaded, entry).catch(onHubError((error) => error));
    if (users instanceof HubError)
      return users.code === 'forbidden'
        ? {}
        : { warning: `Couldn't check ${formatNames(mentions, '@')}. ${users.problem}` };

    checked.push({ mentions, users });
  }
  return summarizeMentions(checked);
}
