/**
 * Finds rule violations in a file's text. The CLI, agent hooks and the language server all use this module.
 *
 * A "finding" is a violation or a `ctx-ignore` comment. The file is scanned as it is now and as it was before the
 * change, and a finding that only the present version has is "new".
 */

import { normalizeNewlines } from '../base/decode';
import { lazy } from '../base/lazy';
import { createTextNumbering } from '../base/number-texts';
import { toSingleLine } from '../model/entry/untrusted-text';
import { AGENT_BLOCK_BEGIN, AGENT_BLOCK_END, isInstructionFile } from './base/agent-block';
import { alignUndecodedLines } from './base/source-text';
import type { Check, FileCheck, LineEdit, LineMatch, ScannedFile, WholeFileFinding } from './checks/check-kind';
import { createIncrementalSearch, createPatternSearch, type PatternSearch } from './checks/pattern-search';
import { getFileChecks, hasPatterns, refersToRule, type Rule } from './formats/model';
import { findIgnoreComments, IGNORE_MARKER, type IgnoreComment } from './ignore-comments';
import { type FileFindings, findAddedFindings } from './new-lines';
import { createFileRegions, type SkipCounts, type SkipReason } from './patterns/skip';
import { getRulesForPath, type RuleSet } from './rule-set';
import { hasGeneratedCodeHeader } from './syntax/generated-code';

export interface CheckedText {
  /** Relative to the project, with forward slashes. */
  readonly path: string;
  readonly text: string;
  /**
   * The file's text before the change. A new file has no previous version, and a file being merged has two. A finding
   * counts as new only if it isn't in any previous version.
   */
  readonly previous?: readonly string[];
  /** The path of each previous version, if the file was moved. */
  readonly previousPaths?: readonly string[] | undefined;
  /** Whether the file has the `linguist-generated` attribute and, unless it is new, also had it before the change. */
  readonly hasGeneratedAttribute?: boolean | undefined;
}

interface FindingBase {
  /** The one-based line number. Columns are measured in UTF-16 code units, and `endColumn` is exclusive. */
  readonly line: number;
  readonly column: number;
  readonly endColumn: number;
  readonly lineText: string;
  /** See {@link LineMatch.followingLines}. */
  readonly followingLines?: readonly string[] | undefined;
  readonly isNew: boolean;
  /** What is wrong, if the finding concerns the whole file. Such a finding is reported at the start of the file. */
  readonly detail?: string | undefined;
  /** See {@link WholeFileFinding.amount}. */
  readonly amount?: number | undefined;
}

export interface RuleViolation extends FindingBase {
  readonly rule: Rule;
  readonly check: Check;
  /** The check's kind and pattern. */
  readonly kind: string;
  readonly pattern: string;
  /** The check's message, or else the rule's title. */
  readonly message: string;
  /** The edits that fix the line. They can overlap if several of the rule's patterns match. */
  readonly edits?: readonly LineEdit[] | undefined;
}

export interface RuleIgnore extends FindingBase {
  /** The rule's ID or name, as written in the comment. */
  readonly reference: string;
  readonly reason: string;
  readonly state: 'used' | 'unused' | 'no-reason';
}

export interface TextCheck {
  /** The violations in order of appearance, excluding any that are suppressed by an ignore comment. */
  readonly violations: readonly RuleViolation[];
  readonly ignores: readonly RuleIgnore[];
  readonly skipped?: SkipCounts;
}

type Finding = (RuleViolation | RuleIgnore) & { readonly isIgnored?: boolean };
/** The findings in one version of a file, before they are compared with another version. */
type Scan = FileFindings<Finding> & { readonly skipped: SkipCounts };

const isIgnore = (finding: RuleViolation | RuleIgnore): finding is RuleIgnore => 'reference' in finding;

/**
 * Returns the one-based line range of the ctx block in `AGENTS.md`. The block quotes rules, so checking it would
 * produce false violations. Without a block, the range is `[0, 0]`, which contains no line.
 */
function findAgentBlockLines(path: string, lines: readonly string[]): readonly [first: number, last: number] {
  const beginIndex = isInstructionFile(path) ? lines.indexOf(AGENT_BLOCK_BEGIN) : -1;
  return beginIndex === -1 ? [0, 0] : [beginIndex + 1, lines.indexOf(AGENT_BLOCK_END, beginIndex) + 1];
}

/** Creates a violation that concerns a whole file. */
export const createFileViolation = (rule: Rule, check: Check, detail: string | undefined): RuleViolation => ({
  rule,
  check,
  kind: check.kind,
  pattern: check.pattern,
  message: check.message ?? rule.title,
  detail,
  line: 1,
  column: 1,
  endColumn: 1,
  lineText: '',
  isNew: true,
});

function toFinding(
  rule: Rule,
  check: FileCheck,
  match: LineMatch | WholeFileFinding,
  file: ScannedFile,
): Finding & RuleViolation {
  if ('detail' in match) return { ...createFileViolation(rule, check, match.detail), amount: match.amount };
  const { line, start, end, followingLines, edits } = match;
  const position = { line, column: start + 1, endColumn: end + 1, lineText: file.getLines()[line - 1] ?? '' };
  return {
    ...createFileViolation(rule, check, undefined),
    ...position,
    ...(followingLines && { followingLines }),
    edits,
  };
}

/** Runs a rule's checks. Each line is reported at most once, for the first check that it violates. */
function findRuleViolations(rule: Rule, file: ScannedFile, onSkipped: (reason: SkipReason) => void): Finding[] {
  // A violation is keyed by its line, or by its check if it concerns the whole file.
  const findings = new Map<number | FileCheck, Finding & RuleViolation>();
  const skipReasons = new Map<number | FileCheck, SkipReason>();
  for (const check of getFileChecks(rule)) {
    for (const match of check.findViolations(file)) {
      const key = 'line' in match ? match.line : check;
      const firstFinding = findings.get(key);
      if (match.skipped !== undefined) skipReasons.set(key, skipReasons.get(key) ?? match.skipped);
      else if (firstFinding === undefined) findings.set(key, toFinding(rule, check, match, file));
      else if ('edits' in match && match.edits !== undefined)
        findings.set(key, { ...firstFinding, edits: [...(firstFinding.edits ?? []), ...match.edits] });
    }
  }
  for (const [key, reason] of skipReasons) if (!findings.has(key)) onSkipped(reason);
  return [...findings.values()];
}

/** Marks the violations that are suppressed by ignore comments, and adds a finding for each comment. */
function applyIgnores(violations: readonly Finding[], lines: readonly string[]): Finding[] {
  const comments = findIgnoreComments(lines);
  const effectiveComments = comments.filter(({ reason }) => reason !== '');
  const commentsByLine = Map.groupBy(effectiveComments, ({ line }) => line);
  const usedComments = new Set<IgnoreComment>();

  const toKey = (line: number, rule: Rule): string => `${line} ${rule.id}`;
  const violatedLines = new Set<string>();
  for (const finding of violations) {
    if (!isIgnore(finding) && !finding.detail) violatedLines.add(toKey(finding.line, finding.rule));
  }

  // A comment beside a violation allows only that violation, and not one that is later added below it.
  const isBesideViolation = ({ isBesideCode, line }: IgnoreComment, rule: Rule): boolean =>
    isBesideCode && violatedLines.has(toKey(line, rule));
  const listCommentsAbove = (line: number, rule: Rule): readonly IgnoreComment[] =>
    (commentsByLine.get(line - 1) ?? []).filter((comment) => !isBesideViolation(comment, rule));

  const markedViolations = violations.map((finding): Finding => {
    if (isIgnore(finding)) return finding;
    const { detail, line, rule } = finding;
    // A comment anywhere in the file can allow a violation that concerns the whole file.
    const nearbyComments =
      detail !== undefined
        ? effectiveComments
        : [...(commentsByLine.get(line) ?? []), ...listCommentsAbove(line, rule)];
    const matchingComments = nearbyComments.filter((comment) => refersToRule(comment.rule, rule));
    for (const comment of matchingComments) usedComments.add(comment);
    return { ...finding, isIgnored: matchingComments.length > 0 };
  });

  const ignoreFindings = comments.map((comment): Finding => {
    const { rule: reference, reason, line, start, end } = comment;
    const usage = usedComments.has(comment) ? 'used' : 'unused';
    const state = reason === '' ? 'no-reason' : usage;
    const position = { line, column: start + 1, endColumn: end + 1, lineText: lines[line - 1] ?? '' };
    return { reference, reason, state, ...position, isNew: true };
  });
  return [...markedViolations, ...ignoreFindings];
}

/** Runs the rules on one version of a file, and applies its ignore comments. */
function scanText(
  rules: readonly Rule[],
  path: string,
  rawText: string,
  search: PatternSearch,
  isGenerated: () => boolean,
): Scan {
  const text = normalizeNewlines(rawText);
  // Split lazily, because most files have no match and never need to be split into lines.
  const getLines = lazy(() => (text === '' ? [] : text.replace(/\n$/, '').split('\n')));
  const regions = createFileRegions(path, text, getLines, isGenerated);
  const file: ScannedFile = { path, text, getLines, regions, ...search(text, getLines) };

  const skipCounts: Partial<Record<SkipReason, number>> = {};
  const countSkipped = (reason: SkipReason): void => {
    skipCounts[reason] = (skipCounts[reason] ?? 0) + 1;
  };
  let findings = rules.flatMap((rule) => findRuleViolations(rule, file, countSkipped));
  if (IGNORE_MARKER.test(text)) findings = applyIgnores(findings, getLines());
  if (findings.length === 0) return { lines: [], findings, skipped: skipCounts };

  const [firstBlockLine, lastBlockLine] = findAgentBlockLines(path, getLines());
  return {
    lines: getLines(),
    skipped: skipCounts,
    findings: findings.filter(
      ({ detail, line }) => detail !== undefined || line < firstBlockLine || line > lastBlockLine,
    ),
  };
}

/** Returns the lines that a match covers, without their indentation. */
export const listMatchedLines = ({ lineText, followingLines = [] }: RuleViolation): string[] =>
  [lineText, ...followingLines].map((line) => line.trim());

/**
 * Returns a function that identifies a finding across versions of a file. Indentation is ignored, so that moving
 * existing code into a new block doesn't make its violations count as new.
 */
function createFindingKeys(): (finding: Finding) => string {
  // Keys contain numeric IDs instead of line text. Otherwise, a long minified line would be copied once for every rule
  // that it violates.
  const getId = createTextNumbering();
  return (finding) => {
    if (isIgnore(finding)) return `${finding.state} ${finding.reference} ${getId(finding.reason)}`;
    const texts = finding.detail === undefined ? listMatchedLines(finding) : [finding.pattern];
    // Removing an ignore comment changes the key, so the previously suppressed violation counts as new.
    return `${finding.kind} ${finding.rule.id} ${finding.isIgnored === true} ${texts.map(getId).join()}`;
  };
}

/** Finds the violations that the previous version also had, but with a smaller amount. */
function findGrownViolations(currentScan: Scan, previousScan: Scan, getKey: (finding: Finding) => string): Finding[] {
  const selectMeasuredFindings = ({ findings }: Scan): Finding[] =>
    findings.filter(({ amount }) => amount !== undefined);
  const previousAmounts = new Map(
    selectMeasuredFindings(previousScan).map((finding) => [getKey(finding), finding.amount]),
  );
  return selectMeasuredFindings(currentScan).filter(
    (finding) => (finding.amount ?? 0) > (previousAmounts.get(getKey(finding)) ?? 0),
  );
}

/**
 * Builds the result of a check. A finding is marked as new if it was added relative to every previous version.
 * @param scanPrevious only called if the current version has findings
 */
function compareScans(rules: readonly Rule[], currentScan: Scan, scanPrevious: () => readonly Scan[]): TextCheck {
  const previousScans = currentScan.findings.length === 0 ? [] : scanPrevious();
  const getFindingKey = createFindingKeys();
  const addedFindingSets = previousScans.map(
    (scan) =>
      new Set([
        ...findAddedFindings(currentScan, scan, getFindingKey),
        ...findGrownViolations(currentScan, scan, getFindingKey),
      ]),
  );

  const findings = currentScan.findings
    .filter(({ isIgnored }) => isIgnored !== true)
    .map((finding) => ({ ...finding, isNew: addedFindingSets.every((findings) => findings.has(finding)) }))
    .sort((a, b) => a.line - b.line || a.column - b.column);

  // Prose such as "add a ctx-ignore comment" has neither a reason nor the name of a rule.
  const isProse = ({ state, reference }: RuleIgnore): boolean =>
    state === 'no-reason' && !rules.some((rule) => refersToRule(reference, rule));
  const violations: TextCheck['violations'][number][] = [];
  const ignores: RuleIgnore[] = [];
  for (const finding of findings) {
    if (!isIgnore(finding)) violations.push(finding);
    else if (!isProse(finding)) ignores.push(finding);
  }
  return { violations, ignores, skipped: currentScan.skipped };
}

/**
 * Whether the file is generated, according to Git's attribute or to a notice in every version. An existing file that
 * gains a generator's notice is still checked. Otherwise, any change could exempt itself.
 */
function isGeneratedCode({
  text,
  previous: previousTexts = [],
  hasGeneratedAttribute = false,
}: Omit<CheckedText, 'path'>): boolean {
  return (
    hasGeneratedAttribute ||
    [text, ...previousTexts].every((version) => hasGeneratedCodeHeader(normalizeNewlines(version)))
  );
}

/**
 * Checks a file's text against the rules that apply to its path. The running time is linear in the length of the text.
 * @throws HubError `too_large` if the text has too many matches
 */
export function checkText(
  ruleSet: RuleSet,
  file: CheckedText,
  applicableRules: readonly Rule[] = getRulesForPath(ruleSet, file.path),
): TextCheck {
  const { path, text, previous: previousTexts = [], previousPaths = [] } = file;
  const rules = applicableRules.filter(hasPatterns);
  const search = createPatternSearch(rules.flatMap(getFileChecks), ruleSet.filterPatterns);
  const isGenerated = lazy(() => isGeneratedCode(file));
  return compareScans(rules, scanText(rules, path, text, search, isGenerated), () =>
    previousTexts.map((version, index) =>
      scanText(rules, previousPaths[index] ?? path, alignUndecodedLines(version, text), search, isGenerated),
    ),
  );
}

export type IncrementalCheck = (
  text: string,
  previousTexts: readonly string[],
  fileHistory?: Pick<CheckedText, 'previousPaths' | 'hasGeneratedAttribute'>,
) => TextCheck;

/**
 * Returns a function that checks a file while it is being edited. The results are the same as with {@link checkText},
 * but line patterns run only on changed lines, and each previous version is scanned only once.
 */
export function createIncrementalCheck(
  ruleSet: RuleSet,
  path: string,
  applicableRules: readonly Rule[],
): IncrementalCheck {
  const rules = applicableRules.filter(hasPatterns);
  const checks = rules.flatMap(getFileChecks);
  const search = createIncrementalSearch(checks, ruleSet.filterPatterns);
  const skipsGenerated = checks.some(({ skip }) => skip?.includes('generated'));
  let cache: { readonly key: readonly unknown[]; readonly scans: readonly Scan[] } = { key: [], scans: [] };
  return (text, previousTexts, fileHistory = {}) => {
    const isGenerated = skipsGenerated && isGeneratedCode({ ...fileHistory, text, previous: previousTexts });
    const scanVersion = (version: string, versionPath = path): Scan =>
      scanText(rules, versionPath, version, search, () => isGenerated);
    const { previousPaths = [] } = fileHistory;
    return compareScans(rules, scanVersion(text), () => {
      const versions = previousTexts.map((version) => alignUndecodedLines(version, text));
      const key = [isGenerated, previousPaths.join('\0'), ...versions];
      if (key.length !== cache.key.length || key.some((part, index) => part !== cache.key[index]))
        cache = { key, scans: versions.map((version, index) => scanVersion(version, previousPaths[index])) };
      return cache.scans;
    });
  };
}

/** Explains what is wrong with an ignore comment that is unused or has no reason. */
export function describeIgnoreProblem({ state, reference }: Pick<RuleIgnore, 'state' | 'reference'>): string {
  const name = toSingleLine(reference);
  return state === 'unused'
    ? `Unused ctx-ignore: nothing here breaks "${name}". Check the name, or remove the comment.`
    : `This ctx-ignore has no effect without a reason. Write "ctx-ignore ${name}: <reason>".`;
}
