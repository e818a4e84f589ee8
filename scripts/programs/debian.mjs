// Installs Debian packages for any missing programs that tests and benchmarks need. Requires root.

import { spawnSync } from 'node:child_process';

/** The commands that `.ci/run` and the campaign need, each with the Debian package that provides it. */
export const TEST_PROGRAMS = {
  'chromium-headless-shell': 'chromium-headless-shell',
  curl: 'curl',
  ip: 'iproute2',
  jq: 'jq',
  nginx: 'nginx',
  nvim: 'neovim',
  pg_ctlcluster: 'postgresql',
};

const isInstalled = (command) => spawnSync('sh', ['-c', 'command -v "$1"', 'sh', command]).status === 0;

/**
 * Installs the packages that provide any commands missing from the PATH.
 * @param packages maps each command to the Debian package that provides it
 * @param extraPackages extra packages to install along with any missing ones
 * @returns an error message if a command is still missing, or `undefined`
 */
export function installMissing(packages, extraPackages = []) {
  const listMissing = () => Object.keys(packages).filter((command) => !isInstalled(command));
  const missingCommands = listMissing();
  if (missingCommands.length === 0) return undefined;
  const packageNames = [...new Set([...missingCommands.map((command) => packages[command]), ...extraPackages])];
  if (!isInstalled('apt-get')) return `apt-get is not available. Install ${packageNames.join(', ')} manually.`;
  if (process.getuid?.() !== 0) return `Not running as root. Run "sudo apt-get install ${packageNames.join(' ')}".`;
  // RUNLEVEL=1 prevents the packages from starting their services. Tests start their own servers on free ports on
  // 127.0.0.1.
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1' };
  const apt = (...args) => spawnSync('apt-get', ['--quiet', ...args], { stdio: ['ignore', 'ignore', 'inherit'], env });
  apt('update');
  // dpkg would otherwise fsync every file that it unpacks.
  apt('install', '--yes', '--no-install-recommends', '--option', 'Dpkg::Options::=--force-unsafe-io', ...packageNames);
  const stillMissing = listMissing();
  return stillMissing.length === 0 ? undefined : `apt-get failed to install ${stillMissing.join(', ')}.`;
}
