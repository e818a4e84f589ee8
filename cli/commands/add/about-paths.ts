/**
 * Resolves the paths in `--about`, which name the files that an entry is about. An entry stores them relative to the
 * project's root, so `db.ts`, typed in `src`, becomes `src/db.ts`.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { ProgramIo } from '../../../core/base/program-io';
import { toRelativePath } from '../../../core/machine/files/relative-path';
import { splitLineSuffix } from '../../../core/model/context-files/about-paths';
import { createNoticePrinter } from '../../common/output';

/** Keeps a path as it was typed, unless only the current folder has it. Warns about one that doesn't exist. */
export function resolveAboutPaths(items: readonly string[], root: string, io: ProgramIo): string[] {
  return items.map((item) => {
    const { path: typedPath } = splitLineSuffix(item);
    const name = typedPath.replaceAll('\\', '/');
    // A glob or a list is taken as it is.
    if (/[*?{!`,;]/.test(name)) return item;
    const file = toRelativePath(root, path.resolve(io.cwd, name));
    const exists = (candidate: string): boolean =>
      !/^\.\.(?:\/|$)/.test(candidate) && fs.existsSync(path.join(root, candidate));
    if (exists(name)) return item;
    if (file !== '' && exists(file)) return file + item.slice(typedPath.length);
    createNoticePrinter(io)(`This project has no file or folder "${name}", so the entry won't be shown at its code.`);
    return item;
  });
}
