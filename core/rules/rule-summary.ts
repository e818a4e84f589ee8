/** Describes a rule's settings in plain words, for its page in the editor and in the web UI. */
import { describeFix, describePattern, joinTexts, type SummaryText } from './pattern-summary';

interface SummarizedCheck {
  /** May quote `pattern`. */
  readonly description: string;
  readonly pattern: string;
  readonly message?: string | undefined;
}

export interface SummarizedRule {
  readonly scope: 'always' | 'globs' | 'on-demand';
  readonly globs: readonly string[];
  readonly checks: readonly SummarizedCheck[];
  readonly severity: 'warning' | 'error';
  readonly examples: { readonly pass: readonly string[]; readonly fail: readonly string[] };
}

interface SummaryItem {
  readonly text: SummaryText;
  readonly notes: readonly SummaryText[];
}

export interface SummaryField {
  readonly name: string;
  readonly items: readonly SummaryItem[];
}

const toSummaryItem = (...text: SummaryText): SummaryItem => ({ text, notes: [] });

const describePatterns = (patternList: string): SummaryText =>
  joinTexts(patternList.split(' or ').map(describePattern), ' or ');

/** @param note one of the notes that `describePatternCheck` writes */
function describeNote(note: string, pattern: string): SummaryText {
  const {
    when: whenPatterns,
    unless: unlessPatterns,
    fix,
  } = /^(?:in files that match (?<when>.*)|unless (?<unless>.*) matches|the fix is (?<fix>.*))$/s.exec(note)?.groups ??
  {};
  if (whenPatterns !== undefined) return ['In files that contain ', ...describePatterns(whenPatterns)];
  if (unlessPatterns !== undefined) return ['Unless ', ...describePatterns(unlessPatterns), ' matches'];
  return fix === undefined ? [note.charAt(0).toUpperCase() + note.slice(1)] : describeFix(fix, pattern);
}

function summarizeCheck({ description, pattern, message }: SummarizedCheck): SummaryItem {
  // Agents read a check's message, so the user must be able to read it before following the rule.
  const messages = message === undefined ? [] : [[`Message: ${message}`]];
  const [prefix = '', verb = '', target = ''] =
    /^(Forbids|Requires)( in commit messages| a change to)?: /.exec(description) ?? [];
  if (prefix === '' || !description.startsWith(prefix + pattern)) return { text: [description], notes: messages };
  const notes = description
    .slice(prefix.length + pattern.length)
    .replace(/^ \((.*)\)$/s, '$1')
    .split(/; (?=unless |skips |the fix )/)
    .filter((note) => note !== '');
  const text =
    target === ' a change to'
      ? [`${verb}${target} `, { code: pattern }]
      : [`${verb} `, ...describePattern(pattern), target];
  return { text, notes: [...notes.map((note) => describeNote(note, pattern)), ...messages] };
}

/** Describes a check in one line, for a place that can't format code. */
export function formatCheckSummary(check: SummarizedCheck): string {
  const { text, notes } = summarizeCheck(check);
  return joinTexts([text, ...notes], '. ')
    .map((part) => (typeof part === 'string' ? part : `"${part.code}"`))
    .join('');
}

function describeFiles({ scope, globs }: SummarizedRule): SummaryText {
  if (scope !== 'globs')
    return [scope === 'always' ? 'All files' : 'None. Agents read the rule when it seems relevant.'];
  const includedGlobs = globs.filter((glob) => !glob.startsWith('!')).map((code) => [{ code }]);
  const excludedGlobs = globs.filter((glob) => glob.startsWith('!')).map((glob) => [{ code: glob.slice(1) }]);
  return [
    ...(includedGlobs.length === 0 ? ['All files'] : joinTexts(includedGlobs, ', ')),
    ...(excludedGlobs.length === 0 ? [] : [', except ', ...joinTexts(excludedGlobs, ', ')]),
  ];
}

const SEVERITY_DESCRIPTIONS = {
  warning: 'Warning: doesn’t fail the check',
  error: 'Error: a new violation fails the check',
};

/** Lists the fields that have something to show, in order. */
export function summarizeRule(rule: SummarizedRule): SummaryField[] {
  const { checks, severity, examples } = rule;
  const toExample = (example: string): SummaryItem => toSummaryItem({ code: example.trimEnd() });
  const noChecksItem = toSummaryItem('None. This rule is guidance for people and agents.');
  return [
    { name: 'Checks', items: checks.length === 0 ? [noChecksItem] : checks.map(summarizeCheck) },
    { name: 'Files', items: [toSummaryItem(...describeFiles(rule))] },
    { name: 'Severity', items: checks.length === 0 ? [] : [toSummaryItem(SEVERITY_DESCRIPTIONS[severity])] },
    { name: 'Not allowed', items: examples.fail.map(toExample) },
    { name: 'Allowed', items: examples.pass.map(toExample) },
  ].filter(({ items }) => items.length > 0);
}
