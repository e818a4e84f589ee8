/** Looks up the titles of referenced entries for display. Searches only the entries that this project can read. */
import { findUntitledReferences, withTitles } from '../../review/references';
import { loadEntriesWithReplacements, type ProjectEntry, type EntryScope } from './load-entries';
import type { ProjectPaths } from '../project/project-directory';

/** Inserts a title before each resolvable reference. The result is for display only: never save or share it. */
export async function resolveTitles<E extends Pick<ProjectEntry, 'origin' | 'content'>>(
  entries: readonly E[],
  paths: ProjectPaths,
  wanted: EntryScope,
): Promise<readonly E[]> {
  const ids = entries.flatMap(({ content }) => findUntitledReferences(content).map(({ id }) => id));
  if (ids.length === 0) return entries;
  const { project } = wanted;
  const known = await loadEntriesWithReplacements(paths, { ...wanted, places: false, note: () => undefined }, ids);
  const titleOf = (origin: string, id: string): string | undefined => {
    // A local file has the first version's ID, while another project refers to whichever version it read.
    const aliases = origin === project ? (known.versions?.get(id) ?? []).map((version) => version.id) : [];
    const names = [id, ...aliases];
    return known.entries.find((entry) => (entry.origin ?? project) === origin && names.includes(entry.id))?.title;
  };
  return entries.map((entry) => ({
    ...entry,
    content: withTitles(entry.content, ({ origin = entry.origin ?? project, id }) => titleOf(origin, id)),
  }));
}
