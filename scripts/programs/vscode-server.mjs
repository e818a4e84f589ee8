// Installs the extension tests' prerequisites: a VS Code server with its web workbench (npm package `code-server`), a
// matching Node version (npm package `node-linux-<arch>`) and Chromium. Uses only Node built-ins. Run `node
// scripts/programs/vscode-server.mjs [version …]` to install them in $CTX_VSCODE_CACHE (default: .vscode-server).

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { installMissing } from './debian.mjs';

export const CURRENT_VERSION = '4.151.0';
/** The oldest server on npm that the manifest's `engines.vscode` allows. */
export const FLOOR_VERSION = '4.133.0';
/** The oldest Node.js that such an editor may have. */
const NODE_VERSION = '24.15.0';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '../..');

/** Returns the reason the VS Code server can't run on this machine, or `undefined` if it can run. */
export function serverObstacle() {
  if (os.platform() !== 'linux') return `the VS Code server from npm requires Linux, but this is ${os.platform()}`;
  if (!['x64', 'arm64'].includes(os.arch())) return `npm has no Node ${NODE_VERSION} build for ${os.arch()}`;
  return undefined;
}

function cacheFolder() {
  return path.resolve(process.env.CTX_VSCODE_CACHE ?? path.join(root, '.vscode-server'));
}

function describeInstall(folder) {
  return {
    main: path.join(folder, 'node_modules/code-server/lib/vscode/out/server-main.js'),
    node: path.join(folder, `node_modules/node-linux-${os.arch()}/bin/node`),
  };
}

function run(command, args, cwd) {
  const result = spawnSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
  if (result.status === 0) return result.stdout;
  const details =
    result.error?.message ?? `${result.stdout}\n${result.stderr}`.trim().split('\n').slice(-15).join('\n');
  throw new Error(`${command} ${args.join(' ')} failed in ${cwd}:\n${details}`);
}

/** Skips registry lookups for packages that are in npm's cache. */
const FROM_CACHE = ['--prefer-offline', '--loglevel=error'];

function npmInstall(folder, ...extraArgs) {
  // Skip install scripts, because some compile native add-ons that no test needs.
  run('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', ...FROM_CACHE, ...extraArgs], folder);
}

/**
 * Unpacks a package without its dependencies.
 * @returns the package's folder
 */
function unpack(folder, name, version, ...only) {
  const packageFolder = path.join(folder, 'node_modules', name);
  fs.mkdirSync(packageFolder, { recursive: true });
  const archive = run('npm', ['pack', ...FROM_CACHE, `${name}@${version}`], folder)
    .trim()
    .split('\n')
    .at(-1);
  run('tar', ['-xzf', path.join(folder, archive), '--strip-components=1', ...only], packageFolder);
  fs.rmSync(path.join(folder, archive));
  return packageFolder;
}

/**
 * Dependencies needed only for the server's built-in agents or on Windows. Skipping them cuts the install by a third.
 */
const UNUSED = ['@github/copilot-sdk', '@microsoft/mxc-sdk', '@vscode/windows-process-tree'];

function removeUnused(vscode) {
  const file = path.join(vscode, 'package.json');
  const manifest = JSON.parse(fs.readFileSync(file, 'utf8'));
  for (const name of UNUSED) delete manifest.dependencies[name];
  fs.writeFileSync(file, JSON.stringify(manifest));
}

function build(version, folder) {
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(path.join(folder, 'package.json'), '{"private":true}\n');
  unpack(folder, `node-linux-${os.arch()}`, NODE_VERSION, 'package/bin/node');
  const vscode = path.join(unpack(folder, 'code-server', version), 'lib/vscode');
  removeUnused(vscode);
  npmInstall(vscode, '--omit=dev');
  fs.symlinkSync('node_modules', path.join(vscode, 'node_modules.asar'));
}

/**
 * Returns the given version of the server, installing it if needed.
 * @returns {{main: string, node: string}} the server's script and the Node executable that runs it
 */
export function ensureServer(version, log = () => {}) {
  const obstacle = serverObstacle();
  if (obstacle !== undefined) throw new Error(obstacle);
  const cache = cacheFolder();
  const folder = path.join(cache, version);
  if (fs.existsSync(folder)) return describeInstall(folder);
  log(`installing the VS Code server ${version} from npm into ${folder}`);
  // Install into a temporary folder and rename it, so that `folder` is always complete, even after an interruption or a
  // concurrent install.
  const partialFolder = path.join(cache, `${version}.partial-${process.pid}`);
  fs.rmSync(partialFolder, { recursive: true, force: true });
  try {
    build(version, partialFolder);
    fs.renameSync(partialFolder, folder);
  } catch (error) {
    fs.rmSync(partialFolder, { recursive: true, force: true });
    if (!fs.existsSync(folder)) throw error;
  }
  return describeInstall(folder);
}

const BROWSERS = [
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/usr/bin/google-chrome-stable',
  '/usr/bin/microsoft-edge',
  '/snap/bin/chromium',
];

function findBrowser() {
  return [process.env.CTX_CHROME, ...BROWSERS].find((file) => file !== undefined && fs.existsSync(file));
}

/**
 * Finds Chromium or Chrome. Tries $CTX_CHROME, then an installed browser, then (as root on Debian) the Debian package.
 * @returns {string} path of the executable
 */
export function ensureChrome(log = () => {}) {
  const found = findBrowser();
  if (found !== undefined) return found;
  log('installing Chromium');
  const problem = installMissing({ chromium: 'chromium' }, ['fonts-dejavu-core', 'fonts-liberation']);
  const installed = findBrowser();
  if (installed !== undefined) return installed;
  throw new Error(`Chrome or Chromium not found. Install one, or set CTX_CHROME to its path. ${problem ?? ''}`);
}

if (process.argv[1] && path.resolve(process.argv[1]) === fileURLToPath(import.meta.url)) {
  const log = (text) => console.error(text);
  const versions = process.argv.length > 2 ? process.argv.slice(2) : [CURRENT_VERSION, FLOOR_VERSION];
  for (const version of versions) console.log(`${version}: ${ensureServer(version, log).main}`);
  console.log(`browser: ${ensureChrome(log)}`);
}
