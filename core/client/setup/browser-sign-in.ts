/**
 * Joins a hub by signing in with the company's OpenID provider, using the authorization code flow with PKCE. The ID
 * token takes the place of an invitation, and the machine still generates its own secret.
 */

import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import * as openid from 'openid-client';
import { getErrorMessage, HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { shellQuote } from '../../base/shell-quote';
import { raceAbort, withTimeout } from '../../machine/deadline';
import type { Env } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { getMachineName } from '../../machine/machine-name';
import { mintToken } from '../../machine/mint-token';
import { describeProviderError, discoverProvider, isSecureUrl, selectScopes } from '../../machine/openid-provider';
import { requestTokens, type SecretMethod, SpentGrantError } from '../../machine/token-request';
import { getWaitMs } from '../../machine/wait-setting';
import { deriveNonce, formatPublicAddress, type PublicAddress } from '../../model/protocol/public-address';
import { type ProviderSettings, SIGN_IN_PATH, signedInSchema, type SignInSettings } from '../../model/protocol/sign-in';
import { CERTIFICATE_AUTHORITY, parseToken } from '../../model/protocol/token';
import { startReadMarks } from '../cache/read-marks';
import { type JoinedHub, type SavedHub, readJoinedHubs, type SignInState, updateSavedHubs } from '../state/joined-hubs';
import { filterUsableAddresses, openFirstReachable } from '../transport/address-failover';
import { withSession } from '../transport/hub-session';
import { scheduleRenewal, withRenewalLock } from '../transport/sign-in-renewal';
import { sendSignInRequest, SIGN_IN_RETRY_MS } from '../transport/sign-in-request';

/** Shorter than the time that the hub allows for a whole sign-in. */
const BROWSER_TIMEOUT_MS = 10 * 60_000;
const LOCK_TIMEOUT_MS = 60_000;
const OFFLINE_ADVICE =
  "Ask the provider's administrator to allow offline_access for your account. In Keycloak, that is a role.";

/** Receives the provider's redirect on a loopback address (RFC 8252, section 7.3), or from the user's clipboard. */
interface RedirectListener {
  /** The redirect address, with the port that is in use. */
  readonly uri: string;
  /** Resolves with the redirect address and the provider's parameters. */
  readonly redirect: Promise<URL>;
  /**
   * Takes an address that the user copied from the browser.
   * @returns false if it isn't from this sign-in
   */
  readonly acceptPasted: (text: string) => boolean;
  readonly close: () => void;
}

const PAGES = {
  received: ['You can close this tab', 'Go back to your terminal or editor, where ctx finishes signing you in.'],
  refused: ["You weren't signed in", 'Go back to your terminal or editor to see why.'],
  unknown: ['This sign-in is out of date', 'Use the newest address that ctx showed you, or start again.'],
} as const;

const formatPage = ([heading, text]: readonly [string, string]): string =>
  `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>ctx Hub</title>` +
  `<body style="font: 1.1rem system-ui; margin: 20vh 2rem; text-align: center"><p style="opacity: 0.7">ctx Hub</p>` +
  `<h1 style="font-size: 1.75rem">${heading}</h1><p>${text}</p>`;

/**
 * Starts the local server that receives the provider's redirect.
 * @param state identifies this sign-in. Any program or web page can send other requests to the port.
 */
async function listenForRedirect(registeredUri: string, state: string): Promise<RedirectListener> {
  const uri = new URL(registeredUri);
  const { promise: redirectPromise, resolve: onRedirect } = Promise.withResolvers<URL>();
  const acceptRedirect = (text: string): boolean => {
    // A pasted address may be wrapped over several lines, or have quotes or angle brackets around it.
    // The query is the text after `?`, up to the fragment or a closing quote or bracket.
    const query = /\?([^#"'<>]*)/.exec(text.replaceAll(/\s/g, ''))?.[1] ?? '';
    const parameters = new URLSearchParams(query);
    // The address of the sign-in page has the same state, and is likely to be on the clipboard.
    if (parameters.get('state') !== state || !(parameters.has('code') || parameters.has('error'))) return false;
    onRedirect(new URL(`?${parameters.toString()}`, uri));
    return true;
  };

  const server = http.createServer(({ url = '' }, response) => {
    const isAccepted = url.startsWith(`${uri.pathname}?`) && acceptRedirect(url);
    const resultPage = /[?&]error=/.test(url) ? PAGES.refused : PAGES.received;
    const page = isAccepted ? resultPage : PAGES.unknown;
    const headers = { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store', connection: 'close' };
    response.writeHead(isAccepted ? 200 : 400, headers).end(formatPage(page));
  });

  await once(server.listen(Number(uri.port), '127.0.0.1'), 'listening').catch((error: unknown) => {
    const problem = `Cannot listen at ${registeredUri} for the provider's response: ${getErrorMessage(error)}.`;
    throw new HubError('cannot_create', problem, { advice: 'Stop the program that uses the port, and try again.' });
  });
  uri.port = String((server.address() as AddressInfo).port);
  // A browser may keep a spare connection open, which must not keep this process alive.
  server.on('connection', (socket) => socket.unref());
  return { uri: uri.href, redirect: redirectPromise, acceptPasted: acceptRedirect, close: () => void server.close() };
}

export interface BrowserRequest extends Pick<RedirectListener, 'acceptPasted'> {
  /** The provider's sign-in page. */
  readonly url: string;
  readonly redirectUri: string;
  /** Aborted once the provider has responded, or the sign-in has failed. */
  readonly signal: AbortSignal;
}

interface SignInOptions {
  readonly env: Env;
  readonly signal?: AbortSignal | undefined;
  /**
   * Opens the page, and lets the user paste the address that it leads to. A rejection ends the sign-in. It may be
   * called twice.
   */
  readonly showBrowser: (request: BrowserRequest) => Promise<void>;
}

/** @throws HubError if people can't sign in to the hub now */
export function requireProvider({ provider }: SignInSettings): ProviderSettings {
  if (provider === undefined)
    throw new HubError('forbidden', 'This hub has no single sign-on. Ask an operator for an invitation.');
  if (provider.problem === undefined) return provider;
  throw new HubError('unreachable', provider.problem, {
    advice: 'Try again later, or ask an operator to run: ctx doctor',
  });
}

type ScopeParameters = Readonly<Record<string, string> & { scope: string }>;

/** Returns the parameters that ask for a refresh token, and for the claims that the hub needs. */
export function getScopeParameters(provider: openid.Configuration, settings: ProviderSettings): ScopeParameters {
  const scope = selectScopes(provider, ['offline_access', ...settings.claims], settings.scopes);
  // OpenID Connect Core, section 11, requires consent for `offline_access`. Entra asks for it only when it is needed,
  // and blocks users who may not consent.
  const isEntra = new URL(settings.issuer).hostname.startsWith('login.microsoftonline.');
  if (scope.includes('offline_access')) return isEntra ? { scope } : { scope, prompt: 'consent' };
  return settings.issuer === 'https://accounts.google.com'
    ? { scope, access_type: 'offline', prompt: 'consent' }
    : { scope };
}

/**
 * Returns the scope to request when renewing: the granted scopes, which a request may not exceed, plus `openid` and
 * `offline_access`. Okta and Entra renew the ID token only if the request names `openid`, and Entra doesn't list
 * `offline_access` as granted.
 */
function getRenewalScope(requestedScope: string, grantedScope = requestedScope): string {
  const essentialScopes = requestedScope.split(' ').filter((scope) => ['openid', 'offline_access'].includes(scope));
  return [...new Set([...essentialScopes, ...grantedScope.split(' ')])].join(' ');
}

interface ProviderTokens extends Pick<SignInState, 'refresh_token' | 'scope' | 'secret_method'> {
  readonly id_token: string | undefined;
}

/**
 * Runs the sign-in in the browser, and exchanges its code for tokens.
 * @param retryMethod how to send the client secret. Set if this repeats a sign-in whose code was used up by trying the
 * other method.
 */
async function requestProviderTokens(
  settings: ProviderSettings,
  { address, nonce }: { readonly address: string; readonly nonce: string },
  { signal, showBrowser }: Omit<SignInOptions, 'env'>,
  retryMethod?: SecretMethod,
): Promise<ProviderTokens> {
  const provider = await discoverProvider(settings);
  if (!isSecureUrl(provider.serverMetadata().authorization_endpoint ?? ''))
    throw new HubError('config', `The sign-in page of ${settings.issuer} does not use HTTPS, so ctx won't open it.`);

  const state = openid.randomState();
  const verifier = openid.randomPKCECodeVerifier();
  const pkce = { code_challenge: await openid.calculatePKCECodeChallenge(verifier), code_challenge_method: 'S256' };
  const {
    uri: redirectUri,
    redirect: redirectPromise,
    acceptPasted,
    close,
  } = await listenForRedirect(settings.redirect_uri, state);
  const parameters = { ...getScopeParameters(provider, settings), ...pkce, redirect_uri: redirectUri, state, nonce };

  const browserController = new AbortController();
  const advice = `Try again. To check the hub's sign-in settings, run: ctx doctor --hub ${shellQuote(address)}`;
  const createTimeoutError = (): HubError =>
    new HubError('timeout', 'The sign-in took more than 10 minutes.', { advice });
  const redirectUrl = await withTimeout(BROWSER_TIMEOUT_MS, createTimeoutError, signal, (timeoutSignal) => {
    const url = openid.buildAuthorizationUrl(provider, parameters).href;
    const browserTask = showBrowser({ url, redirectUri, acceptPasted, signal: browserController.signal });
    return raceAbort(timeoutSignal, Promise.race([redirectPromise, browserTask.then(() => redirectPromise)]));
  }).finally(() => {
    browserController.abort();
    close();
  });

  const checks = { pkceCodeVerifier: verifier, expectedState: state, expectedNonce: nonce };
  try {
    const { tokens, method } = await requestTokens(
      provider.serverMetadata(),
      { ...settings, secret_method: retryMethod },
      (client) => openid.authorizationCodeGrant(client, redirectUrl, checks),
    );
    const { id_token, refresh_token } = tokens;
    return { id_token, refresh_token, scope: getRenewalScope(parameters.scope, tokens.scope), secret_method: method };
  } catch (error) {
    if (error instanceof SpentGrantError && retryMethod === undefined)
      return requestProviderTokens(settings, { address, nonce }, { signal, showBrowser }, error.method);
    const reason = describeProviderError(error);
    const problem = `The sign-in at ${settings.issuer} failed: ${reason}.`;
    throw new HubError('forbidden', problem, {
      advice: /offline/i.test(reason) ? OFFLINE_ADVICE : advice,
      cause: error,
    });
  }
}

/**
 * Whether a saved hub is the one at this address. A pinned key is proof enough. A certificate authority vouches for
 * many hubs, so there the addresses must be the saved ones too.
 */
const isSameHub = (savedHub: SavedHub, { trust, addresses }: PublicAddress): boolean =>
  savedHub.trust === trust &&
  (trust !== CERTIFICATE_AUTHORITY || addresses.every((address) => savedHub.addresses.includes(address)));

/**
 * Signs in. A machine that has joined the hub before keeps its name and its projects' tokens.
 * @throws HubError
 */
export async function signInWithBrowser(
  hub: PublicAddress,
  settings: SignInSettings,
  options: SignInOptions,
): Promise<JoinedHub> {
  const { env, signal } = options;
  const provider = requireProvider(settings);
  const previousToken = (await readJoinedHubs(env)).findLast((joinedHub) => isSameHub(joinedHub, hub))?.token;
  const newToken = mintToken('mac');
  const machine = { id: newToken.id, name: getMachineName(), token_digest: newToken.digest };
  const enrollment = { machine, address: formatPublicAddress(hub), challenge: provider.challenge };
  const nonce = deriveNonce({ ...enrollment, token_digest: machine.token_digest }, sha256Hex);

  const { id_token, ...renewal } = await requestProviderTokens(
    provider,
    { address: enrollment.address, nonce },
    options,
  );

  const request = { path: SIGN_IN_PATH, body: { id_token, enroll: enrollment }, token: previousToken, signal };
  const { response } = await sendSignInRequest(hub, {
    ...request,
    responseSchema: signedInSchema,
    retryMs: SIGN_IN_RETRY_MS,
  });

  const isRenewed = previousToken !== undefined && parseToken(previousToken)?.id === response.machine_id;
  const { issuer, client_id, client_secret } = provider;
  const joinedHub: JoinedHub = {
    invitation: '',
    hub_id: response.hub,
    addresses: [...new Set([...hub.addresses, ...filterUsableAddresses(response.cluster)])],
    trust: hub.trust,
    client: response.client,
    token: isRenewed ? previousToken : newToken.text(),
    sign_in: { issuer, client_id, client_secret, ...renewal, ...scheduleRenewal(response) },
  };

  await withRenewalLock(env, LOCK_TIMEOUT_MS, () =>
    updateSavedHubs(env, (hubs) => [...hubs.filter((savedHub) => !isSameHub(savedHub, hub)), joinedHub]),
  );
  if (previousToken === undefined) {
    // The sign-in has succeeded either way. Without a read mark, the first feed estimates one.
    const sessionPromise = openFirstReachable(
      joinedHub.addresses,
      joinedHub,
      getWaitMs(env, REQUEST_TIMEOUT_MS),
      signal,
    );
    await withSession(sessionPromise, ({ hello }) => startReadMarks(env, hello)).catch(onHubError(() => undefined));
  }
  return joinedHub;
}
