/**
 * Searches, reads and lists the guides and images that the hub's mirrors publish. A guide is a page such as a README,
 * and a mirror is the hub's copy of a repository. Clients keep no copy of them, so each search and each read asks the
 * hub.
 */

import { HubError } from '../../base/errors';
import { type GuideView, type ProjectPages, toGuideView } from '../../documents/guides/guide';
import { hashGuidePath } from '../../machine/files/guide-path-hash';
import type { Env } from '../../machine/files/platform';
import { isProjectName } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import {
  GUIDE_LIST_PATH,
  GUIDE_READ_PATH,
  GUIDE_SEARCH_PATH,
  type GuideCoverage,
  type GuideSearchRequest,
  type GuideSearchResponse,
  HELD_GUIDE_NOTICE,
  isGuideListResponse,
  isGuideReadResponse,
  isGuideSearchResponse,
  MAX_GUIDE_QUERY_LENGTH,
  MAX_GUIDE_RESULTS,
  PARTIAL_NOTICE,
  type GuideFacts,
  type PageSimilarity,
  type WireGuide,
} from '../../model/protocol/guide-search';
import {
  IMAGE_READ_PATH,
  type ImagePage,
  type ImageReadResponse,
  isImageReadResponse,
  type ListedImage,
} from '../../model/protocol/images';
import type { GuideCandidates } from '../../reading/search/guide-candidates';
import { isSemanticQuery, type Meaning } from '../../reading/search/meaning';
import type { Query } from '../../reading/search/query';
import { toSubscribedFilter } from '../../reading/search/search-filter';
import type { MixedQuery } from '../../reading/view/entry-query';
import type { ProjectPaths } from '../project/project-directory';
import { CONSENT_COMMANDS } from '../state/query-consent';
import type { CheckoutGuides } from './checkout-guides';
import type { GuideRequest, GuideResponses } from './guide-requests';
import { type QueryAccess, readQueryAccess } from './query-access';

/** How long to wait for the hub when there is something else to show. */
export const SIDE_WAIT_MS = 1_000;
/** The wait for a read is longer, because there is nothing else to show. */
export const READ_WAIT_MS = 10_000;

/**
 * Copies only the known facts. JSON output has them beside a guide's own fields, so a hub must not be able to add
 * others.
 */
function pickFacts(facts: GuideFacts): GuideFacts {
  const { status, deprecated, owner, last_reviewed, review_due, review_date, review_overdue } = facts;
  return { status, deprecated, owner, last_reviewed, review_due, review_date, review_overdue };
}

function toView(guide: WireGuide): GuideView {
  const { project, path, title, document, line_map: lineMap, facts, changed, commit, files_url: filesUrl } = guide;
  const page = { path, title, document, lineMap, facts: facts && pickFacts(facts), changed, commit, filesUrl };
  return { ...toGuideView(page, project), similar: guide.similar };
}

/** Terms are matched by name, because another version of ctx may split a query differently. */
function toCandidates(response: GuideSearchResponse, { terms }: Query): GuideCandidates {
  const align = (values: readonly number[]): number[] => terms.map((term) => values[response.terms.indexOf(term)] ?? 0);
  return {
    termCounts: new Map(
      response.guides.map((guide) => [{ ...toView(guide), abridged: guide.abridged }, align(guide.counts)]),
    ),
    related: response.related?.map(toView),
    entries: response.total,
    length: response.length,
    documentFrequencies: align(response.frequencies),
  };
}

const describeSearchFailure = (reason: string): string => `Couldn't search other projects' guides. ${reason}`;

function describeMissingConsent({ purpose }: QueryAccess): string {
  const advice = purpose === 'agent-guide-search' ? 'Only the user may allow that' : 'To allow that';
  return `Other projects' guides weren't searched, because the hub would see the query. ${advice}: ${CONSENT_COMMANDS[purpose]} on`;
}

/**
 * Starts a request.
 * @returns a function that waits for it, for a limited time
 */
function startRequest<T extends GuideCoverage>(
  access: QueryAccess,
  request: GuideRequest<T>,
  waitMs: number,
): () => Promise<GuideResponses<T>> {
  const deadline = new AbortController();
  // The HTTP client is slow to load.
  const responses = import('./guide-requests').then(({ requestGuides }) =>
    requestGuides(access, request, deadline.signal),
  );
  return () => {
    const timer = setTimeout(() => deadline.abort(), Math.max(waitMs, access.minWaitMs));
    return responses.finally(() => clearTimeout(timer));
  };
}

export interface HubSearchOptions {
  /** The query as it was typed. */
  readonly text: string;
  readonly isAllWords?: boolean | undefined;
  /** Set if the hub has just failed to respond, so that the search doesn't wait for it again. */
  readonly isOffline?: boolean | undefined;
}

/** The hub's part of one search. The query is sent once, however often its results are ranked. */
export class HubGuideSearch {
  /** After the search, says which guides it couldn't search. */
  notice: string | undefined;
  /** Whether the response has to come before the search for entries, since it says which of them are similar. */
  findsEntries = false;
  private checkoutPaths: readonly string[] = [];
  private responses: readonly GuideSearchResponse[] = [];
  private wait: (() => Promise<GuideResponses<GuideSearchResponse>>) | undefined;

  constructor(
    private readonly access: QueryAccess,
    private readonly options: HubSearchOptions,
  ) {}

  /**
   * Sends the request, unless that has been done.
   * @param checkout its guides are used instead of the mirror's versions of them
   * @param hasSimilarEntries whether the caller has asked the hub's model about entries already
   */
  start(query: MixedQuery, checkout: CheckoutGuides | undefined, hasSimilarEntries: boolean): void {
    if (this.wait !== undefined) return;
    const { project, limit = Infinity, isGuidesOnly } = query;
    const { access, options } = this;
    const { state, connection } = access;

    // A user who said no needs a reminder only when asking for nothing but guides.
    if (state === 'unanswered' || (state === 'off' && isGuidesOnly === true))
      this.notice = describeMissingConsent(access);
    if (state !== 'on' || (project !== undefined && !isProjectName(project))) return;
    if (options.isOffline === true) {
      this.notice = describeSearchFailure("The hub isn't responding.");
      return;
    }

    const subscribed = connection.origins && [...connection.origins, connection.project].filter(isProjectName);
    const usesSemanticSearch =
      access.allowsSemanticSearch === true && options.isAllWords !== true && isSemanticQuery(options.text);
    this.findsEntries = usesSemanticSearch && !hasSimilarEntries && isGuidesOnly !== true;
    const meaning = { entries: this.findsEntries ? toSubscribedFilter(query, connection) : undefined };
    this.checkoutPaths = checkout?.paths ?? [];

    const buildBody = (
      projects = project === undefined ? subscribed : ([project] as readonly string[]),
    ): GuideSearchRequest => ({
      query: options.text.slice(0, MAX_GUIDE_QUERY_LENGTH).toWellFormed(),
      all_words: options.isAllWords,
      limit: Math.min(limit, MAX_GUIDE_RESULTS),
      abridge: true,
      projects,
      checkout: checkout && { project: checkout.project, path_hashes: this.checkoutPaths.map(hashGuidePath) },
      meaning: usesSemanticSearch ? meaning : undefined,
    });
    this.wait = startRequest(
      access,
      { path: GUIDE_SEARCH_PATH, buildBody, isResponse: isGuideSearchResponse, describeFailure: describeSearchFailure },
      SIDE_WAIT_MS,
    );
  }

  async finish(limit: number): Promise<void> {
    if (this.wait === undefined) return;
    const { responses, notice } = await this.wait();
    const isPartial = ({ guides, partial }: GuideSearchResponse): boolean =>
      partial ?? (guides.length >= MAX_GUIDE_RESULTS && guides.length < limit);
    this.notice = notice ?? (responses.some(isPartial) ? PARTIAL_NOTICE : undefined);
    this.responses = responses;
  }

  listCandidates(query: Query): GuideCandidates[] {
    return this.responses.map((response) => toCandidates(response, query));
  }

  /**
   * After the search, what the hub's model has found, if it has answered. The candidates have their own similarities.
   */
  get meaning(): Meaning | undefined {
    const similar = this.responses.find((response) => response.similar_entries)?.similar_entries;
    if (similar === undefined && this.responses.every(({ related }) => related === undefined)) return undefined;
    return { text: this.options.text, similar: similar ?? { entries: [], indexing: true } };
  }

  /**
   * After the search, says that the model is still indexing, or why it didn't answer.
   * @param entryNotice what a separate request for similar entries has said. This search may have made up for its
   * failure.
   */
  getSemanticNotice(entryNotice?: string): string | undefined {
    const hasEntries = this.responses.some((response) => response.similar_entries !== undefined);
    if (entryNotice !== undefined && !hasEntries) return entryNotice;
    const notice = this.responses.find((response) => response.meaning_notice)?.meaning_notice;
    return notice && toSingleLine(notice, 200);
  }

  /** After the search, the similarities of the hub's versions of the checkout's guides, by path. */
  get checkoutSimilarities(): ReadonlyMap<string, PageSimilarity> {
    const similarities = new Map<string, PageSimilarity>();
    for (const { checkout_similar: values = [] } of this.responses) {
      for (const [index, path] of this.checkoutPaths.entries()) {
        const similar = values[index];
        if (similar) similarities.set(path, similar);
      }
    }
    return similarities;
  }

  /** After the search, whether the hub may have guides that meet its filters. */
  get mayHaveGuides(): boolean {
    return this.notice !== undefined || this.responses.some(({ total }) => total > 0);
  }
}

/**
 * @param name a project's name, a slash and a path
 * @throws HubError if the hub may have the guide, but couldn't be asked
 */
export async function readHubGuide(
  access: QueryAccess,
  name: string,
  waitMs = READ_WAIT_MS,
): Promise<GuideView | undefined> {
  // Split at the first slash: "shop/docs/jobs.md" -> "shop" and "docs/jobs.md".
  const [, typedProject = '', path = ''] = /^([^/]+)\/(.+)$/.exec(name) ?? [];
  const project = typedProject.toLowerCase();
  if (access.state === 'not_offered' || !isProjectName(project)) return undefined;

  const fail = (reason: string): HubError => new HubError('bad_data', reason);
  if (access.state !== 'on') throw fail(describeMissingConsent(access));
  const request = { path: GUIDE_READ_PATH, buildBody: () => ({ project, path }), isResponse: isGuideReadResponse };
  const { responses, notice } = await startRequest(access, request, waitMs)();

  const guide = responses.map((response) => response.guide).find((found) => found !== null);
  if (guide === undefined && responses.some(({ held }) => held === true)) throw fail(HELD_GUIDE_NOTICE);
  if (guide === undefined && notice !== undefined) throw fail(notice);
  return guide && toView(guide);
}

const LIST_FAILURE = "The hub can't be reached, or runs a version of ctx that doesn't list guides.";

interface HubGuideList extends ProjectPages {
  /** By project. */
  readonly counts: ReadonlyMap<string, number>;
  /** Set if the list may be incomplete. */
  readonly notice: string | undefined;
}

/**
 * Never rejects.
 * @param project without it, only the counts are listed
 */
export async function listHubGuides(
  access: QueryAccess,
  project?: string,
  waitMs = READ_WAIT_MS,
): Promise<HubGuideList> {
  const request = { path: GUIDE_LIST_PATH, buildBody: () => ({ project }), isResponse: isGuideListResponse };
  const { responses, notice } = await startRequest(access, request, waitMs)();
  const { guides = [], files_url: filesUrl } = responses.find((response) => response.guides.length > 0) ?? {};
  const counts = responses.flatMap((response) => response.counts).map((row) => [row.project, row.count] as const);
  return { guides, filesUrl, counts: new Map(counts), notice: responses.length === 0 ? LIST_FAILURE : notice };
}

/**
 * Like {@link listHubGuides}, but without asking for consent, because the request has no query.
 * @returns undefined if the hub offers no guides
 */
export async function listMirroredGuides(
  reader: ProjectPaths,
  env: Env,
  project?: string,
): Promise<HubGuideList | undefined> {
  const access = await readQueryAccess(reader, env, 'guide-search');
  if (access === undefined || access.state === 'not_offered') return undefined;
  const { hub_addr, peers = [] } = access.connection;
  return listHubGuides({ ...access, addresses: [hub_addr, ...peers] }, project, SIDE_WAIT_MS);
}

async function requestImages(access: QueryAccess, body: object): Promise<readonly ImageReadResponse[]> {
  const request = { path: IMAGE_READ_PATH, buildBody: () => body, isResponse: isImageReadResponse };
  return (await startRequest(access, request, READ_WAIT_MS)()).responses;
}

/**
 * Never rejects.
 * @returns undefined if the hub doesn't say, as when it is offline
 */
export async function listHubImages(access: QueryAccess, page: ImagePage): Promise<readonly ListedImage[] | undefined> {
  const responses = await requestImages(access, page);
  return responses.length === 0 ? undefined : responses.flatMap(({ images = [] }) => images);
}

/**
 * Never rejects.
 * @returns the image in Base64, if the hub sends it
 */
export async function readHubImage(access: QueryAccess, page: ImagePage, src: string): Promise<string | undefined> {
  return (await requestImages(access, { ...page, src })).find(({ data }) => data !== undefined)?.data;
}
