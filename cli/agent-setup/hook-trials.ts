/** Starts the MCP server and the hooks the way each agent does, and checks that the agent would accept the response. */

import { spawn } from 'node:child_process';
import os from 'node:os';
import { createInterface } from 'node:readline';
import { shellQuote } from '../../core/base/shell-quote';
import { tryParseJson } from '../../core/base/try-parse-json';
import type { Agent, AgentConfigFile } from '../../core/client/agent-files/agent-configs';
import { type Env, getWindowsProgram, isWindows } from '../../core/machine/files/platform';
import { START_TIMEOUT_MS } from './path-check';

export interface Trial {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The field that the response must have. */
  readonly responseField: string;
}

const INITIALIZE_REQUEST = {
  jsonrpc: '2.0',
  id: 1,
  method: 'initialize',
  params: { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'ctx doctor', version: '1' } },
};

/** Test input for a hook. It names no project, so the hook doesn't record a new session. */
const HOOK_INPUT = { hook_event_name: 'SessionStart', source: 'compact', cwd: os.tmpdir() };

const ENV_OVERRIDES = {
  // `ctx doctor` inherits these when an agent runs it, and they would change a hook's response.
  COPILOT_CLI: undefined,
  CURSOR_VERSION: undefined,
  CLAUDE_PROJECT_DIR: os.tmpdir(),
  // Otherwise, cmd.exe prefers a `ctx.cmd` in the project.
  NoDefaultCurrentDirectoryInExePath: '1',
};

/** Matches a redirection of standard error at the end of a command, such as ` 2>/dev/null`. */
const STDERR_REDIRECT = / 2>.*$/;

function toShellCommand(command: string, agent: Agent, { SHELL = '/bin/sh' }: Env): readonly string[] {
  if (process.platform !== 'win32')
    return agent.hasLoginShell === true ? [SHELL, '-lc', command] : ['/bin/sh', '-c', command];
  if (agent.usesPowerShell === true)
    return [getWindowsProgram('powershell'), '-NoProfile', '-NonInteractive', '-Command', command];
  return [process.env['ComSpec'] ?? 'cmd.exe', '/C', command.replace(STDERR_REDIRECT, '')];
}

/**
 * Returns the commands to test. They come from our own table, because `ctx doctor` must never run commands that a
 * repository supplies. Only the session hook is tested, because the other hooks are usually silent.
 */
export function listTrials({ values }: AgentConfigFile, agent: Agent, env: Env): readonly Trial[] {
  return values.flatMap(({ path, value }): Trial[] => {
    const { command = '', args } = value as { readonly command?: string; readonly args?: readonly string[] };
    if (args !== undefined) return [{ command: [command, ...args], env: {}, responseField: 'result' }];
    if (!path.includes('SessionStart') && !path.includes('sessionStart')) return [];
    const { hookEnv = {}, contextField = 'hookSpecificOutput' } = agent;
    return [{ command: toShellCommand(command, agent, env), env: hookEnv, responseField: contextField }];
  });
}

/** Formats a trial's command so that it shows its errors. */
export const formatTrial = ({ command }: Trial): string =>
  command
    .map((word) => word.replace(STDERR_REDIRECT, ''))
    .map((word) => (isWindows ? word : shellQuote(word)))
    .join(' ');

/**
 * Runs a trial's command and judges the first line of JSON that it prints. Other lines are skipped, because a login
 * shell may print some before the response.
 */
export async function runTrial(trial: Trial, cwd: string, agentEnv: Env): Promise<'ok' | 'silent' | 'wrong format'> {
  const [program = '', ...args] = trial.command;
  const isServer = args.includes('mcp');
  const env = { ...agentEnv, ...ENV_OVERRIDES, ...trial.env };

  // On Windows, `ctx` is a batch file.
  const child = spawn(program, args, { cwd, env, stdio: ['pipe', 'pipe', 'ignore'], shell: isWindows && isServer });
  for (const emitter of [child, child.stdin]) emitter.on('error', () => undefined);
  if (isServer) child.stdin.write(`${JSON.stringify(INITIALIZE_REQUEST)}\n`);
  else child.stdin.end(`${JSON.stringify(HOOK_INPUT)}\n`);

  try {
    for await (const line of createInterface({ input: child.stdout, signal: AbortSignal.timeout(START_TIMEOUT_MS) })) {
      const response = line.startsWith('{') ? tryParseJson(line) : undefined;
      if (response !== undefined) return trial.responseField in (response as object) ? 'ok' : 'wrong format';
    }
    return 'silent';
  } finally {
    child.kill();
  }
}
