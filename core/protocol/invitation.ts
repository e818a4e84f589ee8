/**
 * The line with which a machine joins a hub (PROTOCOL.md, section "Joining"): `<addresses>/<code>.<trust>.<check>`. It
 * says where the hub is and how to recognize it, and its code works once. Pure.
 */
import { HubError } from '../base/errors';
import { parseHubAddress } from './hub-address';
import { INVITATION_PATTERN, MAX_INVITATION_LENGTH } from './invitation-link';
import { crc32Hex, parseToken, splitTrust, type Token, type Trust, withTrust } from './token';

export interface Invitation {
  /** Of one hub, best first. */
  readonly addresses: readonly string[];
  /** 16 random bytes as base64url. */
  readonly code: string;
  readonly trust: Trust;
}

/** Finds an invitation in a text, from the end of its addresses. */
export const INVITATION_CODE = /\/[\w-]{22}\.(?:ca|[\w-]{43})\.[0-9a-f]{8}/;

export function formatInvitation({ addresses, code, trust }: Invitation): string {
  const body = `${addresses.join(',')}/${code}.${trust}`;
  return `${body}.${crc32Hex(body)}`;
}

/** A token with the way to its hub, which works any number of times: `<addresses>/<token>.<trust>`. */
export const formatAccessString = (addresses: readonly string[], token: string, trust: Trust): string =>
  `${addresses.join(',')}/${withTrust(token, trust)}`;

export interface AccessString extends Omit<Invitation, 'code'> {
  readonly token: string;
}

/** @returns `undefined` for anything else, such as an invitation */
export function parseAccessString(text: string): AccessString | undefined {
  const [hosts = '', rest = ''] = bare(text).split('/');
  const { token, trust } = splitTrust(rest);
  if (parseToken(token) === undefined || trust === undefined) return undefined;
  return { addresses: hosts.split(',').map((each) => requireAddress(each)), token, trust };
}

/** People also copy the command or the link, and mail programs break long lines. */
function bare(text: string): string {
  const line = text.trim().replace(/^["'`$ ]*ctx\s+join\s/, '');
  return line.replaceAll(/[\s"'`]+/g, '').replace(/^vscode(?:-insiders)?:\/\/ctx-hub\.ctx-hub\/join\?/, '');
}

/** @throws HubError `usage` for text that is not exactly an invitation; the message does not repeat it */
export function parseInvitation(text: string): Invitation {
  const line = text.length > MAX_INVITATION_LENGTH ? '' : bare(text);
  const [, hosts = '', code = '', trust = '', check] = INVITATION_PATTERN.exec(line) ?? [];
  if (check !== undefined && check === crc32Hex(line.slice(0, line.lastIndexOf('.')))) {
    return { addresses: hosts.split(',').map((each) => requireAddress(each)), code, trust };
  }
  throw new HubError(
    'usage',
    'This is not a complete invitation: a part is missing or was changed. Copy the whole line again, from the address of the hub to ' +
      'the last character. Nothing was sent.',
  );
}

function requireAddress(text: string): string {
  parseHubAddress(text);
  return text;
}

/** The token for the code. The hub stores only its digest. */
export function deriveInvitationToken(code: string, sha256Hex: (text: string) => string): Token {
  return {
    kind: 'inv',
    id: sha256Hex(`ctx-invitation-id.v1\n${code}`).slice(0, 16),
    secret: sha256Hex(`ctx-invitation-secret.v1\n${code}`),
  };
}
