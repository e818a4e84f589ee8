/** What the full-text index stores for an entry, and what it is asked: the terms of `core/search`, separated by spaces. */
import { ENTRY_TYPES, type EntryType, type StoredEntry } from '../../entry/entry';
import { type SearchFilter, splitSearchFields, toSearchTerms, splitWords } from '../../search/search';

/** The columns of the index. */
export type IndexText = readonly [telling: string, rest: string, labels: string];

// Letters for private use occur in no term. With them, the index can tell types and projects apart.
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

/** @param without projects that are left out */
export function buildMatchExpression(
  match: string,
  { types, project, origins }: SearchFilter,
  without: readonly string[],
): string {
  const from = project === undefined ? origins && [...origins] : [project];
  const all = [
    match,
    // To ask for every type would read the places of all entries.
    ...(types && types.length < ENTRY_TYPES.length ? [labelled(types.map(typeTerm))] : []),
    ...(from ? [labelled(from.map(originTerm))] : []),
  ].join(' AND ');
  return without.length === 0 ? all : `(${all}) NOT ${labelled(without.map(originTerm))}`;
}
