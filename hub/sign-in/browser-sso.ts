/**
 * Single sign-on for the web UI: the authorization code flow, with PKCE and a nonce. The browser keeps the attempt in a
 * cookie, and every secret is derived from that with a key that all nodes share. So any node can finish a sign-in, and
 * starting one stores nothing on the hub.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { HubError } from '../../core/base/errors';
import { describeProviderError, isSecureUrl, selectScopes } from '../../core/machine/openid-provider';
import type { SsoConfig } from '../config/sso-config';
import { SIGN_IN_WINDOW_MS } from '../state/identities';
import { enrollBrowser, listClaimNames } from './person-sign-in';
import type { SignInContext } from './sign-in-context';
import { SignInError } from './sign-in-error';

/** @param page where the user goes afterward, which the provider never sees */
export const createAttempt = (page: string, now: Date): string =>
  [now.getTime(), randomBytes(16).toString('base64url'), Buffer.from(page).toString('base64url')].join('.');

export function parseAttempt(attempt: string): { readonly startedAtMs: number; readonly page: string } {
  const [time, , page = ''] = attempt.split('.');
  return { startedAtMs: Number(time), page: Buffer.from(page, 'base64url').toString() };
}

export class BrowserSso {
  constructor(
    private readonly context: SignInContext,
    private readonly config: SsoConfig,
    readonly redirectUri: string,
    private readonly getSigningKey: () => string,
  ) {}

  /** Returns the address of the provider's sign-in page. @throws HubError */
  async start(attempt: string): Promise<string> {
    const { context, config } = this;
    const { issuer } = config.client;
    const openid = await import('openid-client');
    const provider = await context.keys.getProvider(issuer);
    const parameters = {
      redirect_uri: this.redirectUri,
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

  /** Checks that the provider's response belongs to this browser's attempt. @throws SignInError */
  private checkAttempt(attempt: string, query: URLSearchParams): void {
    const actual = Buffer.from(query.get('state') ?? '');
    const expected = Buffer.from(this.derive('state', attempt));
    if (actual.length !== expected.length || !timingSafeEqual(actual, expected)) {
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

  /** @param query the provider's response @returns the new machine's ID @throws HubError */
  async finish(attempt: string, query: URLSearchParams, remoteAddress: string): Promise<string> {
    this.checkAttempt(attempt, query);
    const { context, config } = this;
    const { issuer } = config.client;
    const openid = await import('openid-client');
    const provider = await context.keys.getProvider(issuer);
    const nonce = this.derive('nonce', attempt);
    const { id_token = '' } = await openid
      .authorizationCodeGrant(provider, new URL(`?${query.toString()}`, this.redirectUri), {
        pkceCodeVerifier: this.derive('verifier', attempt),
        expectedState: this.derive('state', attempt),
        expectedNonce: nonce,
      })
      .catch((error: unknown) => {
        // The provider's text may quote the code, so it goes in the part that isn't logged.
        const advice = `Reason: ${describeProviderError(error)}. Try again, or ask the hub's operator for help.`;
        throw new SignInError('provider', `The sign-in at ${issuer} failed.`, advice);
      });
    return enrollBrowser(context, config, { idToken: id_token, nonce }, remoteAddress);
  }

  private derive(purpose: 'state' | 'nonce' | 'verifier', attempt: string): string {
    return createHmac('sha256', this.getSigningKey())
      .update(`ctx-browser-${purpose}.v1\n${attempt}`)
      .digest('base64url');
  }
}
