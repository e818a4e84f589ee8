/**
 * Compares the run time of short commands with that of an empty Node process. Each command repeats until its time slice
 * ends.
 */
import fs from 'node:fs';
import path from 'node:path';
import { race, roundsWanted, type Bench } from '../bench';
import { CTX } from '../hub';
import { atMost, comparisonRow, missingRow, type Goal, type Row } from '../report';
import type { Contender } from '../rounds';
import { repeat, runNode } from '../run-node';

const GROUP = 'startup';
const BARE_NODE = 'node -e 0';
const ADD = 'ctx add';
const VERSION = 'ctx --version';
const HOOK = 'ctx agent --hook';

const ONLY_IN_AN_EDITOR = 'requires an editor, which the benchmark does not start';
const IN_AN_EDITOR: readonly (readonly [name: string, goal: Goal])[] = [
  ['extension activation (own code only), ms', atMost(50)],
  ['extension, opening a feed of 10,000 entries, ms', atMost(200)],
];

const ADD_ARGUMENTS = [
  ...['add', 'decision', 'Keep the log as JSON lines', '--context', 'Operators read it with jq'],
  ...['--rationale', 'Plain text lasts', '--consequence', 'Every line is parsed on start'],
];

export async function startupGroup(bench: Bench): Promise<readonly Row[]> {
  bench.say('command startup');
  const project = bench.place.dir('project');
  const env = { ...process.env, HOME: project, CTX_HOME: path.join(project, 'home') };
  const run = (args: readonly string[]): Promise<void> => runNode(args, { cwd: project, env });
  await run([CTX, 'init']);
  const decisions = path.join(project, '.context', 'DECISIONS.md');
  const initial = fs.readFileSync(decisions);
  const contenders: readonly Contender[] = [
    { name: BARE_NODE, slice: (ms) => repeat(ms, () => run(['-e', '0'])) },
    { name: VERSION, slice: (ms) => repeat(ms, () => run([CTX, '--version'])) },
    { name: HOOK, slice: (ms) => repeat(ms, () => run([CTX, 'agent', '--hook'])) },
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
  return [
    comparisonRow(finished, rounds, {
      ...row,
      name: `${ADD}, time`,
      ours: ADD,
      durability: 'the file is synced',
    }),
    comparisonRow(finished, rounds, {
      ...row,
      name: `${VERSION}, time`,
      ours: VERSION,
      durability: '',
    }),
    comparisonRow(finished, rounds, {
      ...row,
      name: `${HOOK}, time`,
      ours: HOOK,
      durability: '',
    }),
    // Measuring these goals requires an editor, so they are only listed here.
    ...IN_AN_EDITOR.map(([name, goal]) => missingRow({ group: GROUP, name, goal, note: ONLY_IN_AN_EDITOR })),
  ];
}
