/**
 * Verifies a hub's identity over TLS, by pinned key or host name, before a client or node sends any data to the hub.
 */

import { createHash, type KeyObject } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';
import type { Duplex } from 'node:stream';
import tls from 'node:tls';
import { HubError } from '../base/errors';
import type { HubAddress } from '../model/protocol/hub-address';
import { CERTIFICATE_AUTHORITY, type Trust } from '../model/protocol/token';
import { raceAbort } from './deadline';

export const MIN_TLS_VERSION = 'TLSv1.2'; // Older versions are insecure (RFC 8996).

/**
 * Options for connections with a pinned key. These options save 50 ms by stopping Node from loading its CA
 * certificates.
 */
export const EMPTY_CA_OPTIONS: { readonly ca: string[] } = { ca: [] };

/**
 * A dummy socket path that is never opened. VS Code patches `http.request` for extensions. The patched version ignores
 * a supplied connection and opens its own, without our certificate settings, unless the request has a socket path.
 */
export const DUMMY_SOCKET_PATH = 'given-connection';

export function computeKeyPin(publicKey: KeyObject): Trust {
  return createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64url');
}

/**
 * Returns the pin for the key that the peer used in the TLS handshake, or an empty string if the socket doesn't use
 * TLS. Doesn't validate the peer's certificate.
 */
export function getPeerKeyPin(socket: Duplex): Trust {
  const key = socket instanceof tls.TLSSocket ? socket.getPeerX509Certificate()?.publicKey : undefined;
  return key === undefined ? '' : computeKeyPin(key);
}

/** Adds the system's trusted certificate authorities, as browsers do. */
function getCaOptions(): { readonly ca: string[] } {
  return { ca: [...tls.getCACertificates('default'), ...tls.getCACertificates('system')] };
}

/** Advice to show when a server can't be verified by its pinned key or host name. */
const PINNED_KEY_ADVICE =
  'Another program may be using that port. If the hub was replaced, reconnect this project: ctx connection register.';
const HOST_NAME_ADVICE = "Check the address, or ask the hub's operator to check its certificate.";
export const UNKNOWN_CA_ADVICE =
  "If the certificate is from your company's certificate authority, set NODE_EXTRA_CA_CERTS to that authority's PEM file.";

/** The codes with which OpenSSL rejects a certificate whose issuer it doesn't know. */
const UNKNOWN_CA_CODE = /^UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)|SELF_SIGNED_CERT/;

/**
 * Whether an error, or one of its causes, is about an unknown certificate authority. Also looks at the direct route of
 * a `NoRouteError`, because a proxy often rejects a company's own hosts.
 */
export function hasUnknownCa(error: unknown): boolean {
  const { directError, cause = directError, code } = Object(error) as Record<string, unknown>;
  return UNKNOWN_CA_CODE.test(String(code)) || (cause instanceof Error && hasUnknownCa(cause));
}

function createWrongHubError(
  { text: addressText }: HubAddress,
  trust: Trust | undefined,
  reason: string,
  cause?: unknown,
): HubError {
  const problem = `Cannot verify that the server at ${addressText} is the hub: ${reason}. Nothing was sent to it.`;
  const caAdvice = hasUnknownCa(cause) ? UNKNOWN_CA_ADVICE : HOST_NAME_ADVICE;
  const advice = trust === CERTIFICATE_AUTHORITY ? caAdvice : PINNED_KEY_ADVICE;
  return new HubError('wrong_hub', problem, { cause, step: 'tls', advice });
}

const SOCKET_ERRORS: ReadonlySet<string | undefined> = new Set(['ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'ECONNREFUSED']);

/** OpenSSL writes these reasons as words. BoringSSL, which Electron uses, writes `WRONG_VERSION_NUMBER`. */
const PLAIN_TEXT_REASON = /wrong[ _]version[ _]number|packet[ _]length[ _]too[ _]long|:http[ _]request\b/i;

/** Whether the server answered the TLS handshake in plain text. The library's own message is a line of its source code. */
export const isPlainTextError = (error: unknown): boolean =>
  error instanceof Error && PLAIN_TEXT_REASON.test(error.message);

function describeTlsError(error: NodeJS.ErrnoException): string {
  if (isPlainTextError(error)) return 'it does not use TLS';
  return `its certificate or response is not valid (${error.code ?? error.message})`;
}

function verifyHub(socket: tls.TLSSocket, address: HubAddress, trust: Trust | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.once('error', (error: NodeJS.ErrnoException) => {
      reject(
        SOCKET_ERRORS.has(error.code) ? error : createWrongHubError(address, trust, describeTlsError(error), error),
      );
    });
    socket.once('close', () => reject(new Error('the hub closed the connection')));
    socket.once('secureConnect', () => {
      const isVerified = trust === undefined || trust === CERTIFICATE_AUTHORITY || getPeerKeyPin(socket) === trust;
      if (isVerified) resolve();
      else reject(createWrongHubError(address, trust, 'it has a different key'));
    });
  });
}

function startTls({ host, port }: HubAddress, usesCa: boolean, socket: net.Socket | undefined): tls.TLSSocket {
  return tls.connect({
    host,
    port,
    ...(socket === undefined ? {} : { socket }),
    // A hub presents its CA-issued certificate only if the client sends a server name (SNI). Without a server name, the
    // hub presents its own key.
    ...(usesCa && net.isIP(host) === 0 ? { servername: host } : {}),
    ...(usesCa ? getCaOptions() : EMPTY_CA_OPTIONS),
    minVersion: MIN_TLS_VERSION,
    ALPNProtocols: ['http/1.1'],
    rejectUnauthorized: usesCa,
  });
}

/**
 * Starts TLS with a server other than a hub, and verifies its certificate.
 * @throws the error of OpenSSL
 */
export async function openCertifiedTls(
  address: HubAddress,
  signal: AbortSignal,
  socket: net.Socket,
): Promise<tls.TLSSocket> {
  const tlsSocket = startTls(address, true, socket).on('error', () => undefined);
  await raceAbort(signal, once(tlsSocket, 'secureConnect'), () => tlsSocket.destroy());
  return tlsSocket;
}

/**
 * Opens a verified TLS connection. Without `trust`, any key is accepted, so the connection must not carry secrets.
 * @param socket the underlying socket. Defaults to a new connection.
 */
export async function openTls(
  address: HubAddress,
  trust: Trust | undefined,
  signal: AbortSignal,
  socket?: net.Socket,
): Promise<tls.TLSSocket> {
  const tlsSocket = startTls(address, trust === CERTIFICATE_AUTHORITY, socket);
  await raceAbort(signal, verifyHub(tlsSocket, address, trust), () => tlsSocket.destroy());
  return tlsSocket;
}
