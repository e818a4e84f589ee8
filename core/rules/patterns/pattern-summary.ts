/** Describes a pattern and its fix in plain words. The web UI imports this module, so it can't compile the pattern. */

/** Prose and code. Both are untrusted, and code can have several lines. */
export type SummaryText = readonly (string | { readonly code: string })[];

/** What a check or another setting does, in plain words. */
export interface SummaryItem {
  readonly text: SummaryText;
  readonly notes: readonly SummaryText[];
}

export const toSummaryItem = (...text: SummaryText): SummaryItem => ({ text, notes: [] });

export const joinTexts = (texts: readonly SummaryText[], separator: string): SummaryText =>
  texts.flatMap((text, index) => (index === 0 ? text : [separator, ...text]));

const IGNORE_CASE_PREFIX = /^\(\?i\)/;

/** Matches a pattern that has only plain characters, escaped punctuation, `\b` and `\s+`, such as `\bconsole\.log`. */
const LITERAL_PATTERN = /^(?:[^\\^$.*+?()[\]{}|]|\\[^\w]|\\b|\\s\+)*$/;

/** Returns the text that a pattern finds, or undefined if the pattern has wildcards. */
function toLiteral(source: string): string | undefined {
  if (!LITERAL_PATTERN.test(source)) return undefined;
  const unescapeSequence = (_escape: string, text: string): string => {
    if (text === 'b') return '';
    return text === 's+' ? ' ' : text;
  };
  return source.replaceAll(/\\(s\+|.)/g, unescapeSequence);
}

/** The groups around an operator in a pattern, which keep `==` from matching in `===`. RE2 has no lookaround. */
const OPERATOR_START = '(^|[^-=!<>&|+*?])';
const OPERATOR_END = '($|[^-=!<>&|+*?])';

function findOperator(source: string): string | undefined {
  const isEnclosed = source.startsWith(OPERATOR_START) && source.endsWith(OPERATOR_END);
  return isEnclosed ? toLiteral(source.slice(OPERATOR_START.length, -OPERATOR_END.length)) : undefined;
}

export function describePattern(pattern: string): SummaryText {
  const source = pattern.replace(IGNORE_CASE_PREFIX, '');
  const caseNote = source === pattern ? [] : [' in any letter case'];
  const operator = findOperator(source);
  if (operator !== undefined) return ['the operator ', { code: operator }, ...caseNote];
  const literal = toLiteral(source);
  return literal === undefined ? ['the pattern ', { code: source }, ...caseNote] : [{ code: literal }, ...caseNote];
}

export const describePatterns = (patterns: readonly string[]): SummaryText =>
  joinTexts(patterns.map(describePattern), ' or ');

interface CaptureGroup {
  readonly name: string | undefined;
  readonly start: number;
  end: number;
}

/** Matches parentheses, along with the quotes, escapes and character classes in which a parenthesis is only text. */
const GROUP_TOKEN = /\\Q.*?(?:\\E|$)|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\]?|\((?:\?P?<(\w+)>|\?)?|\)/gs;

/** Lists a pattern's capture groups in the order of their numbers. */
function listCaptureGroups(source: string): CaptureGroup[] {
  const captureGroups: CaptureGroup[] = [];
  const openGroups: CaptureGroup[] = [];
  for (const { 0: token, 1: name, index } of source.matchAll(GROUP_TOKEN)) {
    if (token.startsWith('(')) {
      const group = { name, start: index, end: source.length };
      openGroups.push(group);
      if (token !== '(?') captureGroups.push(group);
    } else if (token === ')') {
      const group = openGroups.pop();
      if (group !== undefined) group.end = index + 1;
    }
  }
  return captureGroups;
}

/** Matches what `readFixTemplate` expands: `$$`, `$1` and `${name}`. */
const FIX_REFERENCE = /\$(?:\$|\d|\{\w+\})/g;

const listReferences = (fix: string): string[] => (fix.match(FIX_REFERENCE) ?? []).filter((text) => text !== '$$');
const unescapeDollars = (fix: string): string => fix.replaceAll('$$', '$');

/**
 * Describes a fix as simply as possible. For the pattern `(\s)var\b` and the fix `$1let`, it says that the fix replaces
 * `var` with `let`. If the fix uses groups in any other way, it explains what each reference inserts.
 */
export function describeFix(fix: string, pattern: string): SummaryText {
  const references = listReferences(fix);
  const firstReference = references[0];
  const lastReference = references.at(-1);
  if (firstReference === undefined || lastReference === undefined)
    return ['The fix replaces the match with ', { code: unescapeDollars(fix) }];

  const source = pattern.replace(IGNORE_CASE_PREFIX, '');
  const groups = listCaptureGroups(source);
  const findGroup = (reference: string): CaptureGroup | undefined => {
    const key = reference.replaceAll(/[${}]/g, '');
    return /^\d+$/.test(key) ? groups[Number(key) - 1] : groups.find(({ name }) => name === key);
  };

  // A group at either end that the fix puts back is only context. The fix changes the text between them.
  const firstGroup = findGroup(firstReference);
  const lastGroup = findGroup(lastReference);
  const keepsStart = fix.startsWith(firstReference) && firstGroup?.start === 0;
  const keepsEnd = fix.endsWith(lastReference) && lastGroup?.end === source.length;
  const oldText = toLiteral(source.slice(keepsStart ? firstGroup.end : 0, keepsEnd ? lastGroup.start : undefined));
  if (oldText?.trim() && references.length === Number(keepsStart) + Number(keepsEnd)) {
    const newText = fix.slice(keepsStart ? firstReference.length : 0, keepsEnd ? -lastReference.length : undefined);
    if (newText === '') return ['The fix removes ', { code: oldText }];
    return ['The fix replaces ', { code: oldText }, ' with ', { code: unescapeDollars(newText) }];
  }

  const explanations = [...new Set(references)].map((reference): SummaryText => {
    const group = findGroup(reference);
    if (group === undefined) return [{ code: reference }, ' is the whole match'];
    return [{ code: reference }, ' is the text that matches ', { code: source.slice(group.start, group.end) }];
  });
  return ['The fix replaces the match with ', { code: fix }, ', where ', ...joinTexts(explanations, ' and ')];
}
