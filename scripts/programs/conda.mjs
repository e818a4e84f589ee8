// Installs programs that Debian doesn't package from conda-forge.

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const TIMEOUT_MS = 300_000;

/** @returns whether the packages were installed */
function createEnvironment(prefix, packages) {
  const args = ['create', '--quiet', '--yes', '--prefix', prefix, '--channel', 'conda-forge', ...packages];
  return spawnSync('micromamba', args, { stdio: ['ignore', 'ignore', 'inherit'], timeout: TIMEOUT_MS }).status === 0;
}

/** Installs packages in a folder, unless it already has exactly these packages. */
export function ensureCondaEnvironment(prefix, packages) {
  const stamp = path.join(prefix, '.installed-packages');
  if (fs.existsSync(stamp) && fs.readFileSync(stamp, 'utf8') === packages.join(' ')) return;
  fs.rmSync(prefix, { recursive: true, force: true });
  if (!createEnvironment(prefix, packages)) throw new Error(`Couldn't install ${packages.join(', ')} with micromamba.`);
  fs.writeFileSync(stamp, packages.join(' '));
}

/**
 * Installs any of the programs that are missing, and adds them to the PATH, for the duration of this process.
 * @returns an error message if that fails, or `undefined`
 */
export function installFromCondaForge(programs) {
  const missing = programs.filter((program) => spawnSync(program, ['--version']).status !== 0);
  if (missing.length === 0) return undefined;
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-conda-'));
  process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
  const prefix = path.join(folder, 'env');
  if (!createEnvironment(prefix, missing)) return `Couldn't install ${missing.join(', ')} with micromamba.`;
  process.env.PATH += `${path.delimiter}${path.join(prefix, 'bin')}`;
  return undefined;
}
