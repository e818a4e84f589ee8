/** Measures everyday commands and a share in a large project, in turns with an empty process. */

import fs from 'node:fs';
import path from 'node:path';
import { fillLog } from '../../support/fill-log';
import { type Bench, Closer, type Group } from '../bench';
import { runIn } from '../command-cost';
import { CTX, startHub } from '../hub';
import { atMost, figureRow, type Row } from '../report';
import { median } from '../statistics';
import { formatDecisions, loadTexts } from './texts';

const OWN_ENTRIES = 3_000;
const OTHER_ENTRIES = 1_000;
const WARM_UP_ROUNDS = 3;
/** Each command, and its goal as a multiple of an empty process. */
const COMMANDS = [
  [['search', 'how do we manage certificates'], 6],
  [['feed'], 8],
  [['status'], 6],
  [['review'], 45],
] as const;

/** A project's decisions, and the goal for a share there as a multiple of an empty process. */
const SHARE_GOALS = [
  [0, 'one file', 11],
  [300, 'one file', 12],
  [3_000, 'one file', 12],
  [3_000, 'one file per entry', 12],
] as const;
const SHARE = ['add', 'decision', 'Renew certificates early', '-m', 'One expired on a weekend.', '--share'];

const row = (name: string, ours: number, unit: string, most?: number): Row =>
  figureRow({ group: 'reads', name, ours, unit, durability: '', ...(most && { goal: atMost(most) }) });

const runCtx = (tree: string, ...args: readonly string[]): string => runIn(tree, [process.execPath, CTX, ...args]);

function timeNode(tree: string, args: readonly string[]): number {
  const startMs = performance.now();
  runIn(tree, [process.execPath, ...args]);
  return performance.now() - startMs;
}

/** @returns the median of each measurement */
function measureInTurns({ quick }: Bench, measurements: readonly (() => number)[]): number[] {
  const rounds = Array.from({ length: WARM_UP_ROUNDS + (quick ? 3 : 9) }, () =>
    measurements.map((measure) => measure()),
  ).slice(WARM_UP_ROUNDS);
  return measurements.map((_, index) => median(rounds.map((round) => round[index] ?? NaN)));
}

/** Starts a hub that already has some entries, and connects a new project to it. */
async function startProject({ place }: Bench, closer: Closer, count: number): Promise<string> {
  const dataDir = place.dir('hub');
  await fillLog(dataDir, 1, count, loadTexts().entryAt);
  const hub = closer.add(await startHub(dataDir));
  const tree = path.join(place.dir('reads'), 'shop');
  fs.mkdirSync(tree);
  fs.writeFileSync(path.join(tree, '../.gitconfig'), '[user]\nname = ada\nemail = ada@example.org\n');
  runIn(tree, ['git', 'init', '-q', '-b', 'main']);
  runCtx(tree, 'init');
  const token = ['--token-file', path.join(dataDir, 'admin.token')];
  runCtx(tree, 'connection', 'register', `127.0.0.1:${hub.port}`, ...token, '--no-input');
  return tree;
}

type Layout = 'one file' | 'one file per entry';

function writeDecisions(tree: string, count: number, layout: Layout): void {
  const decisions = formatDecisions(OTHER_ENTRIES, count);
  if (layout === 'one file') {
    fs.writeFileSync(path.join(tree, '.context/DECISIONS.md'), `# Decisions\n\n${decisions.join('')}`);
    return;
  }

  runCtx(tree, 'init', '--one-file-per-entry');
  const folder = path.join(tree, '.context/entries/decisions');
  fs.mkdirSync(folder, { recursive: true });
  for (const [index, text] of decisions.entries()) fs.writeFileSync(path.join(folder, `${index}.md`), text);
}

/** Starts a project whose decisions are committed and shared. */
async function startFilledProject(
  bench: Bench,
  closer: Closer,
  decisionCount: number,
  layout: Layout,
): Promise<string> {
  const tree = await startProject(bench, closer, OTHER_ENTRIES);
  writeDecisions(tree, decisionCount, layout);
  runIn(tree, ['git', 'add', '-A']);
  runIn(tree, ['git', 'commit', '-qm', 'Add decisions']);
  if (decisionCount > 0) runCtx(tree, 'share', '--type', 'decision');
  runCtx(tree, 'sync');
  return tree;
}

async function measureLargeProject(bench: Bench, closer: Closer): Promise<Row[]> {
  const tree = await startFilledProject(bench, closer, OWN_ENTRIES, 'one file');
  return COMMANDS.flatMap(([args, goal]) => {
    const [emptyMs = NaN, ms = NaN] = measureInTurns(bench, [
      () => timeNode(tree, ['-e', '0']),
      () => timeNode(tree, [CTX, ...args]),
    ]);
    return [row(`ctx ${args[0]}`, ms, 'ms'), row('… / node -e 0', ms / emptyMs, '', goal)];
  });
}

export const readsGroup: Group = async (bench) => {
  const closer = new Closer();
  try {
    return await measureLargeProject(bench, closer);
  } finally {
    await closer.closeAll();
  }
};

/** Times the main job, from the command to the hub's acknowledgment, in projects of several sizes. */
export const shareGroup: Group = async (bench) => {
  const closer = new Closer();
  try {
    const rows: Row[] = [];
    for (const [decisionCount, layout, goal] of SHARE_GOALS) {
      const tree = await startFilledProject(bench, closer, decisionCount, layout);
      const [emptyMs = NaN, ms = NaN] = measureInTurns(bench, [
        () => timeNode(tree, ['-e', '0']),
        () => timeNode(tree, [CTX, ...SHARE]),
      ]);
      rows.push(
        row(`ctx add --share, ${decisionCount} decisions, ${layout}`, ms, 'ms'),
        row('… / node -e 0', ms / emptyMs, '', goal),
      );
    }
    return rows.map((shareRow) => ({ ...shareRow, group: 'share' }));
  } finally {
    await closer.closeAll();
  }
};
