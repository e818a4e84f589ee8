/**
 * Tells a page that only explains what decision records are from a log of decisions. Both may be called `adr.md` or
 * `decisions.md`, and `read-file.ts` splits both at their headings. The parts of an explanation have titles such as
 * "When to write one", and no number, date or status.
 */

import type { FoundDate } from '../../model/context-files/dates';
import type { RecordNumber } from './number';
import type { DecisionRecord } from './record';

interface LogPart extends Pick<DecisionRecord, 'title' | 'status' | 'document'> {
  readonly number: RecordNumber | undefined;
  readonly date: FoundDate | undefined;
}

/** Matches a mention of records in general, and not of one such as ADR 7. */
const RECORDS = /\b(?:adrs?|decision records?)\b(?![- #]*\d)/i;
/** Matches "When to write one", but not a decision's title, such as "How we store money". */
const QUESTION = /^(?:what (?!we\b)|when to |(?:when|where|who|how|why) .*\b(?:one|them|they)\b)/i;
const HANDBOOK_HEADING =
  /^(?:intro(?:duction)?|overview|purpose|format|structure|template|process|examples?|tools|references|resources|further reading|see also)$/i;
/** Matches a text that starts with a URL, or with a link to one. */
const OUTSIDE_LINK = /^\W{0,2}(?:\[[^[\]]*\]\()?https?:/;
const DECIDES = /\bwe (?:will|chose|(?:have )?decided)\b/i;

const MAX_SCANNED_LENGTH = 8_000;

const isTracked = ({ number, date, status }: LogPart): boolean =>
  number !== undefined || date !== undefined || status !== undefined;

function isExplaining({ title, document }: LogPart): boolean {
  const text = document.slice(0, MAX_SCANNED_LENGTH);
  if (DECIDES.test(text)) return false;
  return (
    RECORDS.test(`${title}\n${text}`) || QUESTION.test(title) || HANDBOOK_HEADING.test(title) || OUTSIDE_LINK.test(text)
  );
}

/** @param parts the records that the page would yield */
export function explainsRecords(markdown: string, parts: readonly LogPart[]): boolean {
  if (parts.some(isTracked) || !RECORDS.test(markdown.slice(0, MAX_SCANNED_LENGTH))) return false;
  return 2 * parts.filter(isExplaining).length > parts.length;
}
