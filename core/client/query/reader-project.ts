/** Whoever has joined a hub reads it in every folder, through a project in the user folder whose token cannot share. */
import fs from 'node:fs';
import { ctxHome, type Env, PRIVATE_DIR_MODE, userHome } from '../../machine/files/platform';
import { readConnection, writeConnection } from '../state/connection-file';
import { readJoinedHubs } from '../state/joined-hubs';
import { findProject, projectPaths, type ProjectPaths, requireProject } from '../project/project-directory';

async function machineProject(env: Env): Promise<ProjectPaths | undefined> {
  // Commands that need the file of joined hubs say what is wrong with it.
  const hub = (await readJoinedHubs(env).catch(() => [])).at(-1);
  if (hub === undefined) return undefined;
  const { addresses, token, client, hub_id, trust } = hub;
  const [hub_addr = '', ...peers] = addresses;
  const paths = projectPaths(ctxHome(env, 'anywhere'));
  const known = await readConnection(paths, env).catch(() => undefined);
  if (known?.token !== token) {
    fs.mkdirSync(paths.contextDir, { recursive: true, mode: PRIVATE_DIR_MODE });
    await writeConnection(paths, env, { hub_addr, peers, token, project: '', client, hub_id, trust });
  }
  return paths;
}

/** The project whose received entries somebody in `paths` reads: that one, if it is connected. */
export async function resolveReaderProject(paths: ProjectPaths, env: Env): Promise<ProjectPaths> {
  // Reading the entries reports what is wrong with the connection.
  const isConnected = await readConnection(paths, env).then(
    (connection) => connection !== undefined,
    () => true,
  );
  return isConnected ? paths : ((await machineProject(env)) ?? paths);
}

/** For reading; see `requireProject`. Outside of projects, there are only entries of others. */
export async function requireReadableProject(cwd: string, env: Env): Promise<ProjectPaths> {
  const home = userHome(env);
  return findProject(cwd, home) ?? (await machineProject(env)) ?? requireProject(cwd, home);
}
