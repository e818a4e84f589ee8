/** Interprets the address of a Git remote, without using the network. */

import path from 'node:path';
import querystring from 'node:querystring';
import { findRepositoryRoot, isRepositoryRoot } from './repository';

/** Matches the start of a local path: `file://`, `/`, `.`, `~` or a drive such as `C:/`. */
const LOCAL_PATH = /^(?:file:\/\/|[./~]|[a-z]:\/)/i;
const trimRepositoryPath = (location: string): string => location.replace(/\/?(?:\.git)?\/?$/, '');

interface RemoteUrl {
  /** In lowercase, like the host name. `ssh` for `host:path`. */
  readonly scheme: string;
  readonly hostname: string;
  readonly port: string | undefined;
  /** Without a leading slash or `.git`. */
  readonly repositoryPath: string;
  /** Whether the URL has a query, or a login with a slash. It may then have been split in the wrong place. */
  readonly isAmbiguous: boolean;
}

/**
 * Parses `https://host/path`, `ssh://host:port/path` or `user@host:path`. Drops the user, password and query, which may
 * be credentials.
 * @returns undefined for a local path
 */
export function parseRemoteUrl(url: string): RemoteUrl | undefined {
  const text = url.trim().replaceAll('\\', '/');
  if (text === '' || LOCAL_PATH.test(text)) return undefined;
  const [, scheme, address = ''] = /^(?:([a-z][\w+.:-]*):\/\/)?(.*)$/is.exec(text) ?? [];

  // A password may contain an unescaped slash, so drop everything up to the last @.
  const hostStart = address.lastIndexOf('@') + 1;
  const [hostAndPath = ''] = address.slice(hostStart).split(/[?#]/, 1);

  // Without a scheme, a colon starts the path and not a port. An IPv6 address is in brackets.
  const hostPattern = scheme === undefined ? /^(\[[^\]]*\]|[^/:]*):?\/?/ : /^(\[[^\]]*\]|[^/:]*)(?::(\d*))?\/?/;
  const [prefix = '', hostname = '', port] = hostPattern.exec(hostAndPath) ?? [];
  return {
    scheme: scheme?.toLowerCase() ?? 'ssh',
    hostname: hostname.toLowerCase(),
    port,
    repositoryPath: trimRepositoryPath(hostAndPath.slice(prefix.length)),
    isAmbiguous: address.slice(0, hostStart).includes('/') || /[?#]/.test(address),
  };
}

/** Removes the login from each HTTP address in a text, because some hosts take a token as the user name. */
export const hideLogins = (text: string): string => text.replaceAll(/\b(https?:\/\/)[^\s/]*@/gi, '$1');

/** Whether an HTTP address has a user name that may be a token. Azure DevOps repeats the organization there. */
export function hasLogin(address: string): boolean {
  const [, login, owner] = /^https?:\/\/([^\s/]*)@[^/]*\/?([^/]*)/.exec(address) ?? [];
  return login !== undefined && login !== owner;
}

/** Reduces a remote's URL to `host/path`. This form is stored in `project.yml`, so it must not change. */
export function normalizeRemoteUrl(url: string): string {
  const remote = parseRemoteUrl(url);
  if (remote === undefined) {
    const localPath = url.trim().replaceAll('\\', '/');
    return trimRepositoryPath(localPath.replace(/^file:\/\//i, ''));
  }
  return [remote.hostname, remote.repositoryPath.toLowerCase()].filter((part) => part !== '').join('/');
}

/**
 * Turns an SSH host into the host of the website. `ssh.github.com`, which serves port 443, and an alias for one of
 * several accounts, such as `github.com-work`, both become `github.com`.
 */
export const toWebHostname = (hostname: string): string =>
  hostname.replace(/^(?:alt|vs-)?ssh\.|-ssh(?=\.)/, '').replace(/(\.(?:com|org|net|io))[-_][^.]*$/, '$1');

/** Removes what a code host adds to only one of a repository's addresses. */
function toCanonicalLocation({ hostname, repositoryPath }: RemoteUrl): { host: string; location: string } {
  const host = toWebHostname(hostname);
  // Azure DevOps used to have a host name for each organization.
  const [isOldAzure, organization] = /^(?:([^.]+)\.)?visualstudio\.com$/.exec(host) ?? [];
  const location = querystring
    .unescape(organization === undefined ? repositoryPath : `${organization}/${repositoryPath}`)
    .toLowerCase()
    // Azure DevOps has `v3/org/project/name` and `org/project/_git/name`, and omits a project of the same name.
    .replace(/^v3\/(?=[^/]+\/[^/]+\/[^/]+$)/, '')
    .replace(/^([^/]+)\/defaultcollection\//, '$1/')
    .replace(/^([^/]+)\/_git\/([^/]+)$/, '$1/$2/$2')
    .replace(/\/_(?:git|ssh)\//, '/')
    // Bitbucket Data Center has `scm/project/name` over HTTPS, perhaps after a context path.
    .replace(/^(?:[^/]+\/)?scm\/(?=[^/]+\/[^/]+$)/, '');
  return { host: isOldAzure === undefined ? host : 'dev.azure.com', location };
}

/** Whether `alias` has a word in place of the top-level domain of `host`, as in `github-work` or `github.work`. */
const isNamedAfter = (alias: string, host: string): boolean =>
  alias.replace(/(?:[-_]|\.(?!(?:com|org|net|\w\w)$))[a-z\d]+$/, '.') === host.replace(/\.[^.]*$/, '.');

/**
 * Whether `alias` may be a `Host` in an SSH configuration: a name without a domain, or `host` with a suffix or prefix.
 */
const mayBeAlias = (alias: string, host: string): boolean =>
  !alias.includes('.') ||
  isNamedAfter(alias, host) ||
  ['-', '_', '.'].some((separator) => alias.startsWith(host + separator) || alias.endsWith(separator + host));

/** Matches a path at which a server is often installed, or Gerrit's `a/` for signing in. SSH addresses have neither. */
const WEB_PREFIX = /^(?:(?:git|gitlab|gitea|forgejo|gerrit|r|tfs)\/)?(?:a\/)?$/;

/** Whether two paths are the same, apart from a {@link WEB_PREFIX} on the first. */
const isWebPathOf = (webPath: string, location: string): boolean =>
  webPath.endsWith(location) && WEB_PREFIX.test(webPath.slice(0, webPath.length - location.length));

/** Git keeps the `..` of `git clone ../shop.git` in the absolute path that it records. */
const resolveDots = (location: string): string => (location === '' ? '' : path.posix.normalize(location));

/**
 * Whether a remote leads to a recorded repository. Only SSH has aliases.
 * @param recorded a result of {@link normalizeRemoteUrl}. It lacks the scheme, so only an obvious alias is accepted.
 * @param url the remote's URL as Git has it
 */
export function isSameRepository(recorded: string, url: string): boolean {
  const [recordedRemote, remote] = [recorded, url].map(parseRemoteUrl);
  if (recordedRemote === undefined || remote === undefined)
    return resolveDots(normalizeRemoteUrl(recorded)) === resolveDots(normalizeRemoteUrl(url));

  const first = toCanonicalLocation(recordedRemote);
  const second = toCanonicalLocation(remote);
  const isSameHost =
    first.host === second.host ||
    isNamedAfter(first.host, second.host) ||
    (remote.scheme.includes('ssh') && mayBeAlias(second.host, first.host));
  return isSameHost && (isWebPathOf(first.location, second.location) || isWebPathOf(second.location, first.location));
}

/**
 * Returns the end of a remote's path, such as `acme/api`, which all of a repository's addresses have in common. Their
 * hosts can differ, because of an SSH alias or a CI runner's internal address.
 */
export function getOwnerAndName(url: string): string {
  const remote = parseRemoteUrl(url);
  const location = remote === undefined ? resolveDots(normalizeRemoteUrl(url)) : toCanonicalLocation(remote).location;
  const segments = location.split('/');
  const owner = segments.at(-2) ?? '';
  const name = segments.at(-1) ?? '';
  return owner === '' || WEB_PREFIX.test(`${owner}/`) ? name : `${owner}/${name}`;
}

/** Whether a remote has a working tree. On another machine, only a path that ends in `/.git` shows that. */
export function isWorkingCopyUrl(url: string, cwd: string): boolean {
  if (/[/\\]\.git[/\\]?$/.test(url)) return true;
  const folder = url.replace(/^file:\/\/(?:\/(?=[a-z]:))?/i, '');
  return folder !== '' && isRepositoryRoot(path.resolve(findRepositoryRoot(cwd) ?? cwd, folder));
}
