/** The guides that a hub's mirrors publish. Clients keep no copy of them, so each search and each read asks the hub. */

import { HubError } from '../../base/errors';
import { isProjectName } from '../../entry/entry';
import { type GuideView, type ProjectPages, toGuideView } from '../../guides/guide';
import { sha256Hex } from '../../machine/files/sha256';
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
  PATH_HASH_LENGTH,
  type GuideFacts,
  type WireGuide,
} from '../../protocol/guide-search';
import type { GuideCandidates } from '../../search/guide-candidates';
import type { Query } from '../../search/query';
import type { MixedQuery } from '../../view/entry-query';
import { CONSENT_COMMANDS } from '../state/query-consent';
import type { CheckoutGuides } from './checkout-guides';
import type { GuideRequest, GuideResponses } from './guide-requests';
import type { QueryAccess } from './query-access';

/** How long to wait for the hub when there is something else to show. */
export const SIDE_WAIT_MS = 1_000;
/** A read has nothing else to show. */
export const READ_WAIT_MS = 10_000;

/** JSON output has these beside a guide's own fields, so a hub must not be able to add others. */
function pickFacts(facts: GuideFacts): GuideFacts {
  const { status, deprecated, owner, last_reviewed, review_due, review_date, review_overdue } = facts;
  return { status, deprecated, owner, last_reviewed, review_due, review_date, review_overdue };
}

function toView(guide: WireGuide): GuideView {
  const { project, path, title, document, line_map: lineMap, facts, changed, commit, files_url: filesUrl } = guide;
  return toGuideView(
    { path, title, document, lineMap, facts: facts && pickFacts(facts), changed, commit, filesUrl },
    project,
  );
}

/** Terms are matched by name, because another version of ctx may split a query differently. */
function toCandidates(response: GuideSearchResponse, { terms }: Query): GuideCandidates {
  const align = (values: readonly number[]): number[] => terms.map((term) => values[response.terms.indexOf(term)] ?? 0);
  return {
    termCounts: new Map(
      response.guides.map((guide) => [{ ...toView(guide), abridged: guide.abridged }, align(guide.counts)]),
    ),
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
  private responses: readonly GuideSearchResponse[] = [];
  private wait: (() => Promise<GuideResponses<GuideSearchResponse>>) | undefined;

  constructor(
    private readonly access: QueryAccess,
    private readonly options: HubSearchOptions,
  ) {}

  /** @param checkout its files beat the mirror's versions of them */
  start({ project, limit = Infinity, isGuidesOnly }: MixedQuery, checkout: CheckoutGuides | undefined): void {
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
    const buildBody = (
      projects = project === undefined ? subscribed : ([project] as readonly string[]),
    ): GuideSearchRequest => ({
      query: options.text.slice(0, MAX_GUIDE_QUERY_LENGTH).toWellFormed(),
      all_words: options.isAllWords,
      limit: Math.min(limit, MAX_GUIDE_RESULTS),
      abridge: true,
      projects,
      checkout: checkout && {
        project: checkout.project,
        path_hashes: checkout.paths.map((path) => sha256Hex(path).slice(0, PATH_HASH_LENGTH)),
      },
    });
    this.wait ??= startRequest(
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
  const [, typedProject = '', path = ''] = /^([^/]+)\/(.+)$/.exec(name) ?? [];
  const project = typedProject.toLowerCase();
  if (access.state === 'not_offered' || !isProjectName(project)) return undefined;
  const fail = (reason: string): HubError => new HubError('bad_data', reason);
  if (access.state !== 'on') throw fail(describeMissingConsent(access));
  const request = { path: GUIDE_READ_PATH, buildBody: () => ({ project, path }), isResponse: isGuideReadResponse };
  const { responses, notice } = await startRequest(access, request, waitMs)();
  const [guide] = responses.flatMap((response) => response.guide ?? []);
  if (guide === undefined && responses.some(({ held }) => held === true)) throw fail(HELD_GUIDE_NOTICE);
  if (guide === undefined && notice !== undefined) throw fail(notice);
  return guide && toView(guide);
}

const LIST_FAILURE = "The hub can't be reached, or runs a version of ctx that doesn't list guides.";

export interface HubGuideList extends ProjectPages {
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
