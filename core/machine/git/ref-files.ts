/** Reads branches and remotes from the files in `.git`, for when Git can't run. Whatever it can't read is unknown. */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { userHome } from '../files/platform';
import { readRegularFile } from '../files/regular-file';
import { findGitCommonDir, findGitDir, findRepositoryRoot } from './repository';

export interface BranchRef {
  /** The ref that this one stands for, which is itself unless it is symbolic. */
  readonly target: string;
  readonly trackedRemote: string;
}

/** What a repository says about its branches. */
export interface BranchFacts {
  /** The local and remote branches, by their full names. */
  readonly refs: ReadonlyMap<string, BranchRef>;
  readonly remoteUrls: ReadonlyMap<string, string>;
  /** The value of `init.defaultBranch`. */
  readonly initialName: string | undefined;
}

const BRANCH_FOLDERS = ['refs/heads', 'refs/remotes'];
/** Matches `[core]` and `[remote "origin"]`. */
const SECTION = /^\s*\[([\w.-]+)(?:\s+"(.*)")?\]/;
/** Matches `name = value`, with or without quotes, up to a comment. */
const SETTING = /^\s*([\w-]+)\s*=\s*(?:"(.*)"|([^#;]*))/;

async function readText(file: string): Promise<string> {
  const result = await readRegularFile(file).catch(onHubError(() => undefined));
  return result?.bytes.toString() ?? '';
}

const parseSymbolicRef = (text: string): string | undefined => /^ref: (\S+)/.exec(text)?.[1];

/**
 * Finds the folders that contain `HEAD` and the branches.
 * @returns undefined without a readable repository, and for reftable, whose `HEAD` file is only a placeholder
 */
function findRefFolders(cwd: string): { readonly gitDir: string; readonly commonDir: string } | undefined {
  const repository = findRepositoryRoot(cwd);
  if (repository === undefined) return undefined;
  try {
    const commonDir = findGitCommonDir(repository);
    return fs.existsSync(path.join(commonDir, 'reftable')) ? undefined : { gitDir: findGitDir(repository), commonDir };
  } catch {
    return undefined;
  }
}

/** @returns the full name of the branch, or undefined if `HEAD` is detached or unknown */
export async function readHeadFile(cwd: string): Promise<string | undefined> {
  const folders = findRefFolders(cwd);
  return folders && parseSymbolicRef(await readText(path.join(folders.gitDir, 'HEAD')));
}

/** Reads settings by names such as `remote.origin.url`. A later file wins, and includes aren't followed. */
async function readSettings(files: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const settings = new Map<string, string>();
  for (const file of files) {
    let section = '';
    for (const line of (await readText(file)).split('\n')) {
      const [, name, subsection] = SECTION.exec(line) ?? [];
      if (name !== undefined) section = name.toLowerCase() + (subsection === undefined ? '' : `.${subsection}`);
      const [, key, quotedValue, plainValue = ''] = SETTING.exec(line) ?? [];
      if (key !== undefined) settings.set(`${section}.${key.toLowerCase()}`, quotedValue ?? plainValue.trim());
    }
  }
  return settings;
}

/** Maps each branch to the ref that it stands for. */
async function readRefTargets(commonDir: string): Promise<ReadonlyMap<string, string>> {
  const targets = new Map<string, string>();
  const packedRefs = await readText(path.join(commonDir, 'packed-refs'));
  for (const [, ref = ''] of packedRefs.matchAll(/^[0-9a-f]+ (refs\/(?:heads|remotes)\/\S+)/gm)) targets.set(ref, ref);

  for (const folder of BRANCH_FOLDERS.filter((name) => fs.existsSync(path.join(commonDir, name)))) {
    for (const name of fs.readdirSync(path.join(commonDir, folder), { recursive: true, encoding: 'utf8' })) {
      const ref = `${folder}/${name.replaceAll(path.sep, '/')}`;
      const text = await readText(path.join(commonDir, ref));
      if (text !== '' && !ref.endsWith('.lock')) targets.set(ref, parseSymbolicRef(text) ?? ref);
    }
  }
  return targets;
}

/**
 * Reads the branches, the remotes and the settings that tell which branch is the default.
 * @returns undefined if the files can't be read
 */
export async function readBranchFiles(cwd: string): Promise<BranchFacts | undefined> {
  const commonDir = findRefFolders(cwd)?.commonDir;
  if (commonDir === undefined || (await readText(path.join(commonDir, 'config'))) === '') return undefined;
  const targets = await readRefTargets(commonDir).catch(() => undefined);
  if (targets === undefined) return undefined;
  const settings = await readSettings([path.join(userHome(process.env), '.gitconfig'), path.join(commonDir, 'config')]);

  const refs = new Map<string, BranchRef>();
  for (const [ref, target] of targets) {
    const trackedRemote = settings.get(`branch.${ref.replace('refs/heads/', '')}.remote`) ?? '';
    // A remote's `HEAD` may still name a branch that was deleted.
    if (targets.has(target)) refs.set(ref, { target, trackedRemote });
  }

  const remoteUrls = new Map<string, string>();
  for (const key of [...settings.keys()].sort()) {
    const remote = /^remote\.(.+)\.url$/.exec(key)?.[1];
    if (remote !== undefined) remoteUrls.set(remote, settings.get(key) ?? '');
  }
  return { refs, remoteUrls, initialName: settings.get('init.defaultbranch') };
}
