/**
 * Measures the web UI's effect on publish throughput by comparing two hubs, only one of which has a simulated browser
 * attached.
 */

import { WebSocket } from 'ws';
import { Closer, race, roundsWanted, type Bench } from '../bench';
import { HUB_DURABILITY, startHub, type Hub } from '../hub';
import { publishLoop, warmUp, type PublishOne } from '../loops';
import { atLeast, comparisonRow, type Row } from '../report';

const GROUP = 'page';
const OPEN = 'hub, web UI open';
const CLOSED = 'hub, web UI closed';
/** The refresh delay used by `hub/web-ui/state/live.ts`. */
const CALM_MS = 250;

export async function pageGroup(bench: Bench): Promise<readonly Row[]> {
  const closer = new Closer();
  try {
    const publishers = new Map<string, PublishOne>();
    for (const name of [CLOSED, OPEN]) {
      const hub = closer.add(await startHub(bench.place.dir('hub')));
      const { publish } = await hub.openSession();
      publishers.set(name, publish);
      await warmUp(publish);
      if (name === OPEN) closer.add(await openPage(hub));
    }
    const rows: Row[] = [];
    for (const inFlight of [1, 64]) {
      bench.say(`web UI, ${inFlight} in flight`);
      const contenders = [...publishers].map(([name, publish]) => ({
        name,
        slice: (ms: number) => publishLoop(publish, inFlight, ms),
      }));
      // With 64 entries in flight, the hub is CPU-bound, so any other work reduces throughput.
      const facts = {
        group: GROUP,
        name: `publish, ${inFlight} in flight`,
        ...(inFlight === 1 ? { goal: atLeast(0.95) } : {}),
      };
      const how = { ours: OPEN, other: CLOSED, unit: 'entries/s', durability: HUB_DURABILITY };
      rows.push(comparisonRow(await race(bench, contenders), roundsWanted(bench), { ...facts, ...how }));
    }
    return rows;
  } finally {
    await closer.closeAll();
  }
}

export async function signIn(hub: Hub) {
  const session = await hub.openSession();
  const answer = await session.ask({ kind: 'page_code' });
  if (answer.kind !== 'page_code') throw new Error(`unexpected response to page_code: ${answer.kind}`);
  const home = `http://127.0.0.1:${hub.port}`;
  const own = { origin: home, 'sec-fetch-site': 'same-origin' };
  const body = JSON.stringify({ code: answer.code });
  const signedIn = await fetch(`${home}/v1/page/sign-in`, { method: 'POST', headers: own, body });
  const headers = { ...own, cookie: signedIn.headers.get('set-cookie')?.split(';')[0] ?? '' };
  const get = async (url: string): Promise<unknown> => {
    const response = await fetch(home + url, { headers });
    if (!response.ok) throw new Error(`the web UI request failed with status ${response.status}`);
    return response.json();
  };
  return { home, headers, get };
}

/** Sends the same requests as a browser that has the web UI open. */
async function openPage(hub: Hub): Promise<{ readonly close: () => void }> {
  const { home, headers, get } = await signIn(hub);
  const read = (): Promise<unknown> => get('/v1/entries');
  await read();
  const socket = new WebSocket(home.replace('http', 'ws'), 'ctx-hub.v1', { headers });
  let waiting: NodeJS.Timeout | undefined;
  await new Promise<void>((resolve, reject) => {
    socket.once('error', reject);
    socket.on('message', (data: Buffer) => {
      const { kind, head } = JSON.parse(data.toString('utf8')) as { kind: string; head?: unknown };
      if (kind === 'hello') socket.send(JSON.stringify({ kind: 'listen', request: 1, cursor: head }));
      if (kind === 'listening') resolve();
      if (kind !== 'entries') return;
      waiting ??= setTimeout(() => {
        waiting = undefined;
        void read();
      }, CALM_MS);
    });
  });
  return {
    close: () => {
      clearTimeout(waiting);
      socket.close();
    },
  };
}
