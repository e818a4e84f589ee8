// Sets up a clone of this repository: checks the Node version, installs the locked dependencies and builds the bundles.

import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

export const root = path.resolve(import.meta.dirname ?? path.dirname(new URL(import.meta.url).pathname), '..');

/** In the GitHub workflows, a program that can't be installed or a suite that can't run is a failure. */
export const isStrict = process.env.CTX_TEST_STRICT === '1';

export const REQUIRED_NODE = '26';
/** Editors and GitHub's runners bring their own Node.js, so the bundles also build and run on this version. */
export const OLDEST_RUNTIME = '24.15';
/** Lets every script run on that version, so that the tests can try the bundles there. */
const isTestingOldestNode = process.env.CTX_TEST_OLDEST_NODE === '1';

/** @param version such as `24.15.0` */
export const isAtLeast = (version, oldest) => version.localeCompare(oldest, 'en', { numeric: true }) >= 0;

/** Exits if this Node.js is too old. Old versions must be able to load this file to get here. */
export function checkNode(oldest = isTestingOldestNode ? OLDEST_RUNTIME : REQUIRED_NODE) {
  if (isAtLeast(process.versions.node, oldest)) return;
  console.error(
    `ctx Hub requires Node.js ${REQUIRED_NODE}, but this is ${process.versions.node}. Install it from https://nodejs.org.`,
  );
  process.exit(78);
}

/** Runs a command and shows its output. Exits this process if the command fails. */
export function runOrExit(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: root, stdio: 'inherit', ...options });
  if (result.status === 0) return;
  console.error(`\n${[command, ...args].join(' ')} failed${result.error ? `: ${result.error.message}` : ''}.`);
  process.exit(result.status ?? 1);
}

/**
 * Runs npm as a script with the current Node, so that no shell is needed.
 * @returns whether npm succeeded
 */
function npm(args, cwd) {
  const cli = process.env.npm_execpath;
  // During `npm install --global`, the nested npm process would otherwise inherit the flag and also install globally.
  const env = { ...process.env, npm_config_global: '', npm_config_location: '' };
  const isWindows = process.platform === 'win32';
  const isScript = cli !== undefined && /\.c?js$/.test(cli);
  const [command, ...npmArgs] = isScript ? [process.execPath, cli] : [isWindows ? 'npm.cmd' : 'npm'];
  const child = spawn(command, [...npmArgs, ...args], { cwd, env, stdio: 'inherit', shell: isWindows && !isScript });
  return new Promise((resolve) => {
    child.once('error', () => resolve(false));
    child.once('close', (code) => resolve(code === 0));
  });
}

/** Installs a folder's dependencies, unless they were already installed from the same lockfile. */
export async function installLocked(folder, ...omit) {
  const lockfileHash = createHash('sha256')
    .update(fs.readFileSync(path.join(folder, 'package-lock.json')))
    .digest('hex');
  const stamp = path.join(folder, 'node_modules', '.installed-lockfile');
  const installed = fs.existsSync(stamp) ? fs.readFileSync(stamp, 'utf8') : '';
  const state = [lockfileHash, ...omit].join(' ');
  if ([lockfileHash, state].includes(installed)) return;
  // With NODE_ENV=production, npm would leave out the devDependencies, which the build needs.
  const ci = ['ci', '--ignore-scripts', '--no-audit', '--no-fund', ...(omit.length === 0 ? ['--include=dev'] : omit)];
  // Registry lookups take most of the install time, so try npm's cache first. If that fails, retry online, since the
  // cache may be stale.
  const isInstalled =
    (await npm([...ci, '--prefer-offline', '--loglevel=silent'], folder)) ||
    (await npm([...ci, '--loglevel=error'], folder));
  if (!isInstalled) {
    console.error(`\nFailed to install the dependencies in ${folder}.`);
    process.exit(1);
  }
  fs.writeFileSync(stamp, state);
}

/** Installs the dependencies needed to build the products. */
export const ensureInstalled = () => installLocked(root);

const TOOLS = path.join(root, 'test');

/**
 * Adds an item to the root `node_modules` if it's missing. Symlinks are relative, so they still work if the clone is
 * copied.
 */
function addMissing(name, create) {
  const linkPath = path.join(root, 'node_modules', name);
  if (fs.lstatSync(linkPath, { throwIfNoEntry: false }) !== undefined) return;
  fs.mkdirSync(path.dirname(linkPath), { recursive: true });
  create(linkPath, path.join(TOOLS, 'node_modules', name));
}

/**
 * Installs both the build dependencies and the dependencies in `test/package.json`. The test dependencies are kept
 * separate so that installing ctx from Git skips them. Each one is linked into the root `node_modules`, where
 * `dist-test/`, editors and `npx` can find it.
 */
async function ensureAll(...omit) {
  await Promise.all([ensureInstalled(), installLocked(TOOLS, ...omit)]);
  const isWindows = process.platform === 'win32';
  const { dependencies, devDependencies } = JSON.parse(fs.readFileSync(path.join(TOOLS, 'package.json'), 'utf8'));
  for (const name of Object.keys({ ...dependencies, ...devDependencies })) {
    const manifest = path.join(TOOLS, 'node_modules', name, 'package.json');
    if (!fs.existsSync(manifest)) continue;
    addMissing(name, (linkPath, tool) =>
      fs.symlinkSync(isWindows ? tool : path.relative(path.dirname(linkPath), tool), linkPath, 'junction'),
    );
    const { bin = {} } = JSON.parse(fs.readFileSync(manifest, 'utf8'));
    const commands = typeof bin === 'string' ? [path.basename(name)] : Object.keys(bin);
    for (const command of commands.flatMap((name) => (isWindows ? [name, `${name}.cmd`] : [name])))
      addMissing(path.join('.bin', command), (linkPath, tool) => fs.cpSync(tool, linkPath, { verbatimSymlinks: true }));
  }
}

/** Installs the packages that tests import. */
export const ensureTestPackages = () => ensureAll('--omit=dev');

/** Installs the test packages plus the tools for checking code and packaging the extension. */
export const ensureTools = () => ensureAll();

export function build(...flags) {
  runOrExit(process.execPath, ['esbuild.mjs', ...flags]);
}

/** Loads esbuild.mjs, which can't be imported until the dependencies are installed. */
export const loadBundler = () => import(pathToFileURL(path.join(root, 'esbuild.mjs')).href);
