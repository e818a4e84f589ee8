/**
 * Divides a line that has several fields, as `**Status:** Accepted | **Date:** 2026-04-03` has. Entries and ADRs both
 * use this. Prose has bars, colons and bold words too, so the weaker a separator is, the more the text on both sides of
 * it must look like fields.
 */

import { findCodeSpans } from './code-spans';
import { isBookkeepingField, isExplanationField } from './field-table';
import { STATUS_NAME, toFieldKey } from './labels';
import type { Span } from './span';

/** A label that follows another field on its line. */
export interface LaterLabel {
  readonly name: string;
  /** The separator and the spaces around it. The label starts at its end. */
  readonly gap: Span;
  readonly valueStart: number;
  /** The `**` that closes after the value, as in `**Status: Accepted**`, or else empty. */
  readonly openEmphasis: string;
}

const SPACE = String.raw`(?:[ \t\u00A0\u2002\u2003\u3000]|&(?:nb|en|em)sp;)`;
const BAR = String.raw`(?:(?<!\\)[|｜·•∙⋅・]|&(?:middot|bull);|<br ?/?>)`;
const HAS_BAR = new RegExp(BAR);
const SEPARATOR = `(?:${BAR}+|[,;/]|[-–—]+)${SPACE}*`;
/** Matches whatever may be between two words. */
const GAP = new RegExp(`${SPACE}+(?:${SEPARATOR})?|${SEPARATOR}|[\\r\\n]+`, 'g');
/** Matches `**Date:**`, `**Date**:`, `_Date_:`, `**Date:` and `Date:`. Captures the emphasis, the name and the end. */
const LABEL = /([*_]{0,2})(\p{L}[\p{L}\p{N} '’/&()-]{0,30}?) ?(\1 ?[:：]|[:：] ?\1|[:：])(?!\/)[ \t\u00A0]*/uy;

/** Matches a line break before a blank line, another label or another kind of block. */
const PARAGRAPH_END = /\n[ \t]*(?:[\r\n>|#<]|\*\*|[-*+] |\d{1,9}[.)] |```|~~~)|$/;
/** Matches comments, links, asides, quotations and struck text, in which a label is only text. */
const ENCLOSED = /<!--[^]*?(?:-->|$)|\[[^[\]]*\]|\([^()]*\)|(?<!\S)["“][^"“”]*["”]|~~[^~]*~~/g;

/** The usual facts in a document's header, besides those that ctx itself knows. */
const FACT_NAME =
  /^(?:date|created|(?:last )?(?:updated|modified)|decided|review(?:ed|ers?)?|owners?|authors?|deciders?|version|severity|priority|super[sc]ede(?:s|d by))$/;
/** Matches the start of a status that ctx may have ended with a reason of any length. */
const VERDICT = /^\s*(?:Retired|Superseded|Deprecated|Rejected)\b/i;

const MAX_TERSE_WORDS = 4;
const MAX_VALUE_WORDS = 12;

const isFactName = (name: string): boolean =>
  STATUS_NAME.test(name) || isBookkeepingField(toFieldKey(name)) || FACT_NAME.test(toFieldKey(name));

/** Replaces code and other enclosed text with letters, so that no separator is found in it. */
function maskEnclosed(text: string): string {
  let masked = '';
  for (const { start, end } of findCodeSpans(text))
    masked += text.slice(masked.length, start) + 'X'.repeat(end - start);
  masked += text.slice(masked.length);
  return masked.replaceAll(ENCLOSED, (match) => 'X'.repeat(match.length));
}

/** A field, up to a place where its value may end. */
interface OpenField {
  readonly name: string;
  readonly value: string;
  readonly wordCount: number;
  /** Whether it, or a field before it on its line, is a usual fact. */
  readonly isAmongFacts: boolean;
}

interface Candidate {
  readonly name: string;
  readonly isEmphasized: boolean;
  readonly separator: 'bar' | 'punctuation' | 'space';
}

/** Whether a label starts a new field, and isn't a part of the open field's value. */
function startsField(field: OpenField, label: Candidate): boolean {
  const key = toFieldKey(field.name);
  const isTerse = field.wordCount <= MAX_TERSE_WORDS;
  if (isExplanationField(key)) return label.separator === 'bar' && label.isEmphasized && isTerse;

  const isFact = isFactName(label.name);
  const isCapitalized = !/^\p{Ll}/u.test(label.name);
  // ctx writes titles and reasons into its own fields, and must still find their ends afterward.
  const mayBeValue = field.wordCount <= MAX_VALUE_WORDS || STATUS_NAME.test(key) || isBookkeepingField(key);

  if (label.separator === 'bar') {
    if (label.isEmphasized) return mayBeValue || isFact || isFactName(field.name);
    return mayBeValue && (isFact || (field.isAmongFacts && isCapitalized));
  }

  if (label.separator === 'punctuation') {
    if (!label.isEmphasized) return field.isAmongFacts && mayBeValue && isFact && isCapitalized;
    return (isFact || isCapitalized) && (isTerse || (field.isAmongFacts && mayBeValue));
  }

  // Only a space is left where a formatter has joined the lines of several fields.
  if (!label.isEmphasized || !field.isAmongFacts || !(isFact || isCapitalized)) return false;
  if (field.wordCount === 0) return isFact;
  if (STATUS_NAME.test(key) && VERDICT.test(field.value)) return true;
  if (!isTerse || / (?:the|an?)$/.test(field.value)) return false;
  return isFact || field.wordCount === 1 || !/ \p{Ll}\S*$/u.test(field.value);
}

function classifyGap([gap]: RegExpExecArray): Candidate['separator'] {
  if (HAS_BAR.test(gap)) return 'bar';
  return gap === ' ' ? 'space' : 'punctuation';
}

/**
 * Finds the labels that follow a line's first field. A formatter may have wrapped the line, so they may be anywhere in
 * its paragraph.
 * @param first the line's first field
 * @param end where to stop at the latest
 */
export function findLaterLabels(
  text: string,
  first: { readonly name: string; readonly valueStart: number },
  end: number,
): LaterLabel[] {
  // The space after the first label is the separator if its value is empty.
  const offset = text[first.valueStart - 1] === ' ' ? first.valueStart - 1 : first.valueStart;
  const rest = text.slice(offset, end);
  const paragraph = rest.slice(0, rest.search(PARAGRAPH_END));
  if (!/[:：]/.test(paragraph)) return [];
  if (isExplanationField(toFieldKey(first.name)) && !HAS_BAR.test(paragraph)) return [];

  const masked = maskEnclosed(paragraph);
  const labels: LaterLabel[] = [];
  let name = first.name;
  let isAmongFacts = isFactName(name);
  let valueStart = 0;
  let wordCount = 0;
  let isWrapped = false;
  for (const gap of masked.matchAll(GAP)) {
    const gapEnd = gap.index + gap[0].length;
    if (gapEnd < valueStart) continue;
    const separator = classifyGap(gap);
    const hasSpace = /[\s&]/.test(gap[0]);
    if (gap.index > valueStart && (hasSpace || separator === 'bar')) wordCount++;
    isWrapped ||= gap[0].includes('\n');

    LABEL.lastIndex = gapEnd;
    const [label, emphasis = '', labelName = '', labelEnd = ''] = LABEL.exec(paragraph) ?? [];
    if (label === undefined) continue;
    const isEmphasized = emphasis !== '';
    // Later lines are more often prose, and a hyphen or a slash without spaces is part of a word.
    if (isWrapped && !(separator === 'bar' && isEmphasized)) continue;
    if (separator === 'punctuation' && !hasSpace && emphasis.length < 2) continue;

    const value = masked.slice(valueStart, gap.index);
    if (!startsField({ name, value, wordCount, isAmongFacts }, { name: labelName, isEmphasized, separator })) continue;

    const gapStart = gap.index > valueStart ? valueStart + value.trimEnd().length : gap.index;
    labels.push({
      name: labelName,
      gap: { start: offset + gapStart, end: offset + gapEnd },
      valueStart: offset + gapEnd + label.length,
      openEmphasis: labelEnd.includes(emphasis) ? '' : emphasis,
    });
    name = labelName;
    isAmongFacts ||= isFactName(name);
    valueStart = gapEnd + label.length;
    wordCount = 0;
  }
  return labels;
}

/**
 * Finds the separator before short facts without labels at the end of a value, as in `Accepted | 2026-04-03 | Ada`.
 * @param isPartOfValue whether a part continues the value instead
 */
export function findUnlabeledFacts(value: string, isPartOfValue: (part: string) => boolean): Span | undefined {
  if (!HAS_BAR.test(value)) return undefined;
  const masked = maskEnclosed(value);
  const bars = [...masked.matchAll(GAP)].filter((gap) => classifyGap(gap) === 'bar' && gap.index > 0);

  let found: Span | undefined;
  for (const { 0: gap, index } of bars.toReversed()) {
    const part = masked.slice(index + gap.length, found?.start);
    const isFact = part.split(' ').length <= MAX_TERSE_WORDS && !/^\p{Ll}|\n/u.test(part) && !isPartOfValue(part);
    if (!isFact) break;
    found = { start: index, end: index + gap.length };
  }
  return found;
}
