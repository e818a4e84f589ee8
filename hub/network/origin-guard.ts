/**
 * Decides whether the hub may answer a request, judging by where it comes from. It rejects requests that a web page of
 * an untrusted origin has made. It also rejects plain HTTP, unless that comes from this machine or the operator's
 * proxy.
 */

import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import net, { type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { WEB_UI_HOST } from '../../core/model/protocol/web-api';

export interface OriginGuard {
  /** Trusted proxies, which terminate TLS and forward the client's address. */
  readonly proxies: net.BlockList;
  /** Exact origins (`scheme://host:port`) of web pages that may connect. */
  readonly origins: ReadonlySet<string>;
}

export interface ReceivedRequest extends Pick<IncomingMessage, 'headers'> {
  readonly socket: Pick<Socket, 'remoteAddress' | 'localAddress'>;
}

/** Converts an IPv4 address in IPv6 form, such as `::ffff:10.0.0.1`, to `10.0.0.1`. */
const normalizeIp = (address: string): string => address.replace(/^::ffff:(?=\d+\.)/, '');
/** Matches a loopback IP address, such as `127.0.0.1` or `::1`. */
const LOOPBACK = /^(127\.|::1$)/;
/** Matches a `Host` header that browsers always resolve to loopback, such as `localhost:9900` or `hub.localhost`. */
const LOOPBACK_HOST = /^((?:[a-z0-9-]+\.)*localhost|127\.0\.0\.1|\[::1\])(:\d{1,5})?$/i;

const isEncrypted = ({ socket }: ReceivedRequest): boolean => socket instanceof TLSSocket;

/** Matches the names of the headers that proxies add. ctx itself sends none of them. */
const FORWARDING_HEADER = /^(?:x-forwarded-.+|forwarded|x-real-ip|via)$/;

export function hasProxyAddress({ proxies }: OriginGuard, { socket }: Pick<ReceivedRequest, 'socket'>): boolean {
  const address = normalizeIp(socket.remoteAddress ?? '');
  // The address is unknown if the connection has just closed.
  const family = net.isIP(address);
  return family !== 0 && proxies.check(address, family === 6 ? 'ipv6' : 'ipv4');
}

/** A proxy on the hub's machine shares its address with the operator's commands, which use TLS and forward nothing. */
function isFromProxy(guard: OriginGuard, request: ReceivedRequest): boolean {
  if (!hasProxyAddress(guard, request)) return false;
  return !isEncrypted(request) || Object.keys(request.headers).some((name) => FORWARDING_HEADER.test(name));
}

/** Where a request came from, as the logs record it. */
export type Sender = Readonly<{
  /** An address that the client can't choose, so limits can rely on it. */
  from: string;
  /** The client's address according to a header that may be forged. */
  forwarded_for?: string;
}>;

/** A forwarded address is trusted only from the operator's proxy, and only if that proxy has terminated TLS. */
export function getSender(guard: OriginGuard, request: ReceivedRequest): Sender {
  const socketAddress = normalizeIp(request.socket.remoteAddress ?? '');
  if (!isFromProxy(guard, request)) return { from: socketAddress };

  // Each proxy appends the address that it saw. Only the last one is from the trusted proxy, and others may be forged.
  const forwardedFor = String(request.headers['x-forwarded-for'] ?? '');
  const lastHop = forwardedFor.slice(forwardedFor.lastIndexOf(',') + 1).trim();
  if (net.isIP(lastHop) === 0) return { from: socketAddress };
  // A proxy may pass a client's TLS connection through, and the client has then written the header.
  return isEncrypted(request) ? { from: socketAddress, forwarded_for: lastHop } : { from: lastHop };
}

/** Whether the request is local. If both ends have the same address, the response can't leave this machine. */
export function isFromThisMachine(guard: OriginGuard, request: ReceivedRequest): boolean {
  const { remoteAddress = '', localAddress } = request.socket;
  if (isFromProxy(guard, request)) return false;
  return LOOPBACK.test(normalizeIp(remoteAddress)) || remoteAddress === localAddress;
}

/** Whether a request comes from the web UI's own origin. The origin guard validates the host separately. */
export function isSameOrigin(origin: string, host = ''): boolean {
  if (origin === `https://${host}`) return true;
  return LOOPBACK_HOST.test(host) && origin === `http://${host}`;
}

/** Whether the `Host` header is a name shared by all local programs, rather than the web UI's dedicated name. */
export const isSharedHostName = (host: string): boolean =>
  LOOPBACK_HOST.test(host) && host.replace(/:\d+$/, '').toLowerCase() !== WEB_UI_HOST;

/**
 * Whether the browser needs a tab session instead of a cookie. Safari and other WebKit browsers don't store a `Secure`
 * cookie from a local HTTP server, and can't resolve the web UI's dedicated name before macOS 26.
 */
export function needsTabSession({ host = '', 'user-agent': userAgent = '' }: IncomingHttpHeaders): boolean {
  if (!LOOPBACK_HOST.test(host)) return false;
  // Chrome's user agent mentions AppleWebKit too.
  return userAgent.includes('AppleWebKit/') && !/Chrom(?:e|ium)\//.test(userAgent);
}

/**
 * Finds the reason to reject a request, if there is one:
 * - `origin`: a web page that the hub doesn't trust has made it.
 * - `plain`: it should have used TLS.
 * - `host`: it is plain HTTP from this machine, but for a host name that isn't local, as in DNS rebinding.
 */
export function findGuardViolation(
  guard: OriginGuard,
  request: ReceivedRequest,
): 'origin' | 'host' | 'plain' | undefined {
  const { origin, host = '', authorization = '' } = request.headers;
  if (origin !== undefined && !guard.origins.has(origin) && !isSameOrigin(origin, host)) return 'origin';
  // Over TLS, the browser has already verified the host name.
  if (isEncrypted(request) || isFromProxy(guard, request)) return undefined;
  if (!LOOPBACK.test(normalizeIp(request.socket.remoteAddress ?? ''))) return 'plain';
  // Only ctx clients use these token types, and ctx clients always use TLS.
  if (/^Bearer ctx_(?:cli|mac|inv)_/.test(authorization)) return 'plain';
  return LOOPBACK_HOST.test(host) ? undefined : 'host';
}
