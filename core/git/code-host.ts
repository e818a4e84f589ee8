/** Works out where a repository is hosted from its remote, without using the network. */
import fs from 'node:fs';
import path from 'node:path';
import { toRelativePath } from '../machine/files/relative-path';
import { findDefaultBranch, readMainRemoteUrl } from './default-branch';
import { parseRemoteUrl, toWebHostname } from './remote-url';
import { findRepositoryRoot } from './repository';

export function guessHostKind(hostname: string, repositoryRoot: string): 'github' | 'gitlab' | 'gitea' | undefined {
  if (hostname.includes('github')) return 'github';
  if (hostname.includes('gitlab')) return 'gitlab';
  const hasPath = (name: string): boolean => fs.existsSync(path.join(repositoryRoot, name));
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

/** Returns the part of a file's URL between the repository and the path, for the default branch. */
async function findBrowsePath(hostname: string, repositoryRoot: string): Promise<string | undefined> {
  if (hostname === 'bitbucket.org') return 'src/HEAD';
  const kind = guessHostKind(hostname, repositoryRoot);
  if (kind !== 'gitea') return kind && { github: 'blob/HEAD', gitlab: '-/blob/HEAD' }[kind];
  const branch = await findDefaultBranch(repositoryRoot);
  return branch && `src/branch/${encodePath(branch.name)}`;
}

const encodePath = (file: string): string => file.split('/').map(encodeURIComponent).join('/');

/** Returns the URL of a folder on its code host, with a trailing slash, or `undefined` if the host isn't known. */
export async function findFilesUrl(folder: string): Promise<string | undefined> {
  const repositoryRoot = findRepositoryRoot(folder);
  if (repositoryRoot === undefined) return undefined;
  const page = toRepositoryPage((await readMainRemoteUrl(repositoryRoot)) ?? '');
  const browsePath = page && (await findBrowsePath(page.hostname, repositoryRoot));
  if (page === undefined || browsePath === undefined) return undefined;
  const prefix = encodePath(toRelativePath(repositoryRoot, folder));
  return `${page.href}/${browsePath}/${prefix === '' ? '' : `${prefix}/`}`;
}
