/** Finds and reads a file of a project's code, to see which entries apply to it. */
import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../base/errors';
import { splitLines } from '../../code-links/citations';
import type { LineRange } from '../../code-links/follow-lines';
import { toSingleLine } from '../../entry/untrusted-text';
import { isShallowClone } from '../../git/process';
import { queryGit, PLAIN_LOG } from '../../git/query';
import { withFileErrors } from '../../machine/files/file-errors';
import { readChecked } from '../../machine/files/regular-file';
import { toRelativePath } from '../../machine/files/relative-path';
import { splitLineSuffix } from '../../markdown/about-paths';
import { looksBinary, decodeSourceText } from '../../rules/base/source-text';
import { type ProjectPaths, findProject } from './project-directory';

/** Larger files are generated, and would make an editor slow. */
export const MAX_CODE_BYTES = 2 * 1024 * 1024;

export interface CodeText {
  /** Empty for a folder, or if there is a problem. */
  readonly lines: readonly string[];
  /** Why the file wasn't read, such as `is binary`. */
  readonly problem?: string;
}

/** @throws HubError if the file exists, but can't be read */
export function readCodeText(file: string): CodeText {
  return withFileErrors('read', file, () => {
    const stats = fs.lstatSync(file, { throwIfNoEntry: false });
    if (stats === undefined || stats.isDirectory()) return { lines: [] };
    if (!stats.isFile()) return { lines: [], problem: 'is not a regular file' };
    if (stats.size > MAX_CODE_BYTES) return { lines: [], problem: `is larger than ${MAX_CODE_BYTES / 1024 ** 2} MiB` };
    const { bytes } = readChecked(file);
    return looksBinary(bytes) ? { lines: [], problem: 'is binary' } : { lines: splitLines(decodeSourceText(bytes)) };
  });
}

export interface CodeLocation {
  /** The nearest project around the file. */
  readonly paths: ProjectPaths;
  /** Relative to that project, with forward slashes. */
  readonly file: string;
  readonly lines: LineRange | undefined;
}

/**
 * Resolves a path as people type or paste it, such as `src\pool.ts:12`.
 * @param folders where a relative path may start, in the order to try them
 * @throws HubError `usage` if there is no such file, or no project around it
 */
export function resolveCodeLocation(text: string, folders: readonly string[], home: string): CodeLocation {
  const typed = text.trim();
  // A name may end in what looks like a line number.
  const spellings = [{ path: typed, lines: undefined }, splitLineSuffix(typed.replace(/:$/, '').replaceAll('\\', '/'))];
  const found = folders
    .flatMap((folder) => spellings.map(({ path: name, lines }) => ({ file: path.resolve(folder, name), lines })))
    .find(({ file }) => typed !== '' && fs.existsSync(file));
  if (found === undefined) throw new HubError('usage', `There is no file "${toSingleLine(typed, 200)}".`);
  const realFile = withFileErrors('read', found.file, () => fs.realpathSync.native(found.file));
  const paths = findProject(path.dirname(realFile), home);
  if (paths === undefined)
    throw new HubError('usage', `"${toSingleLine(typed, 200)}" isn't inside a project.`, {
      advice: 'Name a file in a project that has a .context folder, or run "ctx init" there.',
    });
  return { paths, file: toRelativePath(paths.root, realFile), lines: found.lines };
}

interface Mention {
  readonly root: string;
  readonly file: string;
  /** The entry's file, and the text in it that names some lines of `file`. */
  readonly entryFile: string;
  readonly text: string;
}

/**
 * Reads a file as it was when an entry named some of its lines.
 * @returns undefined if that isn't known
 * @throws HubError if a file can't be read
 */
export async function readFileAsNamed({
  root,
  file,
  entryFile,
  text,
}: Mention): Promise<readonly string[] | undefined> {
  const git = (args: readonly string[]) => queryGit(root, args).catch(onHubError(() => ''));
  const pathspec = `:(literal)${toRelativePath(root, entryFile)}`;
  const log = await git([...PLAIN_LOG, '--follow', '--no-patch', '--format=%H %P', `-S${text}`, '--', pathspec]);
  const [commit = '', ...parents] = log.trim().split('\n').at(-1)?.trim().split(' ') ?? [];
  if (commit === '') {
    const getTimeMs = (name: string): number => fs.statSync(name, { throwIfNoEntry: false })?.mtimeMs ?? NaN;
    return getTimeMs(path.join(root, file)) <= getTimeMs(entryFile)
      ? readCodeText(path.join(root, file)).lines
      : undefined;
  }
  // The first commit of a shallow clone seems to add everything.
  if (parents.length === 0 && (await isShallowClone(git))) return undefined;
  return splitLines(await git(['cat-file', 'blob', `${commit}:./${file}`]));
}
