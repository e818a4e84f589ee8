/**
 * Sends a request to a provider's token endpoint. A client is registered to send its secret either in a header or in the
 * body, but discovery only lists what the provider supports. So if one method is rejected, this tries the other.
 */

import type { Configuration, ServerMetadata } from 'openid-client';
import { fetchFromProvider } from './openid-provider';

const SECRET_METHODS = ['client_secret_basic', 'client_secret_post'] as const;
export type SecretMethod = (typeof SECRET_METHODS)[number];

export const parseSecretMethod = (text: string | undefined): SecretMethod | undefined =>
  SECRET_METHODS.find((method) => method === text);

interface TokenClient {
  readonly client_id: string;
  readonly client_secret?: string | undefined;
  /** The method to try first. */
  readonly secret_method?: string | undefined;
}

/** The provider rejected one method, which is the `cause`. With the other, it no longer accepted the code or token. */
export class SpentGrantError extends Error {
  /** @param method the one to use with a new code */
  constructor(
    readonly method: SecretMethod,
    cause: unknown,
  ) {
    super('the provider rejected the client', { cause });
  }
}

/**
 * Prefers the body if the provider supports it. The header is the standard's default, but providers disagree on how a
 * secret is encoded there.
 */
function guessMethod({ token_endpoint_auth_methods_supported: methods }: ServerMetadata): SecretMethod {
  return Array.isArray(methods) && methods.includes('client_secret_post')
    ? 'client_secret_post'
    : 'client_secret_basic';
}

/** Configures a client at a provider that was already discovered. */
export async function configureClient(server: ServerMetadata, client: TokenClient): Promise<Configuration> {
  const openid = await import('openid-client');
  const { client_id, client_secret = '', secret_method } = client;
  const sendSecret = secret_method === 'client_secret_post' ? openid.ClientSecretPost : openid.ClientSecretBasic;
  const authentication = client_secret === '' ? openid.None() : sendSecret(client_secret);
  const configuration = new openid.Configuration(server, client_id, undefined, authentication);
  configuration[openid.customFetch] = (target, options) => fetchFromProvider(target, options as RequestInit);
  // oxlint-disable-next-line typescript/no-deprecated -- `fetchFromProvider` allows HTTP only on loopback
  if (new URL(server.issuer).protocol === 'http:') openid.allowInsecureRequests(configuration);
  return configuration;
}

/**
 * Whether an error may mean that the secret was sent in the wrong place. Providers disagree on the error for a secret
 * in the wrong place. An error in a callback's query has no status.
 */
function mayBeWrongMethod(error: unknown): boolean {
  const { error: code, status } = Object(error) as Record<string, unknown>;
  if (status === undefined || code === 'invalid_grant') return false;
  return status === 401 || code === 'invalid_client' || code === 'unauthorized_client' || code === 'invalid_request';
}

export const isInvalidGrant = (error: unknown): boolean =>
  error instanceof SpentGrantError || (Object(error) as Record<string, unknown>)['error'] === 'invalid_grant';

/**
 * @param send makes the request
 * @returns in `method` the one that worked, if the client has a secret
 * @throws SpentGrantError, or what `send` throws
 */
export async function requestTokens<Tokens>(
  server: ServerMetadata,
  client: TokenClient,
  send: (provider: Configuration) => Promise<Tokens>,
): Promise<{ readonly tokens: Tokens; readonly method: SecretMethod | undefined }> {
  const sendWith = async (method: SecretMethod | undefined) => {
    const provider = await configureClient(server, { ...client, secret_method: method });
    return { tokens: await send(provider), method };
  };
  if ((client.client_secret ?? '') === '') return sendWith(undefined);
  const first = parseSecretMethod(client.secret_method) ?? guessMethod(server);
  const second = first === 'client_secret_post' ? 'client_secret_basic' : 'client_secret_post';
  try {
    return await sendWith(first);
  } catch (rejection) {
    if (!mayBeWrongMethod(rejection)) throw rejection;
    return sendWith(second).catch((error: unknown) => {
      if (isInvalidGrant(error)) throw new SpentGrantError(second, rejection);
      throw mayBeWrongMethod(error) ? rejection : error;
    });
  }
}
