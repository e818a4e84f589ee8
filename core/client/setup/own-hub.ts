/** Lets the user who runs a hub read it without an invitation. The hub stores nothing about such a reader. */

import { ctxHome, type Env } from '../../machine/files/platform';
import { readGitUserName } from '../../machine/git/config';
import { localAddress } from '../../machine/local-hub/control-client';
import { defaultDataDir } from '../../machine/local-hub/default-data-dir';
import { readHubFile } from '../../machine/local-hub/hub-file';
import { getDefaultClientName } from '../project/client-name';
import type { Connection } from '../state/connection-file';
import { findDepartedHub, readDataFile } from '../state/departed-hub';

async function findOwnHubId(env: Env): Promise<string | undefined> {
  const id = readDataFile(defaultDataDir(env), 'hub.id');
  return id === '' || (await findDepartedHub(env, defaultDataDir(env))) !== undefined ? undefined : id;
}

export const isOwnHubStopped = async (env: Env): Promise<boolean> =>
  (await findOwnHubId(env)) !== undefined && readHubFile(defaultDataDir(env)) === undefined;

/**
 * Returns a read-only connection to the hub in this user's data directory, without contacting it.
 * @param saved the last result. While the hub is stopped, that still leads to the entries that were received.
 */
export async function findOwnHubConnection(env: Env, saved: Connection | undefined): Promise<Connection | undefined> {
  const dataDir = defaultDataDir(env);
  const hub_id = await findOwnHubId(env);
  if (hub_id === undefined) return undefined;
  const previous = saved?.own_hub === true && saved.hub_id === hub_id ? saved : undefined;
  const file = readHubFile(dataDir);
  if (file === undefined) return previous;
  const { reader_token: token, trust } = file;
  if (token === undefined) return undefined;
  if (previous?.token === token) return previous;
  const client = getDefaultClientName(env, undefined, await readGitUserName(ctxHome(env), env));
  return { hub_addr: localAddress(file), token, project: '', client, hub_id, trust, own_hub: true };
}
