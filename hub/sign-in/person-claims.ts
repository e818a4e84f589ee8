/** Checks the claims in a person's ID token (OpenID Connect Core, section 3.1.3.7), and the hub's admission rule. */
import { toProjectName } from '../../core/entry/entry';
import { isPersonName } from '../../core/protocol/roles';
import type { RequiredClaim, SsoConfig } from '../config/sso-config';
import { type Account, accountSchema } from '../state/records';
import type { Claims, VerifiedClaims } from './id-token';
import { quoteClaim, SignInError } from './sign-in-error';

function checkClientId({ aud, azp }: Claims, clientId: string): void {
  const [audience, ...otherAudiences] = [aud].flat();
  if (audience === clientId && otherAudiences.length === 0 && (azp ?? clientId) === clientId) return;
  const problem = `The ID token was issued to ${quoteClaim(azp === clientId ? aud : (azp ?? aud))}, not to the client ${clientId}.`;
  throw new SignInError(
    'audience',
    problem,
    "Sign in again. If that fails, ask an operator to check the hub's client ID.",
  );
}

function checkRequiredClaim(claims: VerifiedClaims, { claim, value }: RequiredClaim): void {
  const accountLabel = `The account ${quoteClaim(claims['preferred_username'] ?? claims['email'] ?? claims.sub)}`;
  if (!Object.hasOwn(claims, claim)) {
    const advice = `Use your company account. If you did, ask an operator to add "${claim}" to the provider's ID tokens.`;
    throw new SignInError('claim', `${accountLabel} has no "${claim}" claim, which this hub requires.`, advice);
  }
  const hasValue = [claims[claim]]
    .flat()
    .some((item) => item === value || (typeof item !== 'object' && JSON.stringify(item) === value));
  // Anyone can enter any email address at some providers.
  if (hasValue && (claim !== 'email' || claims['email_verified'] === true)) return;
  const advice = "Ask the provider's administrator for access, then sign in again.";
  throw new SignInError('claim', `${accountLabel} doesn't have ${claim}=${value}, which this hub requires.`, advice);
}

/** @returns the account, if it may use the hub @throws SignInError */
export function admitAccount(claims: VerifiedClaims, { client, requiredClaims }: SsoConfig): Account {
  checkClientId(claims, client.client_id);
  for (const requiredClaim of requiredClaims) checkRequiredClaim(claims, requiredClaim);
  const account = accountSchema.safeParse({ issuer: claims.iss, subject: claims.sub }).data;
  if (account !== undefined) return account;
  const problem = "The ID token's subject is not 1 to 255 printable ASCII characters.";
  throw new SignInError('malformed', problem, "Ask the provider's administrator to use another subject.");
}

/** Leaves room for a number, in case another user has the same name. */
const MAX_NAME_LENGTH = 56;

/** Suggests a name for a new user. The name is only a label. */
export function suggestUserName(claims: Claims): string {
  const label = [claims['preferred_username'], claims['email'], claims['name']].find(
    (claim): claim is string => typeof claim === 'string' && /^[^@]*[a-z0-9]/i.test(claim),
  );
  const name = toProjectName(label?.split('@')[0] ?? 'user').slice(0, MAX_NAME_LENGTH);
  return isPersonName(name) ? name : 'user';
}
