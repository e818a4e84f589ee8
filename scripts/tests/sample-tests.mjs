// Checks that tests don't depend on each other: picks process tests at random, and runs each one alone in a new
// process. A step of a story runs together with the steps before it.

import { spawnSync } from 'node:child_process';
import { createHash, randomInt } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { bundleOf, listTests } from '../build/sources.mjs';
import { ensureTestPackages, loadBundler, root } from '../prepare.mjs';
import { WITHOUT_CERTIFICATES } from '../runner/suites.mjs';

const USAGE = 'Usage: node scripts/tests/sample-tests.mjs [--count <n>] [--seed <text>] [<file or folder>…]';

/** The process tests that Mocha can run directly. Tests in VS Code and with real agents need their own launchers. */
const FOLDERS = [
  'compat',
  'fault-injection/failure-modes',
  'fault-injection/floods',
  'integration/agents',
  'integration/cli',
  'integration/cluster',
  'integration/conformance/permissions',
  'integration/hub',
  'integration/postgres',
  'integration/web',
  'packaging',
  'security',
].map((folder) => `test/${folder}`);

function exitWithUsage(problem) {
  console.error(`${problem}\n${USAGE}`);
  process.exit(64);
}

function readOptions() {
  const options = { count: { type: 'string', default: '40' }, seed: { type: 'string' } };
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return exitWithUsage(error.message);
  }
}

/** Runs Mocha and returns its JSON report. */
function runMocha(args) {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-sample-'));
  const output = path.join(folder, 'report.json');
  // PostgreSQL runs as another user.
  fs.chmodSync(folder, 0o755);
  try {
    const mocha = ['--enable-source-maps', 'node_modules/mocha/bin/mocha.js', '--config', 'test/support/mocha.json'];
    const reporter = ['--reporter', 'json', '--reporter-option', `output=${output}`];
    const { stderr } = spawnSync(process.execPath, [...mocha, ...reporter, ...args], {
      env: { ...process.env, ...WITHOUT_CERTIFICATES, TMPDIR: folder },
      stdio: ['ignore', 'ignore', 'pipe'],
      encoding: 'utf8',
    });
    if (!fs.existsSync(output)) throw new Error(`Mocha wrote no report:\n${stderr}`);
    return JSON.parse(fs.readFileSync(output, 'utf8'));
  } finally {
    fs.rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Sorts by a hash of each title, so that a seed picks nearly the same tests after others are added or removed. */
function pickTests(tests, seed, count) {
  const hash = (title) => createHash('sha256').update(`${seed} ${title}`).digest('hex');
  const ranked = tests.map((test) => ({ ...test, rank: hash(test.fullTitle) }));
  return ranked.sort((a, b) => a.rank.localeCompare(b.rank)).slice(0, count);
}

/** @returns `passed`, `failed` or `skipped` */
function runAlone({ file, fullTitle }) {
  const pattern = `^${fullTitle.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')}$`;
  const { failures, tests, pending } = runMocha([file, '--grep', pattern]);
  const includesTest = (list) => list.some((test) => test.fullTitle === fullTitle);
  let outcome = includesTest(pending) ? 'skipped' : 'passed';
  if (failures.length > 0 || !includesTest(tests)) outcome = 'failed';
  console.log(`${outcome.padEnd(8)}${path.relative('dist-test', file)}: ${fullTitle}`);
  for (const { title, err } of failures) console.log(`${title}: ${err.stack}`.replaceAll(/^/gm, '        '));
  return outcome;
}

const { values, positionals } = readOptions();
const count = Number(values.count);
if (!Number.isInteger(count) || count < 1) exitWithUsage('--count must be a positive integer.');
const seed = values.seed ?? String(randomInt(1_000_000));
const locations = positionals.map((location) => path.relative(root, location).replaceAll(path.sep, '/'));
process.chdir(root);
const files = (locations.length > 0 ? locations : FOLDERS).flatMap((location) => {
  const found = listTests(location);
  return found.length > 0 ? found : exitWithUsage(`No test files at ${location}.`);
});

await ensureTestPackages();
const { bundleTests, updateProducts } = await loadBundler();
await updateProducts();
await bundleTests(files, 'dist-test');

const { tests } = runMocha(['--dry-run', ...files.map(bundleOf)]);
const sample = pickTests(tests, seed, count);
console.log(`Running ${sample.length} of ${tests.length} tests, each alone, with --seed ${seed}`);
const outcomes = sample.map(runAlone);
const total = (kind) => outcomes.filter((outcome) => outcome === kind).length;
console.log(`${total('passed')} passed, ${total('failed')} failed, ${total('skipped')} skipped (--seed ${seed})`);
process.exitCode = total('failed') > 0 || total('passed') === 0 ? 1 : 0;
