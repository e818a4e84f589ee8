/** Resolves the paths in an entry for a reader, who may have the entry's project on this machine. */
import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import type { StoredEntry } from '../../entry/entry';
import { selectVersion } from '../../machine/cache-db/feed-queries';
import { type PathTarget, resolvePathTargets } from '../../machine/cache-db/path-targets';
import { selectNewestId } from '../../machine/cache-db/queries';
import type { Env } from '../../machine/files/platform';
import { mayHaveRelativeLink } from '../../markdown/linked-paths';
import { findProjectCache } from '../cache/project-cache';
import { findLocalLinkFolder } from '../project/link-folder';
import type { ProjectPaths } from '../project/project-directory';
import { listConnectedProjects } from '../state/connected-projects';
import { readConnection } from '../state/connection-file';

export interface LocalPathTarget extends PathTarget {
  /** The real path of the file or folder on this machine. */
  readonly file?: string | undefined;
}

export interface PathReader {
  readonly paths: ProjectPaths;
  /** The name of the reader's project. */
  readonly project: string;
  /** The project whose cache should be read, if different. */
  readonly reader?: ProjectPaths | undefined;
  readonly env: Env;
}

/** Lists the checkouts of a project on the reader's hub. On another hub, the same name is another project. */
export async function listCheckouts({ paths, project, reader = paths, env }: PathReader, origin: string) {
  if (origin === project) return [paths.root];
  const connection = await readConnection(reader, env).catch(onHubError(() => undefined));
  return (await listConnectedProjects(env))
    .filter(({ connection: other }) => other.hub_id === connection?.hub_id && other.project === origin)
    .toSorted((a, b) => Number(a.link !== undefined) - Number(b.link !== undefined))
    .flatMap(({ folder }) => folder?.project.root ?? []);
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

/**
 * @param entryFile the entry's file, if the reader's checkout has it
 * @returns the targets by the text that stands for them
 */
export async function loadPathTargets(
  pathReader: PathReader,
  entry: Pick<StoredEntry, 'origin' | 'id' | 'content'>,
  entryFile?: string,
): Promise<ReadonlyMap<string, LocalPathTarget>> {
  const { paths, reader = paths, env } = pathReader;
  const linkFolder = entryFile && findLocalLinkFolder(paths, entry.content, entryFile);
  const targetsWithoutRecords = resolvePathTargets(undefined, entry, linkFolder);
  // The version may have a folder for a link that leads nowhere without it.
  if (targetsWithoutRecords.size === 0 && !mayHaveRelativeLink(entry.content)) return targetsWithoutRecords;
  const readTargets = async () => {
    const cache = await findProjectCache(reader, env, () => undefined);
    return cache?.entries.read((sql) => {
      const { meta = {} } = selectVersion(sql, { ...entry, id: selectNewestId(sql, entry) })?.entry ?? {};
      const hasDecisions = cache.connection.types?.includes('decision') !== false;
      return resolvePathTargets(hasDecisions ? sql : undefined, { ...entry, meta }, linkFolder);
    });
  };
  // Reading the entry has already reported an unusable cache.
  const targets = await readTargets().catch(onHubError(() => undefined));
  const roots = await listCheckouts(pathReader, entry.origin);
  return new Map(
    [...(targets ?? targetsWithoutRecords)].map(([text, target]) => [
      text,
      { ...target, file: findInCheckouts(roots, target.path) },
    ]),
  );
}
