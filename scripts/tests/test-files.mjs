// `npm test -- <file or folder>… [--watch] [Mocha options]`: builds only what these test files need, and runs them.

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { bundleOf, listTests, PRODUCT_SOURCES, watch } from '../build/sources.mjs';
import { ensureTestPackages, loadBundler, root } from '../prepare.mjs';
import { WITHOUT_CERTIFICATES } from '../runner/suites.mjs';
import { exitWithUsage } from './usage.mjs';

/** Finds the test files at a path, which is relative to the folder where the user ran npm. */
function findTests(location) {
  const absolute = path.resolve(process.env.INIT_CWD ?? '.', location);
  const files = listTests(path.relative(root, absolute).replaceAll(path.sep, '/'));
  if (files.length === 0) exitWithUsage(`No test files at ${location}.`);
  if (files.some((file) => file.startsWith('test/integration/extension/')))
    exitWithUsage(`${location} has tests that need VS Code. Run them with "npm run test:extension".`);
  return files;
}

/** Most unit tests import the source directly, so they don't have to wait for the products to be rebuilt. */
const needsProducts = (file) =>
  !file.startsWith('test/unit/') ||
  !fs.existsSync('dist/names.js') ||
  /["']dist["'/]/.test(fs.readFileSync(bundleOf(file), 'utf8'));

/** @returns the exit code */
async function buildAndRun(files, mochaOptions) {
  const { bundleTests, updateProducts } = await loadBundler();
  try {
    await bundleTests(files, 'dist-test');
    if (files.some(needsProducts)) await updateProducts();
  } catch (error) {
    // esbuild has already printed its own errors.
    if (error.errors === undefined) throw error;
    return 1;
  }
  const mocha = ['--enable-source-maps', 'node_modules/mocha/bin/mocha.js', '--config', 'test/support/mocha.json'];
  const { status } = spawnSync(process.execPath, [...mocha, '--fail-zero', ...files.map(bundleOf), ...mochaOptions], {
    stdio: 'inherit',
    env: { ...process.env, ...WITHOUT_CERTIFICATES },
  });
  return status ?? 1;
}

export async function testFiles(args) {
  process.chdir(root);
  const otherArgs = args.filter((arg) => arg !== '--watch');
  const firstOption = otherArgs.findIndex((arg) => arg.startsWith('-'));
  const locations = firstOption === -1 ? otherArgs : otherArgs.slice(0, firstOption);
  if (locations.length === 0) exitWithUsage('Name a test file or folder.');
  const run = () => buildAndRun(locations.flatMap(findTests), otherArgs.slice(locations.length));
  await ensureTestPackages();
  if (args.includes('--watch')) await watch([...PRODUCT_SOURCES, 'test'], run);
  else process.exitCode = await run();
}
