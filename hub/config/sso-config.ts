/** Validates the `--sso-…` flags, which let people sign in with the company's OpenID provider. */
import { HubError } from '../../core/base/errors';
import { requireIssuerUrl } from '../../core/machine/openid-provider';
import { DEFAULT_REDIRECT_URI, isLoopbackRedirect, type OpenIdClient } from '../../core/protocol/sign-in';
import { SSO_CALLBACK_PATH } from '../../core/protocol/browser-sign-in';
import { WEB_UI_HOST } from '../../core/protocol/web-api';
import { parseDuration } from './cluster-config';

export type SsoFlags = Readonly<
  Partial<
    Record<
      'ssoIssuer' | 'ssoClientId' | 'ssoDesktopSecret' | 'ssoRedirectUri' | 'ssoWebRedirectUri' | 'ssoMaxAge',
      string
    > &
      Record<'ssoRequire' | 'ssoRequireAny' | 'ssoScope', readonly string[]> &
      Record<'ssoAllowEveryone' | 'ssoRequired', boolean>
  >
>;

export interface RequiredClaim {
  readonly claim: string;
  readonly value: string;
}

export interface SsoConfig {
  readonly client: OpenIdClient;
  readonly redirectUri: string;
  /** Where the provider sends users of the web UI. Undefined if they can't use single sign-on. */
  readonly webRedirectUri?: string | undefined;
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

function parseWebRedirectUri(text = ''): string | undefined {
  if (text === '') return undefined;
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

/** @returns undefined if sign-in is off */
export function parseSsoConfig(flags: SsoFlags): SsoConfig | undefined {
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
  if ((requiredClaims.length === 0) !== (flags.ssoAllowEveryone === true)) {
    throw new HubError(
      'usage',
      'Say who may sign in, with either --sso-require <claim>=<value> or --sso-allow-everyone. ' +
        'At a public provider such as Google, "everyone" means anyone with an account.',
    );
  }
  if (!isLoopbackRedirect(ssoRedirectUri))
    throw new HubError('usage', '--sso-redirect-uri must be an address such as http://127.0.0.1:8765/callback.');
  return {
    client: {
      issuer: requireIssuerUrl(ssoIssuer.trim()),
      client_id: ssoClientId.trim(),
      client_secret: flags.ssoDesktopSecret?.trim(),
    },
    redirectUri: ssoRedirectUri,
    webRedirectUri: parseWebRedirectUri(flags.ssoWebRedirectUri?.trim()),
    scopes: (flags.ssoScope ?? []).flatMap((scopes) => scopes.split(/[\s,]+/)).filter((scope) => scope !== ''),
    requiredClaims,
    maxAgeMs: parseDuration(flags.ssoMaxAge ?? '7d', '--sso-max-age'),
    isRequired: flags.ssoRequired === true,
  };
}
