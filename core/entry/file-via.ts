/** The `meta.via` of a version that was shared from a file: `file in repository <id> at <URL>`. No I/O. */
import { MAX_META_VALUE_BYTES } from '../base/limits';
import { toSafeLink } from './untrusted-markdown';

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
