/** Searches the raw bytes of files, as someone with access to the disk would. */

import fs from 'node:fs';
import path from 'node:path';

/** Searches the directories recursively and lists every file that contains the text, ignoring case. */
export function filesContaining(text: string, ...dirs: readonly string[]): string[] {
  const files = dirs.flatMap((dir) =>
    fs.readdirSync(dir, { recursive: true, encoding: 'utf8' }).map((name) => path.join(dir, name)),
  );
  const contains = (file: string): boolean =>
    fs.lstatSync(file, { throwIfNoEntry: false })?.isFile() === true &&
    fs.readFileSync(file, 'latin1').toLowerCase().includes(text.toLowerCase());
  return files.filter(contains).sort();
}
