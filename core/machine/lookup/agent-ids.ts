/** Names entries for an agent, in the same way for `ctx mcp` and the hub. */

import { onHubError } from '../../base/errors';
import { type EntryView, getShortName } from '../../reading/view/entry-view';
import type { EntrySource } from './entry-source';
import { lookUpEntries } from './find-entry';

/** A longer ID was probably generated. */
const MAX_CHOSEN_ID_LENGTH = 20;

/**
 * Chooses each entry's short ID, which is also how people cite it: `shop/ADR-41`, an ID that its author has chosen, or
 * `#12`. A name is used only if it leads back to the entry, because names recur. A rule keeps its name.
 */
export async function findShortIds<E extends EntryView>(
  source: EntrySource,
  entries: readonly E[],
): Promise<ReadonlyMap<E, string>> {
  const project = source.checkout?.project ?? '';
  const leadsTo = async (name: string, { id, origin }: E): Promise<boolean> => {
    const [found] = await lookUpEntries(source, [name], { requiresFullId: true }).catch(onHubError(() => []));
    return found?.entry.id === id && found.entry.origin === origin;
  };
  const shortIds = new Map<E, string>();
  for (const entry of entries.filter(({ kind }) => kind !== 'rule')) {
    const chosenId = entry.id.length <= MAX_CHOSEN_ID_LENGTH ? entry.id : undefined;
    const name = entry.label === undefined ? chosenId : getShortName(entry, project);
    const isUsable = name !== undefined && (await leadsTo(name, entry));
    shortIds.set(entry, isUsable ? name : getShortName({ ...entry, label: undefined }, project));
  }
  return shortIds;
}
