/** Builds the initial query and the result batches for the search quick pick. Does not import `vscode`. */

import { parseAllWordsQuery, parseQuery, type Query } from '../../../core/reading/search/search';

export const MAX_SEARCH_HITS = 50;
const MAX_QUERY_LENGTH = 200;

/** Converts selected code to a one-line query. Quotes are removed, because they would require an exact phrase. */
export function toSearchText(selectedText: string): string {
  const leadingText = selectedText.trimStart().slice(0, 10 * MAX_QUERY_LENGTH);
  const line = leadingText.replaceAll(/["“”„\s]+/g, ' ').trim();
  return line.length <= MAX_QUERY_LENGTH ? line : line.slice(0, MAX_QUERY_LENGTH).replace(/ \S*$/, '');
}

/**
 * Yields ranked hits, followed by substring matches in case the user hasn't finished typing the last word. The second
 * batch reuses the first batch's items, because a quick pick identifies the highlighted row by its item.
 * @param search returns the hits that aren't in `shownHits`
 */
export async function* searchAsTyped<Hit, Item>(
  text: string,
  search: (query: Query, shownHits: readonly Hit[]) => Promise<readonly Hit[]>,
  toItem: (hit: Hit, position: number) => Item,
): AsyncGenerator<readonly Item[]> {
  const rankedHits = await search(parseQuery(text), []);
  const items = rankedHits.slice(0, MAX_SEARCH_HITS).map((hit, index) => toItem(hit, index));
  if (items.length > 0) yield items;
  if (items.length === MAX_SEARCH_HITS) return;
  const substringHits = (await search(parseAllWordsQuery(text), rankedHits)).slice(0, MAX_SEARCH_HITS - items.length);
  if (substringHits.length > 0 || items.length === 0)
    yield [...items, ...substringHits.map((hit, index) => toItem(hit, items.length + index))];
}
