/** The outcome that accepting a proposal adds to the end of its entry or ADR. */

import { splitDocument, parseRecordContent } from './record-content';

export const OUTCOME_NAME = 'Outcome';

const HEADING = /^#{1,6} Outcome$/;
const UNDERLINED_HEADING = /^Outcome\n[-=]+$/;
const LABEL = /^[ \t]*(?:\*\*Outcome\*\*:|\*\*Outcome:\*\*|Outcome:)/;
const OUTCOME_START = new RegExp([HEADING, UNDERLINED_HEADING, LABEL].map(({ source }) => source).join('|'), 'gm');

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
