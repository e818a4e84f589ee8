/**
 * Single sign-on for the web UI: the authorization code flow, with PKCE and a nonce. The browser keeps the attempt in a
 * cookie, and every secret is derived from that with a key that all nodes share. So any node can finish a sign-in, and
 * starting one stores nothing on the hub.
 */

import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { ServerMetadata } from 'openid-client';
import { HubError } from '../../core/base/errors';
import { describeProviderError, isSecureUrl, selectScopes } from '../../core/machine/openid-provider';
import {
  configureClient,
  parseSecretMethod,
  requestTokens,
  type SecretMethod,
  SpentGrantError,
} from '../../core/machine/token-request';
import type { SsoConfig, WebClient } from '../config/sso-config';
import type { Sender } from '../network/origin-guard';
import { SIGN_IN_WINDOW_MS } from '../state/identities';
import { enrollBrowser, listClaimNames } from './person-sign-in';
import type { SignInContext } from './sign-in-context';
import { SignInError } from './sign-in-error';

/**
 * Creates an attempt: `<time>.<random>.<page>`, optionally followed by `.<method>`.
 * @param page where the user goes afterward, which the provider never sees
 * @param method how to send the client's secret. Set for a second attempt, if the provider refused the other way.
 */
export function createAttempt(page: string, now: Date, method?: SecretMethod): string {
  const parts = [now.getTime(), randomBytes(16).toString('base64url'), Buffer.from(page).toString('base64url')];
  if (method !== undefined) parts.push(method);
  return parts.join('.');
}

interface Attempt {
  readonly startedAtMs: number;
  readonly page: string;
  readonly method: SecretMethod | undefined;
}

export function parseAttempt(attempt: string): Attempt {
  const [time, , page = '', method] = attempt.split('.');
  return {
    startedAtMs: Number(time),
    page: Buffer.from(page, 'base64url').toString(),
    method: parseSecretMethod(method),
  };
}

export class BrowserSso {
  /** How the provider last accepted the client's secret. */
  private lastMethod: SecretMethod | undefined;

  constructor(
    private readonly context: SignInContext,
    private readonly config: SsoConfig,
    readonly web: WebClient,
    private readonly getSigningKey: () => string,
  ) {}

  /**
   * Returns the address of the provider's sign-in page.
   * @throws HubError
   */
  async start(attempt: string): Promise<string> {
    const { config } = this;
    const { issuer } = config.client;
    const openid = await import('openid-client');
    const provider = await configureClient(await this.getServer(), { client_id: this.web.clientId });

    const parameters = {
      redirect_uri: this.web.redirectUri,
      scope: selectScopes(provider, listClaimNames(config), config.scopes),
      state: this.derive('state', attempt),
      nonce: this.derive('nonce', attempt),
      code_challenge: await openid.calculatePKCECodeChallenge(this.derive('verifier', attempt)),
      code_challenge_method: 'S256',
    };

    try {
      const { href } = openid.buildAuthorizationUrl(provider, parameters);
      if (!isSecureUrl(href)) throw new Error('it does not use HTTPS');
      return href;
    } catch (error) {
      throw new HubError('config', `Cannot open the sign-in page of ${issuer}: ${describeProviderError(error)}.`);
    }
  }

  isResponseTo(attempt: string, query: URLSearchParams): boolean {
    const actual = Buffer.from(query.get('state') ?? '');
    const expected = Buffer.from(this.derive('state', attempt));
    return actual.length === expected.length && timingSafeEqual(actual, expected);
  }

  /**
   * Checks that the provider's response belongs to this browser's attempt.
   * @throws SignInError
   */
  private checkAttempt(attempt: string, query: URLSearchParams): void {
    if (!this.isResponseTo(attempt, query)) {
      const problem = "This sign-in is out of date, or wasn't started in this browser.";
      throw new SignInError('state', problem, 'Make sure that cookies are allowed, and sign in again.');
    }
    if (this.context.now().getTime() - parseAttempt(attempt).startedAtMs > SIGN_IN_WINDOW_MS)
      throw new SignInError(
        'time',
        `This sign-in took more than ${SIGN_IN_WINDOW_MS / 60_000} minutes.`,
        'Sign in again.',
      );
  }

  /**
   * Exchanges the provider's code for an ID token, and enrolls the browser.
   * @param query the provider's response
   * @returns the new machine's ID, or the method for another attempt
   * @throws HubError
   */
  async finish(
    attempt: string,
    query: URLSearchParams,
    sender: Sender,
  ): Promise<{ readonly machineId: string } | { readonly retryWith: SecretMethod }> {
    this.checkAttempt(attempt, query);
    const { context, config } = this;
    const openid = await import('openid-client');
    const server = await this.getServer();

    const { clientId, secret, redirectUri } = this.web;
    const { method } = parseAttempt(attempt);
    const client = { client_id: clientId, client_secret: secret, secret_method: method ?? this.lastMethod };
    const nonce = this.derive('nonce', attempt);
    const checks = {
      pkceCodeVerifier: this.derive('verifier', attempt),
      expectedState: this.derive('state', attempt),
      expectedNonce: nonce,
    };

    let idToken: string;
    try {
      const result = await requestTokens(server, client, (provider) =>
        openid.authorizationCodeGrant(provider, new URL(`?${query.toString()}`, redirectUri), checks),
      );
      this.lastMethod = result.method;
      idToken = result.tokens.id_token ?? '';
    } catch (error) {
      // If the provider refused the way that the secret was sent, and the code is used up, start over once the other
      // way.
      if (!(error instanceof SpentGrantError)) throw this.describeFailure(error);
      if (method !== undefined) throw this.describeFailure(error.cause);
      return { retryWith: error.method };
    }
    return { machineId: await enrollBrowser(context, config, { idToken, nonce, clientId }, sender) };
  }

  private describeFailure(error: unknown): SignInError {
    const { issuer } = this.config.client;
    const { error: code, status } = Object(error) as Record<string, unknown>;
    // An error in the callback's query has no status. The provider's text isn't shown, because it may quote the secret.
    if (status === 401 || (status !== undefined && code === 'invalid_client')) {
      const problem = `The provider at ${issuer} rejects the client ${this.web.clientId} (invalid_client).`;
      const advice =
        "Ask the hub's operator to check --sso-web-client-id, and the secret in --sso-web-secret-file, which may have expired.";
      return new SignInError('provider', problem, advice);
    }
    // The provider's text may quote the code, so it goes in the part that isn't logged.
    const advice = `Reason: ${describeProviderError(error)}. Try again, or ask the hub's operator for help.`;
    return new SignInError('provider', `The sign-in at ${issuer} failed.`, advice);
  }

  /** @throws HubError */
  private async getServer(): Promise<ServerMetadata> {
    const { issuer, client_id } = this.config.client;
    const { clientId } = this.web;
    const server = (await this.context.keys.getProvider(issuer)).serverMetadata();
    // With pairwise subjects, each user would have an account for each client, and removing one would leave the other.
    if (clientId !== client_id && String(server.subject_types_supported) === 'pairwise') {
      throw new HubError('config', `The provider at ${issuer} gives a user a different ID in each client.`, {
        advice: `Ask the hub's operator to remove --sso-web-client-id, and to add the web UI's redirect address and secret to the client ${client_id}.`,
      });
    }
    return server;
  }

  private derive(purpose: 'state' | 'nonce' | 'verifier', attempt: string): string {
    return createHmac('sha256', this.getSigningKey())
      .update(`ctx-browser-${purpose}.v1\n${attempt}`)
      .digest('base64url');
  }
}
