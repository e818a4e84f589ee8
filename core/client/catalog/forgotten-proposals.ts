/** Adds a note to a proposal that later records have long overtaken, for places that show it in full. */

import { findMergeTimes } from '../../machine/git/merge-times';
import { countOvertaking, toForgotten } from '../../reading/review/log-findings';
import { type EntryView, isInCheckout } from '../../reading/view/entry-view';
import type { CatalogSource } from './catalog-source';
import { listEntries } from './list-entries';

export async function markForgotten<E extends EntryView>(source: CatalogSource, root: string, entry: E): Promise<E> {
  const { stage, path, date = '', origin: project = source.options.project } = entry;
  if (stage !== 'proposed' || path === undefined) return entry;
  const { entries } = await listEntries(source, { project, types: ['decision'], includesOlder: true });
  const later = countOvertaking(entry, entries);
  if (later === undefined) return entry;
  // A reader elsewhere has no history to ask.
  const sinceMs = isInCheckout(entry) ? (await findMergeTimes(root, [path])).get(path) : Date.parse(date);
  const forgotten = toForgotten(later, sinceMs, Date.now());
  return forgotten === undefined ? entry : { ...entry, forgotten };
}
