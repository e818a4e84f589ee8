/** What git knows of a project's past: its files, when they came and went, and which repository it is. */
import path from 'node:path';
import { toProjectName } from '../../entry/entry';
import { sha256Hex } from '../../machine/files/sha256';
import { type MissingFile, FileHistory } from '../../review/missing-files';
import { queryGit, PLAIN_LOG } from './git';
import { defaultProjectName, findMainWorktreeRoot } from './project-directory';

const partsOf = (text: string, separator: string): readonly string[] =>
  text.split(separator).filter((each) => each !== '');

/** @returns whether the clone lacks its history, and the path of the folder in the repository */
async function placeInGit(root: string): Promise<{ readonly isShallow: boolean; readonly prefix: string }> {
  const answer = await queryGit(root, ['rev-parse', '--is-shallow-repository', '--show-prefix']);
  const [isShallow, prefix = ''] = answer.split('\n');
  return { isShallow: isShallow !== 'false', prefix };
}

/** @returns paths from `root`, without ignored files; `undefined` without git or a repository */
export async function listGitFiles(root: string): Promise<readonly string[] | undefined> {
  const question = ['ls-files', '--cached', '--others', '--exclude-standard', '-z'];
  const files = await queryGit(root, question).catch(() => undefined);
  return files === undefined ? undefined : [...new Set(partsOf(files, '\0'))];
}

/** Finds the file again after its folder got another name. */
const anywhere = (file: string): string =>
  `:(top,glob)**/${path.posix.basename(file).replaceAll(/[*?[\]\\]/g, String.raw`\$&`)}`;

/** Git finds more paths faster without a list of them. */
const MAX_PATHS = 200;

/** The day of the first commit of each file, also under earlier names. @param files paths from `root`, with `/` */
export async function readFirstCommitDates(
  root: string,
  files: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const days = new Map<string, string>();
  try {
    const { isShallow, prefix } = await placeInGit(root);
    if (isShallow) return days;
    const names = new Map(files.map((file) => [`${prefix}${file}`, file]));
    const paths = files.length > MAX_PATHS ? [] : [...new Set(files.map(anywhere))];
    const what = ['--no-relative', '--name-status', '-M', '--diff-filter=AR', '--date=short', '--format=%x01%ad'];
    let day = '';
    for (const line of partsOf(await queryGit(root, [...PLAIN_LOG, ...what, '--', ...paths]), '\n')) {
      if (line.startsWith('\u0001')) day = line.slice(1);
      const [, from, to] = line.split('\t');
      const file = names.get(to ?? from ?? '');
      if (file === undefined || from === undefined) continue;
      // The log goes backwards, so the last word is that of the first commit.
      days.set(file, day);
      names.set(from, file);
    }
  } catch {
    // Without git, nobody knows.
  }
  return days;
}

/** Limits the work in a repository with a long history. */
const MAX_COMMITS = 20_000;

/** The files that a project has or had. @param commits as git takes them @throws HubError `config` without git or a commit */
export const readFileHistory = (cwd: string, commits: readonly string[]): Promise<FileHistory> =>
  findRemovedFiles(cwd, [...PLAIN_LOG, `--max-count=${MAX_COMMITS}`, '--format=%x01%cs %ct', ...commits]);

/** @param words ask git for a log or, as `buildDiffArgs`, for a difference */
export async function findRemovedFiles(cwd: string, words: readonly string[]): Promise<FileHistory> {
  const logOf = (renames: string) => queryGit(cwd, [...words, '--diff-filter=DR', renames, '--name-status', '--']);
  // Only exact renames can be found without the old contents, which a partial clone lacks.
  const log = await logOf('-M').catch(() => logOf('-M100%'));
  const gone: MissingFile[] = [];
  let [day, at] = ['', Date.now()];
  // A commit begins with its day and time; then come kind, path and, for a renamed file, the new path.
  for (const [, date, seconds, kind = '', file = '', to] of log.matchAll(
    /^(?:\u0001(\S+) (\d+)|([DR])\d*\t([^\t\n]+)(?:\t(.+))?)$/gm,
  )) {
    if (date !== undefined) [day, at] = [date, Number(seconds) * 1_000];
    else gone.push({ path: file, day, at, ...(kind === 'R' && to !== undefined ? { to } : {}) });
  }
  if (gone.length === 0) return new FileHistory([], []);
  const list = ['ls-files', '-z', '--full-name', '--exclude-standard'];
  const deleted = new Set((await queryGit(cwd, [...list, '--deleted', ':/'])).split('\0'));
  const known = (await queryGit(cwd, [...list, '--cached', '--others', ':/'])).split('\0');
  // A file that is ignored now has only left git. The answer is an error when there is none.
  const asked = gone.map((file) => `:/${file.path}\0`).join('');
  const ignored = await queryGit(cwd, ['check-ignore', '--no-index', '--stdin', '-z'], asked).catch(() => '');
  const now = known.filter((file) => !deleted.has(file));
  return new FileHistory([...now, ...partsOf(ignored, '\0').map((file) => file.slice(':/'.length))], gone);
}

export interface CommittedLine {
  readonly text: string;
  /** When it was last changed; ms. For a line that is not committed, now. */
  readonly at: number;
}

/** @throws HubError `config` */
export async function readCommittedLines(file: string): Promise<readonly CommittedLine[]> {
  const blame = await queryGit(path.dirname(file), ['blame', '--line-porcelain', '--', path.basename(file)]);
  const lines = blame.matchAll(/^committer-time (\d+)\n(?:[^\t].*\n)*\t(.*)$/gm);
  return Array.from(lines, ([, seconds, text = '']) => ({ text, at: Number(seconds) * 1_000 }));
}

/** The same for all clones, so that two repositories with one name on a hub are noticed. */
export async function readRepositoryId(root: string): Promise<string | undefined> {
  try {
    const { isShallow, prefix } = await placeInGit(root);
    if (isShallow) return undefined;
    const first = (await queryGit(root, ['rev-list', '--max-parents=0', 'HEAD'])).trim().split('\n').at(-1);
    return sha256Hex(`${first} ${prefix}`).slice(0, 16);
  } catch {
    return undefined;
  }
}

/** With the owner of the repository before it, such as `acme-api`. */
export async function suggestProjectName(root: string, taken: string): Promise<string> {
  const { prefix } = await placeInGit(root).catch(() => ({ prefix: '' }));
  const main = findMainWorktreeRoot(root);
  // One of several projects in a repository has the repository's name before its own.
  if (prefix !== '') return toProjectName(`${defaultProjectName(path.join(main, path.relative(prefix, '')))}-${taken}`);
  const remote = (await queryGit(root, ['config', '--get', 'remote.origin.url']).catch(() => '')).trim();
  const owner = remote.match(/[^/:\\]+/g)?.at(-2);
  return toProjectName(`${owner ?? defaultProjectName(path.dirname(main))}-${taken}`);
}
