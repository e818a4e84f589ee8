/** Finds a project and knows the paths of its files. Does not read or write them. */
import fs from 'node:fs';
import path from 'node:path';
import { mapEntryTypes, getTypeInfo } from '../../entry/entry-types';
import { toProjectName, type EntryType } from '../../entry/entry';
import { HubError } from '../../base/errors';
import { withFileErrors } from '../../machine/files/file-errors';

export const CONTEXT_DIR = '.context';

/** The paths in a project that are the same for everyone who works in it. */
export interface ProjectPaths {
  readonly root: string;
  readonly contextDir: string;
  readonly files: Readonly<Record<EntryType, string>>;
  /** Ignored by git. Contains a folder for each user who works here; see `hub-folder.ts`. */
  readonly hubDir: string;
  /** Held while a local file is read, changed and written. */
  readonly filesLock: string;
}

export function projectPaths(root: string): ProjectPaths {
  const contextDir = path.join(root, CONTEXT_DIR);
  const hubDir = path.join(contextDir, 'hub');
  const files = mapEntryTypes((type) => path.join(contextDir, getTypeInfo(type).file));
  return { root, contextDir, files, hubDir, filesLock: path.join(hubDir, '.files.lock') };
}

function isDirectory(file: string): boolean {
  // It fails for example for a link to itself, or another user's folder.
  return withFileErrors('read', file, () => fs.statSync(file, { throwIfNoEntry: false })?.isDirectory() === true);
}

function* withParents(dir: string): Generator<string> {
  yield dir;
  const parent = path.dirname(dir);
  if (parent !== dir) yield* withParents(parent);
}

const holdsGit = (dir: string): boolean => fs.existsSync(path.join(dir, '.git'));

/** The nearest folder with a `.context`, but not beyond the repository or the home folder: that one is unrelated. */
export function findProject(cwd: string, home: string): ProjectPaths | undefined {
  for (const dir of withParents(path.resolve(cwd))) {
    if (isDirectory(path.join(dir, CONTEXT_DIR))) return projectPaths(dir);
    if (dir === path.resolve(home) || holdsGit(dir)) return undefined;
  }
  return undefined;
}

export function requireProject(cwd: string, home: string): ProjectPaths {
  const project = findProject(cwd, home);
  if (project !== undefined) return project;
  throw new HubError('config', `No ${CONTEXT_DIR} folder in ${cwd} or above it. Run "ctx init" in the project first.`);
}

/** The root of the repository that contains `dir`. */
export const findRepositoryRoot = (dir: string): string | undefined =>
  [...withParents(path.resolve(dir))].find(holdsGit);

/** Where `ctx init` creates a project: the root of the repository that contains `cwd`, or `cwd` itself. */
export const chooseProjectRoot = (cwd: string): string => findRepositoryRoot(cwd) ?? path.resolve(cwd);

/** The folder with the configuration that all worktrees of a repository share. */
export function findGitCommonDir(repository: string): string {
  const entry = path.join(repository, '.git');
  if (isDirectory(entry)) return entry;
  const named = /^gitdir: (.*)/.exec(fs.readFileSync(entry, 'utf8'))?.[1] ?? '';
  const own = path.resolve(repository, named);
  const common = path.join(own, 'commondir');
  return fs.existsSync(common) ? path.resolve(own, fs.readFileSync(common, 'utf8').trim()) : own;
}

/** A linked worktree is the same project as the folder that its repository was cloned into. @returns that folder */
export function findMainWorktreeRoot(root: string): string {
  const repository = findRepositoryRoot(root);
  if (repository === undefined || isDirectory(path.join(repository, '.git'))) return root;
  try {
    const common = findGitCommonDir(repository);
    // A submodule has a repository of its own, inside that of the others.
    if (path.basename(common) !== '.git') return root;
    return path.join(path.dirname(common), path.relative(repository, root));
  } catch {
    return root;
  }
}

/** Writes names of other scripts with Latin letters, so that two of them stay different and can be read. */
function latin(name: string): string {
  if (!/[^\p{Script=Latin}\p{Script=Common}\p{Script=Inherited}]/u.test(name)) return name;
  // It has a large table, which few projects need.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return (require('any-ascii') as { readonly default: (text: string) => string }).default(name);
}

/** The name that other projects see as origin, unless the user chooses another one. */
export const defaultProjectName = (root: string): string =>
  toProjectName(latin(path.basename(findMainWorktreeRoot(path.resolve(root)))));
