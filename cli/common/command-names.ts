/** Chooses how a suggested command names an entry, so that it works when it is pasted. */

import { onHubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import type { Catalog } from '../../core/client/catalog/catalog';
import type { ProjectItem } from '../../core/client/share-states/project-item';
import { isRuleEntryId } from '../../core/model/entry/rule-id';
import { getFirstNumber } from '../../core/model/entry/shared-versions';
import type { Wording } from '../../core/model/entry/wording';
import { type EntryView, getEntryNumber, getNewestSequence, getShortName } from '../../core/reading/view/entry-view';

const getNumberOrId = (entry: EntryView): string => String(getEntryNumber(entry) ?? entry.id);

/** Names one of the project's own entries by its number, if it has one. A rule's ID is its name already. */
export function formatItemArgument({ id, versions }: Pick<ProjectItem, 'id' | 'versions'>, wording: Wording): string {
  const number = wording.suggestsNumbers && !isRuleEntryId(id) ? getFirstNumber(versions) : undefined;
  return number === undefined ? shellQuote(id) : String(number);
}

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
