/**
 * The hook that runs before an agent stops. It checks the working tree rather than the agent's tool calls, so it also
 * covers files that were written through the shell.
 */

import fs from 'node:fs';
import path from 'node:path';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { findWorkspaceRoot, listEnclosingProjects, listNestedProjects } from '../../core/client/rules/rule-projects';
import { formatBinaryMessage, formatIgnoreMessage } from '../../core/integrations/agent/notice-message';
import { formatStopMessage } from '../../core/integrations/agent/stop-message';
import { formatWeakeningMessage } from '../../core/integrations/agent/weakening-message';
import { userHome } from '../../core/machine/files/platform';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { isFolderIgnored } from '../../core/machine/git/changes';
import { findGitDir, findRepositoryRoot } from '../../core/machine/git/repository';
import { listOtherWorktrees } from '../../core/machine/git/worktrees';
import type { HookContext } from './hook-context';
import { type AgentTurn, UNKNOWN_START } from './hook-state';

/**
 * How many other worktrees get a baseline when a turn starts. Each baseline delays the prompt. In the remaining
 * worktrees, the stop hook goes by the files' modification times.
 */
const MAX_OTHER_WORKTREES = 4;

/** Returns the real path of the checkout (the whole working tree) around a project, if there is one. */
async function findCheckout(projectRoot: string, home: string): Promise<string | undefined> {
  const workspaceRoot = findWorkspaceRoot(projectRoot, home);
  if (workspaceRoot === undefined) return undefined;
  const isIgnored =
    workspaceRoot === findRepositoryRoot(projectRoot) &&
    (await isFolderIgnored(workspaceRoot, toRelativePath(workspaceRoot, projectRoot)));
  return fs.realpathSync.native(isIgnored ? projectRoot : workspaceRoot);
}

/** Like {@link findCheckout}, but only if a project in it has rules. This avoids loading the rule engine. */
async function findCheckoutWithRules(projectRoot: string, home: string): Promise<string | undefined> {
  const root = await findCheckout(projectRoot, home);
  if (root === undefined || listEnclosingProjects(projectRoot, home).some(hasRuleFiles) || hasRuleFiles(root))
    return root;
  return (await listNestedProjects(root)).length > 0 ? root : undefined;
}

/** Lists the repository's other worktrees, which the agent could enter. Prefers the most recently used ones. */
function listRecentWorktrees(root: string): string[] {
  if (findRepositoryRoot(root) !== root) return [];
  const readLastUseMs = (folder: string): number =>
    fs.statSync(path.join(findGitDir(folder), 'index'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return listOtherWorktrees(root)
    .sort((a, b) => readLastUseMs(b) - readLastUseMs(a))
    .slice(0, MAX_OTHER_WORKTREES);
}

/** Saves the state of the working trees, so that the agent isn't blamed for the user's uncommitted work. */
export async function startTurn(
  { paths, state, io, warn }: HookContext,
  status: AgentTurn['status'] = 'working',
): Promise<void> {
  const turn: AgentTurn = { startedAt: Date.now(), roots: [], baselines: [], status };
  state.turn = turn;
  const home = userHome(io.env);
  try {
    const root = await findCheckoutWithRules(paths.root, home);
    if (root === undefined) return;
    turn.roots.push(root);
    const { readBaseline } = await import('./turn-violations');
    const checkouts = [root, ...listRecentWorktrees(root)];
    const baselines = await Promise.all(checkouts.map((checkout) => readBaseline(checkout, home).catch(warn)));
    turn.baselines = baselines.filter((baseline) => baseline !== undefined);
  } catch (error) {
    warn(error);
  }
}

/** @returns the message that sends the agent back to work, or an empty string to let it stop */
export async function runStopHook(context: HookContext): Promise<string> {
  const { input, state, warn } = context;
  // Without the start of a subagent's task, its work can't be told from the main agent's, whose stop hook checks both.
  if (input.isSubagent && state.turn === undefined) return '';
  // If no other hook has run, all uncommitted changes are treated as the agent's.
  state.turn ??= { startedAt: UNKNOWN_START, roots: [], baselines: [], status: 'working' };
  const { turn } = state;
  // Not every agent reports that it was sent back, so the saved status also prevents a loop.
  const mustStop = input.wasSentBack || turn.status === 'sent-back';
  // The turn stays open, or the next prompt would count its unchecked changes as the user's.
  if (input.isInterrupted && !mustStop) return '';
  turn.status = 'idle';
  if (mustStop) return '';
  const ruleMessage = await checkRules(context, turn);
  const { remindOfDecisions } = await import('./decision-reminders');
  const message = ruleMessage + ((await remindOfDecisions(context, turn.startedAt).catch(warn)) ?? '');
  if (message !== '') turn.status = 'sent-back';
  return message;
}

/** Describes what the agent did against the rules, and remembers that it has been told. */
async function checkRules({ paths, io, warn }: HookContext, turn: AgentTurn): Promise<string> {
  const home = userHome(io.env);
  // If there were rules when the turn started, check the checkout even if it has none now: the agent may have deleted
  // them.
  const hadNoRules = turn.startedAt !== UNKNOWN_START && turn.roots.length === 0;
  const currentRoot = hadNoRules ? await findCheckoutWithRules(paths.root, home) : await findCheckout(paths.root, home);
  const roots = new Set(turn.roots);
  if (currentRoot !== undefined) roots.add(currentRoot);
  // The agent may have removed a worktree that it has left.
  turn.roots = [...roots].filter((root) => fs.existsSync(root));
  if (turn.roots.length === 0) return '';

  const { checkTurn } = await import('./turn-violations');
  const folder = fs.existsSync(paths.root) ? fs.realpathSync.native(paths.root) : paths.root;
  const checkResults = await Promise.all(turn.roots.map((root) => checkTurn(root, turn, { folder, home }).catch(warn)));
  const results = checkResults.filter((result) => result !== undefined);

  const [problem, ...otherProblems] = results.flatMap((result) => result.problems);
  const moreHint = otherProblems.length === 0 ? '' : ` Run "ctx check" to see ${otherProblems.length} more.`;
  if (problem !== undefined) warn(`${problem.file}:${problem.line}: ${problem.message}${moreHint}`);

  const violations = results.flatMap((result) => result.violations);
  const message = [
    violations.length === 0 ? '' : formatStopMessage(violations),
    formatWeakeningMessage(results.flatMap((result) => result.weakenedRules)),
    formatIgnoreMessage(results.flatMap((result) => result.ignores)),
    formatBinaryMessage(results.flatMap((result) => result.binaryFiles)),
  ].join('');
  if (message === '') return '';

  // Replace each checked checkout's baseline with the new one, so that these findings aren't reported again.
  const baselines = new Map(
    [...turn.baselines, ...results.map(({ baseline }) => baseline)].map((baseline) => [baseline.root, baseline]),
  );
  turn.baselines = [...baselines.values()];
  return message;
}
