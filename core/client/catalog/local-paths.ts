/**
 * Finds where the paths in an entry or a guide lead, so that they can be shown as links. A path such as `src/pool.ts`
 * belongs to the project that wrote the text. It gets a local file if the user has a checkout of that project.
 */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { type GuideView, NO_PAGES, type ProjectPages } from '../../documents/guides/guide';
import { selectVersion } from '../../machine/cache-db/feed-queries';
import {
  describeEntryText,
  type LinkingEntry,
  describeGuideText,
  type LinkingText,
  mayLinkToPage,
  type PathTarget,
  resolvePathTargets,
} from '../../machine/cache-db/path-targets';
import { selectNewestId } from '../../machine/cache-db/queries';
import type { Sqlite } from '../../machine/database/sqlite';
import type { Env } from '../../machine/files/platform';
import { mayHaveRelativeLink } from '../../model/context-files/linked-paths';
import type { StoredEntry } from '../../model/entry/entry';
import { findProjectCache } from '../cache/project-cache';
import { findLocalLinkFolder } from '../project/link-folder';
import { getDefaultProjectName, type ProjectPaths } from '../project/project-directory';
import { readProjectFile } from '../project/project-file';
import { listConnectedProjects } from '../state/connected-projects';
import { readConnection } from '../state/connection-file';

export interface LocalPathTarget extends PathTarget {
  /** The real path of the file or folder on this machine. */
  readonly file?: string | undefined;
}

/** The project from which the user is looking at the text. */
export interface PathReader {
  readonly paths: ProjectPaths;
  /** The name of that project. */
  readonly project: string;
  /** The project whose cache should be read, if different. */
  readonly reader?: ProjectPaths | undefined;
  /** The projects that the user has open, which may not be connected yet. Defaults to `paths`. */
  readonly openFolders?: readonly ProjectPaths[] | undefined;
  readonly env: Env;
}

/** Whether a folder is a clone of a project, but isn't connected yet. Its committed project file has the name. */
async function isUnconnectedClone(paths: ProjectPaths, origin: string, env: Env): Promise<boolean> {
  const projectFile = await readProjectFile(paths).catch(onHubError(() => undefined));
  if ((projectFile?.name ?? getDefaultProjectName(paths.root)) !== origin) return false;
  return (await readConnection(paths, env).catch(onHubError(() => undefined))) === undefined;
}

/** Lists the checkouts of a project on the reader's hub. On another hub, the same name is another project. */
export async function listCheckouts(viewer: PathReader, origin: string): Promise<string[]> {
  const { paths, project, reader = paths, openFolders = [paths], env } = viewer;
  if (origin === project) return [paths.root];

  const clones: string[] = [];
  for (const folder of openFolders) {
    if (await isUnconnectedClone(folder, origin, env)) clones.push(folder.root);
  }
  const connection = await readConnection(reader, env).catch(onHubError(() => undefined));
  const connectedRoots = (await listConnectedProjects(env))
    .filter(({ connection: other }) => other.hub_id === connection?.hub_id && other.project === origin)
    .toSorted((a, b) => Number(a.link !== undefined) - Number(b.link !== undefined))
    .map(({ folder }) => folder?.project.root)
    .filter((root) => root !== undefined);
  return [...clones, ...connectedRoots];
}

/** Returns the real path of a file or folder, unless it is missing or a symbolic link leads out of the project. */
export function findInCheckouts(roots: readonly string[], relativePath: string): string | undefined {
  for (const root of roots) {
    try {
      const file = fs.realpathSync.native(path.join(root, relativePath));
      const stats = fs.statSync(file);
      const isInside = file.startsWith(path.join(fs.realpathSync.native(root), path.sep));
      if (isInside && (stats.isFile() || stats.isDirectory())) return file;
    } catch {
      // This checkout doesn't have the file.
    }
  }
  return undefined;
}

/** The targets, keyed by the text that refers to each. */
export type LocalPathTargets = ReadonlyMap<string, LocalPathTarget>;

/** @param describe is called with the cache, if the reader has one */
async function resolveTargets(
  viewer: PathReader,
  describe: (sql?: Sqlite) => LinkingText,
  pages: ProjectPages,
): Promise<LocalPathTargets> {
  const { paths, reader = paths, env } = viewer;
  const text = describe();
  const readTargets = async () => {
    const cache = await findProjectCache(reader, env, () => undefined);
    const types = cache?.connection.types;
    const hasDecisions = types === undefined || types.includes('decision');
    return cache?.entries.read((sql) => resolvePathTargets(hasDecisions ? sql : undefined, describe(sql), pages));
  };
  // Reading the entry has already reported an unusable cache.
  const targets =
    (await readTargets().catch(onHubError(() => undefined))) ?? resolvePathTargets(undefined, text, pages);
  const roots = pages.root === undefined ? await listCheckouts(viewer, text.origin) : [pages.root];
  return new Map(
    [...targets].map(([name, target]) => [name, { ...target, file: findInCheckouts(roots, target.path) }]),
  );
}

/**
 * @param entryFile the entry's file, if the reader's checkout has it
 * @param loadPages is called only if the entry may link to a guide
 */
export async function loadPathTargets(
  viewer: PathReader,
  entry: Omit<LinkingEntry, 'meta'> & Pick<StoredEntry, 'id'>,
  entryFile?: string,
  loadPages?: () => Promise<ProjectPages>,
): Promise<LocalPathTargets> {
  const linkFolder = entryFile && findLocalLinkFolder(viewer.paths, entry.content, entryFile);
  const text = describeEntryText(entry, linkFolder);
  const needsPages = mayLinkToPage(text);
  // The version may have a folder for a link that leads nowhere without it.
  if (text.paths.size === 0 && !needsPages && !mayHaveRelativeLink(entry.content)) return new Map();
  const describe = (sql?: Sqlite): LinkingText => {
    const meta = sql && selectVersion(sql, { ...entry, id: selectNewestId(sql, entry) })?.entry.meta;
    return meta === undefined ? text : describeEntryText({ ...entry, meta }, linkFolder);
  };
  return resolveTargets(viewer, describe, (needsPages ? await loadPages?.() : undefined) ?? NO_PAGES);
}

export function loadGuideTargets(viewer: PathReader, guide: GuideView, pages: ProjectPages): Promise<LocalPathTargets> {
  const text = describeGuideText(guide.project, guide);
  return resolveTargets(viewer, () => text, { ...pages, filesUrl: pages.filesUrl ?? guide.filesUrl });
}
