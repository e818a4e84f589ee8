/** Adding an entry only inserts text. All existing bytes stay the same, and the other entries are parsed as before. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { applySplice } from '../../../../../core/model/context-files/insert';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { getFileTemplate } from '../../../../../core/model/context-files/render';
import { ENTRY_TYPES, type EntryType } from '../../../../../core/model/entry/entry';
import { insertEntry } from '../../../../support/insert-entry';
import { fixtures, longLivedFixtures, type SampleFile } from '../../../../support/samples';

const FIELDS: Readonly<Record<EntryType, Record<string, string>>> = {
  decision: { context: 'Why now', rationale: 'Because', consequence: '- one\n- two' },
  learning: { context: 'What was', lesson: 'What is', application: 'What to do' },
  convention: {},
  task: {},
};

function input(type: EntryType, more: Partial<EntryInput> = {}): EntryInput {
  const date = '2026-06-01-120000';
  return { type, id: '0197-new', title: 'A new entry', date, fields: FIELDS[type], ...more };
}

const add = (text: string, entry: EntryInput): string => applySplice(text, insertEntry(text, entry));

/** Checks byte by byte that the file is otherwise unchanged. */
function checkSplice(text: string, entry: EntryInput, name: string): void {
  const splice = insertEntry(text, entry);
  const next = applySplice(text, splice);
  const { start, end } = splice.span;
  assert.equal(start, end, `${name}: something is replaced`);
  const bytes = Buffer.from(next);
  const head = Buffer.from(text.slice(0, start));
  const tail = Buffer.from(text.slice(start));
  assert.ok(bytes.subarray(0, head.length).equals(head), `${name}: bytes before the place changed`);
  assert.ok(bytes.subarray(bytes.length - tail.length).equals(tail), `${name}: bytes after the place changed`);

  const before = parseContext(entry.type, text).entries;
  const after = parseContext(entry.type, next).entries;
  const added = after.filter(({ id }) => id === entry.id);
  assert.equal(added.length, 1, `${name}: not exactly once`);
  assert.equal(added[0]?.title, entry.title);
  const plain = (parsed: (typeof after)[number]): unknown[] => [
    parsed.title,
    parsed.content,
    parsed.section,
    parsed.date,
    parsed.id,
  ];
  assert.deepEqual(
    after.filter(({ id }) => id !== entry.id).map(plain),
    before.map(plain),
    `${name}: other entries changed`,
  );

  const eol = /\r\n|\n|\r/.exec(text)?.[0] ?? '\n';
  const inserted = splice.text.replaceAll(eol, '');
  assert.ok(!/[\r\n]/.test(inserted), `${name}: foreign line ends`);
  if (text !== '') assert.equal(/[\r\n]$/.test(next), /[\r\n]$/.test(text), `${name}: the final line end`);
}

const VARIANTS: readonly (readonly [string, (text: string) => string])[] = [
  ['as it is', (text) => text],
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['CR', (text) => text.replaceAll('\n', '\r')],
  ['byte order mark', (text) => `\uFEFF${text}`],
  ['byte order mark and CRLF', (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`],
  ['no final line end', (text) => text.trimEnd()],
  ['many final line ends', (text) => `${text}\n\n\n`],
  ['white space at the end', (text) => `${text}\n  \t`],
];

function checkAll(files: readonly SampleFile[]): void {
  for (const { name, type, text } of files) {
    const sections = [
      undefined,
      'A section that is not there',
      ...parseContext(type, text).sections.map(({ title }) => title),
    ];
    const usable = sections.filter((title) => title !== 'Themes' && title !== '');
    const wanted = type === 'task' || type === 'convention' ? usable : [undefined];
    for (const [variant, change] of VARIANTS) {
      for (const section of new Set(wanted)) {
        checkSplice(change(text), input(type, { section }), `${name}, ${variant}, ${section ?? 'no section'}`);
      }
    }
  }
}

describe('insertEntries', () => {
  it('changes nothing but the insertion point, in every fixture and variant', () => checkAll(fixtures()));

  it('changes nothing but the insertion point in long-lived files', () => {
    const files = longLivedFixtures();
    // Testing all sections of a long file would take minutes and find nothing new.
    checkAll(files.filter(({ text }) => text.length < 100_000));
    for (const { name, type, text } of files.filter(({ text: long }) => long.length >= 100_000)) {
      for (const section of [undefined, 'Misc', 'Future', 'Phase 0 Grounding', 'Brand new']) {
        checkSplice(text, input(type, { section }), `${name}, ${section ?? 'no section'}`);
      }
    }
  });

  it('puts decisions and learnings first, separated by a horizontal rule', () => {
    const before = '# Decisions\n\n## [2026-01-01] Old\n\ntext\n';
    assert.equal(
      add(before, input('learning')),
      '# Decisions\n\n## [2026-06-01-120000] A new entry\n\n<!-- ctx:id=0197-new -->\n\n**Context**: What was\n\n' +
        '**Lesson**: What is\n\n**Application**: What to do\n\n---\n\n## [2026-01-01] Old\n\ntext\n',
    );
  });

  it("fills in a decision's status", () => {
    assert.equal(
      add('', input('decision')),
      '## [2026-06-01-120000] A new entry\n\n<!-- ctx:id=0197-new -->\n\n**Status**: Accepted\n\n**Context**: Why now\n\n' +
        '**Rationale**: Because\n\n**Consequence**:\n- one\n- two\n',
    );
  });

  it('inserts above the first section if there are no entries, or after the template if there are no sections', () => {
    const themes = '# Decisions\n\n## Themes\n\n- a\n';
    assert.match(add(themes, input('decision')), /^# Decisions\n\n## \[2026[^]*- two\n\n---\n\n## Themes\n\n- a\n$/);
    for (const type of ENTRY_TYPES) {
      const text = getFileTemplate(type);
      checkSplice(text, input(type), type);
      assert.ok(add(text, input(type)).startsWith(text), type);
    }
  });

  it('appends a list item to its section, matching the existing style', () => {
    const conventions = '# C\n\n## A\n\n- a1\n- a2\n  - nested\n\n### Sub\n\n- s1\n\n## B\n\n* b1\n\n* b2\n\nprose\n';
    const id = ' <!-- ctx:id=0197-new -->';
    assert.ok(
      add(conventions, input('convention', { section: 'a' })).includes(`  - nested\n- A new entry${id}\n\n### Sub`),
    );
    assert.ok(add(conventions, input('convention', { section: 'Sub' })).includes(`- s1\n- A new entry${id}\n\n## B`));
    assert.ok(add(conventions, input('convention', { section: 'B' })).includes(`* b2\n\n* A new entry${id}\n\nprose`));
    assert.ok(
      add('## A\r\n\r\n- a1\r\n- a2\r\n', input('convention', { section: 'A' })).includes('- a2\r\n- A new entry'),
    );
  });

  it('creates a missing section above the themes, or else at the end', () => {
    const id = ' <!-- ctx:id=0197-new -->';
    assert.equal(
      add('# C\n\n## Themes\n\n- x\n', input('convention', { section: 'New' })),
      `# C\n\n## New\n\n- A new entry${id}\n\n## Themes\n\n- x\n`,
    );
    assert.equal(
      add('# T\n\n## Now\n\n- [ ] x', input('task', { section: 'New', priority: 'high' })),
      `# T\n\n## Now\n\n- [ ] x\n\n### New\n\n- [ ] A new entry #priority:high #added:2026-06-01-120000${id}`,
    );
  });

  it('uses an empty section, below its introduction and above a closing rule', () => {
    const text = '# T\n\n### Empty\n\nintro\n\n---\n\n### Next\n';
    assert.match(
      add(text, input('task', { section: 'Empty' })),
      /intro\n\n- \[ \] A new entry .*\n\n---\n\n### Next\n$/,
    );
    assert.match(add(text, input('task', { section: 'Next' })), /### Next\n\n- \[ \] A new entry .* -->\n$/);
  });

  it('indents further paragraphs of a list item', () => {
    const text = add('# C\n', input('convention', { body: 'More.\n\n```\ncode\n```' }));
    assert.match(text, /- A new entry <!-- ctx:id=0197-new -->\n\n {2}More\.\n\n {2}```\n {2}code\n {2}```\n$/);
    assert.equal(parseContext('convention', text).entries[0]?.content, 'A new entry\n\nMore.\n\n```\ncode\n```');
  });

  it('rejects an insertion that would not be visible', () => {
    const hidden = (text: string): void => {
      assert.throws(() => insertEntry(text, input('decision')), { code: 'bad_data', message: /Line 3 .*unclosed/ });
    };
    hidden('# D\n\n<!-- never closed\n');
    hidden('# D\n\n```\ncode\n');
    assert.throws(() => insertEntry('# T\n', input('task', { section: 'themes' })), { code: 'invalid' });
  });

  it('never inserts inside a comment, code or a managed block, in any document', async () => {
    const LINES = [
      '',
      '',
      '# T',
      '## A',
      '### A',
      '## Themes',
      '- [ ] x #t',
      '- x',
      '  - y',
      'text',
      '---',
      '<!--',
      '-->',
      '```',
      '> q',
      '<!-- INDEX:START -->',
      '<!-- INDEX:END -->',
      '## [2026-01-01] e',
      '<div>',
      '    code',
      '1. n',
      '* s',
      '\t- tab',
    ];
    const document = fc.array(fc.constantFrom(...LINES), { maxLength: 14 }).map((lines) => lines.join('\n'));
    const section = fc.constantFrom(undefined, 'A', 'B');
    await fc.assert(
      fc.property(document, fc.constantFrom(...ENTRY_TYPES), section, (text, type, where) => {
        const bullets = type === 'task' || type === 'convention';
        try {
          checkSplice(text, input(type, bullets ? { section: where } : {}), JSON.stringify(text));
        } catch (error) {
          // A rejection is correct if the file ends inside an unclosed block.
          if ((error as { code?: string }).code !== 'bad_data') throw error;
        }
      }),
      { numRuns: 1_500 },
    );
  });
});

describe('a new task in a file with parts', () => {
  /** Returns the headings in order, with `*` in the place of the new task. */
  const place = (text: string, section?: string): string =>
    add(text, input('task', { section }))
      .match(/^#+ .*|^\w+(?=\r?\n---)|A new entry/gm)
      ?.join(', ')
      .replace('A new entry', '*') ?? '';

  for (const [text, expected, section] of [
    ['# T\n\n### One\n\n- [ ] a\n\n## Blocked', '# T, ### One, ### General, *, ## Blocked'],
    ['# T\r\n### One\r\n## Erledigt\r\n- [x] a\r\n', '# T, ### One, ### New, *, ## Erledigt', 'New'],
    ['# T\n\n## Now\n\n- [ ] a\n\n## Icebox\n', '# T, ## Now, ## Icebox, ## General, *'],
    ['# T\n\n## Now\n\n## Done\n\n## Index\n', '# T, ## Now, ## Done, ## General, *, ## Index'],
    ['# T\n\n- [ ] a\n\n## Fertig\n\n- [x] b\n', '# T, ## Fertig, ## General, *'],
    ['# T\n\n## Done\n\n- [x] a\n', '# T, ## Done, ## General, *'],
    ['# T\n\n## Erledigt\n\n- [x] a\n', '# T, ## Erledigt, ## General, *'],
    ['# T\n\n## Erledigt\n\n### Web\n\n- [x] a\n', '# T, ## Erledigt, ### Web, ## General, *'],
    ['# T\n\n## Plan\n\n### Web\n\n- [ ] a\n', '# T, ## Plan, ### Web, ### General, *'],
    ['# To do\n\n- [ ] a\n\n# Done\n\n- [x] b\n', '# To do, ### General, *, # Done'],
    ['# T\n\n### General\n\n- [ ] a\n\nDone\n----\n\n- [x] b\n', '# T, ### General, *, Done'],
    ['# T\n### One\n## Stuck\n### General\n- [ ] a\n', '# T, ### One, ### General, *, ## Stuck, ### General'],
    ['# T\n## Now\n### General\n- [ ] a\n## Done\n', '# T, ## Now, ### General, *, ## Done'],
    ['# T\n## Done\n### Web\n## Now\n### Web\n', '# T, ## Done, ### Web, ## Now, ### Web, *', 'Web'],
    ['# T\n## Now\n## ✅ Done\n### Web\n', '# T, ## Now, ## ✅ Done, ### Web, ## Web, *', 'Web'],
    ['# T\n### One\n## Blocked\n', '# T, ### One, ## Blocked, *', 'Blocked'],
  ] as const) {
    it(`gives ${expected}`, () => {
      assert.equal(place(text, section), expected);
      const once = add(text, input('task', { section }));
      assert.equal(place(once, section).replace(', A new entry', ''), expected, 'the next task joins it');
    });
  }
});
