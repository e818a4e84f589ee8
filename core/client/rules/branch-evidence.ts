/**
 * Reads the current branch's commits and changed files from Git, for the checks that judge a change or a commit as a
 * whole, such as one that requires a changelog entry. A "baseline" is a commit that the change is compared with. Paths
 * are relative to the repository.
 */

import { HubError, onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { isPartialClone } from '../../machine/git/baselines';
import { type LoggedCommit, readCommitLog } from '../../machine/git/commit-log';
import { findCheckBase } from '../../machine/git/default-branch';
import { findMergeBase, listRefsAtHead } from '../../machine/git/revisions';
import { type FileSelection, listSelection, type SelectionOptions } from './project-changes';

interface Branch {
  readonly selection: FileSelection;
  readonly commits: readonly LoggedCommit[];
}

/** Each part is read once, when a rule first needs it, and can serve all projects in the repository. */
export interface BranchEvidence {
  /** The commits that are part of the checked change, oldest first. */
  readonly readCommits: () => Promise<readonly LoggedCommit[]>;
  /** The whole branch, or undefined if Git can't tell where it starts. */
  readonly readBranch: () => Promise<Branch | undefined>;
}

/** The refs under which code hosts keep their test merges, such as `refs/pull/12/merge` or a merge queue's branch. */
const TEST_MERGE_REF = /\/(?:pull|pull-requests|merge-requests)\/\d+\/(?:merge|train)$|\/gh-readonly-queue\//;

/**
 * Whether HEAD is the tip of a real branch. That tells a person's merge from the temporary one that a code host makes
 * to test a pull request.
 */
async function isHeadOnBranch(repository: string): Promise<boolean> {
  // In such a pipeline, GitLab checks out the branch's tip without fetching its name.
  if (process.env['CI_MERGE_REQUEST_EVENT_TYPE'] === 'detached') return true;
  const refs = await listRefsAtHead(repository);
  return refs.length > 0 && !refs.some((ref) => TEST_MERGE_REF.test(ref));
}

/** Reads the commits since the baselines, except for the merge that a code host creates to test a pull request. */
async function readCommitsSince(repository: string, baselines: readonly string[]): Promise<LoggedCommit[]> {
  const commits = await readCommitLog(repository, ['HEAD', ...baselines.map((commit) => `^${commit}`)]).catch(
    onHubError(async (cause) => {
      if (!(await isPartialClone(repository))) throw cause;
      const advice = `To download them, run "git log --name-only HEAD --not ${baselines.join(' ')}".`;
      const message = "This is a partial clone, and Git hasn't downloaded the file lists of this branch's commits.";
      throw new HubError('config', message, { advice, cause });
    }),
  );
  const tip = commits.at(-1);
  const isMergeIntoBase = tip?.isMerge === true && !commits.some(({ id }) => id === tip.parents[0]);
  return isMergeIntoBase && !(await isHeadOnBranch(repository)) ? commits.slice(0, -1) : commits;
}

/** @param root the folder that `selection` was listed for */
export function createBranchHistory(root: string, selection: FileSelection, options: SelectionOptions): BranchEvidence {
  const { topFolder, baselines } = selection;
  const { base, commit, staged } = options;
  const readCommits = lazy(async () => {
    if (commit !== undefined) return readCommitLog(topFolder, ['--max-count=1', commit]);
    return base === undefined && options.baselines === undefined ? [] : readCommitsSince(topFolder, baselines);
  });

  const readBranch = lazy(async (): Promise<Branch | undefined> => {
    // Before the first commit, the change is all there is.
    if (base !== undefined || commit !== undefined || baselines.length === 0)
      return { selection, commits: await readCommits() };

    const baseRef = await findCheckBase(root);
    if (baseRef === undefined) return undefined;
    // Work that was just committed on the default branch itself isn't merged yet, so start from before that work.
    const mergeBase = await findMergeBase(topFolder, [baseRef, ...baselines]);
    if (mergeBase === undefined) return undefined;
    const branchSelection = await listSelection(root, { base: mergeBase, staged, baselines: [mergeBase] });
    return { selection: branchSelection, commits: await readCommitsSince(topFolder, branchSelection.baselines) };
  });

  return { readCommits, readBranch };
}
