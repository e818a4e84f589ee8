/**
 * Keeps a private clone of one branch. Nothing is checked out, so the repository's hooks, filters and submodules are
 * never used. The clone isn't bare, because the user's `safe.bareRepository` setting could make Git reject it.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError, onHubError } from '../../../core/base/errors';
import { createPrivateDir } from '../../../core/machine/files/platform';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { removeClone } from '../clones';
import { MAX_CLONE_BYTES, MIB, MIN_FREE_BYTES } from '../limits';
import type { BranchTip, CallRequest } from '../messages';
import { runGit, runRemoteGit } from './git';

const SIZE_CHECK_MS = 1_000;
const SHA1_LENGTH = 40;
const TIP_REF = 'refs/mirror/tip';
/** Its presence says that a forced push has left objects behind. It outlasts a crash. */
const PRUNE_MARKER = '.git/ctx-prune';
const FETCH_OPTIONS = ['--quiet', '--no-tags', '--no-recurse-submodules'];

const COMMIT_ID = /^[0-9a-f]{40,64}$/;
/** Matches `ref: refs/heads/main`, which `git ls-remote --symref` prints for `HEAD`. Captures `main`. */
const DEFAULT_BRANCH_REF = /^ref: refs\/heads\/(.+)/;

/** Asks the server for a branch's newest commit, without fetching it. Without a branch, asks for the default one. */
export async function checkBranch(request: CallRequest<'check'>, signal: AbortSignal): Promise<BranchTip> {
  const { clone, url, branch } = request;
  const folder = path.dirname(clone);
  await createPrivateDir(folder);

  const ref = branch === undefined ? 'HEAD' : `refs/heads/${branch}`;
  const output = await runRemoteGit(
    folder,
    request,
    ['ls-remote', branch === undefined ? '--symref' : '--heads', '--', url, ref],
    signal,
  );

  const lines = output.split('\n').filter((line) => line.endsWith(`\t${ref}`));
  const values = lines.map((line) => line.slice(0, line.indexOf('\t')));
  const commit = values.find((value) => COMMIT_ID.test(value));
  const name = branch ?? values.map((value) => DEFAULT_BRANCH_REF.exec(value)?.[1]).find(Boolean);
  if (commit !== undefined && name !== undefined) return { branch: name, commit };

  const problem =
    branch === undefined
      ? 'The repository has no default branch, or no commits.'
      : `The repository has no branch named "${toSingleLine(branch)}".`;
  throw new HubError('bad_data', problem, { advice: 'Push the branch, or add the mirror with another --branch.' });
}

async function measureFolder(folder: string): Promise<number> {
  // Git renames and deletes files meanwhile.
  const names = await fsp.readdir(folder, { recursive: true }).catch(() => []);
  const stats = await Promise.all(names.map((name) => fsp.stat(path.join(folder, name)).catch(() => undefined)));
  return stats.reduce((bytes, stat) => bytes + (stat?.size ?? 0), 0);
}

async function requireSpace(clone: string, maxBytes: number): Promise<void> {
  if (maxBytes < Infinity && (await measureFolder(clone)) > maxBytes) {
    throw new HubError('too_large', `The branch and its history are larger than ${maxBytes / MIB} MiB.`, {
      advice: 'The hub tries again once a day. To share this repository from CI instead: ctx ci setup',
    });
  }
  const { bavail, bsize } = await fsp.statfs(path.dirname(clone));
  if (bavail * bsize >= MIN_FREE_BYTES) return;
  throw new HubError('disk_full', `The hub's disk has less than ${MIN_FREE_BYTES / MIB} MiB free.`, {
    advice: 'Free up space. The hub tries again within an hour.',
  });
}

const resolveCommit = async (clone: string, ref: string, signal: AbortSignal): Promise<string> =>
  (await runGit(clone, ['rev-parse', '--verify', `${ref}^{commit}`], signal)).trim();

/**
 * Returns the commits of `HEAD` and of the fetched branch. They differ on a node that only follows the mirror, if the
 * branch has commits that the node which runs the mirror (the "runner") hasn't published yet.
 */
const readHeadAndTip = async (clone: string, signal: AbortSignal): Promise<readonly string[]> =>
  (await runGit(clone, ['rev-parse', 'HEAD^{commit}', `${TIP_REF}^{commit}`], signal)).trim().split('\n');

/** Stops `work` if the clone grows too large, or the disk too full. */
async function watchSpace(
  clone: string,
  maxBytes: number,
  signal: AbortSignal,
  work: (limitedSignal: AbortSignal) => Promise<unknown>,
): Promise<void> {
  await requireSpace(clone, maxBytes);
  const limit = new AbortController();
  const onLimit = (error: unknown): void => limit.abort(error);
  const timer = setInterval(() => void requireSpace(clone, maxBytes).catch(onLimit), SIZE_CHECK_MS);
  await work(AbortSignal.any([signal, limit.signal])).finally(() => clearInterval(timer));
}

/** Deletes what an interrupted fetch or repack has left. */
async function removePartialPacks(clone: string): Promise<void> {
  const folder = path.join(clone, '.git/objects/pack');
  for (const name of await fsp.readdir(folder).catch(() => []))
    if (/^\.?tmp[_-]/.test(name)) await fsp.rm(path.join(folder, name), { force: true });
}

/** Checks that the fetch has brought the commit that another node published. A force-push may have removed it. */
const requireFetched = (clone: string, commit: string, signal: AbortSignal): Promise<string> =>
  resolveCommit(clone, commit, signal).catch(
    onHubError(() => {
      throw new HubError('bad_data', 'The branch no longer has the commit that was published last.');
    }),
  );

/** Creates or updates the clone, and leaves `PRUNE_MARKER` if the branch has lost commits. */
async function download(request: CallRequest<'fetch'>, signal: AbortSignal, maxBytes: number): Promise<BranchTip> {
  const { clone, url, branch, commit, isExact = false } = request;
  await removePartialPacks(clone);

  const isNew = !fs.existsSync(clone);
  if (isNew) {
    await createPrivateDir(clone);
    const env = { ...process.env, GIT_DEFAULT_HASH: commit.length === SHA1_LENGTH ? 'sha1' : 'sha256' };
    await runGit(clone, ['init', '--quiet', '--template='], signal, { env });
  }

  const previousCommits = isNew ? [] : await readHeadAndTip(clone, signal);
  if (!isNew && previousCommits.every((previous) => previous === commit)) return { branch, commit };

  // The fetch forgets the previous tip, so a crash right after it must leave the marker.
  const marker = path.join(clone, PRUNE_MARKER);
  const hadMarker = fs.existsSync(marker);
  const [head, tip] = previousCommits;
  if (head !== tip) await fsp.writeFile(marker, '');

  const args = ['fetch', ...FETCH_OPTIONS, '--update-shallow', '--', url, `+refs/heads/${branch}:${TIP_REF}`];
  await watchSpace(clone, maxBytes, signal, (limitedSignal) => runRemoteGit(clone, request, args, limitedSignal));

  // With `isExact`, `HEAD` becomes the commit that the runner has published, even if the branch has lost it.
  const target = isExact ? await requireFetched(clone, commit, signal) : TIP_REF;
  const exceptRemaining = [`^${TIP_REF}`, `^${target}`];
  const hasLostCommits =
    !isNew && (await runGit(clone, ['rev-list', '-1', ...previousCommits, ...exceptRemaining], signal)) !== '';
  if (hasLostCommits) await fsp.writeFile(marker, '');
  else if (!hadMarker) await fsp.rm(marker, { force: true });

  await runGit(clone, ['update-ref', '--no-deref', 'HEAD', target], signal);
  // A repack briefly doubles the clone.
  await watchSpace(clone, Infinity, signal, (limitedSignal) =>
    runGit(clone, ['gc', '--auto', '--quiet'], limitedSignal),
  );
  await requireSpace(clone, maxBytes);

  const [newHead = commit, newTip] = await readHeadAndTip(clone, signal);
  return { branch, commit: newHead, ...(newHead !== newTip && { hasUnpublished: true }) };
}

/** Git's messages for a connection that failed, which says nothing about the clone. */
const CONNECTION_FAILURE =
  /unable to access|could not read (?:from remote|username|password)|authentication failed|RPC failed|early EOF|hung up/i;

/**
 * Updates the clone. It is only a cache, so after a failure it is made anew, because it may have a stale lock or
 * history that the branch no longer has. It is kept only if the connection failed, or the server's limit was reached.
 */
export async function fetchBranch(
  request: CallRequest<'fetch'>,
  signal: AbortSignal,
  maxBytes = MAX_CLONE_BYTES,
): Promise<BranchTip> {
  const { clone } = request;
  const hadClone = fs.existsSync(clone);
  try {
    return await download(request, signal, maxBytes);
  } catch (error) {
    const mayRetry = hadClone && error instanceof HubError && ['unreachable', 'too_large'].includes(error.code);
    const isLimited = hadClone && error instanceof HubError && error.code === 'rate_limited';
    const isIntact = isLimited || (mayRetry && CONNECTION_FAILURE.test(error.problem));
    await (isIntact ? removePartialPacks(clone) : removeClone(clone));
    if (isIntact || !mayRetry) throw error;
    return fetchBranch(request, signal, maxBytes);
  }
}

/** Deletes what a force-push has removed, which may be a secret. Call this after the pass, which may still need it. */
export async function pruneClone({ clone }: CallRequest<'prune'>, signal: AbortSignal): Promise<void> {
  const marker = path.join(clone, PRUNE_MARKER);
  if (!fs.existsSync(marker)) return;
  try {
    await runGit(clone, ['reflog', 'expire', '--expire=now', '--expire-unreachable=now', '--all'], signal);
    await watchSpace(clone, Infinity, signal, (limited) => runGit(clone, ['gc', '--prune=now', '--quiet'], limited));
    await fsp.rm(marker);
  } catch {
    // Deleting the whole clone removes those objects too.
    await removeClone(clone);
  }
}

/** Clones only the tip's list of files. With `blobs`, fetches those into such a clone. */
export async function peekAtBranch(request: CallRequest<'peek'>, signal: AbortSignal): Promise<void> {
  const { clone, url, branch, blobs } = request;
  const options = [...FETCH_OPTIONS, '--filter=blob:none'];
  const cloneOptions = ['--depth=1', '--no-checkout', '--template=', '--origin=origin', `--branch=${branch}`];
  const args =
    blobs === undefined
      ? ['clone', ...options, ...cloneOptions, '--', url, '.']
      : // Otherwise, the server would assume that the clone has the tip's blobs.
        ['-c', 'fetch.negotiationAlgorithm=noop', 'fetch', ...options, '--stdin', 'origin'];
  const input = blobs?.map((blob) => `${blob}\n`).join('');
  await createPrivateDir(clone);
  await watchSpace(clone, MAX_CLONE_BYTES, signal, (limitedSignal) =>
    runRemoteGit(clone, request, args, limitedSignal, input),
  );
}
