/** The theme folders to which the original ctx moves older entries, such as `.context/decisions/`. */

import fs from 'node:fs';
import path from 'node:path';
import { CONTEXT_DIR, isEntryFileName, type ProjectPaths } from '../../core/client/project/project-directory';
import { listDirectory } from '../../core/machine/files/regular-file';

export const THEME_FOLDERS = ['decisions', 'learnings', 'conventions'].map((name) => `${CONTEXT_DIR}/${name}`);

/** Lists the theme files, relative to the project. Links are left out, because they could lead out of the project. */
export function listThemeFiles({ root }: ProjectPaths): readonly string[] {
  const lstat = (name: string) => fs.lstatSync(path.join(root, name), { throwIfNoEntry: false });
  return THEME_FOLDERS.flatMap((folder) =>
    listDirectory(path.join(root, folder))
      .filter((name) => isEntryFileName(name) && lstat(folder)?.isDirectory() === true)
      .map((name) => `${folder}/${name}`)
      .filter((file) => lstat(file)?.isFile() === true)
      .sort(),
  );
}
