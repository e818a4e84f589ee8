/** Validates what an operator types for a mirror, and keeps credentials out of what is shown. */

import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { shellCommand } from '../../core/base/shell-quote';
import { hideLogins } from '../../core/machine/git/remote-url';
import { toSingleLine } from '../../core/model/entry/untrusted-text';
import { findSecret } from '../../core/model/protocol/secret-scanner';
import type { MirrorSettings } from '../data-dir/mirror-list';

const MAX_ADDRESS_LENGTH = 1_000;
/** Matches `https://host/acme/shop.git`, `ssh://git@host/shop` or `file:///srv/shop`. */
const URL_ADDRESS = /^(?:(?:https?|ssh|git):\/\/[^\s/-][^\s?#]*|file:\/\/.+)$/i;
/** Matches `git@host:acme/shop.git`, but not a path such as `C:\shop`. */
const SCP_ADDRESS = /^(?:\w[^\s@/:]*@)?(?:\w[\w.-]+|\[[\da-f:]+\]):(?![:-]|\/\/)\S+$/i;
/** Matches the start of `https://name:password@host/shop` or `name:password@host:shop`. */
const PASSWORD = /^(?:[a-z+]+:\/\/[^/:@[]*:(?!\d+\/)|[^/:@]+:(?![^@]*\/))[^@]*@/i;
/** Git takes a leading dash for an option, and a colon for the end of a host's or a helper's name. */
const OPTION_OR_REMOTE = /^-|:/;
/** Git allows no space, control character or any of `~^:?*[\` in a branch's name, and no dash at its start. */
const BRANCH_CHARACTERS = /^(?!-)[^\p{Cc} ~^:?*[\\]{1,200}$/u;
/** Git reads `a..b` and `a@{1}` as revisions. */
const REVISION_SYNTAX = /\.\.|@\{/;

const hasControlCharacter = (text: string): boolean => /\p{Cc}/u.test(text);

/**
 * @param cwd the folder that a relative path starts from
 * @throws HubError `usage` for a password, and for anything that Git could take for an option or a helper program
 */
export function parseMirrorAddress(text: string, cwd: string): string {
  const address = text.trim().replace(/^[a-z]+(?=:\/\/)/i, (scheme) => scheme.toLowerCase());
  if (PASSWORD.test(address) || findSecret(address) !== undefined || /^https?:.*\?/.test(address)) {
    throw new HubError('usage', 'The address contains a password, token or query, which would end up in backups.', {
      advice: "Remove it, and give the hub's user an SSH key or a Git credential helper.",
    });
  }

  if (address !== '' && address.length <= MAX_ADDRESS_LENGTH && !hasControlCharacter(address)) {
    if (URL_ADDRESS.test(address) || SCP_ADDRESS.test(address)) return address;
    if (path.isAbsolute(address) || !OPTION_OR_REMOTE.test(address)) return path.resolve(cwd, address);
  }

  throw new HubError('usage', `"${toSingleLine(hideLogins(address), 200)}" is not a Git address.`, {
    advice: 'Use the address that you would clone, such as git@github.com:acme/shop.git.',
  });
}

export function createUnrelatedHistoryError({ url, project, folder }: MirrorSettings): HubError {
  const options = folder === '' ? [] : ['--folder', folder];
  const command = shellCommand`ctx hub mirror ${hideLogins(url)} --project ${project} ${options}`;
  return new HubError(
    'bad_data',
    'The branch has no commit in common with what was mirrored, so nothing was changed.',
    {
      advice: `If it should replace the project's entries, confirm that: ${command}`,
    },
  );
}

/** Normalizes a path in the repository, such as `./services\api/`. The root is ''. */
export function parseRepositoryPath(text: string, flag: string): string {
  const folder = path.posix.normalize(text.trim().replaceAll('\\', '/').replace(/^\/+/, '')).replace(/\/$/, '');
  const leavesRepository = folder === '..' || folder.startsWith('../');
  if (leavesRepository || hasControlCharacter(folder))
    throw new HubError('usage', `${flag} must be a path inside the repository.`);
  return folder === '.' ? '' : folder;
}

/**
 * Like {@link parseRepositoryPath}, but the result starts at the project's folder. The text may start there too, or at
 * the repository's root.
 */
export function parseProjectPath(text: string, folder: string, flag: string): string {
  const file = parseRepositoryPath(text, flag);
  return folder !== '' && file.startsWith(`${folder}/`) ? file.slice(folder.length + 1) : file;
}

/** @throws HubError `usage` for a name that Git doesn't allow, or would take for a pattern */
export function parseBranchName(text: string): string {
  const branch = text.trim().replace(/^refs\/heads\//, '');
  if (BRANCH_CHARACTERS.test(branch) && !REVISION_SYNTAX.test(branch)) return branch;
  throw new HubError('usage', `"${toSingleLine(text)}" is not a valid branch name.`);
}
