/**
 * Finds the project through which an entry is read, and loads the entry or the guides through that project.
 *
 * Two projects can be involved. The `reader` has received the entry, so its cache and its connection are used. The
 * `owner` is the checkout of the project that wrote the entry, if the window has it open.
 */

import * as vscode from 'vscode';
import { onHubError } from '../../../core/base/errors';
import { Catalog } from '../../../core/client/catalog/catalog';
import { loadCheckoutPages, loadHubPages } from '../../../core/client/catalog/guide-pages';
import { READ_WAIT_MS } from '../../../core/client/catalog/hub-guides';
import { refreshUnsubscribed } from '../../../core/client/catalog/user-feed';
import { projectPaths } from '../../../core/client/project/project-directory';
import { readConnection } from '../../../core/client/state/connection-file';
import type { ProjectPages } from '../../../core/documents/guides/guide';
import type { EntryName } from '../../../core/model/entry/entry';
import type { Project } from '../../project/project';
import type { WorkspaceProjects } from '../../project/projects';
import { readAccess } from '../../project/query-access';
import type { SourceId } from './entry-actions';
import { findHistory, loadEntryPage } from './entry-page';
import type { EntryAddress } from './entry-uri';

export type ReadingProject = Pick<Project, 'id' | 'paths' | 'origin' | 'openCatalog'>;

/**
 * Finds the project through which to read an entry, even if it isn't open in this window. A link from a chat opens in
 * whichever window was used last, so its hub may be that of a project elsewhere.
 */
export async function findReader(projects: WorkspaceProjects, source: SourceId): Promise<ReadingProject | undefined> {
  const project = projects.byId(source);
  if (project !== undefined || !vscode.workspace.isTrusted) return project;
  const paths = projectPaths(source);
  const connection = await readConnection(paths, process.env).catch(onHubError(() => undefined));
  if (connection === undefined) return undefined;
  const { project: origin } = connection;
  return { id: source, paths, origin, openCatalog: () => new Catalog({ paths, project: origin, env: process.env }) };
}

/** No sync brings the changes to an entry that the subscription leaves out, not even the user's own reply. */
async function refreshIfUnsubscribed(catalog: Catalog, name: EntryName): Promise<void> {
  const unsubscribed = await catalog.openUnsubscribed().catch(onHubError(() => undefined));
  if (unsubscribed !== undefined && (await findHistory(unsubscribed, name)) !== undefined)
    await refreshUnsubscribed(catalog);
}

/**
 * Loads an entry together with the project through which it is read.
 * @returns `undefined` if it no longer exists
 */
export async function readEntry(projects: WorkspaceProjects, { source, ...name }: EntryAddress) {
  const reader = await findReader(projects, source);
  const owner = projects.findOwner(source, name.origin);
  const load = async () => reader && loadEntryPage(reader.openCatalog(), name, owner);
  if (reader !== undefined) await refreshIfUnsubscribed(reader.openCatalog(), name);
  // A search or a citation can find a record before the file watcher does.
  const page = (await load()) ?? (await owner?.refreshRecords().then(load));
  const openFolders = projects.all.map(({ paths }) => paths);
  return reader && page && { ...page, reader, owner, openFolders };
}

export type ReadEntry = NonNullable<Awaited<ReturnType<typeof readEntry>>>;

/**
 * Loads the guides of the project named `origin`.
 * @param owner that project's checkout. Without a checkout, the guides come from the reader's hub.
 */
export async function loadPages(
  reader: ReadingProject,
  origin: string,
  owner: ReadingProject | undefined,
): Promise<ProjectPages> {
  if (owner !== undefined) return loadCheckoutPages(owner.openCatalog());
  const access = await readAccess(reader, 'guide-search');
  return loadHubPages(access, origin, READ_WAIT_MS);
}
