/** Looks up the titles of referenced entries for display. Searches only the entries that this project can read. */
import { type EntryReference, findUntitledReferences, insertReferenceTitles } from '../../lifecycle/references';
import { onHubError } from '../../base/errors';
import { entryKey } from '../../entry/entry';
import type { EntryView } from '../../view/entry-view';
import type { Catalog } from './catalog';

/**
 * @param owner the project of the entry that has the references
 * @returns a function that finds the newest version of a referenced entry
 */
export async function loadReferencedEntries(
  catalog: Catalog,
  references: readonly EntryReference[],
  owner: string,
): Promise<(reference: EntryReference) => EntryView | undefined> {
  const toKey = ({ origin = owner, id }: EntryReference): string => entryKey({ origin, id });
  const keys = [...new Set(references.map(toKey))];
  const results = await catalog.get(keys, { requiresFullId: true }).catch(onHubError(() => [], 'usage'));
  return (reference) => results[keys.indexOf(toKey(reference))]?.entry;
}

/** Inserts a title before each resolvable reference. The result is for display only: never save or share it. */
export async function resolveTitles<E extends EntryView>(catalog: Catalog, entries: readonly E[]): Promise<E[]> {
  const titledEntries: E[] = [];
  for (const entry of entries) {
    const { content, origin = catalog.project } = entry;
    const findEntry = await loadReferencedEntries(catalog, findUntitledReferences(content), origin);
    titledEntries.push({
      ...entry,
      content: insertReferenceTitles(content, (reference) => findEntry(reference)?.title),
    });
  }
  return titledEntries;
}
