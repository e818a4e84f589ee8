/** Reads what the rules about changes and commits need from Git. Paths are relative to the repository. */
import { HubError, onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { normalizeNewlines } from '../../rules/base/decode';
import type { BranchCommit } from '../../rules/evaluate-change';
import { PLAIN_LOG } from '../../git/query';
import { readGit, readGitLines, splitNul, tryGit } from '../../git/stream';
import { isPartialClone } from '../../git/baselines';
import { type FileSelection, listSelection, type SelectionOptions } from './project-changes';
import { findCheckBase } from '../../git/default-branch';

export interface LoggedCommit extends BranchCommit {
  readonly parents: readonly string[];
  /** In seconds since the epoch. Amending or rebasing a commit keeps this time. */
  readonly authorTimeSeconds: number;
}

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

const LOG_FIELDS = ['%H', '%P', '%at', '%an', '%ae', '%B'];

/** Reads commits with their files, oldest first. @param revisions arguments for `git log` */
export async function readCommitLog(repository: string, revisions: readonly string[]): Promise<LoggedCommit[]> {
  const formatOptions = [
    '-z',
    `--format=%x00${LOG_FIELDS.join('%x00')}`,
    '--encoding=UTF-8',
    '--reverse',
    '--topo-order',
  ];
  const fileOptions = ['--name-only', '--no-renames', '--root'];
  const fields = splitNul(
    await readGit(repository, [...PLAIN_LOG, ...formatOptions, ...fileOptions, ...revisions, '--']),
  );
  const commits: LoggedCommit[] = [];
  // Each record is an empty field, the fields of the format, and the files.
  for (let start = 1; start < fields.length;) {
    const nextRecordStart = fields.indexOf('', start + LOG_FIELDS.length);
    const end = nextRecordStart === -1 ? fields.length : nextRecordStart;
    const [id = '', parentIds = '', authorTimeText, authorName = '', authorEmail = '', body = '', ...paths] =
      fields.slice(start, end);
    const parents = parentIds === '' ? [] : parentIds.split(' ');
    commits.push({
      id,
      parents,
      isMerge: parents.length > 1,
      authorTimeSeconds: Number(authorTimeText),
      authorName,
      authorEmail,
      message: normalizeNewlines(body).trimEnd(),
      files: paths.map((file, index) => (index === 0 ? file.replace(/^\n/, '') : file)),
    });
    start = end + 1;
  }
  return commits;
}

/** The refs under which code hosts keep the merges that they make for a pull request or a merge queue. */
const TEST_MERGE_REF = /\/(?:pull|pull-requests|merge-requests)\/\d+\/(?:merge|train)$|\/gh-readonly-queue\//;

/** A person's merge is the tip of a branch, and the merge that a code host makes to test a pull request isn't. */
async function isHeadOnBranch(repository: string): Promise<boolean> {
  // In such a pipeline, GitLab checks out the branch's tip without fetching its name.
  if (process.env['CI_MERGE_REQUEST_EVENT_TYPE'] === 'detached') return true;
  const args = ['for-each-ref', '--points-at=HEAD', '--format=%(refname)', 'refs/heads', 'refs/remotes'];
  const refs = await readGitLines(repository, args);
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
    const mergeBase = await tryGit(topFolder, ['merge-base', baseRef, ...baselines]);
    if (mergeBase === undefined) return undefined;
    const branchSelection = await listSelection(root, { base: mergeBase, staged, baselines: [mergeBase] });
    return { selection: branchSelection, commits: await readCommitsSince(topFolder, branchSelection.baselines) };
  });
  return { readCommits, readBranch };
}
