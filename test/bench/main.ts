/**
 * The `npm run bench` entry point, which runs the selected benchmark groups, prints a table for each group and writes
 * test-output/bench.json. A missed performance goal never causes the run to fail.
 */

import type { Bench, Group } from './bench';
import { adoptionGroup } from './groups/adoption';
import { chatGroup } from './groups/chat';
import { checkGroup } from './groups/check';
import { checkoutGuidesGroup } from './groups/checkout-guides';
import { clusterGroup } from './groups/cluster';
import { editorGroup } from './groups/editor';
import { fanOutGroup } from './groups/fanout';
import { growthGroup } from './groups/growth';
import { guideMeaningGroup } from './groups/guide-meaning';
import { guidesGroup } from './groups/guides';
import { idleGroup } from './groups/idle';
import { imagesGroup } from './groups/images';
import { memoryGroup } from './groups/memory';
import { mirrorGroup, mirrorNodesGroup } from './groups/mirror';
import { pageGroup } from './groups/page';
import { positionsGroup } from './groups/positions';
import { postgresGroup } from './groups/postgres';
import { projectHomeGroup } from './groups/project-home';
import { promptsGroup } from './groups/prompts';
import { publishGroup } from './groups/publish';
import { readsGroup, shareGroup } from './groups/reads';
import { recallGroup } from './groups/recall';
import { recordsGroup } from './groups/records';
import { recoveryGroup } from './groups/recovery';
import { replayGroup } from './groups/replay';
import { semanticGroup } from './groups/semantic';
import { shareToSeenGroup } from './groups/share-to-seen';
import { startupGroup } from './groups/startup';
import { teamsGroup } from './groups/teams';
import { describeMachine } from './machine';
import { findPeers, describePeers } from './peers/peers';
import { Place } from './place';
import { formatTable, writeJson, type Row } from './report';

const GROUPS: Readonly<Record<string, Group>> = {
  publish: publishGroup,
  fanout: fanOutGroup,
  replay: replayGroup,
  recovery: recoveryGroup,
  memory: memoryGroup,
  startup: startupGroup,
  growth: growthGroup,
  reads: readsGroup,
  share: shareGroup,
  check: checkGroup,
  editor: editorGroup,
  records: recordsGroup,
  'checkout-guides': checkoutGuidesGroup,
  recall: recallGroup,
  semantic: semanticGroup,
  prompts: promptsGroup,
  idle: idleGroup,
  mirror: mirrorGroup,
  'mirror-nodes': mirrorNodesGroup,
  guides: guidesGroup,
  'guide-meaning': guideMeaningGroup,
  images: imagesGroup,
  page: pageGroup,
  'project-home': projectHomeGroup,
  adoption: adoptionGroup,
  'share-to-seen': shareToSeenGroup,
  chat: chatGroup,
  positions: positionsGroup,
  teams: teamsGroup,
  cluster: clusterGroup,
  postgres: postgresGroup,
};

const RESULT = 'test-output/bench.json';
const USAGE = `usage: npm run bench -- [--only ${Object.keys(GROUPS).join(',')}] [--quick] [--in-memory]`;
const EXIT_USAGE = 64;

interface Arguments {
  readonly groups: readonly (readonly [string, Group])[];
  readonly quick: boolean;
  /** Keeps every server's data on a RAM disk, where an fsync costs nothing. */
  readonly inMemory: boolean;
}

function parseArguments(argv: readonly string[]): Arguments | undefined {
  let names = Object.keys(GROUPS);
  let quick = false;
  let inMemory = false;
  const rest = [...argv];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (word === '--quick') quick = true;
    else if (word === '--in-memory') inMemory = true;
    else if (word === '--only') names = (rest.shift() ?? '').split(',');
    else return undefined;
  }
  const groups = names.flatMap((name) => {
    const group = GROUPS[name];
    return group === undefined ? [] : [[name, group] as const];
  });
  return groups.length === names.length ? { groups, quick, inMemory } : undefined;
}

async function runGroup(name: string, group: Group, bench: Bench): Promise<readonly Row[]> {
  const rows = await group(bench);
  console.log(`\n${formatTable(name, rows)}\n`);
  return rows;
}

async function main(): Promise<number> {
  const chosen = parseArguments(process.argv.slice(2));
  if (chosen === undefined) {
    console.error(USAGE);
    return EXIT_USAGE;
  }
  const place = new Place(chosen);
  process.once('exit', () => place.remove());
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
  const peers = findPeers();
  const machine = {
    ...describeMachine(),
    peers: describePeers(peers),
    quick: String(chosen.quick),
    inMemory: String(chosen.inMemory),
  };
  console.log(
    Object.entries(machine)
      .map(([key, value]) => `${key}: ${value}`)
      .join('\n'),
  );
  const bench: Bench = { quick: chosen.quick, place, peers, say: (text) => console.error(`… ${text}`) };
  const rows: Row[] = [];
  let failed = 0;
  for (const [name, group] of chosen.groups) {
    try {
      rows.push(...(await runGroup(name, group, bench)));
    } catch (error) {
      failed += 1;
      console.error(
        `${name} could not be measured: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
      );
    }
  }
  writeJson(RESULT, machine, rows);
  console.log(`Written: ${RESULT}`);
  return failed === 0 ? 0 : 1;
}

main().then(
  (code) => process.exit(code),
  (error: unknown) => {
    console.error(error);
    process.exit(1);
  },
);
