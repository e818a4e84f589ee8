/** Discovers an OpenID provider, for both the hub and its clients. The library is loaded only when it is needed. */

import type { Configuration } from 'openid-client';
import { getErrorMessage, HubError } from '../base/errors';
import { escapeLine } from '../model/entry/untrusted-text';
import { isLoopbackHost } from '../model/protocol/hub-address';
import type { OpenIdClient } from '../model/protocol/sign-in';
import { hasUnknownCa, UNKNOWN_CA_ADVICE } from './tls-pinning';
import { fetchUrl } from './web-request';

const PROVIDER_TIMEOUT_MS = 5_000;
const MAX_RESPONSE_BYTES = 1024 * 1024;
const MAX_MESSAGE_LENGTH = 300;

/** Whether the URL uses HTTPS, or stays on this machine. */
export function isSecureUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, hostname, username, password } = new URL(text);
  if (username !== '' || password !== '') return false;
  return protocol === 'https:' || (protocol === 'http:' && isLoopbackHost(hostname.replace(/^\[|\]$/g, '')));
}

/** @throws HubError `usage` */
export function requireIssuerUrl(text: string): string {
  if (isSecureUrl(text) && !/[?#\s]|\/\.well-known\//.test(text)) return text;
  const advice = 'Use the "issuer" value from the provider\'s /.well-known/openid-configuration.';
  throw new HubError('usage', `The issuer must be an https:// URL, not "${escapeLine(text)}".`, { advice });
}

/** Fetches from a provider, with limits on time and size. Never follows a redirect. */
export async function fetchFromProvider(url: string, options: RequestInit = {}): Promise<Response> {
  if (!isSecureUrl(url)) throw new Error(`${url} does not use HTTPS`);
  const signal = AbortSignal.timeout(PROVIDER_TIMEOUT_MS);
  const response = await fetchUrl(url, { ...options, redirect: 'manual', signal });
  if (response.body === null) return response;
  const chunks: Uint8Array[] = [];
  let totalBytes = 0;
  for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
    totalBytes += chunk.length;
    if (totalBytes > MAX_RESPONSE_BYTES) throw new Error('the response is larger than 1 MiB');
    chunks.push(chunk);
  }
  return new Response(Buffer.concat(chunks), { status: response.status, headers: response.headers });
}

/** Describes the cause of a failed request in one safe line. Both `fetch` and the library wrap the real cause. */
export function describeProviderError(error: unknown): string {
  const { cause, error: code, error_description: description } = Object(error) as Record<string, unknown>;
  if (cause instanceof Error) return describeProviderError(cause);
  let text = getErrorMessage(error);
  if (cause instanceof Response) text = `HTTP ${cause.status}`;
  if (typeof code === 'string') text = typeof description === 'string' ? `${code}: ${description}` : code;
  return escapeLine(text.slice(0, MAX_MESSAGE_LENGTH)).replace(/\.$/, '');
}

/**
 * Builds the `scope` parameter.
 * @param optionalScopes requested only if the provider lists them
 */
export function selectScopes(
  provider: Configuration,
  optionalScopes: readonly string[],
  extraScopes: readonly string[],
): string {
  const { scopes_supported: supportedScopes } = provider.serverMetadata();
  // Some providers, such as Google, reject scopes that they don't know. Others have a scope for each claim.
  const listedScopes = optionalScopes.filter(
    (scope) => Array.isArray(supportedScopes) && supportedScopes.includes(scope),
  );
  return [...new Set(['openid', 'profile', 'email', ...listedScopes, ...extraScopes])].join(' ');
}

/**
 * Reads a provider's configuration.
 * @throws HubError `config` if the issuer is wrong, or `unreachable`
 */
export async function discoverProvider({ issuer, client_id, client_secret }: OpenIdClient): Promise<Configuration> {
  const openid = await import('openid-client');
  // With the full URL, the library leaves the issuer check to us. Ours is exact, and can name the right issuer.
  const url = new URL(`${requireIssuerUrl(issuer).replace(/\/$/, '')}/.well-known/openid-configuration`);
  const advice = "Ask the hub's operator to check the issuer.";

  const configuration = await openid
    .discovery(url, client_id, client_secret, undefined, {
      [openid.customFetch]: (target, options) => fetchFromProvider(target, options as RequestInit),
      // oxlint-disable-next-line typescript/no-deprecated -- `fetchFromProvider` allows HTTP only on loopback
      execute: url.protocol === 'http:' ? [openid.allowInsecureRequests] : [],
    })
    .catch((error: unknown) => {
      const { cause } = Object(error) as { readonly cause?: unknown };
      const reason = describeProviderError(error);
      if (cause instanceof Response && cause.status < 500 && cause.status !== 429)
        throw new HubError('config', `There is no OpenID provider at ${issuer} (${reason}).`, { advice, cause: error });
      if (hasUnknownCa(error)) {
        throw new HubError(
          'unreachable',
          `The certificate of the OpenID provider at ${issuer} is not trusted (${reason}).`,
          { advice: UNKNOWN_CA_ADVICE, cause: error },
        );
      }
      throw new HubError('unreachable', `Cannot reach the OpenID provider at ${issuer}: ${reason}.`, {
        advice: 'Try again later. If the problem persists, check the issuer and the network.',
        cause: error,
      });
    });

  const actualIssuer = configuration.serverMetadata().issuer;
  if (actualIssuer === issuer) return configuration;
  const escapedIssuer = escapeLine(actualIssuer.slice(0, MAX_MESSAGE_LENGTH));
  const problem = `The provider at ${issuer} calls itself "${escapedIssuer}", and the two must be identical.`;
  throw new HubError('config', problem, { advice });
}
