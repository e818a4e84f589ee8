/** Reads a file of a project's code, to see which entries apply to it. */

import fs from 'node:fs';
import { withFileErrors } from '../../machine/files/file-errors';
import { readChecked } from '../../machine/files/regular-file';
import { splitLines } from '../../reading/code-links/citations';
import { looksBinary, decodeSourceText } from '../../rules/base/source-text';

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
