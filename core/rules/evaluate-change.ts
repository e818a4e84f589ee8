/** Evaluates the rules about changes and commits. It reads nothing, so it can also be replayed over past commits. */

import { createFileViolation, type RuleIgnore, type RuleViolation } from './check';
import {
  type ChangeCheck,
  type CheckedChange,
  describeChangedFiles,
  type PathChange,
  type TriggeringLines,
} from './checks/change-check';
import type { Check } from './checks/check-kind';
import {
  type CheckedCommit,
  type CommitAuthor,
  type CommitCheck,
  describeAuthor,
  UPDATE_AUTHOR,
} from './checks/commit-check';
import { type AuthoredFiles, findExemptFiles } from './checks/exempt-authors';
import { MAX_LINES_KIND } from './checks/max-lines-check';
import { refersToRule, type Rule } from './formats/model';
import { findIgnoreComments } from './ignore-comments';
import { findRuleException, type RuleSet } from './rule-set';

export interface BranchCommit extends CheckedCommit {
  readonly id: string;
  /** The project's files that the commit changes. Empty for a merge. */
  readonly files: readonly string[];
}

export interface FileViolation extends RuleViolation {
  readonly file: string;
  /** The changes that cause the violation, if the check is about the change instead of the file's text. */
  readonly changes?: readonly PathChange[];
}

/** A possible violation that never affects the exit code. */
interface ChangeNotice extends FileViolation {
  /** Why it doesn't fail the check. */
  readonly reason: string;
}

/** All paths are relative to the project. */
export interface ChangeEvidence {
  /** The change to judge. */
  readonly files: readonly PathChange[];
  /** The commits to judge. */
  readonly commits: readonly BranchCommit[];
  /** The rest of the change. Needed only for a check that exempts authors. */
  readonly uncommittedWork?: AuthoredFiles | undefined;
  readonly triggeringLines?: TriggeringLines | undefined;
  /** The branch that the change is part of. Defaults to the change itself. */
  readonly branch?: { readonly files: readonly PathChange[]; readonly commits: readonly BranchCommit[] } | undefined;
  /** The violations in the files' text, some of which a commit message can excuse. */
  readonly textViolations?: readonly FileViolation[];
  /** Limits the report, but not the evidence. */
  readonly isSelected?: ((file: string) => boolean) | undefined;
  readonly isRuleFile?: (file: string) => boolean;
  /** Whether an update of followed rules may write a file. */
  readonly isUpdateFile?: (file: string) => boolean;
}

export interface CommitViolation {
  readonly commit: BranchCommit;
  readonly rule: Rule;
  readonly check: CommitCheck;
  readonly detail: string;
}

/** A `ctx-ignore` in a commit message. */
interface CommitIgnore extends Pick<RuleIgnore, 'reference' | 'reason' | 'state'> {
  readonly commit: BranchCommit;
}

export interface ChangeFindings {
  /** The violations of rules about the change, and the text violations that no commit message excuses. */
  readonly violations: readonly FileViolation[];
  readonly notices: readonly ChangeNotice[];
  readonly commitViolations: readonly CommitViolation[];
  readonly commitIgnores: readonly CommitIgnore[];
  /** The selected files that a rule about the change applies to. */
  readonly checkedPaths: readonly string[];
  /** The IDs of the commits that a rule about commits applies to. */
  readonly checkedCommits: readonly string[];
}

interface MessageIgnore extends Omit<CommitIgnore, 'state'> {
  isUsed: boolean;
}

type IgnoreLookup = (commit: BranchCommit, rule: Rule) => boolean;

export function compareLocations(
  a: Pick<FileViolation, 'file' | 'line'>,
  b: Pick<FileViolation, 'file' | 'line'>,
): number {
  if (a.file === b.file) return a.line - b.line;
  return a.file < b.file ? -1 : 1;
}

/** Whether a `ctx-ignore` in a commit message applies to a check. Those checks have no line to put a comment on. */
export const acceptsCommitIgnore = ({ subject, kind }: Check): boolean =>
  subject !== 'file' || kind === MAX_LINES_KIND.name;

/**
 * Whether a commit is ctx's own update of followed rules. Its files are checked as well as its author, because anyone
 * can choose the author, and it stays when someone amends the commit.
 */
const isUpdateCommit = ({ authorEmail, files }: BranchCommit, { isUpdateFile }: ChangeEvidence): boolean =>
  authorEmail === UPDATE_AUTHOR.email && files.every((file) => isUpdateFile?.(file) === true);

/**
 * Turns the Git trailer `ctx-ignore: name` into `ctx-ignore name`. The first line is the subject, so it is left alone.
 */
const normalizeTrailer = (line: string, index: number): string =>
  index === 0 ? line : line.replace(/^ctx-ignore[ \t]*:/i, 'ctx-ignore ');

/** Matches `ctx-ignore` and `  * ctx-ignore`. */
const STARTS_WITH_IGNORE = /^[\s*-]*ctx-ignore/i;

/**
 * Reads the ignores in a commit message. Each must start its line, apart from the indentation or bullet that squashing
 * adds. A marker in the middle of a line is only prose about ignores.
 */
const readIgnores = (commit: BranchCommit): MessageIgnore[] =>
  findIgnoreComments(
    commit.message
      .split('\n')
      .map(normalizeTrailer)
      .filter((line) => STARTS_WITH_IGNORE.test(line)),
  ).map(({ rule: reference, reason }) => ({ commit, reference, reason, isUsed: false }));

/**
 * Gives each empty commit that has an ignore the files of the commits before it. That is how an exception is added to
 * a branch without rewriting it.
 * @param commits oldest first
 */
export function extendEmptyCommits(commits: readonly BranchCommit[]): BranchCommit[] {
  const earlierFiles = new Set<string>();
  return commits.map((commit) => {
    for (const file of commit.files) earlierFiles.add(file);
    const isException = commit.files.length === 0 && !commit.isMerge && readIgnores(commit).length > 0;
    return isException ? { ...commit, files: [...earlierFiles] } : commit;
  });
}

/** Returns a function that tests whether a commit's message excuses a rule, and marks those ignores as used. */
function createIgnoreLookup(ignores: readonly MessageIgnore[]): IgnoreLookup {
  const toKey = (commit: BranchCommit, reference: string): string => `${commit.id} ${reference}`;
  const effectiveIgnores = ignores.filter(({ reason }) => reason !== '');
  const ignoresByKey = Map.groupBy(effectiveIgnores, ({ commit, reference }) => toKey(commit, reference));
  return (commit, { id, name }) => {
    const matchingGroups = [id, name]
      .map((reference) => ignoresByKey.get(toKey(commit, reference)))
      .filter((group) => group !== undefined);
    for (const group of matchingGroups)
      if (group[0]?.isUsed === false) for (const ignore of group) ignore.isUsed = true;
    return matchingGroups.length > 0;
  };
}

const appliesToFile = (ruleSet: RuleSet, rule: Rule, file: string): boolean =>
  rule.matchesPath(file.normalize('NFC')) && findRuleException(ruleSet, rule, file) === undefined;

/**
 * Whether a rule applies to any of a commit's files. A merge or an empty commit has no files, so only a rule without
 * globs applies to it.
 */
const appliesToCommit = (ruleSet: RuleSet, rule: Rule, { files }: BranchCommit): boolean =>
  files.length === 0
    ? rule.scope === 'always' && findRuleException(ruleSet, rule) === undefined
    : files.some((file) => appliesToFile(ruleSet, rule, file));

/** Lists the files that only ctx's own update commits change. Nobody can add a release note to those. */
function findUpdatedFiles(evidence: ChangeEvidence): Set<string> {
  const updateCommits = new Set(evidence.commits.filter((commit) => isUpdateCommit(commit, evidence)));
  const files = new Set([...updateCommits].flatMap((commit) => commit.files));
  for (const commit of evidence.commits)
    if (!updateCommits.has(commit)) for (const file of commit.files) files.delete(file);
  return files;
}

/**
 * Reports the changes that are allowed only because of their author. Anyone can commit under a bot's name, so each use
 * of an exemption is shown to reviewers.
 */
function createExemptionNotice(
  rule: Rule,
  check: ChangeCheck,
  changes: readonly PathChange[],
  authorsByFile: ReadonlyMap<string, CommitAuthor>,
): ChangeNotice[] {
  const [firstChange] = changes;
  if (firstChange === undefined) return [];
  const changeAuthors = changes.map(({ path }) => authorsByFile.get(path)).filter((author) => author !== undefined);
  const authors = new Set(changeAuthors.map(describeAuthor));
  const detail = `${describeChangedFiles(changes)} changed in the name of ${[...authors].join(' and ')}`;
  const reason = 'the rule exempts this author';
  return [{ ...createFileViolation(rule, check, detail), file: firstChange.path, changes, reason }];
}

/** A glob that names the `.context` folder and isn't negated. */
const GLOB_INTO_CONTEXT_FOLDER = /^[^!]*\.context\b/;

/** Runs the checks about changed files, and drops the violations that an exempt author or a commit message excuses. */
function checkFiles(
  ruleSet: RuleSet,
  evidence: ChangeEvidence,
  commitsWithIgnores: ReadonlySet<BranchCommit>,
  isExcused: IgnoreLookup,
) {
  const { files, branch = evidence, textViolations = [], isSelected = () => true, isRuleFile = () => false } = evidence;
  const indexByPath = (changes: readonly PathChange[]) => new Map(changes.map(({ path, type }) => [path, type]));
  const changeContext: Omit<CheckedChange, 'files'> = {
    contentChanges: [...files, ...branch.files].filter(({ isModeOnly }) => isModeOnly !== true),
    branch: indexByPath(branch.files),
    triggeringLines: evidence.triggeringLines,
  };

  const commitsByFile = Map.groupBy(
    [...commitsWithIgnores].flatMap((commit) => commit.files.map((file) => ({ file, commit }))),
    ({ file }) => file,
  );
  // Ask every commit, so that each one's ignore counts as used.
  const isIgnored = (rule: Rule, file: string): boolean =>
    (commitsByFile.get(file) ?? []).filter(({ commit }) => isExcused(commit, rule)).length > 0;

  const updatedFiles = findUpdatedFiles(evidence);
  const selectedChanges = files
    .filter(({ path }) => isSelected(path) && !updatedFiles.has(path))
    .sort((a, b) => (a.path < b.path ? -1 : 1));
  const checkedPaths = new Set<string>();
  const notices: ChangeNotice[] = [];
  const { commits, uncommittedWork } = evidence;
  const commitsAndUncommittedWork = uncommittedWork === undefined ? commits : [...commits, uncommittedWork];

  const evaluateCheck = (rule: Rule, check: ChangeCheck): FileViolation[] => {
    // As with patterns, a broad glob such as `*.md` isn't meant for the rule files.
    const isAboutRules = rule.globs.some((glob) => GLOB_INTO_CONTEXT_FOLDER.test(glob));
    const coveredChanges = selectedChanges.filter(
      ({ path }) => (isAboutRules || !isRuleFile(path)) && appliesToFile(ruleSet, rule, path),
    );
    for (const { path } of coveredChanges) checkedPaths.add(path);

    // Evaluate twice, because an ignore counts as used only if there was a violation to excuse.
    const violatingChanges = check
      .findViolations({ ...changeContext, files: coveredChanges })
      .flatMap(({ changes }) => changes);
    const authorsByFile = check.isExemptAuthor && findExemptFiles(commitsAndUncommittedWork, check.isExemptAuthor);
    const isExempt = ({ path }: PathChange): boolean => authorsByFile?.has(path) === true;
    if (authorsByFile !== undefined)
      notices.push(...createExemptionNotice(rule, check, violatingChanges.filter(isExempt), authorsByFile));

    const remainingChanges = violatingChanges.filter((change) => !isExempt(change) && !isIgnored(rule, change.path));
    return check
      .findViolations({ ...changeContext, files: remainingChanges })
      .map(({ changes, detail }) => ({ ...createFileViolation(rule, check, detail), file: changes[0].path, changes }));
  };

  const changeViolations = ruleSet.rules.flatMap((rule) =>
    rule.checks.filter((check) => check.subject === 'change').flatMap((check) => evaluateCheck(rule, check)),
  );
  const remainingTextViolations = textViolations.filter(
    ({ rule, check, file }) => !(acceptsCommitIgnore(check) && isIgnored(rule, file)),
  );
  return {
    violations: [...remainingTextViolations, ...changeViolations].sort(compareLocations),
    notices,
    checkedPaths: [...checkedPaths],
  };
}

function checkCommits(ruleSet: RuleSet, commits: readonly BranchCommit[], isExcused: IgnoreLookup) {
  const checks = ruleSet.rules.flatMap((rule) =>
    rule.checks.filter((check) => check.subject === 'commit').map((check) => ({ rule, check })),
  );
  const commitChecks = commits.flatMap((commit) =>
    checks.filter(({ rule }) => appliesToCommit(ruleSet, rule, commit)).map((ruleCheck) => ({ ...ruleCheck, commit })),
  );

  const commitViolations = commitChecks
    .flatMap((commitCheck) =>
      commitCheck.check.findViolations(commitCheck.commit).map(({ detail }) => ({ ...commitCheck, detail })),
    )
    .filter(({ commit, rule }) => !isExcused(commit, rule));
  return { commitViolations, checkedCommits: [...new Set(commitChecks.map(({ commit }) => commit.id))] };
}

/** Finds the violations of the rules about changes and commits, in linear time. */
export function evaluateChange(ruleSet: RuleSet, evidence: ChangeEvidence): ChangeFindings {
  const { isSelected, branch } = evidence;
  const commits = evidence.commits.filter(({ files }) => isSelected === undefined || files.some(isSelected));
  const allCommits = new Map([...evidence.commits, ...(branch?.commits ?? [])].map((commit) => [commit.id, commit]));
  const ignores = [...allCommits.values()].flatMap(readIgnores);
  const isExcused = createIgnoreLookup(ignores);
  const fileFindings = checkFiles(ruleSet, evidence, new Set(ignores.map(({ commit }) => commit)), isExcused);
  const commitFindings = checkCommits(
    ruleSet,
    commits.filter((commit) => !isUpdateCommit(commit, evidence)),
    isExcused,
  );

  // An ignore may be meant for a file that isn't selected, or for another project. So a name that isn't a rule here is
  // worth a warning only if it could be a misspelling that left a violation unexcused.
  const judgedCommitIds = new Set(
    commits.filter(({ files }) => files.every(isSelected ?? (() => true))).map(({ id }) => id),
  );
  const hasViolations = fileFindings.violations.length + commitFindings.commitViolations.length > 0;
  const isLikelyMistake = ({ commit, reference }: MessageIgnore): boolean =>
    judgedCommitIds.has(commit.id) && (hasViolations || ruleSet.rules.some((rule) => refersToRule(reference, rule)));
  const commitIgnores = ignores
    .filter((ignore) => ignore.isUsed || isLikelyMistake(ignore))
    .map(({ commit, reference, reason, isUsed }): CommitIgnore => {
      if (isUsed) return { commit, reference, reason, state: 'used' };
      return { commit, reference, reason, state: reason === '' ? 'no-reason' : 'unused' };
    });
  return { ...fileFindings, ...commitFindings, commitIgnores };
}
