/** Matches files against the rules' globs. With many files and rules, that is a large part of a check's time. */

import type { ChangedFile } from '../../machine/git/changes';
import { hasChecks, type Rule } from '../../rules/formats/model';
import { getRulesForPath } from '../../rules/rule-set';
import { CONTEXT_DIR } from '../project/project-directory';
import type { ProjectRules } from './load-rules';
import { createPathFilter, type ProjectChanges } from './project-changes';

export type CheckedRules = Pick<ProjectRules, 'set' | 'isRuleFile'>;

export interface MatchedFile extends ChangedFile {
  readonly rules: readonly Rule[];
}

/** Keeps the files that have content and are among the paths. No paths select all files. */
export function selectFilesWithContent(files: readonly ChangedFile[], paths: readonly string[] = []): ChangedFile[] {
  const isSelected = createPathFilter(paths);
  return files.filter((file) => file.hasContent && isSelected(file.path));
}

/** Lists the changed paths that have no text: links, deleted files, and the places that files have moved from. */
function selectPathsWithoutContent(files: readonly ChangedFile[], paths: readonly string[] = []): ChangedFile[] {
  const isSelected = createPathFilter(paths);
  const withoutContent: ChangedFile[] = [];
  for (const file of files) {
    if (!file.hasContent) withoutContent.push(file);

    const previousPath = file.status === 'renamed' ? file.previousVersions[0]?.path : undefined;
    const hasMoved = previousPath !== undefined && previousPath !== file.path && !previousPath.startsWith('../');
    if (hasMoved) withoutContent.push({ ...file, path: previousPath });
  }
  return withoutContent.filter((file) => isSelected(file.path));
}

/** Returns the files that rules apply to, sorted by path. Rules don't apply to rule files. */
export function matchFilesToRules(
  files: readonly ChangedFile[],
  { set, isRuleFile }: CheckedRules,
  onProgress?: (completedCount: number, totalCount: number) => void,
): MatchedFile[] {
  const sortedFiles = files.filter((file) => !isRuleFile(file.path)).sort((a, b) => (a.path < b.path ? -1 : 1));

  const matchedFiles: MatchedFile[] = [];
  for (const [index, file] of sortedFiles.entries()) {
    onProgress?.(index, sortedFiles.length);
    const rules = getRulesForPath(set, file.path);
    if (rules.length > 0) matchedFiles.push({ ...file, rules });
  }
  return matchedFiles;
}

export function groupFilesByRule(
  files: readonly MatchedFile[],
  isIncluded: (rule: Rule) => boolean = () => true,
): Map<Rule, string[]> {
  const pairs = files.flatMap(({ path, rules }) => rules.filter(isIncluded).map((rule) => ({ rule, path })));
  const groups = [...Map.groupBy(pairs, ({ rule }) => rule)];
  return new Map(groups.map(([rule, group]) => [rule, group.map(({ path }) => path)]));
}

/**
 * Returns the rules without a check, each with its selected files, whether or not they have content.
 * @param matchedFiles the matches for the files with content, if the caller already has them
 */
export function findUncheckedRules(
  changes: ProjectChanges,
  rules: CheckedRules,
  paths: readonly string[] | undefined,
  matchedFiles?: readonly MatchedFile[],
): Map<Rule, string[]> {
  const unmatchedWithContent = matchedFiles === undefined ? selectFilesWithContent(changes.files, paths) : [];
  const withoutContent = changes.isWholeFiles ? [] : selectPathsWithoutContent(changes.files, paths);
  const newMatches = matchFilesToRules([...unmatchedWithContent, ...withoutContent], rules);
  const files = [...(matchedFiles ?? []), ...newMatches];

  // ctx writes the files in `.context`, so a reviewer has nothing to judge there.
  const reviewedFiles = files.filter(({ path }) => !path.startsWith(`${CONTEXT_DIR}/`));
  return groupFilesByRule(reviewedFiles, (rule) => !hasChecks(rule));
}
