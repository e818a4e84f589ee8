import fs from 'node:fs';

/** Lists the Markdown pages in a folder and its subfolders, sorted, as paths from the repository root. */
export function listDocPages(folder = 'docs'): string[] {
  return fs
    .readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`)
    .sort();
}

/** Returns all pages of the protocol reference as one text. */
export function readProtocolReference(): string {
  return listDocPages('docs/reference/protocol')
    .map((page) => fs.readFileSync(page, 'utf8'))
    .join('\n');
}
