/**
 * Tests the configuration written by `ctx agent install`. The checks start the MCP server and run the hooks, just as an
 * agent would.
 */
import { spawn } from 'node:child_process';
import os from 'node:os';
import { createInterface } from 'node:readline';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { type Env, isWindows } from '../../core/machine/files/platform';
import type { ProgramIo } from '../../core/base/program-io';
import { type Agent, CLIENT_NAMES } from '../agent-setup/agent-configs';
import { getAgentEnv, findPathProblem, shellQuote, START_TIMEOUT_MS } from '../agent-setup/path-check';
import { applyAgentEdits } from '../agent-setup/apply-edits';
import { findConfigTargets, type TargetFile } from '../agent-setup/target-files';
import { sanitizeLine } from '../common/output';
import { type CheckResult, okResult, skippedResult, warningResult } from './check-result';

const START = {
  jsonrpc: '2.0',
  id: 1,
  method: 'initialize',
  params: { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'ctx doctor', version: '1' } },
};

/**
 * Test input for a hook. The hook won't record it as a new session, even if an environment variable identifies the
 * project.
 */
const NOWHERE = { hook_event_name: 'SessionStart', source: 'compact', cwd: os.tmpdir() };

const SILENCER = / 2>.*$/;

function commandOf(value: object, { hasLoginShell }: Agent, { SHELL = '/bin/sh' }: Env): readonly string[] {
  const { command = '', args } = value as { readonly command?: string; readonly args?: readonly string[] };
  if (args !== undefined) return [command, ...args];
  if (isWindows) return [process.env['ComSpec'] ?? 'cmd.exe', '/C', command.replace(SILENCER, '')];
  return hasLoginShell === true ? [SHELL, '-lc', command] : ['/bin/sh', '-c', command];
}

/**
 * Returns the commands to test. They come from our own table, because `ctx doctor` must never run commands that a
 * repository supplies.
 */
const trialsOf = ({ readers, config }: TargetFile, env: Env) =>
  readers
    .flatMap((agent) => config?.values.map(({ value }) => ({ agent, command: commandOf(value, agent, env) })) ?? [])
    // Skip the prompt hook. It prints nothing unless an entry matches, and it starts the same way as the other hooks.
    .filter(({ command }) => !command.join(' ').includes('--prompt'));

/** Runs a command and returns whether it printed a line of JSON. A login shell may print other lines first. */
async function answers([program = '', ...args]: readonly string[], cwd: string, env: Env): Promise<boolean> {
  const child = spawn(program, args, { cwd, env, stdio: ['pipe', 'pipe', 'ignore'], shell: isWindows });
  for (const each of [child, child.stdin]) each.on('error', () => undefined);
  if (args.includes('mcp')) child.stdin.write(`${JSON.stringify(START)}\n`);
  else child.stdin.end(`${JSON.stringify(NOWHERE)}\n`);
  try {
    const lines = createInterface({ input: child.stdout, signal: AbortSignal.timeout(START_TIMEOUT_MS) });
    for await (const line of lines) if (/^\{.*\}\s*$/.test(line)) return true;
    return false;
  } finally {
    child.kill();
  }
}

const named = (trials: readonly { readonly agent: Agent }[]): string =>
  [...new Set(trials.map(({ agent }) => agent.title))].join(', ');

export async function checkAgents({ root }: ProjectPaths, { env }: ProgramIo): Promise<CheckResult> {
  const request = { root, env, install: true, dryRun: true };
  const { files, problems } = await applyAgentEdits(findConfigTargets(CLIENT_NAMES, root, env), request);
  const faults = [
    // Symlinks to the user's own dotfiles aren't a problem.
    ...problems.map(({ message }) => message).filter((message) => !message.includes('resolves outside the project')),
    ...files.flatMap(({ before = '', doubt }) => (before.includes('ctx') ? (doubt ?? []) : [])),
  ];
  if (faults.length > 0)
    return warningResult(faults.map(sanitizeLine).join('\n'), 'Fix the problem, then run: ctx agent install');
  const trials = files.flatMap(({ target, wasSetUp }) => (wasSetUp ? trialsOf(target, env) : []));
  if (trials.length === 0)
    return skippedResult('no agents are set up to search shared entries', 'Set them up: ctx agent install');
  const commands = [...new Map(trials.map(({ command }) => [String(command), command])).values()];
  const works = await Promise.all(commands.map((command) => answers(command, root, getAgentEnv(env))));
  const silent = trials.filter(({ command }) => !works[commands.map(String).indexOf(String(command))]);
  const [first] = silent;
  if (first === undefined) return okResult(`${named(trials)}: ctx starts and responds`);
  const blocker = findPathProblem(env, silent.find(({ agent }) => agent.hasLoginShell)?.agent);
  if (blocker !== undefined)
    return warningResult(`${named(silent)}: ${sanitizeLine(blocker.what)}`, sanitizeLine(blocker.next));
  const aloud = first.command.map((word) => (isWindows ? word : shellQuote(word.replace(SILENCER, '')))).join(' ');
  return warningResult(
    `${named(silent)}: no response from ctx`,
    `Run this command to see the error: ${sanitizeLine(aloud)}`,
  );
}
