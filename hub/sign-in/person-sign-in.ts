/** Enrolls or renews a person's machine, using an ID token from the company's OpenID provider. */

import { HubError, onHubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { sha256Hex } from '../../core/machine/files/sha256';
import { deriveNonce, formatPublicAddress, parsePublicAddress } from '../../core/model/protocol/public-address';
import { isPersonName } from '../../core/model/protocol/roles';
import type { SignedInMachine, SignInRequest, SignInSettings } from '../../core/model/protocol/sign-in';
import type { SsoConfig } from '../config/sso-config';
import type { Sender } from '../network/origin-guard';
import { withEnrolled, withRenewed } from '../state/identities';
import { createBrowserMachine } from './browser-link';
import { createChallenge, isRecentChallenge } from './challenge';
import { isOwnAddress, type VerifiedClaims, verifyIdToken } from './id-token';
import { admitAccount, suggestUserName } from './person-claims';
import { proposeIfEffective, type SignInContext } from './sign-in-context';
import { SignInError } from './sign-in-error';

export const SSO_OFF_ERROR = new HubError(
  'forbidden',
  'This hub has no single sign-on. Ask an operator for an invitation, or to start the hub with --sso-issuer.',
);

export const listClaimNames = ({ requiredClaims }: SsoConfig): readonly string[] => [
  ...new Set(requiredClaims.flat().map(({ claim }) => claim)),
];

/** Returns what a client needs to start signing in. Anyone may ask. */
export async function getSignInSettings(context: SignInContext, sso: SsoConfig | undefined): Promise<SignInSettings> {
  if (sso === undefined) return { time: context.now().toISOString() };
  const problem = await context.keys.checkAvailable(sso.client.issuer).then(
    () => undefined,
    onHubError(({ problem }) => problem),
  );
  const challenge = createChallenge(context.hubKey, context.now());
  const provider = {
    ...sso.client,
    redirect_uri: sso.redirectUri,
    scopes: sso.scopes,
    claims: listClaimNames(sso),
    challenge,
    problem,
  };
  return { time: context.now().toISOString(), provider };
}

/**
 * Checks that the token was requested recently, for this hub and for this machine.
 * @returns the nonce
 */
function checkNonce(context: SignInContext, claims: VerifiedClaims, enrollment: NonNullable<SignInRequest['enroll']>) {
  const { machine, address, challenge } = enrollment;
  const ownAddress = context.getAddress();
  if (!isOwnAddress(parsePublicAddress(address), ownAddress)) {
    const advice = `Run: ctx join ${shellQuote(formatPublicAddress(ownAddress))}`;
    throw new SignInError('audience', 'This sign-in was started for another hub or address.', advice);
  }
  const nonce = deriveNonce({ address, token_digest: machine.token_digest, challenge }, sha256Hex);
  if (claims['nonce'] !== nonce)
    throw new SignInError('nonce', 'The ID token was requested for another hub or machine.', 'Sign in again.');
  if (!isRecentChallenge(challenge, context.hubKey, context.now()))
    throw new SignInError('time', 'This sign-in did not start in the last 15 minutes.', 'Sign in again.');
  return nonce;
}

/** Microsoft Entra dates its tokens back by this much, to allow for slow clocks. */
const ENTRA_BACKDATING_MS = 5 * 60_000;
/** A token that is this old on arrival was probably backdated, allowing for a minute's difference between clocks. */
const BACKDATED_AGE_MS = ENTRA_BACKDATING_MS - 60_000;

/**
 * Returns when a sign-in expires. It counts from the token's time of issue, so sending a token again extends nothing.
 */
function computeExpiry(claims: VerifiedClaims, { maxAgeMs }: SsoConfig, now: Date): string {
  const issuedAtMs = claims.iat * 1_000;
  const ageMs = now.getTime() - issuedAtMs;
  const isBackdated = ageMs >= BACKDATED_AGE_MS;
  // Only Entra sends `tid`, its tenant ID.
  const lifetimeMs = maxAgeMs + (isBackdated && 'tid' in claims ? ENTRA_BACKDATING_MS : 0);
  if (!isBackdated || ageMs < lifetimeMs) return new Date(issuedAtMs + lifetimeMs).toISOString();
  const problem = `The ID token is dated ${Math.round(ageMs / 60_000)} minutes ago, so the sign-in would already have expired.`;
  throw new SignInError('time', problem, "Ask an operator to check the hub's clock, or to increase --sso-max-age.");
}

/**
 * Applies the hub's rules for who may sign in, for how long and how often.
 * @throws HubError
 */
async function admitToken(context: SignInContext, sso: SsoConfig, id_token: string, clientId: string) {
  const { keys } = context;
  const { issuer } = sso.client;
  const claims = await verifyIdToken(id_token, issuer, keys.createKeyFinder(issuer), context.now());
  const account = admitAccount(claims, sso, clientId);
  const expires_at = computeExpiry(claims, sso, context.now());
  const enforceRateLimit = (): void => {
    const retryAfterMs = context.consumeSignIn(account.subject);
    if (retryAfterMs > 0)
      throw new HubError('rate_limited', 'This account has signed in too often. Try again in a minute.', {
        retryAfterMs,
      });
  };
  return { claims, account, expires_at, enforceRateLimit };
}

/**
 * The caller must have checked the token's nonce.
 * @returns the new machine's ID
 * @throws HubError
 */
export async function enrollBrowser(
  context: SignInContext,
  sso: SsoConfig,
  { idToken, nonce, clientId }: Readonly<Record<'idToken' | 'nonce' | 'clientId', string>>,
  sender: Sender,
): Promise<string> {
  const { claims, account, expires_at, enforceRateLimit } = await admitToken(context, sso, idToken, clientId);
  await context.engine.catchUp();
  const machine = { ...createBrowserMachine(context.now()), expires_at };
  const command = { kind: 'enroll', account, preferredName: suggestUserName(claims), nonce, machine } as const;
  await proposeIfEffective(context, command, withEnrolled, enforceRateLimit);
  const { name, person } = requireMachine(context, machine.id);
  context.audit.note('sign_in', { by: person.name, machine: name, ...account, expires_at, ...sender });
  return machine.id;
}

function requireMachine({ engine }: SignInContext, id: string) {
  const machine = engine.clients.machine(id);
  if (machine === undefined) throw new SignInError('machine', 'This machine was just removed.', 'Sign in again.');
  return machine;
}

interface Caller {
  readonly sender: Sender;
  /** Returns the machine whose secret the request contains, even if its sign-in has expired. */
  readonly findMachineId: () => string | undefined;
}

/** @throws HubError if the person may not sign in */
export async function signInPerson(
  context: SignInContext,
  sso: SsoConfig,
  { id_token, enroll: enrollment }: SignInRequest,
  { sender, findMachineId }: Caller,
): Promise<SignedInMachine> {
  const { engine, audit } = context;
  const { claims, account, expires_at, enforceRateLimit } = await admitToken(
    context,
    sso,
    id_token,
    sso.client.client_id,
  );

  await engine.catchUp();
  const enrolledMachineId = findMachineId();
  let isChanged: boolean;
  if (enrolledMachineId !== undefined) {
    const command = { kind: 'renew', account, machineId: enrolledMachineId, expires_at } as const;
    isChanged = await proposeIfEffective(context, command, withRenewed, enforceRateLimit);
  } else if (enrollment === undefined) {
    throw new SignInError('machine', 'The hub does not know this machine. It may have been removed.', 'Sign in again.');
  } else {
    const nonce = checkNonce(context, claims, enrollment);
    const name = isPersonName(enrollment.machine.name) ? enrollment.machine.name : 'machine';
    const machine = { ...enrollment.machine, name, joined_at: context.now().toISOString(), expires_at };
    const command = { kind: 'enroll', account, preferredName: suggestUserName(claims), nonce, machine } as const;
    isChanged = await proposeIfEffective(context, command, withEnrolled, enforceRateLimit);
  }

  const machine = requireMachine(context, enrolledMachineId ?? enrollment?.machine.id ?? '');
  const { name: userName, role } = machine.person;
  const event = enrolledMachineId === undefined ? 'sign_in' : 'renew';
  if (isChanged) audit.note(event, { by: userName, machine: machine.name, ...account, expires_at, ...sender });
  return {
    hub: engine.hubId,
    cluster: engine.addresses(),
    machine_id: machine.id,
    client: `${userName}@${machine.name}`,
    role,
    expires_at: machine.expires_at ?? expires_at,
    time: context.now().toISOString(),
  };
}
