/** Chooses how a suggested command names an entry, so that it works when it is pasted. */

import { onHubError } from '../../core/base/errors';
import type { Catalog } from '../../core/client/catalog/catalog';
import { type EntryView, getEntryNumber, getNewestSequence, getShortName } from '../../core/reading/view/entry-view';

const getNumberOrId = (entry: EntryView): string => String(getEntryNumber(entry) ?? entry.id);

/** Returns a record's name, if that opens this record here. Anything else goes by its number, or else its ID. */
export async function findCommandName(catalog: Catalog, entry: EntryView): Promise<string> {
  const numberOrId = getNumberOrId(entry);
  if (entry.label === undefined || entry.superseded_by !== undefined) return numberOrId;
  const name = getShortName(entry, catalog.project);
  const [found] = await catalog.get([name]).catch(onHubError(() => []));
  // A checkout's file and the hub's version of it have the same number, but may have different IDs.
  const opensEntry = found !== undefined && getNumberOrId(found.entry) === numberOrId;
  return opensEntry ? name : numberOrId;
}

/**
 * Names all of a project's decisions with one query, which is faster than {@link findCommandName} for more than a few.
 * @returns the names by the sequence number of each decision's newest version
 */
export async function loadCommandNames(catalog: Catalog, project: string) {
  const { entries } = await catalog.list({ project, types: ['decision'], includesOlder: true });
  const shortIds = await catalog.listShortIds(entries);
  // A shell takes `#12` for a comment.
  const names = shortIds.map((shortId) => shortId.replace(/^#/, ''));
  return new Map(entries.map((entry, index) => [getNewestSequence(entry), names[index]]));
}
