/** Writes the fixes for the violations that a check found. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { findRepositoryRoot } from '../../machine/git/repository';
import type { FileViolation } from '../../rules/evaluate-change';
import type { Rule } from '../../rules/formats/model';
import { readGitStates } from './file-git-state';
import { type FixProject, type FixRequest, planFixes } from './plan-fixes';
import { loadScopedProjects, resolveRepositoryScope, type ScopeOptions } from './repository-scope';
import { isInsideFolder } from './rule-projects';

/** The options of the check that found the violations. */
export interface FixOptions extends ScopeOptions {
  /** Whether the same command applies a rule's fix. */
  readonly isSelected: (rule: Rule) => boolean;
}

export interface FixResult {
  readonly fixedViolations: readonly FileViolation[];
  /** The files that were left as they are although they have a fix. */
  readonly unfixedFiles: readonly { readonly file: string; readonly reason: string }[];
}

/** Whether a file, or any folder above it, is a symbolic link. */
const isBehindLink = (file: string): boolean =>
  path.dirname(file) !== file && (fs.lstatSync(file).isSymbolicLink() || isBehindLink(path.dirname(file)));

async function fixFile(request: Omit<FixRequest<FileViolation>, 'content'>): Promise<readonly FileViolation[]> {
  const { file } = request;
  const [stats, content] = withFileErrors('read', file, () => [fs.lstatSync(file), fs.readFileSync(file)] as const);
  // Replacing the file would split the link, and writing in place would change a file that may be outside the project.
  if (stats.nlink > 1) throw new HubError('cannot_create', 'It has another hard link.');
  const { bytes, fixedViolations } = await planFixes({ ...request, content });
  await writeFileAtomic(file, bytes, { expected: { stats } });
  return fixedViolations;
}

/**
 * Fixes each file completely or not at all.
 * @param violations violations that have a fix, with paths relative to `folder`
 */
export async function fixFiles(
  folder: string,
  violations: readonly FileViolation[],
  options: FixOptions,
): Promise<FixResult> {
  if (violations.length === 0) return { fixedViolations: [], unfixedFiles: [] };
  const scope = await resolveRepositoryScope(folder, options);
  const allProjects: FixProject[] = [];
  for await (const project of loadScopedProjects(scope, options)) allProjects.push(project);

  const fixedViolations: (readonly FileViolation[])[] = [];
  const unfixedFiles: FixResult['unfixedFiles'][number][] = [];
  const skipFile = (file: string, reason: string): void =>
    void unfixedFiles.push({ file: toRelativePath(scope.root, file), reason });

  const violationsByFile = Map.groupBy(violations, ({ file }) => path.join(scope.root, file));
  const files = [...violationsByFile.keys()].filter((file) => {
    const isLinked = fs.existsSync(file) && isBehindLink(file);
    if (isLinked) skipFile(file, 'Its path leads through a symbolic link.');
    return !isLinked;
  });
  // A project that isn't in Git can contain several repositories.
  for (const [repository, repositoryFiles] of Map.groupBy(files, (file) => findRepositoryRoot(path.dirname(file)))) {
    if (scope.selection.repository !== undefined && repository !== scope.selection.repository) {
      for (const file of repositoryFiles) skipFile(file, 'It belongs to another repository.');
      continue;
    }

    const getGitState = await readGitStates(repository, repositoryFiles, options.base);
    for (const file of repositoryFiles) {
      try {
        fixedViolations.push(
          await fixFile({
            file,
            violations: violationsByFile.get(file) ?? [],
            isSelected: options.isSelected,
            projects: allProjects.filter(({ root }) => isInsideFolder(toRelativePath(root, file))),
            git: getGitState(file),
          }),
        );
      } catch (error) {
        if (!(error instanceof HubError)) throw error;
        skipFile(file, error.message);
      }
    }
  }
  return { fixedViolations: fixedViolations.flat(), unfixedFiles };
}
