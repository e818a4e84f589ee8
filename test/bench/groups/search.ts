/** Measures search time across many projects' entries, with `ctx search` and `ctx mcp`. */

import path from 'node:path';
import { ENTRY_TYPES, type StoredEntry } from '../../../core/model/entry/entry';
import { mirrorEntries } from '../../support/mirror';
import { startAgent } from '../agent';
import { race, roundsWanted, type Bench } from '../bench';
import { CTX } from '../hub';
import { comparisonRow, type Row } from '../report';
import type { Contender, Sample } from '../rounds';
import { repeat, type RunIn, runNode } from '../run-node';

const BARE_NODE = 'node -e 0';
const SEARCH = 'ctx search';
const MCP = 'ctx mcp';
const ENTRIES = 21_000;
const QUICK_ENTRIES = 2_100;
/** The typical word count of real decisions and learnings. */
const WORDS = 200;
const BATCH = 1_000;

/** Generates text with natural word frequencies: a few words are common, and most are rare. */
function words(seed: number): string {
  const chosen: string[] = [];
  for (let at = 0, state = seed; at < WORDS; at++) {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    chosen.push(
      `${'abcdefghijklmnopqrst'.charAt(state % 20)}${Math.floor(20_000 ** (state / 0x7fffffff)).toString(36)}`,
    );
  }
  return chosen.join(' ');
}

/** Generates an entry from one of 30 projects. */
export function entry(sequence: number): StoredEntry {
  const at = '2026-01-31T09:30:00Z';
  return {
    id: `e-${sequence}`,
    type: ENTRY_TYPES[sequence % ENTRY_TYPES.length] ?? 'decision',
    content: `Entry ${sequence}\n\n${words(sequence)}`,
    origin: `project-${sequence % 30}`,
    client: 'ada@laptop',
    timestamp: at,
    received_at: at,
    sequence,
    digest: `1.${'A'.repeat(22)}`,
  };
}

/** Stores generated entries from 30 projects in the local cache. */
async function receive(project: string, env: NodeJS.ProcessEnv, count: number): Promise<void> {
  for (let first = 1; first <= count; first += BATCH) {
    await mirrorEntries(
      project,
      env,
      Array.from({ length: BATCH }, (_, index) => entry(first + index)),
    );
  }
}

/** Measures the time from process start to the first response. */
async function firstAnswers(sliceMs: number, place: RunIn): Promise<Sample> {
  let seconds = 0;
  let count = 0;
  while (seconds * 1000 < sliceMs) {
    const began = performance.now();
    const agent = await startAgent(place);
    seconds += (performance.now() - began) / 1000;
    count += 1;
    await agent.close();
  }
  return { count, seconds };
}

export async function searchGroup(bench: Bench): Promise<readonly Row[]> {
  const count = bench.quick ? QUICK_ENTRIES : ENTRIES;
  bench.say(`search, ${count} entries`);
  const project = bench.place.dir('project');
  const env = { ...process.env, HOME: project, CTX_HOME: path.join(project, 'home') };
  const run = (args: readonly string[]): Promise<void> => runNode(args, { cwd: project, env });
  await run([CTX, 'init']);
  await receive(project, env, count);
  const question = words(count).split(' ').slice(0, 8);
  const contenders: readonly Contender[] = [
    { name: BARE_NODE, slice: (ms) => repeat(ms, () => run(['-e', '0'])) },
    { name: SEARCH, slice: (ms) => repeat(ms, () => run([CTX, 'search', ...question])) },
    { name: MCP, slice: (ms) => firstAnswers(ms, { cwd: project, env }) },
  ];
  const finished = await race(bench, contenders);
  return [
    comparisonRow(finished, roundsWanted(bench), {
      group: 'search',
      name: `${SEARCH} over ${count} entries, time`,
      ours: SEARCH,
      other: BARE_NODE,
      measure: 'time',
      unit: 'runs/s',
      durability: '',
    }),
    comparisonRow(finished, roundsWanted(bench), {
      group: 'search',
      name: `${MCP}, time to first response`,
      ours: MCP,
      other: BARE_NODE,
      measure: 'time',
      unit: 'starts/s',
      durability: '',
    }),
  ];
}
