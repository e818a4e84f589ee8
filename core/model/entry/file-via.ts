/** The `meta.via` of a version that was shared from a file: `file in repository <id> at <URL>`. */

import { MAX_META_VALUE_BYTES } from '../../base/limits';
import type { EntryMeta } from './entry';
import { toSafeLink } from './untrusted-markdown';

export interface FileVia {
  readonly repository?: string | undefined;
  /** The project's folder on its code host, with a trailing slash. Any client can claim any HTTPS address. */
  readonly filesUrl?: string | undefined;
  /** The folder in the project at which the entry's links start, with a trailing slash. */
  readonly linkFolder?: string | undefined;
}

const FILE_VIA = /^file(?: in repository ([\da-f]+))?(?: at (\S+))?$/;

export function formatFileVia({ repository, filesUrl }: FileVia): string {
  const via = repository === undefined ? 'file' : `file in repository ${repository}`;
  const viaWithUrl = filesUrl === undefined ? via : `${via} at ${filesUrl}`;
  return viaWithUrl.length <= MAX_META_VALUE_BYTES ? viaWithUrl : via;
}

/**
 * Adds the folder of an entry's file, as a detour such as `.context/../`. A reader that only
 * resolves the path gets the same page.
 */
export function addLinkFolder(via: string, linkFolder: string | undefined): string {
  if (linkFolder === undefined || !FILE_VIA.test(via)) return via;
  const names = linkFolder.split('/').slice(0, -1);
  const detour = `${names.map(encodeURIComponent).join('/')}/${'../'.repeat(names.length)}`;
  const separator = via.includes(' at ') ? '' : ' at ';
  const longerVia = via + separator + detour;
  return longerVia.length <= MAX_META_VALUE_BYTES ? longerVia : via;
}

/** Matches the detour that {@link addLinkFolder} adds, such as `.context/decisions/../../`, and captures its folder. */
const DETOUR = /(?<=^|\/)(\.context\/(?:(?!\.\.\/)[^/]+\/)*)(?:\.\.\/)+$/;

function parseLinkFolder(urlText: string): string | undefined {
  const [, folder] = DETOUR.exec(urlText) ?? [];
  try {
    return folder && decodeURIComponent(folder);
  } catch {
    return undefined;
  }
}

/** @returns `undefined` if the version wasn't shared from a file, or doesn't say */
export function parseFileVia(via = ''): FileVia | undefined {
  const [match, repository, urlText = ''] = FILE_VIA.exec(via) ?? [];
  if (match === undefined) return undefined;
  const url = toSafeLink(urlText.replace(DETOUR, ''));
  const isFolder = url?.pathname.endsWith('/') === true && url.href === url.origin + url.pathname;
  const linkFolder = parseLinkFolder(urlText);
  return { repository, filesUrl: isFolder ? url.href : undefined, ...(linkFolder !== undefined && { linkFolder }) };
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
  if (branch === '') return undefined;
  const filesUrl = parseFileVia(via)?.filesUrl ?? '';
  const [filesPath, branchPath] = BRANCH_PATHS.find(([path]) => filesUrl.includes(path)) ?? [];
  if (filesPath === undefined) return undefined;

  // Parentheses would end a Markdown link.
  const name = encodeURIComponent(branch).replaceAll('%2F', '/').replaceAll('(', '%28').replaceAll(')', '%29');
  return filesUrl.slice(0, filesUrl.indexOf(filesPath)) + branchPath + name;
}
