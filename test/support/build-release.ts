/** Gets released programs from the Git history, so that the tree doesn't grow by a program with each release. */

import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

/** Unlike `dist-test`, this folder survives a build of the tests. */
const CACHE_FOLDER = path.resolve('.released-programs');

/** Leaves out the tests, whose fixtures are most of a commit's size. */
const SOURCES = ['.', ':!test'];

const getProgramFolder = (commit: string): string => path.join(CACHE_FOLDER, commit);

/** The last release whose tree has the earlier releases' programs. */
const ARCHIVE_COMMIT = 'be4bf72c048b361d34d0098885ccd72a6758307a';

/** A shallow clone or a source archive lacks the commit. */
function requireCommit(commit: string): void {
  if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`]).status === 0) return;
  throw new Error(`This test needs a released program from commit ${commit}. Run "git fetch --unshallow".`);
}

/** Reads the packaged program of a release before 0.11.0, such as `43802b8.vsix`. */
export function readArchivedProgram(name: string): Buffer {
  requireCommit(ARCHIVE_COMMIT);
  const blob = `${ARCHIVE_COMMIT}:test/support/fixtures/released/${name}`;
  return execFileSync('git', ['cat-file', 'blob', blob], { maxBuffer: Infinity });
}

/** Returns a folder's locked dependencies, without the version of ctx itself. */
function readDependencies(folder: string): string {
  const lockfile = fs.readFileSync(path.join(folder, 'package-lock.json'), 'utf8');
  const { packages } = JSON.parse(lockfile) as { packages: Record<string, unknown> };
  return JSON.stringify({ ...packages, '': undefined });
}

function buildCommit(commit: string, source: string): void {
  const archive = execFileSync('git', ['archive', commit, '--', ...SOURCES], { maxBuffer: Infinity });
  execFileSync('tar', ['-x', '--no-same-owner'], { cwd: source, input: archive });

  // The release must bundle its own libraries. Installing them takes longer than the build, so borrow ours if they match.
  const canBorrow = readDependencies(source) === readDependencies('.');
  if (canBorrow) fs.symlinkSync(path.resolve('node_modules'), path.join(source, 'node_modules'), 'junction');
  const script = canBorrow ? 'esbuild.mjs' : 'scripts/bundle.mjs';
  execFileSync(process.execPath, [script], { cwd: source });
}

/**
 * Builds a release, unless an earlier run has built it.
 * @returns the folder that contains its `dist`
 */
export function buildRelease(commit: string): string {
  const folder = getProgramFolder(commit);
  if (fs.existsSync(folder)) return folder;
  requireCommit(commit);

  fs.mkdirSync(CACHE_FOLDER, { recursive: true });
  const source = fs.mkdtempSync(`${folder}-`);
  try {
    buildCommit(commit, source);
    const program = path.join(source, 'program');
    fs.mkdirSync(program);
    fs.renameSync(path.join(source, 'dist'), path.join(program, 'dist'));
    fs.renameSync(program, folder);
  } catch (error) {
    // Another test process may have built it at the same time.
    if (!fs.existsSync(folder)) throw error;
  } finally {
    fs.rmSync(source, { recursive: true, force: true });
  }
  return folder;
}
