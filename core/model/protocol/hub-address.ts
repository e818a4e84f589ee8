/** Parses a user-supplied hub address into the canonical form used for storage, display and connections. */

import { HubError } from '../../base/errors';
import { DEFAULT_PORT } from '../../base/limits';

export interface HubAddress {
  /** The hostname or IP address, without IPv6 brackets. */
  readonly host: string;
  readonly port: number;
  /** `host:port`. */
  readonly text: string;
}

const INVALID_PORT_REASON = 'the port must be a number from 1 to 65535';
const HTTPS_PORT = 443;

function rejectAddress(text: string, reason: string): never {
  throw new HubError('usage', `"${text}" is not a hub address: ${reason}. Use host or host:port.`);
}

/** Adds brackets to a bare IPv6 literal such as `::1`, so that its last group isn't parsed as a port. */
function bracketIpv6(text: string): string {
  return text.split(':').length > 2 && !text.startsWith('[') ? `[${text}]` : text;
}

/**
 * Parses a hub address. A scheme is allowed, since users copy URLs from browsers, but clients always use TLS.
 * @throws HubError `usage` if the address is invalid
 */
export function parseHubAddress(text: string): HubAddress {
  const trimmedText = text.trim();
  if (trimmedText === '') rejectAddress(text, 'it is empty');
  const [, scheme, authority = ''] = /^(?:([a-z][a-z0-9+.-]*):\/\/)?(.*)$/is.exec(trimmedText) ?? [];
  if (scheme !== undefined && !/^(?:https?|wss?)$/i.test(scheme))
    rejectAddress(text, `the scheme ${scheme}:// is not supported`);

  // Use a custom scheme, because `URL` drops the default ports of known schemes.
  const urlText = `hub://${scheme === undefined ? bracketIpv6(authority) : authority}`;
  if (!URL.canParse(urlText))
    rejectAddress(text, /:\d+\/?$/.test(urlText) ? INVALID_PORT_REASON : 'it is not a valid address');

  const url = new URL(urlText);
  if (url.username !== '' || url.password !== '') rejectAddress(text, 'it contains a username or password');
  if ((url.pathname !== '' && url.pathname !== '/') || url.search !== '' || url.hash !== '')
    rejectAddress(text, 'it has a path');
  if (url.port === '0') rejectAddress(text, INVALID_PORT_REASON);

  const defaultPort = scheme?.toLowerCase() === 'https' ? HTTPS_PORT : DEFAULT_PORT;
  const port = url.port === '' ? defaultPort : Number(url.port);
  // `URL` validates and normalizes the host only for special schemes such as http.
  const host = normalizeHost(url.hostname) ?? rejectAddress(text, 'it has no valid host');
  return { host, port, text: createHubAddress(host, port) };
}

function normalizeHost(text: string): string | undefined {
  const url = `http://${text}`;
  return text !== '' && URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '') : undefined;
}

/**
 * Formats `host:port`.
 * @param host without IPv6 brackets
 */
export const createHubAddress = (host: string, port: number): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;

/**
 * Whether the host is a loopback address, which means that traffic stays on this machine.
 * @param host a hostname or IP address, without IPv6 brackets
 */
export function isLoopbackHost(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d{1,3}){3}$/.test(host);
}
