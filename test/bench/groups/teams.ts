/** Measures what `@everyone` costs a share and a feed, on a hub with a few users and on one with many. */

import fs from 'node:fs';
import path from 'node:path';
import { type Bench, Closer } from '../bench';
import { CTX, startHub } from '../hub';
import { HubSession } from '../hub-session';
import { cpuSeconds } from '../machine';
import { atMost, figureRow, type Row } from '../report';
import { runNode } from '../run-node';

const FEW_USERS = 5;
const MANY_USERS = 500;
const ROUNDS = 15;

const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

/** Starts a hub whose users each have a project of their own. Two of them have a folder. */
async function createTeam(bench: Bench, closer: Closer, userCount: number) {
  const dataDir = bench.place.dir('hub');
  const hub = closer.add(await startHub(dataDir));
  const tokenFile = path.join(dataDir, 'admin.token');
  const admin = closer.add(await HubSession.open(hub.port, fs.readFileSync(tokenFile, 'utf8').trim()));
  for (let index = 2; index < userCount; index++)
    await admin.ask({ kind: 'register', project: `service-${index}`, client: `user-${index}@desk` });

  const connect = async (name: string) => {
    const cwd = bench.place.dir(name);
    const env = { ...process.env, HOME: cwd, CTX_HOME: path.join(cwd, 'home') };
    const run = (...args: string[]): Promise<void> => runNode([CTX, ...args], { cwd, env });
    await run('init');
    const names = ['--project', `${name}-app`, '--client', `${name}@desk`];
    await run('connection', 'register', `127.0.0.1:${hub.port}`, '--token-file', tokenFile, ...names);
    await run('feed');
    return run;
  };
  const writer = await connect('ada');
  const reader = await connect('bob');

  const times: Record<string, number[]> = { 'a share': [], 'a feed': [] };
  const startSeconds = cpuSeconds(hub.child.pid);
  const time = async (name: string, work: () => Promise<void>): Promise<void> => {
    const startMs = performance.now();
    await work();
    times[name]?.push(performance.now() - startMs);
  };
  return {
    async runRound(round: number): Promise<void> {
      const text = `@everyone, the limit is ${round} from today.`;
      await time('a share', () => writer('add', 'learning', `Limit ${round}`, '-m', text, '--share'));
      await time('a feed', () => reader('feed'));
    },
    summarize: (): Record<string, number> => ({
      ...Object.fromEntries(Object.entries(times).map(([name, values]) => [`${name}, median`, median(values)])),
      "the hub's CPU time for both": ((cpuSeconds(hub.child.pid) - startSeconds) * 1000) / ROUNDS,
    }),
  };
}

export async function teamsGroup(bench: Bench): Promise<Row[]> {
  bench.say('@everyone');
  const closer = new Closer();
  try {
    const small = await createTeam(bench, closer, FEW_USERS);
    const large = await createTeam(bench, closer, MANY_USERS);
    // Taking turns gives both the same background load.
    for (let round = 0; round < ROUNDS; round++) for (const team of [small, large]) await team.runRound(round);

    const common = { group: 'teams', unit: 'ms', durability: '' };
    const crowded = large.summarize();
    return Object.entries(small.summarize()).flatMap(([name, ours]) => [
      figureRow({ ...common, name: `${name}, ${FEW_USERS} users`, ours }),
      figureRow({
        ...common,
        name: `${name}, ${MANY_USERS} users`,
        ours: crowded[name] ?? NaN,
        goal: atMost(2 * ours),
      }),
    ]);
  } finally {
    await closer.closeAll();
  }
}
