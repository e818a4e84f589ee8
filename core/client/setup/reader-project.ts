/**
 * Lets a user who has joined or started a hub read its entries from any folder, through a read-only project in
 * `~/.ctx`.
 *
 * That project has no name and no entries of its own. The "reader project" is the one whose cache a command reads: the
 * current project if it is connected, and otherwise that read-only one.
 */

import fs from 'node:fs';
import { HubError, onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { ctxHome, type Env, PRIVATE_DIR_MODE, userHome } from '../../machine/files/platform';
import { defaultDataDir } from '../../machine/local-hub/default-data-dir';
import { describeSearchedFolders, findProject, projectPaths, type ProjectPaths } from '../project/project-directory';
import { findReadableProject, findRepository } from '../records/find-project';
import {
  type Connection,
  createNotConnectedError,
  readConnection,
  usesRepositoryToken,
  writeConnection,
} from '../state/connection-file';
import { readJoinedHubs } from '../state/joined-hubs';

const getReadOnlyRoot = (env: Env): string => ctxHome(env, 'anywhere');

export const isReadOnlyProject = ({ root }: ProjectPaths, env: Env): boolean => root === getReadOnlyRoot(env);

/** Builds a connection to the hub that was joined last, or else to the hub on this machine. */
async function findReaderConnection(env: Env, readSaved: () => Promise<Connection | undefined>) {
  // Ignore errors here, because commands that need these files report any problems with them.
  const hub = (await readJoinedHubs(env).catch(() => [])).at(-1);
  if (hub === undefined) {
    if (!fs.existsSync(defaultDataDir(env))) return undefined;
    const { findOwnHubConnection } = await import('./own-hub');
    return findOwnHubConnection(env, await readSaved()).catch(onHubError(() => undefined));
  }
  const { addresses, token, client, hub_id, trust } = hub;
  const [hub_addr = '', ...peers] = addresses;
  return { hub_addr, peers, token, project: '', client, hub_id, trust };
}

export async function ensureReadOnlyProject(env: Env): Promise<ProjectPaths | undefined> {
  const paths = projectPaths(getReadOnlyRoot(env));
  const readSaved = lazy(() => readConnection(paths, env).catch(() => undefined));
  const connection = await findReaderConnection(env, readSaved);
  if (connection === undefined) return undefined;
  if ((await readSaved())?.token !== connection.token) {
    fs.mkdirSync(paths.contextDir, { recursive: true, mode: PRIVATE_DIR_MODE });
    await writeConnection(paths, env, connection);
  }
  return paths;
}

/**
 * Whether a project has a connection. That includes an unusable one, because its error is reported when the entries are
 * loaded.
 */
const isConnected = (paths: ProjectPaths, env: Env): Promise<boolean> =>
  readConnection(paths, env).then(
    (connection) => connection !== undefined,
    () => true,
  );

/**
 * Returns the project whose cache should be read. This is `paths` if that project is connected, and otherwise the
 * user's read-only project, if there is one.
 */
export async function resolveReaderProject(paths: ProjectPaths, env: Env): Promise<ProjectPaths> {
  return (await isConnected(paths, env)) ? paths : ((await ensureReadOnlyProject(env)) ?? paths);
}

/**
 * Explains why entries from other projects are missing, if the cause is the project's connection.
 * @param readerProject the result of {@link resolveReaderProject}
 */
export async function describeMissingConnection(readerProject: ProjectPaths, env: Env): Promise<string | undefined> {
  if (await usesRepositoryToken(readerProject, env))
    return "This project is connected with a repository token, which can't read other projects' entries.";
  if (await isConnected(readerProject, env)) return undefined;
  return `Entries from other projects are not included. ${(await createNotConnectedError(readerProject, env)).message}`;
}

export const NO_HUB_MESSAGE = `This repository isn't connected to a hub. To join your team's, run "ctx join <invitation>". To start one, run "ctx init --share".`;

/** Like `requireProject`, but for commands that need only a connection. Outside a project, that is the user's. */
export async function requireHubProject(cwd: string, env: Env): Promise<ProjectPaths> {
  const home = userHome(env);
  const project = findProject(cwd, home) ?? (await ensureReadOnlyProject(env));
  if (project !== undefined) return project;
  if ((await findReadableProject(cwd, env)) !== undefined) throw new HubError('config', NO_HUB_MESSAGE);
  const advice =
    'Run "ctx init" in your project, or join a hub to read its entries from any folder: ctx join <invitation>';
  const hasStoppedHub = await (await import('./own-hub')).isOwnHubStopped(env);
  const startAdvice = 'To read the hub on this machine from any folder, start it: ctx hub start --daemon';
  const problem = `No .context folder ${describeSearchedFolders(cwd, home)}.`;
  throw new HubError('config', `${problem} ${hasStoppedHub ? startAdvice : advice}`);
}

/**
 * Like {@link requireHubProject}, but for commands that read entries, which a repository's decision records are too.
 */
export async function requireReadableProject(
  cwd: string,
  env: Env,
  onWarning?: (message: string) => void,
): Promise<ProjectPaths> {
  return (await findReadableProject(cwd, env, onWarning)) ?? requireHubProject(cwd, env);
}

export interface SearchScope {
  readonly paths: ProjectPaths;
  /** Set in a repository that isn't a project. Throw it unless the repository has guides. */
  readonly noProjectError?: HubError;
}

/** Like {@link requireReadableProject}, but for commands that also find guides, which any repository may have. */
export async function requireSearchScope(
  cwd: string,
  env: Env,
  onWarning?: (message: string) => void,
): Promise<SearchScope> {
  try {
    return { paths: await requireReadableProject(cwd, env, onWarning) };
  } catch (error) {
    const paths = findRepository(cwd, userHome(env));
    if (paths === undefined || !(error instanceof HubError) || error.code !== 'config') throw error;
    return { paths, noProjectError: error };
  }
}
