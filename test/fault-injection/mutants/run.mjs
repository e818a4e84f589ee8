// `npm run test:mutants`: builds the product with one mutant from mutants.mjs at a time, and reports the test that
// catches it.
//   -- --only WORD               only mutants whose name or location contains WORD
//   -- --changed [--minutes N]   only mutants in files whose code is uncommitted or changed in the last day of history;
//                                starts no new mutants after N minutes, and varies the order by commit
// Prints `N passed, N failed` at the end. A mutant that makes no test fail is a failure.
// Mutants run concurrently, at low priority.

import { execFileSync, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { transformSync } from 'esbuild';
import { bundleProducts, bundleTests } from '../../../esbuild.mjs';
import { WITHOUT_CERTIFICATES } from '../../../scripts/runner/suites.mjs';
import { mutants } from './mutants.mjs';
import { edited, patched } from './patched.mjs';

/**
 * One more than the number of cores, because tests of the built CLI spend most of their time waiting for child
 * processes.
 */
const AT_ONCE = os.availableParallelism() + 1;
/** Allows for ten runs of a simulation, and for the run without a mutant, which includes all tests of the source. */
const MAX_RUN_MS = 1_800_000;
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

/**
 * Runs the tests until one fails.
 * @returns the verdict and its reason. A run that crashed or was cut off proves nothing, so its verdict is `UNKNOWN`.
 */
function runTests(folder, grep, timeoutMs) {
  return new Promise((resolve) => {
    const tests = path.posix.join(folder, 'test/**/*.test.js');
    const args = ['node_modules/mocha/bin/mocha.js', '--config', 'test/support/mocha.json'];
    if (timeoutMs !== undefined) args.push('--timeout', `${timeoutMs}`);
    if (grep !== undefined) args.push('--grep', grep);
    const child = spawn(process.execPath, [...args, '--reporter', 'json', '--bail', tests], {
      stdio: ['ignore', 'pipe', 'inherit'],
      // Use a separate process group, so that a hung test is killed together with its child processes.
      detached: true,
      env: {
        ...process.env,
        ...WITHOUT_CERTIFICATES,
        CTX_DIST: path.resolve(folder, 'dist'),
        CTX_CODE_CACHE: path.resolve(folder, 'code-cache'),
        // One short run may never reach the state that a mutant gets wrong. The first failure ends the runs.
        CTX_MIRROR_RUNS: '10',
        CTX_TEAM_RUNS: '10',
        CTX_TEAM_SHORTEN_SECONDS: '0',
      },
    });
    os.setPriority(child.pid, 10);
    const timer = setTimeout(() => {
      process.kill(-child.pid, 'SIGKILL');
      resolve({ verdict: 'UNKNOWN', reason: `no result within ${MAX_RUN_MS / 60_000} min` });
    }, MAX_RUN_MS);
    let out = '';
    child.stdout.setEncoding('utf8').on('data', (text) => (out += text));
    child.once('close', (code) => {
      clearTimeout(timer);
      if (code === 0) return resolve({ verdict: 'SURVIVED', reason: 'all tests passed' });
      const at = out.search(/^\{$/m);
      const report = at === -1 ? undefined : JSON.parse(out.slice(at));
      const [failure] = report?.failures ?? [];
      if (failure === undefined) return resolve({ verdict: 'UNKNOWN', reason: `Mocha ended with exit code ${code}` });
      // The error shows whether the test found the bug, or only missed a deadline on a busy machine.
      const error = String(failure.err.message).split('\n')[0].slice(0, 120);
      return resolve({ verdict: 'killed', reason: `${failure.fullTitle} (${error})` });
    });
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

/** Builds the product with these edits, and returns the verdict of its tests. */
async function hunt(folder, { edits, tests, grep }) {
  const plugins = [patched(edits)];
  try {
    await bundleTests(testFiles(tests), path.posix.join(folder, 'test'), plugins);
    const runsSource = tests.every((test) => RUNS_SOURCE.test(test));
    if (!runsSource) await bundleProducts(path.posix.join(folder, 'dist'), [...plugins, quickBuild(tests)]);
    return await runTests(folder, grep, runsSource ? SOURCE_TIMEOUT_MS : undefined);
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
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
// First check that the tests pass on the original code, because otherwise a failure on a mutant would prove nothing.
// Skip tests of the built `ctx`, which take minutes. With `--changed`, all tests have already run.
const onSource =
  minutes === undefined ? picked.flatMap(({ tests }) => tests).filter((test) => RUNS_SOURCE.test(test)) : [];
const healthy =
  onSource.length === 0
    ? undefined
    : await hunt(path.posix.join(OUT, '0'), { edits: [], tests: [...new Set(onSource)] });
if (healthy !== undefined && healthy.verdict !== 'SURVIVED') {
  console.log(`FAILED  mutants: the tests fail without a mutant: ${healthy.reason}\n\n0 passed, 1 failed`);
  process.exit(1);
}
const queue = picked.map((mutant, at) => async () => {
  const began = performance.now();
  const { verdict, reason } = await hunt(path.posix.join(OUT, `${at + 1}`), mutant);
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
