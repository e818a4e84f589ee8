/**
 * `ctx agent --hook`: agents run this at session start (or, with `--prompt`, on every prompt) and pass the output to
 * the model. The hook must never block an agent, so on failure it writes to standard error and provides no context.
 */
import { randomBytes } from 'node:crypto';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import * as z from 'zod';
import {
  findRelevantEntries,
  formatRelevantEntries,
  isCorrection,
  CORRECTION_HINT,
  extractQuery,
} from '../../core/agent/prompt-matching';
import { MAX_NEWS, formatSessionStart } from '../../core/agent/session-start';
import { resolveReaderProject } from '../../core/client/query/reader-project';
import { readProjectName } from '../../core/client/state/connection-file';
import { queryEntries } from '../../core/client/query/load-entries';
import { findProject, type ProjectPaths, requireProject } from '../../core/client/project/project-directory';
import { readProjectCache } from '../../core/client/cache/project-cache';
import { ENTRY_TYPES, entryKey, type EntryType, getTitle } from '../../core/entry/entry';
import { cursorSchema } from '../../core/protocol/schemas';
import {
  ctxHome,
  type Env,
  isWindows,
  createPrivateDir,
  replaceFile,
  userHome,
} from '../../core/machine/files/platform';
import { sha256Hex } from '../../core/machine/files/sha256';
import { selectSearchCandidates, selectEntriesSince } from '../../core/machine/cache-db/queries';
import { selectFlags, selectSyncProgress } from '../../core/machine/cache-db/entry-cache';
import type { ProgramIo } from '../../core/base/program-io';
import { EMPTY_CORPUS_STATS } from '../../core/search/search';
import { getEntryStatus } from '../../core/entry/status';
import { syncBeforeRead } from '../common/sync-before-read';
import { sanitizeLine } from '../common/output';
import { getErrorMessage } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';

export type HookFormat = 'claude' | 'copilot' | 'cursor' | 'antigravity' | 'cline' | 'text';

export interface HookOptions {
  readonly hook?: boolean;
  readonly prompt?: boolean;
  readonly format?: HookFormat;
}

/** The sync timeout. It is short because the agent's session is blocked until the hook exits. */
const TIMEOUT_MS = 400;
/**
 * How long to wait for input. Agents write their input immediately or not at all. On Windows, however, some agents pipe
 * it through PowerShell, which is slow.
 */
const INPUT_DEADLINE_MS = isWindows ? 1_000 : 50;

function formatHookOutput(text: string, event: string, { format }: HookOptions, env: Env): object | string {
  // Copilot and Cursor also run Claude Code's hooks, but Copilot doesn't accept Claude Code's output format.
  const isCopilot = env['COPILOT_CLI'] !== undefined && env['CLAUDE_PROJECT_DIR'] === undefined;
  const outputs = {
    claude: { hookSpecificOutput: { hookEventName: event, additionalContext: text } },
    copilot: { additionalContext: text },
    cursor: { additional_context: text },
    antigravity: { injectSteps: [{ systemMessage: { systemMessage: text } }] },
    cline: { cancel: false, contextModification: text },
    text,
  };
  return outputs[format ?? (isCopilot ? 'copilot' : 'claude')];
}

const FOLDERS = ['cwd', 'workspace_roots', 'workspacePaths', 'workspaceRoots'];
const PROJECT_VARIABLES = ['CLAUDE_PROJECT_DIR', 'CURSOR_PROJECT_DIR', 'DEVIN_PROJECT_DIR'];

/**
 * Converts a directory reported by an agent to a file system path. On Windows, Cursor sends `C:\shop` as `/c:/shop`,
 * and other agents send file URLs.
 */
const asPath = (name: string): string =>
  name.startsWith('file:') ? fileURLToPath(name) : name.replace(/^\/(?=[A-Za-z]:)/, '');

/** Parses the hook's JSON input, which may be empty. `trim` also removes the byte order mark that PowerShell adds. */
function parseInput(text: string, env: Env) {
  const input = (text.trim() === '' ? {} : JSON.parse(text.trim())) as Readonly<Record<string, unknown>>;
  const texts = (values: readonly unknown[]): string[] =>
    values.flat().filter((value): value is string => typeof value === 'string' && value !== '');
  const named = (...names: readonly string[]): string | undefined => texts(names.map((name) => input[name]))[0];
  return {
    /** The agent's working directories, if reported. There can be several, and they may be outside the project. */
    folders: texts([...FOLDERS.map((name) => input[name]), ...PROJECT_VARIABLES.map((name) => env[name])]).map(asPath),
    // Cursor and Copilot send `sessionStart`.
    event: (named('hook_event_name', 'hookEventName') ?? 'SessionStart').replace(/^s/, 'S'),
    source: named('source'),
    /** The user's prompt. */
    prompt: named('prompt'),
    conversation: named('session_id', 'sessionId', 'conversationId', 'conversation_id', 'taskId'),
  };
}

/**
 * Whether another hook already provides this context. Hooks can overlap because Cursor also runs Claude Code's hooks,
 * and because a plugin may install its own hook.
 */
async function isDuplicateHook(root: string, { format }: HookOptions, env: Env): Promise<boolean> {
  const others = [
    ...(format === undefined && env['CURSOR_VERSION'] !== undefined ? ['.cursor/hooks.json'] : []),
    ...(env['CLAUDE_PLUGIN_ROOT'] === undefined ? [] : ['.claude/settings.json', '.codex/hooks.json']),
  ];
  const texts = await Promise.all(others.map((name) => fsp.readFile(path.join(root, name), 'utf8').catch(() => '')));
  return texts.some((text) => text.includes('ctx agent --hook'));
}

/**
 * Keeps track of the entries that a project's agents have seen, using a file in `~/.ctx`. The file isn't locked,
 * because at worst an agent sees an entry twice.
 */
function memoryOf(what: 'agent-sessions' | 'agent-prompts', root: string, env: Env) {
  const file = ctxHome(env, what, `${sha256Hex(root).slice(0, 16)}.json`);
  return {
    /** Returns `undefined` if there is no record, in which case every entry counts as new. */
    read: (): Promise<unknown> => fsp.readFile(file, 'utf8').then(tryParseJson, () => undefined),
    async write(value: object): Promise<void> {
      await createPrivateDir(ctxHome(env));
      await fsp.mkdir(path.dirname(file), { recursive: true });
      const aside = `${file}.${randomBytes(6).toString('hex')}.tmp`;
      await fsp.writeFile(aside, `${JSON.stringify(value)}\n`);
      await replaceFile(aside, file);
    },
  };
}

/**
 * Loads the local entries that are current and not flagged. Agents may act on an entry after reading only its title, so
 * questionable entries are omitted.
 */
async function loadCurrentEntries(paths: ProjectPaths, types: readonly EntryType[], project: string, env: Env) {
  const wanted = { types, project, env, archived: false, places: false, note: () => undefined };
  const { own } = await queryEntries(paths, wanted, () => []);
  return own.filter((entry) => entry.flag === undefined && getEntryStatus(entry) === 'holds');
}

/** Sessions that start within this window count as concurrent and are shown the same new entries. */
const CONCURRENT_MS = 60_000;

/** The range of entries shown to the previous session. */
const session = z.object({ from: cursorSchema.nullable(), to: cursorSchema, at: z.string() });

/**
 * Builds the context that an agent receives when a session starts.
 * @param isCompacted whether the session is resuming after compaction. Compaction may have dropped the context, so the
 * hook repeats it.
 */
async function sessionNews(isCompacted: boolean, paths: ProjectPaths, io: ProgramIo, note: (error: unknown) => void) {
  const now = new Date();
  const memory = memoryOf('agent-sessions', paths.root, io.env);
  const last = session.safeParse(await memory.read()).data;
  const sinceMs = now.getTime() - Date.parse(last?.at ?? '');
  const isSame = isCompacted || (sinceMs >= 0 && sinceMs < CONCURRENT_MS);
  const told = (isSame ? last?.from : last?.to) ?? undefined;
  const project = await readProjectName(paths, io.env, note);
  const received = await readProjectCache(await syncBeforeRead(paths, io, TIMEOUT_MS), io.env, note, (sql, view) => ({
    news: selectEntriesSince(sql, view, told, MAX_NEWS),
    flags: selectFlags(sql),
    head: selectSyncProgress(sql)?.cursor,
  }));
  const to = received?.head;
  if (to !== undefined && !isCompacted)
    await memory.write({ from: told ?? null, to, at: now.toISOString() }).catch(note);
  return formatSessionStart({
    project,
    decisions: await loadCurrentEntries(paths, ['decision'], project, io.env),
    news: received?.news.entries.filter((entry) => received.flags[entryKey(entry)] === undefined) ?? [],
    newsCount: received?.news.count ?? 0,
    isFirst: told === undefined,
  });
}

/** The maximum number of received entries to consider. There are usually few local entries, so they aren't limited. */
const CANDIDATES = 20;

type Note = (message: string) => void;

/** Finds current, unflagged entries that may match the prompt, and returns them with their locations. */
async function candidates(question: ReturnType<typeof extractQuery>, paths: ProjectPaths, env: Env, note: Note) {
  const own = await loadCurrentEntries(paths, ENTRY_TYPES, await readProjectName(paths, env, note), env);
  const mine = own.flatMap(({ id: key, title, content, file, line, state = 'open' }) =>
    state === 'open' ? [{ key, place: `${path.relative(paths.root, file)}:${line}`, title, content }] : [],
  );
  const received = await readProjectCache(await resolveReaderProject(paths, env), env, note, (sql, view) => {
    const { found, others } = selectSearchCandidates(sql, question, { limit: CANDIDATES }, view);
    const flags = selectFlags(sql);
    const entries = found.flatMap(({ entry, newest, standing }) => {
      const { id: key, sequence, origin, type, content } = entry;
      const holds = newest === undefined && getEntryStatus({ ...entry, standing }) === 'holds';
      if (!holds || flags[entryKey(entry)] !== undefined) return [];
      return [{ key, place: `${sequence}  ${type}  ${origin}`, title: getTitle(content), content }];
    });
    return { entries, others };
  });
  return { entries: [...mine, ...(received?.entries ?? [])], others: received?.others ?? EMPTY_CORPUS_STATS };
}

/** A sentinel key that is stored once the agent has been asked to save a user's correction. */
const CORRECTED = '';
/** The maximum number of conversations remembered per project. */
const MAX_CONVERSATIONS = 50;

const conversations = z.array(z.object({ conversation: z.string(), keys: z.array(z.string()) }));

/**
 * Builds the context for a prompt. The context is empty unless the prompt closely matches an entry or corrects the
 * agent.
 */
async function promptNews(input: ReturnType<typeof parseInput>, paths: ProjectPaths, env: Env, note: Note) {
  const { prompt = '', conversation = '' } = input;
  const memory = memoryOf('agent-prompts', paths.root, env);
  const told = conversations.safeParse(await memory.read()).data ?? [];
  const before = told.find((each) => each.conversation === conversation)?.keys ?? [];
  const question = extractQuery(prompt);
  const { entries, others } = await candidates(question, paths, env, note);
  const found = findRelevantEntries(question, entries, others).filter(({ key }) => !before.includes(key));
  const isNews = isCorrection(prompt) && !before.includes(CORRECTED);
  if (found.length === 0 && !isNews) return '';
  const keys = [...before, ...found.map(({ key }) => key), ...(isNews ? [CORRECTED] : [])];
  const rest = told.filter((each) => each.conversation !== conversation);
  await memory.write([{ conversation, keys }, ...rest].slice(0, MAX_CONVERSATIONS));
  const named = found.length === 0 ? '' : formatRelevantEntries(found);
  return named + (isNews ? CORRECTION_HINT : '');
}

export async function runHook(options: HookOptions, io: ProgramIo): Promise<void> {
  const note = (error: unknown): void => io.stderr(`ctx: ${sanitizeLine(getErrorMessage(error))}\n`);
  let event = 'SessionStart';
  let text = '';
  try {
    const input = parseInput(io.stdinIsTty ? '' : await io.readStdin(INPUT_DEADLINE_MS), io.env);
    event = input.event;
    const folders = input.folders.map((folder) => path.resolve(io.cwd, folder));
    const folder = folders.find((each) => findProject(each, userHome(io.env)) !== undefined) ?? folders[0];
    const paths = requireProject(folder ?? io.cwd, userHome(io.env));
    if (!(await isDuplicateHook(paths.root, options, io.env)))
      text = await (options.prompt === true
        ? promptNews(input, paths, io.env, note)
        : sessionNews(input.source === 'compact', paths, io, note));
  } catch (error) {
    note(error);
  }
  if (text === '' && options.prompt === true) return;
  const output = formatHookOutput(text, event, options, io.env);
  io.stdout(typeof output === 'string' ? output : `${JSON.stringify(output)}\n`);
}
