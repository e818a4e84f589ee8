/**
 * Compares the run time of short commands with that of an empty Node process. Each command repeats until its time slice
 * ends.
 */

import fs from 'node:fs';
import path from 'node:path';
import { race, roundsWanted, type Bench } from '../bench';
import { runIn } from '../command-cost';
import { CTX } from '../hub';
import { writeRules } from '../peers/alint';
import { atMost, comparisonRow, type Goal, type Row } from '../report';
import type { Contender } from '../rounds';
import { repeat, runNode } from '../run-node';

const GROUP = 'startup';
const BARE_NODE = 'node -e 0';
const ADD = 'ctx add';
const VERSION = 'ctx --version';
const HOOK = 'ctx agent --hook';
const HELP = 'ctx --help';
const CHECK = 'ctx check, 1 file and 10 rules';
const MAX_TIMES_BARE_NODE = 3.5;
const withoutCache = (name: string): string => `${name}, no code cache`;

const ADD_ARGUMENTS = [
  ...['add', 'decision', 'Keep the log as JSON lines', '--context', 'Operators read it with jq'],
  ...['--rationale', 'Plain text lasts', '--consequence', 'Every line is parsed on start'],
];

/** Creates a repository in which one changed file has a violation. */
function createCheckedTree(bench: Bench): string {
  const tree = path.join(bench.place.dir('one-file'), 'tree');
  writeRules(tree);
  fs.writeFileSync(path.join(tree, 'main.go'), 'package main\n');
  runIn(tree, ['git', 'init', '-q']);
  runIn(tree, ['git', 'add', '-A']);
  runIn(tree, ['git', '-c', 'user.name=bench', '-c', 'user.email=bench@example.org', 'commit', '-qm', 'Add files']);
  fs.appendFileSync(path.join(tree, 'main.go'), 'func main() { panic(1) }\n');
  return tree;
}

export async function startupGroup(bench: Bench): Promise<readonly Row[]> {
  bench.say('command startup');
  const project = bench.place.dir('project');
  // Loading extra certificates slows every Node.js process alike, which would flatter the ratios.
  const env = { ...process.env, HOME: project, CTX_HOME: path.join(project, 'home'), NODE_EXTRA_CA_CERTS: undefined };
  const run = (args: readonly string[]): Promise<void> => runNode(args, { cwd: project, env });
  await run([CTX, 'init']);
  const decisions = path.join(project, '.context', 'DECISIONS.md');
  const initial = fs.readFileSync(decisions);
  const tree = createCheckedTree(bench);
  const withAndWithoutCache = (name: string, ...args: string[]): Contender[] => {
    const runWith = (cache?: string) => runNode([CTX, ...args], { cwd: tree, env: { ...env, CTX_CODE_CACHE: cache } });
    return [
      { name, slice: (ms) => repeat(ms, () => runWith()) },
      { name: withoutCache(name), slice: (ms) => repeat(ms, () => runWith('')) },
    ];
  };
  const contenders: readonly Contender[] = [
    { name: BARE_NODE, slice: (ms) => repeat(ms, () => run(['-e', '0'])) },
    { name: VERSION, slice: (ms) => repeat(ms, () => run([CTX, '--version'])) },
    { name: HOOK, slice: (ms) => repeat(ms, () => run([CTX, 'agent', '--hook'])) },
    ...withAndWithoutCache(HELP, '--help'),
    ...withAndWithoutCache(CHECK, 'check', 'main.go'),
    {
      name: ADD,
      slice: async (ms) => {
        fs.writeFileSync(decisions, initial);
        return repeat(ms, () => run([CTX, ...ADD_ARGUMENTS]));
      },
    },
  ];
  const finished = await race(bench, contenders);
  const row = { group: GROUP, other: BARE_NODE, measure: 'time', unit: 'runs/s' } as const;
  const rounds = roundsWanted(bench);
  const compare = (ours: string, details?: { goal?: Goal; durability?: string }): Row =>
    comparisonRow(finished, rounds, { ...row, name: `${ours}, time`, ours, durability: '', ...details });
  return [
    compare(ADD, { durability: 'the file is synced' }),
    compare(VERSION),
    compare(HOOK),
    ...[HELP, CHECK].flatMap((name) => [
      compare(name, { goal: atMost(MAX_TIMES_BARE_NODE) }),
      compare(withoutCache(name)),
    ]),
  ];
}
