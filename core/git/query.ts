/** Runs Git queries on a project, without executing any program that the repository configures. */
import { HubError } from '../base/errors';
import { findGit, type GitResult, hasGitSucceeded, runGitWithLimits } from './process';
import { buildGitEnvironment } from './environment';

const TIMEOUT_MS = 10_000;
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

export const OFFLINE_VARIABLES = { GIT_ALLOW_PROTOCOL: 'none', GIT_OPTIONAL_LOCKS: '0', GIT_TERMINAL_PROMPT: '0' };
const PLAIN_DIFF_OPTIONS = ['--no-ext-diff', '--no-textconv', '--no-color'];

/** `git log` arguments that give the same output regardless of the user's configuration. */
export const PLAIN_LOG: readonly string[] = ['log', '--no-show-signature', ...PLAIN_DIFF_OPTIONS];

/** Runs Git, with limits on its time and output. @returns `undefined` if Git isn't installed */
export async function runGit(
  cwd: string,
  args: readonly string[],
  options: { readonly env?: NodeJS.ProcessEnv; readonly input?: string | undefined } = {},
): Promise<GitResult | undefined> {
  const program = findGit();
  if (program === undefined) return undefined;
  const env = { ...buildGitEnvironment(cwd, { ...process.env, ...options.env }), ...OFFLINE_VARIABLES };
  const limits = { timeoutMs: TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES };
  return runGitWithLimits({ program, cwd, args, env, input: options.input }, limits);
}

/** Runs a Git query and returns its output. @throws HubError `config` with Git's error message */
export async function queryGit(cwd: string, args: readonly string[], input?: string): Promise<string> {
  const result = await runGit(cwd, ['-c', 'core.quotePath=false', ...args], { input });
  if (result === undefined) {
    throw new HubError('config', 'ctx needs Git to detect changes. Install Git and try again.');
  }
  const { stdout, stderr, stopReason } = result;
  // Accept truncated output, which is still enough to give a general picture of a change.
  if (hasGitSucceeded(result) || stopReason === 'too_large') return stdout.toString();
  const [reason = ''] = stderr.trim().split('\n');
  const isTimeout = stopReason === 'timeout';
  const fallbackReason = isTimeout
    ? `timed out after ${TIMEOUT_MS / 1000} s`
    : 'no common ancestor. Fetch the full history';
  const detail = reason === '' ? fallbackReason : reason;
  throw new HubError('config', `Could not read changes from Git: ${detail}`);
}

/** Returns Git's `user.name` for a folder, or `undefined` if it isn't set or Git is unavailable. */
export async function readGitUserName(cwd: string, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  const name = (await runGit(cwd, ['config', '--get', 'user.name'], { env }))?.stdout.toString().trim();
  return name === '' ? undefined : name;
}

/**
 * Returns options that disable all Git filters. A repository can define filter programs, and Git would run them on
 * changed files.
 */
export async function buildNoFilterArgs(cwd: string): Promise<readonly string[]> {
  const pattern = String.raw`^filter\..*\.(clean|smudge|process|required)$`;
  const result = await runGit(cwd, ['config', '--null', '--name-only', '--get-regexp', pattern]);
  const keys = (result?.stdout.toString() ?? '').split('\0').filter((key) => key !== '');
  const filterNames = new Set(keys.map((key) => key.slice('filter.'.length, key.lastIndexOf('.'))));
  const toDisablingArgs = (name: string): readonly string[] => {
    if (/[=\n]/.test(name)) {
      const problem = 'This repository configures a Git filter with an unsupported name';
      throw new HubError('config', `${problem}, so ctx can't safely read its changes.`);
    }
    const disablingSettings = ['clean=', 'smudge=', 'process=', 'required=false'];
    return disablingSettings.flatMap((setting) => ['-c', `filter.${name}.${setting}`]);
  };
  return [...filterNames].flatMap(toDisablingArgs);
}

/** Builds `git diff` arguments that compare the working tree against the merge base of `HEAD` and `ref`. */
export async function buildDiffArgs(cwd: string, ref: string): Promise<readonly string[]> {
  if (ref.startsWith('-')) throw new HubError('usage', `"${ref}" is not a commit or branch.`);
  const base = (await queryGit(cwd, ['merge-base', ref, 'HEAD'])).trim();
  // Checking a submodule for changes would run Git with the submodule's own configuration.
  return [...(await buildNoFilterArgs(cwd)), 'diff', ...PLAIN_DIFF_OPTIONS, '--ignore-submodules=dirty', base];
}

/**
 * Returns the changed paths and the added or removed lines.
 * @param diffArgs see {@link buildDiffArgs}
 * @param excludedPatterns patterns of tracked files to exclude
 */
export async function readDiff(cwd: string, diffArgs: readonly string[], excludedPatterns: readonly string[] = []) {
  const pathspecs = [':/', ...excludedPatterns.map((pattern) => `:/!${pattern}`)];
  const changedOutput = await queryGit(cwd, [...diffArgs, '--name-only', '-z', '--', ...pathspecs]);
  const untrackedOutput = await queryGit(cwd, ['ls-files', '--others', '--exclude-standard', '--full-name', '-z']);
  const patch = await queryGit(cwd, [...diffArgs, '--unified=0', '--', ...pathspecs]);
  return {
    files: `${changedOutput}\0${untrackedOutput}`.split('\0').filter((name) => name !== ''),
    lines: patch.split('\n').flatMap((line) => (/^[+-](?![+-]{2} )/.test(line) ? [line.slice(1)] : [])),
  };
}
