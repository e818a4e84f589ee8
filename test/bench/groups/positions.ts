/** Measures what reading and Done cost a hub with one user and with many, and whether they delay a share. */

import fs from 'node:fs';
import path from 'node:path';
import { type Bench, Closer } from '../bench';
import { type Hub, startHub } from '../hub';
import { HubSession } from '../hub-session';
import { cpuSeconds } from '../machine';
import { atMost, figureRow, type Row } from '../report';

const USERS = 500;
const CONVERSATIONS = 500;
const WRITES = 2_000;
const SHARES = 300;
const AT = new Date().toISOString();

const toRow = (conversation: number, sequence: number, isDone: boolean) => {
  const read = { sequence, at: AT };
  return {
    entry: `shop/0198a2c4-7f3e-7abc-8def-${String(conversation).padStart(12, '0')}`,
    read,
    ...(isDone && { done: read }),
  };
};

/** Each user has read all of their conversations. The first one's session stays open. */
async function addUsers(hub: Hub, dataDir: string, count: number): Promise<HubSession> {
  const admin = await HubSession.open(hub.port, fs.readFileSync(path.join(dataDir, 'admin.token'), 'utf8').trim());
  const positions = Array.from({ length: CONVERSATIONS }, (_, conversation) => toRow(conversation, 1, true));
  const addUser = async (index: number): Promise<HubSession> => {
    const answer = await admin.ask({ kind: 'register', project: 'bench', client: `user-${index}@desk` });
    if (answer.kind !== 'registered') throw new Error(`unexpected response to register: ${answer.kind}`);
    const session = await HubSession.open(hub.port, answer.token);
    await session.ask({ kind: 'positions_add', positions });
    return session;
  };
  for (let index = 1; index < count; index++) (await addUser(index)).close();
  return addUser(0).finally(() => admin.close());
}

async function measure(bench: Bench, userCount: number): Promise<Record<string, number>> {
  bench.say(`positions, ${userCount} users`);
  const closer = new Closer();
  try {
    const dataDir = bench.place.dir('hub');
    const hub = closer.add(await startHub(dataDir));
    const user = closer.add(await addUsers(hub, dataDir, userCount));
    const publisher = await hub.openSession();
    let sequence = 1;
    const move = (isDone: boolean) =>
      user.ask({ kind: 'positions_add', positions: [toRow(++sequence % CONVERSATIONS, sequence, isDone)] });

    const measureCpu = async (isDone: boolean): Promise<number> => {
      const startSeconds = cpuSeconds(hub.child.pid);
      for (let count = 0; count < WRITES; count++) await move(isDone);
      return ((cpuSeconds(hub.child.pid) - startSeconds) * 1000) / WRITES;
    };
    const timeShare = async (isAfterDone: boolean): Promise<number> => {
      const times: number[] = [];
      for (let count = 0; count < SHARES; count++) {
        const done = isAfterDone ? move(true) : undefined;
        const startMs = performance.now();
        await publisher.publish();
        times.push(performance.now() - startMs);
        await done;
      }
      return times.sort((a, b) => a - b)[SHARES / 2] ?? NaN;
    };

    // The first rounds warm the hub up.
    await measureCpu(false);
    await timeShare(false);
    return {
      'CPU time for a read': await measureCpu(false),
      'CPU time for a Done': await measureCpu(true),
      'a share, median': await timeShare(false),
      'a share right behind a Done, median': await timeShare(true),
    };
  } finally {
    await closer.closeAll();
  }
}

export async function positionsGroup(bench: Bench): Promise<Row[]> {
  const alone = await measure(bench, 1);
  const crowded = await measure(bench, USERS);
  const common = { group: 'positions', unit: 'ms', durability: '' };
  return Object.entries(alone).flatMap(([name, ours]) => [
    figureRow({ ...common, name: `${name}, 1 user`, ours }),
    figureRow({ ...common, name: `${name}, ${USERS} users`, ours: crowded[name] ?? NaN, goal: atMost(2 * ours) }),
  ]);
}
