/**
 * `ctx agent --hook`: agents run this command on certain events and pass its output to the model. There are four hooks:
 * when a session starts, when a subagent starts, for each prompt, and before the agent stops. The stop hook can "send
 * the agent back" to work, by returning a message about the rules that it has violated.
 *
 * A failing hook must never block an agent, so it reports the error on standard error, provides no text and exits with
 * 0.
 */

import path from 'node:path';
import { getErrorMessage } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { projectPaths } from '../../core/client/project/project-directory';
import { findFirstProject } from '../../core/client/records/find-project';
import { requireRuleRoot } from '../../core/client/rules/rule-projects';
import {
  CORRECTION_HINT,
  extractQuery,
  formatRelevantEntries,
  isCorrection,
} from '../../core/integrations/agent/prompt-matching';
import { isStopMessage } from '../../core/integrations/agent/stop-message';
import { type Env, userHome } from '../../core/machine/files/platform';
import { findGitCommonDir, findRepositoryRoot } from '../../core/machine/git/repository';
import { omitWaitSetting } from '../../core/machine/wait-setting';
import { findCommittedProject } from '../common/committed-project';
import { sanitizeLine } from '../common/output';
import { claimHookEvent } from './duplicate-hooks';
import type { HookContext } from './hook-context';
import { type HookInput, parseHookInput, readHookInput } from './hook-input';
import type { HookKind, HookOptions } from './hook-options';
import { conversationSchema, hasConversation, updateConversation } from './hook-state';
import { findPromptMatches } from './prompt-candidates';
import { forgetMentions, runSessionHook, runSubagentHook } from './session-hook';
import { runStopHook, startTurn } from './stop-hook';

/** Runs on every prompt. It is silent unless the prompt closely matches an entry or corrects the agent. */
async function runPromptHook(context: HookContext): Promise<string> {
  const { input, state } = context;
  // Some agents submit the stop hook's message as if the user had typed it.
  if (isStopMessage(input.prompt)) return '';
  // A turn that the user interrupted continues, because the stop hook hasn't checked it yet.
  if (state.turn?.status !== 'working') await startTurn(context);
  const matches = await findPromptMatches(extractQuery(input.prompt), context);
  const newMatches = matches.filter(({ key }) => !state.mentioned.includes(key));
  // A subagent's prompt is a task from another agent, so it isn't the user's correction.
  const needsHint = !input.isSubagent && !state.hasCorrectionHint && isCorrection(input.prompt);
  state.mentioned.push(...newMatches.map(({ key }) => key));
  state.hasCorrectionHint ||= needsHint;
  return (newMatches.length === 0 ? '' : formatRelevantEntries(newMatches)) + (needsHint ? CORRECTION_HINT : '');
}

const HOOKS: Readonly<Record<HookKind, (context: HookContext) => Promise<string>>> = {
  session: runSessionHook,
  prompt: runPromptHook,
  subagent: runSubagentHook,
  stop: runStopHook,
};

/** Gemini CLI and Copilot announce a compaction with one of these events instead of starting the session again. */
const COMPACTION_EVENTS = ['PreCompress', 'PreCompact'];

/**
 * Finds the folder to check for an agent that isn't in a project.
 * @throws HubError `config` if there is none
 */
async function requireFolderToCheck(folder: string, { kind, sessionId }: HookInput, env: Env): Promise<string> {
  if (kind !== 'stop') return requireRuleRoot(folder, userHome(env));
  // The agent may have left its project, or deleted the `.context` folder.
  if (sessionId !== '' && (await hasConversation(sessionId, env))) return folder;
  return (await findCommittedProject(folder))?.root ?? requireRuleRoot(folder, userHome(env));
}

/**
 * Returns the key under which a conversation's state is saved: the session ID, or else the repository. The working
 * directory isn't part of it, so that an agent keeps its state when it changes folders.
 */
function getConversationKey({ sessionId }: HookInput, root: string): string {
  if (sessionId !== '') return sessionId;
  const repositoryRoot = findRepositoryRoot(root);
  return `${repositoryRoot === undefined ? root : findGitCommonDir(repositoryRoot)}\n`;
}

/**
 * Runs a hook in a folder that isn't a project, such as the root of a monorepo. There are no entries to offer there, so
 * this only tracks turns and checks the rules when the agent stops.
 */
async function runWithoutProject(context: HookContext): Promise<string> {
  const { input, state } = context;
  if (input.kind === 'stop') return runStopHook(context);
  const isNewTurn = input.kind !== 'subagent' && input.source !== 'compact' && !isStopMessage(input.prompt);
  if (isNewTurn && state.turn?.status !== 'working')
    await startTurn(context, input.kind === 'prompt' ? 'working' : 'idle');
  return '';
}

async function getHookText(options: HookOptions, input: HookInput, io: ProgramIo, warn: HookContext['warn']) {
  const folders = input.folders.length === 0 ? [io.cwd] : input.folders.map((folder) => path.resolve(io.cwd, folder));
  const project = await findFirstProject(folders, io.env);
  const paths = project ?? projectPaths(await requireFolderToCheck(folders[0] ?? io.cwd, input, io.env));
  const runHandler = project === undefined ? runWithoutProject : HOOKS[input.kind];
  const isCompaction = COMPACTION_EVENTS.includes(input.event);
  if (!isCompaction && !(await claimHookEvent(options.format, { input, paths, io, warn }))) return '';
  const conversation = { key: getConversationKey(input, paths.root), schema: conversationSchema };
  const { result: text, isSaved } = await updateConversation(conversation, io.env, warn, (state) => {
    if (!isCompaction) return runHandler({ input, paths, io, state, warn });
    forgetMentions(state);
    return '';
  });
  // If the state that says it was sent back couldn't be saved, the agent could be sent back forever.
  return input.kind === 'stop' && !isSaved ? '' : text;
}

const toJsonLine = (response: object): string => `${JSON.stringify(response)}\n`;

/** Formats a response that adds text to the model's context. Formats can't be mixed: Codex rejects unknown fields. */
function formatContextResponse(text: string, { kind, format, event }: HookInput): string {
  switch (format) {
    case 'claude':
    case 'codex':
    case 'gemini':
    case 'vscode':
      return toJsonLine({ hookSpecificOutput: { hookEventName: event, additionalContext: text } });
    case 'copilot':
      return toJsonLine({ additionalContext: text });
    case 'cursor':
      // Cursor's prompt hook also decides whether the prompt is submitted.
      return toJsonLine({ ...(kind === 'prompt' && { continue: true }), additional_context: text });
    case 'antigravity':
      return toJsonLine({ injectSteps: [{ systemMessage: { systemMessage: text } }] });
    case 'cline':
      return toJsonLine({ cancel: false, contextModification: text });
    case 'text':
      return text;
  }
}

/** Formats a response that sends the agent back to work. */
function formatStopResponse(reason: string, input: HookInput): string {
  const { format, event, acceptsStopContext } = input;
  // When it's blocked, Claude Code shows the model the reason twice, and labels it as an error.
  if (format === 'claude' && acceptsStopContext) return formatContextResponse(reason, input);
  if (format === 'text') return reason;
  if (format === 'cursor') return toJsonLine({ followup_message: reason });
  if (format === 'vscode')
    return toJsonLine({ hookSpecificOutput: { hookEventName: event, decision: 'block', reason } });
  return toJsonLine({ decision: format === 'gemini' ? 'deny' : 'block', reason });
}

export async function runHook(options: HookOptions, io: ProgramIo): Promise<void> {
  const warn = (error: unknown): void => io.stderr(`ctx: ${sanitizeLine(getErrorMessage(error))}\n`);
  let input: HookInput | undefined;
  let text = '';
  try {
    input = await readHookInput(options, io);
    // An agent is blocked while a hook runs, so hooks never wait longer for a slow hub.
    text = await getHookText(options, input, { ...io, env: omitWaitSetting(io.env) }, warn);
  } catch (error) {
    warn(error);
  }
  input ??= parseHookInput({}, options, io.env);
  const { kind, event } = input;
  // At session start, some agents expect a response even if it's empty.
  if (text === '' && (kind !== 'session' || COMPACTION_EVENTS.includes(event))) return;
  io.stdout(kind === 'stop' ? formatStopResponse(text, input) : formatContextResponse(text, input));
}
