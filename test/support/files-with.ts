/** Searches a folder recursively for a string. */

import fs from 'node:fs';
import path from 'node:path';

/** Returns the relative paths of the files that contain the text. Files deleted during the search are skipped. */
export function filesWith(dir: string, text: string): string[] {
  const files = fs
    .readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((file) => file.isFile())
    .map((file) => path.join(file.parentPath, file.name));
  return files.filter((file) => holds(file, text)).map((file) => path.relative(dir, file));
}

function holds(file: string, text: string): boolean {
  try {
    return fs.readFileSync(file).includes(text);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
