/** Reads Git's configuration. */

import type { AskGit } from '../../base/ask-git';
import { onHubError } from '../../base/errors';
import { askAfresh } from './answers';
import { queryGit, runGit } from './query';
import { mayBeInRepository } from './repository';
import { readGit, splitNul, tryGit } from './stream';

/** Each setting's values, of which the last one usually wins. Only the middle part of a name keeps its case. */
export type GitSettings = ReadonlyMap<string, readonly string[]>;

/** Reads all of a repository's settings with one command. There are none outside a repository, or if Git fails. */
export async function readGitSettings(cwd: string): Promise<GitSettings> {
  const settings = new Map<string, string[]>();
  if (!mayBeInRepository(cwd)) return settings;
  const output = await readGit(cwd, ['config', '--null', '--list']).catch(onHubError(() => ''));
  for (const record of splitNul(output)) {
    const [name = ''] = record.split('\n', 1);
    const values = settings.get(name) ?? [];
    values.push(record.slice(name.length + 1));
    settings.set(name, values);
  }
  return settings;
}

export interface RemoteUrl {
  /** As it is in the configuration. */
  readonly written: string;
  /** What Git fetches from. */
  readonly effective: string;
}

/** Applies the `url.<base>.insteadOf` that matches the longest start of a URL. */
function rewriteUrl(url: string, settings: GitSettings): string {
  let best: { readonly base: string; readonly start: string } | undefined;
  for (const [name, starts] of settings) {
    const base = /^url\.(.*)\.insteadof$/.exec(name)?.[1];
    if (base === undefined) continue;
    for (const start of starts)
      if (url.startsWith(start) && start.length > (best?.start.length ?? -1)) best = { base, start };
  }
  return best === undefined ? url : best.base + url.slice(best.start.length);
}

/** Maps each remote to its URL, in the order of their names. */
export async function readRemotes(cwd: string, askGit: AskGit = askAfresh): Promise<ReadonlyMap<string, RemoteUrl>> {
  const settings = await askGit(readGitSettings, cwd);
  const remotes: [name: string, url: RemoteUrl][] = [];
  for (const [name, urls] of settings) {
    const remote = /^remote\.(.+)\.url$/.exec(name)?.[1];
    // An empty value discards the earlier ones. Git fetches from the first that remains, and only pushes to the others.
    const written = urls[urls.lastIndexOf('') + 1];
    if (remote === undefined || written === undefined) continue;
    remotes.push([remote, { written, effective: rewriteUrl(written, settings) }]);
  }
  return new Map(remotes.sort(([a], [b]) => (a < b ? -1 : 1)));
}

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
export async function readAuthorName(cwd: string, askGit: AskGit): Promise<string | undefined> {
  const name = mayBeInRepository(cwd)
    ? (await askGit(readGitSettings, cwd)).get('user.name')?.at(-1)?.trim()
    : await tryGit(cwd, ['config', 'user.name']);
  return name === '' ? undefined : name;
}

/** Returns the author that a new commit would have, with empty strings if Git doesn't know one. */
export async function readAuthorIdentity(cwd: string): Promise<{ authorName: string; authorEmail: string }> {
  const identity = await tryGit(cwd, ['var', 'GIT_AUTHOR_IDENT']);
  const [, authorName = '', authorEmail = ''] = /^([^<]*) <([^>]*)>/.exec(identity ?? '') ?? [];
  return { authorName, authorEmail };
}

export const listFetchRefspecs = async (
  cwd: string,
  remote: string,
  askGit: AskGit = askAfresh,
): Promise<readonly string[]> => (await askGit(readGitSettings, cwd)).get(`remote.${remote}.fetch`) ?? [];

/** Lists the URLs of all remotes, as they are written in the configuration. */
export const listRemoteUrls = async (cwd: string, askGit?: AskGit): Promise<string[]> =>
  Array.from((await readRemotes(cwd, askGit)).values(), ({ written }) => written);

/** Returns the path of the user's own ignore file, if one is configured. */
export const readExcludesFile = (cwd: string): Promise<string | undefined> =>
  tryGit(cwd, ['config', '--path', '--get', 'core.excludesFile']);

/** Returns the configured `core.hooksPath`, if there is one. */
export async function readHooksPath(repository: string): Promise<string | undefined> {
  const settings = await queryGit(repository, ['config', '--type=path', '--get-all', 'core.hooksPath']).catch(() => '');
  // The last value is ctx's own, which turns hooks off for its Git commands.
  return settings.trimEnd().split('\n').at(-2);
}
