/** Chooses what to preselect for an import. */

import type { EntryType } from '../../model/entry/entry';

interface FoundEntry {
  readonly type: EntryType;
  readonly source: string;
}

/** More conventions than this would bury a project's other entries, so the user has to choose the files. */
const MAX_SUGGESTED_CONVENTIONS = 50;

const isInContext = ({ source }: FoundEntry): boolean => source.startsWith('.context/');

export const isRecord = (entry: FoundEntry): boolean => entry.type === 'decision' && !isInContext(entry);

/** Leaves out the records that a mirror already publishes, and guidelines if there are many. */
export function suggestImports<E extends FoundEntry>(entries: readonly E[], isMirrored: boolean): readonly E[] {
  const isGuideline = (entry: E): boolean => entry.type === 'convention' && !isInContext(entry);
  const hasMany = entries.filter(isGuideline).length > MAX_SUGGESTED_CONVENTIONS;
  return entries.filter((entry) => !(isMirrored && isRecord(entry)) && !(hasMany && isGuideline(entry)));
}
