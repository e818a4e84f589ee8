/**
 * A user's own folder below `.context/hub`, with the connection, the outbox and the ledger. A host and a container may
 * share a working tree but not the key, so each has its own folder. So does each place where the project's folder has
 * been.
 */
import fs from 'node:fs';
import path from 'node:path';
import { ctxHome, type Env, joinNormalized, PRIVATE_DIR_MODE } from '../../machine/files/platform';
import { withFileErrors } from '../../machine/files/file-errors';
import { createIgnoredDir } from '../project/git';
import type { ProjectPaths } from '../project/project-directory';
import { ensureUserKey, readUserKey, Signer, SignedFile } from './signed-file';

export const CONNECTION_FILE = 'connection.jsonl';
export const OUTBOX_FILE = 'outbox.jsonl';

export type HubFolder = Readonly<ReturnType<typeof buildHubFolder>>;

const placeOf = ({ root }: ProjectPaths): string => withFileErrors('read', root, () => fs.realpathSync.native(root));

/** One answer needs the folder of its project ten times. */
const seals = new Map<string, Signer>();

/** @param place real path of the project's folder, to which the seals are bound */
export function buildHubFolder(project: ProjectPaths, env: Env, key: Uint8Array, place: string) {
  const whose = `${key.join()} ${place}`;
  const seal = seals.get(whose) ?? new Signer(key, place);
  seals.set(whose, seal);
  const dir = joinNormalized(project.hubDir, seal.id);
  const sealed = (name: string): SignedFile => new SignedFile(joinNormalized(dir, name), seal);
  // Another project may take this place later, but not as the same folder.
  const { ino = 0n, birthtimeMs = 0n } = fs.statSync(project.root, { bigint: true, throwIfNoEntry: false }) ?? {};
  return {
    project,
    env,
    place,
    seal,
    dir,
    connection: sealed(CONNECTION_FILE),
    outbox: sealed(OUTBOX_FILE),
    /** Entries that the hub refused for good, and why. */
    rejected: sealed('rejected.jsonl'),
    ledger: sealed('shared.jsonl'),
    /** Ids that the checked-out branch knows, so that git is asked only once for each commit. */
    branch: sealed('branch.jsonl'),
    seen: sealed('seen.jsonl'),
    /** Where older versions recorded what the project had received. */
    mirrorState: sealed('mirror.jsonl'),
    mirrorLock: joinNormalized(dir, '.mirror.lock'),
    asideDir: joinNormalized(dir, 'set-aside'),
    /** Held briefly, while the outbox, the rejected list or the ledger changes. */
    outboxLock: joinNormalized(dir, '.outbox.lock'),
    /** Held while a batch of the outbox is being sent to the hub. */
    drainLock: joinNormalized(dir, '.drain.lock'),
    /** In the user folder, with a second name for the first four files. Git deletes ignored files. */
    keptDir: ctxHome(env, 'projects', `${seal.id}-${ino.toString(36)}-${birthtimeMs.toString(36)}`),
  };
}

/** Folders of other users, and those of this user at other places. */
export function listOtherFolders({ hubDir }: ProjectPaths, own: HubFolder | undefined): readonly string[] {
  const names = fs.existsSync(hubDir) ? fs.readdirSync(hubDir) : [];
  return names.filter((name) => /^[0-9a-f]{16}$/.test(name) && path.join(hubDir, name) !== own?.dir);
}

/** For reading. @returns `undefined` when this user has no key, and so no data here */
export function findHubFolder(project: ProjectPaths, env: Env): HubFolder | undefined {
  const key = readUserKey(env);
  return key === undefined ? undefined : buildHubFolder(project, env, key, placeOf(project));
}

/** For writing. Creates the key if it is missing, but not the folder. */
export const ensureHubFolder = (project: ProjectPaths, env: Env): HubFolder =>
  buildHubFolder(project, env, ensureUserKey(env), placeOf(project));

export const getBackupPath = ({ keptDir }: HubFolder, { file }: SignedFile): string =>
  path.join(keptDir, path.basename(file));

const keptFiles = ({ connection, outbox, rejected, ledger }: HubFolder) => [connection, outbox, rejected, ledger];

function link(from: string, to: string): void {
  try {
    fs.linkSync(from, to);
  } catch {
    // It is on another disk.
    fs.copyFileSync(from, to);
  }
}

/** Must be called before anything is written there. Files that git or somebody has deleted are there again. */
export async function createHubFolder(folder: HubFolder): Promise<void> {
  await createIgnoredDir(folder.project, folder.dir);
  for (const each of keptFiles(folder)) {
    const kept = getBackupPath(folder, each);
    if (fs.existsSync(kept) && !fs.existsSync(each.file)) link(kept, each.file);
  }
}

/** Called after each change that is not an append. */
export function backUpFolderFiles(folder: HubFolder): void {
  try {
    fs.mkdirSync(folder.keptDir, { recursive: true, mode: PRIVATE_DIR_MODE });
    for (const each of keptFiles(folder)) {
      const kept = getBackupPath(folder, each);
      const [now, before] = [each.file, kept].map((name) => fs.lstatSync(name, { throwIfNoEntry: false }));
      if (now?.isFile() !== true || now.ino === before?.ino) continue;
      const isCopied = now.size === before?.size && before.mtimeMs >= now.mtimeMs;
      if (isCopied) continue;
      fs.rmSync(kept, { force: true });
      link(each.file, kept);
    }
  } catch {
    // The files are where they belong, and safe from everything but git.
  }
}
