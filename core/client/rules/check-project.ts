/**
 * Checks one project's changed files against its rules. It matches the files with the rules' globs, scans their texts,
 * and then runs the checks about the change as a whole (`check-branch.ts`). Only new violations are reported, which are
 * those that the previous version of the file didn't have.
 */

import fs from 'node:fs';
import { HubError } from '../../base/errors';
import { type ChangeSelection, explainPartialClone } from '../../machine/git/baselines';
import type { ChangedFile } from '../../machine/git/changes';
import { readAuthorIdentity } from '../../machine/git/config';
import { MAIN_INSTRUCTION_FILE } from '../../rules/base/agent-block';
import { MAX_VIOLATIONS } from '../../rules/base/limits';
import { UNDECODED_ADVICE } from '../../rules/base/source-text';
import { checkText, type RuleIgnore, type RuleViolation } from '../../rules/check';
import type { AuthoredFiles } from '../../rules/checks/exempt-authors';
import type { ChangeFindings, FileViolation } from '../../rules/evaluate-change';
import { hasPatterns, type Rule, type RuleProblem, type RuleSeverity, isNamedRule } from '../../rules/formats/model';
import { addSkipCounts, type SkipCounts } from '../../rules/patterns/skip';
import { getRulesForPath, type RuleSet } from '../../rules/rule-set';
import { type BranchEvidence, createBranchHistory } from './branch-evidence';
import { readChangedTexts } from './changed-texts';
import { checkBranch } from './check-branch';
import { resolveInstructionFile } from './checked-files';
import {
  type CheckedRules,
  findUncheckedRules,
  type MatchedFile,
  matchFilesToRules,
  selectFilesWithContent,
} from './match-rules';
import {
  createPathFilter,
  type FileSelection,
  listSelection,
  type ProjectChanges,
  type SelectionOptions,
  toProjectChanges,
} from './project-changes';
import { readTriggeringLines } from './triggering-lines';

export interface ProjectCheckOptions extends SelectionOptions {
  /** Limits the check to these files and folders, relative to the project. */
  readonly paths?: readonly string[] | undefined;
  /** Limits the check to the rules with these IDs or names. */
  readonly ruleNames?: readonly string[] | undefined;
  /** The result of `listSelection` for the same options, if the caller already has it. */
  readonly selection?: FileSelection | undefined;
  /** The result of `matchFilesToRules` for the same files and rules, if the caller already has it. */
  readonly matchedFiles?: readonly MatchedFile[] | undefined;
  /** The branch that `selection` belongs to, if several projects share it. */
  readonly history?: BranchEvidence | undefined;
  /** Whether the work is finished, so that no later commit will meet a rule. Implied by `base` and `commit`. */
  readonly isComplete?: boolean | undefined;
  /** The rules before the change, if they differ. A file that moves along with a rule's globs isn't new to the rule. */
  readonly previousRules?: readonly CheckedRules[] | undefined;
  readonly onProgress?: ((completedCount: number, totalCount: number) => void) | undefined;
}

export interface ProjectCheck extends ChangeFindings {
  /** Whether whole files were checked. True if `all` is set or the project isn't in a Git repository. */
  readonly isWholeFiles: boolean;
  /** The number of selected files, whether or not a rule applies to them. */
  readonly selectedFileCount: number;
  /** The number of files that at least one check looked at. */
  readonly checkedFileCount: number;
  /** New violations and new ignore comments, ordered by file and line. Paths are relative to the project. */
  readonly violations: readonly FileViolation[];
  readonly ignores: readonly (RuleIgnore & { readonly file: string })[];
  readonly skipped?: SkipCounts;
  /** Files that couldn't be checked. */
  readonly problems: readonly RuleProblem[];
  /** The rules without a check that apply to the selected files, each with its files. */
  readonly uncheckedRules: ReadonlyMap<Rule, readonly string[]>;
}

/**
 * Selects the new findings. Each affected line is copied once, because a string slice would keep the whole file's text
 * in memory.
 */
function selectNewFindings<T extends RuleViolation | RuleIgnore>(findings: readonly T[], file: string) {
  const copiedLines: string[] = [];
  const copyLine = (text: string, line: number): string => {
    if (text === '') return text;
    copiedLines[line] ??= Buffer.from(text).toString();
    return copiedLines[line];
  };
  return findings
    .filter(({ isNew }) => isNew)
    .map((finding) => ({
      ...finding,
      file,
      lineText: copyLine(finding.lineText, finding.line),
      ...(finding.followingLines && {
        followingLines: finding.followingLines.map((text, index) => copyLine(text, finding.line + 1 + index)),
      }),
    }));
}

/** Returns the rules that apply to a file after its move, but didn't apply before. All their violations are new. */
function findNewlyAppliedRules(
  file: ChangedFile,
  rules: readonly Rule[],
  ruleVersions: readonly CheckedRules[],
): Set<Rule> {
  if (file.status !== 'renamed') return new Set();
  const previousRules = file.previousVersions
    .filter(({ path }) => !path.startsWith('../'))
    .flatMap(({ path }) =>
      ruleVersions.filter(({ isRuleFile }) => !isRuleFile(path)).flatMap(({ set }) => getRulesForPath(set, path)),
    );
  const previousRuleIds = new Set(previousRules.map(({ id }) => id));
  return new Set(rules.filter(({ id }) => !previousRuleIds.has(id)));
}

const listPaths = (files: readonly ChangedFile[]): string[] => [
  ...new Set(files.flatMap((file) => [file, ...file.previousVersions].map(({ path }) => path))),
];

/**
 * Finds the part of a change that has no commit yet, and who would be its author. The author is the one that Git would
 * use now, so a bot passes its own pre-commit hook.
 * @returns undefined if there can be no such work, or if no rule for the changed files exempts an author
 */
async function readUncommittedWork(
  ruleSet: RuleSet,
  changes: ProjectChanges,
  { base, baselines, commit, staged }: ChangeSelection,
): Promise<AuthoredFiles | undefined> {
  const { root, repository, isWholeFiles } = changes;
  const rules = ruleSet.rules.filter(({ checks }) =>
    checks.some((check) => check.subject === 'change' && check.isExemptAuthor !== undefined),
  );
  if (rules.length === 0 || isWholeFiles || commit !== undefined || repository === undefined) return undefined;
  if (!listPaths(changes.files).some((path) => getRulesForPath({ ...ruleSet, rules }, path).length > 0))
    return undefined;

  const { authorName, authorEmail } = await readAuthorIdentity(repository);
  const hasBase = base !== undefined || baselines !== undefined;
  const { files } = hasBase ? toProjectChanges(root, await listSelection(root, { staged })) : changes;
  return { authorName, authorEmail, files: listPaths(files) };
}

/** Progress is reported in quarters: one for matching globs, and three for scanning the files. */
const PROGRESS_PARTS = 4;
const SCAN_PARTS = 3;

/**
 * Runs the rules' patterns over the text of each file, and collects the new findings.
 * @param ruleVersions the current rules, and those from before the change
 */
async function scanFiles(
  changes: ProjectChanges,
  ruleSet: RuleSet,
  filesToScan: readonly MatchedFile[],
  ruleVersions: readonly CheckedRules[],
  onProgress: ProjectCheckOptions['onProgress'],
) {
  const violations: ProjectCheck['violations'][number][] = [];
  const ignores: ProjectCheck['ignores'][number][] = [];
  const problems: RuleProblem[] = [];
  const textPaths: string[] = [];
  let skipCounts: SkipCounts = {};
  let visitedFileCount = 0;
  // If AGENTS.md is a symbolic link, its target contains the generated block.
  const instructionLinkTarget = resolveInstructionFile(changes.root);
  for await (const [matchedFile, content] of readChangedTexts(changes, filesToScan)) {
    const { path: file, rules } = matchedFile;
    const reportUnchecked = (severity: RuleSeverity, reason: string): void =>
      void problems.push({ file, line: 1, severity, message: `Not checked. ${reason}`, kind: 'unchecked-file' });
    if (violations.length >= MAX_VIOLATIONS) {
      const message = `Stopped after ${violations.length} violations. This file and later ones were not checked.`;
      problems.push({ file, line: 1, severity: 'error', message });
      break;
    }

    onProgress?.(filesToScan.length + SCAN_PARTS * visitedFileCount++, PROGRESS_PARTS * filesToScan.length);
    if (content.kind === 'unreadable') reportUnchecked(content.severity, content.reason);
    if (content.kind !== 'text') continue;
    if (content.isIncomplete) {
      const message = `Only partly checked, because some of its bytes aren't valid text. ${UNDECODED_ADVICE}`;
      problems.push({ file, line: 1, severity: 'warning', message, kind: 'unchecked-file' });
    }

    try {
      const path = file === instructionLinkTarget ? MAIN_INSTRUCTION_FILE : file;
      const previousTexts = content.previousVersions.map(({ text }) => text);
      const previousPaths = content.previousVersions.map((version) => (version.path === file ? path : version.path));
      const hasGeneratedAttribute = [content.currentVersion, ...content.previousVersions].every(
        (version) => version.isMarkedGenerated,
      );
      const textCheck = checkText(
        ruleSet,
        { path, text: content.currentVersion.text, previous: previousTexts, previousPaths, hasGeneratedAttribute },
        rules,
      );

      if (content.isPreviousUnknown && textCheck.violations.length > 0) {
        reportUnchecked(
          'warning',
          'It has violations, and its previous version is in Git LFS. To see them, use --all.',
        );
        continue;
      }

      textPaths.push(file);
      const newlyAppliedRules = findNewlyAppliedRules(matchedFile, rules, ruleVersions);
      skipCounts = addSkipCounts(skipCounts, textCheck.skipped);
      const fileViolations = textCheck.violations.map((violation) =>
        newlyAppliedRules.has(violation.rule) ? { ...violation, isNew: true } : violation,
      );
      for (const violation of selectNewFindings(fileViolations, file)) violations.push(violation);
      for (const ignore of selectNewFindings(textCheck.ignores, file)) ignores.push(ignore);
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      reportUnchecked('error', error.message);
    }
  }
  return { violations, ignores, problems, textPaths, skipCounts };
}

/** Checks a project's changes against a set of rules. */
async function checkChanges(
  changes: ProjectChanges,
  checkedRules: CheckedRules,
  options: ProjectCheckOptions & { readonly history: BranchEvidence },
): Promise<ProjectCheck> {
  const { isRuleFile } = checkedRules;
  const ruleSet = {
    ...checkedRules.set,
    rules: checkedRules.set.rules.filter((rule) => isNamedRule(rule, options.ruleNames)),
  };

  // Find the rules for each selected file.
  const isSelected = createPathFilter(options.paths ?? []);
  const selectedFiles = selectFilesWithContent(changes.files, options.paths);
  const matchedFiles =
    options.matchedFiles ??
    matchFilesToRules(selectedFiles, { set: ruleSet, isRuleFile }, (completedCount, totalCount) =>
      options.onProgress?.(completedCount, PROGRESS_PARTS * totalCount),
    );
  const uncheckedRules = findUncheckedRules(changes, { set: ruleSet, isRuleFile }, options.paths, matchedFiles);

  // Check the files' texts.
  const filesToScan = matchedFiles.filter(({ rules }) => rules.some(hasPatterns));
  const ruleVersions = [checkedRules, ...(options.previousRules ?? [])];
  const scan = await scanFiles(changes, ruleSet, filesToScan, ruleVersions, options.onProgress);
  const { violations, ignores, problems, textPaths, skipCounts } = scan;

  // Check the change as a whole, and its commits.
  const { isWholeFiles } = changes;
  const { triggeringLines, problems: lineProblems } = await readTriggeringLines(ruleSet, changes);
  const reportedFiles = new Set(problems.map(({ file }) => file));
  problems.push(...lineProblems.filter(({ file }) => isSelected(file) && !reportedFiles.has(file)));
  const branchCheck = await checkBranch(ruleSet, changes, {
    triggeringLines,
    uncommittedWork: await readUncommittedWork(ruleSet, changes, options),
    history: options.history,
    isComplete: options.isComplete === true || options.base !== undefined || options.commit !== undefined,
    textViolations: violations,
    isSelected: isSelected('') ? undefined : isSelected,
    isRuleFile,
  });

  const checkedPaths = [...new Set([...textPaths, ...branchCheck.checkedPaths])];
  return {
    ...branchCheck,
    selectedFileCount: selectedFiles.length,
    checkedFileCount: checkedPaths.length,
    isWholeFiles,
    checkedPaths,
    ignores,
    skipped: skipCounts,
    problems,
    uncheckedRules,
  };
}

/**
 * Checks one project against the given rules. To apply those of all projects, use `checkRepository`.
 * Unreadable files are reported as problems in the result.
 * @throws HubError if Git can't determine what changed
 */
export async function checkProject(
  projectRoot: string,
  rules: CheckedRules,
  options: ProjectCheckOptions = {},
): Promise<ProjectCheck> {
  const root = fs.realpathSync.native(projectRoot);
  const selection = options.selection ?? (await listSelection(root, options));
  const changes = toProjectChanges(root, selection);
  const history = options.history ?? createBranchHistory(root, selection, options);
  return checkChanges(changes, rules, { ...options, history }).catch(explainPartialClone(root, changes.baselines));
}
