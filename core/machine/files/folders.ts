import fs from 'node:fs';
import path from 'node:path';
import { withFileErrors } from './file-errors';

export function isDirectory(file: string): boolean {
  // `statSync` can fail, for example on a symbolic link loop or in another user's folder.
  return withFileErrors('read', file, () => fs.statSync(file, { throwIfNoEntry: false })?.isDirectory() === true);
}

/**
 * Like {@link isDirectory}, but a path that can't be reached isn't a folder. Appending a separator to the path wouldn't
 * do, because Node.js removes it on Windows.
 */
export const isReachableDirectory = (file: string): boolean => fs.existsSync(file) && isDirectory(file);

export function* walkUp(dir: string): Generator<string> {
  yield dir;
  const parent = path.dirname(dir);
  if (parent !== dir) yield* walkUp(parent);
}
