/** Checks a folder against the rules of all projects in it and around it. Git lists the changes only once. */
import fs from 'node:fs';
import path from 'node:path';
import { toRelativePath } from '../../machine/files/relative-path';
import { checkRuleExamples } from '../../rules/rule-examples';
import { listSkippedFileProblems } from '../../rules/rule-folder';
import { findRepositoryRoot } from '../project/project-directory';
import { createBranchHistory } from './branch-history';
import type { ProjectCheck } from './check-project';
import { type ChangeCheckOptions, checkProjectChange, type WeakenedRule } from './check-rule-changes';
import { isFolderIgnored } from './git-changes';
import type { ChangedFile } from './git-changes';
import { hasRuleFiles } from './has-rule-files';
import { loadProjectRules, type ProjectRules } from './load-rules';
import { mergeChecks, rebaseCheck, rebaseWeakenedRule } from './merge-checks';
import { assertRulesExist, isNamedRule } from './named-rules';
import { createPathFilter, type FileSelection, findUnreachablePaths, listSelection } from './project-changes';
import {
  findProjectsOfFiles,
  findWorkspaceRoot,
  isInsideFolder,
  listEnclosingProjects,
  listNestedProjects,
} from './rule-projects';
import { listOmittedProjects, loadOmittedRules } from './sparse-rules';

export interface RepositoryCheckOptions extends Omit<ChangeCheckOptions, 'selection' | 'history'> {
  /** The user's home folder, where the search for enclosing projects stops. */
  readonly home: string;
  /** Loads one project's rules. Defaults to `loadProjectRules`. */
  readonly loadRules?: (root: string) => ProjectRules | Promise<ProjectRules>;
}

/** The findings of all projects, including problems in their rule files. Paths are relative to the checked folder. */
export interface RepositoryCheck extends ProjectCheck {
  readonly hasRules: boolean;
  readonly weakenedRules: readonly WeakenedRule[];
}

/** Lists the files, and returns the folder that they were listed for and the projects around `root` that see them. */
async function selectFiles(root: string, { home, paths = [], ...options }: RepositoryCheckOptions) {
  const outer = listEnclosingProjects(root, home).filter((project) => project !== root && hasRuleFiles(project));
  const leavesRoot = !paths.every(isInsideFolder);
  const repository = findRepositoryRoot(root);
  if (repository === undefined && !leavesRoot) {
    // Walking an outer project could take long, and its other files don't matter without Git.
    const { files, ...selection } = await listSelection(root, options);
    const top = outer.at(-1) ?? root;
    const rebased = files.map((file) => ({ ...file, path: path.posix.join(toRelativePath(top, root), file.path) }));
    return { outer, listed: root, selection: { ...selection, top, files: rebased } };
  }
  const isAlone =
    !leavesRoot &&
    (outer.length === 0 || (await isFolderIgnored(repository ?? root, toRelativePath(repository ?? root, root))));
  // An untracked file anywhere in an outer project can meet its `requireChange`.
  const listed = isAlone ? root : (findWorkspaceRoot(root, home) ?? root);
  return { outer: isAlone ? [] : outer, listed, selection: await listSelection(listed, options) };
}

/** Finds the projects that hold a selected file. That includes a project whose rules are deleted or not checked out. */
async function findChangedProjects(selection: FileSelection, targets: readonly string[]): Promise<string[]> {
  const { top, repository, files } = selection;
  const isSelected = createPathFilter(targets.map((target) => toRelativePath(top, target)));
  const paths = files.flatMap((file) => [file, ...file.previous].map((version) => version.path)).filter(isSelected);
  const emptied = files
    .flatMap(({ status, previous }) => (status === 'edited' ? [] : previous))
    .flatMap(({ path: file }) => /^((?:.+\/)?)\.context\/(?:rules|followed)\b/.exec(file)?.[1] ?? []);
  const omitted = repository === undefined ? [] : await listOmittedProjects(repository);
  const absent = [...new Set([...emptied, ...omitted])]
    .filter((folder) => paths.some((file) => file.startsWith(folder)))
    .map((folder) => path.resolve(top, folder));
  return [...findProjectsOfFiles(top, paths), ...absent.filter((folder) => fs.existsSync(folder))];
}

/** Makes the selected paths relative to a project. A path that contains the project selects all of it. */
const toProjectPaths = (project: string, targets: readonly string[]): string[] =>
  targets.flatMap((target) => {
    if (isInsideFolder(toRelativePath(target, project))) return [''];
    const relative = toRelativePath(project, target);
    return isInsideFolder(relative) ? [relative] : [];
  });

/**
 * Checks the files in `folder`, or `options.paths`, which are relative to it and may lead to other projects.
 * @param folder a project, or the root of a repository
 * @throws HubError if Git can't determine what changed
 */
export async function checkRepository(folder: string, options: RepositoryCheckOptions): Promise<RepositoryCheck> {
  const { loadRules = loadProjectRules, paths = [], ruleNames } = options;
  const root = fs.realpathSync.native(folder);
  const targets = paths.length === 0 ? [root] : paths.map((file) => path.join(root, file));
  const { outer, listed, selection } = await selectFiles(root, options);
  const history = createBranchHistory(listed, selection, options);
  // The nearest project comes first, so that it reports a rule that several projects have.
  const projects = [...new Set([root, ...outer, ...(await findChangedProjects(selection, targets))])].sort(
    (a, b) => b.length - a.length || (a < b ? -1 : 1),
  );
  if (ruleNames !== undefined) {
    const all = new Set([...projects, ...(await listNestedProjects(root))]);
    assertRulesExist(
      ruleNames,
      [...all].map((project) => loadProjectRules(project)),
    );
  }
  // An ignore for a rule that didn't run would look unused.
  const isRelevant = (reference: string): boolean =>
    ruleNames?.some((name) => name.split('/').at(-1) === reference.split('/').at(-1)) ?? true;

  const checks: ProjectCheck[] = [];
  const weakenedRules: WeakenedRule[] = [];
  let hasRules = false;
  for (const project of projects) {
    const selected = toProjectPaths(project, targets);
    if (selected.length === 0 && project !== root) continue;
    const checkedOut = await loadRules(project);
    const rules = (await loadOmittedRules(project, checkedOut)) ?? checkedOut;
    hasRules ||= rules.set.rules.length > 0;
    if (selected.length === 0) continue;
    const check = await checkProjectChange(project, rules, { ...options, paths: selected, selection, history });
    const problems = [
      ...rules.problems,
      ...listSkippedFileProblems(rules.skipped),
      ...rules.localRules.filter((rule) => isNamedRule(rule, ruleNames)).flatMap(checkRuleExamples),
      ...check.problems,
    ];
    const rebase = (file: string): string => toRelativePath(root, path.join(project, file));
    checks.push(project === root ? { ...check, problems } : rebaseCheck({ ...check, problems }, rebase));
    weakenedRules.push(...check.weakenedRules.map((weakened) => rebaseWeakenedRule(weakened, rebase)));
  }

  const requested = paths.map((file) => toRelativePath(listed, path.join(root, file)));
  const unreachable = (await findUnreachablePaths(listed, requested)).map((problem) => ({
    ...problem,
    file: toRelativePath(root, path.join(listed, problem.file)),
  }));
  const merged = mergeChecks(checks);
  const isSelected = createPathFilter(targets.map((target) => toRelativePath(selection.top, target)));
  // A deleted file or a link has no text to check, but it is a change.
  const isCounted = (file: ChangedFile): boolean => file.hasContent || !selection.isWholeFiles;
  return {
    ...merged,
    ignores: merged.ignores.filter(({ reference }) => isRelevant(reference)),
    commitIgnores: merged.commitIgnores.filter(({ reference }) => isRelevant(reference)),
    // An edit to a followed file can affect any of its rules.
    weakenedRules: weakenedRules.filter(({ id, kind }) => kind === 'edited' || isRelevant(id)),
    isWholeFiles: selection.isWholeFiles,
    selectedFiles: selection.files.filter((file) => isCounted(file) && isSelected(file.path)).length,
    problems: [...unreachable, ...merged.problems],
    hasRules: hasRules || (await listNestedProjects(root)).length > 0,
  };
}
