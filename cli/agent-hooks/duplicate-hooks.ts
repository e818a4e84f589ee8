/** Detects that a hook is registered twice, so that the model gets its text only once. */

import fsp from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import type { HookContext } from './hook-context';
import type { HookFormat, HookKind } from './hook-options';
import { updateConversation } from './hook-state';

const PLUGIN_VARIABLES = ['CLAUDE_PLUGIN_ROOT', 'PLUGIN_ROOT', 'COPILOT_PLUGIN_ROOT'];
/** How long one registration responds alone before another one may take over, such as after a plugin was removed. */
const TAKEOVER_MS = 60_000;

/** The registration that responded most recently. */
const responderSchema = z.object({ name: z.string().default(''), at: z.number().default(0) });

/** Matches a hook command in a JSON string, and captures its other flags, such as `--stop`. */
const HOOK_COMMAND = /ctx agent --hook([^"]*)/g;
/** Matches the flag that selects a hook, such as `--stop`. The session hook has no flag. */
const HOOK_KIND_FLAG = /--(prompt|subagent|stop)\b/;

/** Whether Cursor, which also runs Claude Code's hooks, has this hook in its own file. */
async function hasCursorHook(root: string, kind: HookKind): Promise<boolean> {
  const text = await fsp.readFile(path.join(root, '.cursor/hooks.json'), 'utf8').catch(() => '');
  return [...text.matchAll(HOOK_COMMAND)].some(
    ([, flags = '']) => (HOOK_KIND_FLAG.exec(flags)?.[1] ?? 'session') === kind,
  );
}

/**
 * Whether this run should respond. If a plugin and the project both register the hook, the first one to run responds.
 * The project's files can't decide this: they may be meant for another agent, or be waiting for the user's approval.
 * @param format the value of `--format`
 */
export async function claimHookEvent(
  format: HookFormat | undefined,
  { input, paths, io, warn }: Omit<HookContext, 'state'>,
): Promise<boolean> {
  const { kind } = input;
  const isClaudeHookInCursor = format === undefined && io.env['CURSOR_VERSION'] !== undefined;
  if (isClaudeHookInCursor && (await hasCursorHook(paths.root, kind))) return false;
  // Copilot CLI also runs the hooks for VS Code, but gets its text from Claude Code's.
  if (format === 'vscode' && input.format !== 'vscode') return false;
  if (input.sessionId === '') return true;

  const isPlugin = PLUGIN_VARIABLES.some((variable) => io.env[variable] !== undefined);
  const responderName = `${isPlugin ? 'plugin' : 'project'} ${format ?? 'auto'}`;
  // This state has its own lock, so that the second hook doesn't have to wait until the first one has finished.
  const key = [paths.root, input.sessionId, kind].join('\n');
  const { result } = await updateConversation({ key, schema: responderSchema }, io.env, warn, (lastResponder) => {
    if (lastResponder.name !== responderName && Math.abs(Date.now() - lastResponder.at) < TAKEOVER_MS) return false;
    Object.assign(lastResponder, { name: responderName, at: Date.now() });
    return true;
  });
  return result;
}
