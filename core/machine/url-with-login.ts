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
  // The quotes stay in a variable that was set in cmd.exe or in Docker's env file.
  const unquoted = text.trim().replace(/^(["'])(.*)\1$/s, '$2');
  const [, scheme = defaultScheme, rest = ''] = /^(?:([a-z][a-z\d+.-]*):\/\/)?(.*)$/is.exec(unquoted) ?? [];
  // An @ that follows a plain host name and a slash belongs to the path. But a token can contain a slash too, so a name
  // without a dot is a login if the @ is followed by a domain or a port.
  const [, firstName] = /^([^:@/]*)\//.exec(rest) ?? [];
  const lastAt = rest.lastIndexOf('@');
  const hasLogin = firstName === undefined || (!firstName.includes('.') && /^[^/.:]*[.:]/.test(rest.slice(lastAt + 1)));
  const loginEnd = hasLogin ? lastAt : -1;
  const address = `${scheme}://${rest.slice(loginEnd + 1)}`;
  if (!URL.canParse(address)) return undefined;
  const login = rest.slice(0, Math.max(loginEnd, 0));
  // Like curl, this decodes valid escapes and keeps any other percent sign.
  const decoded = querystring.unescape(login.includes(':') ? login : `${login}:`);
  const authorization = login === '' ? undefined : `Basic ${Buffer.from(decoded).toString('base64')}`;
  return { url: new URL(address), authorization };
}
