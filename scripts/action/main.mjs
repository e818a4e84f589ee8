// Runs `ctx ci` for action.yml. The scripts in this folder are JavaScript for Node.js 20, because Gitea starts them with
// whatever Node.js the job's image has.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { root } from '../prepare.mjs';
import { provideNode } from './provide-node.mjs';

const CTX = path.join(root, 'dist/ctx.js');

/** The inputs, and the tokens that a runner gives to actions but not to scripts. */
const ACTION_VARIABLE = /^(?:INPUT_|ACTIONS_RUNTIME_TOKEN$)/;

const readInput = (name) => process.env[`INPUT_${name.toUpperCase()}`] ?? '';

/** @returns the exit code */
async function run(program, args, options) {
  const child = spawn(program, args, { stdio: 'inherit', ...options });
  // A runner cancels a job by signaling only this process.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => child.kill(signal));
  const [code] = await once(child, 'close');
  return code ?? 1;
}

function listArguments() {
  const args = ['ci', readInput('job')];
  if (readInput('strict') === 'true') args.push('--strict');
  if (readInput('comment') === 'false') args.push('--no-comment');
  if (readInput('auto-merge') === 'true') args.push('--auto-merge');
  return args;
}

async function main() {
  const cwd = path.resolve(readInput('directory'));
  if (!fs.existsSync(cwd)) throw new Error(`The folder ${cwd} doesn't exist. Check the input "directory".`);

  const jobEnv = Object.fromEntries(Object.entries(process.env).filter(([name]) => !ACTION_VARIABLE.test(name)));
  const envWithoutTokens = { ...jobEnv, ACTIONS_ID_TOKEN_REQUEST_TOKEN: undefined };
  const node = provideNode(envWithoutTokens);

  // A release contains the built CLI. Any other version is built from source.
  if (!fs.existsSync(CTX)) {
    const code = await run(node, [path.join(root, 'scripts/bundle.mjs')], { env: envWithoutTokens });
    if (code !== 0) return code;
  }

  const env = {
    ...jobEnv,
    GITHUB_TOKEN: readInput('token'),
    CTX_HUB: readInput('hub') || jobEnv.CTX_HUB || '',
    CTX_JOIN: readInput('hub-token'),
    CTX_SHARE: readInput('hub-token'),
    CTX_SOURCE_TOKEN: readInput('source-token'),
  };
  return run(node, [CTX, ...listArguments()], { cwd, env });
}

process.exitCode = await main().catch((error) => {
  console.error(error.message);
  return 78;
});
