/** Builds the part of the stop hook's message that says how an agent's changes weaken the rules. No I/O. */
import { toSingleLine, wrapInFence } from '../entry/untrusted-text';
import type { Weakening } from '../rules/weakening';

interface HiddenViolation {
  readonly file: string;
  readonly line: number;
  readonly message: string;
}

export const WEAKENING_HEAD = "Your changes weaken this project's rules. Unless the user asked for that, undo it";
const ADVICE = `${WEAKENING_HEAD} and fix the violations that it hides. Either way, tell the user.`;
const MAX_WEAKENINGS = 5;
const MAX_HIDDEN = 3;
const MAX_LINE_LENGTH = 160;

export function formatWeakeningMessage(
  weakenings: readonly (Weakening & { readonly hidden: readonly HiddenViolation[] })[],
): string {
  if (weakenings.length === 0) return '';
  const sorted = weakenings.toSorted((a, b) => b.hidden.length - a.hidden.length);
  const lines = sorted
    .slice(0, MAX_WEAKENINGS)
    .flatMap(({ file, message, hidden }) => [
      toSingleLine(`${file}: ${message}`, MAX_LINE_LENGTH),
      ...hidden
        .slice(0, MAX_HIDDEN)
        .map((item) => `  ${toSingleLine(`Hides ${item.file}:${item.line}: ${item.message}`, MAX_LINE_LENGTH)}`),
    ]);
  const isCut = weakenings.length > MAX_WEAKENINGS || weakenings.some(({ hidden }) => hidden.length > MAX_HIDDEN);
  return `${ADVICE}\n${wrapInFence(lines.join('\n'))}\n${isCut ? 'Run `ctx check` to see the rest.\n' : ''}`;
}
