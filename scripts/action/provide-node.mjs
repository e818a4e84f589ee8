// Finds or downloads a Node.js that can run ctx. The job's PATH and tool cache stay as they are, so that the job's other
// steps get the Node.js that their author chose.

import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { isAtLeast, OLDEST_RUNTIME, REQUIRED_NODE } from '../prepare.mjs';

/** The version that GitHub's runners have. Later ones need libatomic, which slim images lack. */
const [DOWNLOADED_MAJOR] = OLDEST_RUNTIME.split('.');
const isWindows = process.platform === 'win32';

function isRecentNode(program, env) {
  const { status, stdout } = spawnSync(program, ['--version'], { env, encoding: 'utf8' });
  return status === 0 && isAtLeast(stdout.trim().replace(/^v/, ''), OLDEST_RUNTIME);
}

/** Uses curl, because an old Node.js ignores the runner's proxy settings and certificates. */
function download(url, env) {
  const flags = ['--fail', '--silent', '--show-error', '--location', '--retry', '2'];
  const limits = ['--connect-timeout', '20', '--max-time', '300'];
  const { status, stdout, stderr, error } = spawnSync('curl', [...flags, ...limits, '--url', url], {
    env,
    maxBuffer: Infinity,
  });
  // The URL isn't in the message, because that of a mirror can have a password.
  if (status !== 0) throw new Error(error?.message ?? stderr.toString().trim().split('\n').at(-1));
  return stdout;
}

/** @returns the program's path */
function downloadNode(folder, env) {
  const mirror = (env.NODEJS_ORG_MIRROR || 'https://nodejs.org/dist').replace(/\/$/, '');
  const release = `${mirror}/latest-v${DOWNLOADED_MAJOR}.x`;
  const ending = isWindows ? `win-${process.arch}/node.exe` : `-${process.platform}-${process.arch}.tar.gz`;
  const lines = download(`${release}/SHASUMS256.txt`, env).toString().split('\n');
  const line = lines.find((candidate) => candidate.endsWith(ending));
  if (line === undefined) throw new Error(`there is none for ${process.platform} on ${process.arch}`);

  const [checksum, name] = line.split(/ +/);
  const bytes = download(`${release}/${name}`, env);
  if (createHash('sha256').update(bytes).digest('hex') !== checksum) throw new Error('its checksum is wrong');

  const program = path.join(folder, isWindows ? 'node.exe' : 'node');
  if (isWindows) fs.writeFileSync(program, bytes);
  else {
    const member = `${path.basename(name, '.tar.gz')}/bin/node`;
    execFileSync('tar', ['-xzf', '-', '--no-same-owner', '--strip-components=2', member], {
      cwd: folder,
      env,
      input: bytes,
    });
  }
  if (!isRecentNode(program, env)) throw new Error("it doesn't run on this system");
  return program;
}

/**
 * @returns the command that starts Node.js
 * @throws if there is none
 */
export function provideNode(env) {
  if (isAtLeast(process.versions.node, OLDEST_RUNTIME)) return process.execPath;
  if (isRecentNode('node', env)) return 'node';

  console.log(`Downloading Node.js ${DOWNLOADED_MAJOR} for ctx, because this runner has ${process.versions.node}.`);
  const folder = fs.mkdtempSync(path.join(env.RUNNER_TEMP || os.tmpdir(), 'ctx-node-'));
  process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
  try {
    return downloadNode(folder, env);
  } catch (error) {
    const advice = `Install Node.js ${REQUIRED_NODE} on the runner, or set NODEJS_ORG_MIRROR.`;
    throw new Error(`Cannot download Node.js: ${error.message}. ${advice}`, { cause: error });
  }
}
