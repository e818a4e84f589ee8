/** The hooks that run when a session or a subagent starts. */

import * as z from 'zod';
import type { Catalog } from '../../core/client/catalog/catalog';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import {
  formatSessionStart,
  selectNewestDecisions,
  formatSubagentStart,
  NEWS_TYPES,
} from '../../core/integrations/agent/session-start';
import { cursorSchema } from '../../core/model/protocol/schemas';
import { isReliable } from '../../core/reading/view/entry-view';
import { syncBeforeRead } from '../common/sync-before-read';
import { type HookContext, openHookCatalog } from './hook-context';
import {
  type ConversationState,
  getHookStateFile,
  readHookState,
  removeOldConversations,
  writeHookState,
} from './hook-state';
import { startTurn } from './stop-hook';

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

async function loadDecisions(catalog: Catalog) {
  const entries = await catalog.listOwn(['decision']);
  const decisions = selectNewestDecisions(entries.filter(isReliable));
  return { project: catalog.project, decisions: decisions.map(await catalog.checkSources(decisions)) };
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

  const readerPaths = await syncBeforeRead(paths, io, { timeoutMs: SYNC_TIMEOUT_MS });
  const catalog = await openHookCatalog(context, readerPaths);
  const { entries: newEntries, head: endCursor } = await catalog.listNews(startCursor, NEWS_TYPES, MAX_NEWS_CANDIDATES);
  if (endCursor !== undefined && !isCompacted) {
    const session = { from: startCursor ?? null, to: endCursor, at: now.toISOString() };
    await writeHookState(stateFile, session, io.env).catch(warn);
  }

  const twinSequences = await catalog.listTwinSequences();
  return formatSessionStart({
    ...(await loadDecisions(catalog)),
    ruleUpdates: await findRuleUpdates(context, readerPaths),
    receivedEntries: newEntries.filter(
      ({ flag, sequence, stage }) => flag === undefined && (stage === 'obsolete' || !twinSequences.has(sequence)),
    ),
    nowMs: now.getTime(),
    isFirst: startCursor === undefined,
  });
}

export async function runSessionHook(context: HookContext): Promise<string> {
  const { input, io, state, warn } = context;
  const isCompacted = input.source === 'compact';
  if (isCompacted || input.source === 'clear' || input.sessionId === '') forgetMentions(state);
  if (input.isSubagent) return runSubagentHook(context);
  // The stop hook may remind the agent of decisions again in a new conversation, but not after a compaction.
  if (!isCompacted && (input.source === 'clear' || input.sessionId === '')) state.reminded = [];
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
  return formatSubagentStart(await loadDecisions(await openHookCatalog(context)));
}
