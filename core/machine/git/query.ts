/** Runs Git queries on a project, without executing any program that the repository configures. */

import { HubError } from '../../base/errors';
import { buildGitEnvironment } from './environment';
import { findGit, type GitResult, hasGitSucceeded, runGitWithLimits } from './process';

const TIMEOUT_MS = 10_000;
const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;

export const OFFLINE_VARIABLES = { GIT_ALLOW_PROTOCOL: 'none', GIT_OPTIONAL_LOCKS: '0', GIT_TERMINAL_PROMPT: '0' };
export const PLAIN_DIFF_OPTIONS = ['--no-ext-diff', '--no-textconv'];

/** `git log` arguments that run no program from the repository's configuration. */
export const PLAIN_LOG: readonly string[] = ['log', ...PLAIN_DIFF_OPTIONS];

/**
 * Runs Git, with limits on its time and output.
 * @returns `undefined` if Git isn't installed
 * @throws HubError `config` if Git reaches a limit, because partial output would pass for the whole
 */
export async function runGit(
  cwd: string,
  args: readonly string[],
  options: {
    readonly env?: NodeJS.ProcessEnv;
    readonly input?: string | undefined;
    readonly maxOutputBytes?: number;
  } = {},
): Promise<GitResult | undefined> {
  const program = findGit();
  if (program === undefined) return undefined;
  const env = { ...buildGitEnvironment(cwd, { ...process.env, ...options.env }), ...OFFLINE_VARIABLES };
  const limits = { timeoutMs: TIMEOUT_MS, maxOutputBytes: options.maxOutputBytes ?? MAX_OUTPUT_BYTES };
  const result = await runGitWithLimits({ program, cwd, args, env, input: options.input }, limits);
  if (result.stopReason === 'timeout') throw new HubError('config', `Git timed out after ${TIMEOUT_MS / 1000} s.`);
  if (result.stopReason === 'too_large')
    throw new HubError('config', `Git's output is larger than ${limits.maxOutputBytes / 1024 ** 2} MiB.`);
  return result;
}

/**
 * Runs a Git query and returns its output.
 * @throws HubError `config` with Git's error message
 */
export async function queryGit(cwd: string, args: readonly string[], input?: string): Promise<string> {
  const result = await runGit(cwd, args, { input });
  if (result === undefined) {
    throw new HubError('config', 'ctx needs Git to detect changes. Install Git and try again.');
  }
  if (hasGitSucceeded(result)) return result.stdout.toString();
  const [reason = ''] = result.stderr.trim().split('\n');
  const detail = reason === '' ? 'no common ancestor. Fetch the full history' : reason;
  throw new HubError('config', `Could not read changes from Git: ${detail}`);
}

/** How to disable a program in each section of Git's configuration. */
const DISABLING_SETTINGS: Readonly<Record<string, readonly string[]>> = {
  filter: ['clean=', 'smudge=', 'process=', 'required=false'],
  // Some versions of Git can disable a hook only by its name.
  hook: ['enabled=false'],
};

/**
 * Returns options that disable all Git filters and configured hooks. A repository can define such programs, and Git would
 * run them when it compares files.
 */
export async function buildNoProgramArgs(cwd: string): Promise<readonly string[]> {
  const pattern = String.raw`^(filter\..*\.(clean|smudge|process|required)|hook\..*\.command)$`;
  const result = await runGit(cwd, ['config', '--null', '--name-only', '--get-regexp', pattern]);
  const keys = (result?.stdout.toString() ?? '').split('\0').filter((key) => key !== '');

  const args: string[] = [];
  for (const program of new Set(keys.map((key) => key.slice(0, key.lastIndexOf('.'))))) {
    const section = program.slice(0, program.indexOf('.'));
    if (/[=\n]/.test(program)) {
      const problem = `This repository configures a Git ${section} with an unsupported name`;
      throw new HubError('config', `${problem}, so ctx can't safely read its changes.`);
    }
    for (const setting of DISABLING_SETTINGS[section] ?? []) args.push('-c', `${program}.${setting}`);
  }
  return args;
}
