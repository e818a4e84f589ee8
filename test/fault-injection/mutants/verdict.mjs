// Decides whether the tests have killed a mutant. Only a test that fails with the mutant, and passes without it, has.

import { spawn } from 'node:child_process';
import os from 'node:os';

/** Allows for ten runs of a simulation. */
const MAX_RUN_MS = 1_800_000;

/**
 * Runs Mocha.
 * @returns its JSON `report`, or the `problem` if the run crashed or was cut off
 */
export function runMocha(args, env) {
  return new Promise((resolve) => {
    const mocha = ['node_modules/mocha/bin/mocha.js', '--config', 'test/support/mocha.json', '--reporter', 'json'];
    const child = spawn(process.execPath, [...mocha, ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
      // Use a separate process group, so that a hung test is killed together with its child processes.
      detached: true,
      env,
    });
    os.setPriority(child.pid, 10);
    const timer = setTimeout(() => {
      process.kill(-child.pid, 'SIGKILL');
      resolve({ problem: `no result within ${MAX_RUN_MS / 60_000} min` });
    }, MAX_RUN_MS);

    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text) => (output += text));
    child.once('close', (code) => {
      clearTimeout(timer);
      const start = output.search(/^\{$/m);
      const report = start === -1 ? undefined : JSON.parse(output.slice(start));
      const isComplete = report !== undefined && (code === 0 || report.failures.length > 0);
      resolve(isComplete ? { report } : { problem: `Mocha ended with exit code ${code}` });
    });
  });
}

/** Mocha lists a hook, or an error outside any test, among the failures, but not among the tests. */
const findFailedTest = ({ failures, tests }) =>
  failures.find((failure) => tests.some(({ fullTitle }) => fullTitle === failure.fullTitle));

/** The error shows whether the test found the bug, or only missed a deadline on a busy machine. */
const describeFailure = ({ fullTitle, err }) => `${fullTitle} (${String(err.message).split('\n')[0].slice(0, 120)})`;

const unknown = (reason) => ({ verdict: 'UNKNOWN', reason });

/** Returns Mocha's options that select exactly one test. */
export const selectTest = (fullTitle) => ['--grep', `^${fullTitle.replaceAll(/[\\^$.*+?()[\]{}|/]/g, '\\$&')}$`];

/**
 * @param runMutant runs the mutant's tests with more options for Mocha
 * @param runOriginal runs the test with this full title, without the mutant
 * @returns `killed`, `SURVIVED`, or `UNKNOWN` if the runs prove nothing, and the reason
 */
export async function judge(runMutant, runOriginal) {
  let run = await runMutant(['--bail']);
  // A hook has stopped the run, so give the other suites their chance.
  if (run.report?.failures.length > 0 && findFailedTest(run.report) === undefined) run = await runMutant([]);
  if (run.report === undefined) return unknown(run.problem);

  const { failures, passes } = run.report;
  if (failures.length === 0)
    return passes.length === 0 ? unknown('no test ran') : { verdict: 'SURVIVED', reason: 'all tests passed' };
  const failure = findFailedTest(run.report);
  if (failure === undefined) return unknown(`no test failed, only ${describeFailure(failures[0])}`);

  const { report, problem } = await runOriginal(failure.fullTitle);
  if (report === undefined) return unknown(`without the mutant, ${problem}`);
  if (report.failures.length > 0)
    return unknown(`this also fails without the mutant: ${describeFailure(report.failures[0])}`);
  if (report.passes.length === 0) return unknown(`this didn't run without the mutant: ${failure.fullTitle}`);
  return { verdict: 'killed', reason: describeFailure(failure) };
}
