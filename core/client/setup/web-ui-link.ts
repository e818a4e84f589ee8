/**
 * Creates a sign-in link for the web UI. Browsers can't verify a pinned hub key, so a local relay forwards requests.
 */

import { once } from 'node:events';
import net from 'node:net';
import { pipeline } from 'node:stream';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import type { Env } from '../../machine/files/platform';
import { type HubAddress, parseHubAddress } from '../../model/protocol/hub-address';
import { CERTIFICATE_AUTHORITY, type Trust } from '../../model/protocol/token';
import { getLocalWebUiAddress } from '../../model/protocol/web-api';
import type { ProjectPaths } from '../project/project-directory';
import { requireConnection } from '../state/connection-file';
import { openProjectSession } from '../transport/address-failover';
import { dialHub } from '../transport/connect';
import { withSession } from '../transport/hub-session';

/** The hosts that a browser can reach directly. A hub on another local address, such as 127.0.0.2, needs the relay. */
const DIRECT_HOSTS: readonly string[] = ['localhost', '127.0.0.1', '::1'];

/** Builds the sign-in link. The code is in the URL fragment, which browsers don't send to the server. */
export const buildSignInLink = (
  { address, code }: Readonly<Record<'address' | 'code', string>>,
  page = '/join',
): string => `${address}${page}#${code}`;

/** Forwards each connection to the hub unchanged. Browsers that use the relay still need a sign-in code or a cookie. */
async function startRelay(address: HubAddress, trust: Trust) {
  const server = net.createServer({ noDelay: true }, (browserSocket) => {
    dialHub({ address, trust, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }).then(
      (hubSocket) => {
        // Either side may close at any time, in which case the browser reports a connection error.
        pipeline(browserSocket, hubSocket, () => hubSocket.destroy());
        pipeline(hubSocket, browserSocket, () => browserSocket.destroy());
      },
      () => browserSocket.destroy(),
    );
    browserSocket.on('error', () => browserSocket.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as net.AddressInfo).port, close: () => void server.close() };
}

/**
 * @returns the web UI's address, a single-use sign-in code that is valid for one minute, and a function that stops the
 * relay if one was started
 */
export async function createWebUiLink(paths: ProjectPaths, env: Env, signal?: AbortSignal) {
  const connection = await requireConnection(paths, env);
  const sessionPromise = openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  const code = await withSession(sessionPromise, (session) => session.requestSignInCode());
  const { host, port, text } = parseHubAddress((await sessionPromise).address);
  if (DIRECT_HOSTS.includes(host)) return { address: getLocalWebUiAddress(port), code, close: undefined };
  if (connection.trust === CERTIFICATE_AUTHORITY) return { address: `https://${text}`, code, close: undefined };
  const relayServer = await startRelay({ host, port, text }, connection.trust);
  return { address: getLocalWebUiAddress(relayServer.port), code, close: relayServer.close };
}
