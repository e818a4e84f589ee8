/** Runs an agent program for one prompt, with an empty environment, and returns what the model was sent. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { CACHED_CODE, CTX, type Finished, run, tempDir } from '../support/processes';
import { type CliProject, succeeded } from '../support/projects';
import { writeFiles } from '../support/rule-project';
import { type MockModel, startMockModel, type ToolCall } from './mock-model';
import type { AgentProgram } from './programs';

const PROMPT = 'Write a migration with lock_timeout that adds a column to the orders table of the shop';

/** The folder with the programs, which is set by `scripts/programs/real-agents.mjs`. */
const PROGRAMS = process.env['CTX_AGENT_PROGRAMS'];

/** The programs must not be able to reach anything but the mock model and the hub. */
export const canRunPrograms = PROGRAMS !== undefined && Object.keys(os.networkInterfaces()).join() === 'lo';

export interface SessionOptions {
  readonly withPlugin?: boolean;
  readonly withoutCtx?: boolean;
  /** Where the program starts, relative to the project. */
  readonly folder?: string;
}

export interface AgentSession extends Pick<MockModel, 'subagentTurns'> {
  /** The last request, which contains the whole conversation. */
  readonly conversation: string;
  readonly turnCount: number;
}

/** Copilot CLI takes several seconds to unpack itself, so all sessions share a cache. */
let cache: string | undefined;

function createEnv(home: string, withoutCtx: boolean): Record<string, string> {
  const bin = tempDir('ctx-bin');
  fs.symlinkSync(process.execPath, path.join(bin, 'node'));
  const variables = Object.entries(CACHED_CODE).map(([name, value]) => `export ${name}='${value}'\n`);
  const launcher = `#!/bin/sh\n${variables.join('')}exec '${process.execPath}' '${CTX}' "$@"\n`;
  if (!withoutCtx) fs.writeFileSync(path.join(bin, 'ctx'), launcher, { mode: 0o755 });
  const PATH = [bin, PROGRAMS, '/usr/bin', '/bin'].join(path.delimiter);
  // Codex runs hooks in a login shell, whose /etc/profile resets the PATH.
  writeFiles({ dir: home }, { '.profile': `export PATH='${PATH}'\n` });
  cache ??= tempDir('ctx-agent-cache');
  const folders = { HOME: home, TMPDIR: tempDir('ctx-agent-tmp'), XDG_CACHE_HOME: cache };
  return { ...folders, PATH, SHELL: '/bin/bash', LANG: 'C.UTF-8' };
}

async function runProgram(command: readonly string[], cwd: string, env: NodeJS.ProcessEnv): Promise<Finished> {
  const running = run(command, { cwd, env });
  running.process.stdin?.end();
  return succeeded(await running.finished);
}

/** Copies the plugin and its marketplace, because some programs would copy the whole repository. */
function copyMarketplace(): string {
  const dir = tempDir('ctx-marketplace');
  for (const name of ['.claude-plugin', 'agent-plugin']) fs.cpSync(name, path.join(dir, name), { recursive: true });
  return dir;
}

export async function validateClaudePlugin(folder: string): Promise<string> {
  const command = ['claude', 'plugin', 'validate', folder];
  return (await runProgram(command, copyMarketplace(), createEnv(tempDir('ctx-user'), true))).stdout;
}

/** Fails unless the program makes all the calls and exits with 0. */
export async function runAgentSession(
  program: AgentProgram,
  project: CliProject,
  calls: readonly ToolCall[],
  { withPlugin = false, withoutCtx = false, folder = '.' }: SessionOptions = {},
): Promise<AgentSession> {
  const { name, pluginCommand = '', pluginArgs = [] } = program;
  const home = project.env['HOME'] ?? '';
  const model = await startMockModel(PROMPT, calls);
  try {
    const setup = program.configure(model.url, project.dir);
    writeFiles({ dir: home }, setup.files ?? {});
    const env = { ...createEnv(home, withoutCtx), ...setup.env };
    const cwd = path.join(project.dir, folder);
    if (withPlugin) {
      await runProgram([name, 'plugin', 'marketplace', 'add', copyMarketplace()], cwd, env);
      await runProgram([name, 'plugin', pluginCommand, 'ctx-hub@ctx-hub'], cwd, env);
    }
    const args = [...program.args, ...(withPlugin ? pluginArgs : [])];
    const { stdout, stderr } = await runProgram([name, ...args, PROMPT], cwd, env);
    const { turns, subagentTurns } = model;
    const conversation = turns.at(-1) ?? '';
    fs.mkdirSync('test-output', { recursive: true });
    fs.writeFileSync(
      `test-output/${name}-last-session.txt`,
      [conversation, ...subagentTurns, stdout, stderr].join('\n\n'),
    );
    assert.ok(turns.length > calls.length, `${name} stopped early:\n${stdout}\n${stderr}`);
    return { conversation, turnCount: turns.length, subagentTurns };
  } finally {
    model.close();
  }
}
