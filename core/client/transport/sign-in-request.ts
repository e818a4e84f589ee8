/**
 * Sends the HTTP requests that come before a session, such as signing a machine or a CI job in. The server's key or
 * certificate is verified before anything is sent.
 */

import { setTimeout as delay } from 'node:timers/promises';
import * as z from 'zod';
import { type ErrorCode, ERROR_CODE_INFO, HubError } from '../../base/errors';
import { tryParseJson } from '../../base/try-parse-json';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { exchangeHttp, type HttpResponse } from '../../machine/http-exchange';
import { describeSocketError } from '../../machine/outgoing-connection';
import { parseHubAddress } from '../../model/protocol/hub-address';
import type { PublicAddress } from '../../model/protocol/public-address';
import { fromWireError, wireErrorSchema } from '../../model/protocol/responses';
import { parseWithSchema } from '../../model/protocol/schemas';
import { SIGN_IN_PATH, type SignInSettings, signInSettingsSchema } from '../../model/protocol/sign-in';
import type { Trust } from '../../model/protocol/token';
import { createUnknownRequestError } from '../../model/protocol/upgrade/oldest-hub';
import { createConnectError, createConnectTimeoutError, dialWithTimeout, findProxyError } from './connect';

const CONNECT_TIMEOUT_MS = 5_000;
/** The hub may have to fetch the provider's keys, and wait for a leader. */
const RESPONSE_TIMEOUT_MS = 20_000;
/** Longer than a leader election, and than the hub's pause between two fetches of the provider's keys. */
export const SIGN_IN_RETRY_MS = 15_000;
const RETRY_DELAY_MS = 500;

interface SignInCall<T> {
  readonly path: string;
  /** Without a body, this is a GET request. */
  readonly body?: object;
  readonly token?: string | undefined;
  readonly responseSchema: z.ZodType<T>;
  /** How long to keep trying after an error that may pass. Every sign-in request is safe to repeat. */
  readonly retryMs?: number;
  readonly signal?: AbortSignal | undefined;
}

const errorBodySchema = z.object({
  error: wireErrorSchema.extend({ code: z.enum(Object.keys(ERROR_CODE_INFO) as ErrorCode[]).catch('internal') }),
});

function parseResponse<T>(address: string, trust: Trust, { status, body }: HttpResponse, schema: z.ZodType<T>): T {
  const value = tryParseJson(body);
  if (status === 200) return parseWithSchema(schema, value, 'unsupported_version', "Cannot parse the hub's response");
  if (status === 404) throw createUnknownRequestError(`at ${address}`);

  const { error } = errorBodySchema.safeParse(value).data ?? {};
  // The hub's origin guard rejects a request, for example for its host name, before sign-in sees it. That can point to
  // a misconfigured proxy. The guard's errors have no `outcome` field, unlike a refused sign-in.
  const isFromGuard = error !== undefined && !body.includes('"outcome"');
  const proxyError =
    error === undefined || isFromGuard ? findProxyError(address, trust, status, error?.message) : undefined;
  if (proxyError !== undefined) throw proxyError;
  throw error === undefined
    ? createConnectError(address, 'http', `the server returned HTTP ${status}`)
    : fromWireError(error);
}

async function sendToAddress<T>(addressText: string, { trust }: PublicAddress, call: SignInCall<T>): Promise<T> {
  const address = parseHubAddress(addressText);
  const socket = await dialWithTimeout(address, trust, CONNECT_TIMEOUT_MS, call.signal);

  const request = {
    host: addressText,
    path: call.path,
    body: call.body && JSON.stringify(call.body),
    token: call.token,
  };
  const exchange = (signal: AbortSignal): Promise<HttpResponse> =>
    raceAbort(signal, exchangeHttp(socket, request, signal), () => socket.destroy());
  const createTimeoutError = (): HubError => createConnectTimeoutError(addressText, 'http', RESPONSE_TIMEOUT_MS);

  let response: HttpResponse;
  try {
    response = await withTimeout(RESPONSE_TIMEOUT_MS, createTimeoutError, call.signal, exchange);
  } catch (error) {
    if (error instanceof HubError) throw error;
    throw createConnectError(addressText, 'http', describeSocketError(error), error);
  }

  return parseResponse(addressText, trust, response, call.responseSchema);
}

/** Another node may not have the problem, for example if this one hasn't been upgraded. */
const mayWorkElsewhere = ({ code, codeInfo }: HubError): boolean => codeInfo.retry || code === 'unsupported_version';

/**
 * Tries each of the hub's addresses.
 * @returns the response, and the address that gave it
 */
export async function sendSignInRequest<T>(
  hub: PublicAddress,
  call: SignInCall<T>,
): Promise<{ readonly response: T; readonly address: string }> {
  const deadline = performance.now() + (call.retryMs ?? 0);
  for (;;) {
    const failures: HubError[] = [];
    for (const address of hub.addresses) {
      try {
        return { response: await sendToAddress(address, hub, call), address };
      } catch (error) {
        if (!(error instanceof HubError) || !mayWorkElsewhere(error)) throw error;
        failures.push(error);
      }
    }

    // An error that a hub returned says more than a failed connection. Only a failed connection has a `step`.
    const failure = failures.find(({ step }) => step === undefined) ?? failures[0];
    if (failure === undefined) throw new HubError('config', 'The hub has no address.');
    const retryDelayMs = failure.retryAfterMs ?? RETRY_DELAY_MS;
    const isTransient = failure.codeInfo.retry && failure.code !== 'wrong_hub';
    if (!isTransient || performance.now() + retryDelayMs > deadline) throw failure;
    await delay(retryDelayMs, undefined, { signal: call.signal });
  }
}

export async function fetchSignInSettings(hub: PublicAddress, signal?: AbortSignal): Promise<SignInSettings> {
  return (await sendSignInRequest(hub, { path: SIGN_IN_PATH, responseSchema: signInSettingsSchema, signal })).response;
}
