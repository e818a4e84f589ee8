/** Asks a hub for the same as a browser with its page, as a client of a project. */
import { openSession } from '../../core/client/transport/hub-session';

export interface PageVisitor {
  /** What every request of the page has. */
  readonly headers: Readonly<Record<string, string>>;
  readonly get: (url: string) => Promise<{ status: number; body: unknown }>;
  readonly order: (body: object) => Promise<number>;
}

/** @param address of a hub on this machine @param token of a client, with the trust */
export async function visitPage(address: string, token: string): Promise<PageVisitor> {
  const session = await openSession({ address, token });
  const code = await session.pageCode();
  await session.close();
  const home = `http://${address}`;
  // A test may pause for as long as the hub keeps a connection, and would then write to one that is just being closed.
  const own = { origin: home, 'sec-fetch-site': 'same-origin', connection: 'close' };
  const body = JSON.stringify({ code });
  const signedIn = await fetch(`${home}/v1/page/sign-in`, { method: 'POST', headers: own, body });
  const headers = { ...own, cookie: signedIn.headers.get('set-cookie')?.split(';')[0] ?? '' };
  return {
    headers,
    get: async (url) => {
      const answer = await fetch(home + url, { headers });
      return { status: answer.status, body: await answer.json() };
    },
    order: async (order) =>
      (await fetch(`${home}/v1/hub`, { method: 'POST', headers, body: JSON.stringify(order) })).status,
  };
}
