/** The request for entries whose meaning is similar to a query (docs/reference/protocol/wire.md#semantic-search). */

import type { EntryType } from '../entry/entry';
import type { EntryKind } from '../entry/entry-kind';

export const SIMILAR_PATH = '/v1/similar';
/** The model reads only the start of a longer query. */
export const MAX_SEMANTIC_QUERY_LENGTH = 400;

/** The filters apply before the most similar entries are chosen. */
export interface SimilarFilter {
  readonly types?: readonly EntryType[] | undefined;
  readonly kind?: EntryKind | undefined;
  readonly origins?: readonly string[] | undefined;
  /** The first and the last day, as `YYYY-MM-DD`. */
  readonly since?: string | undefined;
  readonly until?: string | undefined;
}

export interface SimilarRequest extends SimilarFilter {
  readonly query: string;
}

export interface SimilarEntry {
  readonly sequence: number;
  readonly id: string;
  /** The cosine similarity to the query, at most 1. */
  readonly similarity: number;
}

export interface SimilarEntries {
  /** Most similar first. */
  readonly entries: readonly SimilarEntry[];
  /** Whether some of the entries in question have no vector yet. */
  readonly indexing: boolean;
}

/**
 * Finds the entries that are among the most similar for any of the filters.
 * @throws HubError
 */
export type SimilarFinder = (text: string, filters: readonly SimilarFilter[]) => Promise<SimilarEntries>;

/** Doesn't use a schema, because building one would add to the time of every search. */
export function isSimilarEntries(value: unknown): value is SimilarEntries {
  const { entries, indexing } = (value ?? {}) as Partial<Record<keyof SimilarEntries, unknown>>;
  const isValid = (entry: Partial<Record<keyof SimilarEntry, unknown>> | null): boolean =>
    Number.isSafeInteger(entry?.sequence) &&
    typeof entry?.id === 'string' &&
    typeof entry.similarity === 'number' &&
    Math.abs(entry.similarity) <= 1;
  return typeof indexing === 'boolean' && Array.isArray(entries) && entries.every(isValid);
}

/** The notices that come with keyword results, if the user expected more. */
export const STILL_INDEXING_NOTICE =
  'The hub is still indexing for semantic search, so related results may be missing.';
export const formatGuideKeywordsOnly = (reason: string): string => `Showing keyword matches only for guides. ${reason}`;
export const formatKeywordsOnly = (reason: string): string => `Showing keyword matches only. ${reason}`;
