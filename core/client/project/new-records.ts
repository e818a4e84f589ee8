/** Finds the decision records that were added to a folder after it was imported. */

import path from 'node:path';
import { compareNaturally } from '../../base/compare-naturally';
import { isImportable, isNumberedName } from '../../documents/records/formats/source-locations';
import { findHome, isDatedName } from '../../documents/records/paths';
import { listDirectory } from '../../machine/files/regular-file';

/** Lists the numbered records that come after the last imported one. Earlier ones may have been left out on purpose. */
export function listNewAdrs(root: string, folder: string, importedSources: readonly string[]): readonly string[] {
  const names = new Set(importedSources.map((source) => path.posix.basename(source)));
  const otherNames = listDirectory(path.join(root, folder)).filter(
    (name) => !names.has(name) && isNumberedName(name) && isImportable(name),
  );
  // This spares most searches the collator.
  if (otherNames.length === 0) return [];
  const lastAdr = [...names].filter(isNumberedName).sort(compareNaturally).at(-1);
  if (lastAdr === undefined) return [];
  const newNames = otherNames.filter((name) => compareNaturally(name, lastAdr) > 0);
  // One decision among dated notes doesn't make the other notes records.
  const isSeries =
    findHome(folder) !== undefined || names.size > (isDatedName(lastAdr) ? 1 : 0) + otherNames.length - newNames.length;
  return (isSeries ? newNames : []).map((name) => path.posix.join(folder, name));
}
