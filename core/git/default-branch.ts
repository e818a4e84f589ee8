/** Finds a repository's main remote and default branch, without using the network. */
import fs from 'node:fs';
import path from 'node:path';
import { PLAIN_LOG } from './query';
import { readGitLines, tryGit } from './stream';

const USUAL_REMOTES = ['origin', 'upstream'];
const USUAL_BRANCHES = ['main', 'master', 'trunk', 'develop'];
const LOCAL_PREFIX = 'refs/heads/';

export interface DefaultBranch {
  /** The full name of the remote's copy of the branch, or of the local branch if there is no such copy. */
  readonly ref: string;
  readonly name: string;
}

export async function findMainRemote(cwd: string): Promise<string | undefined> {
  const remotes = await readGitLines(cwd, ['remote']);
  return USUAL_REMOTES.find((name) => remotes.includes(name)) ?? remotes[0];
}

export async function readMainRemoteUrl(cwd: string): Promise<string | undefined> {
  const remote = await findMainRemote(cwd);
  return remote === undefined ? undefined : tryGit(cwd, ['remote', 'get-url', '--', remote]);
}

/** @returns undefined if the repository doesn't show which branch is the default, as in a single-branch clone */
export async function findDefaultBranch(cwd: string): Promise<DefaultBranch | undefined> {
  const [refLines, remote, configuredName] = await Promise.all([
    readGitLines(cwd, ['for-each-ref', '--format=%(refname) %(symref)', 'refs/heads', 'refs/remotes']),
    findMainRemote(cwd),
    tryGit(cwd, ['config', '--get', 'init.defaultBranch']),
  ]);
  const targetsByRef = new Map(
    refLines.map((line) => {
      const [ref = '', target = ref] = line.trim().split(' ');
      return [ref, target];
    }),
  );
  const findAmong = (prefix: string, names: readonly string[]): DefaultBranch | undefined => {
    const ref = names.map((name) => targetsByRef.get(prefix + name)).find((target) => target?.startsWith(prefix));
    return ref === undefined ? undefined : { ref, name: ref.slice(prefix.length) };
  };
  const names = configuredName === undefined ? USUAL_BRANCHES : [configuredName, ...USUAL_BRANCHES];
  if (remote !== undefined)
    return findAmong(`refs/remotes/${remote}/`, ['HEAD', ...names]) ?? findAmong(LOCAL_PREFIX, names);
  const allNames = [...targetsByRef.keys()].map((ref) => ref.slice(LOCAL_PREFIX.length));
  return findAmong(LOCAL_PREFIX, allNames.length === 1 ? allNames : names);
}

/** @returns undefined for a detached commit */
export const readCurrentBranch = async (cwd: string): Promise<string | undefined> =>
  (await tryGit(cwd, ['symbolic-ref', '--quiet', 'HEAD']))?.slice(LOCAL_PREFIX.length);

export async function isOnDefaultBranch(cwd: string): Promise<boolean> {
  const defaultBranch = await findDefaultBranch(cwd);
  return defaultBranch !== undefined && defaultBranch.name === (await readCurrentBranch(cwd));
}

/** Whether the checkout is behind the default branch, or is a single-branch clone of a different branch. */
export async function isBehindDefaultBranch(cwd: string): Promise<boolean> {
  const defaultBranch = await findDefaultBranch(cwd);
  if (defaultBranch === undefined) return (await readCurrentBranch(cwd)) !== undefined;
  return (await readGitLines(cwd, ['rev-list', '--max-count=1', `HEAD..${defaultBranch.ref}`, '--'])).length > 0;
}

/**
 * Returns when this clone last saw the remote's copy of the branch, in epoch milliseconds. A local branch is always up
 * to date.
 */
export async function readLastFetchTime(cwd: string, { ref, name }: DefaultBranch): Promise<number> {
  if (ref.startsWith(LOCAL_PREFIX)) return Date.now();
  const readSeconds = async (...args: string[]): Promise<number> =>
    Number(
      /(?:^|\{)(\d+)\}?$/.exec((await tryGit(cwd, [...PLAIN_LOG, '-1', '--date=unix', ...args, '--'])) ?? '')?.[1] ?? 0,
    );
  // A clone is logged only for the remote's HEAD, and a fetch that brings nothing new isn't logged at all.
  const remoteHead = `${ref.slice(0, -name.length)}HEAD`;
  const [commonDir = '', gitDir = ''] = await readGitLines(cwd, ['rev-parse', '--git-common-dir', '--git-dir']);
  const fetchTimes = [commonDir, gitDir].flatMap((dir) => {
    const file = path.resolve(cwd, dir, 'FETCH_HEAD');
    const hasBranch = fs.existsSync(file) && fs.readFileSync(file, 'utf8').includes(`\tbranch '${name}' of `);
    return hasBranch ? [fs.statSync(file).mtimeMs] : [];
  });
  const logTimes = await Promise.all([
    readSeconds('--format=%ct', ref),
    ...[ref, remoteHead].map((loggedRef) => readSeconds('--walk-reflogs', '--format=%gd', loggedRef)),
  ]);
  return Math.min(Date.now(), Math.max(...fetchTimes, ...logTimes.map((seconds) => seconds * 1_000)));
}
