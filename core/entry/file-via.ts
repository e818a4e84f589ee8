/** The `meta.via` of a version that was shared from a file: `file in repository <id> at <URL>`. No I/O. */
import { MAX_META_VALUE_BYTES } from '../base/limits';
import { toSafeLink } from './untrusted-markdown';
import type { EntryMeta } from './entry';

export interface FileVia {
  readonly repository?: string | undefined;
  /** The project's folder on its code host, with a trailing slash. Any client can claim any HTTPS address. */
  readonly filesUrl?: string | undefined;
}

const FILE_VIA = /^file(?: in repository ([\da-f]+))?(?: at (\S+))?$/;

export function formatFileVia({ repository, filesUrl }: FileVia): string {
  const via = repository === undefined ? 'file' : `file in repository ${repository}`;
  const viaWithUrl = filesUrl === undefined ? via : `${via} at ${filesUrl}`;
  return viaWithUrl.length <= MAX_META_VALUE_BYTES ? viaWithUrl : via;
}

/** @returns `undefined` if the version wasn't shared from a file, or doesn't say */
export function parseFileVia(via = ''): FileVia | undefined {
  const [match, repository, urlText = ''] = FILE_VIA.exec(via) ?? [];
  if (match === undefined) return undefined;
  const url = toSafeLink(urlText);
  const isFolder = url?.pathname.endsWith('/') === true && url.href === url.origin + url.pathname;
  return { repository, filesUrl: isFolder ? url.href : undefined };
}

/** The path from a repository's page to its files on GitLab, GitHub, Gitea and Bitbucket, and the path to a branch. */
const BRANCH_PATHS = [
  ['/-/blob/HEAD/', '/-/tree/'],
  ['/blob/HEAD/', '/tree/'],
  ['/src/branch/', '/src/branch/'],
  ['/src/HEAD/', '/branch/'],
] as const;

/** Returns the page of a draft's branch on its code host, which leads to its pull request. */
export function findBranchUrl({ via, draft: branch = '' }: EntryMeta = {}): string | undefined {
  const { filesUrl = '' } = (branch === '' ? undefined : parseFileVia(via)) ?? {};
  const [filesPath, branchPath] = BRANCH_PATHS.find(([path]) => filesUrl.includes(path)) ?? [];
  if (filesPath === undefined) return undefined;
  // Parentheses would end a Markdown link.
  const name = encodeURIComponent(branch).replaceAll('%2F', '/').replaceAll('(', '%28').replaceAll(')', '%29');
  return filesUrl.slice(0, filesUrl.indexOf(filesPath)) + branchPath + name;
}
