// Collects what happens during a test run, and prints it at the end: times, failures, flaky files and skipped tests.

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { isStrict, root } from '../prepare.mjs';

export const NOTHING = { passed: 0, failed: 0, skipped: 0 };

export const total = (counts) =>
  counts.reduce(
    (a, b) => ({ passed: a.passed + b.passed, failed: a.failed + b.failed, skipped: a.skipped + b.skipped }),
    NOTHING,
  );

export const formatCounts = ({ passed, failed, skipped }) =>
  `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`;

/** Lines that explain failures and skips, and lines that name flaky files. */
const findings = [];
const flakyFiles = [];

/** The results of test files and of stages, each with `seconds` and `cpuSeconds`. */
export const fileResults = [];
export const stageResults = [];

const MAX_SLOW_FILES = 15;
const TIMES_FILE = 'test-output/test-times.json';

/**
 * Returns a function that scans a job's output for lines worth repeating at the end of a long log. This also finds the
 * lines of nested runners, such as the extension's.
 */
export function createOutputScanner() {
  let partialLine = '';
  let isInFailureReport = false;
  return (text) => {
    const lines = (partialLine + text).split('\n');
    partialLine = lines.pop();
    for (const line of lines) {
      if (/^ {2}\d+ failing/.test(line)) isInFailureReport = true;
      else if (/^(?:===|---|[\w -]+: \d+ passed)/.test(line)) isInFailureReport = false;
      const isFinding = isInFailureReport || /^(?: +not run: |skipped: |SURVIVED |FAILED )/.test(line);
      if (line.startsWith('FLAKY ')) flakyFiles.push(line.replace(/^FLAKY +/, ''));
      else if (isFinding && line.trim() !== '') findings.push(line);
    }
  };
}

function formatDuration(seconds) {
  const rounded = Math.round(seconds);
  return `${Math.floor(rounded / 60)}:${String(rounded % 60).padStart(2, '0')}`.padStart(7);
}

function printTimes(heading, rows, describe) {
  if (rows.length === 0) return;
  console.log(`\n   Wall    CPU  ${heading}`);
  for (const row of rows)
    console.log(`${formatDuration(row.seconds)}${formatDuration(row.cpuSeconds)}  ${describe(row)}`);
}

function printList(heading, lines) {
  if (lines.length > 0) console.log(`\n${heading}:\n${lines.map((line) => `| ${line}`).join('\n')}`);
}

/**
 * Prints the summary, ending with the total counts, and sets the exit code from those counts.
 * @param note text to print just before the counts
 * @param skippableSuites the suites that may skip all of their tests, even in strict mode
 */
export function close(results, { note, skippableSuites = [] } = {}) {
  const suites = results.filter(({ seconds }) => seconds !== undefined);
  const files = fileResults.toSorted((a, b) => b.cpuSeconds - a.cpuSeconds);
  const required = isStrict ? suites.filter(({ name }) => !skippableSuites.includes(name)) : [];
  const notRun = required.filter(({ passed, failed, skipped }) => skipped > 0 && passed + failed === 0);
  findings.push(...notRun.map(({ name }) => `FAILED  ${name}: none of its tests could run`));
  printList('Failures and skips', findings);
  printTimes(`Most expensive files (all are in ${TIMES_FILE})`, files.slice(0, MAX_SLOW_FILES), ({ file }) => file);
  printTimes('Suites (sums over their processes)', suites, (suite) => `${suite.name}: ${formatCounts(suite)}`);
  printTimes('Stages (CPU time of the whole machine)', stageResults, ({ name }) => name);
  const machine = `${os.availableParallelism()} cores of ${os.cpus()[0]?.model ?? os.arch()}`;
  console.log(
    `${formatDuration(process.uptime())}         in total, on ${machine} with Node.js ${process.versions.node}`,
  );
  if (flakyFiles.length === 0) console.log('\nNo flaky files.');
  printList('Flaky files, which failed and then passed in a fresh process', flakyFiles);
  fs.mkdirSync(path.join(root, path.dirname(TIMES_FILE)), { recursive: true });
  fs.writeFileSync(
    path.join(root, TIMES_FILE),
    `${JSON.stringify({ stages: stageResults, suites, files }, null, 2)}\n`,
  );
  const sum = total([...results, { ...NOTHING, failed: notRun.length }]);
  if (note !== undefined) console.log(`\n${note}`);
  console.log(`\n${formatCounts(sum)}`);
  process.exitCode = sum.failed > 0 || sum.passed === 0 ? 1 : 0;
}
