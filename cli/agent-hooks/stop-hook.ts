/**
 * The hook that runs before an agent stops. It checks the working tree rather than the agent's tool calls, so it also
 * covers files that were written through the shell.
 */
import { formatStopMessage } from '../../core/agent/stop-message';
import { formatWeakeningMessage } from '../../core/agent/weakening-message';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import type { HookContext } from './hook-context';
import type { AgentTurn } from './hook-state';

/** Records the state of the working tree, so that the agent isn't blamed for the user's uncommitted work. */
export async function startTurn(
  { paths, state, warn }: HookContext,
  status: AgentTurn['status'] = 'working',
): Promise<void> {
  state.turn = { startedAt: Date.now(), known: [], status };
  if (!hasRuleFiles(paths.root)) return;
  try {
    const { recordBaseline } = await import('./turn-violations');
    state.turn = { ...state.turn, ...(await recordBaseline(paths.root)) };
  } catch (error) {
    warn(error);
  }
}

/** @returns the message that sends the agent back to work, or an empty string to let it stop */
export async function runStopHook({ input, paths, state }: HookContext): Promise<string> {
  // If no other hook has run, all uncommitted changes count as the agent's.
  const turn = (state.turn ??= { startedAt: 0, known: [], status: 'working' });
  // Not every agent reports that it was sent back, so the saved status also prevents a loop.
  const mustStop = input.mustStop || turn.status === 'sent-back';
  turn.status = 'idle';
  // The commit is recorded only if there were rules at the start, so the agent may have deleted them.
  const mayHaveHadRules = turn.head !== undefined || turn.startedAt === 0;
  if (mustStop || !(mayHaveHadRules || hasRuleFiles(paths.root))) return '';
  const { findTurnViolations } = await import('./turn-violations');
  const { violations, weakenedRules, fingerprints } = await findTurnViolations(paths.root, turn);
  if (violations.length + weakenedRules.length === 0) return '';
  state.turn = { ...turn, known: fingerprints, status: 'sent-back' };
  return (violations.length === 0 ? '' : formatStopMessage(violations)) + formatWeakeningMessage(weakenedRules);
}
