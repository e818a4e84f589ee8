/**
 * Keeps a private clone of one branch. Nothing is checked out, so the repository's hooks, filters and submodules are
 * never used. The clone isn't bare, because the user's `safe.bareRepository` setting could make Git reject it.
 */
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import { toSingleLine } from '../../../core/entry/untrusted-text';
import { requireGit, runGitWithLimits } from '../../../core/git/process';
import { createPrivateDir } from '../../../core/machine/files/platform';
import { hideLogins } from '../address';
import { MAX_CLONE_BYTES, MIB, MIN_FREE_BYTES } from '../limits';
import type { BranchTip, CallRequest } from '../messages';

/** The hub cancels a call long before this. */
const TIMEOUT_MS = 60 * 60_000;
const MAX_OUTPUT_BYTES = 16 * MIB;
const SIZE_CHECK_MS = 1_000;
const SHA1_LENGTH = 40;
const TIP_REF = 'refs/mirror/tip';

const SETTINGS = [
  'gc.autoDetach=false',
  'gc.pruneExpire=now',
  'maintenance.auto=false',
  'core.logAllRefUpdates=false',
  // A fetch then writes one file instead of one for each object, which keeps measuring the clone cheap.
  'fetch.unpackLimit=1',
  'pack.threads=1',
  'pack.windowMemory=64m',
  'core.bigFileThreshold=16m',
  'http.lowSpeedLimit=1',
  'http.lowSpeedTime=120',
].flatMap((setting) => ['-c', setting]);

const GIT_VARIABLES = {
  GIT_TERMINAL_PROMPT: '0',
  GIT_ASKPASS: '',
  GCM_INTERACTIVE: 'never',
  SSH_ASKPASS_REQUIRE: 'never',
  // This also applies to redirects and to `insteadOf` rewrites.
  GIT_ALLOW_PROTOCOL: 'https:http:ssh:git:file',
  // `ADVICE` recognizes Git's messages.
  LANGUAGE: 'en',
};

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/host key/i, "Add the server's host key to ~/.ssh/known_hosts of the hub's user."],
  [/cannot run ssh|ssh: (?:command )?not found/i, "Install an SSH client on the hub's machine."],
  [
    /permission denied \(|could not read (?:username|password)|authentication failed|error: 40[13]/i,
    "Give the hub's user read access, with a deploy key that has no passphrase or with a Git credential helper.",
  ],
  [/certificate/i, "Make Git on the hub's machine trust the server's certificate authority (http.sslCAInfo)."],
  [/not found|not appear to be a git repository/i, "Check the address, and that the hub's user can read it."],
  [/resolve|connect/i, "Check the address, and that the hub's machine can reach it."],
];

function createGitError(stderr: string): HubError {
  const lines = stderr
    .split('\n')
    .filter((line) => !/^(?:Please make sure|and the repository exists|hint:)/.test(line));
  const reason = toSingleLine(hideLogins(lines.join(' ')), 400).replace(/\.?$/, '.');
  const advice = ADVICE.find(([pattern]) => pattern.test(stderr))?.[1];
  return new HubError('unreachable', `Git failed: ${reason}`, advice === undefined ? {} : { advice });
}

async function runGit(cwd: string, args: readonly string[], signal: AbortSignal, variables = {}): Promise<string> {
  const program = requireGit("Mirrors need Git. Install it on the hub's machine, and restart the hub.");
  // The data directory may be inside another repository, whose settings must not apply.
  const env = { ...process.env, ...GIT_VARIABLES, GIT_CEILING_DIRECTORIES: path.dirname(cwd), ...variables };
  const { stopReason, exitCode, description, stdout, stderr } = await runGitWithLimits(
    { program, cwd, args: [...SETTINGS, ...args], env, isDetached: true },
    { timeoutMs: TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES, signal },
  );
  signal.throwIfAborted();
  if (stopReason === 'too_large') throw new HubError('too_large', 'The repository has too many branches.');
  if (exitCode !== 0) throw createGitError(stderr.trim() || description);
  return stdout.toString();
}

/** The addresses whose certificate authority is only in the system's folder of certificates. */
const urlsNeedingCaFolder = new Set<string>();

/**
 * On Debian, Git loads the root certificates both from a bundle and from a folder, which is half of what a check over
 * HTTPS costs. So this first tries without the folder, which can only make Git trust fewer servers.
 */
async function runCheck(cwd: string, url: string, args: readonly string[], signal: AbortSignal): Promise<string> {
  if (!url.startsWith('https:') || urlsNeedingCaFolder.has(url)) return runGit(cwd, args, signal);
  try {
    // This folder has only clones, and no files.
    return await runGit(cwd, args, signal, { GIT_SSL_CAPATH: cwd });
  } catch (error) {
    if (!(error instanceof HubError) || !/certificate|ssl|tls|\bCA\b/i.test(error.problem)) throw error;
    const output = await runGit(cwd, args, signal);
    urlsNeedingCaFolder.add(url);
    return output;
  }
}

export async function checkBranch(
  { clone, url, branch }: CallRequest<'check'>,
  signal: AbortSignal,
): Promise<BranchTip> {
  const folder = path.dirname(clone);
  await createPrivateDir(folder);
  const ref = branch === undefined ? 'HEAD' : `refs/heads/${branch}`;
  const output = await runCheck(
    folder,
    url,
    ['ls-remote', branch === undefined ? '--symref' : '--heads', '--', url, ref],
    signal,
  );
  const values = output.split('\n').flatMap((line) => (line.endsWith(`\t${ref}`) ? line.split('\t', 1) : []));
  const commit = values.find((value) => /^[0-9a-f]{40,64}$/.test(value));
  const name = branch ?? values.map((value) => /^ref: refs\/heads\/(.+)/.exec(value)?.[1]).find(Boolean);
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
  if ((await measureFolder(clone)) > maxBytes) {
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

async function download(request: CallRequest<'fetch'>, signal: AbortSignal, maxBytes: number): Promise<BranchTip> {
  const { clone, url, branch } = request;
  if (!fs.existsSync(clone)) {
    await createPrivateDir(clone);
    const GIT_DEFAULT_HASH = request.commit.length === SHA1_LENGTH ? 'sha1' : 'sha256';
    await runGit(clone, ['init', '--quiet', '--template='], signal, { GIT_DEFAULT_HASH });
  } else if ((await resolveCommit(clone, 'HEAD', signal)) === request.commit) return request;
  await requireSpace(clone, maxBytes);
  const limit = new AbortController();
  const onLimit = (error: unknown): void => limit.abort(error);
  const timer = setInterval(() => void requireSpace(clone, maxBytes).catch(onLimit), SIZE_CHECK_MS);
  try {
    const limitedSignal = AbortSignal.any([signal, limit.signal]);
    const options = ['--quiet', '--no-tags', '--no-recurse-submodules', '--update-shallow'];
    await runGit(clone, ['fetch', ...options, '--', url, `+refs/heads/${branch}:${TIP_REF}`], limitedSignal);
    await runGit(clone, ['update-ref', '--no-deref', 'HEAD', TIP_REF], limitedSignal);
    await runGit(clone, ['gc', '--auto', '--quiet'], limitedSignal);
  } finally {
    clearInterval(timer);
  }
  await requireSpace(clone, maxBytes);
  return { branch, commit: await resolveCommit(clone, 'HEAD', signal) };
}

const removeClone = (clone: string): Promise<void> => fsp.rm(clone, { recursive: true, force: true, maxRetries: 3 });

/** Git's messages for a connection that failed, which says nothing about the clone. */
const CONNECTION_FAILURE = /unable to access|could not read from remote|RPC failed|early EOF|hung up/i;

async function removePartialPacks(clone: string): Promise<void> {
  const folder = path.join(clone, '.git/objects/pack');
  for (const name of await fsp.readdir(folder))
    if (name.startsWith('tmp_')) await fsp.rm(path.join(folder, name), { force: true });
}

/** A clone is only a cache. Any other failure than the connection's may have left a lock in it, so it is replaced. */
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
    const mayRetry = hadClone && error instanceof HubError && error.code === 'unreachable';
    const isIntact = mayRetry && CONNECTION_FAILURE.test(error.problem);
    await (isIntact ? removePartialPacks(clone) : removeClone(clone));
    if (isIntact || !mayRetry) throw error;
    return fetchBranch(request, signal, maxBytes);
  }
}
