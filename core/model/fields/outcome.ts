/** The outcome that accepting a proposal adds to the end of its entry or ADR. */

import { splitDocument, parseRecordContent } from './record-content';

export const OUTCOME_NAME = 'Outcome';

/** Matches the line with which an outcome starts: a heading, or a label such as `**Outcome**:`. */
const OUTCOME_START = /^(?:#{1,6} Outcome$|Outcome\n[-=]+$|[ \t]*(?:\*\*Outcome\*\*:|\*\*Outcome:\*\*|Outcome:))/gm;

interface OutcomeSplit {
  readonly before: string;
  readonly outcome: string;
  /** Whether the text ends with that outcome. */
  readonly isLast: boolean;
}

/** Splits a text at its last outcome. */
export function splitAtOutcome(text: string): OutcomeSplit {
  const match = text.includes(OUTCOME_NAME) ? [...text.matchAll(OUTCOME_START)].at(-1) : undefined;
  if (match === undefined) return { before: text, outcome: '', isLast: false };
  const [outcome = '', next] = text
    .slice(match.index + match[0].length)
    .trim()
    .split('\n\n', 2);
  return { before: text.slice(0, match.index), outcome, isLast: next === undefined };
}

/** @returns one paragraph of untrusted Markdown, or an empty string */
export function findOutcome(content: string): string {
  const record = parseRecordContent(content);
  return splitAtOutcome(record === undefined ? content : splitDocument(record.document).body).outcome;
}
