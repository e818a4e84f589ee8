/** Runs a real hub process with `ctx hub start`, with rate limits disabled and one registered client. */

import fs from 'node:fs';
import path from 'node:path';
import { startChild, type Child } from './children';
import { Deliveries } from './deliveries';
import { openHubListener } from './hub-listener';
import { HubSession } from './hub-session';
import type { HubSocket } from './hub-socket';
import type { FanOut } from './loops';
import { cpuSeconds } from './machine';

export const HUB_DURABILITY = 'hub: fdatasync before acknowledging';

export const CTX = path.resolve('dist/ctx.js');
const START_DEADLINE_MS = 120_000;
/**
 * Flags that lift the configurable rate and session limits. Message validation stays on. Like every server in the
 * comparison, the hub runs without TLS.
 */
export const LIMITS_OFF = [
  '--behind-proxy',
  '127.0.0.1',
  '--no-rate-limit',
  '--max-sessions',
  '5000',
  '--max-sessions-per-token',
  '5000',
];

export interface Hub {
  readonly child: Child;
  readonly port: number;
  readonly token: string;
  readonly openSession: () => Promise<HubSession>;
  readonly fanOut: (listeners: number) => Promise<FanOut>;
  readonly close: () => Promise<void>;
}

/** Starts a hub and waits until it prints its address. */
export async function launchHub(
  dataDir: string,
  nodeOptions: readonly string[] = [],
  flags: readonly string[] = [],
  program = CTX,
): Promise<{ child: Child; port: number }> {
  const args = [...nodeOptions, program, 'hub', 'start', '--port', '0', '--data-dir', dataDir, ...LIMITS_OFF, ...flags];
  const home = path.dirname(dataDir);
  const child = await startChild('ctx hub', process.execPath, args, {
    cwd: home,
    env: { ...process.env, HOME: home, CTX_HOME: path.join(home, 'ctx-home') },
  });
  const port = Number((await child.says(/listening on 127\.0\.0\.1:(\d+)/, START_DEADLINE_MS))[1]);
  return { child, port };
}

export async function startHub(
  dataDir: string,
  nodeOptions: readonly string[] = [],
  flags: readonly string[] = [],
  program = CTX,
): Promise<Hub> {
  const { child, port } = await launchHub(dataDir, nodeOptions, flags, program);
  const secretsDir = flags.find((_, index) => flags[index - 1] === '--secrets') ?? dataDir;
  const admin = await HubSession.open(port, fs.readFileSync(path.join(secretsDir, 'admin.token'), 'utf8').trim());
  // Hubs that share a database also share clients, so give each hub its own client name.
  const answer = await admin.ask({ kind: 'register', project: 'bench', client: `port-${port}@loopback` });
  admin.close();
  if (answer.kind !== 'registered') throw new Error(`unexpected response to register: ${answer.kind}`);
  const { token } = answer;
  const closing: (() => void)[] = [];
  const openSession = async (): Promise<HubSession> => {
    const session = await HubSession.open(port, token);
    closing.push(() => session.close());
    return session;
  };
  return {
    child,
    port,
    token,
    openSession,
    fanOut: async (listeners) => {
      const { fanOut, sockets } = await openFanOut({ child, port, token }, await openSession(), listeners);
      closing.push(() => {
        for (const socket of sockets) socket.close();
      });
      return fanOut;
    },
    close: async () => {
      for (const close of closing) close();
      await child.stop();
    },
  };
}

async function openFanOut(
  hub: Pick<Hub, 'child' | 'port' | 'token'>,
  session: HubSession,
  listeners: number,
): Promise<{ fanOut: FanOut; sockets: HubSocket[] }> {
  const deliveries = new Deliveries(listeners);
  const cursor = session.hello.head;
  const sockets: HubSocket[] = [];
  for (let i = 0; i < listeners; i += 1) {
    const onSequence = (sequence: number): void => deliveries.update(i, sequence - cursor.sequence);
    sockets.push(await openHubListener({ ...hub, cursor, onSequence }));
  }
  const fanOut: FanOut = {
    listeners,
    publish: (entries) => Promise.all(Array.from({ length: entries }, session.publish)),
    reached: (entries) => deliveries.reached(entries),
    cpuSeconds: () => cpuSeconds(hub.child.pid),
  };
  return { fanOut, sockets };
}
