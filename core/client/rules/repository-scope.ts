/** Finds the selected files in a folder, and the projects in and around it whose rules apply to them. */

import fs from 'node:fs';
import path from 'node:path';
import { toRelativePath } from '../../machine/files/relative-path';
import { isPartialClone } from '../../machine/git/baselines';
import { isFolderIgnored } from '../../machine/git/changes';
import { findRepositoryRoot } from '../../machine/git/repository';
import { createSparseError, listOmittedFiles } from '../../machine/git/sparse-checkout';
import { type RuleProblem, RULES_CONFIG_FILE, RULES_DIR, isNamedRule } from '../../rules/formats/model';
import { listSkippedFileProblems } from '../../rules/formats/rule-folder';
import { findWrongExamples } from '../../rules/rule-examples';
import { listRulePaths, loadCommittedRules } from './committed-rules';
import { hasRuleFiles } from './has-rule-files';
import { loadProjectRules, type ProjectRules } from './load-rules';
import {
  createPathFilter,
  type FileSelection,
  findUnreachablePaths,
  listSelection,
  type SelectionOptions,
} from './project-changes';
import { findProjectsOfFiles, findWorkspaceRoot, isInsideFolder, listEnclosingProjects } from './rule-projects';

export interface ScopeOptions extends SelectionOptions {
  /** The user's home folder, where the search for enclosing projects stops. */
  readonly home: string;
  /** Selects only these files and folders. They are relative to the folder, and may lead to other projects. */
  readonly paths?: readonly string[] | undefined;
  /** Loads one project's rules. Defaults to `loadProjectRules`. */
  readonly loadRules?: (root: string) => ProjectRules | Promise<ProjectRules>;
}

export interface RepositoryScope {
  /** The folder's real path. */
  readonly root: string;
  /** The requested paths, made absolute. Empty if the whole folder is selected. */
  readonly requestedPaths: readonly string[];
  /** The folder that `selection` was listed for. */
  readonly listedFolder: string;
  readonly selection: FileSelection;
  /** The nearest project comes first, so that it reports a rule that several projects have. */
  readonly projectRoots: readonly string[];
}

interface ScopedProject {
  readonly root: string;
  readonly rules: ProjectRules;
  /** The selected paths, relative to the project. Empty if they are all outside of it. */
  readonly paths: readonly string[];
  /** Makes a path in the project relative to the scope's folder. */
  readonly rebase: (file: string) => string;
}

/** Lists the files, and returns the folder that they were listed for and the projects around `root` that see them. */
async function selectFiles(root: string, { home, paths = [], ...options }: ScopeOptions) {
  const outerProjects = listEnclosingProjects(root, home).filter(
    (project) => project !== root && hasRuleFiles(project),
  );
  const hasPathOutsideRoot = !paths.every(isInsideFolder);
  const repository = findRepositoryRoot(root);

  if (repository === undefined && !hasPathOutsideRoot) {
    // Walking an outer project could take long, and its other files don't matter without Git.
    const { files, ...selection } = await listSelection(root, options);
    const topFolder = outerProjects.at(-1) ?? root;
    const rebasedFiles = files.map((file) => ({
      ...file,
      path: path.posix.join(toRelativePath(topFolder, root), file.path),
    }));
    return { outerProjects, listedFolder: root, selection: { ...selection, topFolder, files: rebasedFiles } };
  }

  // The folder is listed by itself if no outer project has rules, or if Git ignores it.
  const isStandalone =
    !hasPathOutsideRoot &&
    (outerProjects.length === 0 ||
      (await isFolderIgnored(repository ?? root, toRelativePath(repository ?? root, root))));
  // Otherwise, list the whole workspace, because an untracked file anywhere in an outer project can meet its
  // `requireChange`.
  const listedFolder = isStandalone ? root : (findWorkspaceRoot(root, home) ?? root);
  return {
    outerProjects: isStandalone ? [] : outerProjects,
    listedFolder,
    selection: await listSelection(listedFolder, options),
  };
}

/**
 * Lists the folders of the projects whose rules aren't checked out. Each ends with a slash, or is empty for the root.
 */
async function listOmittedProjects(repository: string): Promise<string[]> {
  const files = await listOmittedFiles(repository, [`:(glob)**/${RULES_DIR}/**`, `:(glob)**/${RULES_CONFIG_FILE}`]);
  return files.map((file) => file.slice(0, file.lastIndexOf(RULES_DIR)));
}

/**
 * Returns the committed rules if a sparse checkout leaves out the project's rules, and undefined if it doesn't.
 * @param root the project's real path
 * @throws HubError `config` if only some of the rules are checked out, or if Git hasn't downloaded the others
 */
async function loadOmittedRules(root: string, checkedOutRules: ProjectRules): Promise<ProjectRules | undefined> {
  const repository = findRepositoryRoot(root);
  if (repository === undefined) return undefined;
  const folder = toRelativePath(repository, root);
  const pathspecs = listRulePaths(checkedOutRules).map((file) => `:(literal)${path.posix.join(folder, file)}`);
  const [omittedFile] = await listOmittedFiles(repository, pathspecs);
  if (omittedFile === undefined) return undefined;

  const sparseCheckoutError = createSparseError(omittedFile, "its rules can't be checked");
  if (hasRuleFiles(root)) throw sparseCheckoutError;
  return loadCommittedRules({ repository, commit: 'HEAD', folder }).catch(async (error: unknown) => {
    throw (await isPartialClone(repository)) ? sparseCheckoutError : error;
  });
}

/**
 * Finds the projects that contain a selected file. That includes a project whose rules are deleted or not checked out.
 */
async function findChangedProjects(selection: FileSelection, targetPaths: readonly string[]): Promise<string[]> {
  const { topFolder, repository, files } = selection;
  const isSelected = createPathFilter(targetPaths.map((targetPath) => toRelativePath(topFolder, targetPath)));
  const paths = files
    .flatMap((file) => [file, ...file.previousVersions].map((version) => version.path))
    .filter(isSelected);

  // The project folder of each deleted or moved rule file: "pay/.context/rules/a.md" -> "pay/".
  const emptiedFolders = files
    .filter(({ status }) => status !== 'edited')
    .flatMap(({ previousVersions }) => previousVersions)
    .map(({ path: file }) => /^((?:.+\/)?)\.context\/(?:rules|followed)\b/.exec(file)?.[1])
    .filter((folder) => folder !== undefined);
  const omittedFolders = repository === undefined ? [] : await listOmittedProjects(repository);
  const foldersWithoutRules = [...new Set([...emptiedFolders, ...omittedFolders])]
    .filter((folder) => paths.some((file) => file.startsWith(folder)))
    .map((folder) => path.resolve(topFolder, folder));

  return [...findProjectsOfFiles(topFolder, paths), ...foldersWithoutRules.filter((folder) => fs.existsSync(folder))];
}

/** Makes the selected paths relative to a project. A path that contains the project selects all of it. */
function toProjectPaths(project: string, targetPaths: readonly string[]): string[] {
  const relativePaths: string[] = [];
  for (const targetPath of targetPaths) {
    const containsProject = isInsideFolder(toRelativePath(targetPath, project));
    const relativePath = toRelativePath(project, targetPath);
    if (containsProject) relativePaths.push('');
    else if (isInsideFolder(relativePath)) relativePaths.push(relativePath);
  }
  return relativePaths;
}

const listTargetPaths = ({
  root,
  requestedPaths,
}: Pick<RepositoryScope, 'root' | 'requestedPaths'>): readonly string[] =>
  requestedPaths.length === 0 ? [root] : requestedPaths;

/**
 * @param folder a project, or the root of a repository
 * @throws HubError if Git can't determine what changed
 */
export async function resolveRepositoryScope(folder: string, options: ScopeOptions): Promise<RepositoryScope> {
  const root = fs.realpathSync.native(folder);
  const requestedPaths = (options.paths ?? []).map((file) => path.join(root, file));
  const { outerProjects, listedFolder, selection } = await selectFiles(root, options);
  const changedProjects = await findChangedProjects(selection, listTargetPaths({ root, requestedPaths }));
  const projectRoots = [...new Set([root, ...outerProjects, ...changedProjects])].sort(
    (a, b) => b.length - a.length || (a < b ? -1 : 1),
  );
  return { root, requestedPaths, listedFolder, selection, projectRoots };
}

/** Loads the rules of the folder itself and of each project with a selected path, one project at a time. */
export async function* loadScopedProjects(
  scope: RepositoryScope,
  { loadRules = loadProjectRules }: ScopeOptions,
): AsyncGenerator<ScopedProject> {
  for (const root of scope.projectRoots) {
    const paths = toProjectPaths(root, listTargetPaths(scope));
    if (paths.length === 0 && root !== scope.root) continue;
    const checkedOutRules = await loadRules(root);
    const rules = (await loadOmittedRules(root, checkedOutRules)) ?? checkedOutRules;
    const rebase = (file: string): string =>
      root === scope.root ? file : toRelativePath(scope.root, path.join(root, file));
    yield { root, rules, paths, rebase };
  }
}

/** Lists the problems in a project's rule files, including the failed examples of the named rules. */
export const listRuleProblems = (rules: ProjectRules, ruleNames?: readonly string[]): RuleProblem[] => [
  // The index is out of date whenever a rule is being written, and says nothing about that rule.
  ...rules.problems.filter(({ kind }) => kind !== 'index' || ruleNames === undefined),
  ...listSkippedFileProblems(rules.skippedFiles),
  ...rules.localRules.filter((rule) => isNamedRule(rule, ruleNames)).flatMap(findWrongExamples),
];

export async function listUnreachablePaths({
  root,
  requestedPaths,
  listedFolder,
}: RepositoryScope): Promise<RuleProblem[]> {
  const paths = requestedPaths.map((file) => toRelativePath(listedFolder, file));
  return (await findUnreachablePaths(listedFolder, paths)).map((problem) => ({
    ...problem,
    file: toRelativePath(root, path.join(listedFolder, problem.file)),
  }));
}

export function countSelectedFiles(scope: RepositoryScope): number {
  const { topFolder, files, isWholeFiles } = scope.selection;
  const isSelected = createPathFilter(
    listTargetPaths(scope).map((targetPath) => toRelativePath(topFolder, targetPath)),
  );
  // A deleted file or a link has no text to check, but it is a change.
  return files.filter((file) => (file.hasContent || !isWholeFiles) && isSelected(file.path)).length;
}
