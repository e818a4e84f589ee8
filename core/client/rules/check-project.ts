/** Checks a project's files against its rules. */
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { withFileErrors } from '../../machine/files/file-errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { MAIN_INSTRUCTION_FILE } from '../../rules/agent-block';
import { checkText, type RuleIgnore, type RuleViolation } from '../../rules/check';
import { MAX_CHECKED_FILE_BYTES, MAX_VIOLATIONS } from '../../rules/limits';
import { hasChecks, hasPatterns, type Rule, type RuleProblem } from '../../rules/model';
import { getRulesForPath } from '../../rules/rule-set';
import { findRepositoryRoot } from '../project/project-directory';
import { decodeCheckedContent, isGeneratedFile, isLfsPointer, resolveInstructionFile } from './checked-files';
import {
  type ChangedFile,
  type ChangeSelection,
  type FileContent,
  isFolderIgnored,
  listChangedFiles,
  listRepositoryFiles,
  readFilterNames,
  readGitBlobs,
} from './git-changes';
import type { ProjectRules } from './load-rules';
import { listFilesWithoutGit, readWorkingTreeFile } from './working-tree';

export interface ProjectCheckOptions extends ChangeSelection {
  /** Check whole files instead of changes. */
  readonly all?: boolean | undefined;
  /** Limits the check to these files and folders, relative to the project. */
  readonly paths?: readonly string[] | undefined;
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
}

export interface ProjectCheck {
  /** Whether whole files were checked. True if `all` is set or the project isn't in a Git repository. */
  readonly isWholeFiles: boolean;
  /** The number of selected files, whether or not a rule applies to them. */
  readonly selectedFiles: number;
  /** The number of text files that were checked against at least one pattern. */
  readonly checkedFiles: number;
  /** New violations and new ignore comments, ordered by file and line. Paths are relative to the project. */
  readonly violations: readonly (RuleViolation & { readonly file: string })[];
  readonly ignores: readonly (RuleIgnore & { readonly file: string })[];
  /** Files that couldn't be checked. */
  readonly problems: readonly RuleProblem[];
  /**
   * The rules that apply to the selected files but have no patterns to check. Each rule is mapped to the first file
   * that it applies to.
   */
  readonly uncheckedRules: ReadonlyMap<Rule, string>;
}

/**
 * Selects the files to check, with paths relative to the project. `repository` is undefined if the project isn't in a
 * Git repository.
 */
async function selectFiles(root: string, options: ProjectCheckOptions) {
  const repository = findRepositoryRoot(root);
  const folder = toRelativePath(repository ?? root, root);
  const toWholeFile = (file: string): ChangedFile => ({ path: file, previousBlobs: [] });
  if (repository === undefined || (await isFolderIgnored(repository, folder))) {
    if (options.base === undefined && options.staged !== true)
      return { files: listFilesWithoutGit(root).map(toWholeFile) };
    throw new HubError('config', "Git doesn't track this project, so --base and --staged have nothing to compare.");
  }
  const files =
    options.all === true
      ? (await listRepositoryFiles(repository, folder, 'all')).map(toWholeFile)
      : await listChangedFiles(repository, folder, options);
  const prefix = folder === '' ? '' : `${folder.normalize('NFC')}/`;
  const inProject = files.filter((file) => file.path.normalize('NFC').startsWith(prefix));
  const depth = prefix.split('/').length - 1;
  return {
    repository,
    files: inProject.map((file) => ({ ...file, path: file.path.split('/').slice(depth).join('/') })),
  };
}

/** Returns a function that tests whether a file matches one of the given paths or is inside one of them. */
function createPathFilter(paths: readonly string[]): (file: string) => boolean {
  const selected = new Set(paths.map((file) => file.normalize('NFC')));
  if (selected.size === 0 || selected.has('')) return () => true;
  const isSelected = (file: string): boolean =>
    file !== '.' && (selected.has(file) || isSelected(path.posix.dirname(file)));
  return (file) => isSelected(file.normalize('NFC'));
}

/** Lists the files in the given project folders, excluding files that Git ignores. */
export async function listProjectFiles(root: string, folders: readonly string[]): Promise<string[]> {
  const { files } = await selectFiles(fs.realpathSync.native(root), { all: true });
  return files.map((file) => file.path).filter(createPathFilter(folders));
}

function collectParentFolders(files: Iterable<string>): Set<string> {
  const folders = new Set<string>();
  for (const file of files) {
    for (let folder = path.posix.dirname(file); !folders.has(folder); folder = path.posix.dirname(folder))
      folders.add(folder);
  }
  return folders;
}

/** Reports requested paths that can't be checked because they are ignored or belong to another repository. */
async function findUnreachablePaths(root: string, paths: readonly string[]): Promise<RuleProblem[]> {
  const existing = [...new Set(paths)].filter((file) => {
    const absolute = path.join(root, file);
    // There is nothing to check in a deleted file or a symbolic link.
    const isReal = fs.existsSync(absolute) && fs.realpathSync.native(absolute) === absolute;
    return isReal && file !== '' && file.split('/')[0] !== '..';
  });
  if (existing.length === 0) return [];
  const listed = await listProjectFiles(root, existing);
  const files = new Set(listed.map((file) => file.normalize('NFC')));
  const folders = collectParentFolders(files);
  const isReachable = (file: string): boolean => {
    const [absolute, name] = [path.join(root, file), file.normalize('NFC')];
    if (!fs.statSync(absolute).isDirectory()) return files.has(name);
    // Git lists a submodule as if it were a file.
    if (files.has(name)) return false;
    return folders.has(name) || withFileErrors('read', absolute, () => fs.readdirSync(absolute)).length === 0;
  };
  const message = 'Not checked. The path is ignored, or belongs to a submodule or another repository.';
  return existing.filter((file) => !isReachable(file)).map((file) => ({ file, line: 1, severity: 'error', message }));
}

/**
 * Selects the new findings. Each affected line is copied once, because a string slice would keep the whole file's text
 * in memory.
 */
function selectNewFindings<T extends RuleViolation | RuleIgnore>(findings: readonly T[], file: string) {
  const lines: string[] = [];
  return findings
    .filter(({ isNew }) => isNew)
    .map((finding) => ({
      ...finding,
      file,
      lineText: finding.lineText && (lines[finding.line] ??= Buffer.from(finding.lineText).toString()),
    }));
}

/**
 * Checks the project against its rules. Unreadable files are reported as problems in the result.
 * @throws HubError if Git can't determine what changed
 */
export async function checkProject(
  projectRoot: string,
  { set, isRuleFile }: Pick<ProjectRules, 'set' | 'isRuleFile'>,
  options: ProjectCheckOptions = {},
): Promise<ProjectCheck> {
  const root = fs.realpathSync.native(projectRoot);
  const { repository, files } = await selectFiles(root, options);
  const isSelected = createPathFilter(options.paths ?? []);
  const uncheckedRules = new Map<Rule, string>();
  const selected = files.filter((file) => isSelected(file.path));
  const targets = selected
    .filter((file) => !isRuleFile(file.path) && !isGeneratedFile(file.path))
    .sort((a, b) => (a.path < b.path ? -1 : 1))
    .flatMap((file, index, all) => {
      options.onProgress?.(index, 4 * all.length);
      const rules = getRulesForPath(set, file.path);
      for (const rule of rules) if (!hasChecks(rule) && !uncheckedRules.has(rule)) uncheckedRules.set(rule, file.path);
      return rules.some(hasPatterns) ? [{ ...file, rules }] : [];
    });

  const toRepositoryPath = (file: ChangedFile): string =>
    toRelativePath(repository ?? root, path.join(root, file.path));
  const filters = repository === undefined ? [] : await readFilterNames(repository, targets.map(toRepositoryPath));
  const blobIds = targets.flatMap(({ blob, previousBlobs }) => [
    ...(blob === undefined ? [] : [blob]),
    ...previousBlobs,
  ]);
  // The Git process isn't started until the first blob is needed.
  const blobs = readGitBlobs(repository ?? root, blobIds, MAX_CHECKED_FILE_BYTES);
  const readNextBlob = async (): Promise<FileContent> => {
    const next = await blobs.next();
    if (next.done === true) throw new HubError('io_failed', 'Git stopped before it had sent all files.');
    return next.value;
  };
  const violations: ProjectCheck['violations'][number][] = [];
  const ignores: ProjectCheck['ignores'][number][] = [];
  const problems = await findUnreachablePaths(root, options.paths ?? []);
  let checkedFiles = 0;
  // If AGENTS.md is a symbolic link, its target contains the generated block.
  const linkedInstructions = resolveInstructionFile(root);
  try {
    for (const [index, { path: file, blob, previousBlobs, rules }] of targets.entries()) {
      if (violations.length >= MAX_VIOLATIONS) {
        const message = `Stopped after ${violations.length} violations. This file and later ones were not checked.`;
        problems.push({ file, line: 1, severity: 'error', message });
        break;
      }
      // Glob matching counts as the first 25% of the reported progress.
      options.onProgress?.(targets.length + 3 * index, 4 * targets.length);
      const staged = blob === undefined ? undefined : await readNextBlob();
      const previousContents: FileContent[] = [];
      while (previousContents.length < previousBlobs.length) previousContents.push(await readNextBlob());
      const filter = filters[index];
      // Git stores the filter's output, such as encrypted text, and we never run a filter to convert it back.
      if (filter !== undefined && filter !== 'lfs' && (staged !== undefined || previousContents.length > 0)) {
        const message = `Not checked. Git stores this file through the "${filter}" filter. Check it with --all.`;
        problems.push({ file, line: 1, severity: 'warning', message });
        continue;
      }
      try {
        const text = decodeCheckedContent(staged ?? readWorkingTreeFile(root, file, MAX_CHECKED_FILE_BYTES));
        if (text === undefined) continue;
        const previous = previousContents.flatMap((content) => decodeCheckedContent(content) ?? []);
        // Git doesn't have the previous content of an LFS file, so every line would look new.
        if (filter === 'lfs' && [text, ...previous].some(isLfsPointer)) continue;
        const found = checkText(
          set,
          { path: file === linkedInstructions ? MAIN_INSTRUCTION_FILE : file, text, previous },
          rules,
        );
        checkedFiles++;
        for (const violation of selectNewFindings(found.violations, file)) violations.push(violation);
        for (const ignore of selectNewFindings(found.ignores, file)) ignores.push(ignore);
      } catch (error) {
        if (!(error instanceof HubError)) throw error;
        problems.push({ file, line: 1, severity: 'error', message: `Not checked. ${error.message}` });
      }
    }
  } finally {
    await blobs.return();
  }
  const isWholeFiles = options.all === true || repository === undefined;
  return { isWholeFiles, selectedFiles: selected.length, checkedFiles, violations, ignores, problems, uncheckedRules };
}
