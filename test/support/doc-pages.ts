import fs from 'node:fs';

/** Lists the Markdown pages in a folder and its subfolders, sorted, as paths from the repository root. */
export function listDocPages(folder = 'docs'): string[] {
  return fs
    .readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`)
    .sort();
}
