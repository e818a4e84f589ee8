/** Looks up the titles of referenced entries for display. Searches only the entries that this project can read. */
import { type EntryReference, findUntitledReferences, insertReferenceTitles } from '../../review/references';
import { loadEntriesWithReplacements, type ProjectEntry, type EntryScope } from './load-entries';
import type { ProjectPaths } from '../project/project-directory';

/** Loads referenced entries. @returns a function that finds the newest version of one of them */
export async function loadReferencedEntries(
  references: readonly EntryReference[],
  paths: ProjectPaths,
  scope: EntryScope,
): Promise<(origin: string, id: string) => ProjectEntry | undefined> {
  if (references.length === 0) return () => undefined;
  const { project } = scope;
  const loadByIds = (ids: readonly string[]) =>
    loadEntriesWithReplacements(paths, { ...scope, needsLineNumbers: false, onWarning: () => undefined }, ids);
  const { entries, versions } = await loadByIds(references.map(({ id }) => id));
  const newestIds = entries.flatMap(({ superseded_by: newestId }) => newestId ?? []);
  const allEntries = newestIds.length === 0 ? entries : [...entries, ...(await loadByIds(newestIds)).entries];
  const findEntry = (origin: string, ids: readonly string[]): ProjectEntry | undefined =>
    allEntries.find((entry) => (entry.origin ?? project) === origin && ids.includes(entry.id));
  return (origin, id) => {
    // A local file has the first version's ID, while another project refers to whichever version it read.
    const versionIds = origin === project ? (versions?.get(id) ?? []).map((version) => version.id) : [];
    const match = findEntry(origin, [id, ...versionIds]);
    return match?.superseded_by === undefined ? match : (findEntry(origin, [match.superseded_by]) ?? match);
  };
}

/** Inserts a title before each resolvable reference. The result is for display only: never save or share it. */
export async function resolveTitles<E extends Pick<ProjectEntry, 'origin' | 'content'>>(
  entries: readonly E[],
  paths: ProjectPaths,
  scope: EntryScope,
): Promise<readonly E[]> {
  const references = entries.flatMap(({ content }) => findUntitledReferences(content));
  if (references.length === 0) return entries;
  const { project } = scope;
  const findEntry = await loadReferencedEntries(references, paths, scope);
  return entries.map((entry) => ({
    ...entry,
    content: insertReferenceTitles(
      entry.content,
      ({ origin = entry.origin ?? project, id }) => findEntry(origin, id)?.title,
    ),
  }));
}
