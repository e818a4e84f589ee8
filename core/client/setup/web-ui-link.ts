/** A link that opens the hub's page, signed in. Browsers cannot check a hub's key, so this machine relays the page. */
import { once } from 'node:events';
import net from 'node:net';
import { pipeline } from 'node:stream';
import { type HubAddress, parseHubAddress } from '../../protocol/hub-address';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { WEB_UI_HOST } from '../../protocol/web-api';
import { CERTIFICATE_AUTHORITY, type Trust } from '../../protocol/token';
import type { Env } from '../../machine/files/platform';
import { requireConnection } from '../state/connection-file';
import { dialHub } from '../transport/connect';
import { withSession } from '../transport/hub-session';
import { openProjectSession } from '../transport/address-failover';
import type { ProjectPaths } from '../project/project-directory';

/** A hub can also listen on another address of this machine, such as 127.0.0.2. */
const PAGE_HOST_LEADS_TO: readonly string[] = ['localhost', '127.0.0.1', '::1'];

/** The code follows `#`, so the browser does not send it to a server; only the page does. */
export const buildSignInLink = ({ address, code }: Readonly<Record<'address' | 'code', string>>): string =>
  `${address}/join#${code}`;

/** Forwards each connection to the hub unchanged. Browsers need a code or a cookie, as they do at the hub. */
async function relay(address: HubAddress, trust: Trust) {
  const server = net.createServer({ noDelay: true }, (browser) => {
    dialHub({ address, trust, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }).then(
      (hub) => {
        // Either side may end at any time; the browser then says that there is no answer.
        pipeline(browser, hub, () => hub.destroy());
        pipeline(hub, browser, () => browser.destroy());
      },
      () => browser.destroy(),
    );
    browser.on('error', () => browser.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as net.AddressInfo).port, close: () => void server.close() };
}

/** @returns the page's address, a code that signs a browser in once within a minute, and what ends the relay, if any */
export async function createWebUiLink(paths: ProjectPaths, env: Env, signal?: AbortSignal) {
  const connection = await requireConnection(paths, env);
  const opening = openProjectSession({ paths, env }, connection, REQUEST_TIMEOUT_MS, signal);
  const code = await withSession(opening, (session) => session.pageCode());
  const { host, port, text } = parseHubAddress((await opening).address);
  if (PAGE_HOST_LEADS_TO.includes(host)) return { address: `http://${WEB_UI_HOST}:${port}`, code, close: undefined };
  if (connection.trust === CERTIFICATE_AUTHORITY) return { address: `https://${text}`, code, close: undefined };
  const relayed = await relay({ host, port, text }, connection.trust);
  return { address: `http://${WEB_UI_HOST}:${relayed.port}`, code, close: relayed.close };
}
