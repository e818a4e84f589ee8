/** Tells the user which words a search used in place of the typed ones. Has no imports, because the web UI uses it too. */

export interface Correction {
  /** The word as it was typed. */
  readonly word: string;
  readonly kind: 'prefix' | 'spelling';
  /** The most frequent of the words that were searched for instead. Each occurs in an entry that the reader can see. */
  readonly spellings: readonly string[];
}

/** A search result, with the corrections that it matches. */
export interface Corrected {
  readonly corrections?: readonly Correction[] | undefined;
}

/** Lists the corrections that led to any of the results. */
export function listCorrections(results: readonly Corrected[]): Correction[] {
  const corrections = results.flatMap((result) => result.corrections ?? []);
  return [...new Map(corrections.map(({ word, kind, spellings }) => [word, { word, kind, spellings }])).values()];
}

/** Returns a sentence such as `Including results for "timestamps" (you typed "timestmaps").`, or ''. */
export function describeCorrections(results: readonly Corrected[]): string {
  const parts = listCorrections(results).map(
    ({ word, spellings }) => `${spellings.map((spelling) => `"${spelling}"`).join(', ')} (you typed "${word}")`,
  );
  return parts.length === 0 ? '' : `Including results for ${parts.join(' and ')}.`;
}
