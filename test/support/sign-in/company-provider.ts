/** A company's OpenID provider on loopback: the real `oidc-provider`, with a sign-in form that asks only for a name. */

import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import type { SecretMethod } from '../../../core/machine/token-request';
import { DEFAULT_REDIRECT_URI } from '../../../core/model/protocol/sign-in';
import { CLIENT_ID, SSO_FLAGS } from './claims';

type Exchange = readonly [http.IncomingMessage, http.ServerResponse];

interface Context {
  readonly path: string;
  readonly headers: http.IncomingHttpHeaders;
  status: number;
  body: unknown;
}

/** The part of the package that this file uses. The package has no types. */
interface Provider {
  callback: () => (...exchange: Exchange) => Promise<void>;
  on: (event: string, listener: (context: { oidc: { params?: Record<string, string> } }) => void) => void;
  use: (middleware: (context: Context, next: () => Promise<void>) => Promise<void>) => void;
  interactionDetails: (...exchange: Exchange) => Promise<{ params: { scope: string; client_id: string } }>;
  interactionFinished: (...args: [...Exchange, object]) => Promise<void>;
  Grant: new (owner: object) => { addOIDCScope: (scope: string) => void; save: () => Promise<string> };
}

/** A confidential client, which exists if there is a web redirect address. Its secret has characters to escape. */
export const WEB_CLIENT = { id: 'ctx-web', secret: 'only~for+tests/100%_sure' };

const YEAR_S = 365 * 86_400;
/** The package's own pages load a font from the internet. */
const FORM =
  '<!doctype html><form method="post"><label>Name <input name="name"></label><button>Sign in</button></form>';

export class CompanyProvider {
  url = '';
  isDown = false;
  readonly disabledUsers = new Set<string>();
  /** Other users are in `engineering`. */
  readonly groups = new Map<string, readonly string[]>();
  /** The refresh requests that succeeded. Each refresh token works once, and using one again ends the sign-in. */
  readonly renewals: Record<string, string>[] = [];
  /** If set, the provider calls this after it has used up a refresh token, and responds once the result settles. */
  beforeRenewalResponse: (() => Promise<unknown>) | undefined;
  /** The package accepts a secret in either place, however the client is registered. Many providers don't. */
  strictMethod: SecretMethod | undefined;
  /** Whether a request that fails that check uses up its code or refresh token. */
  spendsRejectedGrants = false;
  rejectionCount = 0;
  private readonly server = http.createServer();

  static async start(host = '127.0.0.1', webRedirectUri?: string, settings: object = {}): Promise<CompanyProvider> {
    const company = new CompanyProvider();
    await once(company.server.listen(0, host), 'listening');
    company.url = `http://${host}:${(company.server.address() as AddressInfo).port}`;
    // The package is ESM-only, and installed in test/.
    const file = createRequire(path.resolve('test/package.json')).resolve('oidc-provider');
    const library = (await import(pathToFileURL(file).href)) as {
      default: new (issuer: string, configuration: object) => Provider;
    };
    company.serve(new library.default(company.url, { ...company.getConfiguration(webRedirectUri), ...settings }));
    return company;
  }

  /** The flags that make a hub admit this provider's `engineering` group. */
  get hubFlags(): readonly string[] {
    return ['--sso-issuer', this.url, ...SSO_FLAGS];
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  private getConfiguration(webRedirectUri: string | undefined): object {
    const key = generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey.export({ format: 'jwk' });
    const client = {
      client_id: CLIENT_ID,
      // A native app may have an https:// address, but not a local hub's.
      application_type: webRedirectUri?.startsWith('http:') === true ? 'web' : 'native',
      token_endpoint_auth_method: 'none',
      redirect_uris: [DEFAULT_REDIRECT_URI, webRedirectUri ?? []].flat(),
      grant_types: ['authorization_code', 'refresh_token'],
    };
    const webClient = { client_id: WEB_CLIENT.id, client_secret: WEB_CLIENT.secret, redirect_uris: [webRedirectUri] };
    const getClaims = (sub: string): object => {
      const name = sub.replace('id-of-', '');
      return { sub, preferred_username: name, groups: this.groups.get(name) ?? ['engineering'] };
    };
    return {
      clients: webRedirectUri === undefined ? [client] : [client, webClient],
      jwks: { keys: [key] },
      cookies: { keys: ['only for tests'] },
      features: { devInteractions: { enabled: false } },
      claims: { openid: ['sub'], profile: ['preferred_username'], groups: ['groups'] },
      conformIdTokenClaims: false,
      rotateRefreshToken: true,
      ttl: { AccessToken: 600, IdToken: 600, Interaction: 600, Session: 600, Grant: YEAR_S, RefreshToken: YEAR_S },
      renderError: (context: { body: unknown }, error: object) => {
        context.body = error;
      },
      findAccount: (_context: unknown, accountId: string) =>
        this.disabledUsers.has(accountId.replace('id-of-', ''))
          ? undefined
          : { accountId, claims: () => getClaims(accountId) },
    };
  }

  private serve(provider: Provider): void {
    provider.use(async (context, next) => {
      if (context.path !== '/token') return next();
      const method = context.headers.authorization === undefined ? 'client_secret_post' : 'client_secret_basic';
      const isRejected = method !== (this.strictMethod ?? method);
      if (!isRejected || this.spendsRejectedGrants) await next();
      if (isRejected) {
        this.rejectionCount++;
        Object.assign(context, { status: 401, body: { error: 'invalid_client' } });
      }
      await this.beforeRenewalResponse?.();
    });
    const handle = provider.callback();
    provider.on('grant.success', ({ oidc: { params } }) => {
      if (params?.['grant_type'] === 'refresh_token') this.renewals.push(params);
    });
    this.server.on('request', (request, response) => {
      if (this.isDown) response.writeHead(503).end();
      else if (request.url?.startsWith('/interaction/') !== true) void handle(request, response);
      else if (request.method === 'GET') response.writeHead(200, { 'content-type': 'text/html' }).end(FORM);
      else void this.submitForm(provider, [request, response]);
    });
  }

  private async submitForm(provider: Provider, exchange: Exchange): Promise<void> {
    const name = new URLSearchParams(await readText(exchange[0])).get('name') ?? '';
    if (this.disabledUsers.has(name)) {
      const refusal = { error: 'access_denied', error_description: 'This account is disabled' };
      return provider.interactionFinished(...exchange, refusal);
    }
    const accountId = `id-of-${name}`;
    const { params } = await provider.interactionDetails(...exchange);
    const grant = new provider.Grant({ accountId, clientId: params.client_id });
    grant.addOIDCScope(params.scope);
    return provider.interactionFinished(...exchange, {
      login: { accountId },
      consent: { grantId: await grant.save() },
    });
  }
}

/**
 * Plays a browser on another machine.
 * @returns the loopback address that it ends at, without loading it
 */
export async function signInWithFetch(signInUrl: string, name: string): Promise<string> {
  const cookies = new Map<string, string>();
  let url = new URL(signInUrl);
  while (url.origin === new URL(signInUrl).origin) {
    const form = url.pathname.startsWith('/interaction/') && { method: 'POST', body: new URLSearchParams({ name }) };
    const headers = { cookie: [...cookies.values()].join('; ') };
    const response = await fetch(url, { redirect: 'manual', headers, ...form });
    for (const [cookie = ''] of response.headers.getSetCookie().map((line) => line.split(';')))
      cookies.set(cookie.split('=')[0] ?? '', cookie);
    const body = await response.text();
    url = new URL(response.headers.get('location') ?? assert.fail(body), url);
  }
  return url.href;
}

/** Fills in the provider's form in a real browser. */
export async function submitSignInForm(page: Page, name: string): Promise<void> {
  await page.getByLabel('Name').fill(name);
  await page.getByRole('button', { name: 'Sign in' }).click();
}
