/**
 * Reads and writes a project's hub connection, signed for this user and location
 * (docs/reference/protocol/client-files.md#connection).
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { readValues } from '../../machine/files/append-file';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { getErrno, toFileError } from '../../machine/files/file-errors';
import { ABSOLUTE_HOME_ADVICE, describeRelativeHome } from '../../machine/files/home-warning';
import { type Env, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { readGitUserName } from '../../machine/git/config';
import { findNamingRoot } from '../../machine/git/repository';
import { isClientName, toProjectName, toUserAndMachine } from '../../model/entry/entry';
import type { Salts } from '../../model/entry/salts';
import type { ClientAccess, Subscription } from '../../model/protocol/read-access';
import { getPersonName, repositoryClientName } from '../../model/protocol/roles';
import { CERTIFICATE_AUTHORITY, parseToken, type Trust } from '../../model/protocol/token';
import { getDefaultClientName } from '../project/client-name';
import { getDefaultProjectName, type ProjectPaths, projectPaths } from '../project/project-directory';
import {
  CONNECTION_FILE,
  findHubFolder,
  buildHubFolder,
  type HubFolder,
  ensureHubFolder,
  backUpFolderFiles,
  getBackupPath,
  createHubFolder,
  listOtherFolders,
} from './hub-folder';
import { applyMove, getMoveStamp, type MoveStamp } from './hub-moves';
import { readJoinedHubs } from './joined-hubs';
import { readUserKey } from './signed-file';
import { findMainFolder, linkWorktree } from './worktree-link';

const WRITE_TEST_BYTES = 4096;

export interface Connection extends Subscription {
  readonly hub_addr: string;
  readonly token: string;
  readonly project: string;
  readonly client: string;
  readonly hub_id: string;
  /** The hub's other addresses. */
  readonly peers?: readonly string[] | undefined;
  readonly trust: Trust;
  /** The path of this user's admin token file. The token itself isn't stored here. */
  readonly admin_token_file?: string | undefined;
  /** Set if the connection already takes the hub's last move into account. See `hub-moves.ts`. */
  readonly move?: MoveStamp | undefined;
  /** The users who have been seen sharing under this project's name, so that each is reported only once. */
  readonly sharing?: readonly string[] | undefined;
  /** The client's read limits, as last reported by the hub. Absent if the client has no limits. */
  readonly access?: ClientAccess | undefined;
  /** Set if the hub last reported that it offers semantic search: a hash of its host name. */
  readonly semantic_machine?: string | undefined;
  /** Likewise, if it offers mirrored guides. */
  readonly guides_machine?: string | undefined;
  /** Set if the hub last reported that the project is mirrored, so that everything shared from here is a draft. */
  readonly mirrored?: true | undefined;
  readonly salts?: Salts | undefined;
  /** Set if the token is the `reader_token` of the hub on this machine, which no other process accepts. */
  readonly own_hub?: true | undefined;
  /** Set if a linked worktree uses its main checkout's connection: the two projects' paths. Never stored. */
  readonly borrowed?: { readonly by: string; readonly from: string } | undefined;
}

interface ConnectionLine {
  /** The real path of the project when the connection was saved. */
  readonly place: string;
  readonly connection: Connection;
}

/** Returns the public part of the token, which operators use to identify this client. */
export const getClientId = ({ token }: Pick<Connection, 'token'>): string => parseToken(token)?.id ?? '<id>';

export async function readFolderConnection({ connection, signer, env }: HubFolder): Promise<Connection | undefined> {
  const { values, unverifiedLines } = await connection.read();
  const [record] = values as readonly ConnectionLine[];
  if (record !== undefined)
    return applyMove(env, { ...record.connection, token: signer.decrypt(record.connection.token) });
  if (unverifiedLines.length === 0) return undefined;
  const reason = "it is corrupt, or wasn't created in this folder by this user";
  const advice = 'Register again: ctx connection register.';
  throw new HubError('config', `${connection.file} cannot be used: ${reason}.`, { advice });
}

async function restoreAndReadConnection(folder: HubFolder): Promise<Connection | undefined> {
  const { connection: connectionFile, project: paths } = folder;
  const needsRestore = !fs.existsSync(connectionFile.file) && fs.existsSync(getBackupPath(folder, connectionFile));
  if (needsRestore && fs.existsSync(paths.contextDir)) await createHubFolder(folder);
  return readFolderConnection(folder);
}

/**
 * Returns the main checkout's connection for a linked worktree. The token isn't copied, so the worktree follows when
 * its main checkout registers again or disconnects.
 */
async function borrowConnection(folder: HubFolder): Promise<Connection | undefined> {
  const mainFolder = fs.existsSync(folder.project.contextDir) ? findMainFolder(folder) : undefined;
  const connection = mainFolder && (await restoreAndReadConnection(mainFolder));
  if (mainFolder === undefined || connection === undefined) return undefined;
  // Reading has to work in a read-only sandbox too. A command that writes reports the same error itself.
  await linkWorktree(folder, mainFolder, connection, { isBorrowing: true }).catch(onHubError(() => undefined));
  return { ...connection, borrowed: { by: folder.realRoot, from: mainFolder.realRoot } };
}

/** Returns the project's connection. A linked worktree that has none uses that of its main checkout. */
export async function readConnection(paths: ProjectPaths, env: Env): Promise<Connection | undefined> {
  const folder = findHubFolder(paths, env);
  const connection = folder && ((await restoreAndReadConnection(folder)) ?? (await borrowConnection(folder)));
  if (connection === undefined) return undefined;
  // Every project also uses the addresses that this machine has learned for the hub. Only a matching key proves that it
  // is the same hub, because anyone can copy a hub ID or get a certificate for another host name.
  const hubs = connection.trust === CERTIFICATE_AUTHORITY ? [] : await readJoinedHubs(env);
  const joinedHub = hubs.find(({ trust }) => trust === connection.trust);
  if (joinedHub === undefined) return connection;
  const peers = new Set([...(connection.peers ?? []), ...joinedHub.addresses]);
  peers.delete(connection.hub_addr);
  return { ...connection, peers: [...peers] };
}

/**
 * Like {@link readConnection}, for commands that revoke or delete the connection, which a worktree must not do to the
 * one that it borrows from its main checkout.
 */
export async function readOwnConnection(paths: ProjectPaths, env: Env): Promise<Connection | undefined> {
  const connection = await readConnection(paths, env);
  return connection?.borrowed === undefined ? connection : undefined;
}

/**
 * Removes this user and the repository's CI jobs from the list of clients that share entries under this project's name.
 */
export function filterOtherUsers(
  names: readonly string[],
  { client, project }: Pick<Connection, 'client' | 'project'>,
): readonly string[] {
  const excludedNames = [getPersonName(client), repositoryClientName(project)];
  return names.filter((name) => !excludedNames.includes(name) && toUserAndMachine(name) !== toUserAndMachine(client));
}

/** Builds a folder-specific client name, for users who connect several folders under the same project name. */
export function buildFolderClientName(client: string, { root }: ProjectPaths): string {
  const name = `${client}.${sha256Hex(path.resolve(root)).slice(0, 6)}`;
  return isClientName(name) ? name : client;
}

interface DefaultNames {
  readonly client: string;
  /** The client name from the operating system account, which earlier versions used by default. */
  readonly accountClient: string;
}

/**
 * Returns the default client names for a first registration. A worktree has its own client name, so that its main
 * checkout's token stays valid.
 */
export async function getDefaultNames(paths: ProjectPaths, env: Env): Promise<DefaultNames> {
  const isWorktree = findNamingRoot(paths.root) !== paths.root;
  const buildClientName = (gitName?: string): string => {
    const client = getDefaultClientName(env, undefined, gitName);
    const worktreeClient = `${client}.${toProjectName(path.basename(paths.root))}`;
    return isWorktree && isClientName(worktreeClient) ? worktreeClient : client;
  };
  return { client: buildClientName(await readGitUserName(paths.root, env)), accountClient: buildClientName() };
}

/**
 * Returns the registered project name, or the default name if there is no usable connection.
 * @param onError receives errors
 */
export async function readProjectName(
  paths: ProjectPaths,
  env: Env,
  onError: (message: string) => void,
): Promise<string> {
  const connection = await readConnection(paths, env).catch(onHubError(({ message }) => onError(message)));
  return connection?.project ?? getDefaultProjectName(paths.root);
}

/** Reads the location that a hub folder's connection was created at. The value isn't verified. */
async function readStoredRoot({ hubDir }: ProjectPaths, name: string): Promise<unknown> {
  const [record] = await readValues(path.join(hubDir, name, CONNECTION_FILE)).catch(() => []);
  return ((record ?? {}) as Partial<Record<keyof ConnectionLine, unknown>>).place;
}

/** Whether the project is connected with a token for CI jobs, which can only share the project's own entries. */
export async function usesRepositoryToken(paths: ProjectPaths, env: Env): Promise<boolean> {
  const connection = await readConnection(paths, env).catch(() => undefined);
  return connection !== undefined && connection.client === repositoryClientName(connection.project);
}

/** Whether the hub publishes this project from its repository, as of the last sync. */
export const isMirrored = async (paths: ProjectPaths, env: Env): Promise<boolean> =>
  (await readConnection(paths, env).catch(onHubError(() => undefined)))?.mirrored === true;

export const readSalts = async ({ project, env }: Pick<HubFolder, 'project' | 'env'>): Promise<Salts> =>
  (await readConnection(project, env).catch(onHubError(() => undefined)))?.salts ?? [];

export const LOST_KEY_REASON =
  'It was connected with a key that is not in ~/.ctx. Either another user connected it, or ~/.ctx was deleted along with any local hub, as happens when a dev container is rebuilt';
export const LOST_KEY_ADVICE = 'In a dev container, first mount a volume at ~/.ctx';

/** Whether the project was connected at this location with another key, but isn't connected with this user's key. */
export async function wasConnectedWithAnotherKey(paths: ProjectPaths, env: Env): Promise<boolean> {
  const currentFolder = findHubFolder(paths, env);
  if (currentFolder !== undefined && fs.existsSync(currentFolder.connection.file)) return false;
  const storedRoots = await Promise.all(
    listOtherFolders(paths, currentFolder).map((name) => readStoredRoot(paths, name)),
  );
  return storedRoots.length > 0 && storedRoots.includes(fs.realpathSync.native(paths.root));
}

/** Finds the hub folder that this user had before the project was moved or copied. */
export async function findPreviousFolder(paths: ProjectPaths, env: Env): Promise<HubFolder | undefined> {
  const key = readUserKey(env);
  const currentFolder = findHubFolder(paths, env);
  if (key === undefined || currentFolder === undefined) return undefined;
  for (const name of listOtherFolders(paths, currentFolder)) {
    const storedRoot = await readStoredRoot(paths, name);
    if (typeof storedRoot !== 'string') continue;
    const folder = buildHubFolder(paths, env, key, storedRoot);
    // Only this user can create a valid signature, so a valid signature confirms the project's previous location.
    if (path.basename(folder.dir) === name && (await readFolderConnection(folder)) !== undefined) return folder;
  }
  return undefined;
}

export async function createNotConnectedError(paths: ProjectPaths, env: Env): Promise<HubError> {
  const previousFolder = await findPreviousFolder(paths, env);
  const currentFolder = findHubFolder(paths, env);
  if (previousFolder !== undefined) {
    const problem = `The project in ${paths.root} was connected to a hub at its previous location, ${previousFolder.realRoot}`;
    return new HubError(
      'config',
      `${problem}. If you moved or copied it, migrate the connection: ctx connection move.`,
    );
  }

  const problem = `The project in ${paths.root} is not connected to a hub`;
  const wasNeverConnected = listOtherFolders(paths, currentFolder).length === 0;
  const isKeyLost = await wasConnectedWithAnotherKey(paths, env);
  if (isKeyLost && describeRelativeHome(env) !== undefined) {
    const reason = 'CTX_HOME is a relative path, so the key may be in another folder';
    return new HubError('config', `${problem}. ${reason}. ${ABSOLUTE_HOME_ADVICE}`);
  }

  let advice = 'It may be connected for another user, or your key may have been lost. Register again';
  if (isKeyLost) advice = `${LOST_KEY_REASON}. ${LOST_KEY_ADVICE}. Register again`;
  else if (wasNeverConnected) advice = 'Connect it';

  const canInit = wasNeverConnected && !isKeyLost;
  const command = canInit || !fs.existsSync(paths.contextDir) ? 'ctx init --share' : 'ctx connection register';
  return new HubError('config', `${problem}. ${advice}: ${command}.`);
}

/** @throws HubError `config` if the project is not connected or the connection file is unusable */
export async function requireConnection(paths: ProjectPaths, env: Env): Promise<Connection> {
  const connection = await readConnection(paths, env);
  if (connection === undefined) throw await createNotConnectedError(paths, env);
  return connection;
}

const ensureOwnerFolder = (paths: ProjectPaths, env: Env, { borrowed }: Connection): HubFolder =>
  ensureHubFolder(borrowed === undefined ? paths : projectPaths(borrowed.from), env);

/** Saves a connection. A borrowed one is saved in the main checkout. */
export async function writeConnection(paths: ProjectPaths, env: Env, connection: Connection): Promise<void> {
  const folder = ensureOwnerFolder(paths, env, connection);
  const { realRoot, signer } = folder;
  await createHubFolder(folder);
  const mainFolder = findMainFolder(folder);
  if (mainFolder !== undefined) await linkWorktree(folder, mainFolder, connection, { isBorrowing: false });
  const move = await getMoveStamp(env, connection);
  const record: ConnectionLine = {
    place: realRoot,
    connection: { ...connection, borrowed: undefined, token: signer.encrypt(connection.token), move },
  };
  // No lock is needed, because the last writer wins.
  await folder.connection.replace([record], { isLockHeld: false });
  backUpFolderFiles(folder);
}

/**
 * Updates the connection, unless another process has replaced it.
 * @returns the updated connection
 */
export async function updateConnection(
  paths: ProjectPaths,
  env: Env,
  connection: Connection,
  change: Partial<Connection>,
): Promise<Connection> {
  // Another process may have changed the subscription in the meantime.
  const storedConnection = await readFolderConnection(ensureOwnerFolder(paths, env, connection));
  if (storedConnection?.token === connection.token)
    await writeConnection(paths, env, { ...storedConnection, ...change, borrowed: connection.borrowed });
  return { ...connection, ...change };
}

/** Throws if {@link writeConnection} would fail. Doesn't change an existing connection. */
export async function checkConnectionWritable(paths: ProjectPaths, env: Env): Promise<void> {
  const folder = ensureHubFolder(paths, env);
  await createHubFolder(folder);
  const testFile = `${folder.connection.file}.trial`;
  await writeFileAtomic(testFile, Buffer.alloc(WRITE_TEST_BYTES), { mode: PRIVATE_FILE_MODE });
  await fsp.rm(testFile, { force: true });
}

export async function deleteConnection(paths: ProjectPaths, env: Env): Promise<boolean> {
  const folder = findHubFolder(paths, env);
  if (folder === undefined) return false;
  const { file } = folder.connection;
  try {
    await fsp.rm(getBackupPath(folder, folder.connection), { force: true });
    await fsp.unlink(file);
    return true;
  } catch (error) {
    if (getErrno(error) === 'ENOENT') return false;
    throw toFileError(error, 'delete', file);
  }
}
