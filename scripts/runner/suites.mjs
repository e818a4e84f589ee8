// Runs Mocha or another command, and returns its test counts. A command fails if it runs no tests or exits without
// reporting a result.

import { spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { sourceOf } from '../build/sources.mjs';
import { root } from '../prepare.mjs';
import { addCpuTime, failure, print } from './scheduler.mjs';
import { fileResults, formatCounts, NOTHING, total } from './summary.mjs';

const TICKS_PER_SECOND = 100;
let countedTicks = 0;

/** Returns the CPU time of the child processes that exited since the last call. Only Linux reports it. */
function takeChildCpuSeconds() {
  if (process.platform !== 'linux') return 0;
  const fields = fs.readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ');
  const previous = countedTicks;
  countedTicks = Number(fields[13]) + Number(fields[14]);
  return (countedTicks - previous) / TICKS_PER_SECOND;
}

/**
 * Runs a command and shows its output.
 * @returns the output, the exit code and a description of how the command exited
 */
function run(command, args, env = {}) {
  takeChildCpuSeconds();
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd: root,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let out = '';
    child.stdout.setEncoding('utf8').on('data', (text) => {
      print(text);
      out = (out + text).slice(-20_000);
    });
    child.once('error', (error) => resolve({ code: 1, end: error.message, out }));
    child.once('exit', () => addCpuTime(takeChildCpuSeconds()));
    child.once('close', (code, signal) => {
      resolve({ code: code ?? 1, end: signal === null ? `exit code ${code}` : `killed by ${signal}`, out });
    });
  });
}

/** If a run failed for a reason other than a failing test, returns that reason. Otherwise, returns `undefined`. */
function findRunProblem(files, code) {
  if (files === undefined) return 'no result';
  const { passed, failed, skipped } = total(files);
  if (passed + failed + skipped === 0) return 'no tests ran';
  return code !== 0 && failed === 0 ? 'exited abnormally' : undefined;
}

/**
 * Unsets the extra CA certificates, which tests don't need. Loading them takes as long as a typical `ctx` command.
 */
export const WITHOUT_CERTIFICATES = { NODE_EXTRA_CA_CERTS: '' };

const MEMORY = '/dev/shm';
const ENOUGH_BYTES = 4 * 1024 ** 3;

let memory;
/**
 * Returns environment variables that put test files on a RAM disk, if one is available. Each entry is fsynced several
 * times, and on a real disk those calls account for half the run time of many tests.
 */
function filesInMemory() {
  if (memory !== undefined) return memory;
  memory = {};
  if (process.env.TMPDIR !== undefined || !fs.existsSync(MEMORY)) return memory;
  const { bavail, bsize } = fs.statfsSync(MEMORY);
  if (bavail * bsize < ENOUGH_BYTES) return memory;
  const folder = fs.mkdtempSync(path.join(MEMORY, 'ctx-tests-'));
  process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
  // PostgreSQL runs as another user.
  fs.chmodSync(folder, 0o755);
  try {
    const program = path.join(folder, 'program');
    fs.writeFileSync(program, '', { mode: 0o755 });
    fs.accessSync(program, fs.constants.X_OK);
    memory = { TMPDIR: folder };
  } catch {
    // Containers often mount the RAM disk `noexec`, and some tests write executables.
  }
  return memory;
}

/** Tests in these folders are deterministic, so a rerun would only hide a race condition. */
const NEVER_RERUN = /^(?:unit|fault-injection\/(?:mutants|simulation)|integration\/(?:conformance|modules))\//;

/**
 * Runs one Mocha process.
 * @returns the result of each file, and an unnamed failure if the process itself failed
 */
async function runMocha(name, patterns, env, node) {
  const resultFile = path.join(fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-result-')), 'result.json');
  const [command, ...args] = [
    ...node,
    'node_modules/mocha/bin/mocha.js',
    '--config',
    'test/support/mocha.json',
    '--reporter',
    'test/support/reporter.cjs',
    '--forbid-only',
    // A property test runs up to 70 times as many cases at full size.
    ...(env.CTX_TEST_SCALE === 'full' ? ['--timeout', '20m'] : []),
    ...(env.CTX_TEST_GREP ? ['--grep', env.CTX_TEST_GREP] : []),
    ...patterns.map((pattern) => `dist-test/${pattern}`),
  ];
  const { code, end } = await run(command, args, {
    ...WITHOUT_CERTIFICATES,
    // Full-size tests measure performance, so they need a real disk.
    ...(env.CTX_TEST_SCALE === 'full' ? {} : filesInMemory()),
    ...env,
    CTX_TEST_RESULT: resultFile,
  });
  const files = fs.existsSync(resultFile) ? JSON.parse(fs.readFileSync(resultFile, 'utf8')) : undefined;
  fs.rmSync(path.dirname(resultFile), { recursive: true, force: true });
  fileResults.push(...(files ?? []));
  const problem = findRunProblem(files, code);
  if (problem === undefined) return files;
  return [...(files ?? []), { file: '', ...failure(`${name}: ${problem} (${end}) in ${patterns.join(' ')}`) }];
}

/** Like `runMocha`, but also runs the files that Mocha didn't finish because of another file's error. */
async function runEveryFile(name, patterns, env, node) {
  const results = [];
  for (const result of await runMocha(name, patterns, env, node)) {
    if (result.isUnfinished && result.failed === 0) results.push(...(await runMocha(name, [result.file], env, node)));
    else results.push(result);
  }
  return results;
}

/**
 * Runs Mocha on bundled test files in dist-test/ and returns the test counts. A file of process tests that fails is run
 * once more, alone in a fresh process. If it passes then, it is reported as flaky.
 * @param node the command that starts Node.js
 */
export async function mocha(name, patterns, env = {}, node = [process.execPath]) {
  print(`\n=== ${name}\n`);
  const results = [];
  for (const first of await runEveryFile(name, patterns, env, node)) {
    const source = sourceOf(first.file);
    let result = first;
    // At full size, the tests search for rare faults, so every failure counts.
    if (first.failed > 0 && first.file !== '' && !NEVER_RERUN.test(first.file) && env.CTX_TEST_SCALE !== 'full') {
      print(`\n--- Rerunning ${source}\n`);
      const second = total(await runMocha(name, [first.file], env, node));
      // A rerun that skips the failed test proves nothing.
      if (second.failed > 0 || second.skipped <= first.skipped) result = second;
      if (result.failed === 0) print(`FLAKY  ${source} (${first.failure})\n`);
    }
    if (result.failed > 0 && first.file !== '') failure(source);
    results.push(result);
  }
  const sum = total(results);
  print(`${name}: ${formatCounts(sum)}\n`);
  return sum;
}

/** Runs a command whose output ends with `N passed, N failed[, N skipped]`, and returns those counts. */
export async function counted(name, command, args, env = {}) {
  print(`\n=== ${name}\n`);
  const { code, end, out } = await run(command, args, env);
  const lines = [...out.matchAll(/^(?:\w+: )?(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$/gm)];
  const last = lines.at(-1);
  if (last === undefined) return failure(`${name}: no test counts in the output (${end})`);
  const counts = { passed: Number(last[1]), failed: Number(last[2]), skipped: Number(last[3] ?? 0) };
  return code !== 0 && counts.failed === 0 ? total([counts, failure(`${name}: exited abnormally (${end})`)]) : counts;
}

/** Runs a command that counts as a single passing or failing test. */
export async function check(name, command, args, env = {}) {
  print(`\n=== ${name}\n`);
  const { code, end } = await run(command, args, env);
  if (code !== 0) return failure(`${name} (${end})`);
  print(`${name}: ok\n`);
  return { ...NOTHING, passed: 1 };
}

/** Runs a script that the tests depend on. Its success doesn't count as a passing test. */
export const prepare = async (name, args) => ({ ...(await check(name, process.execPath, args)), passed: 0 });

/** Creates a suite of bundled test files, which parts.mjs divides into jobs. */
export const mochaSuite = (name, files, filesPerJob, env, node) => ({
  name,
  parts: files,
  partsPerJob: filesPerJob,
  run: (batch) => mocha(name, batch, env, node),
});

/** Creates a suite that can't be divided. */
export const wholeSuite = (name, runSuite) => ({ name, parts: [name], run: runSuite });

/** Creates a job that installs a group of programs from install-programs.mjs. */
export const install = (group) => ({
  name: `install ${group}`,
  run: () => prepare(`install ${group}`, ['scripts/programs/install-programs.mjs', group]),
});
