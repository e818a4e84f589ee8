import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { addInputs, parseText } from '../../../../../core/model/context-files/add-inputs';
import { applySplice } from '../../../../../core/model/context-files/insert';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { removeEntry } from '../../../../../core/model/context-files/remove-entry';
import type { EntryType } from '../../../../../core/model/entry/entry';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import { insertEntry } from '../../../../support/insert-entry';

const A = '## [2026-01-02] A\n\nOne.';
const B = '## [2026-01-01] B\n\nTwo.';
const HIDDEN = '## [2025-01-01] Hidden';
const INPUT = { type: 'decision', id: 'new', title: 'New', date: '2020-01-01', fields: {}, isWholeText: true } as const;

/** The text below `A`, the part of it that `A` shares, and the part that deleting `A` leaves. */
const ROWS: readonly (readonly [text: string, shared: string, kept: string])[] = [
  [`\n\n<!--\n${HIDDEN}\nx\n-->\n\n${B}`, '', HIDDEN],
  [`\n\n<!-- ${HIDDEN}\n\n<!-- ctx:id=h -->\n\nSecret. -->\n\n${B}`, '', 'Secret. -->'],
  [`\n\n<!-- ${HIDDEN} -->\n<!-- Secret. -->\n\n${B}`, '', 'Secret.'],
  [`\n\n<!--\n${HIDDEN}\n-->\n\nMore.\n\n${B}`, '\n\nMore.', HIDDEN],
  [`\n\n<!--\n${HIDDEN}\n\nNever closed.`, '', 'Never closed.'],
  [`\n\n---\n\n<!-- note -->\n\n---\n\n${B}`, '', 'note'],
  [`\n\n<!-- note -->\n\n---\n\n${B}`, '\n\n<!-- note -->', B],
  [`\n\n---\n\nMore.\n\n${B}`, '\n\n---\n\nMore.', B],
  ['\n\n---\n\n**Last updated**: today', '', '---\n\n**Last updated**'],
  ['\n---\n_Ask us._', '', '_Ask us._'],
  ['\n\n***\n\nAsk us.', '', '***\n\nAsk us.'],
  ['\n\n<!-- note -->\n\n_ _ _\n\nAsk us.\n\n___', '\n\n<!-- note -->', '_ _ _\n\nAsk us.'],
  ['\n\n---\n\nAsk us.\n\n***\n\nOr not.', '', 'Ask us.\n\n***'],
  ['\n\n---\n\n**Rationale**: more\n\n***\n\nAsk us.', '\n\n---\n\n**Rationale**: more', '***\n\nAsk us.'],
  ['\n\n***\n\nMore.\n\n---', '\n\n***\n\nMore.', '# D'],
  ['\n\n***', '\n\n***', '# D'],
  ['\n\n---\n\nMore.\n\n---', '\n\n---\n\nMore.', '# D'],
  ['\n\n---\n\n**Rationale**: more', '\n\n---\n\n**Rationale**: more', '# D'],
  ['\n\n<!-- markdownlint-disable-file -->', '', 'markdownlint'],
  ['\n\n<!-- INDEX:START -->\n| A |\n\n<!-- INDEX:END -->', '', '| A |'],
  [`\n\n[x]: /b\n\nMore.\n\n${B} [b][x]`, '\n\nMore.', '[x]: /b'],
  [` [X]\n\n[x]: /both\n\n${B} [b][x]`, ' [X]\n\n[x]: /both', '[x]: /both'],
  [` [a][x]\n\n[x]: /a\n\n${B} [b][x]\n\n[x]: /b`, ' [a][x]\n\n[x]: /a', '[x]: /b'],
  [` [![i](i.png)][x]\n\n${B}\n\n[x]: /a\n[y]: /b`, ' [![i](i.png)][x]\n\n[x]: /a', '[x]: /a'],
  [` [^n]\n\n${B}\n\n[^n]: See [x].\n\n[x]: /a`, ' [^n]\n\n[^n]: See [x].\n\n[x]: /a', '[^n]'],
  [` \`[x]\` [x](y) \\[x]\n\n${B}\n\n[x]: /b`, ' `[x]` [x](y) \\[x]', '[x]: /b'],
  [` [1]\n\n${B} [1]\n\n[1]: /b\n\n---`, ' [1]', '[1]: /b'],
];

const listContents = (type: EntryType, text: string): string[] =>
  parseContext(type, text).entries.map(({ content }) => content);

describe('entry boundaries', () => {
  it('are the same for sharing and deleting, with any line endings', () => {
    for (const [text, shared, kept] of ROWS) {
      for (const lineEnding of ['\n', '\r\n']) {
        const source = parseText('decision', `# D\n\n${A}${text}\n`.replaceAll('\n', lineEnding));
        const [entry] = source.document.entries;
        assert.equal(entry?.content, `A\n\nOne.${shared}`, text);
        assert.ok(removeEntry(source, entry).includes(kept.replaceAll('\n', lineEnding)), text);
      }
    }
  });

  it('give a list item its link definitions, and keep those that another item uses', () => {
    const source = parseText('convention', '- a\n- b [x]\n\n  [x]: /x\n- c [x] [y]\n\n[y]: /y\n');
    const [, entry, other] = source.document.entries;
    assert.equal(other?.content, 'c [x] [y]\n\n[x]: /x\n[y]: /y');
    assert.equal(entry && removeEntry(source, entry), '- a\n\n[x]: /x\n\n- c [x] [y]\n\n[y]: /y\n');
  });

  it('leave a commented-out item out of the item above it, and in the file', () => {
    for (const [type, box] of [
      ['convention', ''],
      ['task', '[ ] '],
    ] as const) {
      for (const [text, shared] of [
        ['\n  <!-- - Secret -->', ''],
        ['\n  - b\n  <!-- * [ ] Secret -->\n  <!--   Still. -->\n  - c', '\n\n- b\n- c'],
        ['\n  - b\n    <!--\n    1. Secret\n    -->\n\n  More.', '\n\n- b\n\nMore.'],
        ['\n  <!-- note -->\n\n  <!--\n  - Secret <!-- ctx:id=s -->\n\n    Still.\n  -->', '\n\n<!-- note -->'],
      ]) {
        const source = parseText(type, `- ${box}z\n- ${box}a${text}\n- ${box}y\n`);
        const [, entry] = source.document.entries;
        assert.equal(entry?.content, `a${shared}`, text);
        assert.match(entry.legacyContent, /Secret/);
        assert.match(removeEntry(source, entry), /Secret/);
      }
    }
  });

  it("don't copy a long chain of footnotes into every entry", () => {
    const chain = Array.from({ length: 500 }, (_, index) => `[^${index}]: [^${index + 1}]\n`).join('');
    const [content = ''] = listContents('convention', `- a [^0]\n\n${chain}`);
    assert.ok(content.includes('[^20]:') && !content.includes('[^200]:'));
  });

  it("keep a new last entry's end from being read as the footer", () => {
    for (const body of ['a\n\n---\n\nb', 'a\n\n***\n\nb', 'a\n\n<!-- b -->', 'a\n\n[b]: /c']) {
      for (const file of [
        '# D\n',
        `# D\n\n${A}\n`,
        `# D\n\n${A}\n\n<!-- footer -->\n`,
        `# D\n\n${A}\n\n***\n\nAsk us.\n`,
      ]) {
        const text = applySplice(file, insertEntry(file, { ...INPUT, body }));
        assert.deepEqual(listContents('decision', text), [...listContents('decision', file), `New\n\n${body}`]);
        const source = parseText('decision', text);
        if (file.includes('***')) assert.equal(removeEntry(source, source.document.entries[1] ?? assert.fail()), file);
      }
    }
  });

  it("reject a new link definition that would become part of another entry's text", () => {
    const files = [{ file: 'D.md', ...parseText('decision', `# D\n\n${A} [plan]\n`) }];
    const options = { type: 'decision', matchContent: false, getNewFile: () => 'D.md', template: '' } as const;
    const { changes, outcomes } = addInputs(files, [{ ...INPUT, body: '[plan]\n\n[plan]: /private' }], options);
    assert.deepEqual(changes, []);
    assert.match(outcomes[0] instanceof Error ? outcomes[0].message : '', /would change the decision "A"/);
  });

  it("don't let a link definition change the status above it", () => {
    assert.equal(
      getDeclaredStage({ content: 'A\n\n**Status**: Accepted\n\n[x]: https://a.org/deprecated' }),
      'current',
    );
  });

  it('never add a line that the file lacks, or overlap, in any document', async () => {
    const parts = [
      A,
      B,
      HIDDEN,
      '<!--',
      '-->',
      '<!-- c -->',
      '---',
      '[x]: /x',
      '[^n]: [x]',
      '[x] [^n]',
      '```',
      '- i',
      '  [x]: /y',
      '',
      '',
    ];
    const texts = fc.array(fc.constantFrom(...parts), { maxLength: 25 }).map((lines) => `# D\n${lines.join('\n')}`);
    await fc.assert(
      fc.property(texts, (text) => {
        const { entries } = parseContext('decision', text);
        for (const [index, { content, span }] of entries.entries()) {
          assert.ok(span.start < span.end && span.end <= (entries[index + 1]?.span.start ?? text.length));
          for (const line of content.split('\n')) assert.ok(text.includes(line), line);
        }
      }),
      { seed: 1, numRuns: 1_000 },
    );
  });
});
