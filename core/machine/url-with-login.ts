/** Parses the URL of a proxy or mirror as people type it, and separates its login so that no message can show it. */

import querystring from 'node:querystring';

export interface UrlWithLogin {
  /** Has no user name or password. */
  readonly url: URL;
  /** The value of an `Authorization` or `Proxy-Authorization` header. */
  readonly authorization: string | undefined;
}

/** An @ after what looks like a host and a path. With a wrong guess, part of a secret would be shown as the host. */
const AMBIGUOUS_AT = /(?:^|@)(?:\[[^/?@]*\]|[^/?@:]+)(?::\d+)?[/?].*@/s;

/**
 * Accepts a login with unescaped characters, such as `CORP\ada:50%off`, which `URL` would reject or take for the host.
 * @param mayHavePath false for a proxy, whose last @ always ends the login
 * @returns undefined if the text isn't a URL, or can be read in two ways
 */
export function parseUrlWithLogin(text: string, defaultScheme: string, mayHavePath = true): UrlWithLogin | undefined {
  // The quotes stay in a variable that was set in cmd.exe or in Docker's env file.
  const unquoted = text.trim().replace(/^(["'])(.*)\1$/s, '$2');
  const [, scheme = defaultScheme, rest = ''] = /^(?:([a-z][a-z\d+.-]*):\/\/)?(.*)$/is.exec(unquoted) ?? [];
  if (mayHavePath && AMBIGUOUS_AT.test(rest)) return undefined;
  const loginEnd = rest.lastIndexOf('@');
  const address = `${scheme}://${rest.slice(loginEnd + 1)}`;
  if (!URL.canParse(address)) return undefined;
  const login = rest.slice(0, Math.max(loginEnd, 0));
  // Like curl, this decodes valid escapes and keeps any other percent sign.
  const decoded = querystring.unescape(login.includes(':') ? login : `${login}:`);
  const authorization = login === '' ? undefined : `Basic ${Buffer.from(decoded).toString('base64')}`;
  return { url: new URL(address), authorization };
}
