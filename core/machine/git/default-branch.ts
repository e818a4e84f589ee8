/** Finds a repository's main remote and default branch, without using the network. */

import fs from 'node:fs';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { askAfresh } from './answers';
import { listFetchRefspecs } from './config';
import { findGitFailure } from './git-failure';
import { isOtherProject, readBranchSetting, readSavedBranchSetting } from './project-settings';
import { PLAIN_LOG } from './query';
import { type BranchFacts, readBranchFiles, readHeadFile } from './ref-files';
import { isWorkingCopyUrl, normalizeRemoteUrl, parseRemoteUrl } from './remote-url';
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
  /** In a clone with an upstream, the default branch of the remote that doesn't decide. */
  readonly otherRef?: string;
}

const chooseMainRemote = (remotes: readonly string[]): string | undefined =>
  USUAL_REMOTES.find((name) => remotes.includes(name)) ?? remotes[0];

/** Finds the remote that was cloned. In a fork, the default branch is on another one. */
export async function findMainRemote(cwd: string, askGit: AskGit = askAfresh): Promise<string | undefined> {
  const remoteUrls = await askGit(readRemoteUrls, cwd);
  return chooseMainRemote([...remoteUrls.keys()]);
}

/**
 * Lists the main remote's addresses, starting with the one that teammates know. `url.<base>.insteadOf` can expand an
 * abbreviation such as `gh:acme/shop`, but it can also replace a complete address with that of one user's mirror.
 */
export async function listMainRemoteUrls(cwd: string, askGit: AskGit = askAfresh): Promise<readonly string[]> {
  const remote = await findMainRemote(cwd, askGit);
  return remote === undefined ? [] : askGit(listUrlsOfRemote, cwd, remote);
}

async function listUrlsOfRemote(cwd: string, remote: string): Promise<readonly string[]> {
  const [writtenUrls, rewritten] = await Promise.all([
    readGitLines(cwd, ['config', '--get-all', `remote.${remote}.url`]),
    readGitLines(cwd, ['remote', 'get-url', '--', remote]),
  ]);
  const [written = ''] = writtenUrls;
  return parseRemoteUrl(written)?.hostname.includes('.') === true ? [written, ...rewritten] : rewritten;
}

/** Finds the main remote, if the clone fetches only some of its branches. */
export async function findPartlyFetchedRemote(cwd: string, askGit: AskGit): Promise<string | undefined> {
  const remote = await findMainRemote(cwd, askGit);
  const refspecs = remote === undefined ? [] : await askGit(listFetchRefspecs, cwd, remote);
  const fetchesAll =
    refspecs.length === 0 || refspecs.some((refspec) => refspec.includes('refs/heads/*') || refspec.includes('refs/*'));
  return fetchesAll ? undefined : remote;
}

export const readMainRemoteUrl = async (cwd: string, askGit?: AskGit): Promise<string | undefined> =>
  (await listMainRemoteUrls(cwd, askGit))[0];

async function readRemoteUrls(cwd: string): Promise<ReadonlyMap<string, string>> {
  const lines = (await readGitLines(cwd, ['remote', '--verbose'])).filter((line) => !line.endsWith(' (push)'));
  return new Map(
    lines.map((line) => {
      const [name = '', url = ''] = line.split('\t');
      return [name, url.replace(/ \(fetch\).*/, '')];
    }),
  );
}

/** Maps each branch to the ref that it stands for, and to the remote that it tracks. */
async function readBranchRefs(cwd: string): Promise<BranchFacts['refs']> {
  const format = '--format=%(refname) %(symref) %(upstream:remotename)';
  const lines = await readGitLines(cwd, ['for-each-ref', format, 'refs/heads', 'refs/remotes']);
  return new Map(
    lines.map((line) => {
      const [ref = '', symref = '', trackedRemote = ''] = line.split(' ');
      return [ref, { target: symref || ref, trackedRemote }];
    }),
  );
}

/**
 * Finds the branch that work is merged into. In a fork, `upstream` decides. `defaultBranch` in `.context/project.yml`
 * overrides the remote's choice of branch.
 * @param cwd the project's folder, or the repository's root
 * @returns undefined if the repository doesn't show which branch is the default, as in a single-branch clone
 */
export async function findDefaultBranch(cwd: string, askGit: AskGit = askAfresh): Promise<DefaultBranch | undefined> {
  const [facts, settingName] = await Promise.all([readBranchFacts(cwd, askGit), askGit(readBranchSetting, cwd)]);
  const branch = await chooseBranch(cwd, facts, settingName, askGit);
  if (branch === undefined || settingName !== undefined || !isGuess(branch, facts)) return branch;
  // A clone of just the default branch has the remote's HEAD. In a clone of just `develop`, that name proves nothing.
  return (await findPartlyFetchedRemote(cwd, askGit)) === undefined ? branch : undefined;
}

/** Whether a branch was chosen only for lack of a better one, in a repository that has a remote. */
function isGuess({ ref, name, remoteUrl }: DefaultBranch, { refs, remoteUrls }: BranchFacts): boolean {
  if (remoteUrl === undefined) return remoteUrls.size > 0;
  const isRemoteHead = refs.get(`${ref.slice(0, -name.length)}HEAD`)?.target === ref;
  return !isRemoteHead && name !== 'main' && name !== 'master';
}

/** Like {@link findDefaultBranch}, but ignores `defaultBranch`, as a code host does. */
export const findHostDefaultBranch = async (cwd: string): Promise<DefaultBranch | undefined> =>
  chooseBranch(cwd, await readBranchFacts(cwd), undefined);

const readInitialBranchName = (cwd: string): Promise<string | undefined> =>
  tryGit(cwd, ['config', '--get', 'init.defaultBranch']);

async function readBranchFacts(cwd: string, askGit: AskGit = askAfresh): Promise<BranchFacts> {
  const [refs, remoteUrls, initialName] = await Promise.all([
    askGit(readBranchRefs, cwd),
    askGit(readRemoteUrls, cwd),
    askGit(readInitialBranchName, cwd),
  ]);
  return { refs, remoteUrls, initialName };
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
    return branch && { ...branch, remoteUrl, isInWorkingCopy };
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

const queryHead = (cwd: string): Promise<string | undefined> => tryGit(cwd, ['symbolic-ref', '--quiet', 'HEAD']);

/** @returns undefined for a detached commit, or if neither Git nor its files can tell */
export const readCurrentBranch = async (cwd: string): Promise<string | undefined> =>
  ((await queryHead(cwd)) ?? (await readHeadFile(cwd)))?.slice(LOCAL_PREFIX.length);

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
export async function isOnDefaultBranch(cwd: string, askGit: AskGit = askAfresh): Promise<boolean> {
  const defaultBranch = await findDefaultBranch(cwd, askGit);
  if (defaultBranch !== undefined) return defaultBranch.name === (await askGit(readCurrentBranch, cwd));
  return (await findGitFailure(cwd)) !== undefined && isOnDefaultBranchByFiles(cwd);
}

/** Whether the checkout is behind the default branch, or is a single-branch clone of a different branch. */
export async function isBehindDefaultBranch(cwd: string): Promise<boolean> {
  const defaultBranch = await findDefaultBranch(cwd);
  if (defaultBranch === undefined) return (await queryHead(cwd)) !== undefined;
  return (await readGitLines(cwd, ['rev-list', '--max-count=1', `HEAD..${defaultBranch.ref}`, '--'])).length > 0;
}

/** Lists the branches that the last fetch brought from a remote, for the main worktree and for this one. */
export async function listFetchedBranches(cwd: string, remoteUrl: string) {
  const gitDirs = new Set(await readGitLines(cwd, ['rev-parse', '--git-common-dir', '--git-dir']));
  const files = [...gitDirs].map((dir) => path.resolve(cwd, dir, 'FETCH_HEAD')).filter((file) => fs.existsSync(file));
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
  const fetches = await listFetchedBranches(cwd, remoteUrl);
  const fetchTimes = fetches.filter(({ names }) => names.includes(name)).map(({ timeMs }) => timeMs);
  const logTimes = await Promise.all([
    readSeconds('--format=%ct', ref),
    ...[ref, remoteHead].map((loggedRef) => readSeconds('--walk-reflogs', '--format=%gd', loggedRef)),
  ]);
  return Math.min(Date.now(), Math.max(...fetchTimes, ...logTimes.map((seconds) => seconds * 1_000)));
}
