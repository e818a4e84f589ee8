/** The requests for mirrored guides (docs/reference/protocol/wire.md#guides). Every search loads this, so it has no schemas. */

import { arrayOf, isNumber, isString, objectOf, optional } from '../../base/shape';
import { isProjectName } from '../entry/entry';
import { isSimilarEntries, type SimilarEntries, type SimilarFilter } from './semantic-search';

export const GUIDE_SEARCH_PATH = '/v1/guides/search';
export const GUIDE_READ_PATH = '/v1/guides/read';
export const GUIDE_LIST_PATH = '/v1/guides/list';
export const MAX_GUIDE_QUERY_LENGTH = 1_000;
export const MAX_GUIDE_RESULTS = 100;
/** A hub leaves out the weakest candidates to stay within this size. */
export const MAX_GUIDE_RESPONSE_BYTES = 4 * 1024 * 1024;
/** How many hex digits of a path's SHA-256 are used to identify it. */
export const PATH_HASH_LENGTH = 10;

export interface GuideSearchRequest {
  readonly query: string;
  /** Whether every word must occur, as with `--all-words`. */
  readonly all_words?: boolean | undefined;
  readonly limit: number;
  /** Asks for only the parts of a large guide that may match. */
  readonly abridge?: boolean | undefined;
  /** The only projects to search. */
  readonly projects?: readonly string[] | undefined;
  /** The asking project, and the guides that its checkout has itself, which the hub leaves out. */
  readonly checkout?: { readonly project: string; readonly path_hashes: readonly string[] } | undefined;
  /** Asks the hub's model too, if it has one. With `entries`, it also finds the similar entries that pass this filter. */
  readonly meaning?: { readonly entries?: SimilarFilter | undefined } | undefined;
}

/** What the hub's model says about a guide's most similar section. */
export interface PageSimilarity {
  /** The cosine similarity to the query, at most 1. */
  readonly similarity: number;
  /** The line of the file on which the section starts. */
  readonly line: number;
}

export interface GuideReadRequest {
  readonly project: string;
  readonly path: string;
}

/** What a guide's front matter states. The names are those of JSON output. Days are `YYYY-MM-DD`. */
export interface GuideFacts {
  /** Untrusted text. */
  readonly status?: string | undefined;
  /** Set if its front matter says that it no longer applies. */
  readonly deprecated?: true | undefined;
  /** Untrusted text. */
  readonly owner?: string | undefined;
  readonly last_reviewed?: string | undefined;
  readonly review_due?: string | undefined;
  /** For a field that doesn't say whether it means the last review or the next. */
  readonly review_date?: string | undefined;
  /** Set once `review_due` has passed. It depends on the day, so it is never stored. */
  readonly review_overdue?: true | undefined;
}

export interface WireGuide extends GuideReadRequest {
  readonly title: string;
  readonly document: string;
  readonly line_map: readonly (readonly [number, number])[];
  readonly facts?: GuideFacts | undefined;
  /** The day of its last commit. */
  readonly changed?: string | undefined;
  /** The ID of that commit. Only a read has this and the next. */
  readonly commit?: string | undefined;
  /** The project's folder on its code host. */
  readonly files_url?: string | undefined;
  /** Only in a search with `meaning`, if the guide has its vectors. */
  readonly similar?: PageSimilarity | undefined;
}

/** What is known about the whole of a large guide, of which a search has kept only the parts that may match. */
export interface Abridgment {
  /** That of its title and document, in characters. */
  readonly length: number;
  /** The remaining headings that it has more than once, as lowercase Markdown. */
  readonly repeated_headings: readonly string[];
}

export interface GuideCoverage {
  /** The requested projects whose guides this node can't search now, for example because another node has them. */
  readonly unsearched: readonly string[];
}

/** Candidates for the client to rank. The statistics count only the guides that were searched. */
export interface GuideSearchResponse extends GuideCoverage {
  /** The query's terms, to which `counts` and `frequencies` refer by position. */
  readonly terms: readonly string[];
  readonly guides: readonly (WireGuide & {
    readonly counts: readonly number[];
    readonly abridged?: Abridgment | undefined;
  })[];
  /** The most similar guides that keywords didn't find. This and the next three are only for a request with `meaning`. */
  readonly related?: readonly WireGuide[] | undefined;
  /** For each of the checkout's `path_hashes`, the similarity of the hub's guide at that path, or null. */
  readonly checkout_similar?: readonly (PageSimilarity | null)[] | undefined;
  readonly similar_entries?: SimilarEntries | undefined;
  /** Says that the model is still indexing, or why it didn't answer. */
  readonly meaning_notice?: string | undefined;
  /** How many guides have each term. */
  readonly frequencies: readonly number[];
  /** Set if the hub reached a limit before it had as many results as were requested. */
  readonly partial?: true | undefined;
  readonly total: number;
  /** The length of all guides together, in characters. */
  readonly length: number;
}

export interface GuideReadResponse extends GuideCoverage {
  /** Null if the guide doesn't exist or the reader isn't allowed to see it. */
  readonly guide: WireGuide | null;
  /** Set if the guide exists, but awaits an operator. */
  readonly held?: true | undefined;
}

interface ListedGuide extends Pick<WireGuide, 'path' | 'title'>, Pick<GuideFacts, 'deprecated'> {
  /** Its other addresses on its site. */
  readonly urls?: readonly string[] | undefined;
}

/** The response to `{project}`, which has the guides, or to `{}`, which has only the counts. */
export interface GuideListResponse extends GuideCoverage, Pick<WireGuide, 'files_url'> {
  /** How many guides each project has, if any. */
  readonly counts: readonly { readonly project: string; readonly count: number }[];
  readonly guides: readonly ListedGuide[];
}

const isProject = (value: unknown): value is string => isString(value) && isProjectName(value);
const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0;
const isPair = (value: unknown): value is readonly [number, number] =>
  Array.isArray(value) && value.length === 2 && value.every(Number.isSafeInteger);

const isFilesUrl = (value: unknown): value is string =>
  isString(value) && /^https:\/\/[!-~]+\/$/.test(value) && URL.canParse(value);

const isDay = (value: unknown): value is string => isString(value) && /^\d{4}-\d\d-\d\d$/.test(value);
const isTrue = (value: unknown): value is true => value === true;

const isFacts = objectOf<GuideFacts>({
  status: optional(isString),
  deprecated: optional(isTrue),
  owner: optional(isString),
  last_reviewed: optional(isDay),
  review_due: optional(isDay),
  review_date: optional(isDay),
  review_overdue: optional(isTrue),
});

const isAbridgment = objectOf<Abridgment>({ length: isCount, repeated_headings: arrayOf(isString) });

const isPageSimilarity = objectOf<PageSimilarity>({
  similarity: (value): value is number => isNumber(value) && Math.abs(value) <= 1,
  line: isCount,
});

const GUIDE_FIELDS = {
  project: isProject,
  path: isString,
  title: isString,
  document: isString,
  line_map: arrayOf(isPair),
  facts: optional(isFacts),
  changed: optional(isDay),
  commit: optional((value): value is string => isString(value) && /^[\da-f]{40,64}$/.test(value)),
  files_url: optional(isFilesUrl),
  similar: optional(isPageSimilarity),
};

export const isGuideSearchResponse = objectOf<GuideSearchResponse>({
  unsearched: arrayOf(isProject),
  terms: arrayOf(isString),
  guides: arrayOf(objectOf({ ...GUIDE_FIELDS, counts: arrayOf(isCount), abridged: optional(isAbridgment) })),
  related: optional(arrayOf(objectOf<WireGuide>(GUIDE_FIELDS))),
  checkout_similar: optional(
    arrayOf((value): value is PageSimilarity | null => value === null || isPageSimilarity(value)),
  ),
  similar_entries: optional(isSimilarEntries),
  meaning_notice: optional(isString),
  frequencies: arrayOf(isCount),
  partial: optional(isTrue),
  total: isCount,
  length: isCount,
});

export const isGuideReadResponse = objectOf<GuideReadResponse>({
  unsearched: arrayOf(isProject),
  guide: (value): value is WireGuide | null => value === null || objectOf<WireGuide>(GUIDE_FIELDS)(value),
  held: optional(isTrue),
});

export const isGuideListResponse = objectOf<GuideListResponse>({
  unsearched: arrayOf(isProject),
  counts: arrayOf(objectOf({ project: isProject, count: isCount })),
  guides: arrayOf(
    objectOf<ListedGuide>({
      path: isString,
      title: isString,
      urls: optional(arrayOf(isString)),
      deprecated: optional(isTrue),
    }),
  ),
  files_url: optional(isFilesUrl),
});

export const HELD_GUIDE_NOTICE = 'This guide is held back until an operator of the hub has checked it.';

const MAX_NAMED_PROJECTS = 5;

/** @returns undefined if nothing was left out */
export function describeUnsearched(projects: readonly string[]): string | undefined {
  if (projects.length === 0) return undefined;
  const more = projects.length > MAX_NAMED_PROJECTS ? ` and ${projects.length - MAX_NAMED_PROJECTS} more` : '';
  const names = projects.slice(0, MAX_NAMED_PROJECTS).join(', ') + more;
  return `Couldn't search the guides of ${names}. This node of the hub doesn't have them, or hasn't indexed them yet.`;
}

export const PARTIAL_NOTICE = 'The hub left out some guides that may match. Add a rarer word, or search one project.';

/** @returns undefined if a search was complete */
export const describeGaps = ({
  unsearched,
  partial,
}: Pick<GuideSearchResponse, 'unsearched' | 'partial'>): string | undefined =>
  describeUnsearched(unsearched) ?? (partial && PARTIAL_NOTICE);
