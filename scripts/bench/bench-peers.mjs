// `npm run bench:peers`: installs Debian packages for any missing servers that the benchmarks use for comparison.
// Debian's nats-server may be too old to fsync every message, so if Go is installed, this script builds a newer version
// in test-output/peers.

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { root } from '../prepare.mjs';
import { installMissing } from '../programs/debian.mjs';

/** Commands and the Debian packages that contain them. */
const PACKAGES = { 'nats-server': 'nats-server', 'redis-server': 'redis-server', etcd: 'etcd-server' };
const NATS_MODULE = 'github.com/nats-io/nats-server/v2@v2.14.9';
const LOCAL_BIN = path.join(root, 'test-output', 'peers');

const run = (command, args, env = {}) =>
  spawnSync(command, args, { stdio: 'inherit', env: { ...process.env, ...env } }).status === 0;
const version = (command) => {
  const { status, stdout } = spawnSync(command, ['--version'], { encoding: 'utf8' });
  return status === 0 ? stdout.split('\n')[0].trim() : undefined;
};

function syncsAlways(command) {
  const [, major, minor] = /v(\d+)\.(\d+)\./.exec(version(command) ?? '') ?? [];
  return Number(major) > 2 || (Number(major) === 2 && Number(minor) >= 10);
}

function buildNats() {
  if (['nats-server', path.join(LOCAL_BIN, 'nats-server')].some(syncsAlways)) return;
  const requirement = 'Syncing every message to disk requires nats-server 2.10';
  if (spawnSync('go', ['version']).status !== 0) return console.log(`${requirement}. Install Go to build it.`);
  console.log(`${requirement}: building ${NATS_MODULE} into ${path.relative(root, LOCAL_BIN)}.`);
  fs.mkdirSync(LOCAL_BIN, { recursive: true });
  run('go', ['install', NATS_MODULE], { GOBIN: LOCAL_BIN });
}

const problem = installMissing(PACKAGES);
if (problem !== undefined) console.log(problem);
buildNats();
for (const command of [...Object.keys(PACKAGES), path.join(LOCAL_BIN, 'nats-server')]) {
  console.log(`${command}: ${version(command) ?? 'missing'}`);
}
