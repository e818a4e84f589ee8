/**
 * Decides whether a person who has signed in with a company account may use the hub. The provider's ID token has
 * "claims", which are facts such as an email address or a list of groups. This checks them against OpenID Connect Core,
 * section 3.1.3.7, and against the claims that the operator requires.
 */

import { toProjectName } from '../../core/model/entry/entry';
import { isPersonName } from '../../core/model/protocol/roles';
import type { RequiredClaim, SsoConfig } from '../config/sso-config';
import { type Account, accountSchema } from '../state/records';
import type { Claims, VerifiedClaims } from './id-token';
import { quoteClaim, SignInError } from './sign-in-error';

function checkClientId({ aud, azp }: Claims, clientId: string): void {
  const [audience, ...otherAudiences] = [aud].flat();
  const isOnlyAudience = audience === clientId && otherAudiences.length === 0;
  // `azp` is the authorized party: the client that asked for the token.
  if (isOnlyAudience && (azp ?? clientId) === clientId) return;

  const wrongClient = azp === clientId ? aud : (azp ?? aud);
  const problem = `The ID token was issued to ${quoteClaim(wrongClient)}, not to the client ${clientId}.`;
  throw new SignInError(
    'audience',
    problem,
    "Sign in again. If that fails, ask an operator to check the hub's client ID.",
  );
}

/** Lists a claim's values as text. A claim may have one value or a list of them. Objects and null are left out. */
function listValues(claims: Claims, claim: string): readonly string[] {
  if (!Object.hasOwn(claims, claim)) return [];
  const values = [claims[claim]].flat().filter((item) => typeof item !== 'object');
  return values.map((item) => (typeof item === 'string' ? item : JSON.stringify(item)));
}

/** Whether a claim can be trusted. An email address must be verified, because some providers accept any address. */
const isVerified = (claims: Claims, claim: string): boolean => claim !== 'email' || claims['email_verified'] === true;

/** Shows a claim's values. Those that resemble a required one come first, because a long list is cut off. */
function describeClaim(claims: Claims, claim: string, alternatives: readonly RequiredClaim[]): string {
  if (!Object.hasOwn(claims, claim)) return `no "${claim}" claim`;
  const isSimilar = (item: string): boolean =>
    alternatives.some(({ value }) => item.toLowerCase().includes(value.toLowerCase()));
  const values = listValues(claims, claim).toSorted((a, b) => Number(isSimilar(b)) - Number(isSimilar(a)));
  return `${isVerified(claims, claim) ? '' : 'the unverified '}${claim}=${quoteClaim(values)}`;
}

/** @throws SignInError unless the token has at least one of the alternatives */
function checkRequiredClaim(claims: VerifiedClaims, alternatives: readonly RequiredClaim[]): void {
  const isMet = ({ claim, value }: RequiredClaim): boolean =>
    listValues(claims, claim).includes(value) && isVerified(claims, claim);
  if (alternatives.some(isMet)) return;

  // Tell the user what is required, what the account has, and whom to ask.
  const account = quoteClaim(claims['preferred_username'] ?? claims['email'] ?? claims.sub);
  const names = [...new Set(alternatives.map(({ claim }) => claim))];
  const required = alternatives.map(({ claim, value }) => `${claim}=${value}`).join(' or ');
  const actual = names.map((claim) => describeClaim(claims, claim, alternatives)).join(' and ');
  const problem = `The account ${account} doesn't have ${required}, which this hub requires. It has ${actual}.`;
  // Many providers leave a claim out if it would be empty, so a missing claim needn't be a mistake in the setup.
  const otherCause = names.some((claim) => Object.hasOwn(claims, claim))
    ? "If you should already have it, ask an operator to compare the hub's settings with these values."
    : `If no one can sign in, ask an operator to add "${names.join('" or "')}" to the provider's ID tokens.`;
  const advice = `Ask the provider's administrator for access, then sign in again. ${otherCause}`;
  throw new SignInError('claim', problem, advice, { claims: actual });
}

/**
 * @returns the account, if it may use the hub
 * @throws SignInError
 */
export function admitAccount(claims: VerifiedClaims, { requiredClaims }: SsoConfig, clientId: string): Account {
  checkClientId(claims, clientId);
  for (const alternatives of requiredClaims) checkRequiredClaim(claims, alternatives);
  const account = accountSchema.safeParse({ issuer: claims.iss, subject: claims.sub }).data;
  if (account !== undefined) return account;
  const problem = "The ID token's subject is not 1 to 255 printable ASCII characters.";
  throw new SignInError('malformed', problem, "Ask the provider's administrator to use another subject.");
}

/** The longest suggested name. It leaves room for a number, in case another user has the same name. */
const MAX_NAME_LENGTH = 56;

/** Suggests a name for a new user. The name is only a label. */
export function suggestUserName(claims: Claims): string {
  // A claim is usable if it has a letter or digit before any `@`.
  const isUsable = (claim: unknown): claim is string => typeof claim === 'string' && /^[^@]*[a-z0-9]/i.test(claim);
  const label = [claims['preferred_username'], claims['email'], claims['name']].find(isUsable);
  const name = toProjectName(label?.split('@')[0] ?? 'user').slice(0, MAX_NAME_LENGTH);
  return isPersonName(name) ? name : 'user';
}
