/** Signing in to the web UI without ctx (docs/reference/protocol/wire.md#browser-sign-in). The web UI uses this file. */

export const SSO_START_PATH = '/sign-in';
export const SSO_CALLBACK_PATH = '/sign-in/callback';
export const SIGN_IN_OPTIONS_PATH = '/v1/page/sign-in-options';

/** Matches a one-time code as `ctx open` puts it in a link. Anchors are lowercase. */
export const SIGN_IN_CODE = /^[0-9A-HJKMNP-TV-Z]{5}-[0-9A-HJKMNP-TV-Z]{5}$/;

export const LINK_SECRET_PREFIX = 'ctx_web_';
/** Matches the secret in a sign-in link. */
export const LINK_SECRET = /ctx_web_[0-9a-f]{32}/;

/** What the sign-in page shows. Anyone may ask. */
export interface SignInOptions {
  /** Where single sign-on starts. Absent if it is off for the web UI. */
  readonly sso_url?: string | undefined;
  /** Whether sign-in links work. */
  readonly links: boolean;
  /** Whether the request had a session that no longer works. */
  readonly session_ended: boolean;
}

/** The response to signing out, which always clears the cookie. */
export interface SignedOut {
  /** Whether a copy of the cookie has stopped working too. */
  readonly ended: boolean;
  /** Why not. */
  readonly reason?: string;
}
