// Runs other people's programs in namespaces that have no network except loopback, and that no process outlives.

import { spawnSync } from 'node:child_process';

/**
 * Returns the start of a command line that runs the rest of it in new namespaces.
 * @param userOptions the options of `unshare` for a user other than root
 */
export const isolate = (...userOptions) => [
  'unshare',
  ...(process.getuid?.() === 0 ? [] : userOptions),
  '--net',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
  // The shell stays as PID 1, and reaps orphaned processes.
  'sh',
  '-c',
  'PATH="$PATH:/usr/sbin:/sbin" ip link set lo up && "$@"; exit $?',
  'sh',
];

export const succeeds = (command, ...args) => spawnSync(command, args).status === 0;
