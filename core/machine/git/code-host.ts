/** Works out where a repository is hosted from its remote, without using the network. */

import fs from 'node:fs';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { toRelativePath } from '../files/relative-path';
import { findDefaultBranch, readMainRemoteUrl } from './default-branch';
import { parseRemoteUrl, toWebHostname } from './remote-url';
import { findRepositoryRoot } from './repository';

type HostKind = 'github' | 'gitlab' | 'gitea';
/** The files and folders that tell which kind of host a repository is on. */
export const HOST_FILES = ['.gitea', '.forgejo', '.gitlab-ci.yml', '.github'] as const;
type PathTest = (name: (typeof HOST_FILES)[number]) => boolean;

const toPathTest =
  (repositoryRoot: string): PathTest =>
  (name) =>
    fs.existsSync(path.join(repositoryRoot, name));

export const guessHostKind = (hostname: string, repositoryRoot: string): HostKind | undefined =>
  findHostKind(hostname, toPathTest(repositoryRoot));

/** Goes by the host's name, and otherwise by the CI files that the repository has. */
function findHostKind(hostname: string, hasPath: PathTest): HostKind | undefined {
  if (hostname.includes('github')) return 'github';
  if (hostname.includes('gitlab')) return 'gitlab';
  if (/gitea|forgejo|^codeberg\.org$/.test(hostname) || hasPath('.gitea') || hasPath('.forgejo')) return 'gitea';
  if (hasPath('.gitlab-ci.yml')) return 'gitlab';
  return hasPath('.github') ? 'github' : undefined;
}

/** Converts an HTTPS or SSH remote to the repository's page, without credentials. */
function toRepositoryPage(url: string): URL | undefined {
  const remote = parseRemoteUrl(url);
  if (remote === undefined || remote.isAmbiguous || !['https', 'ssh', 'git'].includes(remote.scheme)) return undefined;
  const { scheme, hostname, port = '', repositoryPath } = remote;
  const webHost = scheme === 'https' ? `${hostname}:${port}` : toWebHostname(hostname);
  const page = `https://${webHost}/${repositoryPath}`;
  return webHost.includes('.') && URL.canParse(page) ? new URL(page) : undefined;
}

const encodePath = (file: string): string => file.split('/').map(encodeURIComponent).join('/');

/** The part of a file's URL between the repository and the branch. */
const BROWSE_PATHS = { github: 'blob', gitlab: '-/blob', gitea: 'src/branch', bitbucket: 'src' };

export interface HostedFolder {
  readonly remoteUrl: string;
  /** Relative to the repository, or ''. */
  readonly folder: string;
  readonly hasPath: PathTest;
  /** @param acceptsHead whether the host takes `HEAD` for its default branch */
  readonly findBranch: (acceptsHead: boolean) => Promise<string | undefined>;
}

/** Returns the URL of a folder on its code host, with a trailing slash, or `undefined` if the host isn't known. */
export async function buildFilesUrl({
  remoteUrl,
  folder,
  hasPath,
  findBranch,
}: HostedFolder): Promise<string | undefined> {
  const page = toRepositoryPage(remoteUrl);
  if (page === undefined) return undefined;
  const kind = page.hostname === 'bitbucket.org' ? 'bitbucket' : findHostKind(page.hostname, hasPath);
  if (kind === undefined) return undefined;

  const acceptsHead = kind !== 'gitea';
  const branch = await findBranch(acceptsHead);
  if (branch === undefined) return undefined;

  const folderPath = folder === '' ? '' : `${encodePath(folder)}/`;
  return `${page.href}/${BROWSE_PATHS[kind]}/${encodePath(branch)}/${folderPath}`;
}

/** Like {@link buildFilesUrl}, for a checkout's folder on the default branch. */
export async function findFilesUrl(folder: string, askGit?: AskGit): Promise<string | undefined> {
  const repositoryRoot = findRepositoryRoot(folder);
  if (repositoryRoot === undefined) return undefined;
  return buildFilesUrl({
    remoteUrl: (await readMainRemoteUrl(folder, askGit)) ?? '',
    folder: toRelativePath(repositoryRoot, folder),
    hasPath: toPathTest(repositoryRoot),
    findBranch: async (acceptsHead) => (acceptsHead ? 'HEAD' : (await findDefaultBranch(folder, askGit))?.name),
  });
}
