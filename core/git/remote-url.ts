/** Interprets the address of a Git remote, without using the network. */
import path from 'node:path';
import { findRepositoryRoot, isRepositoryRoot } from './repository';

/**
 * Reduces a remote's URL to `host/path`, so that its HTTPS and SSH forms are equal. Drops the user, password and query,
 * which may be credentials.
 */
export function normalizeRemoteUrl(url: string): string {
  const text = url.trim().replaceAll('\\', '/');
  const trimEnd = (location: string): string => location.replace(/\/?(?:\.git)?\/?$/, '');
  if (/^(?:file:\/\/|[./~]|[a-z]:\/)/i.test(text)) return trimEnd(text.replace(/^file:\/\//i, ''));
  const schemeEnd = text.indexOf('://');
  const address = schemeEnd === -1 ? text : text.slice(schemeEnd + '://'.length);
  // A password may contain an unescaped slash, so drop everything up to the last @.
  const [hostAndPath = ''] = address.slice(address.lastIndexOf('@') + 1).split(/[?#]/, 1);
  const separator = schemeEnd === -1 ? /^([^/:]+):\/?/ : /^([^/]+):\d*\//;
  return trimEnd(hostAndPath.replace(separator, '$1/')).toLowerCase();
}

/** Whether a remote has a working tree. On another machine, only a path that ends in `/.git` shows that. */
export function isWorkingCopyUrl(url: string, cwd: string): boolean {
  if (/[/\\]\.git[/\\]?$/.test(url)) return true;
  const folder = url.replace(/^file:\/\/(?:\/(?=[a-z]:))?/i, '');
  return folder !== '' && isRepositoryRoot(path.resolve(findRepositoryRoot(cwd) ?? cwd, folder));
}
