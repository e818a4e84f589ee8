/**
 * Formats and parses invitations: `<addresses>/<code>.<trust>.<check>` (docs/reference/protocol/wire.md#joining). An
 * invitation contains the hub's addresses, a way to verify its identity, and a single-use code.
 */

import { HubError } from '../../base/errors';
import { LINK_SECRET } from './browser-sign-in';
import { parseHubAddress } from './hub-address';
import { extractJoinText, INVITATION_PATTERN, MAX_INVITATION_LENGTH } from './invitation-link';
import { crc32Hex, parseToken, splitTrust, type Token, type Trust, withTrust } from './token';

export interface Invitation {
  /** The hub's addresses, in order of preference. */
  readonly addresses: readonly string[];
  /** 16 random bytes as base64url. */
  readonly code: string;
  readonly trust: Trust;
}

/** Matches the part of an invitation that follows its addresses. */
export const INVITATION_CODE = /\/[\w-]{22}\.(?:ca|[\w-]{43})\.[0-9a-f]{8}/;

export function formatInvitation({ addresses, code, trust }: Invitation): string {
  const body = `${addresses.join(',')}/${code}.${trust}`;
  return `${body}.${crc32Hex(body)}`;
}

/** Formats a reusable token together with its hub's addresses: `<addresses>/<token>.<trust>`. */
export const formatAccessString = (addresses: readonly string[], token: string, trust: Trust): string =>
  `${addresses.join(',')}/${withTrust(token, trust)}`;

export interface AccessString extends Omit<Invitation, 'code'> {
  readonly token: string;
}

/**
 * Parses an access string.
 * @returns `undefined` for any other text, including an invitation
 */
export function parseAccessString(text: string): AccessString | undefined {
  const [addressList = '', tokenWithTrust = ''] = extractJoinText(text).split('/');
  const { token, trust } = splitTrust(tokenWithTrust);
  if (parseToken(token) === undefined || trust === undefined) return undefined;
  return { addresses: addressList.split(',').map((address) => requireAddress(address)), token, trust };
}

/** @throws HubError `usage` if the text has a sign-in link's secret */
export function rejectBrowserLink(text: string): void {
  if (!LINK_SECRET.test(text)) return;
  const advice = 'Open it in a browser. To use ctx, ask for an invitation without --browser. Nothing was sent.';
  throw new HubError('usage', 'This link only signs in to the web UI.', { advice });
}

/**
 * Parses an invitation.
 * @throws HubError `usage` if it is invalid; the message never echoes the input
 */
export function parseInvitation(text: string): Invitation {
  rejectBrowserLink(text);
  const invitation = text.length > MAX_INVITATION_LENGTH ? '' : extractJoinText(text);
  const [, addressList = '', code = '', trust = '', checksum] = INVITATION_PATTERN.exec(invitation) ?? [];
  if (checksum !== undefined && checksum === crc32Hex(invitation.slice(0, invitation.lastIndexOf('.')))) {
    return { addresses: addressList.split(',').map((address) => requireAddress(address)), code, trust };
  }
  throw new HubError(
    'usage',
    'This is not a complete invitation: part of it is missing or was changed. Nothing was sent. ' +
      'Copy the whole invitation, starting with the hub address, and try again.',
  );
}

function requireAddress(text: string): string {
  parseHubAddress(text);
  return text;
}

/** Derives the token for an invitation code. The hub stores only the token's digest. */
export function deriveInvitationToken(code: string, sha256Hex: (text: string) => string): Token {
  return {
    kind: 'inv',
    id: sha256Hex(`ctx-invitation-id.v1\n${code}`).slice(0, 16),
    secret: sha256Hex(`ctx-invitation-secret.v1\n${code}`),
  };
}
