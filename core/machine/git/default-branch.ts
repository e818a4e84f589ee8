/** Finds a repository's main remote and default branch, without using the network. */

import fs from 'node:fs';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { askAfresh, rememberAnswers } from './answers';
import { listFetchRefspecs, readGitSettings, readRemotes } from './config';
import { findGitFailure } from './git-failure';
import { isOtherProject, readBranchSetting, readSavedBranchSetting } from './project-settings';
import { PLAIN_LOG } from './query';
import { type BranchFacts, type BranchRef, readBranchFiles, readHeadFile } from './ref-files';
import { isWorkingCopyUrl, normalizeRemoteUrl, parseRemoteUrl } from './remote-url';
import { findGitCommonDir, findGitDir, findRepositoryRoot } from './repository';
import { findSnapshot } from './snapshot';
import { readGitLines, tryGit } from './stream';

const USUAL_REMOTES = ['origin', 'upstream'];
const USUAL_BRANCHES = ['main', 'master', 'trunk', 'develop'];
const LOCAL_PREFIX = 'refs/heads/';

/** The branch that work is merged into, for both checks and drafts. */
export interface DefaultBranch {
  /** The full name of the remote's copy of the branch, or of the local branch if there is no such copy. */
  readonly ref: string;
  readonly name: string;
  /** Undefined for a local branch. */
  readonly remoteUrl?: string;
  /** Whether the remote is someone's working copy, whose branches may have commits that the team never got. */
  readonly isInWorkingCopy: boolean;
  /** Whether the remote's `HEAD` names it. Otherwise, it was chosen by its name or by the setting. */
  readonly isRemoteHead?: boolean;
  /** In a clone with an upstream, the default branch of the remote that doesn't decide. */
  readonly otherRef?: string;
}

const chooseMainRemote = (remotes: readonly string[]): string | undefined =>
  USUAL_REMOTES.find((name) => remotes.includes(name)) ?? remotes[0];

/** Finds the remote that was cloned. In a fork, the default branch is on another one. */
export async function findMainRemote(cwd: string, askGit: AskGit = askAfresh): Promise<string | undefined> {
  const remotes = await readRemotes(cwd, askGit);
  return chooseMainRemote([...remotes.keys()]);
}

/**
 * Lists the main remote's addresses, starting with the one that teammates know. `url.<base>.insteadOf` can expand an
 * abbreviation such as `gh:acme/shop`, but it can also replace a complete address with that of one user's mirror.
 */
export async function listMainRemoteUrls(cwd: string, askGit: AskGit = askAfresh): Promise<readonly string[]> {
  const remotes = await readRemotes(cwd, askGit);
  const url = remotes.get(chooseMainRemote([...remotes.keys()]) ?? '');
  if (url === undefined) return [];
  const isComplete = parseRemoteUrl(url.written)?.hostname.includes('.') === true;
  return isComplete ? [url.written, url.effective] : [url.effective];
}

/** Finds the main remote, if the clone fetches only some of its branches. */
export async function findPartlyFetchedRemote(cwd: string, askGit: AskGit): Promise<string | undefined> {
  const remote = await findMainRemote(cwd, askGit);
  const refspecs = remote === undefined ? [] : await listFetchRefspecs(cwd, remote, askGit);
  const fetchesAll =
    refspecs.length === 0 || refspecs.some((refspec) => refspec.includes('refs/heads/*') || refspec.includes('refs/*'));
  return fetchesAll ? undefined : remote;
}

export const readMainRemoteUrl = async (cwd: string, askGit?: AskGit): Promise<string | undefined> =>
  (await listMainRemoteUrls(cwd, askGit))[0];

/**
 * Finds the branch that work is merged into. In a fork, `upstream` decides. `defaultBranch` in `.context/project.yml`
 * overrides the remote's choice of branch.
 * @param cwd the project's folder, or the repository's root
 * @returns undefined if the repository doesn't show which branch is the default, as in a single-branch clone
 */
export async function findDefaultBranch(cwd: string, askOthers?: AskGit): Promise<DefaultBranch | undefined> {
  const askGit = rememberAnswers(askOthers);
  const [facts, settingName] = await Promise.all([readBranchFacts(cwd, askGit), readBranchSetting(cwd, askGit)]);
  const branch = await chooseBranch(cwd, facts, settingName, askGit);
  if (branch === undefined || settingName !== undefined || !isGuess(branch, facts)) return branch;
  // A clone of just the default branch has the remote's HEAD. In a clone of just `develop`, that name proves nothing.
  return (await findPartlyFetchedRemote(cwd, askGit)) === undefined ? branch : undefined;
}

/** Whether a branch was chosen only for lack of a better one, in a repository that has a remote. */
function isGuess({ name, remoteUrl, isRemoteHead = false }: DefaultBranch, { remoteUrls }: BranchFacts): boolean {
  if (remoteUrl === undefined) return remoteUrls.size > 0;
  return !isRemoteHead && name !== 'main' && name !== 'master';
}

/** Like {@link findDefaultBranch}, but ignores `defaultBranch`, as a code host does. */
export const findHostDefaultBranch = async (cwd: string): Promise<DefaultBranch | undefined> =>
  chooseBranch(cwd, await readBranchFacts(cwd, rememberAnswers()), undefined);

async function readBranchFacts(cwd: string, askGit: AskGit): Promise<BranchFacts> {
  const [snapshot, settings] = await Promise.all([findSnapshot(cwd, askGit), askGit(readGitSettings, cwd)]);
  const refs = new Map<string, BranchRef>();
  for (const [ref, target] of snapshot?.branches ?? []) {
    const name = ref.startsWith(LOCAL_PREFIX) ? ref.slice(LOCAL_PREFIX.length) : '';
    refs.set(ref, { target, trackedRemote: settings.get(`branch.${name}.remote`)?.at(-1) ?? '' });
  }

  const remoteUrls = new Map<string, string>();
  for (const [remote, { effective }] of await readRemotes(cwd, askGit)) remoteUrls.set(remote, effective);
  return { refs, remoteUrls, initialName: settings.get('init.defaultbranch')?.at(-1) };
}

/** Lists the branch names that the setting may mean. `origin/main` may also mean `main`. */
function listSettingNames(settingName: string, remotes: readonly string[]): string[] {
  const prefixes = remotes.map((remote) => `${remote}/`).filter((prefix) => settingName.startsWith(prefix));
  return [settingName, ...prefixes.map((prefix) => settingName.slice(prefix.length))];
}

/**
 * Chooses the default branch from the first of these that has one:
 *
 * 1. `upstream`, or the remote that the local default branch tracks, unless that is another project's repository.
 * 2. The remote that was cloned.
 * 3. The local branches.
 *
 * In each, the setting wins. Otherwise, the remote's `HEAD` and the usual names are tried.
 */
async function chooseBranch(
  cwd: string,
  { refs, remoteUrls, initialName }: BranchFacts,
  settingName: string | undefined,
  askGit: AskGit = askAfresh,
): Promise<DefaultBranch | undefined> {
  const settingNames = settingName === undefined ? undefined : listSettingNames(settingName, [...remoteUrls.keys()]);
  const findAmong = (prefix: string, candidates: readonly string[]): DefaultBranch | undefined => {
    const ref = (settingNames ?? candidates)
      .map((name) => refs.get(prefix + name)?.target)
      .find((target) => target?.startsWith(prefix));
    return ref === undefined ? undefined : { ref, name: ref.slice(prefix.length), isInWorkingCopy: false };
  };

  const names = initialName === undefined ? USUAL_BRANCHES : [initialName, ...USUAL_BRANCHES];
  if (remoteUrls.size === 0) {
    const allNames = [...refs.keys()].map((ref) => ref.slice(LOCAL_PREFIX.length));
    return findAmong(LOCAL_PREFIX, allNames.length === 1 ? allNames : names);
  }

  const findOnRemote = (remote: string | undefined): DefaultBranch | undefined => {
    const remoteUrl = remoteUrls.get(remote ?? '');
    if (remoteUrl === undefined) return undefined;
    const isInWorkingCopy = isWorkingCopyUrl(remoteUrl, cwd);
    // A working copy's HEAD is whichever branch its owner had checked out.
    const branch = findAmong(`refs/remotes/${remote}/`, isInWorkingCopy ? [...names, 'HEAD'] : ['HEAD', ...names]);
    if (branch === undefined) return undefined;
    const isRemoteHead = refs.get(`refs/remotes/${remote}/HEAD`)?.target === branch.ref;
    return { ...branch, remoteUrl, isInWorkingCopy, isRemoteHead };
  };

  const local = findAmong(LOCAL_PREFIX, names);
  const cloned = findOnRemote(chooseMainRemote([...remoteUrls.keys()]));
  const upstream = findOnRemote('upstream') ?? findOnRemote(refs.get(local?.ref ?? '')?.trackedRemote);
  if (upstream === undefined || cloned === undefined || upstream.ref === cloned.ref) return cloned ?? upstream ?? local;

  const isUpstreamUnrelated = await askGit(isOtherProject, cwd, upstream.ref, cloned.ref);
  return isUpstreamUnrelated ? { ...cloned, otherRef: upstream.ref } : { ...upstream, otherRef: cloned.ref };
}

/**
 * Returns the ref that checks compare with: the default branch, or the other remote's copy if that is ahead of it. That
 * happens after "Sync fork", when `origin` has merged commits that a stale `upstream` lacks. Drafts don't use this ref,
 * because those commits can't be told from the fork's own.
 */
export async function findCheckBase(cwd: string): Promise<string | undefined> {
  const { ref, otherRef } = (await findDefaultBranch(cwd)) ?? {};
  if (ref === undefined || otherRef === undefined) return ref;
  const isOtherAhead = (await tryGit(cwd, ['merge-base', '--is-ancestor', ref, otherRef])) !== undefined;
  return isOtherAhead ? otherRef : ref;
}

/** @returns undefined for a detached commit, or if neither Git nor its files can tell */
export async function readCurrentBranch(cwd: string, askGit: AskGit = askAfresh): Promise<string | undefined> {
  const snapshot = await findSnapshot(cwd, askGit);
  if (snapshot === undefined) return (await readHeadFile(cwd))?.slice(LOCAL_PREFIX.length);
  // A branch without a commit has no ref, so only `symbolic-ref` knows its name.
  const isUnborn = snapshot.head === undefined;
  const ref = isUnborn ? await askGit(tryGit, cwd, ['symbolic-ref', '--quiet', 'HEAD']) : snapshot.headRef;
  return ref?.slice(LOCAL_PREFIX.length);
}

/** Whether the files in `.git` leave no doubt that the default branch is checked out. */
export async function isOnDefaultBranchByFiles(cwd: string): Promise<boolean> {
  const [facts, head, setting] = await Promise.all([
    readBranchFiles(cwd),
    readHeadFile(cwd),
    // Only Git can read the committed setting.
    readSavedBranchSetting(cwd),
  ]);
  if (facts === undefined || head === undefined) return false;
  const name = head.slice(LOCAL_PREFIX.length);
  // Before the first commit, there is no other branch to merge into.
  if (facts.refs.size === 0) return setting === undefined || setting === name;

  const branch = await chooseBranch(cwd, facts, setting);
  if (branch?.name !== name) return false;
  // Only Git can tell which of a fork's two remotes decides, so they must agree.
  return branch.otherRef === undefined || branch.otherRef.replace(/^refs\/remotes\/[^/]+\//, '') === name;
}

/** Whether the default branch is checked out. If Git can't run, the files in `.git` decide. */
export async function isOnDefaultBranch(cwd: string, askOthers?: AskGit): Promise<boolean> {
  const askGit = rememberAnswers(askOthers);
  const defaultBranch = await findDefaultBranch(cwd, askGit);
  if (defaultBranch !== undefined) return defaultBranch.name === (await readCurrentBranch(cwd, askGit));
  return (await findGitFailure(cwd, askGit)) !== undefined && isOnDefaultBranchByFiles(cwd);
}

/** Whether the checkout is behind the default branch, or is a single-branch clone of a different branch. */
export async function isBehindDefaultBranch(cwd: string, askOthers?: AskGit): Promise<boolean> {
  const askGit = rememberAnswers(askOthers);
  const defaultBranch = await findDefaultBranch(cwd, askGit);
  const headRef = (await findSnapshot(cwd, askGit))?.headRef;
  if (defaultBranch === undefined) return headRef !== undefined;
  if (defaultBranch.ref === headRef) return false;
  return (
    (await askGit(readGitLines, cwd, ['rev-list', '--max-count=1', `HEAD..${defaultBranch.ref}`, '--'])).length > 0
  );
}

/** Lists the branches that the last fetch brought from a remote, for the main worktree and for this one. */
export function listFetchedBranches(cwd: string, remoteUrl: string) {
  const repository = findRepositoryRoot(cwd);
  const gitDirs = new Set(repository === undefined ? [] : [findGitCommonDir(repository), findGitDir(repository)]);
  const files = [...gitDirs].map((dir) => path.join(dir, 'FETCH_HEAD')).filter((file) => fs.existsSync(file));
  return files.map((file) => {
    const names: string[] = [];
    for (const [, name = '', url = ''] of fs.readFileSync(file, 'utf8').matchAll(/\tbranch '(\S+)' of (.*)/g)) {
      // A fork has branches of the same names.
      if (normalizeRemoteUrl(url) === normalizeRemoteUrl(remoteUrl)) names.push(name);
    }
    return { names, timeMs: fs.statSync(file).mtimeMs };
  });
}

/**
 * Returns when this clone last saw the remote's copy of the branch, in epoch milliseconds. A local branch is always up
 * to date.
 */
export async function readLastFetchTime(cwd: string, { ref, name, remoteUrl }: DefaultBranch): Promise<number> {
  if (remoteUrl === undefined) return Date.now();
  const readSeconds = async (...args: string[]): Promise<number> => {
    const output = await tryGit(cwd, [...PLAIN_LOG, '-1', '--date=unix', ...args, '--']);
    // The output is a number of seconds or, from a reflog, `origin/main@{<seconds>}`.
    return Number(/(?:^|\{)(\d+)\}?$/.exec(output ?? '')?.[1] ?? 0);
  };

  // A clone is logged only for the remote's HEAD, and a fetch that brings nothing new isn't logged at all.
  const remoteHead = `${ref.slice(0, -name.length)}HEAD`;
  const fetches = listFetchedBranches(cwd, remoteUrl);
  const fetchTimes = fetches.filter(({ names }) => names.includes(name)).map(({ timeMs }) => timeMs);
  const logTimes = await Promise.all([
    readSeconds('--format=%ct', ref),
    ...[ref, remoteHead].map((loggedRef) => readSeconds('--walk-reflogs', '--format=%gd', loggedRef)),
  ]);
  return Math.min(Date.now(), Math.max(...fetchTimes, ...logTimes.map((seconds) => seconds * 1_000)));
}
