/** Finds rule violations in a file's text. The CLI, agent hooks and the language server all use this module. */
import { AGENT_BLOCK_BEGIN, AGENT_BLOCK_END, isInstructionFile } from './agent-block';
import { HubError } from '../base/errors';
import { groupBy } from '../base/group-by';
import { toSingleLine } from '../entry/untrusted-text';
import { normalizeNewlines } from './decode';
import { findIgnoreComments, IGNORE_MARKER, type IgnoreComment } from './ignore-comments';
import { MAX_VIOLATIONS } from './limits';
import { hasPatterns, refersToRule, type Rule, type RuleProblem } from './model';
import { findAddedFindings } from './new-lines';
import { createPatternFilter, type Pattern, type PatternFilter } from './patterns';
import { getRulesForPath, type RuleSet } from './rule-set';

export interface CheckedText {
  /** Relative to the project, with forward slashes. */
  readonly path: string;
  readonly text: string;
  /**
   * The file's text before the change. A new file has no previous version, and a file being merged has two. A finding
   * counts as new only if it isn't in any previous version.
   */
  readonly previous?: readonly string[];
}

interface FindingBase {
  /** The one-based line number. Columns are measured in UTF-16 code units, and `endColumn` is exclusive. */
  readonly line: number;
  readonly column: number;
  readonly endColumn: number;
  readonly lineText: string;
  readonly isNew: boolean;
}

export interface RuleViolation extends FindingBase {
  /** A `require` violation applies to the whole file and is reported at the start of the file. */
  readonly kind: 'forbid' | 'require';
  readonly rule: Rule;
  readonly pattern: string;
}

export interface RuleIgnore extends FindingBase {
  readonly kind: 'ignore';
  /** The rule's ID or name, as written in the comment. */
  readonly reference: string;
  readonly reason: string;
  readonly state: 'used' | 'unused' | 'no-reason';
}

export interface TextCheck {
  /** The violations in order of appearance, excluding any that are suppressed by an ignore comment. */
  readonly violations: readonly RuleViolation[];
  readonly ignores: readonly RuleIgnore[];
}

type Finding = (RuleViolation | RuleIgnore) & { readonly isIgnored?: boolean };

/**
 * Returns the one-based line range of the ctx block in `AGENTS.md`. The block quotes rules, so checking it would
 * produce false violations.
 */
function findGeneratedLines(path: string, lines: readonly string[]): readonly [first: number, last: number] {
  const first = isInstructionFile(path) ? lines.indexOf(AGENT_BLOCK_BEGIN) : -1;
  return first === -1 ? [0, 0] : [first + 1, lines.indexOf(AGENT_BLOCK_END, first) + 1];
}

/** Finds forbidden text. Each line is reported at most once per rule, for the first pattern that matches. */
function* findForbidden(
  rule: Rule,
  candidates: ReadonlySet<Pattern>,
  getLines: () => readonly string[],
): Generator<Finding> {
  const patterns = rule.forbid.filter((pattern) => candidates.has(pattern));
  if (patterns.length === 0) return;
  for (const [index, lineText] of getLines().entries()) {
    for (const { find, source: pattern } of patterns) {
      const match = find(lineText);
      if (match === undefined) continue;
      const position = { line: index + 1, column: match.start + 1, endColumn: match.end + 1 };
      yield { kind: 'forbid', rule, pattern, ...position, lineText, isNew: true };
      break;
    }
  }
}

function findMissing(rule: Rule, text: string): Finding[] {
  const position = { line: 1, column: 1, endColumn: 1, lineText: '', isNew: true };
  return rule.require
    .filter((pattern) => !pattern.test(text))
    .map(({ source }) => ({
      kind: 'require',
      rule,
      pattern: source,
      ...position,
    }));
}

/** Marks the violations that are suppressed by ignore comments, and adds a finding for each comment. */
function applyIgnores(violations: readonly Finding[], lines: readonly string[]): Finding[] {
  const comments = findIgnoreComments(lines);
  const effective = comments.filter(({ reason }) => reason !== '');
  const byLine = groupBy(effective, ({ line }) => line);
  const used = new Set<IgnoreComment>();
  const marked = violations.map((finding): Finding => {
    if (finding.kind === 'ignore') return finding;
    const { kind, line, rule } = finding;
    const nearby = kind === 'require' ? effective : [line, line - 1].flatMap((number) => byLine.get(number) ?? []);
    const matching = nearby.filter((comment) => refersToRule(comment.rule, rule));
    for (const comment of matching) used.add(comment);
    return { ...finding, isIgnored: matching.length > 0 };
  });
  const ignores = comments.map((comment): Finding => {
    const { rule: reference, reason, line, start, end } = comment;
    const state = reason === '' ? 'no-reason' : used.has(comment) ? 'used' : 'unused';
    const position = { line, column: start + 1, endColumn: end + 1, lineText: lines[line - 1] ?? '' };
    return {
      kind: 'ignore',
      reference,
      reason,
      state,
      ...position,
      isNew: true,
    };
  });
  return [...marked, ...ignores];
}

function scanText(rules: readonly Rule[], path: string, rawText: string, filterPatterns: PatternFilter) {
  const text = normalizeNewlines(rawText);
  let lines: string[] | undefined;
  // Split lazily, because most files have no match and never need to be split into lines.
  const getLines = (): string[] => (lines ??= text === '' ? [] : text.replace(/\n$/, '').split('\n'));
  const candidates = new Set(
    filterPatterns(
      text,
      rules.flatMap(({ forbid }) => forbid),
    ),
  );
  let findings: Finding[] = [];
  for (const rule of rules) {
    findings.push(...findMissing(rule, text));
    for (const finding of findForbidden(rule, candidates, getLines)) {
      if (findings.push(finding) <= MAX_VIOLATIONS) continue;
      const advice = `Exclude it from ${rule.id}, or narrow the patterns.`;
      throw new HubError('too_large', `The file has more than ${MAX_VIOLATIONS} matches. ${advice}`);
    }
  }
  if (IGNORE_MARKER.test(text)) findings = applyIgnores(findings, getLines());
  if (findings.length === 0) return { lines: [], findings };
  const [first, last] = findGeneratedLines(path, getLines());
  return {
    lines: getLines(),
    findings: findings.filter(({ kind, line }) => kind === 'require' || line < first || line > last),
  };
}

/**
 * Returns a function that identifies a finding across versions of a file. Indentation is ignored, so that moving
 * existing code into a new block doesn't make its violations count as new.
 */
function createFindingKeys(): (finding: Finding) => string {
  // Keys contain numeric IDs instead of line text. Otherwise, a long minified line would be copied once for every rule
  // that it violates.
  const ids = new Map<string, number>();
  const getId = (text: string): number => ids.get(text) ?? ids.set(text, ids.size).size - 1;
  return (finding) => {
    if (finding.kind === 'ignore') return `${finding.state} ${finding.reference} ${getId(finding.reason)}`;
    const text = finding.kind === 'forbid' ? finding.lineText.trim() : finding.pattern;
    // Removing an ignore comment changes the key, so the previously suppressed violation counts as new.
    return `${finding.kind} ${finding.rule.id} ${finding.isIgnored === true} ${getId(text)}`;
  };
}

/**
 * Checks a file's text against the rules that apply to its path. The running time is linear in the length of the text.
 * @throws HubError `too_large` if the text has too many matches
 */
export function checkText(set: RuleSet, file: CheckedText, applicable = getRulesForPath(set, file.path)): TextCheck {
  const rules = applicable.filter(hasPatterns);
  const current = scanText(rules, file.path, file.text, set.filterPatterns);
  const previous = current.findings.length === 0 ? [] : (file.previous ?? []);
  const getFindingKey = createFindingKeys();
  const added = previous.map(
    (text) => new Set(findAddedFindings(current, scanText(rules, file.path, text, set.filterPatterns), getFindingKey)),
  );
  const findings = current.findings
    .filter(({ isIgnored }) => isIgnored !== true)
    .map((finding) => ({ ...finding, isNew: added.every((findings) => findings.has(finding)) }))
    .sort((a, b) => a.line - b.line || a.column - b.column);
  // Prose such as "add a ctx-ignore comment" has neither a reason nor the name of a rule.
  const isProse = ({ state, reference }: RuleIgnore): boolean =>
    state === 'no-reason' && !rules.some((rule) => refersToRule(reference, rule));
  return {
    violations: findings.flatMap((finding) => (finding.kind === 'ignore' ? [] : [finding])),
    ignores: findings.flatMap((finding) => (finding.kind === 'ignore' && !isProse(finding) ? [finding] : [])),
  };
}

/** Reports each example for which the rule's patterns give the wrong result. */
export function checkRuleExamples(rule: Rule): RuleProblem[] {
  const breaksRule = (text: string): boolean =>
    scanText([rule], '', text, createPatternFilter(rule.forbid)).findings.some(({ kind }) => kind !== 'ignore');
  const { pass, fail, line } = rule.examples;
  return [
    ...pass.filter(breaksRule).map((text) => `The pass example "${toSingleLine(text, 60)}" breaks the rule.`),
    ...fail
      .filter((text) => !breaksRule(text))
      .map((text) => `The fail example "${toSingleLine(text, 60)}" doesn't break the rule.`),
  ].map((message) => ({ file: rule.file, line, severity: 'error', message }));
}
