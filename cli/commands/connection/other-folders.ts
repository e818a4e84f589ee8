/** The part of `ctx status` and `ctx sync` that reports pending entries and open flags in the user's other folders. */

import { onHubError } from '../../../core/base/errors';
import { countOpenFlags } from '../../../core/client/catalog/catalog';
import { viewOutbox } from '../../../core/client/outbox/outbox-view';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { listConnectedProjects } from '../../../core/client/state/connected-projects';
import { type Connection, readConnection } from '../../../core/client/state/connection-file';
import { findHubFolder } from '../../../core/client/state/hub-folder';
import type { Env } from '../../../core/machine/files/platform';
import type { Wording } from '../../../core/model/entry/wording';
import { formatCommandInFolder } from '../../common/folder-command';
import { pluralize, sanitizeLine } from '../../common/output';

interface WaitingFolder {
  readonly project: string;
  /** Where to run the command. For a removed worktree, this is its main checkout. */
  readonly folder: string;
  readonly waiting: number;
  readonly flags: number;
}

const getProjectKey = ({ hub_id, project }: Connection): string => `${hub_id} ${project}`;

/** Reads only local files. A project's flags are counted once, however many clones and worktrees it has. */
export async function findWaitingFolders(paths: ProjectPaths, env: Env): Promise<readonly WaitingFolder[]> {
  const currentFolder = findHubFolder(paths, env);
  const currentConnection = await readConnection(paths, env);
  const countedProjects = new Set(currentConnection && [getProjectKey(currentConnection)]);
  // Sort the main checkouts before their linked worktrees.
  const projects = (await listConnectedProjects(env)).toSorted(
    (a, b) => Number(a.link !== undefined) - Number(b.link !== undefined),
  );

  const waitingByRoot = new Map<string, WaitingFolder>();
  for (const { connection, link, folder, backup } of projects) {
    const root = folder?.realRoot ?? link?.main;
    if (root === undefined || connection.project === '' || backup.dir === currentFolder?.backupDir) continue;

    const isCounted = countedProjects.has(getProjectKey(connection));
    countedProjects.add(getProjectKey(connection));
    // Another project's broken files are reported there, and must not fail a command here.
    const pendingCount = await viewOutbox(backup)
      .count()
      .catch(onHubError(() => 0));
    const flagCount = isCounted ? 0 : await countOpenFlags(connection, env).catch(onHubError(() => 0));
    if (pendingCount + flagCount === 0) continue;

    const { waiting = 0, flags = 0 } = waitingByRoot.get(root) ?? {};
    const counts = { waiting: waiting + pendingCount, flags: flags + flagCount };
    waitingByRoot.set(root, { project: connection.project, folder: root, ...counts });
  }
  return [...waitingByRoot.values()].sort((a, b) => a.folder.localeCompare(b.folder));
}

export function formatWaitingFolders(folders: readonly WaitingFolder[], { queued }: Wording): string[] {
  const lines: string[] = [];
  for (const { project, folder, waiting, flags } of folders) {
    const formatLine = (count: string, command: string): string =>
      sanitizeLine(`${project}: ${count}: ${formatCommandInFolder(folder, `ctx ${command}`)}`);
    if (waiting !== 0) lines.push(formatLine(pluralize(waiting, `${queued} entry`, `${queued} entries`), 'sync'));
    if (flags !== 0) lines.push(formatLine(pluralize(flags, 'open flag'), 'status'));
  }
  return lines.length === 0 ? [] : ['', 'In your other folders:', ...lines.map((line) => `  ${line}`)];
}
