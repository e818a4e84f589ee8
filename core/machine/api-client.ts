/** A JSON client for the APIs of GitHub, Gitea and GitLab, with paging and retries. */

import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { type ErrorCode, getErrorMessage, HubError } from '../base/errors';
import { tryParseJson } from '../base/try-parse-json';
import { pluralize } from '../base/units';
import { toSingleLine } from '../model/entry/untrusted-text';
import { hasUnknownCa, UNKNOWN_CA_ADVICE } from './tls-pinning';
import { fetchUrl } from './web-request';

const TIMEOUT_MS = 30_000;
const MAX_ATTEMPTS = 4;
const RETRY_DELAY_MS = 500;
/** GitHub and GitLab ask clients to wait a minute if a rate limit response doesn't say how long to wait. */
const RATE_LIMIT_DELAY_MS = 60_000;
const MAX_DELAY_MS = 120_000;
const PAGE_SIZE = 100;
const MAX_PAGES = 200;
/** GitHub responds with 451 for a repository that it has taken down. */
const MISSING_STATUSES: readonly number[] = [404, 410, 451];

/** The HTTP status used for a request that failed without a response. */
const NO_RESPONSE = 0;

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

interface ApiResponse {
  /** {@link NO_RESPONSE} if there was none. */
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  /** What to do about a request that got no response. */
  readonly advice?: string;
}

export interface ApiOptions {
  readonly baseUrl: string;
  readonly token: string;
  readonly signal: AbortSignal;
  /** What to do if the token is rejected. */
  readonly permissionAdvice: string;
  /** What to do after a rate limit, without the time. Defaults to the advice for a CI job. */
  readonly retryAdvice?: string;
  /** The query parameter that sets the page size. Defaults to `per_page`. */
  readonly pageSizeParameter?: string;
}

/**
 * Whether a response reports a rate limit. GitHub also uses 403 for that, and sometimes only the text distinguishes it
 * from a lack of permissions.
 */
function isRateLimited({ status, headers, text }: ApiResponse): boolean {
  if (status !== 403) return status === 429;
  return (
    headers.has('retry-after') ||
    headers.get('x-ratelimit-remaining') === '0' ||
    /rate limit|abuse detection/i.test(text)
  );
}

const isServerFailure = ({ status }: ApiResponse): boolean => status === NO_RESPONSE || status >= 500;

/** Uses the server's clock, because this machine's may differ. */
const getServerTimeMs = (headers: Headers): number => Date.parse(headers.get('date') ?? '') || Date.now();

/** Reads `Retry-After`, which is a number of seconds or a date. */
export function parseRetryAfterMs(headers: Headers): number | undefined {
  const text = headers.get('retry-after') ?? '';
  const delayMs = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - getServerTimeMs(headers);
  return Number.isNaN(delayMs) ? undefined : delayMs;
}

/** Returns how long the server asks us to wait. */
function getRateLimitDelayMs({ headers }: ApiResponse): number {
  // GitHub sends the reset time with every response, but it applies only once the quota is used up.
  const isQuotaExhausted = headers.get('x-ratelimit-remaining') === '0';
  const resetTime = headers.get(isQuotaExhausted ? 'x-ratelimit-reset' : 'ratelimit-reset') ?? '';
  const delaysMs = [
    parseRetryAfterMs(headers) ?? NaN,
    Number.parseInt(resetTime, 10) * 1000 - getServerTimeMs(headers),
  ].filter((delayMs) => !Number.isNaN(delayMs));
  return delaysMs.length === 0 ? RATE_LIMIT_DELAY_MS : Math.max(0, ...delaysMs);
}

/** @returns undefined if the request must not be repeated */
function getRetryDelayMs(method: Method, response: ApiResponse, attempt: number): number | undefined {
  if (isRateLimited(response)) return getRateLimitDelayMs(response);
  // A failed POST may have taken effect, so repeating it could post a second comment.
  return isServerFailure(response) && method !== 'POST' ? RETRY_DELAY_MS * 2 ** (attempt - 1) : undefined;
}

function getErrorCode(response: ApiResponse): ErrorCode {
  if (isRateLimited(response)) return 'rate_limited';
  if (isServerFailure(response)) return 'unreachable';
  // The hosts respond with 404 to a token that can't see the repository.
  return [401, 403, 404].includes(response.status) ? 'forbidden' : 'invalid';
}

const createPagesError = (path: string): HubError =>
  new HubError('bad_data', `${path} has more than ${MAX_PAGES} pages.`);

export class ApiClient {
  constructor(private readonly options: ApiOptions) {}

  /** @param path relative to the base URL, or a complete URL */
  async request<T>(method: Method, path: string, schema: z.ZodType<T>, body?: object): Promise<T> {
    return this.parse(path, schema, await this.send(method, path, body));
  }

  /** Like {@link request}, but returns undefined if there is no such resource, or the token can't see it. */
  async find<T>(path: string, schema: z.ZodType<T>): Promise<T | undefined> {
    const response = await this.send('GET', path, undefined, MISSING_STATUSES);
    return MISSING_STATUSES.includes(response.status) ? undefined : this.parse(path, schema, response);
  }

  /** Sends a request whose response isn't needed. */
  async call(method: Method, path: string, body?: object): Promise<void> {
    await this.send(method, path, body);
  }

  /** Yields each page, with the number of all items. That is NaN if the host doesn't state it. */
  async *listPages<T>(path: string, schema: z.ZodType<T>): AsyncGenerator<{ items: T[]; total: number }, void> {
    for (let page = 1; page <= MAX_PAGES; page++) {
      const response = await this.getPage(path, page);
      const { headers } = response;
      const total = Number(headers.get('x-total-count') ?? headers.get('x-total') ?? NaN);
      yield { items: this.parse(path, z.array(schema), response), total };
      if (headers.get('link')?.includes('rel="next"') !== true) return;
    }
    throw createPagesError(path);
  }

  /** Yields the items of every page. */
  async *list<T>(path: string, schema: z.ZodType<T>): AsyncGenerator<T, void> {
    for await (const { items } of this.listPages(path, schema)) yield* items;
  }

  /** Like {@link list}, for an endpoint that doesn't link to its next page. */
  async *listUntilEmpty<T>(path: string, schema: z.ZodType<T>): AsyncGenerator<T, void> {
    for (let page = 1; page <= MAX_PAGES; page++) {
      const items = this.parse(path, z.array(schema).nullable(), await this.getPage(path, page)) ?? [];
      if (items.length === 0) return;
      yield* items;
    }
    throw createPagesError(path);
  }

  /** Builds the URL instead of following the server's link, so that the token never goes to another address. */
  private getPage(path: string, page: number): Promise<ApiResponse> {
    const { pageSizeParameter = 'per_page' } = this.options;
    return this.send('GET', `${path}${path.includes('?') ? '&' : '?'}${pageSizeParameter}=${PAGE_SIZE}&page=${page}`);
  }

  private parse<T>(path: string, schema: z.ZodType<T>, { text }: ApiResponse): T {
    const result = schema.safeParse(tryParseJson(text));
    if (result.success) return result.data;
    throw new HubError('bad_data', `Unexpected response for ${path}: ${toSingleLine(this.hideToken(text))}`);
  }

  /** Removes the token from a response's text. Some servers quote a token that they reject. */
  private hideToken(text: string): string {
    return this.options.token === '' ? text : text.replaceAll(this.options.token, '***');
  }

  private async send(
    method: Method,
    path: string,
    body?: object,
    allowedStatuses: readonly number[] = [],
  ): Promise<ApiResponse> {
    const { baseUrl, signal, permissionAdvice, retryAdvice = 'Run the job again' } = this.options;
    const url = path === '' || path.startsWith('/') ? baseUrl + path : path;
    for (let attempt = 1; ; attempt++) {
      const response = await this.sendOnce(method, url, body);
      if ((response.status >= 200 && response.status < 300) || allowedStatuses.includes(response.status))
        return response;
      const delayMs = getRetryDelayMs(method, response, attempt);
      if (delayMs === undefined || delayMs > MAX_DELAY_MS || attempt === MAX_ATTEMPTS) {
        const code = getErrorCode(response);
        const statusText = response.status === NO_RESPONSE ? '' : ` with status ${response.status}`;
        const message = `${method} ${url} failed${statusText}: ${toSingleLine(this.hideToken(response.text), 300)}`;
        if (code === 'rate_limited') {
          const retryAfterMs = getRateLimitDelayMs(response);
          const minutes = Math.max(1, Math.ceil(retryAfterMs / 60_000));
          throw new HubError(code, message, {
            advice: `${retryAdvice} in ${pluralize(minutes, 'minute')}.`,
            retryAfterMs,
          });
        }
        const advice = code === 'forbidden' ? permissionAdvice : response.advice;
        throw new HubError(code, message, advice === undefined ? {} : { advice });
      }
      await delay(delayMs, undefined, { signal });
    }
  }

  private async sendOnce(method: Method, url: string, body: object | undefined): Promise<ApiResponse> {
    const { token, signal } = this.options;
    const headers = {
      accept: 'application/json',
      'content-type': 'application/json',
      // Unlike GitLab's PRIVATE-TOKEN header, this one is dropped when a redirect leaves the server.
      ...(token !== '' && { authorization: `Bearer ${token}` }),
    };
    try {
      const response = await fetchUrl(url, {
        method,
        headers,
        body: body === undefined ? null : JSON.stringify(body),
        signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
      });
      return { status: response.status, headers: response.headers, text: await response.text() };
    } catch (error) {
      signal.throwIfAborted();
      const cause = error instanceof Error ? (error.cause ?? error) : error;
      return {
        status: NO_RESPONSE,
        headers: new Headers(),
        text: getErrorMessage(cause),
        ...(hasUnknownCa(error) && { advice: UNKNOWN_CA_ADVICE }),
      };
    }
  }
}
