/** Reads what Git knows about the files that are about to be fixed. */

import { lazy } from '../../base/lazy';
import { toRelativePath } from '../../machine/files/relative-path';
import { type FileAttributes, readAttributes } from '../../machine/git/attributes';
import { listUnmergedFiles } from '../../machine/git/working-files';
import { createBranchHistory } from './branch-evidence';
import { listSelection } from './project-changes';

export interface FileGitState {
  readonly attributes: FileAttributes;
  readonly isUnmerged: boolean;
  /** Whether this branch adds the file. If so, it may be fixed even if a rule forbids editing it. */
  readonly isAddedByBranch: () => Promise<boolean>;
}

const NO_GIT_STATE: FileGitState = {
  attributes: {},
  isUnmerged: false,
  isAddedByBranch: () => Promise.resolve(false),
};

async function listAddedFiles(repository: string, base: string | undefined): Promise<Set<string>> {
  const selection = await listSelection(repository, { base });
  const branch = await createBranchHistory(repository, selection, { base }).readBranch();
  return new Set(
    (branch?.selection ?? selection).files.filter(({ status }) => status === 'added').map(({ path }) => path),
  );
}

/**
 * Returns a function that looks up any of the files.
 * @param files absolute paths
 * @param base where the branch starts, if not at the default branch
 * @throws HubError if Git fails
 */
export async function readGitStates(
  repository: string | undefined,
  files: readonly string[],
  base?: string,
): Promise<(file: string) => FileGitState> {
  if (repository === undefined) return () => NO_GIT_STATE;
  const [attributes, unmergedFiles] = await Promise.all([
    readAttributes(
      repository,
      files.map((file) => toRelativePath(repository, file)),
    ),
    listUnmergedFiles(repository),
  ]);
  const getAddedFiles = lazy(() => listAddedFiles(repository, base));
  return (file) => {
    const gitPath = toRelativePath(repository, file);
    return {
      attributes: attributes.get(gitPath) ?? {},
      isUnmerged: unmergedFiles.has(gitPath),
      isAddedByBranch: async () => (await getAddedFiles()).has(gitPath),
    };
  };
}
