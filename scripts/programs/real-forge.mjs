// `node scripts/programs/real-forge.mjs [test name…]`: runs the tests in test/real-forge. Installs the pinned programs, and runs
// Mocha in namespaces that have no network except loopback, and that no process outlives.
//
// They run the CI jobs with Gitea, act and gitlab-ci-local. The first run installs about 500 MB into .forge-programs/.
// The suite needs Linux, `unshare`, `ip`, `micromamba`, `curl` and `jq`, and its `mirror` test an SSH client. Its
// `rollout` test types the commands of docs/using/rollout.md into a shell, for one following repository, or for 40 in
// the campaign.

import fs from 'node:fs';
import path from 'node:path';
import { ensureTestPackages, installLocked, loadBundler, root } from '../prepare.mjs';
import { mocha } from '../runner/suites.mjs';
import { close } from '../runner/summary.mjs';
import { ensureCondaEnvironment } from './conda.mjs';
import { isolate, succeeds } from './isolate.mjs';

const FOLDER = path.join(root, '.forge-programs');
/** gitlab-ci-local needs rsync. */
const CONDA_PACKAGES = ['gitea=1.25.5', 'act=0.2.87', 'rsync=3.4.4'];

/** Gitea refuses to run as root, so other users keep their own ID. */
const ISOLATE = isolate('--map-current-user', '--keep-caps');

const canRunForge = () =>
  succeeds(...ISOLATE, 'true') && ['micromamba', 'curl', 'jq'].every((program) => succeeds(program, '--version'));

async function installForgePrograms() {
  fs.mkdirSync(FOLDER, { recursive: true });
  for (const name of ['package.json', 'package-lock.json'])
    fs.copyFileSync(path.join(root, 'test/real-forge', name), path.join(FOLDER, name));
  await installLocked(FOLDER);
  ensureCondaEnvironment(path.join(FOLDER, 'conda'), CONDA_PACKAGES);
}

/** @param tests the names of bundled test files, such as `rollout`, or `*` for all of them */
export async function testRealForge(name, tests, env = {}) {
  const files = tests.map((test) => `real-forge/${test}.test.js`);
  // Without the programs, the tests report themselves as not run.
  if (!canRunForge()) return mocha(name, files, env);
  await installForgePrograms();
  return mocha(name, files, { ...env, CTX_FORGE_PROGRAMS: FOLDER }, [...ISOLATE, process.execPath]);
}

if (process.argv[1] === import.meta.filename) {
  process.chdir(root);
  const available = fs.readdirSync('test/real-forge').flatMap((file) => /^(.+)\.test\.ts$/.exec(file)?.[1] ?? []);
  const tests = process.argv.length > 2 ? process.argv.slice(2) : available;
  if (!tests.every((test) => available.includes(test))) {
    console.error(`Usage: node scripts/programs/real-forge.mjs [${available.join('] [')}]`);
    process.exit(64);
  }
  await ensureTestPackages();
  const { bundleTests, updateProducts } = await loadBundler();
  await updateProducts();
  await bundleTests(
    tests.map((test) => `test/real-forge/${test}.test.ts`),
    'dist-test',
  );
  close([await testRealForge('real-forge', tests)]);
}
