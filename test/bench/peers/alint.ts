/**
 * Compares `ctx check --all` with alint (`pip install alint`) on a real Go repository, whose clone is given in
 * `CTX_BENCH_GO_REPOSITORY`. alint reports only the first match in a file, and ctx reports every line.
 */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import type { Bench } from '../bench';
import { compareCosts, measureCommand, runIn } from '../command-cost';
import { CTX } from '../hub';
import { missingRow, type Row } from '../report';

const PATTERNS = Object.entries({
  'no-panic': String.raw`\bpanic\(`,
  'no-print': String.raw`\bfmt\.Print(f|ln)?\(`,
  'no-setenv': String.raw`\bos\.Setenv\(`,
  'no-sleep': String.raw`\btime\.Sleep\(`,
  'no-context-value': String.raw`context\.WithValue\(`,
  'no-exit': String.raw`\bos\.Exit\(`,
  'no-init': String.raw`^func init\(\)`,
  'use-any': String.raw`interface\{\}`,
  'no-todo': String.raw`(?i)\b(todo|fixme)\b`,
  'wrap-errors': String.raw`fmt\.Errorf\(.*%v", err\)`,
});
const NAME = 'Go repository, 10 rules';
const MAX_TIMES_ALINT = 4;
const MAX_TIMES_WITHOUT_SKIP = 2;

export function writeRules(tree: string, skip?: string): void {
  fs.mkdirSync(path.join(tree, '.context/rules'), { recursive: true });
  for (const [id, pattern] of PATTERNS) {
    const forbid = skip === undefined ? ` '${pattern}'` : `\n  pattern: '${pattern}'\n  skip: [${skip}]`;
    fs.writeFileSync(
      path.join(tree, `.context/rules/${id}.md`),
      `---\nglobs: '*.go'\nforbid:${forbid}\n---\n# ${id}\n`,
    );
  }
}

function writeAlintRules(tree: string): void {
  const common = { kind: 'file_content_forbidden', paths: '**/*.go', level: 'warning' };
  const rules = PATTERNS.map(([id, pattern]) => ({ id, ...common, pattern: `(?m)${pattern}` }));
  fs.writeFileSync(path.join(tree, '.alint.yml'), JSON.stringify({ version: 1, rules }));
}

export function compareWithAlint(bench: Bench, runs: number): Row[] {
  const missing = (note: string): Row[] => [missingRow({ group: 'check', name: NAME, against: 'alint', note })];
  const repository = process.env['CTX_BENCH_GO_REPOSITORY'];
  if (repository === undefined) return missing('CTX_BENCH_GO_REPOSITORY is not set');
  if (spawnSync('alint', ['--version']).status !== 0) return missing('alint is not installed');
  const home = bench.place.dir('alint');
  const tree = path.join(home, 'tree');
  runIn(home, ['git', 'clone', '-q', '--shared', path.resolve(repository), tree]);
  const command = [process.execPath, CTX, 'check', '--all'];
  writeRules(tree);
  writeAlintRules(tree);
  const plain = measureCommand(tree, command, runs);
  const alint = measureCommand(tree, ['alint', 'check'], runs);
  writeRules(tree, 'tests, generated, comments, strings');
  const skipping = measureCommand(tree, command, runs);
  return [
    ...compareCosts(NAME, plain, 'alint', alint, MAX_TIMES_ALINT),
    ...compareCosts(`${NAME} with skip`, skipping, 'without skip', plain, MAX_TIMES_WITHOUT_SKIP),
  ];
}
