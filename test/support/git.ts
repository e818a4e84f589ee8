/** Runs Git commands in a test project. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { tempDir } from './processes';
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

/** Runs Git. A Git error fails the test. */
export function git(project: Pick<CliProject, 'dir' | 'env'>, ...words: readonly string[]): string {
  const done = spawnSync('git', [...PERSON, ...words], { cwd: project.dir, env: project.env, encoding: 'utf8' });
  assert.equal(done.status, 0, `git ${words.join(' ')}\n${done.stdout}${done.stderr}`);
  return done.stdout;
}

export function commit(project: Pick<CliProject, 'dir' | 'env'>, message = 'work'): void {
  git(project, 'add', '-A');
  git(project, 'commit', '-qm', message);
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
