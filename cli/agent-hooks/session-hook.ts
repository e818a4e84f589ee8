/** The hooks that run when a session or a subagent starts. */
import * as z from 'zod';
import { formatSessionStart, formatSubagentStart, NEWS_TYPES } from '../../core/agent/session-start';
import { readProjectCache } from '../../core/client/cache/project-cache';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { readProjectName } from '../../core/client/state/connection-file';
import { entryKey } from '../../core/entry/entry';
import { selectSyncProgress } from '../../core/machine/cache-db/entry-cache';
import { selectFlags } from '../../core/machine/cache-db/flag-queries';
import { selectEntriesSince } from '../../core/machine/cache-db/queries';
import { cursorSchema } from '../../core/protocol/schemas';
import { syncBeforeRead } from '../common/sync-before-read';
import { type HookContext, loadCurrentEntries } from './hook-context';
import {
  type ConversationState,
  getHookStateFile,
  readHookState,
  removeOldConversations,
  writeHookState,
} from './hook-state';
import { startTurn } from './stop-hook';
import { CachedVersions } from '../../core/machine/cache-db/version-source';
import { toReaderFields } from '../../core/review/lifecycle';

/** The sync timeout. It is short because the agent's session is blocked until the hook exits. */
const SYNC_TIMEOUT_MS = 400;
/** The maximum number of received entries from which the news is chosen. */
const MAX_NEWS_CANDIDATES = 200;
/** Sessions that start within this window count as concurrent and are shown the same new entries. */
const CONCURRENT_WINDOW_MS = 60_000;

/** The range of entries shown to the project's previous session. */
const sessionSchema = z.object({ from: cursorSchema.nullable(), to: cursorSchema, at: z.string() });

/** Lets the prompt hook repeat itself, because the model no longer has its earlier text. */
export function forgetMentions(state: ConversationState): void {
  state.mentioned = [];
  state.hasCorrectionHint = false;
}

async function findRuleUpdates({ paths, io }: HookContext, readerPaths: ProjectPaths) {
  if (!hasRuleFiles(paths.root)) return [];
  const { countPendingUpdates } = await import('../../core/client/follow/pending-updates');
  return countPendingUpdates(paths.root, readerPaths, io.env);
}

/** @param isCompacted whether the session continues after compaction, in which case it gets the same entries again */
async function describeSession(context: HookContext, isCompacted: boolean): Promise<string> {
  const { paths, io, warn } = context;
  const now = new Date();
  // The file isn't locked, because at worst an agent sees an entry twice.
  const stateFile = getHookStateFile('agent-sessions', paths.root, io.env);
  const lastSession = sessionSchema.safeParse(await readHookState(stateFile)).data;
  const elapsedMs = now.getTime() - Date.parse(lastSession?.at ?? '');
  const isRepeat = isCompacted || (elapsedMs >= 0 && elapsedMs < CONCURRENT_WINDOW_MS);
  const startCursor = (isRepeat ? lastSession?.from : lastSession?.to) ?? undefined;
  const project = await readProjectName(paths, io.env, warn);
  const readerPaths = await syncBeforeRead(paths, io, SYNC_TIMEOUT_MS);
  const cacheResult = await readProjectCache(readerPaths, io.env, warn, (sql, view) => {
    const newsView = { ...view, types: view.types.filter((type) => NEWS_TYPES.includes(type)) };
    const { lifecycles } = new CachedVersions(sql);
    const flags = selectFlags(sql);
    const entries = selectEntriesSince(sql, newsView, startCursor, MAX_NEWS_CANDIDATES).entries.flatMap((entry) => {
      const lifecycle = lifecycles.find(entry);
      if (lifecycle === undefined || flags[entryKey(entry)] !== undefined) return [];
      // A draft edit isn't news, but the text that counts may be.
      const isOldText = lifecycle.shown.id !== entry.id && lifecycle.shown.sequence <= (startCursor?.sequence ?? 0);
      return isOldText ? [] : { ...entry, ...toReaderFields(lifecycle) };
    });
    return { entries, head: selectSyncProgress(sql)?.cursor };
  });
  const endCursor = cacheResult?.head;
  if (endCursor !== undefined && !isCompacted)
    await writeHookState(stateFile, { from: startCursor ?? null, to: endCursor, at: now.toISOString() }, io.env).catch(
      warn,
    );
  return formatSessionStart({
    project,
    decisions: await loadCurrentEntries(context, ['decision'], project),
    ruleUpdates: await findRuleUpdates(context, readerPaths),
    receivedEntries: cacheResult?.entries ?? [],
    nowMs: now.getTime(),
    isFirst: startCursor === undefined,
  });
}

export async function runSessionHook(context: HookContext): Promise<string> {
  const { input, io, state, warn } = context;
  const isCompacted = input.source === 'compact';
  if (isCompacted || input.source === 'clear' || input.sessionId === '') forgetMentions(state);
  // The user may keep editing until the first prompt, unless the prompt hook has already run.
  const status = state.turn?.status === 'working' ? 'working' : 'idle';
  // A compaction can happen in the middle of a turn.
  if (!isCompacted) await startTurn(context, status);
  await removeOldConversations(io.env).catch(warn);
  // Codex keeps the earlier text when it resumes a session. The other agents replace it.
  if (input.source === 'resume' && input.format === 'codex') return '';
  return describeSession(context, isCompacted);
}

export async function runSubagentHook(context: HookContext): Promise<string> {
  const project = await readProjectName(context.paths, context.io.env, context.warn);
  return formatSubagentStart({ project, decisions: await loadCurrentEntries(context, ['decision'], project) });
}
