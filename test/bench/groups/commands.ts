/**
 * Measures the CPU time and memory usage of everyday commands, including the round trip to a local hub. Both metrics
 * are largely independent of background load. Entries and queries come from the real samples in `$CTX_SAMPLES`,
 * repeated as needed. If `$CTX_SAMPLES` isn't set, the entries and queries are generated.
 */

import { spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { EntryList } from '../../../core/model/protocol/web-api';
import { connectAgent } from '../../support/agent-client';
import { fillLog } from '../../support/fill-log';
import { startAgent } from '../agent';
import type { Bench } from '../bench';
import { CTX, type Hub, startHub } from '../hub';
import { cpuSeconds, residentBytes } from '../machine';
import { atMost, figureRow, type Row } from '../report';
import { type RunIn, runNode } from '../run-node';
import { median } from '../statistics';
import { signIn } from './page';
import { loadTexts, type Texts } from './texts';

const FEW = 3_000;
const MANY = 300_000;
const PROJECTS = 10;
const RUNS = 15;
/** The number of requests per measurement. The first half of the requests serve as a warm-up. */
const ANSWERS = 120;
/**
 * The pause between requests. Real users don't send requests back to back, and without a pause the process would have
 * to wait periodically to give other processes access to the database.
 */
const BETWEEN_MS = 15;
const MIB = 1024 * 1024;

/**
 * A script that is preloaded into the command to report the command's resource usage. The script avoids `maxRSS`, which
 * would include the benchmark process's peak memory.
 */
const METER = String.raw`process.on('exit', () => {
  const fs = require('node:fs');
  const { user, system } = process.cpuUsage();
  const [, kib] = /VmHWM:\s*(\d+)/.exec(fs.readFileSync('/proc/self/status', 'utf8'));
  fs.writeSync(3, JSON.stringify({ ms: (user + system) / 1000, mib: kib / 1024 }));
});`;

interface Cost {
  readonly ms: number;
  readonly mib: number;
}

function costOf(args: readonly string[], { cwd, env }: RunIn, input = ''): Promise<Cost> {
  const meter = path.join(cwd, '..', 'meter.cjs');
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, ['-r', meter, ...args], {
      cwd,
      env,
      stdio: ['pipe', 'ignore', 'ignore', 'pipe'],
    });
    let text = '';
    child.stdio[3]?.on('data', (part: Buffer) => (text += part.toString()));
    child.once('error', reject);
    child.once('close', (code) => {
      if (text === '' || code !== 0) return reject(new Error(`${args.join(' ')} exited with ${String(code)}.`));
      resolve(JSON.parse(text) as Cost);
    });
    child.stdin?.end(input);
  });
}

const row = (name: string, ours: number, unit: string, most?: number): Row =>
  figureRow({ group: 'commands', name, ours, unit, durability: '', ...(most && { goal: atMost(most) }) });

const mibIn = (dir: string): number =>
  fs
    .readdirSync(dir, { recursive: true })
    .reduce((sum, name) => sum + fs.statSync(path.join(dir, String(name))).size, 0) / MIB;

/** Connects the projects to the hub. Syncing the first project fills the cache that all the projects share. */
async function connectProjects(home: string, port: number, dataDir: string) {
  const env = { ...process.env, HOME: home, CTX_HOME: path.join(home, '.ctx') };
  const places = Array.from({ length: PROJECTS }, (_, at) => ({ cwd: path.join(home, `place-${at}`), env }));
  const syncs: number[] = [];
  for (const place of places) {
    fs.mkdirSync(place.cwd);
    await runNode([CTX, 'init'], place);
    const token = ['--token-file', path.join(dataDir, 'admin.token')];
    await runNode([CTX, 'connection', 'register', `127.0.0.1:${port}`, ...token, '--no-input'], place);
    syncs.push((await costOf([CTX, 'sync'], place)).ms / 1_000);
  }
  const [place = { cwd: home, env }] = places;
  const rows = [
    row('initial sync, first project', syncs[0] ?? NaN, 's'),
    row('… disk usage, shared by all projects', mibIn(path.join(env.CTX_HOME, 'received')), 'MiB'),
    row('initial sync, each additional project', median(syncs.slice(1)), 's', 1),
    row('… disk usage', mibIn(place.cwd), 'MiB', 12),
  ];
  return { place, rows };
}

/**
 * Measures a command, alternating its runs with runs of an empty Node process.
 * @param argsAt returns the arguments for a query
 */
async function commandRows(
  name: string,
  place: RunIn,
  { askedAt }: Texts,
  argsAt: (question: string) => string[],
  before?: () => Promise<unknown>,
) {
  const bare: Cost[] = [];
  const costs: Cost[] = [];
  for (let run = 0; run < RUNS; run++) {
    const { question: prompt } = askedAt(run);
    const input = JSON.stringify({ hook_event_name: 'UserPromptSubmit', cwd: place.cwd, prompt });
    await before?.();
    bare.push(await costOf(['-e', '0'], place));
    costs.push(await costOf([CTX, ...argsAt(prompt)], place, input));
  }
  const usual = (all: readonly Cost[], of: keyof Cost): number => median(all.map((cost) => cost[of]));
  const isHook = name.includes('--hook');
  return [
    row(name, usual(costs, 'ms'), 'ms', isHook ? 300 : undefined),
    row('… / node -e 0', usual(costs, 'ms') / usual(bare, 'ms'), ''),
    row('… peak memory', usual(costs, 'mib'), 'MiB'),
  ];
}

/** Returns the CPU time that a running process spends on one operation. */
async function msOf(pid: number, work: () => Promise<unknown>): Promise<number> {
  await delay(BETWEEN_MS);
  const began = cpuSeconds(pid);
  await work();
  return (cpuSeconds(pid) - began) * 1_000;
}

/** Returns the median measurement after warm-up. */
async function usually(measure: (run: number) => Promise<number>): Promise<number> {
  const times: number[] = [];
  for (let run = 0; run < ANSWERS; run++) times.push(await measure(run));
  return median(times.slice(ANSWERS / 2));
}

async function agentRows(place: RunIn, { askedAt }: Texts, count: number): Promise<readonly Row[]> {
  const { pid, search, close } = await startAgent(place);
  const ms = await usually((run) => msOf(pid, () => search(askedAt(run).words)));
  const mib = residentBytes(pid) / MIB;
  await close();
  return [row('ctx mcp, per response', ms, 'ms', count > FEW ? 100 : 10), row('… memory', mib, 'MiB')];
}

async function pageRows(hub: Hub, { askedAt }: Texts, count: number): Promise<readonly Row[]> {
  const { pid } = hub.child;
  const alone = residentBytes(pid);
  const { get } = await signIn(hub);
  const list = async (q = ''): Promise<EntryList> => (await get(`/v1/entries?q=${encodeURIComponent(q)}`)) as EntryList;
  const began = cpuSeconds(pid);
  while ((await list()).incomplete) await delay(count / 100);
  const indexing = cpuSeconds(pid) - began;
  const search = await usually((run) => msOf(pid, () => list(askedAt(run).question)));
  const same = await usually(() => msOf(pid, list));
  const { publish } = await hub.openSession();
  // Measure in pairs, because the machine's speed varies by more than the difference being measured.
  const more = await usually(() => publish().then(async () => (await msOf(pid, list)) - (await msOf(pid, list))));
  return [
    row('web UI, building the index', indexing, 's'),
    row('… search', search, 'ms', count > FEW ? 150 : 20),
    row('… listing recent entries', same, 'ms'),
    row('… extra cost after one new entry', more, 'ms', 5),
    row('… extra memory while in use', (residentBytes(pid) - alone) / MIB, 'MiB'),
  ];
}

/** Measures latency as seen by the official MCP client, rather than CPU time. */
async function hubAgentRow({ port, token }: Hub, { askedAt }: Texts): Promise<Row> {
  const agent = await connectAgent(`127.0.0.1:${port}`, token);
  const times: number[] = [];
  for (let run = 0; run < ANSWERS; run++) {
    await delay(BETWEEN_MS);
    const began = performance.now();
    await agent.call('search_team_knowledge', { query: askedAt(run).words });
    times.push(performance.now() - began);
  }
  await agent.close();
  return row('hub /mcp, per response', median(times.slice(ANSWERS / 2)), 'ms', 50);
}

async function rowsFor(count: number, bench: Bench): Promise<readonly Row[]> {
  bench.say(`commands with ${count} entries`);
  const home = bench.place.dir('commands');
  const dataDir = bench.place.dir('hub');
  const given = loadTexts();
  fs.writeFileSync(path.join(home, 'meter.cjs'), METER);
  await fillLog(dataDir, 1, count, given.entryAt);
  const hub = await startHub(dataDir);
  try {
    const { place, rows } = await connectProjects(home, hub.port, dataDir);
    rows.push(...(await commandRows('ctx search', place, given, (question) => ['search', question])));
    const { publish } = await hub.openSession();
    const search = (question: string): string[] => ['search', question];
    rows.push(...(await commandRows('ctx search, with one new entry', place, given, search, publish)));
    rows.push(...(await commandRows('ctx show', place, given, () => ['show', '12'])));
    rows.push(...(await agentRows(place, given, count)), ...(await pageRows(hub, given, count)));
    rows.push(await hubAgentRow(hub, given));
    await hub.close();
    const hook = ['agent', '--hook', '--prompt'];
    rows.push(...(await commandRows('ctx agent --hook --prompt, hub offline', place, given, () => hook)));
    return rows.map((result) => ({ ...result, name: `${count}: ${result.name}` }));
  } finally {
    await hub.close();
  }
}

export async function commandsGroup(bench: Bench): Promise<readonly Row[]> {
  const rows: Row[] = [];
  const counts = process.env['CTX_ENTRIES']?.split(',').map(Number) ?? (bench.quick ? [FEW] : [FEW, MANY]);
  for (const count of counts) rows.push(...(await rowsFor(count, bench)));
  return rows;
}
