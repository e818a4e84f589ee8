/** How a hub proves its identity to clients and other nodes before they send anything: over TLS, by its key or name. */
import { createHash, type KeyObject } from 'node:crypto';
import net from 'node:net';
import type { Duplex } from 'node:stream';
import tls from 'node:tls';
import { HubError } from '../base/errors';
import type { HubAddress } from '../protocol/hub-address';
import { CERTIFICATE_AUTHORITY, type Trust } from '../protocol/token';
import { raceAbort } from './deadline';

export const MIN_TLS_VERSION = 'TLSv1.2'; // Older versions are insecure (RFC 8996).

/** For connections that trust a key. Otherwise Node reads all authorities that it knows, which takes 50 ms. */
export const EMPTY_CA_OPTIONS: { readonly ca: string[] } = { ca: [] };

/**
 * VS Code replaces `http.request` for its extensions with one that drops a given connection and opens its own, without
 * our certificate settings. It leaves requests to a socket file alone. So ours name this file, which is never opened.
 */
export const NEVER_OPENED = 'given-connection';

export function computeKeyPin(publicKey: KeyObject): Trust {
  return createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64url');
}

/** The trust for the key that the other side has proved to own, without checking its certificate. Empty without TLS. */
export function getPeerKeyPin(socket: Duplex): Trust {
  const key = socket instanceof tls.TLSSocket ? socket.getPeerX509Certificate()?.publicKey : undefined;
  return key === undefined ? '' : computeKeyPin(key);
}

/** Newer versions of Node can also use the authorities that this machine trusts, as browsers do. */
function authorities(): { readonly ca?: string[] } {
  const { getCACertificates: get } = tls as { getCACertificates?: (type: 'default' | 'system') => string[] };
  return get === undefined ? {} : { ca: [...get('default'), ...get('system')] };
}

/** Advice for when another server answers instead of the hub that we know by its key, or by its name. */
const BY_KEY =
  'Another program may use that port. If the hub was replaced, connect this project again: ctx connection register.';
const BY_NAME =
  'If the hub has no certificate of an authority, use all of its admin.token: what follows the dot there proves the hub.';

function notTheHub({ text }: HubAddress, trust: Trust | undefined, why: string, cause?: unknown): HubError {
  const fact = `What answers at ${text} did not prove that it is the hub: ${why}. Nothing was sent to it.`;
  const advice = trust === CERTIFICATE_AUTHORITY ? BY_NAME : BY_KEY;
  return new HubError('wrong_hub', fact, { cause, step: 'tls', advice });
}

const SOCKET_ERRORS: ReadonlySet<string | undefined> = new Set(['ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'ECONNREFUSED']);

function whyNot(error: NodeJS.ErrnoException): string {
  // The answer was not TLS, but most likely HTTP.
  if (/wrong version number|packet length too long|http request/i.test(error.message)) return 'it does not use TLS';
  return `its certificate or answer is not valid (${error.code ?? error.message})`;
}

function proofOfHub(socket: tls.TLSSocket, address: HubAddress, trust: Trust | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.once('error', (error: NodeJS.ErrnoException) => {
      reject(SOCKET_ERRORS.has(error.code) ? error : notTheHub(address, trust, whyNot(error), error));
    });
    socket.once('close', () => reject(new Error('the hub closed the connection')));
    socket.once('secureConnect', () => {
      const isProven = trust === undefined || trust === CERTIFICATE_AUTHORITY || getPeerKeyPin(socket) === trust;
      if (isProven) resolve();
      else reject(notTheHub(address, trust, 'it has another key'));
    });
  });
}

/**
 * Without a trust, any key is accepted: such a connection must not carry secrets. @param socket by default a new one
 */
export async function openTls(
  address: HubAddress,
  trust: Trust | undefined,
  signal: AbortSignal,
  socket?: net.Socket,
): Promise<tls.TLSSocket> {
  const { host, port } = address;
  const byName = trust === CERTIFICATE_AUTHORITY;
  const secured = tls.connect({
    host,
    port,
    ...(socket === undefined ? {} : { socket }),
    // A hub uses the certificate for its name only if the client asks for a name. Otherwise it uses its own key.
    ...(byName && net.isIP(host) === 0 ? { servername: host } : {}),
    ...(byName ? authorities() : EMPTY_CA_OPTIONS),
    minVersion: MIN_TLS_VERSION,
    ALPNProtocols: ['http/1.1'],
    rejectUnauthorized: byName,
  });
  await raceAbort(signal, proofOfHub(secured, address, trust), () => secured.destroy());
  return secured;
}
