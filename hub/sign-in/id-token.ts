/** The checks that apply to every ID token, whether it identifies a person or a CI job. */

import type { JWTPayload, JWTVerifyGetKey } from 'jose';
import { HubError } from '../../core/base/errors';
import type { PublicAddress } from '../../core/model/protocol/public-address';
import { CERTIFICATE_AUTHORITY } from '../../core/model/protocol/token';
import { quoteClaim, SignInError } from './sign-in-error';

export type Claims = Readonly<JWTPayload>;
export type VerifiedClaims = Claims & { readonly iss: string; readonly sub: string; readonly iat: number };

/** Only public-key algorithms: a desktop client's secret is known to everyone, so it can't prove anything. */
const ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'];

/** A CI job gets its token when it starts, and may have to build ctx before it can use the token. */
export const MAX_TOKEN_AGE_MS = 15 * 60_000;
const CLOCK_TOLERANCE_S = 60;

/** Matches `at+jwt` and `logout+jwt`, the types of access and logout tokens, which are signed with the same keys. */
const OTHER_TOKEN_TYPE = /(?:^|\/)(?:at|logout)\+jwt$/i;

const createMalformedError = (): SignInError =>
  new SignInError('malformed', 'This is not an ID token.', 'Check that the provider supports OpenID Connect.');

/** Reads a token's claims without verifying them, only to find out which issuer should have signed it. */
export async function readUnverifiedClaims(idToken: string): Promise<Claims> {
  const { decodeJwt } = await import('jose');
  try {
    const claims: Claims = decodeJwt(idToken);
    return claims;
  } catch {
    throw createMalformedError();
  }
}

function toSignInError(error: unknown, issuer: string, now: Date): HubError {
  if (error instanceof HubError) return error;
  const { code, claim, reason, payload } = Object(error) as Record<string, unknown>;
  const { iss } = Object(payload) as Claims;
  if (claim === 'iss') {
    const problem = `The ID token is from ${quoteClaim(iss)}, not from ${issuer}.`;
    return new SignInError('issuer', problem, "Ask the hub's operator to check the issuer.");
  }
  if (reason === 'check_failed') {
    const problem = `The ID token has expired or isn't valid yet. The hub's time is ${now.toISOString()}.`;
    return new SignInError('time', problem, "Try again. If it fails again, check the hub's clock.");
  }
  if (claim !== undefined || code === 'ERR_JWS_INVALID' || code === 'ERR_JWT_INVALID') return createMalformedError();
  const advice = 'If the provider has just changed its keys, try again in 10 seconds.';
  return new SignInError('signature', `The ID token is not signed with a key of ${issuer}.`, advice);
}

/**
 * Verifies the signature, issuer, expiry and age. The caller must check the audience.
 * @throws HubError
 */
export async function verifyIdToken(
  idToken: string,
  issuer: string,
  findKey: JWTVerifyGetKey,
  now: Date,
): Promise<VerifiedClaims> {
  const { jwtVerify } = await import('jose');
  const { payload, protectedHeader } = await jwtVerify(idToken, findKey, {
    issuer,
    algorithms: ALGORITHMS,
    requiredClaims: ['exp'],
    maxTokenAge: MAX_TOKEN_AGE_MS / 1_000,
    clockTolerance: CLOCK_TOLERANCE_S,
    currentDate: now,
  }).catch((error: unknown) => {
    throw toSignInError(error, issuer, now);
  });
  const { typ = 'JWT' }: { readonly typ?: unknown } = protectedHeader;
  // Only a logout token has an `events` claim.
  if (typeof typ !== 'string' || OTHER_TOKEN_TYPE.test(typ) || 'events' in payload) throw createMalformedError();
  if (typeof payload.sub !== 'string' || payload.sub === '') throw createMalformedError();
  return payload as VerifiedClaims;
}

/** Whether a client that verified `claimedAddress` must have reached this hub, and not one that relays its token. */
export function isOwnAddress(claimedAddress: PublicAddress | undefined, ownAddress: PublicAddress): boolean {
  if (claimedAddress?.trust !== ownAddress.trust) return false;
  // A pinned key identifies one hub. A certificate authority vouches for many, so the host names must match too.
  if (claimedAddress.trust !== CERTIFICATE_AUTHORITY) return true;
  return claimedAddress.addresses.every((host) => ownAddress.addresses.includes(host));
}
