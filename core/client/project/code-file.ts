/** Finds and reads a file of a project's code, to see which entries apply to it. */
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { splitLines } from '../../code-links/citations';
import type { LineRange } from '../../code-links/follow-lines';
import { toSingleLine } from '../../entry/untrusted-text';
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
 * @throws HubError `usage` if the file doesn't exist, or isn't inside a project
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
  const paths = findProject(fs.statSync(realFile).isDirectory() ? realFile : path.dirname(realFile), home);
  if (paths === undefined)
    throw new HubError('usage', `"${toSingleLine(typed, 200)}" isn't inside a project.`, {
      advice: 'Name a file in a project that has a .context folder, or run "ctx init" there.',
    });
  if (paths.root === realFile)
    throw new HubError('usage', `"${toSingleLine(typed, 200)}" is the root of a project.`, {
      advice: 'Name a file or folder in it, or run "ctx list" to see all entries.',
    });
  return { paths, file: toRelativePath(paths.root, realFile), lines: found.lines };
}
