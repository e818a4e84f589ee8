/**
 * Measures the cost of `ctx check` on a Git repository made of copies of our own source files. If ast-grep is on the
 * PATH (`npm install -g @ast-grep/cli`), it is measured for comparison. CPU time includes child processes and threads.
 * Linux only.
 */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { listSourceFiles } from '../../support/source-files';
import type { Bench } from '../bench';
import { compareCosts, type Cost, measureCommand, runIn, MEMORY_METER } from '../command-cost';
import { CTX } from '../hub';
import { compareWithAlint } from '../peers/alint';
import { atMost, figureRow, missingRow, type Row } from '../report';

/** Each rule has a name, an RE2 pattern and, if one exists, an ast-grep equivalent. All rules apply to every file. */
export const CHECKED_RULES: readonly (readonly [name: string, forbid: string, astGrep?: object])[] = [
  ['no-console', String.raw`\bconsole\.log\(`, { pattern: 'console.log($$$)' }],
  ['no-eval', String.raw`\beval\(`, { pattern: 'eval($$$)' }],
  ['no-exit', String.raw`\bprocess\.exit\(`, { pattern: 'process.exit($$$)' }],
  ['no-random', String.raw`\bMath\.random\(`, { pattern: 'Math.random()' }],
  ['no-clock', String.raw`\bDate\.now\(`, { pattern: 'Date.now()' }],
  ['no-any', String.raw`\bas any\b`, { pattern: '$A as any' }],
  ['no-plain-error', String.raw`\bthrow new Error\(`, { pattern: 'throw new Error($$$)' }],
  ['no-var', String.raw`^\s*var\s`, { kind: 'variable_declaration' }],
  ['no-debugger', String.raw`^\s*debugger\b`, { kind: 'debugger_statement' }],
  ['no-todo', String.raw`(?i)\b(todo|fixme)\b`, { kind: 'comment', regex: String.raw`(?i)\b(todo|fixme)\b` }],
  ['timestamptz', String.raw`(?i)\bTIMESTAMP\s+(NOT|NULL|DEFAULT)\b`],
  ['no-select-star', String.raw`(?i)\bSELECT\s+\*`],
  ['no-latest', String.raw`^FROM \S+:latest`],
  ['no-trailing-space', String.raw`[ \t]+$`],
  ['no-access-key', String.raw`\bAKIA[0-9A-Z]{16}\b`],
];

/** Each copy of the rules has different patterns and globs, so that no work can be shared between them. */
function writeRules(tree: string, copies: number): void {
  fs.mkdirSync(path.join(tree, '.context/rules'), { recursive: true });
  for (let copy = 0; copy < copies; copy++) {
    for (const [name, forbid] of CHECKED_RULES) {
      const [globs, pattern] = copy === 0 ? ['**/*.ts', forbid] : [`**/*.{ts,x${copy}}`, `${forbid}|unused${copy}`];
      const text = `---\nglobs: '${globs}'\nforbid: '${pattern}'\n---\n# Follow ${name}\n`;
      fs.writeFileSync(path.join(tree, `.context/rules/${name}-${copy}.md`), text);
    }
  }
}

function createTree(bench: Bench, fileCount: number): { readonly tree: string; readonly megabytes: number } {
  const tree = path.join(bench.place.dir('check'), 'tree');
  const sources = listSourceFiles().map((file) => fs.readFileSync(file));
  let bytes = 0;
  for (let index = 0; index < fileCount; index++) {
    const folder = path.join(tree, 'src', `module-${Math.floor(index / 50)}`);
    const content = sources[index % sources.length] ?? '';
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(path.join(folder, `file-${index}.ts`), content);
    bytes += content.length;
  }
  runIn(tree, ['git', 'init', '-q']);
  runIn(tree, [process.execPath, CTX, 'init']);
  runIn(tree, [process.execPath, CTX, 'add', 'convention', 'Store timestamps in UTC']);
  writeRules(tree, 1);
  runIn(tree, ['git', 'add', '-A']);
  const settings = ['user.name=bench', 'user.email=bench@example.org', 'gc.auto=0'].flatMap((setting) => [
    '-c',
    setting,
  ]);
  runIn(tree, ['git', ...settings, 'commit', '-qm', 'Add files']);
  return { tree, megabytes: bytes / 1e6 };
}

function compareWithAstGrep(tree: string, ours: Cost, runs: number): Row[] {
  const name = '1,000 files, 15 rules';
  if (spawnSync('ast-grep', ['--version']).status !== 0) {
    return [missingRow({ group: 'check', name, against: 'ast-grep', note: 'ast-grep is not installed' })];
  }
  const rules = CHECKED_RULES.flatMap(([id, , rule]) =>
    rule === undefined ? [] : [{ id, language: 'ts', severity: 'warning', rule }],
  );
  const command = ['ast-grep', 'scan', '--inline-rules', rules.map((rule) => JSON.stringify(rule)).join('\n---\n')];
  return compareCosts(name, ours, `ast-grep, ${rules.length} rules`, measureCommand(tree, command, runs), 1);
}

export function checkGroup(bench: Bench): Promise<readonly Row[]> {
  bench.say('ctx check');
  const runs = bench.quick ? 3 : 9;
  const meter = path.join(bench.place.dir('meter'), 'meter.cjs');
  fs.writeFileSync(meter, MEMORY_METER);
  const measureCtx = (tree: string, ...args: string[]): Cost =>
    measureCommand(tree, [process.execPath, '-r', meter, CTX, ...args], runs);
  const figure = (name: string, ours: number, unit: string, max: number): Row =>
    figureRow({ group: 'check', name, ours, unit, goal: atMost(max), durability: '' });

  const { tree, megabytes } = createTree(bench, 1000);
  const all = measureCtx(tree, 'check', '--all');
  const astGrepRows = compareWithAstGrep(tree, all, runs);
  for (let index = 0; index < 5; index++) {
    fs.appendFileSync(path.join(tree, `src/module-0/file-${index}.ts`), "console.log('changed');\n");
  }
  const change = measureCtx(tree, 'check');
  const search = measureCtx(tree, 'search', 'timestamps');
  writeRules(tree, 10);
  const moreRules = measureCtx(tree, 'check', '--all');
  const moreFiles = measureCtx(createTree(bench, 10_000).tree, 'check', '--all');
  return Promise.resolve([
    ...compareCosts('5 changed files', change, 'ctx search, 1 entry', search),
    figure(`1,000 files (${megabytes.toFixed(1)} MB), 15 rules, time`, all.wallMs, 'ms', 1000),
    ...astGrepRows,
    ...compareCosts('10,000 files', moreFiles, '1,000 files', all, 10),
    ...compareCosts('150 rules', moreRules, '15 rules', all, 10),
    figure('10,000 files, peak memory', moreFiles.megabytes, 'MB', 150),
    figure('150 rules, peak memory', moreRules.megabytes, 'MB', 150),
    ...compareWithAlint(bench, runs),
  ]);
}
