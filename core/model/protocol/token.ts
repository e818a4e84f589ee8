/**
 * Formats and parses tokens: `ctx_<kind>_<id>_<secret>_<check>` (docs/reference/protocol/wire.md#tokens). Callers
 * supply the randomness and hash the secret for storage.
 */

import { crc32 } from 'node:zlib';
import { HubError } from '../../base/errors';

/**
 * Token kinds: `cli` for a project's client, `mac` for a user's machine, `inv` for an invitation, `adm` for the admin
 * token, and `ctl` for local control of a running hub.
 */
export const TOKEN_KINDS = ['cli', 'mac', 'inv', 'adm', 'ctl'] as const;
export type TokenKind = (typeof TOKEN_KINDS)[number];

export interface Token {
  readonly kind: TokenKind;
  /** The public ID: 16 hex digits. */
  readonly id: string;
  /** The secret: 64 hex digits. The hub never stores it. */
  readonly secret: string;
}

const TOKEN_PATTERN = /^ctx_(cli|mac|inv|adm|ctl)_([0-9a-f]{16})_([0-9a-f]{64})_([0-9a-f]{8})$/;
export const TOKEN_LENGTH = 'ctx_cli_'.length + 16 + 1 + 64 + 1 + 8;

/** Returns the CRC-32 (ISO-HDLC) of ASCII text as 8 hex digits. */
export const crc32Hex = (text: string): string => crc32(text).toString(16).padStart(8, '0');

export function formatToken(token: Token): string {
  const body = `ctx_${token.kind}_${token.id}_${token.secret}`;
  return `${body}_${crc32Hex(body)}`;
}

/**
 * Parses a token.
 * @returns `undefined` if the format or checksum is invalid
 */
export function parseToken(text: string): Token | undefined {
  if (text.length !== TOKEN_LENGTH) return undefined;
  const match = TOKEN_PATTERN.exec(text);
  if (match === null) return undefined;
  const [, kind, id, secret, checksum] = match;
  if (id === undefined || secret === undefined) return undefined;
  if (checksum !== crc32Hex(text.slice(0, text.lastIndexOf('_')))) return undefined;
  return { kind: kind as TokenKind, id, secret };
}

/**
 * Validates a pasted token locally, before it is sent to a hub.
 * @throws HubError `usage`; the message never echoes the token
 */
export function requireToken(text: string, expectedKind: TokenKind, sourceLabel: string): Token {
  const token = parseToken(splitTrust(text.trim()).token);
  if (token === undefined) {
    throw new HubError(
      'usage',
      `${sourceLabel} is not a ctx token. It may be mistyped or incomplete, so copy it again.`,
    );
  }
  if (token.kind !== expectedKind) {
    const prefix = `ctx_${expectedKind}_`;
    throw new HubError(
      'usage',
      `${sourceLabel} is the wrong kind of token (ctx_${token.kind}_…). Use one that begins with ${prefix}…`,
    );
  }
  return token;
}

// A trust value lets a client verify a hub's identity before sending any secret. Every credential that the hub issues
// includes a trust value, so users never have to type or compare fingerprints.

/**
 * Either the SHA-256 hash of the hub's public key (SPKI) as 43 base64url characters, or `ca`. With `ca`, the client
 * verifies the hostname through a certificate authority, which is necessary behind a TLS-terminating proxy.
 */
export type Trust = string;

export const CERTIFICATE_AUTHORITY: Trust = 'ca';

export const isTrust = (text: string): boolean => /^(?:ca|[\w-]{43})$/.test(text);

/** Formats a token in the form issued to users: `<token>.<trust>`. */
export const withTrust = (token: string, trust: Trust): string => `${token}.${trust}`;

/** Splits `<token>.<trust>`. `trust` is `undefined` if the user pasted only the token. */
export function splitTrust(text: string): { readonly token: string; readonly trust: Trust | undefined } {
  const dotIndex = text.lastIndexOf('.');
  const trust = text.slice(dotIndex + 1);
  return dotIndex > 0 && isTrust(trust) ? { token: text.slice(0, dotIndex), trust } : { token: text, trust: undefined };
}

/** Identifies a hub by its key, or else by its certified address. Its ID isn't enough, because anyone can copy it. */
export const identifyHub = (trust: Trust, address: string): string =>
  trust === CERTIFICATE_AUTHORITY ? address : trust;
