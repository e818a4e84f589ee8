/**
 * Finds the commits that a change is compared with, and explains what is missing from an incomplete clone.
 *
 * Such a commit is a "baseline". There is usually one, but there are two during a merge, and none before the first
 * commit.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { shellCommand, shellQuote } from '../../base/shell-quote';
import { listFetchRefspecs } from './config';
import { findMainRemote } from './default-branch';
import { isShallowClone } from './process';
import { findGitDir } from './repository';
import { findMergeBase, resolveRevision } from './revisions';
import { readGit, readGitLines, tryGit } from './stream';

export interface ChangeSelection {
  /** Compare with the commit at which HEAD branched off this ref. Defaults to HEAD. */
  readonly base?: string | undefined;
  readonly staged?: boolean | undefined;
  /** Compare with these commits instead of HEAD. Content is new only if none of them has it. */
  readonly baselines?: readonly string[] | undefined;
  /** Read the files from this commit ID instead of the working tree. `baselines` defaults to the commit's parents. */
  readonly commit?: string | undefined;
}

const SHORT_ID_LENGTH = 12;
/** A name that is safe to show in a command for the user to copy. */
const PLAIN_REF = /^\w[\w./-]*$/;

const resolveCommit = (repository: string, ref: string): Promise<string | undefined> =>
  resolveRevision(repository, `${ref}^{commit}`);

/** Explains why Git doesn't know a name, unless fetching more history is all that's needed. */
async function adviseOnMissingBase(repository: string, base: string, isShallow: boolean): Promise<string | undefined> {
  if (!PLAIN_REF.test(base)) return undefined;

  const looksLikeCommitId = /^[\da-f]{4,}$/i.test(base);
  if (looksLikeCommitId) {
    const matches = await readGitLines(repository, ['rev-parse', `--disambiguate=${base}`]);
    return matches.length > 1 ? 'This short ID is ambiguous. Use more of its digits.' : undefined;
  }

  const remotes = await readGitLines(repository, ['remote']);
  const namedRemote = remotes.find((name) => base.startsWith(`${name}/`));
  const remote = namedRemote ?? (await findMainRemote(repository));
  if (remote === undefined || !PLAIN_REF.test(remote)) return undefined;

  const branch = namedRemote === undefined ? base : base.slice(remote.length + 1);
  const remoteAdvice = namedRemote === undefined ? ` Then use --base ${shellQuote(`${remote}/${branch}`)}.` : '';
  if ((await resolveCommit(repository, `refs/remotes/${remote}/${branch}`)) !== undefined) {
    return `There is no local branch with that name. Use --base ${shellQuote(`${remote}/${branch}`)}.`;
  }

  const refspecs = await listFetchRefspecs(repository, remote);
  const isSingleBranch = !refspecs.some((refspec) => refspec.includes('*'));
  if (!isSingleBranch && !isShallow) return undefined;

  // A CI system may fetch one commit by its ID, whatever the refspecs say.
  const cloneKind = isSingleBranch ? 'single-branch' : 'shallow';
  const fetchCommand = shellCommand`git fetch ${isShallow ? ['--unshallow'] : []} ${remote} ${`${branch}:refs/remotes/${remote}/${branch}`}`;
  return `This is a ${cloneKind} clone: run "${fetchCommand}", or set "fetch-depth: 0" in GitHub Actions.${remoteAdvice}`;
}

/** Explains why there is no commit to compare with: the base is unknown, or it shares no history with HEAD. */
async function createBaseError(repository: string, base: string, baseExists: boolean): Promise<HubError> {
  const isShallow = await isShallowRepository(repository);
  const fallbackAdvice = isShallow
    ? 'This is a shallow clone: run "git fetch --unshallow", or set "fetch-depth: 0" in GitHub Actions.'
    : 'Check the name, or run "git fetch".';
  if (baseExists)
    return new HubError('config', `"${base}" and HEAD have no commit in common.`, { advice: fallbackAdvice });
  const advice = (await adviseOnMissingBase(repository, base, isShallow)) ?? fallbackAdvice;
  return new HubError('config', `Can't find the commit or branch "${base}".`, { advice });
}

/** Returns the commits to compare with: none before the first commit, and both parents during a merge. */
export async function resolveBaselines(repository: string, selection: ChangeSelection): Promise<readonly string[]> {
  const { base, baselines, commit } = selection;
  if (commit !== undefined) return baselines ?? readGitLines(repository, ['rev-parse', `${commit}^@`]);
  if (base === '' || base?.startsWith('-') === true)
    throw new HubError('usage', `"${base}" is not a commit or branch.`);

  const resolveRef = (ref: string): Promise<string | undefined> => resolveCommit(repository, ref);
  const isMerging = fs.existsSync(path.join(findGitDir(repository), 'MERGE_HEAD'));
  const [head, mergeHead, baseCommit] = await Promise.all([
    resolveRef('HEAD'),
    isMerging ? resolveRef('MERGE_HEAD') : undefined,
    base && resolveRef(base),
  ]);
  const heads = [...(baselines ?? [head]), mergeHead].filter((id) => id !== undefined);
  if (base === undefined) return heads;

  const mergeBase = head && baseCommit && (await findMergeBase(repository, [baseCommit, ...heads]));
  if (mergeBase !== undefined) return [mergeBase];
  const error = await createBaseError(repository, base, baseCommit !== undefined);
  if (head === undefined) throw new HubError('config', 'This branch has no commits yet. Run the check without --base.');
  throw error;
}

/** Like `hasShallowHistory`, but without the time limit of a query, as a check has none. */
export const isShallowRepository = (repository: string): Promise<boolean> =>
  isShallowClone((args) => readGit(repository, args));

export async function isPartialClone(repository: string): Promise<boolean> {
  const pattern = String.raw`^(remote\..*\.promisor|extensions\.partialclone)$`;
  return (await tryGit(repository, ['config', '--get-regexp', pattern])) !== undefined;
}

/**
 * Returns an error handler for commands that read old versions of files. Git would download those on demand in a
 * partial clone, but ctx doesn't let it, because a download can run programs that the repository configures.
 */
export function explainPartialClone(repository: string, baselines: readonly string[]) {
  return async (error: unknown): Promise<never> => {
    const isMissingObject = error instanceof HubError && /promisor|transport|lazy|the object/.test(error.message);
    if (!isMissingObject || !(await isPartialClone(repository))) throw error;
    const commands = baselines.map((commit) => `"git diff --shortstat ${commit.slice(0, SHORT_ID_LENGTH)}"`);
    throw new HubError('config', "This is a partial clone, and Git hasn't downloaded the files to compare with.", {
      advice: `To download them, run ${commands.join(' and ')}. Or clone without --filter.`,
      cause: error,
    });
  };
}
