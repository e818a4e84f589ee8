/** Names what last happened to an entry, for the start of its row. This module has no side effects. */
import { hasDraftChange, type LifecycleFields } from '../../core/entry/stage';
import { capitalize } from '../../core/text/labels';
import type { EntryView } from '../../core/view/entry-view';

/** @returns undefined for an entry that was only shared, since every row was */
export function describeEvent(entry: LifecycleFields & Pick<EntryView, 'kind'>): string | undefined {
  const { kind, stage, successor, rejection, merged, edited, mirrored } = entry;
  if (stage === 'draft' || hasDraftChange(entry)) return 'Draft';
  if (stage === 'proposed') return 'Proposed';
  if (successor !== undefined) return 'Replaced';
  if (stage === 'obsolete') return kind === 'task' ? 'Closed' : capitalize(rejection ?? 'retired');
  if (merged === true) return 'Merged';
  if (edited !== undefined) return 'Updated';
  return mirrored && 'Merged';
}
