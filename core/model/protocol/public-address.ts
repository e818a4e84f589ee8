/**
 * Formats and parses a hub's public address: `<addresses>/<trust>` (docs/reference/protocol/wire.md#sign-in). The
 * address isn't a secret. It tells a client where the hub is, and how to verify it.
 */

import { HubError } from '../../base/errors';
import { parseHubAddress } from './hub-address';
import { extractJoinText } from './invitation-link';
import { isTrust, type Trust } from './token';

export interface PublicAddress {
  /** The hub's addresses, in order of preference. */
  readonly addresses: readonly string[];
  readonly trust: Trust;
}

export const formatPublicAddress = ({ addresses, trust }: PublicAddress): string => `${addresses.join(',')}/${trust}`;

/**
 * Parses an address, or a command or link that contains one.
 * @returns undefined for any other text, such as an invitation
 * @throws HubError `usage` if a host or port is invalid
 */
export function parsePublicAddress(text: string): PublicAddress | undefined {
  const [addressList = '', trust = '', ...rest] = extractJoinText(text).split('/');
  if (rest.length > 0 || !isTrust(trust)) return undefined;
  return { addresses: addressList.split(',').map((host) => parseHubAddress(host).text), trust };
}

/** @param sourceLabel where the text came from, such as `--hub` */
export function requirePublicAddress(text: string, sourceLabel: string): PublicAddress {
  const address = parsePublicAddress(text);
  if (address !== undefined) return address;
  // The text isn't quoted, because it may be a token that was pasted in the wrong place.
  const advice = 'Use the whole line that "ctx hub address" prints, including the part after the slash.';
  throw new HubError('usage', `${sourceLabel} is not a hub's public address.`, { advice });
}

/** A CI job requests an ID token for this prefix followed by the hub's public address. */
export const AUDIENCE_PREFIX = 'ctx-hub:';

/** What a sign-in's nonce is derived from. */
export interface NonceInput {
  /** The public address that the client verified, so that another hub can't relay the ID token. */
  readonly address: string;
  /** The digest of the new machine's secret, so that no other machine can use the ID token. */
  readonly token_digest: string;
  /** The hub's recent challenge, so that the hub can forget a used nonce once the challenge is too old. */
  readonly challenge: string;
}

export const deriveNonce = (input: NonceInput, sha256Hex: (text: string) => string): string =>
  sha256Hex(['ctx-sign-in.v1', input.address, input.token_digest, input.challenge].join('\n')).slice(0, 40);
