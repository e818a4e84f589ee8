/** The `ctx doctor` checks for single sign-on: the hub's provider, and the renewal of this machine's sign-in. */

import { HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { shellQuote } from '../../core/base/shell-quote';
import { formatUtcTime } from '../../core/base/units';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { fetchSignInSettings } from '../../core/client/transport/sign-in-request';
import { asHubError } from '../../core/machine/files/file-errors';
import { formatPublicAddress, type PublicAddress } from '../../core/model/protocol/public-address';
import { sanitizeLine } from '../common/output';
import { type CheckResults, errorResult, okResult, skippedResult, warningResult } from './check-result';

async function checkRenewal(hub: PublicAddress, { env }: ProgramIo): Promise<CheckResults> {
  const joinedHubs = await readJoinedHubs(env).catch(onHubError(() => []));
  const { sign_in: state } =
    joinedHubs.find(({ trust, addresses }) => trust === hub.trust && addresses.includes(hub.addresses[0] ?? '')) ?? {};
  if (state === undefined) return {};

  const expiryText = `your sign-in ${Date.parse(state.expires_at) > Date.now() ? 'lasts until' : 'expired on'} ${formatUtcTime(state.expires_at)}`;
  const problem =
    state.problem ?? (state.refresh_token === undefined ? 'The provider issued no refresh token.' : undefined);
  if (problem === undefined) return { 'sso renewal': okResult(`${expiryText}, and renews itself`) };

  const command = `ctx join ${shellQuote(formatPublicAddress(hub))}`;
  const advice =
    state.refresh_token === undefined
      ? `Sign in again: ${command}`
      : `ctx keeps trying. If the problem persists, sign in again: ${command}`;
  return { 'sso renewal': warningResult(`${expiryText}. ${sanitizeLine(problem)}`, advice) };
}

/**
 * Fetches the sign-in settings from the address that responds first. All are tried concurrently, so that their timeouts
 * overlap.
 */
function fetchFromAnyAddress({ addresses, trust }: PublicAddress, signal: AbortSignal) {
  const attemptController = new AbortController();
  const attemptSignal = AbortSignal.any([signal, attemptController.signal]);
  return Promise.any(addresses.map((address) => fetchSignInSettings({ addresses: [address], trust }, attemptSignal)))
    .catch((error: unknown) => asHubError((error as AggregateError).errors[0]))
    .finally(() => attemptController.abort());
}

/** @param isRequested whether the user named the hub. Otherwise, a hub without single sign-on gets no results. */
export async function checkSignIn(hub: PublicAddress, isRequested: boolean, io: ProgramIo): Promise<CheckResults> {
  const settings = await fetchFromAnyAddress(hub, io.signal);
  if (settings instanceof HubError) return isRequested ? { 'sso issuer': errorResult(settings) } : {};
  if (settings.provider === undefined)
    return isRequested ? { 'sso issuer': skippedResult('this hub has no single sign-on') } : {};
  const hubOffsetMs = Date.parse(settings.time) - Date.now();
  // Loaded on demand, because most hubs don't need the OpenID library.
  const { checkProvider } = await import('./provider-checks');
  return { ...(await checkProvider(settings.provider, hubOffsetMs)), ...(await checkRenewal(hub, io)) };
}
