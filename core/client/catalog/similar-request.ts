/** Asks the hub which entries are similar to a query. This is the only code that sends a query off the machine. */
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { tryParseJson } from '../../base/try-parse-json';
import { ENTRY_TYPES } from '../../entry/entry';
import { toSingleLine } from '../../entry/untrusted-text';
import { raceAbort } from '../../machine/deadline';
import { exchangeHttp, type HttpResponse } from '../../machine/http-exchange';
import { type HubAddress, parseHubAddress } from '../../protocol/hub-address';
import {
  formatKeywordsOnly,
  isSimilarEntries,
  MAX_SEMANTIC_QUERY_LENGTH,
  SIMILAR_PATH,
  type SimilarEntries,
  type SimilarRequest,
  STILL_INDEXING_NOTICE,
} from '../../protocol/semantic-search';
import type { Connection } from '../state/connection-file';
import { dialHub } from '../transport/connect';
import type { SemanticAccess } from './semantic-access';
import type { EntryQuery } from '../../view/entry-query';
import { toSearchFilter } from './list-entries';

export interface SimilarResponse {
  readonly similar?: SimilarEntries;
  /** What the user should know about the results. */
  readonly notice?: string | undefined;
}

/** How long one of a cluster's nodes gets to connect before the next one is tried too. */
const STAGGER_MS = 60;

async function dialFirst(
  { addresses, connection }: SemanticAccess,
  signal: AbortSignal,
): Promise<[Socket, HubAddress]> {
  const race = new AbortController();
  const attemptSignal = AbortSignal.any([signal, race.signal]);
  return Promise.any(
    addresses.map(async (text, index): Promise<[Socket, HubAddress]> => {
      if (index > 0) await delay(index * STAGGER_MS, undefined, { signal: attemptSignal });
      const address = parseHubAddress(text);
      const socket = await dialHub({ address, trust: connection.trust, signal: attemptSignal });
      if (race.signal.aborted) socket.destroy();
      race.abort();
      return [socket, address];
    }),
  );
}

/** Includes the subscription, because the cache has no other entries to show. */
function buildRequest(
  text: string,
  query: EntryQuery,
  { types = ENTRY_TYPES, origins, project }: Connection,
): SimilarRequest {
  const filter = toSearchFilter(query);
  const { kind, since } = filter;
  return {
    query: text.slice(0, MAX_SEMANTIC_QUERY_LENGTH).toWellFormed(),
    types: types.filter((type) => filter.types?.includes(type) !== false),
    kind,
    origins: filter.project === undefined ? origins && [...origins, project] : [filter.project],
    since: since?.slice(0, 'YYYY-MM-DD'.length),
  };
}

function parseResponse({ status, body }: HttpResponse): SimilarResponse {
  const value = tryParseJson(body);
  if (status === 200 && isSimilarEntries(value))
    return { similar: value, notice: value.indexing ? STILL_INDEXING_NOTICE : undefined };
  if (status === 404) return { notice: formatKeywordsOnly('The hub no longer offers semantic search.') };
  const message = (value as { error?: { message?: unknown } } | null | undefined)?.error?.message;
  const reason =
    typeof message === 'string' ? toSingleLine(message, 200) : `The hub sent an invalid response (HTTP ${status}).`;
  return { notice: formatKeywordsOnly(reason) };
}

/** Never rejects, because keyword results must appear whatever happens to the hub. */
export async function requestSimilar(
  access: SemanticAccess,
  text: string,
  query: EntryQuery,
  signal: AbortSignal,
): Promise<SimilarResponse> {
  const { connection } = access;
  try {
    const [socket, address] = await dialFirst(access, signal);
    const body = JSON.stringify(buildRequest(text, query, connection));
    const request = { host: address.text, path: SIMILAR_PATH, body, token: connection.token };
    return parseResponse(await raceAbort(signal, exchangeHttp(socket, request, signal), () => socket.destroy()));
  } catch {
    const reason = signal.aborted
      ? "didn't answer the semantic search in time"
      : "can't be reached for semantic search";
    return { notice: formatKeywordsOnly(`The hub ${reason}.`) };
  }
}
