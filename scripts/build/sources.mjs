// Lists source files, and detects when they change.

import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export const PRODUCT_SOURCES = [
  'core',
  'hub',
  'cli',
  'extension',
  'media',
  'package.json',
  'package-lock.json',
  'esbuild.mjs',
];

const POLL_MS = 250;

/** Lists a file, or a folder and everything in it except installed packages. Paths use forward slashes. */
function walk(name) {
  const stats = fs.statSync(name, { throwIfNoEntry: false });
  if (stats === undefined) return [];
  const children = stats.isDirectory() ? fs.readdirSync(name).filter((child) => child !== 'node_modules') : [];
  return [{ name, stats }, ...children.sort().flatMap((child) => walk(path.posix.join(name, child)))];
}

/** Lists the test files at a path, which may be a folder or a single test file. */
export const listTests = (location) =>
  walk(location)
    .map(({ name }) => name)
    .filter((name) => name.endsWith('.test.ts'));

/** Returns the path of a test file's bundle. */
export const bundleOf = (file) => file.replace(/^test\//, 'dist-test/').replace(/\.ts$/, '.js');

/** Returns the test file for a bundle's path within dist-test/. */
export const sourceOf = (bundle) => `test/${bundle.replace(/\.js$/, '.ts')}`;

/** Returns the time of the latest change to these files and folders. Deleting a file changes its folder. */
export const lastModified = (locations) => Math.max(...locations.flatMap(walk).map(({ stats }) => stats.mtimeMs));

/**
 * Runs an action now and after every change, until the process is stopped. It polls, because that works the same way on
 * every file system, and catches edits that are saved while the action runs.
 */
export async function watch(locations, action) {
  for (;;) {
    const seen = lastModified(locations);
    await action();
    console.log('Watching for changes. Press Ctrl+C to stop.');
    while (lastModified(locations) === seen) await sleep(POLL_MS);
  }
}
