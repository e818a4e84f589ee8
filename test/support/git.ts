/** Runs Git commands in a test project. */

import assert from 'node:assert/strict';
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { type RunOptions, tempDir } from './processes';
import { type CliProject, projectAt } from './projects';

const PERSON = [
  ...['-c', 'user.name=ada', '-c', 'user.email=ada@example.org', '-c', 'init.defaultBranch=main'],
  // Otherwise, each commit and fetch starts another Git process.
  ...['-c', 'maintenance.auto=false'],
  // Some tests act as the server.
  ...['-c', 'safe.bareRepository=all'],
  // Allow submodules and clones from local folders.
  ...['-c', 'protocol.file.allow=always', '-c', 'advice.detachedHead=false'],
];

/** A folder with its user's environment, or a plain path, where Git inherits the environment of the tests. */
type GitFolder = Pick<CliProject, 'dir' | 'env'> | Pick<RunOptions, 'cwd' | 'env'> | string;

/** Runs a Git command that may fail. */
export function tryGit(folder: GitFolder, ...words: readonly string[]): SpawnSyncReturns<string> {
  if (typeof folder === 'string') return tryGit({ cwd: folder }, ...words);
  const cwd = 'dir' in folder ? folder.dir : folder.cwd;
  const done = spawnSync('git', [...PERSON, ...words], { cwd, env: folder.env, encoding: 'utf8' });
  assert.ifError(done.error);
  return done;
}

/** Runs Git. A Git error fails the test. */
export function git(folder: GitFolder, ...words: readonly string[]): string {
  const done = tryGit(folder, ...words);
  assert.equal(done.status, 0, `git ${words.join(' ')}\n${done.stdout}${done.stderr}`);
  return done.stdout;
}

export function commit(folder: GitFolder, message = 'work'): void {
  git(folder, 'add', '-A');
  git(folder, 'commit', '-qm', message);
}

/** Clones a project as a new user, or as an existing user if `home` is set. */
export function clone(
  project: CliProject,
  { name = path.basename(project.dir), home, words = [] }: { name?: string; home?: string; words?: string[] } = {},
): CliProject {
  const dir = path.join(tempDir(), name);
  git(project, 'clone', '-q', ...words, `file://${project.dir}`, dir);
  return projectAt(dir, home);
}

export function edit(project: CliProject, file: string, from: string, to: string): void {
  const text = project.read(file);
  assert.ok(text.includes(from), text);
  fs.writeFileSync(project.file(file), text.replace(from, to));
}
