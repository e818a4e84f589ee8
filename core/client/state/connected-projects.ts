/**
 * Finds the projects that this user has connected on this machine by looking for their backups in `~/.ctx/projects`.
 */

import fs from 'node:fs';
import path from 'node:path';
import { readValues } from '../../machine/files/append-file';
import { ctxHome, type Env } from '../../machine/files/platform';
import { listDirectory } from '../../machine/files/regular-file';
import { projectPaths } from '../project/project-directory';
import { type Connection, readFolderConnection } from './connection-file';
import { CONNECTION_FILE, buildHubFolder, type HubFolder, WORKTREE_FILE } from './hub-folder';
import { readUserKey } from './signed-file';
import { isSameTarget, readWorktreeLink, type WorktreeLink } from './worktree-link';

export interface ConnectedProject {
  readonly connection: Connection;
  /** Set for a linked worktree. */
  readonly link: WorktreeLink | undefined;
  /** The copy of the project's state in `~/.ctx`. */
  readonly backup: HubFolder;
  /** Undefined if the project was deleted or moved, or is on a disk that is not mounted. */
  readonly folder: HubFolder | undefined;
}

type StoredProject = Omit<ConnectedProject, 'connection'> & { readonly connection: Connection | undefined };

export const listBackupDirs = (env: Env): readonly string[] =>
  listDirectory(ctxHome(env, 'projects')).map((name) => ctxHome(env, 'projects', name));

/** Reads the project path (`place`) from a backup's first line, without verifying it. */
async function readStoredPlace(file: string): Promise<unknown> {
  const [record] = fs.existsSync(file) ? await readValues(file) : [];
  return ((record ?? {}) as { readonly place?: unknown }).place;
}

async function readProject(env: Env, key: Uint8Array, backupDir: string): Promise<StoredProject | undefined> {
  const root =
    (await readStoredPlace(path.join(backupDir, CONNECTION_FILE))) ??
    (await readStoredPlace(path.join(backupDir, WORKTREE_FILE)));
  if (typeof root !== 'string') return undefined;
  const folder = buildHubFolder(projectPaths(root), env, key, root);
  const backup = buildHubFolder(folder.project, env, key, root, backupDir);
  // Signatures cover the path, so a valid line also proves that the stored path is this user's project.
  const link = await readWorktreeLink(backup);
  const isPresent = folder.backupDir === backupDir && fs.existsSync(folder.project.contextDir);
  return { connection: await readFolderConnection(backup), link, backup, folder: isPresent ? folder : undefined };
}

/**
 * Lists the connected projects, including `~/.ctx/anywhere`. Skips backups that are corrupt or signed with another key.
 */
export async function listConnectedProjects(env: Env): Promise<readonly ConnectedProject[]> {
  const key = readUserKey(env);
  if (key === undefined) return [];

  const projects: StoredProject[] = [];
  for (const dir of listBackupDirs(env)) {
    const project = await readProject(env, key, dir).catch(() => undefined);
    if (project !== undefined) projects.push(project);
  }

  // A worktree without a connection of its own uses that of its main checkout.
  const findLentConnection = (link: WorktreeLink | undefined): Connection | undefined => {
    const lenders = projects.filter(({ connection }) => link && connection && isSameTarget(link, connection));
    // The main checkout may have been moved since.
    return (lenders.find(({ folder }) => folder?.realRoot === link?.main) ?? lenders[0])?.connection;
  };
  const connectedProjects: ConnectedProject[] = [];
  for (const project of projects) {
    const connection = project.connection ?? findLentConnection(project.link);
    if (connection !== undefined) connectedProjects.push({ ...project, connection });
  }
  return connectedProjects;
}

/** Lists the names of a hub's projects that have a folder on this machine. */
export async function listProjectNames(env: Env, hubId: string): Promise<string[]> {
  const projects = await listConnectedProjects(env);
  return projects
    .filter(({ connection, folder }) => connection.hub_id === hubId && folder !== undefined)
    .map(({ connection }) => connection.project);
}
