/** Finds the entry that a search's query identifies, for a catalog and the hub. */

import { onHubError } from '../../base/errors';
import { parseLabel } from '../../documents/records/number';
import type { EntryView } from '../../reading/view/entry-view';
import type { EntrySource } from './entry-source';
import { lookUpEntries } from './find-entry';

/** Matches `12`, `#12` and `shop #12`. */
const NUMBER = /^\(?(?:(?:[\w.-]+[ /]?)?# ?)?\d{1,15}\)?$/;
/** Matches an ID, a rule's name and a path, but not a word such as `retries`. */
const isName = (text: string): boolean => /\w[-/:._]\w/.test(text) && !/\s/.test(text);

/** An ambiguous name is left to the ranking, which can list several entries. So is a label, because `UTF-8` looks like one. */
export async function findIdentifiedEntry(source: EntrySource, query: string): Promise<EntryView | undefined> {
  const text = query.trim();
  if (!NUMBER.test(text) && (!isName(text) || parseLabel(text) !== undefined)) return undefined;
  const [found] = await lookUpEntries(source, [text], { requiresFullId: true }).catch(onHubError(() => []));
  return found?.entry;
}
