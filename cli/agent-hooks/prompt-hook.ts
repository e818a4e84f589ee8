/** The hook that runs on every prompt. It is silent unless the prompt closely matches an entry or corrects the agent. */

import { CORRECTION_HINT, extractQuery, formatRelevantEntries, isCorrection } from '../../core/agent/prompt-matching';
import { isStopMessage } from '../../core/agent/stop-message';
import type { HookContext } from './hook-context';
import { findPromptMatches } from './prompt-candidates';
import { startTurn } from './stop-hook';

export async function runPromptHook(context: HookContext): Promise<string> {
  const { input, state } = context;
  // Some agents submit the stop hook's message as if the user had typed it.
  if (isStopMessage(input.prompt)) return '';
  // A turn that the user interrupted continues, because the stop hook hasn't checked it yet.
  if (state.turn?.status !== 'working') await startTurn(context);
  const matches = await findPromptMatches(extractQuery(input.prompt), context);
  const newMatches = matches.filter(({ key }) => !state.mentioned.includes(key));
  const needsHint = !state.hasCorrectionHint && isCorrection(input.prompt);
  state.mentioned.push(...newMatches.map(({ key }) => key));
  state.hasCorrectionHint ||= needsHint;
  return (newMatches.length === 0 ? '' : formatRelevantEntries(newMatches)) + (needsHint ? CORRECTION_HINT : '');
}
