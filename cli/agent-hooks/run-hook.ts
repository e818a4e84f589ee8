/**
 * `ctx agent --hook`: agents run this command on certain events and pass its output to the model. A failing hook must
 * never block an agent, so it reports the error on standard error, provides no text and exits with 0.
 */
import path from 'node:path';
import { getErrorMessage } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { findProject, type ProjectPaths, requireProject } from '../../core/client/project/project-directory';
import { userHome } from '../../core/machine/files/platform';
import { sanitizeLine } from '../common/output';
import { claimHookEvent } from './duplicate-hooks';
import type { HookContext } from './hook-context';
import { type HookInput, parseHookInput, readHookInput } from './hook-input';
import type { HookKind, HookOptions } from './hook-options';
import { formatContextResponse, formatStopResponse } from './hook-output';
import { conversationSchema, updateConversation } from './hook-state';
import { runPromptHook } from './prompt-hook';
import { forgetMentions, runSessionHook, runSubagentHook } from './session-hook';
import { runStopHook } from './stop-hook';

const HOOKS: Readonly<Record<HookKind, (context: HookContext) => Promise<string>>> = {
  session: runSessionHook,
  prompt: runPromptHook,
  subagent: runSubagentHook,
  stop: runStopHook,
};

/** Gemini CLI and Copilot announce a compaction with one of these events instead of starting the session again. */
const COMPACTION_EVENTS = ['PreCompress', 'PreCompact'];

/** The stop hook also runs in a project whose `.context` folder the agent has deleted. */
async function requireHookProject(folder: string, { kind }: HookInput, home: string): Promise<ProjectPaths> {
  if (kind !== 'stop' || findProject(folder, home) !== undefined) return requireProject(folder, home);
  const { findCommittedProject } = await import('../../core/client/rules/committed-project');
  return (await findCommittedProject(folder)) ?? requireProject(folder, home);
}

async function getHookText(options: HookOptions, input: HookInput, io: ProgramIo, warn: HookContext['warn']) {
  const folders = input.folders.map((folder) => path.resolve(io.cwd, folder));
  const folder = folders.find((candidate) => findProject(candidate, userHome(io.env)) !== undefined) ?? folders[0];
  const paths = await requireHookProject(folder ?? io.cwd, input, userHome(io.env));
  const isCompaction = COMPACTION_EVENTS.includes(input.event);
  if (!isCompaction && !(await claimHookEvent(options.format, { input, paths, io, warn }))) return '';
  const conversation = { key: `${paths.root}\n${input.conversation}`, schema: conversationSchema };
  const { result: text, isSaved } = await updateConversation(conversation, io.env, warn, (state) => {
    if (!isCompaction) return HOOKS[input.kind]({ input, paths, io, state, warn });
    forgetMentions(state);
    return '';
  });
  // Without a record that it was sent back, the agent could be sent back forever.
  return input.kind === 'stop' && !isSaved ? '' : text;
}

export async function runHook(options: HookOptions, io: ProgramIo): Promise<void> {
  const warn = (error: unknown): void => io.stderr(`ctx: ${sanitizeLine(getErrorMessage(error))}\n`);
  let input: HookInput | undefined;
  let text = '';
  try {
    input = await readHookInput(options, io);
    text = await getHookText(options, input, io, warn);
  } catch (error) {
    warn(error);
  }
  input ??= parseHookInput({}, options, io.env);
  const { kind, format, event } = input;
  // At session start, some agents expect a response even if it's empty.
  if (text === '' && (kind !== 'session' || COMPACTION_EVENTS.includes(event))) return;
  io.stdout(kind === 'stop' ? formatStopResponse(text, input) : formatContextResponse(text, format, event));
}
