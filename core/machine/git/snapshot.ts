/**
 * Reads the state of a checkout with one Git command: its place in the repository, `HEAD` and the branches. Starting Git
 * costs far more than any of these answers, so the functions that need one of them all share this question.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { AskGit } from '../../base/ask-git';
import { HubError, onHubError } from '../../base/errors';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { sha256Hex } from '../files/sha256';
import { hasGitSucceeded } from './process';
import { runGit } from './query';
import { mayBeInRepository } from './repository';

export const PROJECT_FILE = '.context/project.yml';

export interface GitSnapshot {
  /** The folder's path within the repository, with a trailing `/` unless it is empty. */
  readonly prefix: string;
  readonly isShallow: boolean;
  /** Undefined before the first commit. */
  readonly head: string | undefined;
  /** The full name of the branch that is checked out, or undefined if `HEAD` is detached or has no commit. */
  readonly headRef: string | undefined;
  /** Maps each local and remote branch to the ref that it stands for, which is itself unless it is symbolic. */
  readonly branches: ReadonlyMap<string, string>;
  readonly hasStash: boolean;
  /** Changes when `HEAD` or any ref moves, and when a branch is added, renamed or deleted. */
  readonly refsHash: string;
  /** The blob of the folder's {@link PROJECT_FILE} in `HEAD`. It is false if there is none, and undefined if unknown. */
  readonly projectBlob: string | false | undefined;
}

const MAX_REASON_LENGTH = 200;
/** Prints `true` or `false`, which can't be an object's ID or a ref's full name, and so ends a list. */
const END_OF_LIST = '--is-bare-repository';
/** The refs that may be symbolic. Git resolves each one separately, which is too slow for every remote branch. */
const ALIAS_GLOBS = ['--glob=refs/heads/*', '--glob=refs/remotes/*/HEAD'];
/** After these options, Git prints only names, so they have to come last. */
const NAME_ARGS = [
  // A glob without a special character would name a folder.
  ...['--symbolic', '--glob=refs/heads/*', '--glob=refs/remotes/*', '--glob=refs/stas[h]', END_OF_LIST],
  ...[...ALIAS_GLOBS, END_OF_LIST],
  ...['--symbolic-full-name', ...ALIAS_GLOBS, END_OF_LIST, 'HEAD'],
];

/**
 * Git skips the first argument that names nothing, and all that follow it.
 * @throws HubError `config`, whose problem says why Git can't run
 */
async function runRevParse(cwd: string, args: readonly string[]): Promise<string> {
  const command = ['-c', 'core.warnAmbiguousRefs=false', 'rev-parse', '--revs-only', ...args];
  // Leave out damaged refs, as `git for-each-ref` does.
  const result = await runGit(cwd, command, { env: { GIT_REF_PARANOIA: '0' } }).catch(
    onHubError(({ problem }) => {
      throw new HubError('config', `Git can't run here (${problem})`);
    }),
  );
  if (result === undefined) throw new HubError('config', "Git wasn't found");
  if (hasGitSucceeded(result)) return result.stdout.toString();
  const [firstLine = ''] = result.stderr.trim().split('\n');
  throw new HubError(
    'config',
    `Git can't run here (${toSingleLine(firstLine || result.description, MAX_REASON_LENGTH)})`,
  );
}

const splitLists = (output: string): string[][] =>
  output.split(/^(?:true|false)\n/m).map((list) => list.split('\n').slice(0, -1));

/** @throws HubError `config` if there is no repository, or Git can't read it */
export async function readSnapshot(cwd: string): Promise<GitSnapshot> {
  if (!mayBeInRepository(cwd)) throw new HubError('config', "This folder isn't in a Git repository");

  // Asking for a file that `HEAD` lacks costs a second command, so ask only for one that is likely to be there.
  const hasProjectFile = fs.existsSync(path.join(cwd, PROJECT_FILE));
  const objects = hasProjectFile ? ['HEAD', `HEAD:./${PROJECT_FILE}`] : ['HEAD'];
  const idArgs = ['--show-prefix', '--is-shallow-repository', '--all', END_OF_LIST, ...objects, END_OF_LIST];
  const output = await runRevParse(cwd, [...idArgs, ...NAME_ARGS]);

  // A folder's name may have line breaks.
  const [start = '', prefix = '', shallowAnswer] = /^(|.*?\/)\n(true|false)\n/s.exec(output) ?? [];
  const [refIds = [], objectIds = [], ...firstNameLists] = splitLists(output.slice(start.length));
  const [head, projectBlob] = objectIds;
  const needsNames = firstNameLists.length === 0 && (refIds.length > 0 || head !== undefined);
  const nameLists = needsNames ? splitLists(await runRevParse(cwd, NAME_ARGS)) : firstNameLists;
  const [names = [], aliases = [], targets = [], headNames = []] = nameLists;
  const [headName] = headNames;
  if (aliases.length !== targets.length) throw new HubError('config', "Git's branches changed while ctx read them");

  const branches = new Map(names.map((name) => [name, name]));
  for (const [index, alias] of aliases.entries()) branches.set(alias, targets[index] ?? alias);
  const hasStash = branches.delete('refs/stash');

  return {
    prefix,
    isShallow: shallowAnswer === 'true',
    head,
    headRef: headName === 'HEAD' ? undefined : headName,
    branches,
    hasStash,
    refsHash: sha256Hex([head, ...refIds, ...names].join('\n')),
    projectBlob: projectBlob ?? (hasProjectFile || head === undefined ? false : undefined),
  };
}

/** @returns undefined if there is no repository, or Git can't read it */
export const findSnapshot = (cwd: string, askGit: AskGit): Promise<GitSnapshot | undefined> =>
  askGit(readSnapshot, cwd).catch(onHubError(() => undefined));
