/** Finds broken relative links and images in a Markdown page, given a list of files. */

import fs from 'node:fs';
import path from 'node:path';

export function brokenLinks(page: string, files: readonly string[]): string[] {
  const there = new Set(files.map((file) => file.replaceAll('\\', '/')));
  const text = fs.readFileSync(page, 'utf8');
  const found = [...text.matchAll(/\]\(([^)#\s]+)(?:#[^)]*)?\)/g), ...text.matchAll(/\ssrc(?:set)?="([^"]+)"/g)];
  const links = found.map(([, link]) => link ?? '');
  if (links.length === 0) throw new Error(`${page} has no links`);
  return links
    .filter((link) => !/^[a-z]+:/.test(link))
    .filter((link) => !there.has(path.posix.join(path.posix.dirname(page), link)));
}
