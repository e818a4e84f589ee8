/** Builds documents and queries for the full-text index, using space-separated terms from `core/search`. */
import { ENTRY_TYPES, type EntryType, type StoredEntry } from '../../entry/entry';
import { type SearchFilter, splitSearchFields, toSearchTerms, splitWords } from '../../search/search';

/** The columns of the index. */
export type IndexText = readonly [telling: string, rest: string, labels: string];

// Unicode private use characters never occur in search terms, so they can safely prefix the type and project labels.
const typeTerm = (type: EntryType): string => `\uE000${type}`;
const originTerm = (origin: string): string => `\uE001${Buffer.from(origin).toString('hex')}`;

function termsIn(text: string): string {
  let terms = '';
  for (const word of splitWords(text)) for (const term of toSearchTerms(word)) terms += `${term} `;
  return terms;
}

export function buildIndexText({ type, origin, content }: StoredEntry): IndexText {
  const [telling, rest] = splitSearchFields(content);
  const labels = `${termsIn(origin)}${typeTerm(type)} ${originTerm(origin)}`;
  return [termsIn(telling), termsIn(rest), labels];
}

export const quoteTerm = (term: string): string => `"${term}"`;
export const joinWithOr = (matches: readonly string[]): string => `(${matches.join(' OR ')})`;
const labelled = (terms: readonly string[]): string => joinWithOr(terms.map(quoteTerm));

/** Builds an FTS5 match expression. @param without the projects to exclude */
export function buildMatchExpression(
  match: string,
  { types, project, origins }: SearchFilter,
  without: readonly string[],
): string {
  const from = project === undefined ? origins && [...origins] : [project];
  const all = [
    match,
    // Omit the type filter if it includes every type, because SQLite would needlessly scan the index for all entries.
    ...(types && types.length < ENTRY_TYPES.length ? [labelled(types.map(typeTerm))] : []),
    ...(from ? [labelled(from.map(originTerm))] : []),
  ].join(' AND ');
  return without.length === 0 ? all : `(${all}) NOT ${labelled(without.map(originTerm))}`;
}
