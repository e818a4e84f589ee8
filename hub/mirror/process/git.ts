/**
 * Runs Git for a mirror: it never prompts, never forgets a credential, and explains what to do about a failure.
 *
 * A remote's `token` has three cases. If it is undefined, Git uses the credentials of the hub's user. If it is '', Git
 * uses none at all. Otherwise, it is an organization's token.
 */

import { EventEmitter } from 'node:events';
import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import type { Env } from '../../../core/machine/files/platform';
import { requireGit, runGitWithLimits } from '../../../core/machine/git/process';
import { hideLogins } from '../../../core/machine/git/remote-url';
import { addGitSettings, encodeGitLogin, getGitAuthSettings } from '../../../core/machine/git/token-settings';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { MIB } from '../limits';
import type { Remote } from '../messages';
import { createAnonymousEnv } from './anonymous-git';

/** The hub cancels a call long before this. */
const TIMEOUT_MS = 60 * 60_000;
const MAX_OUTPUT_BYTES = 16 * MIB;

/** GitHub needs this name for an app's token. GitLab and Gitea accept any. */
const GIT_USER = 'x-access-token';
const TOKEN_ADVICE =
  "Check that the organization's token is valid, and can read the repository's contents. A token needs Git 2.31 or later.";
const ANONYMOUS_ADVICE =
  'The repository may have been renamed, deleted or made private. Without --token-file, the hub reads only public ones.';
const MOVED_ADVICE = 'The repository or its organization may have been renamed, deleted or made private.';

/**
 * After one 401, Git tells its credential helpers to erase the token, and nobody is there to type it again. This helper
 * passes everything else on to them. They are in effect again once the settings from the command line are unset.
 */
const NEVER_ERASING_HELPER =
  '!f() { unset GIT_CONFIG_PARAMETERS; case $1 in get) git credential fill;; store) git credential approve;; esac; }; f';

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

const ACCESS_DENIED = /permission denied \(|could not read (?:username|password)|authentication failed|error: 40[13]/i;
const MOVED = /repository .*not found|error: 30[1278]/i;
const RATE_LIMITED = /(?:error:|HTTP) 429|^remote:.*(?:rate limit|too many requests)|^fatal: rate limited/im;
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/host key/i, "Add the server's host key to ~/.ssh/known_hosts of the hub's user."],
  [/cannot run ssh|ssh: (?:command )?not found/i, "Install an SSH client on the hub's machine."],
  [
    ACCESS_DENIED,
    "Give the hub's user read access, with a deploy key that has no passphrase or with a Git credential helper. A helper doesn't get the hub's environment variables, such as GH_TOKEN, so it must read its token from a file.",
  ],
  [/certificate/i, "Make Git on the hub's machine trust the server's certificate authority (http.sslCAInfo)."],
  [
    /not found|not appear to be a git repository/i,
    "Check the address, and that the hub's user can read it. For an organization, use --org.",
  ],
  [/resolve|connect/i, "Check the address, and that the hub's machine can reach it."],
];

function findAdvice(stderr: string, token: string | undefined): string | undefined {
  if (token !== undefined && ACCESS_DENIED.test(stderr)) return token === '' ? ANONYMOUS_ADVICE : TOKEN_ADVICE;
  if (token !== undefined && MOVED.test(stderr)) return MOVED_ADVICE;
  return ADVICE.find(([pattern]) => pattern.test(stderr))?.[1];
}

/** Turns Git's error output into an error with advice, without the token and without any login in an address. */
function createGitError(stderr: string, token: string | undefined): HubError {
  const secrets = token ? [token, encodeGitLogin(GIT_USER, token)] : [];
  const lines = secrets
    .reduce((text, secret) => text.replaceAll(secret, '***'), stderr)
    .split('\n')
    .filter((line) => !/^(?:Please make sure|and the repository exists|hint:)/.test(line));
  const reason = toSingleLine(hideLogins([...new Set(lines)].join(' ')), 400).replace(/\.?$/, '.');

  if (RATE_LIMITED.test(stderr)) return new HubError('rate_limited', `Git failed: ${reason}`);
  const advice = findAdvice(stderr, token);
  return new HubError('unreachable', `Git failed: ${reason}`, advice === undefined ? {} : { advice });
}

const runningPids = new Set<number>();
/** Emits the process IDs of the running Git commands whenever they change. */
export const gitProcesses = new EventEmitter<{ change: [pids: readonly number[]] }>();

interface GitOptions extends Pick<Remote, 'token'> {
  readonly env?: Env;
  readonly input?: string | undefined;
}

export async function runGit(
  cwd: string,
  args: readonly string[],
  signal: AbortSignal,
  { env: baseEnv = process.env, input, token }: GitOptions = {},
): Promise<string> {
  const program = requireGit("Mirrors need Git. Install it on the hub's machine, and restart the hub.");
  // The data directory may be inside another repository, whose settings must not apply.
  const env = { ...baseEnv, ...GIT_VARIABLES, GIT_CEILING_DIRECTORIES: path.dirname(cwd) };

  let gitPid = 0;
  const onStart = (pid: number): void => {
    gitPid = pid;
    runningPids.add(pid);
    gitProcesses.emit('change', [...runningPids]);
  };
  const { stopReason, exitCode, description, stdout, stderr } = await runGitWithLimits(
    { program, cwd, args: [...SETTINGS, ...args], env, input, isDetached: true, onStart },
    { timeoutMs: TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES, signal },
  );
  if (runningPids.delete(gitPid)) gitProcesses.emit('change', [...runningPids]);

  signal.throwIfAborted();
  if (stopReason === 'too_large') throw new HubError('too_large', 'The repository has too many branches.');
  if (exitCode !== 0) throw createGitError(stderr.trim() || description, token);
  return stdout.toString();
}

/** Builds the environment that gives Git an organization's token. Redirects are off, or their target would get it. */
async function createRemoteEnv(cwd: string, { url, token }: Remote, signal: AbortSignal): Promise<Env> {
  if (token === undefined) return process.env;
  const env =
    token === '' ? createAnonymousEnv(await runGit(cwd, ['config', '--list', '--null'], signal), cwd) : process.env;
  const server = { serverUrl: new URL(url).origin, gitUser: GIT_USER };
  return addGitSettings(env, [...getGitAuthSettings(server, token), [`http.${url}.followRedirects`, 'false']]);
}

/** The addresses whose certificate authority is only in the system's folder of certificates. */
const urlsNeedingCaFolder = new Set<string>();

/**
 * Runs a command that connects to the repository's server.
 *
 * On Debian, Git loads the root certificates both from a bundle and from a folder, which is half of what a check over
 * HTTPS costs. So this first tries without the folder, which can only make Git trust fewer servers.
 * @param cwd a folder without files
 */
export async function runRemoteGit(
  cwd: string,
  { url, token }: Remote,
  args: readonly string[],
  signal: AbortSignal,
  input?: string,
): Promise<string> {
  // An empty value turns off the helpers that the user has configured.
  const allArgs = ['-c', 'credential.helper='];
  if (token === undefined) allArgs.push('-c', `credential.helper=${NEVER_ERASING_HELPER}`);
  allArgs.push(...args);

  const baseEnv = await createRemoteEnv(cwd, { url, token }, signal);
  const run = (env: Env): Promise<string> => runGit(cwd, allArgs, signal, { env, input, token });
  if (!url.startsWith('https:') || urlsNeedingCaFolder.has(url)) return run(baseEnv);

  try {
    return await run({ ...baseEnv, GIT_SSL_CAPATH: cwd });
  } catch (error) {
    const isCertificateError =
      error instanceof HubError && error.code !== 'rate_limited' && /certificate|ssl|tls|\bCA\b/i.test(error.problem);
    if (!isCertificateError) throw error;

    const output = await run(baseEnv);
    urlsNeedingCaFolder.add(url);
    return output;
  }
}
