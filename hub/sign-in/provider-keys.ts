/**
 * Fetches and caches the signing keys of OpenID providers. Anyone can send the hub a token, so the number of fetches
 * depends only on the time, never on the number of requests.
 */

import type { JSONWebKeySet, JWTVerifyGetKey } from 'jose';
import type { Configuration } from 'openid-client';
import { HubError, onHubError } from '../../core/base/errors';
import { describeProviderError, discoverProvider, fetchFromProvider } from '../../core/machine/openid-provider';
import type { OpenIdClient } from '../../core/model/protocol/sign-in';

/** The minimum time between two fetches from one provider, whether or not they succeed. */
const COOLDOWN_MS = 10_000;
/** Older keys aren't used even during an outage, because the provider may have withdrawn one. */
const MAX_KEY_AGE_MS = 10 * 60_000;

async function fetchKeys(client: OpenIdClient): Promise<Omit<FetchedKeys, 'fetchedAt'>> {
  const provider = await discoverProvider(client);
  const { issuer, jwks_uri = '' } = provider.serverMetadata();
  try {
    if (new URL(issuer).protocol === 'https:' && !jwks_uri.startsWith('https:')) throw new Error('they need HTTPS');
    const response = await fetchFromProvider(jwks_uri);
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return { provider, findKey: (await import('jose')).createLocalJWKSet((await response.json()) as JSONWebKeySet) };
  } catch (error) {
    const problem = `Cannot get the keys of ${issuer}: ${describeProviderError(error)}.`;
    throw new HubError('unreachable', problem, { advice: 'Try again later.', cause: error });
  }
}

interface FetchedKeys {
  readonly fetchedAt: number;
  readonly provider: Configuration;
  readonly findKey: JWTVerifyGetKey;
}

class IssuerKeys {
  private keys: FetchedKeys | undefined;
  private lastFetch: { readonly startedAt: number; readonly result: Promise<FetchedKeys> } | undefined;

  constructor(
    private readonly client: OpenIdClient,
    private readonly now: () => number,
  ) {}

  async load(): Promise<FetchedKeys> {
    return this.keys !== undefined && this.now() - this.keys.fetchedAt < MAX_KEY_AGE_MS ? this.keys : this.refresh();
  }

  /** Returns the last fetch's result or error instead of fetching, if that fetch was recent. */
  refresh(): Promise<FetchedKeys> {
    const startedAt = this.now();
    if (this.lastFetch === undefined || startedAt - this.lastFetch.startedAt >= COOLDOWN_MS) {
      const result = fetchKeys(this.client).then(
        (keys) => (this.keys = { fetchedAt: startedAt, ...keys }),
        onHubError(({ code, problem, advice = '' }) => {
          throw new HubError(code, `The hub can't verify ID tokens. ${problem}`, { advice, retryAfterMs: COOLDOWN_MS });
        }),
      );
      this.lastFetch = { startedAt, result };
    }
    return this.lastFetch.result;
  }
}

/**
 * The keys of all issuers. Pass only issuers that an operator has configured or linked, never one that a token names.
 */
export class ProviderKeys {
  private readonly issuers = new Map<string, IssuerKeys>();

  /**
   * @param now returns the monotonic time in milliseconds
   * @param ssoClient the hub's client at the company's provider
   */
  constructor(
    private readonly now: () => number,
    ssoClient?: OpenIdClient,
  ) {
    if (ssoClient !== undefined) this.issuers.set(ssoClient.issuer, new IssuerKeys(ssoClient, now));
  }

  /**
   * Returns the configuration that was fetched with the keys.
   * @throws HubError
   */
  async getProvider(issuer: string): Promise<Configuration> {
    return (await this.getIssuerKeys(issuer).load()).provider;
  }

  /** @throws HubError if the issuer's keys aren't available */
  async checkAvailable(issuer: string): Promise<void> {
    await this.getIssuerKeys(issuer).load();
  }

  /** Returns a function that finds a token's key. An unknown key may be new, so it causes a fetch. */
  createKeyFinder(issuer: string): JWTVerifyGetKey {
    const keys = this.getIssuerKeys(issuer);
    return async (header, token) => {
      const { findKey } = await keys.load();
      try {
        return await findKey(header, token);
      } catch {
        return (await keys.refresh()).findKey(header, token);
      }
    };
  }

  private getIssuerKeys(issuer: string): IssuerKeys {
    const keys = this.issuers.get(issuer) ?? new IssuerKeys({ issuer, client_id: 'ctx' }, this.now);
    this.issuers.set(issuer, keys);
    return keys;
  }
}
