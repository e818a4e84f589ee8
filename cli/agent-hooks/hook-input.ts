/** Reads what an agent passes to a hook, and works out which agent it is. Field names differ between agents. */

import { fileURLToPath } from 'node:url';
import { HOOK_INPUT } from '../../core/base/input-limits';
import type { ProgramIo } from '../../core/base/program-io';
import { tryParseJson } from '../../core/base/try-parse-json';
import { removeSubagentStart } from '../../core/integrations/agent/session-start';
import type { Env } from '../../core/machine/files/platform';
import { getHookKind, type HookFormat, type HookKind, type HookOptions } from './hook-options';

export interface HookInput {
  readonly kind: HookKind;
  readonly format: HookFormat;
  /** The agent's working directories, if reported. There can be several, and they may be outside the project. */
  readonly folders: readonly string[];
  readonly event: string;
  /** Why a session starts: `startup`, `resume`, `compact` and so on. */
  readonly source: string | undefined;
  readonly prompt: string;
  /** Identifies the conversation, and is empty if the agent sends no ID. Each subagent has its own conversation. */
  readonly sessionId: string;
  /** Whether the hook's text goes to a subagent. */
  readonly isSubagent: boolean;
  /** Whether the agent is stopping after a stop hook sent it back to work. */
  readonly wasSentBack: boolean;
  /** Whether the agent is stopping because the user or an error interrupted it. Only Cursor runs the hook then. */
  readonly isInterrupted: boolean;
  /** Whether a stop hook can send the agent back to work by adding context, instead of by blocking it. */
  readonly acceptsStopContext: boolean;
}

/**
 * How long to wait for input that never ends. The input is normally complete long before then, but on a busy machine an
 * agent may write it late.
 */
const INPUT_IDLE_MS = 2_000;

const FOLDER_FIELDS = ['cwd', 'workspace_roots', 'workspacePaths', 'workspaceRoots'];
const FOLDER_VARIABLES = ['CLAUDE_PROJECT_DIR', 'CURSOR_PROJECT_DIR', 'DEVIN_PROJECT_DIR', 'COPILOT_PROJECT_DIR'];

const DEFAULT_EVENTS: Readonly<Record<HookKind, string>> = {
  session: 'SessionStart',
  prompt: 'UserPromptSubmit',
  subagent: 'SubagentStart',
  stop: 'Stop',
};

/**
 * Converts a directory reported by an agent to a file system path. On Windows, Cursor sends `C:\shop` as `/c:/shop`,
 * and other agents send file URLs.
 */
const toPath = (folder: string): string =>
  folder.startsWith('file:') ? fileURLToPath(folder) : folder.replace(/^\/(?=[A-Za-z]:)/, '');

/** Removes the output of session hooks, which Gemini CLI puts in front of a non-interactive prompt. */
function stripHookContext(prompt: string): string {
  const endTag = '</hook_context>';
  const endTagIndex = prompt.trimStart().startsWith('<hook_context>') ? prompt.lastIndexOf(endTag) : -1;
  return endTagIndex === -1 ? prompt : prompt.slice(endTagIndex + endTag.length).trimStart();
}

/** Matches the path of a transcript that VS Code's chat writes, such as `…/copilot-chat/transcripts/1.jsonl`. */
const VS_CODE_TRANSCRIPT = /copilot-chat[\\/]transcripts[\\/]/i;
/** Matches the path of a transcript that Codex writes, such as `…/rollout-1.jsonl`. */
const CODEX_TRANSCRIPT = /(?:^|[\\/])rollout-[^\\/]*\.jsonl$/;

/** Detects the agent, because one hook file can be read by several of them. */
function detectFormat(
  requestedFormat: HookFormat | undefined,
  env: Env,
  event: string,
  transcriptPath = '',
): HookFormat {
  // The input is checked first, because an agent that was started from another agent inherits its environment.
  const isVsCode = VS_CODE_TRANSCRIPT.test(transcriptPath);
  // VS Code and Copilot CLI both run every hook in `.github/hooks`.
  if (isVsCode && (requestedFormat ?? 'copilot') === 'copilot') return 'vscode';
  if (!isVsCode && requestedFormat === 'vscode' && env['COPILOT_CLI'] !== undefined) return 'copilot';
  if (requestedFormat !== undefined) return requestedFormat;
  if (event === 'BeforeAgent' || event === 'AfterAgent') return 'gemini';
  if (CODEX_TRANSCRIPT.test(transcriptPath)) return 'codex';
  // Copilot also sets Claude Code's variables, but drops a response in Claude Code's format.
  return env['COPILOT_CLI'] === undefined ? 'claude' : 'copilot';
}

/** The first version of Claude Code that acts on context from a stop hook. Earlier versions drop it and stop. */
const CLAUDE_STOP_CONTEXT_VERSION = '2-1-163';

function acceptsStopContext(fields: Readonly<Record<string, unknown>>, env: Env): boolean {
  // Another agent can inherit the variable, but only Claude Code sends `session_crons`.
  const version = /^claude-code_(\d+-\d+-\d+)/.exec(env['AI_AGENT'] ?? '')?.[1];
  if (version === undefined || fields['session_crons'] === undefined) return false;
  return version.localeCompare(CLAUDE_STOP_CONTEXT_VERSION, 'en', { numeric: true }) >= 0;
}

export function parseHookInput(fields: Readonly<Record<string, unknown>>, options: HookOptions, env: Env): HookInput {
  const toStrings = (values: readonly unknown[]): string[] =>
    values.flat().filter((value): value is string => typeof value === 'string' && value !== '');
  const readField = (...names: readonly string[]): string | undefined =>
    toStrings(names.map((name) => fields[name]))[0];

  // Cursor and Copilot send `sessionStart`.
  const reportedEvent = readField('hook_event_name', 'hookEventName')?.replace(/^./, (firstLetter) =>
    firstLetter.toUpperCase(),
  );
  const kind = reportedEvent === DEFAULT_EVENTS.subagent ? 'subagent' : getHookKind(options);
  const event = reportedEvent ?? DEFAULT_EVENTS[kind];

  const sessionId = readField('session_id', 'sessionId', 'conversationId', 'conversation_id', 'taskId') ?? '';
  // Claude Code and Codex send the main agent's session ID for a subagent. The main agent can have an `agent_type` too.
  const subagentId = readField('agent_id');

  const folders = [...FOLDER_FIELDS.map((name) => fields[name]), ...FOLDER_VARIABLES.map((name) => env[name])];
  return {
    kind,
    format: detectFormat(options.format, env, event, readField('transcript_path')),
    folders: toStrings(folders).map(toPath),
    event,
    source: readField('source'),
    prompt: removeSubagentStart(stripHookContext(readField('prompt') ?? '')),
    sessionId: subagentId === undefined ? sessionId : `${sessionId}\n${subagentId}`,
    isSubagent: subagentId !== undefined,
    wasSentBack: fields['stop_hook_active'] === true || Number(fields['loop_count']) > 0,
    isInterrupted: ['aborted', 'error'].includes(readField('status') ?? ''),
    acceptsStopContext: acceptsStopContext(fields, env),
  };
}

/** @throws SyntaxError if the input is neither empty nor JSON */
export async function readHookInput(options: HookOptions, io: ProgramIo): Promise<HookInput> {
  // `trim` also removes the byte order mark that PowerShell adds.
  const isComplete = (text: string): boolean => text.trim().endsWith('}') && tryParseJson(text.trim()) !== undefined;
  const wait = { idleMs: INPUT_IDLE_MS, isComplete };
  const text = io.stdinIsTty ? '' : (await io.readStdin({ limit: HOOK_INPUT, wait })).trim();
  return parseHookInput((text === '' ? {} : (JSON.parse(text) ?? {})) as Record<string, unknown>, options, io.env);
}
