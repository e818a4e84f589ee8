/** Formats the result of `ctx check` as text, JSON or GitHub Actions annotations. All of its input is untrusted. */

import { shellQuote } from '../../../core/base/shell-quote';
import { pluralize } from '../../../core/base/units';
import type { RepositoryCheck } from '../../../core/client/rules/check-repository';
import { escapeInvisible, escapeLine, toSingleLine } from '../../../core/model/entry/untrusted-text';
import { describeIgnoreProblem, type RuleIgnore, type RuleViolation } from '../../../core/rules/check';
import { describeCommit, getCommitSubject } from '../../../core/rules/checks/commit-check';
import { type BranchCommit, compareLocations, type FileViolation } from '../../../core/rules/evaluate-change';
import type { Rule, RuleProblem, RuleSeverity } from '../../../core/rules/formats/model';
import { defuseLogCommands } from '../../common/log-commands';
import { paint } from '../../common/terminal-style';
import { measureWidth } from '../../common/terminal-style';
import { listHiddenCommitNotices, listWeakeningNotices, summarizeWeakenings } from './weakening-report';

/** The result of a check, including problems of every kind. */
export type CheckReport = RepositoryCheck;

export interface CheckReportStyle {
  /** Converts a project-relative path to the path that is printed. */
  readonly rebasePath: (file: string) => string;
  readonly useColor: boolean;
  /** Whether the check may be running in a pre-commit hook. */
  readonly isStaged?: boolean;
  /** The value of `--base`, for the commands that the report suggests. */
  readonly base?: string | undefined;
}

type Level = RuleSeverity | 'notice';

/** One item in the text or GitHub output. */
interface Diagnostic {
  readonly file: string;
  readonly line: number;
  readonly level: Level;
  readonly message: string;
  readonly violation?: RuleViolation;
}

/** A finding in a commit message, which has no file. */
interface CommitDiagnostic {
  readonly commit: BranchCommit;
  readonly level: Level;
  readonly message: string;
  readonly violation?: { readonly rule: Rule; readonly detail: string };
}

const MAX_EXCERPT_LENGTH = 120;
const MAX_ANNOTATION_BODY_LENGTH = 1000;
const PRE_COMMIT_ADVICE = `A pre-commit hook can't see the message, so skip the hook with "git commit --no-verify".`;
const UNSTAGE_ADVICE = 'To leave a file out of the commit, run "git reset -- <file>".';
const WHOLE_FILES_NOTICE = 'A check of whole files skips any rules about changes and commits.';
/** The ANSI codes of the text styles. */
const COLORS = { error: 'red', warning: 'yellow', notice: 'cyan', dim: 'dim' } as const;

function describeIgnore({
  state,
  reference,
  reason,
}: Pick<RuleIgnore, 'state' | 'reference' | 'reason'>): Pick<Diagnostic, 'level' | 'message'> {
  if (state !== 'used') return { level: 'warning', message: describeIgnoreProblem({ state, reference }) };
  return { level: 'notice', message: `Ignores ${toSingleLine(reference)}: ${toSingleLine(reason)}` };
}

function describeCommitIgnore(ignore: Parameters<typeof describeIgnore>[0]): Pick<Diagnostic, 'level' | 'message'> {
  if (ignore.state !== 'unused') return describeIgnore(ignore);
  const problem = `Unused ctx-ignore: this commit doesn't break "${toSingleLine(ignore.reference)}".`;
  const advice = 'Check the name, and put the line in the commit that breaks the rule.';
  return { level: 'warning', message: `${problem} ${advice}` };
}

export function listCheckDiagnostics({
  problems,
  violations,
  notices,
  ignores,
  weakenedRules,
}: CheckReport): Diagnostic[] {
  const violationDiagnostics = violations.map((violation): Diagnostic => {
    const { file, line, rule, message } = violation;
    return { file, line, level: rule.severity, message, violation };
  });
  const noticeDiagnostics = notices.map(({ reason, ...violation }): Diagnostic => {
    const { file, line, message, detail = '' } = violation;
    return { file, line, level: 'notice', message, violation: { ...violation, detail: `${detail} (${reason})` } };
  });
  const ignoreDiagnostics = ignores.map((ignore): Diagnostic => ({
    file: ignore.file,
    line: ignore.line,
    ...describeIgnore(ignore),
  }));

  const fileDiagnostics = [...violationDiagnostics, ...noticeDiagnostics, ...ignoreDiagnostics].sort(compareLocations);
  return [
    ...problems.map(({ severity, ...problem }) => ({ ...problem, level: severity })),
    ...listWeakeningNotices(weakenedRules),
    ...fileDiagnostics,
  ];
}

export const listCommitDiagnostics = ({
  commitViolations,
  commitIgnores,
  weakenedRules,
}: CheckReport): CommitDiagnostic[] => [
  ...commitViolations.map(({ commit, rule, check, detail }) => ({
    commit,
    level: rule.severity,
    message: check.message ?? rule.title,
    violation: { rule, detail },
  })),
  ...commitIgnores.map((ignore) => ({ commit: ignore.commit, ...describeCommitIgnore(ignore) })),
  ...listHiddenCommitNotices(weakenedRules),
];

export function countCheckFindings(report: CheckReport): { errors: number; warnings: number } {
  const severities = [
    ...report.problems.map(({ severity }) => severity),
    ...[...report.violations, ...report.commitViolations].map(({ rule }) => rule.severity),
  ];
  const errorCount = severities.filter((severity) => severity === 'error').length;
  const invalidIgnores = [...report.ignores, ...report.commitIgnores].filter(({ state }) => state !== 'used');
  return { errors: errorCount, warnings: severities.length - errorCount + invalidIgnores.length };
}

/**
 * Explains how to make an exception to a rule about changes or commits. Its violation has no line of code that an
 * ignore comment could go beside.
 */
export function listExceptionAdvice(
  { violations, commitViolations }: CheckReport,
  quote: '"' | '`',
  isStaged = false,
): string[] {
  const changeViolations = violations.filter(({ check }) => check.subject === 'change');
  if (changeViolations.length + commitViolations.length === 0) return [];

  const ignore = `${quote}ctx-ignore <rule>: <reason>${quote}`;
  const hasTextViolations = changeViolations.length < violations.length;
  const advice = hasTextViolations
    ? [
        `To make an exception for a file's text, add the comment ${ignore} beside it.`,
        'For a rule about changes or commits, add that line to the commit message.',
      ]
    : [`To make an exception, add the line ${ignore} to the commit message.`];

  // A banned file, such as `.env`, is usually staged by mistake. So suggest unstaging it, because skipping the hook
  // would commit it.
  if (isStaged && changeViolations.some(({ changes }) => changes?.[0]?.type === 'add'))
    return [UNSTAGE_ADVICE, ...advice];
  // Suggest skipping the hook only if there are no other violations, which that would let through as well.
  return isStaged && !hasTextViolations ? [...advice, PRE_COMMIT_ADVICE] : advice;
}

/** Returns the part of the line that surrounds the match, and a row of carets that underlines the match. */
function formatExcerpt({ lineText, column, endColumn }: RuleViolation): [text: string, carets: string] {
  const escape = (text: string): string => escapeInvisible(text.toWellFormed()).replaceAll('\t', '  ');

  // In a long line, shorten the text before the match, so that the match stays visible.
  const textBefore = lineText.slice(0, column - 1).trimStart();
  const leadingText =
    textBefore.length > MAX_EXCERPT_LENGTH / 2 && lineText.length > MAX_EXCERPT_LENGTH
      ? `…${textBefore.slice(-MAX_EXCERPT_LENGTH / 3)}`
      : textBefore;
  const remainingWidth = MAX_EXCERPT_LENGTH - leadingText.length;
  const textFromMatch = lineText.slice(column - 1, column - 1 + remainingWidth);
  const ellipsis = column - 1 + remainingWidth < lineText.length ? '…' : '';
  const text = defuseLogCommands(escape(leadingText + textFromMatch)) + ellipsis;

  // Measure from the end, because `defuseLogCommands` can add characters at the start of the line.
  const caretOffset = Math.max(
    0,
    measureWidth(text) - measureWidth(defuseLogCommands(`.${escape(textFromMatch)}`) + ellipsis) + 1,
  );
  const caretCount = Math.max(1, measureWidth(escape(textFromMatch.slice(0, endColumn - column))));
  return [text, ' '.repeat(caretOffset) + '^'.repeat(caretCount)];
}

/** Returns the rest of a match that spans lines, indented relative to its first line. */
export function formatFollowingLines({ lineText, followingLines = [] }: RuleViolation): string[] {
  const measureIndent = (text: string): number => text.length - text.trimStart().length;
  return followingLines.map((line) => {
    const text = line.slice(Math.min(measureIndent(lineText), measureIndent(line)));
    const excerpt = text.slice(0, MAX_EXCERPT_LENGTH).toWellFormed().replaceAll('\t', '  ');
    return text.length > MAX_EXCERPT_LENGTH ? `${excerpt}…` : excerpt;
  });
}

function formatSummary(report: CheckReport, base?: string): string {
  const { errors, warnings } = countCheckFindings(report);
  const { hasRules, selectedFileCount, checkedFileCount, checkedCommits, isWholeFiles, uncheckedRules } = report;

  const checkedCountTexts: string[] = [];
  if (checkedFileCount > 0) checkedCountTexts.push(pluralize(checkedFileCount, 'changed file'));
  if (checkedCommits.length > 0) checkedCountTexts.push(pluralize(checkedCommits.length, 'commit'));
  const findingCountTexts: string[] = [];
  if (errors > 0) findingCountTexts.push(pluralize(errors, 'error'));
  if (warnings > 0) findingCountTexts.push(pluralize(warnings, 'warning'));

  let summary: string;
  if (findingCountTexts.length > 0) summary = `${findingCountTexts.join(', ')}.`;
  else if (!hasRules) summary = 'This project has no rules. Add one with "ctx add rule".';
  else if (checkedCountTexts.length === 0 && selectedFileCount > 0)
    summary = isWholeFiles
      ? `No checks apply to the ${pluralize(selectedFileCount, 'file')}. ${WHOLE_FILES_NOTICE}`
      : `No checks apply to the ${pluralize(selectedFileCount, 'changed file')}.`;
  else if (isWholeFiles) summary = `No violations in ${pluralize(checkedFileCount, 'file')}.`;
  else if (checkedCountTexts.length > 0) summary = `No new violations in ${checkedCountTexts.join(' and ')}.`;
  else summary = 'No changes to check. Use --base to check commits, or --all to check whole files.';
  summary += summarizeWeakenings(report.weakenedRules);
  if (uncheckedRules.size === 0) return summary;

  const command = isWholeFiles
    ? 'ctx rules'
    : `ctx rules --changed${base === undefined ? '' : ` --base ${shellQuote(base)}`}`;
  const ruleCountText = pluralize(uncheckedRules.size, 'rule');
  const verb = uncheckedRules.size === 1 ? 'has' : 'have';
  return defuseLogCommands(
    escapeLine(`${summary} ${ruleCountText} for these files ${verb} no automatic check: see "${command}".`),
  );
}

function formatLocation(diagnostic: Diagnostic | CommitDiagnostic, rebasePath: CheckReportStyle['rebasePath']): string {
  if ('commit' in diagnostic) return `commit ${describeCommit(diagnostic.commit)}`;
  const { file, line, violation } = diagnostic;
  // A violation with a `detail` is about the whole file, so it has no column.
  const column = violation && violation.detail === undefined ? `:${violation.column}` : '';
  return `${rebasePath(file)}:${line}${column}`;
}

function formatDiagnostic(
  diagnostic: Diagnostic | CommitDiagnostic,
  { rebasePath, useColor }: CheckReportStyle,
): string {
  const { level, message, violation } = diagnostic;
  const colorize = (name: keyof typeof COLORS, text: string): string => paint(text, COLORS[name], { useColor });
  const sanitize = (text: string): string => defuseLogCommands(escapeLine(text));
  const heading = `${sanitize(formatLocation(diagnostic, rebasePath))}  ${colorize(level, level)}  ${sanitize(message)}`;
  if (violation === undefined) return `${heading}\n`;
  const lines = [`${heading}  ${colorize('dim', violation.rule.id)}`];
  if (violation.detail !== undefined) lines.push(`    ${sanitize(violation.detail)}`);
  else if ('lineText' in violation) {
    const [text, carets] = formatExcerpt(violation);
    lines.push(`    ${text}`, `    ${colorize(level, carets)}`);
    lines.push(...formatFollowingLines(violation).map((line) => `    ${sanitize(line)}`));
  }
  return `${lines.join('\n')}\n`;
}

/** Formats a problem in a rule file the same way that `ctx check` does. */
export const formatRuleProblem = (
  { severity, ...problem }: RuleProblem,
  rebasePath: CheckReportStyle['rebasePath'],
): string => formatDiagnostic({ ...problem, level: severity }, { rebasePath, useColor: false });

export function formatCheckText(report: CheckReport, style: CheckReportStyle): string {
  const diagnostics = [...listCheckDiagnostics(report), ...listCommitDiagnostics(report)].map((diagnostic) =>
    formatDiagnostic(diagnostic, style),
  );
  const advice = listExceptionAdvice(report, '"', style.isStaged)
    .map((line) => `${line}\n`)
    .join('');
  return `${diagnostics.join('')}${advice}${formatSummary(report, style.base)}\n`;
}

/** Formats a report as annotations. See "Workflow commands for GitHub Actions" in GitHub's documentation. */
export function formatCheckAnnotations(report: CheckReport, style: Omit<CheckReportStyle, 'useColor'>): string {
  const { rebasePath } = style;
  // Percent-encode what would end the command, and break up `##[`, `##vso[` and `##teamcity[`, which CI systems treat
  // as commands anywhere in a line.
  const escapeData = (text: string): string =>
    escapeInvisible(text)
      .replaceAll(/[%\n]/g, encodeURIComponent)
      .replaceAll(/#(?=#(?:vso|teamcity)?\[)/gi, '\\u{23}');
  const escapeProperty = (text: string): string => escapeData(text).replaceAll(/[:,]/g, encodeURIComponent);
  const toLocationProperties = ({ file, line, violation }: Diagnostic) => ({
    file: rebasePath(file),
    line,
    ...(violation && violation.detail === undefined && { col: violation.column, endColumn: violation.endColumn }),
  });

  const annotations = [...listCheckDiagnostics(report), ...listCommitDiagnostics(report)].map((diagnostic) => {
    const { level, message, violation } = diagnostic;
    const properties = {
      ...('file' in diagnostic && toLocationProperties(diagnostic)),
      title: violation?.rule.id ?? 'ctx check',
    };
    const details = [
      'commit' in diagnostic ? `${message} (commit ${describeCommit(diagnostic.commit)})` : message,
      violation?.detail ?? '',
      toSingleLine(violation?.rule.body ?? '', MAX_ANNOTATION_BODY_LENGTH),
    ];
    const propertyList = Object.entries(properties).map(([name, value]) => `${name}=${escapeProperty(String(value))}`);
    return `::${level} ${propertyList.join(',')}::${escapeData(details.filter((text) => text !== '').join('\n\n'))}\n`;
  });

  // GitHub keeps only ten annotations per level, and its log omits their files and lines. So the text always follows.
  return annotations.join('') + formatCheckText(report, { ...style, useColor: false });
}

function toViolationJson(violation: FileViolation): object {
  const { file, line, column, endColumn, rule, kind, pattern, message, detail, lineText } = violation;
  return {
    file,
    line,
    column,
    endColumn,
    rule: rule.id,
    title: rule.title,
    message,
    severity: rule.severity,
    check: kind,
    pattern,
    match: lineText.slice(column - 1, Math.min(endColumn - 1, column - 1 + MAX_EXCERPT_LENGTH)),
    ...(detail !== undefined && { detail }),
  };
}

const toCommitViolationJson = ({ commit, rule, check, detail }: CheckReport['commitViolations'][number]): object => ({
  commit: commit.id,
  subject: getCommitSubject(commit),
  rule: rule.id,
  title: rule.title,
  message: check.message ?? rule.title,
  severity: rule.severity,
  check: check.kind,
  pattern: check.pattern,
  detail,
});

/** Returns the fields for `ctx check --json`. Paths are relative to the project. */
export function toCheckJson(report: CheckReport): object {
  return {
    ...countCheckFindings(report),
    checkedFiles: report.checkedFileCount,
    violations: report.violations.map(toViolationJson),
    notices: report.notices.map((notice) => ({ ...toViolationJson(notice), reason: notice.reason })),
    commitViolations: report.commitViolations.map(toCommitViolationJson),
    weakenedRules: report.weakenedRules.map(({ id, kind, file, line, message, hiddenViolations, hiddenCommits }) => ({
      rule: id,
      change: kind,
      file,
      line,
      message,
      hiddenViolations: hiddenViolations.map(toViolationJson),
      hiddenCommitViolations: hiddenCommits.map(toCommitViolationJson),
    })),
    commitIgnores: report.commitIgnores.map(({ commit, reference, reason, state }) => ({
      commit: commit.id,
      rule: reference,
      reason,
      state,
    })),
    ignores: report.ignores.map(({ file, line, reference, reason, state }) => ({
      file,
      line,
      rule: reference,
      reason,
      state,
    })),
    problems: report.problems,
    uncheckedRules: [...report.uncheckedRules.keys()].map(({ id }) => id),
  };
}
