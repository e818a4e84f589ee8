/** Adds what only the hub knows to the entries in a project's files: who wrote them, and whether they count yet. */
import { onHubError } from '../../base/errors';
import type { ShareFields } from '../../entry/share-notes';
import type { LifecycleFields } from '../../entry/stage';
import { CachedVersions } from '../../machine/cache-db/version-source';
import type { Env } from '../../machine/files/platform';
import { findProjectCache } from '../cache/project-cache';
import type { ProjectPaths } from '../project/project-directory';

type LocalEntry = LifecycleFields & ShareFields & { readonly source: string };

/**
 * This is a step of its own, because a search needs it for its results only, and not for thousands of candidates.
 * @param reader the project whose cache is read
 */
export async function addLocalCredits<E extends LocalEntry>(
  entries: readonly E[],
  reader: ProjectPaths,
  { project, env }: { readonly project: string; readonly env: Env },
  isWanted: (entry: E) => boolean = () => true,
): Promise<readonly E[]> {
  const numbers = entries.flatMap((entry) => (entry.source === 'local' && isWanted(entry) ? (entry.number ?? []) : []));
  if (numbers.length === 0) return entries;
  const readFields = async () =>
    (await findProjectCache(reader, env, () => undefined))?.entries.read((sql) => {
      const source = new CachedVersions(sql);
      // After a restore, a number may belong to another entry.
      const ownEntries = source.loadBySequence(numbers).filter(([{ origin }]) => origin === project);
      return new Map(ownEntries.map((versions) => [versions[0].id, source.lifecycles.describe(versions).fields]));
    });
  // Loading the entries has already reported an unusable cache.
  const fieldsById = await readFields().catch(onHubError(() => undefined));
  return entries.map((entry) => {
    const fields = entry.source === 'local' ? fieldsById?.get(entry.first_id ?? '') : undefined;
    if (fields === undefined) return entry;
    const { author, imported, edited, draft } = fields;
    // Otherwise, the file has other text than the draft, and its share state says so.
    const isDraftInFile = entry.share_state === 'shared' && draft?.branch !== undefined;
    return { ...entry, author, imported, edited, ...(isDraftInFile && { draft }) };
  });
}
