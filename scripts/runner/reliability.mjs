// Writes `reliability.json`, which combines the test counts of each campaign stage with the metrics that tests recorded
// (test/support/reliability.ts).

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { root } from '../prepare.mjs';

const OUTPUT = path.join(root, 'test-output');
/** The folder in which tests record their metrics, with one file per stage. */
const NOTES = path.join(OUTPUT, 'reliability');

/** Environment variables for the tests. */
export const reliabilityEnv = { CTX_RELIABILITY: NOTES };

export function beginReliability() {
  fs.rmSync(NOTES, { recursive: true, force: true });
  fs.mkdirSync(NOTES, { recursive: true });
}

function commit() {
  try {
    return execFileSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim();
  } catch {
    return 'unknown';
  }
}

function notes() {
  const files = fs.existsSync(NOTES) ? fs.readdirSync(NOTES).sort() : [];
  return Object.fromEntries(
    files.map((file) => [file.replace(/\.json$/, ''), JSON.parse(fs.readFileSync(path.join(NOTES, file), 'utf8'))]),
  );
}

/**
 * Converts a test runner's counts to metrics with the given names. Returns `undefined` if the runner was never started.
 */
export function figuresOf(counts, tried, good, bad) {
  if (counts === undefined) return undefined;
  return { [tried]: counts.passed + counts.failed, [good]: counts.passed, [bad]: counts.failed };
}

/**
 * Writes the reliability report.
 * @param suites maps each suite name to `{ passed, failed, skipped }`. A test is skipped if it can't run on this
 * machine, and never counts as passed.
 * @param figures metrics by stage, in addition to those that tests recorded
 * @returns the report's path
 */
export function writeReliability(command, suites, figures) {
  const report = {
    schemaVersion: 1,
    kind: 'reliability',
    command,
    version: JSON.parse(fs.readFileSync(path.join(root, 'package.json'), 'utf8')).version,
    commit: commit(),
    finished_at: new Date().toISOString(),
    machine: { platform: process.platform, node: process.version, cpus: os.cpus().length },
    suites,
    figures: { ...notes(), ...figures },
  };
  const file = path.join(OUTPUT, 'reliability.json');
  fs.mkdirSync(OUTPUT, { recursive: true });
  fs.writeFileSync(file, `${JSON.stringify(report, undefined, 2)}\n`);
  return path.relative(root, file);
}
