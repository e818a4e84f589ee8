/**
 * Sends a search's request to the addresses that may have it. This is the only code that sends a query off the machine.
 */

import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { tryParseJson } from '../../base/try-parse-json';
import { raceAbort } from '../../machine/deadline';
import { exchangeHttp } from '../../machine/http-exchange';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { type HubAddress, parseHubAddress } from '../../model/protocol/hub-address';
import { dialHub } from '../transport/connect';
import type { QueryAccess } from './query-access';

export interface QueryResponse {
  readonly status: number;
  readonly value: unknown;
}

/** How long one of a cluster's nodes gets to connect before the next one is tried too. */
const STAGGER_MS = 60;

/** Connects to the addresses with staggered starts, and returns the first socket that opens. */
async function dialFirst({ addresses, connection }: QueryAccess, signal: AbortSignal): Promise<[Socket, HubAddress]> {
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

/** Asks the first address that accepts a connection. Rejects if none does, or the signal is aborted. */
export async function sendQuery(
  access: QueryAccess,
  path: string,
  body: object,
  signal: AbortSignal,
): Promise<QueryResponse> {
  const [socket, address] = await dialFirst(access, signal);
  const request = { host: address.text, path, body: JSON.stringify(body), token: access.connection.token };
  const response = await raceAbort(signal, exchangeHttp(socket, request, signal), () => socket.destroy());
  return { status: response.status, value: tryParseJson(response.body) };
}

/** Says why a response isn't the expected one. */
export function describeRejection({ status, value }: QueryResponse): string {
  const message = (value as { error?: { message?: unknown } } | null | undefined)?.error?.message;
  return typeof message === 'string'
    ? toSingleLine(message, 200)
    : `The hub sent an invalid response (HTTP ${status}).`;
}
