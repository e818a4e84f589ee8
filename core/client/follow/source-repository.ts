/**
 * Opens a source's Git repository. A remote repository is fetched into a temporary one, and a local repository is read
 * in place. Nothing is checked out, so the source's hooks, filters and submodules are never used.
 */

import fsp from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { rethrowFileError } from '../../machine/files/file-errors';
import { isReachableDirectory } from '../../machine/files/folders';
import { findRepositoryRoot } from '../../machine/git/repository';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { classifyGitAddress, isShortCommitId, validateGitRef } from '../../rules/following/git-address';
import type { FetchContext } from './hub-source';
import { formatGitConfig, readConnectionSettings } from './source-config';
import { runSourceGit } from './source-git';

/** The number of commits to fetch, which is enough to identify the authors of recent changes. */
const FETCH_DEPTH = 50;
const REMOTE = 'ctx-source';
const FETCH_ARGS = ['fetch', '--quiet', '--no-tags', '--no-recurse-submodules'];
/** Git's error when the server uses another hash function than the temporary repository. */
const OTHER_HASH = /mismatched algorithms|object format/;

type RunGit = (args: readonly string[], input?: string) => Promise<Buffer>;

export interface SourceRepository {
  readonly commit: string;
  /** Runs a read-only Git command. Paths are relative to the source's project. */
  readonly run: RunGit;
  /** Downloads blobs in one request. Without this, Git would connect once for each file that is read. */
  readonly download: (blobs: readonly string[]) => Promise<void>;
}

const isGitFailure = (error: unknown): error is HubError => error instanceof HubError && error.code === 'unreachable';

/** @param ref the name to report if there is no such commit */
async function resolveCommit(run: RunGit, revision: string, ref: string | undefined): Promise<string> {
  const output = (await run(['cat-file', '--batch-check'], `${revision}^{commit}\n`)).toString();
  const commit = /^([0-9a-f]+) commit /.exec(output)?.[1];
  if (commit !== undefined) return commit;
  if (ref === undefined) throw new HubError('bad_data', 'The repository has no commits.');
  const advice = isShortCommitId(ref) ? ' If several commits start with these digits, use the full ID.' : '';
  throw new HubError('bad_data', `The repository has no commit named "${ref}".${advice}`);
}

/** Runs `work` in an empty repository that has the source as its remote, and connects as the project would. */
async function withTemporaryClone<T>(
  address: string,
  context: FetchContext,
  work: (run: RunGit) => Promise<T>,
  hash: 'sha1' | 'sha256' = 'sha1',
): Promise<T> {
  const cwd = await fsp.mkdtemp(path.join(os.tmpdir(), 'ctx-rules-')).catch(rethrowFileError('create', os.tmpdir()));
  try {
    // Don't create a bare repository, because the user's `safe.bareRepository` setting could make Git reject it. The
    // working tree stays empty.
    await runSourceGit({ cwd, args: ['init', '--quiet', '--template='], hash }, context);
    const { settings, ignoredKeys } = await readConnectionSettings(cwd, context);
    const configFile = path.join(cwd, '.git', 'config');
    const configText = formatGitConfig([...settings, { key: `remote.${REMOTE}.url`, value: address }]);
    await fsp.appendFile(configFile, configText).catch(rethrowFileError('write', configFile));

    const explainFailure = (error: HubError): never => {
      if (ignoredKeys.length === 0 || !isGitFailure(error)) throw error;
      const keyList = toSingleLine(ignoredKeys.join(', '));
      const advice = `ctx doesn't use ${keyList} from this repository's .git/config. Set it in your own Git configuration, with includeIf to limit it to a folder.`;
      throw new HubError(error.code, error.message, { advice });
    };
    return await work((args, input) =>
      runSourceGit({ cwd, args, input, isRemote: true }, context).catch(onHubError(explainFailure)),
    );
  } catch (error) {
    // Try again with SHA-256, because only `git clone` adopts the server's hash function by itself.
    if (hash === 'sha256' || !isGitFailure(error) || !OTHER_HASH.test(error.message)) throw error;
    return await withTemporaryClone(address, context, work, 'sha256');
  } finally {
    await fsp.rm(cwd, { recursive: true, force: true, maxRetries: 3 });
  }
}

/**
 * Expands a short commit ID. A server accepts only full ones, so this downloads the history, without any files, and
 * looks the ID up.
 */
const expandCommitId = (address: string, id: string, context: FetchContext): Promise<string> =>
  withTemporaryClone(address, context, async (run) => {
    const refspecs = ['heads', 'tags'].map((kind) => `+refs/${kind}/*:refs/source/${kind}/*`);
    await run([...FETCH_ARGS, '--filter=tree:0', REMOTE, ...refspecs]);
    return resolveCommit(run, id, id);
  });

/**
 * Fetches recent commits without their files, and runs `work`. If that fails, it tries again with all files, or with
 * the full form of a short commit ID.
 */
async function withRemoteRepository<T>(
  address: string,
  ref: string | undefined,
  context: FetchContext,
  work: (repository: SourceRepository) => Promise<T>,
): Promise<T> {
  // A SHA-1 repository would take such an ID for a branch name.
  const hash = /^[0-9a-f]{64}$/i.test(ref ?? '') ? 'sha256' : 'sha1';
  const fetchState = { hasCommit: false };
  const fetchAndRun = (filterArgs: readonly string[]): Promise<T> =>
    withTemporaryClone(
      address,
      context,
      async (run) => {
        await run([...FETCH_ARGS, ...filterArgs, `--depth=${FETCH_DEPTH}`, '--', REMOTE, ref ?? 'HEAD']);
        const commit = await resolveCommit(run, 'FETCH_HEAD', ref);
        fetchState.hasCommit = true;
        const download = async (blobs: readonly string[]): Promise<void> => {
          if (filterArgs.length === 0 || blobs.length === 0) return;
          // Without negotiation, the server can't conclude from our commits that we already have their files.
          const args = ['-c', 'fetch.negotiationAlgorithm=noop', ...FETCH_ARGS, ...filterArgs, '--stdin', REMOTE];
          await run(args, `${blobs.join('\n')}\n`);
        };
        return work({ commit, run, download });
      },
      hash,
    );

  try {
    // A server that doesn't support filters sends every file.
    return await fetchAndRun(['--filter=blob:none']);
  } catch (error) {
    if (!isGitFailure(error)) throw error;
    // Some servers support filters, but reject requests for single files.
    if (fetchState.hasCommit) return fetchAndRun([]);
    if (ref === undefined || !isShortCommitId(ref)) throw error;
    return withRemoteRepository(address, await expandCommitId(address, ref, context), context, work);
  }
}

/** @param ref defaults to the repository's `HEAD` */
export async function withSourceRepository<T>(
  address: string,
  ref: string | undefined,
  context: FetchContext,
  work: (repository: SourceRepository) => Promise<T>,
): Promise<T> {
  const kind = classifyGitAddress(address);
  if (ref !== undefined) validateGitRef(ref);
  if (kind === 'remote') return withRemoteRepository(address, ref, context, work);

  const cwd = path.resolve(context.paths.root, address);
  if (!isReachableDirectory(cwd))
    throw new HubError('unreachable', `The folder ${toSingleLine(address)} doesn't exist.`);
  // `safe.bareRepository` protects against a bare repository that arrives inside a checkout, so it still applies there.
  const isInCheckout = findRepositoryRoot(cwd) === (findRepositoryRoot(context.paths.root) ?? '');
  const bareArgs = isInCheckout ? [] : ['-c', 'safe.bareRepository=all'];
  const run: RunGit = (args, input) => runSourceGit({ cwd, args: [...bareArgs, ...args], input }, context);
  return work({ commit: await resolveCommit(run, ref ?? 'HEAD', ref), run, download: () => Promise.resolve() });
}
