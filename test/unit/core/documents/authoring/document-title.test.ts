import assert from 'node:assert/strict';
import { parseNewDocument } from '../../../../../core/documents/authoring/entry-document';

const TEXT = 'The job could not find its tools.';
const listWords = (text: string): string[] => text.toLowerCase().match(/[a-z]+/g) ?? [];

/** `%` is a sentence. */
const ROWS: readonly (readonly [file: string, document: string, title: string, guess?: string])[] = [
  ['note.md', '# Pin images\n\n%', 'Pin images'],
  ['Other name.md', '# 3. Pin `latest`\n\n%', '3. Pin `latest`'],
  ['note.md', '---\ndate created: 2026-04-02\n---\n\n# Pin images\n\n%', 'Pin images'],
  ['note.md', '<!-- MIT -->\n---\ntags: [a]\n---\n# Pin images\n\n%', 'Pin images'],
  ['note.md', '#docker #til\n\n# Pin images\n\n%', 'Pin images'],
  ['note.md', 'Tags: docker\nup:: [[Tools]]\n2026-04-02 10:00\n\n---\n# Pin images\n\n%', 'Pin images'],
  ['note.md', '[![Build](https://example.org/a.svg)](https://example.org)\n\n# Pin images\n\n%', 'Pin images'],
  ['note.md', '---\ntitle: >-\n  Pin\n  images\n---\n%', 'Pin images'],
  ['note.md', '---\ntitle: Docker: pin images\n---\n%', 'Docker: pin images'],
  ['note.md', '---\nTitel: Pin images\n---\n# Kontext\n\n%', 'Pin images'],
  ['note.md', '+++\ntitle = "Pin images"\n+++\n## Why\n\n%', 'Pin images'],
  ['note.md', '{\n  "title": "Pin images"\n}\n\n%', 'Pin images'],
  ['note.md', '# ADR-12\n\nTitle: Pin images\n\n%', 'Pin images'],
  ['note.md', 'Pin images\n\n%', 'Pin images'],
  ['weekly-report.md', 'Pin images\n\n%\n\n# Details\n\nMore.', 'Pin images', 'first line'],
  ['ODH-ADR-0001-network.md', '# Pin images\n\n%\n\n# Reviews\n\nMore.', 'Pin images', 'section'],
  ['short-path.md', '**Commands**\n- %\n\n**Setup**\n- More.', 'Short path', 'file name'],
  ['short-path.md', '%\n\n## Paths\n\nMore.\n\n## Links\n\nNone.', 'Short path', 'file name'],
  ['short-path.md', '#til\n\n## A short path\n\n%\n\n## Links\n\nNone.', 'Short path', 'file name'],
  ['0003-pin-images.md', '# Pin the images\n\n%\n\n# Appendix\n\nMore.', 'Pin the images'],
  ['0003-docker.md', '## Pin images\n\n%\n\n### Why\n\nMore.', 'Pin images'],
  ['', '# # Pin images\n\n%', 'Pin images'],
  ['', '# \n\n---\ntitle: Pin images\n---\n%', 'Pin images'],
  ['Cron uses a short PATH.md', '---\ntags: [linux]\n---\n%', 'Cron uses a short PATH', 'file name'],
  ['til/2026-04-02-short-path.md', '**Context**: %', 'Short path', 'file name'],
  ['cron/README.md', '- %\n- More.', 'Cron', 'file name'],
  ['Short PATH.md', '%\n\nMore.', 'Short PATH', 'file name'],
  ['short-path.md', '%', 'Short path', 'file name'],
  ['short-path.md', '## Problem\n\n%\n\n## Remedy\n\nMore.', 'Short path', 'file name'],
  ['Cron.md', '---\ntitle: Untitled\n---\n# Description\n\n%', 'Cron', 'file name'],
  ['Cron.md', '# Paths\n\n%\n\n# Mail\n\nMore.', 'Cron', 'file name'],
  ['Short PATH.md', '# [Manual](https://example.org/cron)\n\n%', 'Short PATH', 'file name'],
  ['Short PATH.md', '# https://example.org/cron\n\n%', 'Short PATH', 'file name'],
  ['note.md', '# [[Cron]]\n\n%', '[[Cron]]', 'section'],
  ['pin-images.md', '# [Pin images](https://example.org)\n\n%', '[Pin images](https://example.org)'],
  ['Other name.md', '# [Docker](https://example.org) caches tags\n\n%', '[Docker](https://example.org) caches tags'],
  ['note.md', '## Paths\n\n%\n\n## Mail\n\nMore.', 'Paths', 'section'],
  ['', '# Summary\n\n%', 'Summary', 'section'],
  ['tmp.Xy12', '- Paths\n- %', '- Paths', 'first line'],
];

describe("a document's title", () => {
  for (const [file, template, title, guess] of ROWS) {
    it(`is "${title}" in ${JSON.stringify(template)}, saved as "${file}"`, () => {
      const document = template.replace('%', TEXT);
      for (const text of [document, `\uFEFF${document.replaceAll('\n', '\r\n')}\r\n`]) {
        const parsed = parseNewDocument('learning', text, file);
        assert.deepEqual([parsed.title, parsed.titleGuess], [title, guess]);
        const keptWords = new Set(listWords(`${parsed.title} ${parsed.body}`));
        assert.deepEqual(
          listWords(document).filter((word) => !keptWords.has(word)),
          [],
        );
      }
    });
  }

  it("is never a file's name that says nothing", () => {
    for (const file of ['', 'note.md', 'Untitled 3.md', '2026-04-02.md', 'README.md', 'tmp.Xy12'])
      assert.equal(parseNewDocument('learning', `---\ntags: [a]\n---\n${TEXT}`, file).title, '', file);
  });

  it('is the first line of a task or a convention, whatever the file is called', () => {
    for (const type of ['task', 'convention'] as const)
      assert.equal(parseNewDocument(type, 'Renew the domain', 'Open items.md').title, 'Renew the domain');
  });
});
