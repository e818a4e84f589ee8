/**
 * Uses `hub.json` to find the hub that is running in a data directory, and sends control requests to that hub. This
 * module never sends process signals.
 */

import fs from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { type ErrorCode, HubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { formatSeconds } from '../../base/program-io';
import { shellCommand } from '../../base/shell-quote';
import { tryParseJson } from '../../base/try-parse-json';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { createHubAddress, parseHubAddress } from '../../model/protocol/hub-address';
import { fromWireError, parseStatus, type StatusInfo, type WireError } from '../../model/protocol/responses';
import type { Trust } from '../../model/protocol/token';
import { createOldHubError, createUnknownRequestError, isHubTooOld } from '../../model/protocol/upgrade/oldest-hub';
import { raceAbort, withTimeout } from '../deadline';
import { getErrno } from '../files/file-errors';
import { findForeignHolder, findOriginalLockPath } from '../files/file-lock';
import { isProcessAlive, processStartTime } from '../files/platform';
import { exchangeHttp, type HttpResponse } from '../http-exchange';
import { openTls } from '../tls-pinning';
import { type HubFile, hubLockPath, deriveInstanceId, readHubFile } from './hub-file';
import { findLastExit, formatLastExit } from './last-exit';

export type LocalHub =
  | { readonly kind: 'running'; readonly file: HubFile; readonly degraded: boolean }
  /**
   * A node that is waiting to join a cluster but can already be stopped. `why` is the reason recorded in its
   * `hub.json`.
   */
  | { readonly kind: 'waiting'; readonly file: HubFile; readonly why: string }
  /** The hub's process is alive but doesn't respond on its port. `host` is set if it runs in another container. */
  | { readonly kind: 'silent'; readonly file: HubFile; readonly host?: string }
  | { readonly kind: 'stopped' };

const healthSchema = z.object({ ok: z.boolean(), degraded: z.boolean(), instance: z.string() });

export const parseHealth = (text: string) => healthSchema.safeParse(tryParseJson(text)).data;

/**
 * Finds the hub that is running in a data directory. The server at the recorded address must prove its identity by
 * showing that it knows the nonce.
 */
export async function findLocalHub(dataDir: string): Promise<LocalHub> {
  const file = readHubFile(dataDir);
  // In a copied data directory, `hub.json` still refers to the original directory's hub. Commands that are run on the
  // copy must not affect the original hub.
  if (file === undefined || (await findOriginalLockPath(hubLockPath(dataDir))) !== undefined)
    return { kind: 'stopped' };

  const hub = await contactHub(dataDir, file);
  if (hub.kind === 'running' || hub.kind === 'waiting') return hub;
  // Another container has its own ports and process IDs, so only the lock shows that its hub is alive.
  const host = await findForeignHolder(hubLockPath(dataDir));
  return host === undefined ? hub : { kind: 'silent', file, host };
}

async function contactHub(dataDir: string, file: HubFile): Promise<LocalHub> {
  try {
    const health = parseHealth((await sendToLocalHub(file, '/healthz', {})).body);
    if (health?.instance !== deriveInstanceId(file.nonce)) return { kind: 'stopped' };
    if (!health.ok) return { kind: 'waiting', file, why: file.waiting ?? 'It is not ready yet' };
    return { kind: 'running', file, degraded: health.degraded };
  } catch (error) {
    // A crashed hub leaves `hub.json` behind. A hub that is alive but not responding may be hung or shutting down.
    const isUnresponsive = mayBeAlive(file, error) && readHubFile(dataDir)?.nonce === file.nonce;
    return isUnresponsive ? { kind: 'silent', file } : { kind: 'stopped' };
  }
}

function mayBeAlive(file: HubFile, error: unknown): boolean {
  if (!isProcessAlive(file.pid)) return false;
  const startTime = processStartTime(file.pid);
  if (startTime !== undefined && file.process_start !== undefined) return startTime === file.process_start;
  return getErrno(error) !== 'ECONNREFUSED';
}

/** The actions of `ctx hub backup` and `ctx hub status`. They only read, and an upgrade needs them from the old hub. */
const ACTIONS_FOR_ANY_HUB: ReadonlySet<string> = new Set(['backup_point', 'peer_list', 'mirror_list']);

export async function requestLocalHub(
  dataDir: string,
  action: string,
  parameters: object = {},
  timeoutMs = REQUEST_TIMEOUT_MS,
  signal?: AbortSignal,
): Promise<unknown> {
  const hub = await findLocalHub(dataDir);
  if (hub.kind === 'waiting') throw new HubError('unreachable', `The node on ${dataDir} is not ready yet. ${hub.why}.`);
  if (hub.kind === 'silent') throw createNotRespondingError(dataDir, hub);
  if (hub.kind === 'stopped') {
    const problem = `No hub is running on ${dataDir}, and this command works only on the hub's machine`;
    throw new HubError('unreachable', `${problem}.${describeLastExit(dataDir)}`, {
      subcode: 'hub_not_running',
      advice: `Start one with "${formatStartCommand(dataDir)}", or use a different --data-dir.`,
    });
  }
  const { version } = hub.file;
  if (isHubTooOld(version) && !ACTIONS_FOR_ANY_HUB.has(action)) throw createOldHubError(`on ${dataDir}`, version);

  try {
    const { status, body } = await sendControlRequest(hub.file, action, parameters, timeoutMs, signal);
    const responseBody = JSON.parse(body) as { readonly error?: WireError<ErrorCode> };
    if (status === 200) return responseBody;

    if (status === 404) throw createUnknownRequestError(`on ${dataDir}`);
    if (responseBody.error === undefined) throw new HubError('internal', `The hub returned HTTP ${status}.`);
    throw fromWireError(responseBody.error);
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof HubError) throw error;
    const problem = `The hub on ${dataDir} did not respond: ${(error as Error).message}`;
    throw new HubError('unreachable', `${problem}. The request may still have succeeded, so check before you retry.`);
  }
}

const MAX_HOST_LENGTH = 255;

const describeForeignHub = (dataDir: string, host: string): string =>
  `The hub on ${dataDir} runs in another container or on another machine (${toSingleLine(host, MAX_HOST_LENGTH)}). ` +
  'Run ctx there, for example with "docker compose exec" instead of "docker compose run".';

function describeLastExit(dataDir: string): string {
  const exit = findLastExit(dataDir);
  return exit === undefined ? '' : ` ${formatLastExit(exit)}`;
}

export function createNotRespondingError(dataDir: string, hub: Extract<LocalHub, { kind: 'silent' }>): HubError {
  if (hub.host !== undefined) return new HubError('unreachable', describeForeignHub(dataDir, hub.host));
  const { pid, address } = hub.file;
  const problem = `The hub on ${dataDir} (process ${pid}) is not responding at ${address}`;
  return new HubError('unreachable', `${problem}. Check its log.`);
}

/**
 * Formats the command that starts a hub. It has `--daemon` if the hub has run in the background before, because a start
 * in the foreground would discard its saved options.
 */
export function formatStartCommand(dataDir: string): string {
  const mode = fs.existsSync(join(dataDir, 'hub.log')) ? ['--daemon'] : [];
  return shellCommand`ctx hub start ${mode} --data-dir ${dataDir}`;
}

/** Creates the "not running" error for commands that can also target a remote hub. */
export function createNotRunningError(dataDir: string): HubError {
  return new HubError('unreachable', `No hub is running on ${dataDir}.${describeLastExit(dataDir)}`, {
    subcode: 'hub_not_running',
    advice: `Start one with "${formatStartCommand(dataDir)}", or use a different --data-dir or --addr.`,
  });
}

/** Returns an address that a local process can use to reach the hub, even if the hub listens on all interfaces. */
export function localAddress(file: HubFile): string {
  const { host, port } = parseHubAddress(file.address);
  if (host === '0.0.0.0') return createHubAddress('127.0.0.1', port);
  return createHubAddress(host === '::' ? '::1' : host, port);
}

const sendToLocalHub = (file: HubFile, path: string, options: Partial<HttpRequest>): Promise<HttpResponse> =>
  sendHttpRequest(localAddress(file), path, { trust: file.trust, timeoutMs: REQUEST_TIMEOUT_MS, ...options });

export const sendControlRequest = (
  file: HubFile,
  action: string,
  parameters: object,
  timeoutMs = REQUEST_TIMEOUT_MS,
  signal?: AbortSignal,
): Promise<HttpResponse> =>
  sendToLocalHub(file, `/v1/control/${action}`, {
    body: JSON.stringify(parameters),
    token: file.control_token,
    timeoutMs,
    signal,
  });

/** Requests the hub's detailed status. The request requires the control secret. */
export async function readLocalStatus(file: HubFile): Promise<StatusInfo> {
  const { body } = await sendToLocalHub(file, '/v1/status', { token: file.control_token });
  return parseStatus(body);
}

interface HttpRequest {
  readonly body?: string;
  readonly token?: string;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /**
   * How to verify the hub's identity. If this option is omitted, the server could be any program, so don't send a
   * token.
   */
  readonly trust?: Trust | undefined;
}

/** Sends one request after verifying the hub's identity, then closes the connection. */
async function sendOverTls(
  address: string,
  path: string,
  request: HttpRequest,
  signal: AbortSignal,
): Promise<HttpResponse> {
  const hubAddress = parseHubAddress(address);
  return exchangeHttp(
    await openTls(hubAddress, request.trust, signal),
    { ...request, host: hubAddress.text, path },
    signal,
  );
}

export function sendHttpRequest(address: string, path: string, options: HttpRequest): Promise<HttpResponse> {
  const createTimeoutError = (): Error => new Error(`no response within ${formatSeconds(options.timeoutMs)}`);
  return withTimeout(options.timeoutMs, createTimeoutError, options.signal, (signal) =>
    raceAbort(signal, sendOverTls(address, path, options, signal)),
  );
}
