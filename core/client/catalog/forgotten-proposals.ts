/**
 * Detects a proposed ADR that its team seems to have forgotten, because it is old and later ADRs have been accepted
 * since. That takes all of the project's decisions, and maybe Git, so it is done only where an entry is shown in full.
 */

import { findMergeTimes } from '../../machine/git/merge-times';
import { countOvertaking, toForgotten } from '../../reading/review/log-findings';
import { type EntryView, isInCheckout } from '../../reading/view/entry-view';
import type { CatalogSource } from './catalog-source';
import { listEntries } from './list-entries';

export async function markForgotten<E extends EntryView>(source: CatalogSource, root: string, entry: E): Promise<E> {
  const { stage, path, date = '', origin: project = source.options.project } = entry;
  if (stage !== 'proposed' || path === undefined) return entry;
  const { entries } = await listEntries(source, { project, types: ['decision'], includesOlder: true });
  const laterAcceptedCount = countOvertaking(entry, entries);
  if (laterAcceptedCount === undefined) return entry;
  // Outside the ADR's checkout, there is no Git history, so use the date that it states.
  const sinceMs = isInCheckout(entry) ? (await findMergeTimes(root, [path])).get(path) : Date.parse(date);
  const forgotten = toForgotten(laterAcceptedCount, sinceMs, Date.now());
  return forgotten === undefined ? entry : { ...entry, forgotten };
}
