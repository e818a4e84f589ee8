// Tags the current version. The tag points to a commit on top of HEAD that adds the built CLI, so that CI jobs install
// nothing and the branch has no build output. This script doesn't push.
//
//   --no-build   Use the files that are already in dist/.

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { build, checkNode, ensureInstalled, root } from '../prepare.mjs';

const { values } = parseArgs({ options: { 'no-build': { type: 'boolean' } } });

const readFile = (name) => fs.readFileSync(path.join(root, name), 'utf8');
const git = (args, env = {}) =>
  execFileSync('git', args, { cwd: root, encoding: 'utf8', env: { ...process.env, ...env } }).trim();

function fail(message) {
  console.error(`tag-release: ${message}`);
  process.exit(65);
}

checkNode();
const { version } = JSON.parse(readFile('package.json'));
const tag = `v${version}`;
const changed = git(['status', '--porcelain']);
if (changed !== '') fail(`commit or discard these changes first:\n${changed}`);
if (git(['tag', '--list', tag]) !== '') fail(`the tag ${tag} already exists. Run "npm run release" with a new version`);
if (!values['no-build']) {
  await ensureInstalled();
  build();
}

const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-tag-'));
process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
const index = { GIT_INDEX_FILE: path.join(folder, 'index') };
// These are the same bundles as in the npm package.
const bundles = [...readFile('.npmignore').matchAll(/^!(dist\/\S+)/gm)].map(([, file]) => file);
git(['read-tree', 'HEAD'], index);
git(['add', '--force', '--', ...bundles], index);
const commit = git(['commit-tree', git(['write-tree'], index), '-p', 'HEAD', '-m', `Build ${version}`]);
git(['tag', '--message', `Version ${version}`, tag, commit]);
console.log(`Tagged ${tag}, with the built CLI.`);
