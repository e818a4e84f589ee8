// `npm run test:mutants`: builds the product with one mutant from mutants.mjs at a time, and reports the test that
// catches it.
//   -- --only WORD               only mutants whose name or location contains WORD
//   -- --changed [--minutes N]   only mutants in files whose code is uncommitted or changed in the last day of history;
//                                starts no new mutants after N minutes, and varies the order by commit
// Prints `N passed, N failed` at the end. A mutant that no test kills is a failure (see verdict.mjs).
// Mutants run concurrently, at low priority.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { transformSync } from 'esbuild';
import { bundleProducts, bundleTests } from '../../../esbuild.mjs';
import { WITHOUT_CERTIFICATES } from '../../../scripts/runner/suites.mjs';
import { mutants } from './mutants.mjs';
import { edited, patched } from './patched.mjs';
import { judge, runMocha, selectTest } from './verdict.mjs';

/**
 * One more than the number of cores, because tests of the built CLI spend most of their time waiting for child
 * processes.
 */
const AT_ONCE = os.availableParallelism() + 1;
/** Many mutants make a test hang. Tests of the source are quick, so they needn't wait for the default timeout. */
const SOURCE_TIMEOUT_MS = 60_000;
const OUT = 'dist-test/mutants';
/** Tests in these folders run the source directly. All other tests run the built `ctx`. */
const RUNS_SOURCE =
  /^test\/(?:unit|fault-injection\/simulation|integration\/(?:modules|conformance\/(?:engine|raft)))\b/;

function testFiles(names) {
  return names.flatMap((name) =>
    fs.statSync(name).isDirectory()
      ? fs
          .readdirSync(name, { recursive: true })
          .filter((file) => file.endsWith('.test.ts'))
          .map((file) => path.join(name, file))
      : [name],
  );
}

function runTests(folder, args) {
  return runMocha([...args, path.posix.join(folder, 'test/**/*.test.js')], {
    ...process.env,
    ...WITHOUT_CERTIFICATES,
    CTX_DIST: path.resolve(folder, 'dist'),
    CTX_CODE_CACHE: path.resolve(folder, 'code-cache'),
    // One short run may never reach the state that a mutant gets wrong. The first failure ends the runs.
    CTX_MIRROR_RUNS: '10',
    CTX_TEAM_RUNS: '10',
    CTX_TEAM_SHORTEN_SECONDS: '0',
  });
}

/** Halves the time that building the products takes, by leaving out source maps and, outside a browser, Mermaid. */
const quickBuild = (tests) => ({
  name: 'quick-build',
  setup(build) {
    build.initialOptions.sourcemap = false;
    if (!tests.some((test) => test.startsWith('test/integration/web')))
      build.onResolve({ filter: /^mermaid$/ }, () => ({ external: true }));
  },
});

let buildCount = 0;

/** Builds the product with these edits, and passes `work` a function that runs the tests with options for Mocha. */
async function withBuild({ edits, tests }, work) {
  const folder = path.posix.join(OUT, `${++buildCount}`);
  const plugins = [patched(edits)];
  try {
    await bundleTests(testFiles(tests), path.posix.join(folder, 'test'), plugins);
    const runsSource = tests.every((test) => RUNS_SOURCE.test(test));
    if (!runsSource) await bundleProducts(path.posix.join(folder, 'dist'), [...plugins, quickBuild(tests)]);
    const timeout = runsSource ? ['--timeout', `${SOURCE_TIMEOUT_MS}`] : [];
    return await work((args) => runTests(folder, [...timeout, ...args]));
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

/** The runs without a mutant, by test. One test often kills many mutants. */
const originalRuns = new Map();

function runOriginal(tests, fullTitle) {
  const key = `${tests.join()} ${fullTitle}`;
  if (!originalRuns.has(key))
    originalRuns.set(
      key,
      withBuild({ edits: [], tests }, (run) => run(selectTest(fullTitle))),
    );
  return originalRuns.get(key);
}

function hunt(mutant) {
  const selection = mutant.grep === undefined ? [] : ['--grep', mutant.grep];
  return withBuild(mutant, (run) =>
    judge(
      (args) => run([...selection, ...args]),
      (fullTitle) => runOriginal(mutant.tests, fullTitle),
    ),
  );
}

const git = (...args) => execFileSync('git', args, { encoding: 'utf8', maxBuffer: 2 ** 28 }).trim();

/** Normalizes source code by stripping types, comments, formatting and import paths. */
function codeOf(text) {
  const { code } = transformSync(text, { loader: 'ts', legalComments: 'none' });
  return code.replaceAll(/^(?:import|export)\b[^;(=]*\bfrom .*;$/gm, '');
}

/** Returns the files whose code changed in the last day. Files that were only moved don't count. */
function changedFiles() {
  const newest = Number(git('log', '-1', '--format=%ct'));
  const base =
    git('rev-list', '-1', `--before=${newest - 86_400}`, 'HEAD') || git('rev-list', '--max-parents=0', 'HEAD');
  const rows = git('diff', '--name-status', '--find-renames=50%', '--diff-filter=d', base, '--', '*.ts').split('\n');
  const changed = rows.filter((row) => {
    const [kind, before, after = before] = row.split('\t');
    return !/^[MR]/.test(kind) || codeOf(git('show', `${base}:${before}`)) !== codeOf(fs.readFileSync(after, 'utf8'));
  });
  return new Set(changed.map((row) => row.split('\t').at(-1)));
}

const commit = git('rev-parse', 'HEAD');
/** Shuffles a list deterministically, using the current commit as the seed. */
const shuffled = (list) => {
  const rank = ({ name }) => createHash('sha256').update(`${commit} ${name}`).digest('hex');
  return list.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
};

/** Returns the mutants to run, and the time limit for starting them. */
function chosen() {
  const [option, word, ...more] = process.argv.slice(2);
  const filesOf = ({ edits }) => [...edited(edits).keys()];
  if (option === undefined) return { picked: mutants };
  const minutes = word === undefined ? Infinity : Number(word === '--minutes' ? more[0] : undefined);
  if (option === '--changed' && minutes > 0) {
    const changed = changedFiles();
    return { picked: shuffled(mutants.filter((mutant) => filesOf(mutant).some((file) => changed.has(file)))), minutes };
  }
  const picked =
    option === '--only' && more.length === 0
      ? mutants.filter((mutant) => [mutant.name, ...filesOf(mutant)].some((text) => text.includes(word)))
      : [];
  if (picked.length > 0) return { picked };
  console.error(
    'Usage: npm run test:mutants [-- --changed [--minutes N] | --only WORD], where WORD is part of a mutant name or file',
  );
  process.exit(64);
}

const { picked, minutes } = chosen();
if (picked.length === 0) {
  console.log('No planted bug is in a file that changed.\n\n0 passed, 0 failed');
  process.exit(0);
}
fs.rmSync(OUT, { recursive: true, force: true });
const counts = { passed: 0, failed: 0 };
const queue = picked.map((mutant) => async () => {
  const began = performance.now();
  const { verdict, reason } = await hunt(mutant);
  counts[verdict === 'killed' ? 'passed' : 'failed'] += 1;
  const seconds = ((performance.now() - began) / 1_000).toFixed(0);
  console.log(`${verdict.padEnd(9)} ${mutant.name} (${seconds} s)\n          ${reason}`);
});
const endMs = (minutes ?? Infinity) * 60_000;
await Promise.all(
  Array.from({ length: AT_ONCE }, async () => {
    while (queue.length > 0 && performance.now() < endMs) await queue.shift()();
  }),
);
fs.rmSync(OUT, { recursive: true, force: true });
if (queue.length > 0) {
  const tried = picked.length - queue.length;
  console.log(`\nPlanted ${tried} of ${picked.length} bugs within ${minutes} min. The campaign plants all of them.`);
}
console.log(`\n${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.failed > 0 ? 1 : 0;
