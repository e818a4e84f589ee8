/**
 * Simulates a local hub left running after an extension update, using the current bundles with an older version number.
 */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { userEnv } from '../../../support/processes';
import { copyProgramAs } from '../../../support/relabeled-program';
import { hubDataDir } from './hub';

export { CURRENT_VERSION } from '../../../support/relabeled-program';
export const OLD_VERSION = '0.13.0';

/**
 * Starts the hub as a detached process, using `home` as the home directory.
 * @param dir the folder to copy the hub's bundles to
 * @param project the folder to connect to it
 */
export function startOldHub(home: string, dir: string, port: number, project: string): void {
  const program = copyProgramAs(OLD_VERSION, dir);
  const run = (...args: string[]) =>
    execFileSync(process.execPath, [program, ...args], { cwd: project, env: userEnv(home), stdio: 'pipe' });
  run('hub', 'start', '--daemon', '--port', String(port), '--data-dir', hubDataDir(home));
  run('connection', 'register', `127.0.0.1:${port}`, '--token-file', path.join(hubDataDir(home), 'admin.token'));
}

/**
 * Packages the built extension as {@link OLD_VERSION}.
 * @returns the path of the VSIX in `dir`
 */
export function packageOldExtension(dir: string): string {
  const source = path.join(dir, 'source');
  for (const name of ['.vscodeignore', 'LICENSE', 'agent-plugin', 'dist', 'media'])
    fs.cpSync(name, path.join(source, name), { recursive: true, filter: (file) => !file.endsWith('.map') });
  copyProgramAs(OLD_VERSION, path.join(source, 'dist'));
  const manifest = JSON.parse(fs.readFileSync('package.json', 'utf8')) as object;
  fs.writeFileSync(path.join(source, 'package.json'), JSON.stringify({ ...manifest, version: OLD_VERSION }));

  const vsix = path.join(dir, 'old.vsix');
  const options = ['--no-dependencies', '--allow-missing-repository', '--out', vsix];
  const vsce = path.resolve('node_modules/@vscode/vsce/vsce');
  execFileSync(process.execPath, [vsce, 'package', ...options], { cwd: source, stdio: 'pipe' });
  return vsix;
}
