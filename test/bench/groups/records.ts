/**
 * Measures reading decision records in place, in a large repository that has no `.context`.
 *
 * To use real records, set CTX_BENCH_RECORDS to a folder that has them, at any depth. To compare a project that has no
 * records with another version, set CTX_BENCH_BASELINE to a folder in which that version is built.
 */

import fs from 'node:fs';
import path from 'node:path';
import { getAt } from '../../../core/base/get-at';
import { readProtocolReference } from '../../support/doc-pages';
import type { Bench, Group } from '../bench';
import { compareCosts, type Cost, measureCommand, MEMORY_METER, runIn } from '../command-cost';
import { atMost, type Row } from '../report';

const FILES_PER_FOLDER = 20;
const FEW_RECORDS = 300;
const MANY_RECORDS = 3_000;
const COMMANDS = { search: ['search', 'database', 'migration'], why: ['why', 'cited.ts'] } as const;

export function loadTexts(): readonly string[] {
  const folder = process.env['CTX_BENCH_RECORDS'];
  if (folder === undefined) {
    const paragraphs = readProtocolReference()
      .split('\n\n')
      .filter((text) => /^\w/.test(text));
    return paragraphs.map(
      (text, index) =>
        `# Protocol choice\n\n## Status\n\nAccepted\n\n## Context\n\n${paragraphs.slice(index, index + 15).join('\n\n')}\n\n## Decision\n\n${text}\n`,
    );
  }
  const files = fs
    .readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\d[^/]*\.md$/.test(file));
  if (files.length === 0) throw new Error(`${folder} has no numbered Markdown files`);
  return files.sort().map((file) => fs.readFileSync(path.join(folder, file), 'utf8'));
}

function write(tree: string, file: string, text: string): void {
  fs.mkdirSync(path.dirname(path.join(tree, file)), { recursive: true });
  fs.writeFileSync(path.join(tree, file), text);
}

function commitAll(tree: string): void {
  runIn(tree, ['git', 'add', '-A']);
  runIn(tree, [
    'git',
    '-c',
    'user.name=ada',
    '-c',
    'user.email=ada@example.org',
    '-c',
    'gc.auto=0',
    'commit',
    '-qm',
    'Add files',
  ]);
}

function createRepository({ place, quick }: Bench): string {
  const tree = path.join(place.dir('records'), 'shop');
  for (let index = 0; index < (quick ? 5_000 : 50_000); index++) {
    const folder = Math.floor(index / FILES_PER_FOLDER);
    write(tree, `src/area${folder % 50}/part${folder}/file${index}.ts`, 'export {};\n');
  }
  write(tree, 'cited.ts', '// See ADR-7 and ADR-120.\n');
  write(tree, '../meter.js', MEMORY_METER);
  runIn(tree, ['git', 'init', '-q']);
  commitAll(tree);
  return tree;
}

const ctx = (args: readonly string[], build = '.'): string[] => [
  process.execPath,
  '-r',
  '../meter.js',
  path.resolve(build, 'dist/ctx.js'),
  ...args,
];

function measureWithoutRecords(tree: string, runs: number): Row[] {
  const baseline = process.env['CTX_BENCH_BASELINE'];
  if (baseline === undefined) return [];
  runIn(tree, ctx(['init']));
  runIn(tree, ctx(['add', 'decision', 'Review each database migration', '-m', 'They are hard to undo.']));
  // Both versions save compiled code only for a user who has this folder.
  fs.mkdirSync(path.join(tree, '../.ctx'), { recursive: true, mode: 0o700 });
  const measure = (build?: string): Cost => measureCommand(tree, ctx(COMMANDS.search, build), runs);
  const rows = compareCosts('search without records', measure(), 'baseline', measure(baseline), 1);
  fs.rmSync(path.join(tree, '.context'), { recursive: true });
  return rows;
}

function measureRecords(tree: string, count: number, runs: number): ReadonlyMap<string, Cost> {
  const texts = loadTexts();
  for (let index = 0; index < count; index++)
    write(tree, `docs/adr/${String(index + 1).padStart(4, '0')}-choice.md`, getAt(texts, index % texts.length));
  commitAll(tree);
  const costs = new Map<string, Cost>();
  for (const [name, args] of Object.entries(COMMANDS)) {
    costs.set(
      `first ${name}`,
      measureCommand(tree, ['sh', '-c', 'rm -rf ../.ctx && exec "$@"', 'sh', ...ctx(args)], 1),
    );
    costs.set(name, measureCommand(tree, ctx(args), runs));
  }
  return costs;
}

function compareGrowth(name: string, many: Cost, few: Cost): Row[] {
  const maxRatio = MANY_RECORDS / FEW_RECORDS;
  const against = `${FEW_RECORDS} records`;
  const ratio = many.megabytes / few.megabytes;
  const memory = {
    unit: 'MB',
    ours: many.megabytes,
    other: few.megabytes,
    ratio,
    goal: atMost(maxRatio),
    reached: ratio <= maxRatio,
  };
  return [
    ...compareCosts(name, many, against, few, maxRatio),
    { group: 'records', name: `${name}, memory`, against, durability: '', ...memory },
  ];
}

export const recordsGroup: Group = (bench) => {
  const tree = createRepository(bench);
  const runs = bench.quick ? 3 : 10;
  const rows = measureWithoutRecords(tree, 2 * runs);
  const empty = measureCommand(tree, [process.execPath, '-e', '0'], 3 * runs);
  const few = measureRecords(tree, FEW_RECORDS, runs);
  for (const [name, cost] of few)
    rows.push(
      ...compareCosts(`${name}, ${FEW_RECORDS} records`, cost, 'empty Node.js', empty, name in COMMANDS ? 10 : 50),
    );
  for (const [name, cost] of bench.quick ? [] : measureRecords(tree, MANY_RECORDS, runs))
    rows.push(...compareGrowth(`${name}, ${MANY_RECORDS} records`, cost, few.get(name) ?? cost));
  return Promise.resolve(rows.map((row) => ({ ...row, group: 'records' })));
};
