/** Converts a hub's address, as people write it, to the one form that we store, show and connect to. Pure. */
import { HubError } from '../base/errors';
import { DEFAULT_PORT } from '../base/limits';

export interface HubAddress {
  /** Without the brackets of an IPv6 literal. */
  readonly host: string;
  readonly port: number;
  /** `host:port`. */
  readonly text: string;
}

const WRONG_PORT = 'a port is a number from 1 to 65535';
const HTTPS_PORT = 443;

function refuse(text: string, why: string): never {
  throw new HubError('usage', `"${text}" is not a hub address: ${why}. Write host or host:port.`);
}

/** A bare IPv6 literal such as `::1` gets brackets, or its last part would be read as the port. */
function withBrackets(text: string): string {
  return text.split(':').length > 2 && !text.startsWith('[') ? `[${text}]` : text;
}

/**
 * Accepts a scheme, because people copy addresses from a browser. Clients ignore it and always use TLS.
 * @throws HubError `usage`; the message says what is wrong
 */
export function parseHubAddress(text: string): HubAddress {
  const trimmed = text.trim();
  if (trimmed === '') refuse(text, 'it is empty');
  const [, scheme, rest = ''] = /^(?:([a-z][a-z0-9+.-]*):\/\/)?(.*)$/is.exec(trimmed) ?? [];
  if (scheme !== undefined && !/^(?:https?|wss?)$/i.test(scheme)) refuse(text, `the scheme ${scheme}:// is not known`);
  // This scheme has no default port that `URL` would drop.
  const full = `hub://${scheme === undefined ? withBrackets(rest) : rest}`;
  if (!URL.canParse(full)) refuse(text, /:\d+\/?$/.test(full) ? WRONG_PORT : 'it is not a valid address');
  const url = new URL(full);
  if (url.username !== '' || url.password !== '') refuse(text, 'it contains a user or password');
  if ((url.pathname !== '' && url.pathname !== '/') || url.search !== '' || url.hash !== '')
    refuse(text, 'it has a path');
  if (url.port === '0') refuse(text, WRONG_PORT);
  const usual = scheme?.toLowerCase() === 'https' ? HTTPS_PORT : DEFAULT_PORT;
  const port = url.port === '' ? usual : Number(url.port);
  // `URL` checks and normalizes the host only for http.
  const host = hostOf(url.hostname) ?? refuse(text, 'it has no valid host');
  return { host, port, text: createHubAddress(host, port) };
}

function hostOf(text: string): string | undefined {
  const url = `http://${text}`;
  return text !== '' && URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '') : undefined;
}

/** @param host without brackets */
export const createHubAddress = (host: string, port: number): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Whether the host is this machine, so that data sent there does not leave it. @param host without brackets */
export function isLoopbackHost(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);
}
