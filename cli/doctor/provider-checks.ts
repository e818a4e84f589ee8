/** The `ctx doctor` checks of an OpenID provider: the issuer, the clocks, the client ID and the redirect address. */

import * as openid from 'openid-client';
import { HubError } from '../../core/base/errors';
import { getScopeParameters } from '../../core/client/setup/browser-sign-in';
import { describeProviderError, discoverProvider, fetchFromProvider } from '../../core/machine/openid-provider';
import { isInvalidGrant, requestTokens } from '../../core/machine/token-request';
import type { ProviderSettings } from '../../core/model/protocol/sign-in';
import { sanitizeLine } from '../common/output';
import {
  type CheckResult,
  type CheckResults,
  errorResult,
  failedResult,
  okResult,
  skippedResult,
  warningResult,
} from './check-result';

/**
 * The largest accepted difference from the provider's clock. Both this machine and the hub reject ID tokens if their
 * clocks are much further off.
 */
const MAX_CLOCK_OFFSET_MS = 30_000;
/** A placeholder for the port chosen at sign-in. */
const SAMPLE_PORT = '49152';

/** @param hubOffsetMs how far the hub's clock is ahead of this machine's */
function checkClocks(providerDate: string | null, hubOffsetMs: number): CheckResult {
  const providerOffsetMs = Date.parse(providerDate ?? '') - Date.now();
  if (Number.isNaN(providerOffsetMs)) {
    const note = "the provider sends no Date header, so its clock wasn't checked";
    if (Math.abs(hubOffsetMs) <= MAX_CLOCK_OFFSET_MS) return skippedResult(`${note}; the hub's matches this machine's`);
    const difference = `${Math.round(Math.abs(hubOffsetMs) / 1_000)} s`;
    return warningResult(
      `the hub's clock and this machine's differ by ${difference}; ${note}`,
      'Sync both clocks with NTP.',
    );
  }

  const offsetsMs = { "the hub's": hubOffsetMs - providerOffsetMs, "this machine's": -providerOffsetMs };
  const [clockOwner, offsetMs = 0] =
    Object.entries(offsetsMs).find(([, ms]) => Math.abs(ms) > MAX_CLOCK_OFFSET_MS) ?? [];
  if (clockOwner === undefined) return okResult("both clocks match the provider's");

  const offsetText = `${Math.round(Math.abs(offsetMs) / 1_000)} s ${offsetMs > 0 ? 'ahead of' : 'behind'}`;
  return failedResult(`${clockOwner} clock is ${offsetText} the provider's`, 'Sync the clock with NTP.', 'config');
}

/**
 * Checks the client ID by redeeming a made-up code. A provider rejects an unknown client before it looks at the code.
 */
async function checkClientId(provider: openid.Configuration, settings: ProviderSettings, redirect_uri: string) {
  const { client_id } = settings;
  const parameters = { code: 'ctx-doctor', code_verifier: openid.randomPKCECodeVerifier(), redirect_uri };
  const rejection: unknown = await requestTokens(provider.serverMetadata(), settings, (client) =>
    openid.genericGrantRequest(client, 'authorization_code', parameters),
  ).catch((error: unknown) => error);
  const { error: code, status } = Object(rejection) as Record<string, unknown>;
  const reason = describeProviderError(rejection);
  if (code === 'invalid_client' || status === 401) {
    const advice =
      'Check --sso-client-id, and that the client is a native or public app. Google also needs --sso-desktop-secret.';
    return failedResult(`the provider rejects the client ${sanitizeLine(client_id)} (${reason})`, advice, 'config');
  }
  if (isInvalidGrant(rejection)) return okResult(`the provider knows the client ${sanitizeLine(client_id)}`);
  return skippedResult(`the provider neither accepts nor rejects the client without a sign-in (${reason})`);
}

/** Checks that the redirect address is registered. A provider sends errors to that address only if it is. */
function checkRedirect({ status, headers }: Response, settings: ProviderSettings, redirectUri: string): CheckResult {
  const location = headers.get('location') ?? '';
  const registeredUri = settings.redirect_uri;

  if (location.startsWith(`${redirectUri}?`)) {
    const parameters = new URL(location).searchParams;
    const code = parameters.get('error') ?? 'login_required';
    // The request forbids a sign-in page, so an error such as `login_required` means that it was otherwise fine.
    if (code.endsWith('_required')) return okResult(`the provider accepts ${registeredUri}`);
    const reason = sanitizeLine(`${code}: ${parameters.get('error_description') ?? ''}`);
    return failedResult(
      `the provider rejects the request (${reason})`,
      "Check the client's scopes and grant types.",
      'config',
    );
  }

  if (status < 400 && !/[/?&]error\b/.test(location))
    return skippedResult(`the provider checks ${registeredUri} only after a user has signed in`);
  const advice = `Register it for the client. If the provider needs a fixed port, set --sso-redirect-uri.`;
  return failedResult(`the provider rejects ${registeredUri} (HTTP ${status})`, advice, 'config');
}

/**
 * Warns if the provider is Gitea and the hub doesn't require `email_verified`. Gitea keeps issuing ID tokens to a
 * disabled user, but a deactivated user's tokens lack that claim.
 */
function checkDisabledUsers(provider: openid.Configuration, { claims }: ProviderSettings): CheckResults {
  const isGitea = provider.serverMetadata().token_endpoint?.endsWith('/login/oauth/access_token') === true;
  if (!isGitea || claims.includes('email_verified')) return {};
  const advice = 'Start the hub with --sso-require email_verified=true, and deactivate users who leave.';
  return { 'sso users': warningResult('Gitea keeps renewing the sign-in of disabled users', advice) };
}

async function probeProvider(settings: ProviderSettings, hubOffsetMs: number): Promise<CheckResults> {
  const provider = await discoverProvider(settings);
  const redirectUri = new URL(settings.redirect_uri);
  redirectUri.port ||= SAMPLE_PORT;
  const authorizationUrl = openid.buildAuthorizationUrl(provider, {
    ...getScopeParameters(provider, settings),
    redirect_uri: redirectUri.href,
    prompt: 'none',
    state: openid.randomState(),
    code_challenge: await openid.calculatePKCECodeChallenge(openid.randomPKCECodeVerifier()),
    code_challenge_method: 'S256',
  });

  const response = await fetchFromProvider(authorizationUrl.href);
  const clientResult = await checkClientId(provider, settings, redirectUri.href);

  return {
    'sso issuer':
      settings.problem === undefined
        ? okResult(sanitizeLine(settings.issuer))
        : failedResult(
            sanitizeLine(settings.problem),
            "Check the network and certificates on the hub's machine.",
            'unreachable',
          ),
    'sso clock': checkClocks(response.headers.get('date'), hubOffsetMs),
    'sso client': clientResult,
    'sso redirect':
      clientResult.status === 'failed'
        ? skippedResult('not tried')
        : checkRedirect(response, settings, redirectUri.href),
    ...checkDisabledUsers(provider, settings),
  };
}

export const checkProvider = (settings: ProviderSettings, hubOffsetMs: number): Promise<CheckResults> =>
  probeProvider(settings, hubOffsetMs).catch((error: unknown) => ({
    'sso issuer': errorResult(
      error instanceof HubError
        ? error
        : new HubError('unreachable', `The provider failed: ${describeProviderError(error)}.`),
    ),
  }));
