import fs from 'node:fs';
import path from 'node:path';

/** Returns a file's path relative to a folder, with `/` separators on every platform, as Git and globs expect. */
export const toRelativePath = (folder: string, file: string): string =>
  path.relative(folder, file).replaceAll(path.sep, '/');

/** Like {@link toRelativePath}, for a file that exists. Returns undefined if it is outside the folder. */
export function findPathWithin(folder: string, file: string): string | undefined {
  // A temporary folder or a home folder is often reached through a symbolic link.
  const realFile = path.join(fs.realpathSync.native(path.dirname(file)), path.basename(file));
  const relativePath = toRelativePath(fs.realpathSync.native(folder), realFile);
  return /^\.\.(?:\/|$)/.test(relativePath) || path.isAbsolute(relativePath) ? undefined : relativePath;
}
