/** Reads Git's configuration. */

import { onHubError } from '../../base/errors';
import { queryGit, runGit } from './query';
import { readGitLines, tryGit } from './stream';

/** Returns Git's `user.name` for a folder, or `undefined` if it isn't set or Git is unavailable. */
export async function readGitUserName(cwd: string, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  const result = await runGit(cwd, ['config', '--get', 'user.name'], { env }).catch(onHubError(() => undefined));
  const name = result?.stdout.toString().trim();
  return name === '' ? undefined : name;
}

const USER_SCOPES = ['system', 'global', 'command'];

/** Returns the user's `core.editor`. A repository's own setting is ignored, because it could name any program. */
export async function readGitEditor(cwd: string, env: NodeJS.ProcessEnv): Promise<string | undefined> {
  const args = ['config', '--null', '--show-scope', '--get-all', 'core.editor'];
  const result = await runGit(cwd, args, { env }).catch(onHubError(() => undefined));

  // Scopes and values alternate, and a later value overrides an earlier one.
  const parts = (result?.stdout.toString() ?? '').split('\0');
  const isUsersValue = (index: number): boolean => index % 2 === 1 && USER_SCOPES.includes(parts[index - 1] ?? '');
  return parts.findLast((_, index) => isUsersValue(index));
}

/** Like {@link readGitUserName}, but with this process's environment. */
export async function readAuthorName(cwd: string): Promise<string | undefined> {
  const name = await tryGit(cwd, ['config', 'user.name']);
  return name === '' ? undefined : name;
}

/** Returns the author that a new commit would have, with empty strings if Git doesn't know one. */
export async function readAuthorIdentity(cwd: string): Promise<{ authorName: string; authorEmail: string }> {
  const identity = await tryGit(cwd, ['var', 'GIT_AUTHOR_IDENT']);
  const [, authorName = '', authorEmail = ''] = /^([^<]*) <([^>]*)>/.exec(identity ?? '') ?? [];
  return { authorName, authorEmail };
}

export const listFetchRefspecs = (cwd: string, remote: string): Promise<string[]> =>
  readGitLines(cwd, ['config', '--get-all', `remote.${remote}.fetch`]);

/** Lists the URLs of all remotes, as they are written in the configuration. */
export async function listRemoteUrls(cwd: string): Promise<string[]> {
  const settings = await queryGit(cwd, ['config', '--get-regexp', String.raw`^remote\..*\.url$`]).catch(() => '');
  // Each line has the setting's name, a space and the URL.
  return [...settings.matchAll(/^\S+ (.+)/gm)].map(([, url = '']) => url);
}

/** Returns the path of the user's own ignore file, if one is configured. */
export const readExcludesFile = (cwd: string): Promise<string | undefined> =>
  tryGit(cwd, ['config', '--path', '--get', 'core.excludesFile']);

/** Returns the configured `core.hooksPath`, if there is one. */
export async function readHooksPath(repository: string): Promise<string | undefined> {
  const settings = await queryGit(repository, ['config', '--type=path', '--get-all', 'core.hooksPath']).catch(() => '');
  // The last value is ctx's own, which turns hooks off for its Git commands.
  return settings.trimEnd().split('\n').at(-2);
}
