/** Parses the URL of a proxy or mirror as people type it, and separates its login so that no message can show it. */
import querystring from 'node:querystring';

export interface UrlWithLogin {
  /** Has no user name or password. */
  readonly url: URL;
  /** The value of an `Authorization` or `Proxy-Authorization` header. */
  readonly authorization: string | undefined;
}

/**
 * Accepts a login with unescaped characters, such as `CORP\ada:50%off`, which `URL` would reject or take for the host.
 * @returns undefined if the text isn't a URL
 */
export function parseUrlWithLogin(text: string, defaultScheme: string): UrlWithLogin | undefined {
  const [, scheme = defaultScheme, rest = ''] = /^(?:([a-z][a-z\d+.-]*):\/\/)?(.*)$/is.exec(text.trim()) ?? [];
  // An @ that follows a plain host name and a slash belongs to the path.
  const loginEnd = /^[^:@/]*\//.test(rest) ? -1 : rest.lastIndexOf('@');
  const address = `${scheme}://${rest.slice(loginEnd + 1)}`;
  if (!URL.canParse(address)) return undefined;
  const login = rest.slice(0, Math.max(loginEnd, 0));
  // Like curl, this decodes valid escapes and keeps any other percent sign.
  const decoded = querystring.unescape(login.includes(':') ? login : `${login}:`);
  const authorization = login === '' ? undefined : `Basic ${Buffer.from(decoded).toString('base64')}`;
  return { url: new URL(address), authorization };
}
