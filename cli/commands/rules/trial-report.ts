/**
 * Formats the result of a trial, which shows what rules would report in today's code and in past commits. The lines
 * contain untrusted text, which the caller sanitizes.
 */

import path from 'node:path';
import { pluralize } from '../../../core/base/units';
import type { ReplayedCommit } from '../../../core/client/rules/replay-history';
import type { RuleTrial, TrialResult } from '../../../core/client/rules/try-rules';
import { formatLocalDay } from '../../../core/model/context-files/entry-input';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { describeCommit, getCommitSubject } from '../../../core/rules/checks/commit-check';
import type { FileViolation } from '../../../core/rules/evaluate-change';
import { hasChecks, hasPatterns, type Rule } from '../../../core/rules/formats/model';
import { formatFollowingLines } from './check-report';

type PathRebaser = (file: string) => string;

const MAX_SHOWN_MATCHES = 10;
const MAX_SHOWN_COMMITS = 10;
const MAX_SHOWN_TYPES = 8;
const MAX_EXCERPT_LENGTH = 140;
const MAX_AUTHOR_LENGTH = 60;
const MAX_DETAIL_LENGTH = 200;
const MAX_JSON_EXCERPT_LENGTH = 500;

const formatCount = (count: number, noun: string, plural = `${noun}s`): string =>
  `${count.toLocaleString('en-US')} ${count === 1 ? noun : plural}`;

/** Returns the part of a line around its match. A minified line can be megabytes long. */
function getExcerpt({ lineText, column }: FileViolation, maxLength: number): string {
  // If the match would be in the excerpt's last quarter or beyond, start later, so that it is a third of the way in.
  const start = column > maxLength * 0.75 ? column - Math.floor(maxLength / 3) : 0;
  const end = start + maxLength;
  const prefix = start > 0 ? '…' : '';
  const suffix = end < lineText.length ? '…' : '';
  return prefix + lineText.slice(start, end) + suffix;
}

/** Divides the items into `limit` equal ranges, and picks the first item of each. */
function sampleEvenly<T>(items: readonly T[], limit: number): T[] {
  const getRange = (index: number): number => Math.floor((index * limit) / items.length);
  return items.filter((_, index) => getRange(index) > getRange(index - 1));
}

/**
 * Picks the matches to show: one from each of several folders, and then evenly spaced others up to the limit. The first
 * matches in path order would often be all alike.
 */
function sampleMatches(matches: readonly FileViolation[]): FileViolation[] {
  const folderGroups = sampleEvenly(
    [...Map.groupBy(matches, ({ file }) => path.posix.dirname(file)).values()],
    MAX_SHOWN_MATCHES,
  );
  const firstMatches = new Set(folderGroups.flatMap((folderMatches) => folderMatches.slice(0, 1)));
  const extraMatches = new Set(
    sampleEvenly(
      matches.filter((match) => !firstMatches.has(match)),
      MAX_SHOWN_MATCHES - firstMatches.size,
    ),
  );
  return matches.filter((match) => firstMatches.has(match) || extraMatches.has(match));
}

function formatMatch(match: FileViolation, rebasePath: PathRebaser): string {
  const { file, line, detail, check } = match;
  const message = check.message === undefined ? '' : `${check.message}: `;
  return detail === undefined
    ? `${rebasePath(file)}:${line}    ${message}${getExcerpt(match, MAX_EXCERPT_LENGTH).replaceAll('\t', ' ').trim()}`
    : `${rebasePath(file)}    ${message}${toSingleLine(detail, MAX_DETAIL_LENGTH)}`;
}

const formatMatchTail = (match: FileViolation): string[] => formatFollowingLines(match).map((line) => `      ${line}`);

function describeSkipReason(reason: string): string {
  if (reason === 'unless') return 'by "unless"';
  return reason === 'generated' ? 'in generated files' : `in ${reason}`;
}

function describeSkippedMatches({ skipCounts = {} }: RuleTrial): string {
  const parts = Object.entries(skipCounts).map(
    ([reason, count]) => `${count.toLocaleString('en-US')} ${describeSkipReason(reason)}`,
  );
  return parts.length === 0 ? '' : ` (skipped: ${parts.join(', ')})`;
}

/** Describes a rule whose globs match no file. */
function describeUnusedGlobs(rule: Rule): string {
  if (hasPatterns(rule) || rule.checks.some(({ subject }) => subject === 'commit'))
    return 'applies to no existing file';

  // This rule bans a path, so matching no file is normal. But a mistyped glob looks the same, unless an example tests it.
  return rule.examples.fail.length > 0
    ? 'no file has such a path'
    : 'no file has such a path (to test the globs, add a path as a fail example)';
}

function describeCurrentMatches({ rule, matches, fileCount }: RuleTrial): string {
  if (matches === undefined && rule.checks.every(({ subject }) => subject === 'commit')) return 'checks commits';
  if (fileCount === 0) return describeUnusedGlobs(rule);
  if (matches === undefined) return `applies to ${formatCount(fileCount, 'file')}`;
  if (matches.length === 0) return `no matches in ${formatCount(fileCount, 'file')}`;
  const matchedFileCount = new Set(matches.map(({ file }) => file)).size.toLocaleString('en-US');
  return `${formatCount(matches.length, 'match', 'matches')} in ${matchedFileCount} of ${formatCount(fileCount, 'file')}`;
}

function describeHistory({ reportedCommits, skippedCommits }: RuleTrial, commitCount: number): string {
  if (commitCount === 0) return 'no commits to try';
  const skipRemarks = skippedCommits.map(
    ({ count, requiredFiles }) => ` (skipped ${count} from before ${requiredFiles} existed)`,
  );
  const skipText = [...new Set(skipRemarks)].join('');
  return `would have flagged ${reportedCommits.length} of the last ${pluralize(commitCount, 'commit')}${skipText}`;
}

function formatFlaggedCommit(
  { commit, violations, commitViolations }: ReplayedCommit,
  rebasePath: PathRebaser,
): string[] {
  const details = [
    ...violations.slice(0, 1).map((violation) => formatMatch(violation, rebasePath)),
    ...commitViolations.map(({ commit: mergedCommit, check, detail }) =>
      [mergedCommit.id === commit.id ? undefined : describeCommit(mergedCommit), check.message, detail]
        .filter(Boolean)
        .join(': '),
    ),
  ];

  const omittedCount = violations.length + commitViolations.length - 1;
  const author = `${commit.isMerge ? 'merged by ' : ''}${toSingleLine(commit.authorName, MAX_AUTHOR_LENGTH)}`;
  const date = formatLocalDay(new Date(commit.authorTimeSeconds * 1000));
  return [
    `  ${describeCommit(commit)} (${author}, ${date})`,
    `    ${details[0] ?? ''}${omittedCount > 0 ? ` (and ${omittedCount} more)` : ''}`,
    ...violations.slice(0, 1).flatMap(formatMatchTail),
  ];
}

const countExamples = ({ rule: { examples } }: RuleTrial): number => examples.pass.length + examples.fail.length;

function formatUnknownTypes({ unknownFileTypes: types }: RuleTrial): string {
  const shownTypes = types.slice(0, MAX_SHOWN_TYPES);
  if (types.length > MAX_SHOWN_TYPES) shownTypes.push('…');
  return shownTypes.join(', ');
}

function formatDetails(trial: RuleTrial, commitCount: number, rebasePath: PathRebaser): string[] {
  const { rule, failedExamples, matches = [], reportedCommits } = trial;
  const heading = `${rule.id}: ${rule.title}`;
  if (!hasChecks(rule))
    return [heading, `This rule has no check. It applies to ${formatCount(trial.fileCount, 'file')}.`];

  const lines = [heading];
  const exampleCount = countExamples(trial);
  if (exampleCount > 0) lines.push(`Examples: ${exampleCount - failedExamples.length} of ${exampleCount} as expected`);
  for (const { message } of failedExamples) lines.push(`  ${message}`);

  lines.push(`Today: ${describeCurrentMatches(trial)}${describeSkippedMatches(trial)}`);
  if (trial.unknownFileTypes.length > 0) {
    lines.push(`  Comments and strings aren't skipped in these unknown languages: ${formatUnknownTypes(trial)}`);
  }
  const sample = sampleMatches(matches);
  for (const match of sample) {
    lines.push(`  ${formatMatch(match, rebasePath)}`);
    for (const line of formatMatchTail(match)) lines.push(line);
  }
  const omittedMatchCount = matches.length - sample.length;
  if (omittedMatchCount > 0) {
    lines.push(
      `  … and ${omittedMatchCount.toLocaleString('en-US')} more. To see them all: ctx check --all --rule ${rule.id}`,
    );
  }

  lines.push(`History: ${describeHistory(trial, commitCount)}`);
  for (const commit of reportedCommits.slice(0, MAX_SHOWN_COMMITS)) {
    for (const line of formatFlaggedCommit(commit, rebasePath)) lines.push(line);
  }
  const omittedCommitCount = reportedCommits.length - MAX_SHOWN_COMMITS;
  if (omittedCommitCount > 0) lines.push(`  … and ${omittedCommitCount} more. To see them all, add --json.`);
  return lines;
}

function formatOverview({ trials, replayedCommitCount }: TrialResult): string[] {
  const width = Math.max(...trials.map(({ rule }) => rule.id.length));
  return trials.map((trial) => {
    const failedCount = trial.failedExamples.length;
    const parts = [describeCurrentMatches(trial), describeHistory(trial, replayedCommitCount)];
    if (failedCount > 0) parts.push(`${formatCount(failedCount, 'example gives', 'examples give')} the wrong result`);
    else if (countExamples(trial) > 0) parts.push('examples pass');
    if (trial.unknownFileTypes.length > 0) parts.push(`can't skip comments or strings in ${formatUnknownTypes(trial)}`);
    return `${trial.rule.id.padEnd(width)}  ${hasChecks(trial.rule) ? parts.join('; ') : 'no check'}`;
  });
}

export function formatTrials(result: TrialResult, style: 'details' | 'overview', rebasePath: PathRebaser): string[] {
  const lines: string[] = style === 'overview' ? formatOverview(result) : [];
  if (style === 'details') {
    for (const trial of result.trials) {
      if (lines.length > 0) lines.push('');
      lines.push(...formatDetails(trial, result.replayedCommitCount, rebasePath));
    }
  }
  return [...lines, ...result.historyGaps.map((gap) => `The history is incomplete. ${gap}`)];
}

function toMatchJson(match: FileViolation): object {
  const { file, line, column, kind, message, detail } = match;
  const source = [getExcerpt(match, MAX_JSON_EXCERPT_LENGTH), ...formatFollowingLines(match)].join('\n');
  return { file, line, column, check: kind, message, source, detail };
}

/** Unlike the text report, the JSON output lists every flagged commit. */
function toFlaggedCommitsJson({ flaggedCommits, reportedCommits }: RuleTrial): object[] {
  const reportedIds = new Set(reportedCommits.map(({ commit }) => commit.id));
  return flaggedCommits.map(({ commit, violations, commitViolations }) => ({
    commit: commit.id,
    subject: getCommitSubject(commit),
    predatesRequiredFiles: !reportedIds.has(commit.id),
    matches: violations.map(toMatchJson),
    commitViolations: commitViolations.map(({ commit: { id }, check, detail }) => ({
      commit: id,
      check: check.kind,
      detail,
    })),
  }));
}

export const toTrialsJson = ({ trials, replayedCommitCount, historyGaps, problems }: TrialResult): object => ({
  rules: trials.map((trial) => ({
    id: trial.rule.id,
    title: trial.rule.title,
    hasCheck: hasChecks(trial.rule),
    examples: countExamples(trial),
    failedExamples: trial.failedExamples.map(({ message }) => message),
    files: trial.fileCount,
    matches: trial.matches?.map(toMatchJson) ?? null,
    skipped: trial.skipCounts ?? null,
    unknownFileTypes: trial.unknownFileTypes,
    skippedCommits: trial.skippedCommits.map(({ count, requiredFiles }) => ({ count, requiredFiles })),
    flaggedCommits: toFlaggedCommitsJson(trial),
  })),
  replayedCommits: replayedCommitCount,
  historyGaps,
  problems,
});
