/**
 * Opens a WebSocket to a hub in separate steps, so that an error can say which step failed. The hub's identity is
 * verified before the token is sent.
 */

import type { IncomingMessage } from 'node:http';
import net from 'node:net';
import { WebSocket } from 'ws';
import * as z from 'zod';
import { type ConnectStep, HubError, type HubErrorOptions } from '../../base/errors';
import { DEFAULT_PORT, MAX_FRAME_BYTES } from '../../base/limits';
import { formatSeconds } from '../../base/program-io';
import { shellQuote } from '../../base/shell-quote';
import { raceAbort, withTimeout } from '../../machine/deadline';
import { getErrno } from '../../machine/files/file-errors';
import { describeSocketError, NoRouteError, openConnection } from '../../machine/outgoing-connection';
import { findProxy, mayNeedSystemProxy } from '../../machine/proxy-settings';
import { DUMMY_SOCKET_PATH, openTls } from '../../machine/tls-pinning';
import { escapeLine } from '../../model/entry/untrusted-text';
import { type HubAddress, isLoopbackHost, parseHubAddress } from '../../model/protocol/hub-address';
import { formatPublicAddress } from '../../model/protocol/public-address';
import { SUBPROTOCOL } from '../../model/protocol/responses';
import { CERTIFICATE_AUTHORITY, parseToken, type Trust } from '../../model/protocol/token';

interface DialOptions {
  readonly address: HubAddress;
  readonly trust: Trust;
  readonly signal: AbortSignal;
  readonly onStep?: (step: ConnectStep) => void;
}

type ConnectOptions = DialOptions & { readonly token: string };

export const STEP_ADVICE: Readonly<Record<ConnectStep, string>> = {
  address: 'Check the address.',
  dns: 'Check the host name and your DNS settings.',
  tcp: 'Check that the hub is running ("ctx hub status" on its machine), the port is correct and no firewall blocks it.',
  tls: 'Check that the address and port are correct and that the hub is running.',
  http: 'Check that the address is a ctx hub and not another service.',
  // The hub doesn't reveal why it rejects a token.
  auth: 'Run "ctx connection register". If that fails too, ask an operator for a new invitation.',
  protocol: 'Upgrade the hub or ctx so that both support the same protocol version.',
};

const STEP_NAMES: Partial<Record<ConnectStep, string>> = {
  dns: 'DNS',
  tcp: 'TCP',
  tls: 'TLS',
  http: 'HTTP upgrade',
  auth: 'authentication',
};

const SYSTEM_PROXY_ADVICE =
  "If you need a proxy, set http.proxy: the connection to a hub can't use the system's proxy settings or a PAC file.";

/** Returns advice for a failed step. A refused loopback connection can only mean that the hub isn't running. */
function getStepAdvice(address: string, step: ConnectStep, cause: unknown): HubErrorOptions {
  const hubAddress = parseHubAddress(address);
  const { host, port } = hubAddress;
  if (['dns', 'tcp', 'tls'].includes(step) && mayNeedSystemProxy(hubAddress))
    return { advice: `${STEP_ADVICE[step]} ${SYSTEM_PROXY_ADVICE}` };
  if (getErrno(cause) !== 'ECONNREFUSED' || !isLoopbackHost(host)) return { advice: STEP_ADVICE[step] };
  const advice = `Start the local hub: ctx hub start --daemon${port === DEFAULT_PORT ? '' : ` --port ${port}`}`;
  return { advice, subcode: 'hub_not_running' };
}

function toErrorCode(step: ConnectStep): HubError['code'] {
  if (step === 'auth') return 'unauthenticated';
  return step === 'protocol' ? 'unsupported_version' : 'unreachable';
}

export function createConnectError(address: string, step: ConnectStep, reason: string, cause?: unknown): HubError {
  const code = toErrorCode(step);
  const problem = `Cannot connect to the hub at ${address}, ${STEP_NAMES[step] ?? step} failed: ${reason}.`;
  return new HubError(code, problem, { cause, step, ...getStepAdvice(address, step, cause) });
}

export function createConnectTimeoutError(address: string, step: ConnectStep, timeoutMs: number): HubError {
  const reason = `no response within ${formatSeconds(timeoutMs)}`;
  const problem = `Cannot connect to the hub at ${address}, ${STEP_NAMES[step] ?? step}: ${reason}.`;
  return new HubError('unreachable', problem, { step, ...getStepAdvice(address, step, undefined) });
}

function isDnsError(error: unknown): boolean {
  const { code, syscall } = error as NodeJS.ErrnoException;
  return syscall === 'getaddrinfo' || code === 'ENOTFOUND' || code === 'EAI_AGAIN';
}

function createNoRouteError({ address, signal }: DialOptions, { directError, message }: NoRouteError): unknown {
  const isTimeout = signal.reason instanceof HubError && signal.reason.code === 'unreachable';
  if (signal.aborted && !isTimeout) return signal.reason;
  if (!(directError instanceof HubError) || directError.code !== 'wrong_hub')
    return createConnectError(address.text, 'tcp', message);
  // Either a stranger has the hub's address, or a firewall answered in its place.
  const { problem, advice = '', cause } = directError;
  return new HubError('wrong_hub', `${problem} The hub is ${message}.`, { step: 'tls', advice, cause });
}

/**
 * Connects to a hub and verifies its identity.
 * @throws a HubError that identifies the failed step, or the signal's abort reason
 */
export async function dialHub(options: DialOptions): Promise<net.Socket> {
  const { address, trust, signal, onStep } = options;
  const handshake = (socket: net.Socket, routeSignal: AbortSignal): Promise<net.Socket> => {
    onStep?.('tls');
    return openTls(address, trust, routeSignal, socket).catch((error: unknown) => {
      if (error instanceof HubError || routeSignal.aborted) throw error;
      throw createConnectError(address.text, 'tls', describeSocketError(error), error);
    });
  };

  onStep?.(net.isIP(address.host) === 0 ? 'dns' : 'tcp');
  try {
    const proxy = findProxy(address, process.env);
    return (await openConnection({ address, proxy, handshake, signal, onLookup: () => onStep?.('tcp') })).socket;
  } catch (error) {
    if (error instanceof NoRouteError) throw createNoRouteError(options, error);
    if (error instanceof HubError || signal.aborted) throw error;
    throw createConnectError(address.text, isDnsError(error) ? 'dns' : 'tcp', describeSocketError(error), error);
  }
}

/** Like {@link dialHub}, but gives up after the timeout. */
export function dialWithTimeout(
  address: HubAddress,
  trust: Trust,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<net.Socket> {
  let step: ConnectStep = 'dns';
  const onStep = (nextStep: ConnectStep): void => {
    step = nextStep;
  };
  const createTimeoutError = (): HubError => createConnectTimeoutError(address.text, step, timeoutMs);
  return withTimeout(timeoutMs, createTimeoutError, signal, (dialSignal) =>
    dialHub({ address, trust, signal: dialSignal, onStep }),
  );
}

/**
 * Explains a response that points to a problem between a proxy and the hub.
 * @param hubMessage the error in the response, if the hub itself sent it
 */
export function findProxyError(address: string, trust: Trust, status: number, hubMessage: string | undefined) {
  if (hubMessage === undefined && (status === 502 || status === 503 || status === 504)) {
    const problem = `No hub is available at ${address}: a proxy or load balancer returned HTTP ${status}.`;
    const advice = 'The proxy is running, but cannot reach the hub. Check that the hub behind this address is running.';
    return new HubError('unreachable', problem, { step: 'http', advice });
  }
  if (hubMessage === undefined || status !== 403 || trust !== CERTIFICATE_AUTHORITY) return undefined;
  const advice = "Its operator must pass the proxy's IP address to --behind-proxy.";
  return new HubError('unreachable', `The hub at ${address} does not trust its proxy.`, { step: 'http', advice });
}

/** Adds advice for a hub that this machine has used before, and that may have moved. */
export function addMoveAdvice(error: HubError, hasLeftThisMachine: boolean): HubError {
  const { code, problem, step, cause } = error;
  if (step !== 'dns' && step !== 'tcp' && step !== 'tls') return error;

  // Don't advise starting the old copy.
  const stepAdvice = hasLeftThisMachine && step === 'tcp' ? STEP_ADVICE.tcp : error.advice;
  const mayBeBlocked = process.platform === 'darwin' && step === 'tcp' && getErrno(cause) !== 'ECONNREFUSED';
  const advice = ['If the hub has moved, run "ctx join <new-address>".'];
  if (mayBeBlocked) advice.push(LOCAL_NETWORK_ADVICE);
  if (stepAdvice !== undefined) advice.push(stepAdvice);
  return new HubError(code, problem, { cause, step, advice: advice.join(' ').trim() });
}

const LOCAL_NETWORK_ADVICE =
  'If it is on your local network, allow your terminal or editor under System Settings > Privacy & Security > Local Network.';

const MAX_RETRY_AFTER_S = 24 * 60 * 60;
const MAX_REJECTION_LENGTH = 4_096;
const rejectionSchema = z.object({ error: z.object({ code: z.unknown(), message: z.string() }) });

/**
 * Returns the hub's error from a rejected upgrade, or `undefined` if the server isn't a hub or the connection
 * broke.
 */
async function readRejection(response: IncomingMessage) {
  let text = '';
  try {
    for await (const chunk of response.setEncoding('utf8')) {
      text += String(chunk);
      if (text.length > MAX_REJECTION_LENGTH) return undefined;
    }
    return rejectionSchema.parse(JSON.parse(text)).error;
  } catch {
    return undefined;
  }
}

async function createUpgradeError(options: ConnectOptions, response: IncomingMessage): Promise<HubError> {
  const { token, trust } = options;
  const { text: address } = options.address;
  const { statusCode: status = 0, headers } = response;
  const rejection = [400, 401, 403, 502, 503, 504].includes(status) ? await readRejection(response) : undefined;

  if (rejection?.code === 'sign_in_expired') {
    const advice = `To sign in again, run: ctx join ${shellQuote(formatPublicAddress({ addresses: [address], trust }))}`;
    return new HubError('sign_in_expired', escapeLine(rejection.message), { step: 'auth', advice });
  }
  if (status === 401 && parseToken(token)?.kind === 'adm') {
    const advice = `The token may have been rotated. Use the one in admin.token on the hub's machine, or create a new one with "ctx hub token rotate".`;
    const problem = `The hub at ${address} does not accept this admin token.`;
    return new HubError('unauthenticated', problem, { step: 'auth', advice });
  }
  if (status === 401 && parseToken(token)?.kind === 'mac') {
    const { problem } = createConnectError(address, 'auth', 'the hub does not accept the token');
    const advice = 'You may have been removed from the hub. Ask an operator for a new invitation.';
    return new HubError('unauthenticated', problem, { step: 'auth', advice });
  }
  if (status === 401) return createConnectError(address, 'auth', 'the hub does not accept the token');

  if (status === 426)
    return createConnectError(address, 'protocol', 'the hub does not support this version (HTTP 426)');
  if (status === 429) {
    // `Retry-After` can also be an HTTP date, but only a number of seconds is supported here.
    const retryAfterSeconds = Number(headers['retry-after']);
    const retryAfterMs = (retryAfterSeconds > 0 ? Math.min(retryAfterSeconds, MAX_RETRY_AFTER_S) : 1) * 1_000;
    const problem = `The hub at ${address} rejected the session (rate limited, HTTP 429): this token has too many open sessions.`;
    const advice = `Close an editor or command that uses the token, or try again in ${formatSeconds(retryAfterMs)}.`;
    return new HubError('rate_limited', `${problem} ${advice}`, { step: 'http', retryAfterMs });
  }

  const proxyError = findProxyError(address, trust, status, rejection?.message);
  if (proxyError !== undefined) return proxyError;
  if (rejection !== undefined)
    return new HubError('unreachable', `${address}: ${escapeLine(rejection.message)}`, { step: 'http' });
  const error = createConnectError(
    address,
    'http',
    `the server returned HTTP ${status} instead of a WebSocket upgrade`,
  );
  if (trust !== CERTIFICATE_AUTHORITY) return error;
  const advice = `If a proxy is in front of the hub, it must pass WebSocket upgrades. ${STEP_ADVICE.http}`;
  return new HubError(error.code, error.problem, { step: 'http', advice });
}

const ADMIN_TOKEN_ADVICE =
  'If the hub has no CA-issued certificate, use its complete admin.token: the part after the dot identifies the hub key.';

/** Opens a WebSocket in the paused state. Add a message listener, then call `resume()`. */
export async function connectToHub(options: ConnectOptions): Promise<WebSocket> {
  const { token, signal, onStep } = options;
  const { text: address } = options.address;
  const socket = await dialHub(options).catch((error: unknown) => {
    const lacksKey = parseToken(token)?.kind === 'adm' && options.trust === CERTIFICATE_AUTHORITY;
    if (!lacksKey || !(error instanceof HubError) || error.code !== 'wrong_hub') throw error;
    const { problem, advice = '', cause } = error;
    throw new HubError('wrong_hub', problem, { step: 'tls', cause, advice: `${ADMIN_TOKEN_ADVICE} ${advice}` });
  });

  onStep?.('http');
  const ws = new WebSocket(`ws+unix:${DUMMY_SOCKET_PATH}:/`, SUBPROTOCOL, {
    createConnection: () => socket,
    headers: { host: address, authorization: `Bearer ${token}` },
    perMessageDeflate: false,
    maxPayload: MAX_FRAME_BYTES,
    followRedirects: false,
  });

  const openPromise = new Promise<WebSocket>((resolve, reject) => {
    ws.once('open', () => {
      // The first frame may arrive in the same packet as the upgrade response, so pause until a listener is attached.
      ws.pause();
      resolve(ws);
    });
    ws.once('unexpected-response', (_request, response) => {
      void createUpgradeError(options, response).then(reject);
    });
    ws.on('error', (error) => reject(createConnectError(address, 'http', describeSocketError(error), error)));
  });
  return raceAbort(signal, openPromise, () => {
    ws.terminate();
    socket.destroy();
  });
}
