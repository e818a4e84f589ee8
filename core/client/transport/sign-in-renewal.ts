/**
 * Keeps a machine signed in. The refresh token never leaves this machine and its provider: the hub gets only the new ID
 * token, together with the machine's own token.
 */

import { HubError, onHubError } from '../../base/errors';
import { shellQuote } from '../../base/shell-quote';
import { DAY_MS, formatUtcTime } from '../../base/units';
import { raceAbort } from '../../machine/deadline';
import { withLock } from '../../machine/files/file-lock';
import type { Env } from '../../machine/files/platform';
import { describeProviderError, discoverProvider } from '../../machine/openid-provider';
import { guardFromExit } from '../../machine/terminal/exit-guard';
import { isInvalidGrant, requestTokens } from '../../machine/token-request';
import { escapeLine } from '../../model/entry/untrusted-text';
import { formatPublicAddress } from '../../model/protocol/public-address';
import type { SignedInMachine } from '../../model/protocol/sign-in';
import {
  type JoinedHub,
  joinedHubsPath,
  readJoinedHubs,
  type SignInState,
  updateSavedHubs,
} from '../state/joined-hubs';
import type { HubSession } from './hub-session';

/** How long to wait after an attempt, so that an outage at the provider doesn't slow down every command. */
const RETRY_DELAY_MS = 60_000;
/** How often a session that stays open checks whether a renewal is due. */
const CHECK_INTERVAL_MS = 10 * 60_000;
const LOCK_TIMEOUT_MS = 30_000;

/** A project's connection or a joined hub. Both name the machine as their client. */
type Machine = Pick<JoinedHub, 'hub_id' | 'trust' | 'client'>;

async function findMachineHub(env: Env, { hub_id, trust, client }: Machine): Promise<JoinedHub | undefined> {
  return (await readJoinedHubs(env)).find(
    (hub) => hub.hub_id === hub_id && hub.trust === trust && hub.client === client,
  );
}

/**
 * Schedules the next renewal after a quarter of the sign-in's lifetime, or a day at most, so that most of the time is
 * left to ride out an outage.
 */
export function scheduleRenewal({ expires_at, time }: SignedInMachine): Pick<SignInState, 'expires_at' | 'renew_at'> {
  return { expires_at, renew_at: Date.now() + Math.min(DAY_MS, (Date.parse(expires_at) - Date.parse(time)) / 4) };
}

/**
 * Lets only one process renew at a time. Providers rotate refresh tokens, and may end the sign-in if they see one
 * twice.
 */
export function withRenewalLock<T>(env: Env, timeoutMs: number, work: () => Promise<T>): Promise<T> {
  return withLock(`${joinedHubsPath(env)}.renewal.lock`, { resourceName: 'renewing your sign-in', timeoutMs }, work);
}

async function refreshSignIn(
  hub: JoinedHub,
  state: SignInState,
  saveState: (change: Partial<SignInState>) => Promise<void>,
) {
  const [{ refreshTokenGrant }, { sendSignInRequest }, { SIGN_IN_PATH, signedInSchema }] = await Promise.all([
    import('openid-client'),
    import('./sign-in-request'),
    import('../../model/protocol/sign-in'),
  ]);
  // Use the provider that issued the refresh token, whatever the hub says now.
  const server = (await discoverProvider(state)).serverMetadata();
  const parameters = state.scope === undefined ? {} : { scope: state.scope };
  // The provider may accept the refresh token only once, so the new one must be saved.
  await guardFromExit(async () => {
    const { tokens } = await requestTokens(server, state, (provider) =>
      refreshTokenGrant(provider, state.refresh_token ?? '', parameters),
    ).catch(async (error: unknown) => {
      if (isInvalidGrant(error)) await saveState({ refresh_token: undefined });
      throw new HubError('forbidden', `The provider did not renew it (${describeProviderError(error)}).`, {
        cause: error,
      });
    });
    if (tokens.refresh_token !== undefined) await saveState({ refresh_token: tokens.refresh_token });
    if (tokens.id_token === undefined) {
      await saveState({ refresh_token: undefined });
      throw new HubError('forbidden', "The provider doesn't issue new ID tokens without a browser.");
    }
    const request = { path: SIGN_IN_PATH, body: { id_token: tokens.id_token }, token: hub.token };
    const { response } = await sendSignInRequest(hub, { ...request, responseSchema: signedInSchema });
    await saveState({ ...scheduleRenewal(response), retry_at: undefined, problem: undefined });
  });
}

/**
 * Renews the sign-in if that is due. A failure is saved for warnings, and for the error at the time of expiry.
 * @param hasExpired whether the hub has said that the sign-in expired
 */
async function renewIfDue(env: Env, machine: Machine, { hasExpired = false } = {}): Promise<void> {
  const isDue = (state: SignInState | undefined): state is SignInState =>
    state?.refresh_token !== undefined && (hasExpired || state.renew_at <= Date.now());
  const stateBeforeLock = (await findMachineHub(env, machine))?.sign_in;
  if (!isDue(stateBeforeLock)) return;

  await withRenewalLock(env, hasExpired ? LOCK_TIMEOUT_MS : 0, async () => {
    const hub = await findMachineHub(env, machine);
    const state = hub?.sign_in;
    if (hub === undefined || !isDue(state) || (state.retry_at ?? 0) > Date.now()) return;
    // Another process has renewed it in the meantime.
    if (state.expires_at !== stateBeforeLock.expires_at) return;

    const saveState = (change: Partial<SignInState>): Promise<void> =>
      updateSavedHubs(env, (hubs) =>
        hubs.map((savedHub) =>
          savedHub.token === hub.token
            ? { ...savedHub, sign_in: { ...(savedHub.sign_in ?? state), ...change } }
            : savedHub,
        ),
      );

    await saveState({ retry_at: Date.now() + RETRY_DELAY_MS });
    await refreshSignIn(hub, state, saveState).catch(onHubError(({ problem }) => saveState({ problem })));
  });
}

/** Describes the machine's last renewal if it failed, while there is still time to act. */
export async function findRenewalFailure(env: Env, machine: Machine): Promise<HubError | undefined> {
  const hub = await findMachineHub(env, machine).catch(onHubError(() => undefined));
  const { problem, expires_at = '' } = hub?.sign_in ?? {};
  if (hub === undefined || problem === undefined || Date.parse(expires_at) <= Date.now()) return undefined;
  const advice = `To sign in again, run: ctx join ${shellQuote(formatPublicAddress(hub))}`;
  const summary = `Your sign-in was not renewed, and ends on ${formatUtcTime(expires_at)}.`;
  return new HubError('forbidden', `${summary} ${escapeLine(problem)}`, { advice });
}

interface RenewalOptions {
  readonly env: Env;
  readonly signal?: AbortSignal | undefined;
  /** Called once per session for each result of {@link findRenewalFailure}. */
  readonly onRenewalFailed?: ((failure: HubError) => void) | undefined;
}

/**
 * Opens a session, and renews the machine's sign-in if it has expired. While the session is open, the sign-in is
 * renewed ahead of time. A renewal always runs to its end, because a rotated refresh token would be lost otherwise.
 * @throws HubError `sign_in_expired` if the user has to sign in again
 */
export async function openWithRenewal(
  { env, signal, onRenewalFailed }: RenewalOptions,
  machine: Machine,
  open: () => Promise<HubSession>,
): Promise<HubSession> {
  const renewAndReopen = async (expiredError: HubError): Promise<HubSession> => {
    const renewal = renewIfDue(env, machine, { hasExpired: true });
    await (signal === undefined ? renewal : raceAbort(signal, renewal)).catch((error: unknown) => {
      throw signal?.aborted === true ? expiredError : error;
    });
    const state = (await findMachineHub(env, machine))?.sign_in;
    if (state?.refresh_token !== undefined && state.problem === undefined) return open();
    const { code, problem, advice = '' } = expiredError;
    throw new HubError(code, `${problem} ${state?.problem ?? ''}`.trim(), { step: 'auth', advice });
  };

  const session = await open().catch(onHubError(renewAndReopen, 'sign_in_expired'));
  if ((await findMachineHub(env, machine).catch(onHubError(() => undefined)))?.sign_in === undefined) return session;

  let lastMessage: string | undefined;
  const renewAndWarn = async (): Promise<void> => {
    await renewIfDue(env, machine).catch(onHubError(() => undefined));
    const failure = onRenewalFailed && (await findRenewalFailure(env, machine));
    if (failure !== undefined && failure.message !== lastMessage) onRenewalFailed?.(failure);
    lastMessage = failure?.message;
  };
  const renewInBackground = (): void => void renewAndWarn();

  renewInBackground();
  const timer = setInterval(renewInBackground, CHECK_INTERVAL_MS).unref();
  void session.closed.then(() => clearInterval(timer));
  return session;
}
