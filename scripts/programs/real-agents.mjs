// Runs the tests in test/real-agents. Installs the pinned agent programs, and runs Mocha in namespaces that have no
// network except loopback, and that no process outlives.
//
// The tests need no account: each program gets an empty environment and a dummy key, and talks to a scripted model.
// `.ci/run --all` covers Claude Code and Codex. The campaign adds the other agents and plugins, a stopped hub and a
// missing `ctx`. The first run installs the programs into .agent-programs/, over 1 GB for the campaign. The suite needs
// Linux on x64, `unshare` and `ip`. To test a new version, update test/real-agents/package.json, its lockfile and the
// table of supported agents in docs/using/agents.md.

import fs from 'node:fs';
import path from 'node:path';
import { installLocked, root } from '../prepare.mjs';
import { mocha } from '../runner/suites.mjs';
import { isolate, succeeds } from './isolate.mjs';

/** The programs aren't installed under test/, because the build would pick up their packages' test files. */
const FOLDER = path.join(root, '.agent-programs');

/** The executables are linked directly, because install scripts, which would select them, aren't run. */
const PROGRAMS = {
  claude: '@anthropic-ai/claude-code-linux-x64/claude',
  codex: '@openai/codex-linux-x64/vendor/x86_64-unknown-linux-musl/bin/codex',
  copilot: '@github/copilot-linux-x64/copilot',
  gemini: '@google/gemini-cli/bundle/gemini.js',
  opencode: 'opencode-linux-x64-baseline/bin/opencode',
};

const ISOLATE = isolate('--map-root-user');

export const canIsolate = () => process.platform === 'linux' && process.arch === 'x64' && succeeds(...ISOLATE, 'true');

/** The standard setup of two agents, and the plugin in one. */
const MAIN_TESTS = '(?:claude|codex) after ctx agent install|claude with the plugin|validates the plugin';

/**
 * Installs the programs that the main tests run, or all of them.
 * @returns the folder that contains the programs
 */
export async function installAgentPrograms({ all = false } = {}) {
  const bin = path.join(FOLDER, 'bin');
  fs.rmSync(bin, { recursive: true, force: true });
  fs.mkdirSync(bin, { recursive: true });
  for (const name of ['package.json', 'package-lock.json'])
    fs.copyFileSync(path.join(root, 'test/real-agents', name), path.join(FOLDER, name));
  await installLocked(FOLDER, ...(all ? [] : ['--omit=dev']));
  for (const [name, file] of Object.entries(PROGRAMS)) fs.symlinkSync(`../node_modules/${file}`, path.join(bin, name));
  return bin;
}

/** Runs the main tests, or the tests of all agents, variants and faults. */
export async function testRealAgents(name, { all = false } = {}) {
  const tests = ['real-agents/*.test.js'];
  // Without the programs, the tests report themselves as not run.
  if (!canIsolate()) return mocha(name, tests);
  // The programs unpack hundreds of megabytes, so their temporary files don't go on the RAM disk.
  const env = { CTX_AGENT_PROGRAMS: await installAgentPrograms({ all }), TMPDIR: process.env.TMPDIR ?? '/tmp' };
  return mocha(name, tests, all ? env : { ...env, CTX_TEST_GREP: MAIN_TESTS }, [...ISOLATE, process.execPath]);
}
