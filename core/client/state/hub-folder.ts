/**
 * A user's folder in `.context/hub`, which contains the connection, outbox and ledger. There is one folder for each
 * combination of user key and project location, because a host and a container may share a working tree but have
 * different keys.
 *
 * The "user key" is the secret in `~/.ctx` with which these files are signed. The folder's name is derived from it and
 * from the project's path, and has 16 hex digits.
 */

import fs from 'node:fs';
import path from 'node:path';
import { withFileErrors } from '../../machine/files/file-errors';
import { ctxHome, type Env, joinNormalized, PRIVATE_DIR_MODE } from '../../machine/files/platform';
import { askAfresh } from '../../machine/git/answers';
import { createIgnoredDir } from '../project/hub-directory';
import type { ProjectPaths } from '../project/project-directory';
import { ensureUserKey, readUserKey, Signer, SignedFile } from './signed-file';

export const CONNECTION_FILE = 'connection.jsonl';
export const WORKTREE_FILE = 'worktree.jsonl';
export const OUTBOX_FILE = 'outbox.jsonl';

export type HubFolder = Readonly<ReturnType<typeof buildHubFolder>>;

const resolveRealRoot = ({ root }: ProjectPaths): string =>
  withFileErrors('read', root, () => fs.realpathSync.native(root));

/** Signers are cached because a single query can open the project's folder ten times. */
const signers = new Map<string, Signer>();

/**
 * @param realRoot the real path of the project's folder, which signatures are bound to
 * @param backupDir opens this backup in place of the folder in the project
 */
export function buildHubFolder(project: ProjectPaths, env: Env, key: Uint8Array, realRoot: string, backupDir?: string) {
  const cacheKey = `${key.join()} ${realRoot}`;
  const signer = signers.get(cacheKey) ?? new Signer(key, realRoot);
  signers.set(cacheKey, signer);

  const dir = backupDir ?? joinNormalized(project.hubDir, signer.id);
  const createSignedFile = (name: string): SignedFile => new SignedFile(joinNormalized(dir, name), signer);
  // The inode and creation time distinguish this project from a later one at the same path.
  const { ino = 0n, birthtimeMs = 0n } = fs.statSync(project.root, { bigint: true, throwIfNoEntry: false }) ?? {};

  return {
    project,
    env,
    realRoot,
    signer,
    dir,
    /** Runs Git queries. A command replaces this with a version that remembers the answers. */
    askGit: askAfresh,
    connection: createSignedFile(CONNECTION_FILE),
    /** See `worktree-link.ts`. */
    worktreeLink: createSignedFile(WORKTREE_FILE),
    outbox: createSignedFile(OUTBOX_FILE),
    /** Entries that the hub permanently rejected, with the reasons. */
    rejected: createSignedFile('rejected.jsonl'),
    ledger: createSignedFile('shared.jsonl'),
    /** The entry IDs from the current branch's history. They are cached so that Git runs only once per commit. */
    branchIds: createSignedFile('branch.jsonl'),
    /** The entries that were listed before the user had a read mark. It is read only to estimate a first read mark. */
    readSequences: createSignedFile('seen.jsonl'),
    /** See `hide-notices.ts`. */
    hideNotices: createSignedFile('hidden.jsonl'),
    quarantineDir: joinNormalized(dir, 'set-aside'),
    /** Held briefly while the outbox, rejected list or ledger is updated. */
    outboxLock: joinNormalized(dir, '.outbox.lock'),
    /** Held while an outbox batch is being sent to the hub. */
    sendLock: joinNormalized(dir, '.drain.lock'),
    /**
     * A folder in `~/.ctx` with hard links to the connection, outbox, rejected list and ledger. The links serve as a
     * backup in case Git deletes ignored files.
     */
    backupDir: backupDir ?? ctxHome(env, 'projects', `${signer.id}-${ino.toString(36)}-${birthtimeMs.toString(36)}`),
  };
}

/** Lists other users' hub folders, plus any folders that this user created before the project was moved. */
export function listOtherFolders({ hubDir }: ProjectPaths, ownFolder: HubFolder | undefined): readonly string[] {
  const names = fs.existsSync(hubDir) ? fs.readdirSync(hubDir) : [];
  return names.filter((name) => /^[0-9a-f]{16}$/.test(name) && path.join(hubDir, name) !== ownFolder?.dir);
}

/** Finds the hub folder for reading. Returns `undefined` if this user has no key, and therefore no data. */
export function findHubFolder(project: ProjectPaths, env: Env): HubFolder | undefined {
  const key = readUserKey(env);
  return key === undefined ? undefined : buildHubFolder(project, env, key, resolveRealRoot(project));
}

/** Returns the hub folder for writing. Creates the user's key if it's missing, but doesn't create the folder. */
export const ensureHubFolder = (project: ProjectPaths, env: Env): HubFolder =>
  buildHubFolder(project, env, ensureUserKey(env), resolveRealRoot(project));

export const getBackupPath = ({ backupDir }: HubFolder, { file }: SignedFile): string =>
  path.join(backupDir, path.basename(file));

const listBackedUpFiles = ({ connection, worktreeLink, outbox, rejected, ledger }: HubFolder) => [
  connection,
  worktreeLink,
  outbox,
  rejected,
  ledger,
];

function linkOrCopy(sourcePath: string, targetPath: string): void {
  try {
    fs.linkSync(sourcePath, targetPath);
  } catch {
    // Hard links don't work across file systems.
    fs.copyFileSync(sourcePath, targetPath);
  }
}

/** Creates the hub folder and restores any deleted files from the backup. Call this before writing to the folder. */
export async function createHubFolder(folder: HubFolder): Promise<void> {
  await createIgnoredDir(folder.project, folder.dir, folder.askGit);
  for (const signedFile of listBackedUpFiles(folder)) {
    const backupPath = getBackupPath(folder, signedFile);
    if (fs.existsSync(backupPath) && !fs.existsSync(signedFile.file)) linkOrCopy(backupPath, signedFile.file);
  }
}

/**
 * Refreshes the backup. Call this after any change other than an append. Appended data is backed up automatically,
 * because the backup files are hard links.
 */
export function backUpFolderFiles(folder: HubFolder): void {
  try {
    fs.mkdirSync(folder.backupDir, { recursive: true, mode: PRIVATE_DIR_MODE });
    for (const signedFile of listBackedUpFiles(folder)) {
      const backupPath = getBackupPath(folder, signedFile);
      const [fileStats, backupStats] = [signedFile.file, backupPath].map((file) =>
        fs.lstatSync(file, { throwIfNoEntry: false }),
      );
      if (fileStats?.isFile() !== true || fileStats.ino === backupStats?.ino) continue;
      const isBackupCurrent = fileStats.size === backupStats?.size && backupStats.mtimeMs >= fileStats.mtimeMs;
      if (isBackupCurrent) continue;
      fs.rmSync(backupPath, { force: true });
      linkOrCopy(signedFile.file, backupPath);
    }
  } catch {
    // Ignore backup errors, because the backup is needed only if Git deletes the original files.
  }
}

type LedgerOwner = Readonly<Record<'hub_id' | 'project', string>>;

/** Returns the file name of a previous connection's ledger, which is archived in the same folder. */
export const getArchivedLedgerName = ({ hub_id, project }: LedgerOwner): string =>
  `shared-${hub_id.replaceAll(/[^a-zA-Z0-9-]/g, '').slice(0, 36)}-${project}.jsonl`;

/** Archives the ledger when the hub or project name changes. The user can still share entries from the archive. */
export function archiveLedger(folder: HubFolder, previousOwner: LedgerOwner): void {
  const { dir, ledger } = folder;
  if (!fs.existsSync(ledger.file)) return;
  withFileErrors('rename', ledger.file, () => {
    fs.rmSync(getBackupPath(folder, ledger), { force: true });
    fs.renameSync(ledger.file, path.join(dir, getArchivedLedgerName(previousOwner)));
  });
}
