/**
 * The text form of a token (PROTOCOL.md, section "Tokens"): `ctx_<kind>_<id>_<secret>_<check>`. Pure: the code that
 * creates a token provides the randomness, and the code that stores one hashes the secret.
 */
import { crc32 } from 'node:zlib';
import { HubError } from '../base/errors';

/**
 * `cli` = a client of a project, `mac` = a person's machine, `inv` = an invitation, `adm` = the operator, `ctl` =
 * control of a running hub on its own machine.
 */
export const TOKEN_KINDS = ['cli', 'mac', 'inv', 'adm', 'ctl'] as const;
export type TokenKind = (typeof TOKEN_KINDS)[number];

export interface Token {
  readonly kind: TokenKind;
  /** 16 hex digits, public. */
  readonly id: string;
  /** 64 hex digits, which the hub never stores. */
  readonly secret: string;
}

const TOKEN = /^ctx_(cli|mac|inv|adm|ctl)_([0-9a-f]{16})_([0-9a-f]{64})_([0-9a-f]{8})$/;
export const TOKEN_LENGTH = 'ctx_cli_'.length + 16 + 1 + 64 + 1 + 8;

/** CRC-32 (ISO-HDLC) of ASCII text, as 8 hex digits. */
export const crc32Hex = (text: string): string => crc32(text).toString(16).padStart(8, '0');

export function formatToken(token: Token): string {
  const body = `ctx_${token.kind}_${token.id}_${token.secret}`;
  return `${body}_${crc32Hex(body)}`;
}

/** `undefined` for anything that is not exactly a token with correct check digits. */
export function parseToken(text: string): Token | undefined {
  if (text.length !== TOKEN_LENGTH) return undefined;
  const match = TOKEN.exec(text);
  if (match === null) return undefined;
  const [, kind, id, secret, check] = match;
  if (id === undefined || secret === undefined) return undefined;
  if (check !== crc32Hex(text.slice(0, text.lastIndexOf('_')))) return undefined;
  return { kind: kind as TokenKind, id, secret };
}

/**
 * For people who paste tokens: says what is wrong with this one before any hub is asked.
 * @throws HubError `usage`; the message never repeats the token
 */
export function requireToken(text: string, wanted: TokenKind, what: string): Token {
  const token = parseToken(splitTrust(text.trim()).token);
  if (token === undefined) {
    throw new HubError('usage', `${what} is not a ctx token: it is mistyped or incomplete. Copy all of it again.`);
  }
  if (token.kind !== wanted) {
    const start = `ctx_${wanted}_`;
    throw new HubError(
      'usage',
      `${what} is the wrong kind of token (ctx_${token.kind}_…). Use one that begins with ${start}…`,
    );
  }
  return token;
}

// How a client recognizes its hub before it sends anything secret. Every secret that a hub hands out carries this
// trust, so nobody has to type or compare it.

/**
 * The SHA-256 of the hub's public key (SPKI) as 43 characters of base64url; or `ca`, where a certificate authority
 * vouches for the hub's name, such as behind a proxy that ends TLS.
 */
export type Trust = string;

export const CERTIFICATE_AUTHORITY: Trust = 'ca';

export const isTrust = (text: string): boolean => /^(?:ca|[\w-]{43})$/.test(text);

/** The form in which a token is handed out: `<token>.<trust>`. */
export const withTrust = (token: string, trust: Trust): string => `${token}.${trust}`;

/** The trust is undefined when the user pasted the token without it. */
export function splitTrust(text: string): { readonly token: string; readonly trust: Trust | undefined } {
  const dot = text.lastIndexOf('.');
  const trust = text.slice(dot + 1);
  return dot > 0 && isTrust(trust) ? { token: text.slice(0, dot), trust } : { token: text, trust: undefined };
}
