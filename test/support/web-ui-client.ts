/** Signs in to a hub as a project client, and sends the same requests as the web UI. */

import assert from 'node:assert/strict';
import { readJoinedHubs } from '../../core/client/state/joined-hubs';
import { openSession } from '../../core/client/transport/hub-session';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import type { Trust } from '../../core/model/protocol/token';
import type { HubProcess } from './hub-process';
import { operate } from './people';
import { joinTeam } from './team';

export interface PageVisitor {
  /** The headers that the web UI sends with every request. */
  readonly headers: Readonly<Record<string, string>>;
  readonly get: (url: string) => Promise<{ status: number; body: unknown }>;
  /** Sends an operator's request, or with a path, another. */
  readonly order: (body: object, path?: string) => Promise<number>;
}

/**
 * Signs in to the web UI.
 * @param address a local hub's address
 * @param token a client or machine token, which includes the trust information unless `trust` is given
 */
export async function visitPage(address: string, token: string, trust?: Trust): Promise<PageVisitor> {
  const session = await openSession({ address, token, ...(trust === undefined ? {} : { trust }) });
  const code = await session.requestSignInCode();
  await session.close();
  const home = `http://${address}`;
  // Disable keep-alive. Otherwise, a test that pauses for as long as the hub's idle timeout could write to a connection
  // just as the hub closes it.
  const own = { origin: home, 'sec-fetch-site': 'same-origin', connection: 'close' };
  const body = JSON.stringify({ code });
  const signedIn = await fetch(`${home}/v1/page/sign-in`, { method: 'POST', headers: own, body });
  assert.equal(signedIn.status, 200, await signedIn.text());
  const headers = { ...own, cookie: signedIn.headers.get('set-cookie')?.split(';')[0] ?? '' };
  return {
    headers,
    get: async (url) => {
      const answer = await fetch(home + url, { headers });
      return { status: answer.status, body: await answer.json() };
    },
    order: async (order, path = '/v1/hub') =>
      (await fetch(home + path, { method: 'POST', headers, body: JSON.stringify(order) })).status,
  };
}

/** Sends one request as the web UI of a local hub would, without following a redirect. With a body, it is a POST. */
export async function requestPage(
  address: string,
  url: string,
  { cookie = '', body }: { readonly cookie?: string; readonly body?: object } = {},
) {
  const response = await fetch(`http://${address}${url}`, {
    headers: { 'sec-fetch-site': 'same-origin', connection: 'close', cookie },
    redirect: 'manual',
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  return {
    status: response.status,
    text: await response.text(),
    location: response.headers.get('location') ?? '',
    cookie: response.headers.get('set-cookie')?.split(';')[0] ?? '',
  };
}

export const redeemLink = (address: string, link: string) =>
  requestPage(address, '/v1/page/sign-in', { body: { link: new URL(link).hash.slice(1) } });

const redeemCode = async (address: string, code: string): Promise<string> =>
  (await requestPage(address, '/v1/page/sign-in', { body: { code } })).cookie;

/**
 * Signs in as `ctx open` does.
 * @returns the cookie
 */
export const signInWithToken = async (address: string, token: string): Promise<string> =>
  (await visitPage(address, token)).headers['cookie'] ?? '';

async function repeat(count: number, signIn: () => Promise<string>): Promise<string[]> {
  const cookies: string[] = [];
  while (cookies.length < count) cookies.push(await signIn());
  return cookies;
}

/** Each way starts several sessions of one user, and returns their cookies. */
export const SIGN_IN_WAYS: Readonly<
  Record<'machine' | 'link' | 'admin', (hub: HubProcess, count: number) => Promise<string[]>>
> = {
  machine: async (hub, count) => {
    const { env } = await joinTeam(hub, 'ada');
    const [joined] = await readJoinedHubs(env);
    return repeat(
      count,
      async () => (await visitPage(hub.address, joined?.token ?? '', joined?.trust)).headers['cookie'] ?? '',
    );
  },
  link: (hub, count) =>
    repeat(count, async () => {
      const { link } = await operate<{ link: string }>(hub, 'invite', 'lena', '--browser');
      return (await redeemLink(hub.address, link)).cookie;
    }),
  admin: (hub, count) =>
    repeat(count, async () => {
      const { code } = (await requestLocalHub(hub.dataDir, 'page_code')) as { code: string };
      return redeemCode(hub.address, code);
    }),
};

export const readStatus = async ({ address }: HubProcess, cookie: string): Promise<number> =>
  (await requestPage(address, '/v1/entries', { cookie })).status;

/**
 * Signs out, and checks that the cookie is cleared.
 * @returns the response's body
 */
export async function signOut({ address }: HubProcess, cookie: string): Promise<{ ended?: boolean; reason?: string }> {
  const headers = { 'sec-fetch-site': 'same-origin', connection: 'close', cookie };
  const response = await fetch(`http://${address}/v1/page/sign-in`, { method: 'DELETE', headers });
  assert.equal(response.status, 200);
  assert.match(response.headers.get('set-cookie') ?? '', /=; Path=\/; Max-Age=0/);
  return (await response.json()) as { ended?: boolean; reason?: string };
}
