/** Validates the `--sso-…` flags, which let people sign in with the company's OpenID provider. */

import path from 'node:path';
import { decodeTextFile } from '../../core/base/decode';
import { parseDuration } from '../../core/base/duration';
import { HubError } from '../../core/base/errors';
import { readSmallFileBytes } from '../../core/machine/files/regular-file';
import { requireIssuerUrl } from '../../core/machine/openid-provider';
import { SSO_CALLBACK_PATH } from '../../core/model/protocol/browser-sign-in';
import { DEFAULT_REDIRECT_URI, isLoopbackRedirect, type OpenIdClient } from '../../core/model/protocol/sign-in';
import { WEB_UI_HOST } from '../../core/model/protocol/web-api';

export type SsoFlags = Readonly<
  Partial<
    Record<'ssoIssuer' | 'ssoClientId' | 'ssoDesktopSecret' | 'ssoRedirectUri' | 'ssoMaxAge', string> &
      Record<'ssoWebRedirectUri' | 'ssoWebClientId' | 'ssoWebSecretFile', string> &
      Record<'ssoRequire' | 'ssoRequireAny' | 'ssoScope', readonly string[]> &
      Record<'ssoAllowEveryone' | 'ssoRequired', boolean>
  >
>;

export interface RequiredClaim {
  readonly claim: string;
  readonly value: string;
}

/** The client with which the hub signs in users of the web UI. */
export interface WebClient {
  readonly clientId: string;
  /** The client's secret. The hub sends it only to the provider. */
  readonly secret: string | undefined;
  readonly redirectUri: string;
}

export interface SsoConfig {
  /** The client that ctx uses. It is public: the hub gives it to anyone who asks, including its secret. */
  readonly client: OpenIdClient;
  readonly redirectUri: string;
  /** Undefined if users of the web UI can't use single sign-on. */
  readonly web?: WebClient | undefined;
  readonly scopes: readonly string[];
  /** An ID token must have one claim from each list. Empty only with `--sso-allow-everyone`. */
  readonly requiredClaims: readonly (readonly RequiredClaim[])[];
  /** How long access lasts after an ID token was issued. */
  readonly maxAgeMs: number;
  /** Whether people can't join in any other way. */
  readonly isRequired: boolean;
}

function parseRequiredClaim(text: string, flag: string): RequiredClaim {
  const separatorIndex = text.indexOf('=');
  const claim = text.slice(0, separatorIndex).trim();
  const value = text.slice(separatorIndex + 1).trim();
  if (separatorIndex > 0 && claim !== '' && value !== '') return { claim, value };
  throw new HubError('usage', `${flag} must be a claim and a value, such as groups=engineering, not "${text}".`);
}

function parseWebRedirectUri(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const isSecure = url?.protocol === 'https:' || (url?.protocol === 'http:' && url.hostname === WEB_UI_HOST);
  // Providers compare the address as text, so accept only the form that the hub sends.
  const expected = (isSecure ? url.origin : 'https://hub.example.org') + SSO_CALLBACK_PATH;
  if (text === expected) return text;
  throw new HubError(
    'usage',
    `--sso-web-redirect-uri must be the hub's https:// address followed by ${SSO_CALLBACK_PATH}, such as ${expected}.`,
  );
}

function readWebSecret(file: string, { client_secret }: OpenIdClient): string {
  const secret = decodeTextFile(readSmallFileBytes(file))?.trim() ?? '';
  // Accept one line of printable ASCII. Reject JSON, because Google offers the secret as a JSON file.
  if (!/^[ -~]+$/.test(secret) || secret.startsWith('{"'))
    throw new HubError('config', `${file} must contain only the web client's secret, on one line.`);
  if (secret !== client_secret) return secret;
  throw new HubError(
    'config',
    `The secret in ${file} is also the --sso-desktop-secret, which the hub gives to anyone.`,
    {
      advice: "Remove --sso-desktop-secret, or set it to a desktop client's secret.",
    },
  );
}

function parseWebClient(flags: SsoFlags, client: OpenIdClient, cwd: string): WebClient | undefined {
  const givenValues = [flags.ssoWebRedirectUri, flags.ssoWebClientId, flags.ssoWebSecretFile];
  const [redirectUri = '', givenId = '', secretFile = ''] = givenValues.map((value) => value?.trim());
  if (redirectUri === '') {
    if (givenId === '' && secretFile === '') return undefined;
    throw new HubError('usage', '--sso-web-client-id and --sso-web-secret-file need --sso-web-redirect-uri.');
  }
  const clientId = givenId === '' ? client.client_id : givenId;
  const desktopSecret = clientId === client.client_id ? client.client_secret : undefined;
  return {
    clientId,
    redirectUri: parseWebRedirectUri(redirectUri),
    secret: secretFile === '' ? desktopSecret : readWebSecret(path.resolve(cwd, secretFile), client),
  };
}

/** @returns undefined if sign-in is off */
export function parseSsoConfig(flags: SsoFlags, cwd = '.'): SsoConfig | undefined {
  const {
    ssoIssuer = '',
    ssoClientId = '',
    ssoRequire = [],
    ssoRequireAny = [],
    ssoRedirectUri = DEFAULT_REDIRECT_URI,
  } = flags;

  // A deployment's template often sets an unused variable to an empty string.
  const isSet = ([name, value]: [string, unknown]): boolean => name.startsWith('sso') && String(value) !== '';
  if (!Object.entries(flags).some(isSet)) return undefined;
  if (ssoIssuer.trim() === '' || ssoClientId.trim() === '')
    throw new HubError('usage', 'The --sso options need both --sso-issuer and --sso-client-id.');

  const alternatives = ssoRequireAny.map((text) => parseRequiredClaim(text, '--sso-require-any'));
  const requiredClaims = ssoRequire.map((text) => [parseRequiredClaim(text, '--sso-require')]);
  if (alternatives.length > 0) requiredClaims.push(alternatives);
  const hasRequirements = requiredClaims.length > 0;
  const allowsEveryone = flags.ssoAllowEveryone === true;
  if (hasRequirements === allowsEveryone) {
    throw new HubError(
      'usage',
      'Say who may sign in, with either --sso-require <claim>=<value> or --sso-allow-everyone. ' +
        'At a public provider such as Google, "everyone" means anyone with an account.',
    );
  }

  if (!isLoopbackRedirect(ssoRedirectUri))
    throw new HubError('usage', '--sso-redirect-uri must be an address such as http://127.0.0.1:8765/callback.');
  const client = {
    issuer: requireIssuerUrl(ssoIssuer.trim()),
    client_id: ssoClientId.trim(),
    client_secret: flags.ssoDesktopSecret?.trim(),
  };
  return {
    client,
    redirectUri: ssoRedirectUri,
    web: parseWebClient(flags, client, cwd),
    scopes: (flags.ssoScope ?? []).flatMap((scopes) => scopes.split(/[\s,]+/)).filter((scope) => scope !== ''),
    requiredClaims,
    maxAgeMs: parseDuration(flags.ssoMaxAge ?? '7d', '--sso-max-age'),
    isRequired: flags.ssoRequired === true,
  };
}
