// The time that each part of `.ci/run` took in a recorded run. Times balance jobs and shards, and count toward the
// run's budget. They never decide whether a test runs.

import fs from 'node:fs';
import path from 'node:path';
import { root } from '../prepare.mjs';

const RECORDED_FILE = '.ci/times.json';
const LATEST_FILE = 'test-output/times.json';

const recorded = JSON.parse(fs.readFileSync(path.join(root, RECORDED_FILE), 'utf8'));

/** Returns a part's recorded time, or a typical time if the part is new. */
export const secondsOf = (part) => recorded[part] ?? (part.startsWith('unit/') ? 1 : 20);

export const sumSeconds = (parts) => parts.reduce((sum, part) => sum + secondsOf(part), 0);

export const sortLongestFirst = (parts) => parts.toSorted((a, b) => secondsOf(b) - secondsOf(a));

/** Saves the recorded times, with new ones for the parts that have just run. */
export function saveTimes(parts, results) {
  // Rounding up also accounts for loading a file whose tests take no time.
  const measured = new Map(results.map(({ file, name, seconds }) => [file ?? name, Math.ceil(seconds * 5) / 5]));
  const times = Object.fromEntries(parts.toSorted().map((part) => [part, measured.get(part) ?? recorded[part]]));
  fs.mkdirSync(path.join(root, path.dirname(LATEST_FILE)), { recursive: true });
  fs.writeFileSync(path.join(root, LATEST_FILE), `${JSON.stringify(times, null, 2)}\n`);
  console.log(`\nTo record this run's times: cp ${LATEST_FILE} ${RECORDED_FILE}`);
}
