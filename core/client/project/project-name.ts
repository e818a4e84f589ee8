/** Derives the name that the hub knows a project by. */

import path from 'node:path';
import { HubError } from '../../base/errors';
import { readMainRemoteUrl } from '../../machine/git/default-branch';
import { readFolderPrefix } from '../../machine/git/file-history';
import { findNamingRoot } from '../../machine/git/repository';
import { normalizeProjectName } from '../../machine/lookup/typed-names';
import { isProjectName, toProjectName } from '../../model/entry/entry';
import { getDefaultProjectName } from './project-directory';

/** Returns the name of the repository's owner, or of whatever else the project is in. */
async function readOwnerName(root: string): Promise<string> {
  const prefix = await readFolderPrefix(root).catch(() => '');
  const mainRoot = findNamingRoot(root);
  // In a monorepo, use the repository's name as the prefix.
  if (prefix !== '') return getDefaultProjectName(path.join(mainRoot, path.relative(prefix, '')));
  const remoteUrl = (await readMainRemoteUrl(root)) ?? '';
  const segments = path.posix.normalize(remoteUrl.replaceAll('\\', '/')).match(/[^/:]+/g);
  return segments?.at(-2) ?? getDefaultProjectName(path.dirname(mainRoot));
}

/** Suggests another project name, prefixed with the repository's owner, such as `acme-api`. */
export async function suggestProjectName(root: string, takenName: string): Promise<string> {
  const name = toProjectName(`${await readOwnerName(root)}-${takenName}`);
  // Nothing is left of an owner such as `..` in a valid name.
  return name === takenName ? toProjectName(`new-${takenName}`) : name;
}

/**
 * Like {@link normalizeProjectName}.
 * @throws HubError `usage` if the result isn't a valid name
 */
export function requireProjectName(text: string): string {
  const name = normalizeProjectName(text);
  if (isProjectName(name)) return name;
  const advice = 'Use up to 64 characters of a-z 0-9 . _ - and begin with a letter or digit.';
  throw new HubError('usage', `"${name}" is not a valid project name. ${advice}`);
}
