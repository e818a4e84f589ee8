/** Links in the docs point to existing files and headings. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { listDocPages } from '../support/doc-pages';

const PAGES = [...fs.readdirSync('.', { encoding: 'utf8' }).filter((name) => name.endsWith('.md')), ...listDocPages()];

/** Generates heading anchors the way GitHub does. */
function anchorsOf(page: string): ReadonlySet<string> {
  const headings = [...fs.readFileSync(page, 'utf8').matchAll(/^#+ (.*)$/gm)].map(([, heading]) => heading ?? '');
  return new Set(
    headings.map((heading) =>
      heading
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
        .trim()
        .replaceAll(' ', '-'),
    ),
  );
}

function isBroken(page: string, file: string, anchor: string | undefined): boolean {
  const target = file === '' ? page : path.join(path.dirname(page), file);
  if (!fs.existsSync(target)) return true;
  return anchor !== undefined && !anchorsOf(target).has(anchor);
}

describe('documentation links', () => {
  it('point to existing files and headings', () => {
    let count = 0;
    for (const page of PAGES) {
      for (const [link, file = '', anchor] of fs
        .readFileSync(page, 'utf8')
        .matchAll(/\]\(([^)#\s]*)(?:#([^)]*))?\)/g)) {
        if (/^[a-z]+:/.test(file)) continue;
        count++;
        assert.ok(!isBroken(page, file, anchor), `${page}: ${link}`);
      }
    }
    assert.ok(count > 20, `only ${count} links`);
  });

  it('in ARCHITECTURE.md and the internals pages mention only existing files and identifiers', () => {
    const named = ['ARCHITECTURE.md', ...listDocPages('docs/internals')]
      .map((page) => fs.readFileSync(page, 'utf8'))
      .join('\n')
      .matchAll(/`((?:core|hub|cli|extension)\/[\w./-]+\.tsx?)`(?:: `(\w+)`)?/g);
    const files = [...named].map(([, file = '', what = '']) => ({ file, what }));
    assert.ok(files.length > 20, `only ${files.length} files`);
    for (const { file, what } of files) {
      assert.ok(fs.existsSync(file) && fs.readFileSync(file, 'utf8').includes(what), `${file}: ${what}`);
    }
  });
});
