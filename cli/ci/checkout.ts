/** Runs Git in a CI job's checkout. Tokens reach Git through its environment, never through arguments or files. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import type { Env } from '../../core/machine/files/platform';
import { isPartialClone } from '../../core/machine/git/baselines';
import { buildGitEnvironment } from '../../core/machine/git/environment';
import { hasGitSucceeded, isShallowClone, requireGit, runGitWithLimits } from '../../core/machine/git/process';
import { addGitSettings, getGitAuthSettings } from '../../core/machine/git/token-settings';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import type { CodeHost } from './code-host';

const TIMEOUT_MS = 15 * 60_000;
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024;
/** The depths at which to look for a merge base, before fetching the full history. */
const MERGE_BASE_DEPTHS = [20, 200, 2000];

export class Checkout {
  constructor(
    readonly root: string,
    private readonly host: CodeHost,
    private readonly io: Pick<ProgramIo, 'env' | 'signal'>,
  ) {}

  /** @returns Git's output, without the final newline */
  async git(args: readonly string[], variables: Env = {}): Promise<string> {
    const program = requireGit('This job requires Git. Install it on the runner.');
    const inheritedEnv = buildGitEnvironment(this.root, this.io.env);
    const env = { ...inheritedEnv, ...variables, GIT_TERMINAL_PROMPT: '0', GIT_LITERAL_PATHSPECS: '1' };
    const result = await runGitWithLimits(
      { program, cwd: this.root, args: ['-c', 'maintenance.auto=false', ...args], env },
      { timeoutMs: TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES, signal: this.io.signal },
    );
    if (hasGitSucceeded(result)) return result.stdout.toString().replace(/\n$/, '');
    const reason = result.stderr || (result.stopReason ?? result.description);
    throw new HubError('config', `git ${args[0] ?? ''} failed: ${toSingleLine(reason, 600)}`);
  }

  private runRemote(token: string, args: readonly string[]): Promise<string> {
    return this.git(args, addGitSettings(this.io.env, getGitAuthSettings(this.host, token)));
  }

  /** Lists the commits whose parents a shallow clone doesn't have. */
  private async listShallowCommits(): Promise<string[]> {
    const file = path.resolve(this.root, await this.git(['rev-parse', '--git-path', 'shallow']));
    return fs.existsSync(file) ? (fs.readFileSync(file, 'utf8').match(/\w+/g) ?? []) : [];
  }

  /** @returns the local name of the branch */
  private async fetch(branch: string, options: readonly string[], commits: readonly string[] = []): Promise<string> {
    const ref = `refs/remotes/origin/${branch}`;
    const args = ['fetch', '--quiet', '--no-tags', '--no-recurse-submodules', ...options];
    await this.runRemote(this.host.fetchToken, [...args, this.host.gitUrl, `+refs/heads/${branch}:${ref}`, ...commits]);
    return ref;
  }

  /**
   * Fetches a branch. With `full` history, also completes a shallow clone.
   * @returns the local name of the branch
   */
  async fetchBranch(branch: string, history: 'full' | 'tip'): Promise<string> {
    const isShallow = await isShallowClone((args) => this.git(args));
    return this.fetch(branch, isShallow ? [history === 'full' ? '--unshallow' : '--depth=1'] : []);
  }

  /**
   * Fetches a branch, and enough history that it and `HEAD` are both complete back to their merge base.
   * @returns the local name of the branch
   */
  async fetchToMergeBase(branch: string): Promise<string> {
    const ref = await this.fetchHistory(branch);
    if (await isPartialClone(this.root)) {
      // A diff makes Git download the old versions of the changed files. If it fails, the check says what is missing.
      const diffArgs = ['diff', '--shortstat', '--no-ext-diff', '--no-textconv', `${ref}...HEAD`, '--'];
      await this.runRemote(this.host.fetchToken, diffArgs).catch(onHubError(() => undefined));
    }
    return ref;
  }

  private async fetchHistory(branch: string): Promise<string> {
    const isShallow = await isShallowClone((args) => this.git(args));
    let tips = [await this.git(['rev-parse', 'HEAD'])];
    for (const depth of isShallow ? MERGE_BASE_DEPTHS : []) {
      // This fails if an earlier step made the commit, or if the server doesn't accept requests for a commit ID.
      const ref = await this.fetch(branch, [`--depth=${depth}`], tips).catch(onHubError(() => undefined));
      if (ref === undefined) break;
      // Finding a merge base isn't enough: a side of a merge that is cut off could hide commits, or a newer merge base.
      const divergentCommits = new Set((await this.git(['rev-list', `${ref}...HEAD`, '--'])).split('\n'));
      if (!(await this.listShallowCommits()).some((commit) => divergentCommits.has(commit))) return ref;
      // Git doesn't deepen a branch that is up to date, unless it is also requested by commit ID.
      tips = (await this.git(['rev-parse', 'HEAD', ref])).split('\n');
    }
    return this.fetchBranch(branch, 'full');
  }

  /** Returns each branch's commit on the server, or undefined if the branch doesn't exist. */
  async readRemoteBranches(branches: readonly string[]): Promise<(string | undefined)[]> {
    const refs = branches.map((branch) => `refs/heads/${branch}`);
    const output = await this.runRemote(this.host.fetchToken, ['ls-remote', '--heads', this.host.gitUrl, ...refs]);
    const rows = output.split('\n').map((line) => line.split('\t'));
    return refs.map((ref) => rows.find(([, name]) => name === ref)?.[0]);
  }

  /**
   * Replaces a branch on the server, unless someone has pushed to it since it was read.
   * @param expectedCommit the branch's current commit, or '' if the branch must not exist
   */
  async pushBranch(branch: string, commit: string, expectedCommit: string): Promise<void> {
    const ref = `refs/heads/${branch}`;
    const leaseOption = `--force-with-lease=${ref}:${expectedCommit}`;
    await this.runRemote(this.host.token, ['push', '--quiet', leaseOption, this.host.gitUrl, `${commit}:${ref}`]);
  }

  /** Deletes a branch on the server, unless someone has pushed to it since it was read. */
  async deleteBranch(branch: string, expectedCommit: string): Promise<void> {
    // Git deletes a branch when nothing is pushed to it.
    await this.pushBranch(branch, '', expectedCommit);
  }

  async isAncestor(ancestor: string, descendant: string): Promise<boolean> {
    return this.git(['merge-base', '--is-ancestor', '--end-of-options', ancestor, descendant]).then(
      () => true,
      () => false,
    );
  }

  /** Lists the changed and untracked files, relative to the repository root. */
  async listDirtyFiles(): Promise<string[]> {
    const output = await this.git(['status', '--porcelain', '-z', '--no-renames', '--untracked-files=all']);
    // Each line has two status letters and a space before the path, as in "?? notes.md".
    const statusLines = output.split('\0').filter((line) => line !== '');
    return statusLines.map((line) => line.slice('XY '.length));
  }
}
