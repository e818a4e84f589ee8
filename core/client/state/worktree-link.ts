/**
 * Saves a `WorktreeLink`, which says that a folder is a linked Git worktree of a connected project. The link is backed
 * up in `~/.ctx` along with the worktree's outbox, so the main checkout finds both after the worktree has been removed.
 */

import fs from 'node:fs';
import type { Env } from '../../machine/files/platform';
import { findWorktreeLayout, listOtherWorktrees } from '../../machine/git/worktrees';
import type { PublishedEntry } from '../../model/entry/entry';
import type { Trust } from '../../model/protocol/token';
import { type ProjectPaths, projectPaths } from '../project/project-directory';
import {
  archiveLedger,
  backUpFolderFiles,
  createHubFolder,
  findHubFolder,
  getBackupPath,
  type HubFolder,
} from './hub-folder';

/** The project that a folder's ledger and outbox belong to. */
interface Target {
  readonly hub_id: string;
  readonly trust: Trust;
  readonly project: string;
}

export interface WorktreeLink extends Target {
  /** The real path of the project in the worktree. */
  readonly place: string;
  /** The real path of the project in the main checkout. */
  readonly main: string;
}

export const isSameTarget = (a: Target, b: Target): boolean =>
  a.hub_id === b.hub_id && a.trust === b.trust && a.project === b.project;

/**
 * Finds the worktree that serves as the main checkout in a bare repository, which is the one that was connected first.
 */
function findFirstConnected(folder: HubFolder): HubFolder | undefined {
  const has = (candidate: HubFolder, name: 'connection' | 'worktreeLink'): boolean =>
    fs.existsSync(candidate[name].file) || fs.existsSync(getBackupPath(candidate, candidate[name]));
  const otherFolders = listOtherWorktrees(folder.realRoot)
    .filter((root) => fs.existsSync(projectPaths(root).contextDir))
    .map((root) => findHubFolder(projectPaths(root), folder.env))
    .filter((other) => other !== undefined);

  const connected = [folder, ...otherFolders].filter((candidate) => has(candidate, 'connection'));
  // A worktree that was connected later has a link, which outlives the first one.
  const first = connected.find((candidate) => !has(candidate, 'worktreeLink')) ?? connected[0];
  return first === folder ? undefined : first;
}

/** Returns this user's folder in the main checkout, if the project is in a linked worktree. */
export function findMainFolder(folder: HubFolder): HubFolder | undefined {
  const layout = findWorktreeLayout(folder.realRoot);
  if (layout === undefined) return undefined;
  if (layout.mainRoot === undefined) return findFirstConnected(folder);
  return fs.existsSync(layout.mainRoot) ? findHubFolder(projectPaths(layout.mainRoot), folder.env) : undefined;
}

export function findMainProject(paths: ProjectPaths, env: Env): ProjectPaths | undefined {
  const folder = findHubFolder(paths, env);
  return folder && findMainFolder(folder)?.project;
}

export const readWorktreeLink = async ({ worktreeLink }: HubFolder): Promise<WorktreeLink | undefined> =>
  (await worktreeLink.read()).values[0] as WorktreeLink | undefined;

/**
 * Tells a new worktree what is on the hub, even offline. The texts are left out, because they mark a version as sent
 * from this folder, and the worktree's older text would then pass for an edit of it.
 */
async function seedLedger(folder: HubFolder, mainFolder: HubFolder): Promise<void> {
  const records = (await mainFolder.ledger.read()).values as readonly {
    readonly entry?: PublishedEntry;
    readonly redacted?: boolean;
  }[];
  // The time of receipt marks a version as another folder's. An erased one has lost its own time.
  const getTime = ({ entry, redacted }: (typeof records)[number]) =>
    entry?.timestamp ?? (redacted === true ? new Date(0).toISOString() : undefined);
  await folder.ledger.append(records.map((record) => ({ received_at: getTime(record), ...record, entry: undefined })));
}

/**
 * Creates or updates the link.
 * @param isBorrowing whether the worktree uses the main checkout's connection
 */
export async function linkWorktree(
  folder: HubFolder,
  mainFolder: HubFolder,
  { hub_id, trust, project }: Target,
  { isBorrowing }: { readonly isBorrowing: boolean },
): Promise<void> {
  const link: WorktreeLink = { place: folder.realRoot, main: mainFolder.realRoot, hub_id, trust, project };
  if (JSON.stringify(await readWorktreeLink(folder)) === JSON.stringify(link)) return;
  // This also restores the link and the ledger after `git clean`.
  await createHubFolder(folder);

  const oldLink = await readWorktreeLink(folder);
  const wasBorrowing = oldLink !== undefined && !fs.existsSync(folder.connection.file);
  if (wasBorrowing && (oldLink.hub_id !== hub_id || oldLink.project !== project)) archiveLedger(folder, oldLink);
  if (isBorrowing && !fs.existsSync(folder.ledger.file)) await seedLedger(folder, mainFolder);
  await folder.worktreeLink.replace([link], { isLockHeld: false });
  backUpFolderFiles(folder);
}
