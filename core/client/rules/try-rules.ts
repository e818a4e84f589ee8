/** Tries rules against today's code and recent history, without changing anything. */

import fs from 'node:fs';
import path from 'node:path';
import type { FileViolation } from '../../rules/evaluate-change';
import { getFileChecks, hasChecks, hasPatterns, type Rule, type RuleProblem } from '../../rules/formats/model';
import type { SkipCounts } from '../../rules/patterns/skip';
import { findWrongExamples } from '../../rules/rule-examples';
import { getLanguageName } from '../../rules/syntax/lexer';
import { checkProject } from './check-project';
import { type CheckedRules, groupFilesByRule, matchFilesToRules } from './match-rules';
import type { SkippedCommits } from './premature-violations';
import { listSelection, toProjectChanges } from './project-changes';
import { type ReplayedCommit, replayHistory, type ReplayOptions } from './replay-history';

export interface RuleTrial {
  readonly rule: Rule;
  readonly failedExamples: readonly RuleProblem[];
  /** The number of files that the rule applies to. */
  readonly fileCount: number;
  /** Undefined if the rule only looks at changes or commits. */
  readonly matches: readonly FileViolation[] | undefined;
  /** Counted only if this is the only rule in the trial. */
  readonly skipCounts: SkipCounts | undefined;
  /** The file types in which the rule would skip comments or strings, if ctx knew their language. */
  readonly unknownFileTypes: readonly string[];
  /** The past commits that the rule would have reported, newest first, with only this rule's violations. */
  readonly flaggedCommits: readonly ReplayedCommit[];
  /** The same, without the violations that ask for a change to a file that didn't exist yet. */
  readonly reportedCommits: readonly ReplayedCommit[];
  readonly skippedCommits: readonly SkippedCommits[];
}

export interface TrialResult {
  readonly trials: readonly RuleTrial[];
  readonly replayedCommitCount: number;
  readonly historyGaps: readonly string[];
  /** Files in today's code that couldn't be checked. */
  readonly problems: readonly RuleProblem[];
}

function listUnknownFileTypes(rule: Rule, files: readonly string[]): string[] {
  const needsLexer = getFileChecks(rule).some(({ skip = [] }) => skip.includes('comments') || skip.includes('strings'));
  const unknownFiles = needsLexer ? files.filter((file) => getLanguageName(file) === undefined) : [];
  return [...new Set(unknownFiles.map((file) => path.posix.extname(file) || path.posix.basename(file)))].sort();
}

function selectFlaggedCommits(
  rule: Rule,
  commits: readonly ReplayedCommit[],
  omitted: ReadonlySet<FileViolation> = new Set(),
): ReplayedCommit[] {
  const isFromRule = (violation: { readonly rule: Rule }): boolean => violation.rule === rule;
  return commits
    .map(({ commit, violations, commitViolations }) => ({
      commit,
      violations: violations.filter((violation) => isFromRule(violation) && !omitted.has(violation)),
      commitViolations: commitViolations.filter(isFromRule),
    }))
    .filter(({ violations, commitViolations }) => violations.length + commitViolations.length > 0);
}

/** Tries every rule in the set. The project's files and history are read once for all of them. */
export async function tryRules(
  projectRoot: string,
  rules: CheckedRules,
  { onFileProgress, ...replayOptions }: ReplayOptions & { readonly onFileProgress?: ReplayOptions['onProgress'] } = {},
): Promise<TrialResult> {
  const root = fs.realpathSync.native(projectRoot);
  const selection = await listSelection(root, { all: true });
  const matchedFiles = matchFilesToRules(toProjectChanges(root, selection).files, rules);
  const currentCheck = await checkProject(root, rules, {
    all: true,
    selection,
    matchedFiles,
    onProgress: onFileProgress,
  });
  const history = rules.set.rules.some(hasChecks)
    ? await replayHistory(root, rules, replayOptions)
    : { commits: [], gaps: [] };

  const filesByRule = groupFilesByRule(matchedFiles);
  const matchesByRule = Map.groupBy(currentCheck.violations, ({ rule }) => rule.id);
  const trials = rules.set.rules.map((rule): RuleTrial => {
    const files = filesByRule.get(rule) ?? [];
    const flaggedCommits = selectFlaggedCommits(rule, history.commits);
    return {
      rule,
      failedExamples: findWrongExamples(rule),
      fileCount: files.length,
      matches: hasPatterns(rule) ? (matchesByRule.get(rule.id) ?? []) : undefined,
      skipCounts: rules.set.rules.length === 1 ? currentCheck.skipped : undefined,
      unknownFileTypes: listUnknownFileTypes(rule, files),
      flaggedCommits,
      reportedCommits: selectFlaggedCommits(rule, flaggedCommits, history.premature?.violations),
      skippedCommits: history.premature?.skippedCommits.filter(({ ruleId }) => ruleId === rule.id) ?? [],
    };
  });

  return {
    trials,
    replayedCommitCount: history.commits.length,
    historyGaps: history.gaps,
    problems: currentCheck.problems,
  };
}
