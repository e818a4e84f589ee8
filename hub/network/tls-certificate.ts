/**
 * TLS setup: the hub key that clients pin, the key's self-signed certificate, and the operator's certificate, which is
 * served to all other callers.
 */

import crypto, { X509Certificate } from 'node:crypto';
import fs from 'node:fs';
import type http from 'node:http';
import type { Socket } from 'node:net';
import path from 'node:path';
import tls from 'node:tls';
import { HubError } from '../../core/base/errors';
import { DAY_MS } from '../../core/base/units';
import { createOnce, writeFileAtomic } from '../../core/machine/files/atomic-file';
import { rethrowFileError, ignoreErrno, withFileErrors } from '../../core/machine/files/file-errors';
import { PRIVATE_FILE_MODE, syncDirectory } from '../../core/machine/files/platform';
import { readSmallFile } from '../../core/machine/files/regular-file';
import { MIN_TLS_VERSION, EMPTY_CA_OPTIONS, computeKeyPin } from '../../core/machine/tls-pinning';
import type { Trust } from '../../core/model/protocol/token';
import { UPGRADE_TIMEOUT_MS } from '../config/limits';
import type { AlertCause } from '../monitoring/alerts';

export type CertificateFiles = Readonly<Record<'certFile' | 'keyFile', string>>;

/** A certificate and its private key, both PEM-encoded. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
}

export type HubKey = Certificate & { readonly trust: Trust };

export type OperatorCertificate = Readonly<ReturnType<typeof openCertificate>>;

const EXPIRY_WARNING_DAYS = 14;

export function generateHubKey(): string {
  const { privateKey } = crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
}

export const writeSecret = (file: string, text: string): Promise<void> =>
  writeFileAtomic(file, text, { mode: PRIVATE_FILE_MODE, forceMode: true });

/** Creates a secret file that several hubs may share, unless another hub has already created it. */
export async function createSecret(file: string, text: string): Promise<void> {
  const isNew = withFileErrors('write', file, () => createOnce(file, text, true));
  if (isNew) await syncDirectory(path.dirname(file)).catch(rethrowFileError('write', file));
}

/** Reads a secret file, creating it on first start. */
export async function readSecret(file: string, generate: () => string): Promise<string> {
  const existingSecret = await fs.promises
    .readFile(file, 'utf8')
    .catch(ignoreErrno('ENOENT'))
    .catch(rethrowFileError('read', file));
  if (existingSecret !== undefined) return existingSecret;
  await createSecret(file, generate());
  return fs.readFileSync(file, 'utf8');
}

export async function openHubKey(file: string): Promise<HubKey> {
  const pem = await readSecret(file, generateHubKey);
  try {
    return parseHubKey(pem);
  } catch (error) {
    const problem = `${file} does not contain a valid hub key (a P-256 EC key in PEM format)`;
    const advice = 'Restore it from a backup. If the key changes, every client must join again.';
    throw new HubError('config', `${problem}. ${advice}`, { cause: error });
  }
}

export function parseHubKey(pem: string): HubKey {
  const key = crypto.createPrivateKey(pem);
  return { cert: createSelfSignedCertificate(key), key: pem, trust: computeKeyPin(crypto.createPublicKey(key)) };
}

/** Encodes a length in DER. From 128 on, the first byte says how many bytes the length itself has. */
function encodeLength(length: number): number[] {
  if (length < 0x80) return [length];
  if (length < 0x100) return [0x81, length];
  return [0x82, length >> 8, length & 0xff];
}

/** Encodes an ASN.1 value in DER. */
function encodeDer(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  return Buffer.concat([Buffer.from([tag, ...encodeLength(content.length)]), content]);
}

// The tags of the ASN.1 types.
const INTEGER = 0x02;
const BIT_STRING = 0x03;
const UTF8_STRING = 0x0c;
const UTC_TIME = 0x17;
const GENERALIZED_TIME = 0x18;
const SEQUENCE = 0x30;
const SET = 0x31;
const VERSION_FIELD = 0xa0;

const ECDSA_WITH_SHA256 = encodeDer(SEQUENCE, Buffer.from('06082a8648ce3d040302', 'hex'));
const COMMON_NAME = Buffer.from('0603550403', 'hex');
const DISTINGUISHED_NAME = encodeDer(
  SEQUENCE,
  encodeDer(SET, encodeDer(SEQUENCE, COMMON_NAME, encodeDer(UTF8_STRING, Buffer.from('ctx hub')))),
);
/** Clients check only the key, so the certificate never expires (RFC 5280, 4.1.2.5). */
const UNLIMITED_VALIDITY = encodeDer(
  SEQUENCE,
  encodeDer(UTC_TIME, Buffer.from('700101000000Z')),
  encodeDer(GENERALIZED_TIME, Buffer.from('99991231235959Z')),
);

/** Creates a self-signed certificate (RFC 5280) for the key, because TLS requires one. */
function createSelfSignedCertificate(key: crypto.KeyObject): string {
  // Version 3 is encoded as 2.
  const version = encodeDer(VERSION_FIELD, encodeDer(INTEGER, Buffer.from([2])));
  const serial = encodeDer(INTEGER, Buffer.from([1]), crypto.randomBytes(8));
  const publicKey = crypto.createPublicKey(key).export({ type: 'spki', format: 'der' });
  const body = encodeDer(
    SEQUENCE,
    version,
    serial,
    ECDSA_WITH_SHA256,
    DISTINGUISHED_NAME,
    UNLIMITED_VALIDITY,
    DISTINGUISHED_NAME,
    publicKey,
  );
  const signature = encodeDer(BIT_STRING, Buffer.from([0]), crypto.sign('sha256', body, key));
  return new X509Certificate(encodeDer(SEQUENCE, body, ECDSA_WITH_SHA256, signature)).toString();
}

/**
 * Loads the operator's certificate. An expired one raises an alert ({@link checkExpiry}) but doesn't block startup.
 * @throws HubError `config`
 */
export function openCertificate({ certFile, keyFile }: CertificateFiles) {
  const cert = readSmallFile(certFile);
  const key = readSmallFile(keyFile);
  const parseOrThrow = <T>(file: string, read: () => T, reason: string): T => {
    try {
      return read();
    } catch (error) {
      throw new HubError('config', `${file} cannot be used for TLS: ${reason}.`, { cause: error });
    }
  };

  const certificate = parseOrThrow(
    certFile,
    () => new X509Certificate(cert),
    'it does not contain a certificate in PEM format',
  );
  const keyProblem = 'it does not contain an unencrypted private key in PEM format';
  const privateKey = parseOrThrow(keyFile, () => crypto.createPrivateKey(key), keyProblem);
  if (!certificate.checkPrivateKey(privateKey)) {
    throw new HubError('config', `${keyFile} cannot be used for TLS: it is not the private key for ${certFile}.`);
  }

  // Validate the whole chain, because the file may be only partly written.
  parseOrThrow(certFile, () => tls.createSecureContext({ cert, key }), 'its chain is corrupt or its key is too weak');
  return { cert, key, validFrom: new Date(certificate.validFrom), validTo: new Date(certificate.validTo) };
}

export function checkExpiry({ validFrom, validTo }: OperatorCertificate, now: Date): AlertCause | undefined {
  const createAlert = (status: string): AlertCause => ({
    name: 'certificate',
    what: `The TLS certificate for browsers ${status}.`,
  });
  if (validFrom > now) return createAlert(`is not valid before ${validFrom.toISOString()}`);
  if (validTo < now) return createAlert(`has expired (${validTo.toISOString()})`);
  const daysLeft = Math.floor((validTo.getTime() - now.getTime()) / DAY_MS);
  return daysLeft >= EXPIRY_WARNING_DAYS
    ? undefined
    : createAlert(`expires in ${daysLeft} days (${validTo.toISOString()})`);
}

/** The first byte of a TLS handshake record. No HTTP request starts with this byte. */
const TLS_HANDSHAKE_RECORD = 0x16;
const SNI_EXTENSION = 0;
const ALPN_EXTENSION = 16;

/** Reads a length or type field from a TLS message. Returns 0 if the field lies past the end of the message. */
const readNumber = (data: Buffer, offset: number, size: number): number =>
  data.subarray(offset, offset + size).reduce((sum, byte) => sum * 256 + byte, 0);

/**
 * Whether the ClientHello (RFC 8446, 4.1.2) uses SNI or offers HTTP/2, as all browsers do. A ctx client that has pinned
 * the hub key uses neither SNI nor HTTP/2.
 */
function isThirdPartyClient(clientHello: Buffer): boolean {
  // Skip the headers, the version and the random bytes, which have a fixed size.
  let offset = 43;
  // Skip the session ID, the cipher suites and the compression methods. Each starts with a length of this many bytes.
  for (const size of [1, 2, 1]) offset += size + readNumber(clientHello, offset, size);
  // Skip the total length of the extensions.
  offset += 2;

  // Each extension has a type and a length, of two bytes each.
  while (offset < clientHello.length) {
    const type = readNumber(clientHello, offset, 2);
    const end = offset + 4 + readNumber(clientHello, offset + 2, 2);
    if (type === SNI_EXTENSION || (type === ALPN_EXTENSION && clientHello.subarray(offset, end).includes('h2')))
      return true;
    offset = end;
  }
  return false;
}

/**
 * Makes the HTTP server accept TLS and plain HTTP on one port. Call this before adding connection listeners.
 * @param hubCertificate the certificate for ctx clients, which pin the hub key
 * @returns a function that sets the operator's certificate, which is served to all other callers
 */
export function addTls(server: http.Server, hubCertificate: Certificate): (certificate: Certificate) => void {
  const httpListeners = server.listeners('connection') as ((this: http.Server, socket: Socket) => void)[];
  server.removeAllListeners('connection');
  const serve = (socket: Socket): void => httpListeners.forEach((listener) => listener.call(server, socket));

  const toSecureOptions = ({ cert, key }: Certificate): tls.SecureContextOptions => ({
    ...EMPTY_CA_OPTIONS,
    cert,
    key,
    minVersion: MIN_TLS_VERSION,
  });
  const options = {
    ...toSecureOptions(hubCertificate),
    handshakeTimeout: UPGRADE_TIMEOUT_MS,
    ALPNProtocols: ['http/1.1'],
  };
  // Use two servers, because a single server would choose between the certificates by key type.
  const clientServer = tls.createServer(options, serve);
  const thirdPartyServer = tls.createServer(options, serve);
  for (const tlsServer of [clientServer, thirdPartyServer])
    tlsServer.on('tlsClientError', (_error, socket) => socket.destroy());

  server.on('connection', (socket: Socket) => {
    const dropConnection = (): void => void socket.destroy();
    const handshakeTimer = setTimeout(dropConnection, UPGRADE_TIMEOUT_MS).unref();
    let initialBytes = Buffer.alloc(0);
    const read = (): void => {
      const chunk = socket.read() as Buffer | null;
      if (chunk === null) return dropConnection();
      initialBytes = Buffer.concat([initialBytes, chunk]);
      const isTls = initialBytes[0] === TLS_HANDSHAKE_RECORD;
      // The ClientHello may arrive in several chunks. Its record has a header of 5 bytes, which ends with the length.
      if (isTls && initialBytes.length < 5 + readNumber(initialBytes, 3, 2)) return void socket.once('readable', read);

      clearTimeout(handshakeTimer);
      socket.unshift(initialBytes);
      if (isTls) (isThirdPartyClient(initialBytes) ? thirdPartyServer : clientServer).emit('connection', socket);
      else serve(socket);
    };
    socket.on('error', dropConnection).once('readable', read);
  });

  return (certificate) => {
    thirdPartyServer.setSecureContext(toSecureOptions(certificate));
    // If the operator's certificate uses the hub key, serve it to ctx clients too, because they check only the key.
    const usesHubKey = new X509Certificate(certificate.cert).checkPrivateKey(
      crypto.createPrivateKey(hubCertificate.key),
    );
    if (usesHubKey) clientServer.setSecureContext(toSecureOptions(certificate));
  };
}
