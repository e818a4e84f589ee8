/** Asks git about a project's files. Never runs anything that a repository configures. */
import { execFile, type ExecFileException } from 'node:child_process';
import fs from 'node:fs';
import fsp from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { rethrowFileError, toFileError, ignoreErrno } from '../../machine/files/file-errors';
import { readRegularFile } from '../../machine/files/regular-file';
import { isWindows, PRIVATE_DIR_MODE, PRIVATE_FILE_MODE } from '../../machine/files/platform';
import { CONTEXT_DIR, type ProjectPaths, findRepositoryRoot } from './project-directory';

const TIMEOUT_MS = 10_000;
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

/** Finds git on the PATH only, because Windows would first search the current folder, which the repository controls. */
export function findGit(): string | undefined {
  const folders = (process.env['PATH'] ?? '').split(path.delimiter).filter((dir) => path.isAbsolute(dir));
  const files = folders.map((dir) => path.join(dir, isWindows ? 'git.exe' : 'git'));
  return files.find((file) => fs.existsSync(file));
}

/**
 * Programs that git would run because a repository configures them: a monitor, hooks, and whatever fetches missing
 * objects. Those that belong to a single question are switched off there.
 */
const RUNS_NOTHING = ['-c', 'core.fsmonitor=false', '-c', `core.hooksPath=${os.devNull}`];
const FETCHES_NOTHING = { GIT_ALLOW_PROTOCOL: 'none', GIT_OPTIONAL_LOCKS: '0', GIT_TERMINAL_PROMPT: '0' };
const DIFFS_NOTHING = ['--no-ext-diff', '--no-textconv', '--no-color'];

/** `git log` as every user would see it. */
export const PLAIN_LOG: readonly string[] = ['log', '--no-show-signature', ...DIFFS_NOTHING];

interface Answer {
  readonly error: ExecFileException | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The only place that asks git about a repository. @returns undefined when git is not installed */
async function runGit(
  cwd: string,
  words: readonly string[],
  more: { readonly env?: NodeJS.ProcessEnv; readonly input?: string | undefined } = {},
): Promise<Answer | undefined> {
  const git = findGit();
  if (git === undefined) return undefined;
  const env = { ...process.env, ...more.env, ...FETCHES_NOTHING };
  const options = { cwd, env, timeout: TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES, windowsHide: true };
  return new Promise((resolve) => {
    const child = execFile(git, [...RUNS_NOTHING, ...words], options, (error, stdout, stderr) =>
      resolve({ error, stdout, stderr }),
    );
    // git may end before it has read everything.
    child.stdin?.on('error', () => undefined).end(more.input);
  });
}

/** @throws HubError `config` with git's own message */
export async function queryGit(cwd: string, words: readonly string[], input?: string): Promise<string> {
  const answer = await runGit(cwd, ['-c', 'core.quotePath=false', ...words], { input });
  if (answer === undefined) {
    throw new HubError('config', 'ctx needs git to find out what has changed. Install git.');
  }
  const { error, stdout, stderr } = answer;
  // If the output is too long, its beginning is enough to show what a change is about.
  if (error === null || error.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER') return stdout;
  const [reason = ''] = stderr.trim().split('\n');
  const isLate = error.killed === true;
  const silent = isLate
    ? `it took longer than ${TIMEOUT_MS / 1000} s`
    : 'there is no commit in common. Fetch the whole history';
  const why = reason === '' ? silent : reason;
  throw new HubError('config', `git could not find out what has changed: ${why}`);
}

/** Switches off all filters, which git would run on changed files. A repository can configure them itself. */
async function withoutFilters(cwd: string): Promise<readonly string[]> {
  const pattern = String.raw`^filter\..*\.(clean|smudge|process|required)$`;
  const found = await runGit(cwd, ['config', '--null', '--name-only', '--get-regexp', pattern]);
  const keys = (found?.stdout ?? '').split('\0').filter((key) => key !== '');
  const names = new Set(keys.map((key) => key.slice('filter.'.length, key.lastIndexOf('.'))));
  const settingsOf = (name: string): readonly string[] => {
    if (/[=\n]/.test(name)) {
      const what = 'This repository configures a filter with a strange name';
      throw new HubError('config', `${what}, so ctx does not ask git about its changes.`);
    }
    const off = ['clean=', 'smudge=', 'process=', 'required=false'];
    return off.flatMap((setting) => ['-c', `filter.${name}.${setting}`]);
  };
  return [...names].flatMap(settingsOf);
}

/** Asks how the working tree differs from the commit where it branched off `ref`. */
export async function buildDiffArgs(cwd: string, ref: string): Promise<readonly string[]> {
  if (ref.startsWith('-')) throw new HubError('usage', `"${ref}" is not a commit or branch.`);
  const base = (await queryGit(cwd, ['merge-base', ref, 'HEAD'])).trim();
  // A changed submodule would be asked with its own configuration.
  return [...(await withoutFilters(cwd)), 'diff', ...DIFFS_NOTHING, '--ignore-submodules=dirty', base];
}

/** Paths, and lines added or removed. @param diff see {@link buildDiffArgs} @param without patterns of tracked files */
export async function readDiff(cwd: string, diff: readonly string[], without: readonly string[] = []) {
  const paths = [':/', ...without.map((pattern) => `:/!${pattern}`)];
  const changed = await queryGit(cwd, [...diff, '--name-only', '-z', '--', ...paths]);
  const untracked = await queryGit(cwd, ['ls-files', '--others', '--exclude-standard', '--full-name', '-z']);
  const text = await queryGit(cwd, [...diff, '--unified=0', '--', ...paths]);
  return {
    files: `${changed}\0${untracked}`.split('\0').filter((name) => name !== ''),
    lines: text.split('\n').flatMap((line) => (/^[+-](?![+-]{2} )/.test(line) ? [line.slice(1)] : [])),
  };
}

/**
 * Keeps `.context/hub` out of git, but lets search tools find the copies of received entries. Each folder ignores
 * itself, so no other ignore file matters, and we change none. Git still commits files that it already tracks, so we ask
 * it about those.
 */
const IGNORE_ALL = '*\n';
/** For ripgrep and similar tools: overrides .gitignore, but not for our internal files. */
const SEARCH_COPIES = '!*\n*.jsonl\nset-aside/\n';

/** @throws HubError `cannot_create` for a symbolic link: a repository could plant one to make us write elsewhere */
function refuseLinkedFolder(dir: string): void {
  if (fs.lstatSync(dir, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return;
  throw new HubError('cannot_create', `${dir} is a symbolic link. Put a real folder in its place.`);
}

/** All users of this working tree share it. @throws HubError `cannot_create` when a link or a file is in its place */
export async function createHubDir({ contextDir, hubDir }: ProjectPaths): Promise<void> {
  try {
    refuseLinkedFolder(contextDir);
    refuseLinkedFolder(hubDir);
    await fsp.mkdir(hubDir, { recursive: true });
    const files = { '.gitignore': IGNORE_ALL, '.ignore': SEARCH_COPIES };
    for (const [name, text] of Object.entries(files)) {
      await fsp.writeFile(path.join(hubDir, name), text, { flag: 'wx' }).catch(ignoreErrno('EEXIST'));
    }
  } catch (error) {
    throw toFileError(error, 'create', hubDir);
  }
}

async function isIgnored(dir: string): Promise<boolean> {
  const ignore = await readRegularFile(path.join(dir, '.gitignore'));
  return ignore?.bytes.toString('latin1') === IGNORE_ALL;
}

/** For this user only, with its own ignore file: a checkout may replace the one above. @throws HubError `config` */
export async function createIgnoredDir(paths: ProjectPaths, dir: string): Promise<void> {
  await createHubDir(paths);
  refuseLinkedFolder(dir);
  if ((await isIgnored(paths.hubDir)) && (await isIgnored(dir))) return;
  await assertNotTracked(paths);
  await fsp.mkdir(dir, { recursive: true, mode: PRIVATE_DIR_MODE }).catch(rethrowFileError('create', dir));
  // The existing ignore file above keeps its mode, because other users of this working tree read it too.
  const mode = PRIVATE_FILE_MODE;
  for (const each of [dir, paths.hubDir]) await writeFileAtomic(path.join(each, '.gitignore'), IGNORE_ALL, { mode });
}

/** A path in the repository; `undefined` also if git is missing or fails, because then nobody can commit. */
export async function findTrackedFile({ contextDir, hubDir }: ProjectPaths): Promise<string | undefined> {
  const context = fs.realpathSync(contextDir);
  const repository = findRepositoryRoot(context);
  if (repository === undefined) return undefined;
  const folder = path.relative(repository, path.join(context, path.basename(hubDir))).replaceAll(path.sep, '/');
  // The repository may belong to another user, for example in a container.
  const question = ['-c', 'safe.directory=*', 'ls-files', '-z', '--', `:(top,literal,icase)${folder}`];
  const env = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
  const [first] = ((await runGit(repository, question, { env }))?.stdout ?? '').split('\0');
  return first === '' ? undefined : first;
}

/** Must be called before text of other projects is written. @throws HubError `config` if git would commit that text */
export async function assertNotTracked(paths: ProjectPaths): Promise<void> {
  const tracked = await findTrackedFile(paths);
  if (tracked === undefined) return;
  const what = `Git tracks ${tracked}, and would commit entries of other projects`;
  const next = `Run "git rm -r --cached ${CONTEXT_DIR}/hub" in ${paths.root}, and commit that.`;
  throw new HubError('config', `${what}, so ctx writes nothing there. ${next}`);
}
