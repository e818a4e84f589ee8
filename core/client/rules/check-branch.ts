/**
 * Applies the checks that judge a change or a commit as a whole, as opposed to a file's text. It gathers the changed
 * paths and the commits, and `evaluateChange` judges them.
 *
 * Some violations are excused by the rest of the branch. For example, a rule may forbid editing a migration, but the
 * branch may have added that migration itself. A "notice" is a finding that doesn't fail the check.
 */

import type { ChangedFile } from '../../machine/git/changes';
import { checkText } from '../../rules/check';
import type { PathChange } from '../../rules/checks/change-check';
import {
  acceptsCommitIgnore,
  type BranchCommit,
  type ChangeEvidence,
  type ChangeFindings,
  evaluateChange,
  extendEmptyCommits,
  type FileViolation,
} from '../../rules/evaluate-change';
import type { RuleSet } from '../../rules/rule-set';
import type { BranchEvidence } from './branch-evidence';
import { readChangedTexts } from './changed-texts';
import { isUpdateFile } from './checked-files';
import { createRelativizer, type ProjectChanges, toProjectChanges } from './project-changes';

export interface BranchCheckOptions extends Pick<
  ChangeEvidence,
  'isSelected' | 'isRuleFile' | 'triggeringLines' | 'uncommittedWork'
> {
  readonly history: BranchEvidence;
  /** Whether the work is finished, so that no later commit will meet a rule. */
  readonly isComplete: boolean;
  readonly textViolations: readonly FileViolation[];
}

const MET_LATER_REASON = 'a later commit can do that';
const NO_MERGE_BASE_REASON =
  'not counted, because there is no merge base with the default branch: fetch its history, or use --base';

const isInProject = (file: string): boolean => !file.startsWith('../');

const CHANGE_TYPES = { added: 'add', edited: 'edit', deleted: 'delete' } as const;

/** Converts a changed file to the changes that rules see. A rename becomes a deletion and an addition. */
function toPathChanges({ path, status, previousVersions, isEdited, isModeOnly }: ChangedFile): PathChange[] {
  if (status === 'edited' && isModeOnly === true) return [{ path, type: 'edit', isModeOnly }];
  if (status !== 'renamed') return [{ path, type: CHANGE_TYPES[status] }];

  const previousPath = previousVersions[0]?.path ?? path;
  // The file has moved along with its project.
  if (previousPath === path) return isEdited === true ? [{ path, type: 'edit' }] : [];
  if (!isInProject(previousPath)) return [{ path, type: 'add' }];
  return [
    { path: previousPath, type: 'delete' },
    { path, type: 'add' },
  ];
}

function listPathChanges(files: readonly ChangedFile[]): PathChange[] {
  const pathChanges: PathChange[] = [];
  for (const [path, changes] of Map.groupBy(files.flatMap(toPathChanges), (change) => change.path)) {
    // If a file is rewritten while its project moves, Git sees a deletion and an addition. The project sees an edit.
    const hasMixedTypes = new Set(changes.map(({ type }) => type)).size > 1;
    if (hasMixedTypes) pathChanges.push({ path, type: 'edit' });
    else pathChanges.push(...changes);
  }
  return pathChanges;
}

/** Keeps the commits that change the project. A commit without files belongs to the project at the repository root. */
function toProjectCommits(commits: readonly BranchCommit[], folder: string): BranchCommit[] {
  const toProjectPath = createRelativizer(folder);
  return commits
    .map((commit) => ({ ...commit, files: commit.files.map(toProjectPath).filter(isInProject) }))
    .filter(({ files }) => folder === '' || files.length > 0);
}

/**
 * Drops the length violations of files that haven't grown since the branch started. A file that the branch has
 * shortened may grow back. Only length violations have an `amount`.
 */
async function omitRestoredLengths(
  ruleSet: RuleSet,
  violations: readonly FileViolation[],
  branchChanges: ProjectChanges,
): Promise<readonly FileViolation[]> {
  const restoredFiles = new Set(violations.filter(({ amount }) => amount !== undefined).map(({ file }) => file));
  const changedFiles = branchChanges.files.filter(({ path }) => restoredFiles.has(path));
  for await (const [{ path, status }, content] of readChangedTexts(branchChanges, changedFiles)) {
    const isRestored =
      status === 'edited' &&
      content.kind === 'text' &&
      !checkText(ruleSet, {
        path,
        text: content.currentVersion.text,
        previous: content.previousVersions.map(({ text }) => text),
      }).violations.some(({ amount, isNew }) => amount !== undefined && isNew);
    if (!isRestored) restoredFiles.delete(path);
  }
  return violations.filter(({ file, amount }) => amount === undefined || !restoredFiles.has(file));
}

/** @returns findings whose `violations` include the text violations that no commit message excuses */
export async function checkBranch(
  ruleSet: RuleSet,
  { root, folder, files, isWholeFiles }: ProjectChanges,
  { history, isComplete, ...options }: BranchCheckOptions,
): Promise<ChangeFindings> {
  if (isWholeFiles || !ruleSet.rules.some(({ checks }) => checks.some(acceptsCommitIgnore))) {
    const emptyFindings = {
      commitViolations: [],
      commitIgnores: [],
      checkedPaths: [],
      checkedCommits: [],
      notices: [],
    };
    return { ...emptyFindings, violations: options.textViolations };
  }

  const commits = toProjectCommits(await history.readCommits(), folder);
  const evidence: ChangeEvidence = {
    ...options,
    files: listPathChanges(files),
    commits,
    isUpdateFile: (file) => isUpdateFile(root, file),
  };
  const findingsWithoutBranch = evaluateChange(ruleSet, evidence);
  // The rest of the branch can only excuse a violation, so it needn't be read if none can be excused.
  if (!findingsWithoutBranch.violations.some(({ check }) => acceptsCommitIgnore(check))) return findingsWithoutBranch;

  const wholeBranch = await history.readBranch();
  const branchChanges = wholeBranch && toProjectChanges(root, wholeBranch.selection);
  const branch = branchChanges && {
    files: listPathChanges(branchChanges.files),
    commits: toProjectCommits(extendEmptyCommits(wholeBranch.commits), folder),
  };

  const textViolations =
    branchChanges === undefined
      ? options.textViolations
      : await omitRestoredLengths(ruleSet, options.textViolations, branchChanges);
  const findings = evaluateChange(ruleSet, { ...evidence, branch, textViolations });

  // Some violations are only notices for now. This returns the reason, if there is one.
  const findNoticeReason = ({ check, changes = [] }: FileViolation): string | undefined => {
    if (isComplete || check.subject !== 'change') return undefined;
    if (check.canBeMetLater === true) return MET_LATER_REASON;
    // The edited or deleted file may be one that the branch itself added.
    return branch === undefined && changes.some(({ type }) => type !== 'add') ? NO_MERGE_BASE_REASON : undefined;
  };
  const notices = [...findings.notices];
  const violations: FileViolation[] = [];
  for (const violation of findings.violations) {
    const reason = findNoticeReason(violation);
    if (reason === undefined) violations.push(violation);
    else notices.push({ ...violation, reason });
  }
  return { ...findings, notices, violations };
}
