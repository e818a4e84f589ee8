/** Chooses how a suggested command names an entry, so that it works when it is pasted. */

import { onHubError } from '../../core/base/errors';
import type { Catalog } from '../../core/client/catalog/catalog';
import { type EntryView, getEntryNumber, getShortName } from '../../core/view/entry-view';

/** Returns a record's name, unless another record has it too. Anything else goes by its number, or else its ID. */
export async function findCommandName(catalog: Catalog, entry: EntryView): Promise<string> {
  const numberOrId = String(getEntryNumber(entry) ?? entry.id);
  if (entry.label === undefined || entry.superseded_by !== undefined) return numberOrId;
  const name = getShortName(entry, catalog.project);
  const [found] = await catalog.get([name]).catch(onHubError(() => []));
  const isUnique = found !== undefined && found.entry.id === entry.id && found.entry.origin === entry.origin;
  return isUnique ? name : numberOrId;
}
