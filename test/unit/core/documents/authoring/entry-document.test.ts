import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import {
  fromEntryDocument,
  parseNewBody,
  parseNewDocument,
  renderNewDocument,
  renderTemplate,
  toEntryDocument,
} from '../../../../../core/documents/authoring/entry-document';
import { addInputs, parseText } from '../../../../../core/model/context-files/add-inputs';
import { overrideBodyFields } from '../../../../../core/model/context-files/body-fields';
import { checkInput, cleanInput, copyEntryToInput } from '../../../../../core/model/context-files/entry-input';
import type { ContextEntry } from '../../../../../core/model/context-files/model';
import { nestInput } from '../../../../../core/model/context-files/nest-body';
import { replaceEntry } from '../../../../../core/model/context-files/replace-entry';
import { updateEntry } from '../../../../../core/model/context-files/update-entry';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import { scaled } from '../../../../support/scale';

const ID = '<!-- ctx:id=own -->';
const DATE = '2026-06-01-120000';
const HEAD = `## [${DATE}] Title\n\n${ID}`;
const NEWER = '## [2027-01-01] Newer\n\n<!-- ctx:id=newer -->\n\nSee the [standard][time].';
const OLDER = '## [2020-01-01] Older\n\n**Context**: It has no ID.';
const DEFINITION = '[time]: https://example.org/time';

function addDocument(text: string, document: string, fields: Readonly<Record<string, string>> = {}): string {
  const input = { ...parseNewDocument('decision', document), type: 'decision', id: 'own', date: DATE, fields } as const;
  const entryInput = nestInput(cleanInput(overrideBodyFields(input)));
  checkInput(entryInput);
  const options = { type: 'decision', matchContent: false, template: '', getNewFile: () => 'a.md' } as const;
  const { changes, outcomes } = addInputs([{ ...parseText('decision', text), file: 'a.md' }], [entryInput], options);
  if (outcomes[0] instanceof HubError) throw outcomes[0];
  return changes[0]?.text ?? '';
}

/** Finds the one entry that isn't a neighbor. */
function findEntry(text: string): ContextEntry {
  const { entries } = parseText('decision', text).document;
  const [entry, ...others] = entries.filter(({ title }) => title !== 'Newer' && title !== 'Older');
  assert.ok(entry !== undefined && others.length === 0, text);
  return entry;
}

const sliceEntry = (text: string, { span } = findEntry(text)): string => text.slice(span.start, span.end);

function editDocument(text: string, edit: (document: string) => string): string {
  const source = parseText('decision', text);
  const { span } = findEntry(text);
  const entry = source.document.entries.find((other) => other.span.start === span.start);
  assert.ok(entry);
  const document = edit(toEntryDocument('decision', sliceEntry(text)));
  return replaceEntry(source, entry, 'own', fromEntryDocument('decision', sliceEntry(text), document));
}

const readAdded = (document: string, fields = {}): string => findEntry(addDocument('', document, fields)).content;

describe("an entry's document", () => {
  it('starts with the title and the fields that have values, and parses as it was rendered', () => {
    const entry = {
      type: 'decision',
      title: 'Use #',
      body: 'Why.',
      fields: { context: '', rationale: 'Cheap' },
    } as const;
    const document = renderNewDocument(entry);
    assert.equal(document, '# Use \\#\n\nWhy.\n\n**Rationale**: Cheap\n');
    assert.equal(renderNewDocument({ type: 'task', title: '', fields: {} }), '# \n\n');
    const template = renderTemplate(entry, 'Help.');
    assert.match(template, /Help[^]*Context[^]*Rationale[^]*Consequence/);
    for (const text of [document, template]) assert.equal(readAdded(text), 'Use #\n\nWhy.\n\n**Rationale**: Cheap');
    assert.match(readAdded(`${template}\n## Rollout\n\nSoon.`), /Cheap\n\n### Rollout\n\nSoon\.$/);
  });

  const BODIES: readonly (readonly [name: string, body: string, expected?: string])[] = [
    ['moves sections down', '## A\n\na\n\n### B\n\nb', '### A\n\na\n\n#### B\n\nb'],
    ['moves headings as far as level 6', '# A\n## B\n##### C\n###### D', '### A\n#### B\n###### C\n###### D'],
    ['never moves headings up', '#### A\n\na'],
    ['moves a heading with an indent or a no-break space', '  ## A ##\n##\u00A0B', '  ### A ##\n###\u00A0B'],
    ['moves a dated heading like any other', '## [2026-01-01] Update\n\na', '### [2026-01-01] Update\n\na'],
    ['keeps code, comments, quotes and lists', '```\n## a\n```\n\n    # b\n\n<!--\n# c\n-->\n\n> ## d\n\n- ## e'],
    ['keeps underlined headings', 'A\n===\n\nB\n---\n\nb'],
    ['moves underlined headings with the others', 'A\n===\n## B\nC #\n---\nc', '### A\n#### B\n#### C \\#\nc'],
    ['keeps a rule below a sentence', '## A\n\nOne.\n---\nTwo.', '### A\n\nOne.\n---\nTwo.'],
    ['drops a rule at the end', 'One.\n\n---\n\n---\n', 'One.'],
    ['keeps what follows a closing rule', 'One.\n\n---\n\n<!-- a -->\n\n[b]: /b', 'One.\n\n<!-- a -->\n\n[b]: /b'],
  ];
  for (const [name, body, expected = body] of BODIES) {
    it(`${name}, in a new entry and in an edit`, () => {
      assert.equal(sliceEntry(addDocument('', `# Title\n\n${body}`)), `${HEAD}\n\n${expected}`);
      assert.equal(
        editDocument(`${HEAD}\n\nOld.`, () => `# Title\n\n${body}`),
        `${HEAD}\n\n${expected}`,
      );
    });
  }

  it('finds the title however it is written', () => {
    for (const start of ['Title\n', '\uFEFF\r\n# Title #\r\n', 'Title\n=====\n', 'Title\n---\n', `${HEAD}\n`])
      assert.equal(readAdded(`${start}\nWhy.`), 'Title\n\nWhy.', start);
    assert.equal(readAdded('<!-- lint off -->\n# Title\n\nWhy.'), 'Title\n\n<!-- lint off -->\n\nWhy.');
    for (const text of ['', '#\n\nWhy.', '**Context**: Why.'])
      assert.equal(parseNewDocument('decision', text).title, '');
  });

  it('keeps front matter as code, and takes its title and status', () => {
    const settings = '# Optional\ntitle: "Title"';
    const document = `---\n${settings}\nstatus: proposed\n---\n\n## Why\n\nIt is cheap.`;
    const appendix = `\`\`\`yaml\n${settings}\n\`\`\`\n\n**Status**: proposed`;
    const content = readAdded(document);
    assert.equal(content, `Title\n\n### Why\n\nIt is cheap.\n\n${appendix}`);
    assert.equal(getDeclaredStage({ type: 'decision', content }), 'proposed');
    assert.equal(parseNewBody('decision', document).body, `## Why\n\nIt is cheap.\n\n${appendix}`);
    assert.match(readAdded('+++\nnote = "```"\n+++\n# Title\n\nWhy.'), /^Title\n\nWhy\.\n\n````toml\n/);
    assert.equal(parseNewDocument('decision', document).source?.text, document);
  });

  it('loses no section or prose to an option that replaces the field above it', () => {
    const document = '# Title\n\n**Status**: Accepted\n\nProse.\n\n**Context**: Old.\n\n## Rollout\n\nSoon.';
    assert.equal(
      readAdded(document, { status: 'Proposed', context: 'New.', rationale: '## Cost\n\nLow.' }),
      'Title\n\n**Status**: Proposed\n\nProse.\n\n**Context**: New.\n\n### Rollout\n\nSoon.\n\n**Rationale**:\n### Cost\n\nLow.',
    );
    assert.equal(readAdded(document, { status: '', context: '' }), 'Title\n\nProse.\n\n### Rollout\n\nSoon.');
  });

  describe('with text below its status', () => {
    const readStage = (content: string): string => getDeclaredStage({ type: 'decision', content });
    const append = (body: string, text: string): string =>
      findEntry(editDocument(`${HEAD}\n\n${body}`, (document) => `${document}\n${text}`)).content;

    it('keeps the stage that the status gives it, in a new entry and in an edit', () => {
      const statuses = { Accepted: 'current', Proposed: 'proposed', 'Superseded by 12': 'obsolete' };
      for (const text of [
        '## Rejected\n\nA cron job.',
        '## Rollout\n\nStaging first. Deprecated later.',
        '## Rollout\n\n1. Staging: done',
        '## Rollout\n\n- [x] Staging',
        '## Rejected\n\nCron.\n\n## Option A\n\n**Status**: Rejected\n\n## Option B\n\nA queue.',
        '## Rejected\n\nCron.\n\n## Rollout\n\n**Status**: Done',
        'Staging first. Deprecated later.',
        'Rejected: a cron job.',
        '1. Staging: done',
      ])
        for (const [status, stage] of Object.entries(statuses))
          for (const body of [`Why.\n\n**Status**: ${status}`, `**Status**: ${status}`])
            for (const content of [append(body, text), readAdded(`# Title\n\n${body}\n\n${text}`)]) {
              assert.equal(readStage(content), stage, content);
              assert.ok(content.includes(text.replaceAll('## ', '### ')), content);
            }
    });

    it('moves the status down with its history, and only if that text could be misread', () => {
      const status = '**Status**: Proposed\n\n- 2026-01-01: Proposed\n- 2026-02-01: Accepted';
      assert.equal(append(`Why.\n\n${status}`, 'Rejected: cron.'), `Title\n\nWhy.\n\nRejected: cron.\n\n${status}`);
      assert.equal(append(`Why.\n\n${status}`, '## Rejected'), `Title\n\nWhy.\n\n${status}\n\n### Rejected`);
      assert.equal(append(status, 'Rejected: cron.'), `Title\n\n${status}\n\n**Details**:\n\nRejected: cron.`);
    });

    it('leaves a status history, and what the status already had, where it is', () => {
      const body = 'Why.\n\n**Status**: Accepted';
      for (const text of [
        'Superseded by the queue.',
        'Deprecated',
        'Update 2027-01-01: deprecated',
        '| Date | Status |\n|---|---|\n| 2027-01-01 | Deprecated |',
        '### History\n\n- 2027-01-01: Deprecated',
      ])
        assert.equal(append(body, text), `Title\n\n${body}\n\n${text}`);
      const oldBody = `${body}\n\nToo slow. Deprecated now.`;
      assert.equal(append(oldBody, '**Context**: Slow.'), `Title\n\n${oldBody}\n\n**Context**: Slow.`);
      assert.equal(readStage(append(oldBody, '## Rollout\n\nDone.')), 'obsolete');
    });

    it('keeps the stage in a correction', () => {
      const source = parseText('decision', `${HEAD}\n\nWhy.\n\n**Status**: Accepted\n\n### Cost\n\nLow.\n`);
      const [entry] = source.document.entries;
      assert.ok(entry);
      const correction = { oldText: 'Low.', newText: 'Low.\n\n## Rejected\n\nCron.' };
      assert.equal(readStage(updateEntry({ source, entry }, { fields: {}, correction }).entry.content), 'current');
    });
  });

  /** `@` is the title, and `%` the body. */
  const STYLES: readonly (readonly [name: string, file: string, marker?: string, retitledFile?: string])[] = [
    ['an ID comment', `# D\n\n## [${DATE}] @\n\n${ID}\n\n%\n\n---\n\n${OLDER}\n`],
    ['a file of its own', `\uFEFF## [${DATE}] @\n${ID}\n%\n`],
    ['an ID in its heading', `## 2026-06-01 – @ ${ID} ##\n\n\n%\n`],
    ['no ID comment', '## [2026-06-01] @\n\n%\n', '###', `## [2026-06-01] @\n\n${ID}\n\n%\n`],
    ['no date', `# D\n\n## @\n\n${ID}\n\n%\n`],
    ['a level 1 heading', `# [2026-06-01] @\n\n${ID}\n\n%\n`, '##'],
    ['the date of its section', `# D\n\n## 2026-06-01\n\n### @\n\n${ID}\n\n%\n`, '####'],
  ];
  for (const [name, file, marker = '###', retitledFile = file] of STYLES) {
    it(`keeps the heading of an entry with ${name}`, () => {
      const body = '**Context**: Why.';
      for (const lineEnding of ['\n', '\r\n']) {
        const fill = (text: string, title: string, rest = ''): string =>
          text
            .replace('@', title)
            .replace('%', body + rest)
            .replaceAll('\n', lineEnding);
        const text = fill(file, 'Title');
        assert.equal(toEntryDocument('decision', sliceEntry(text)), `# Title\n\n${body}\n`);
        assert.equal(
          editDocument(text, (document) => `${document}\n## More\n\nText.`),
          fill(file, 'Title', `\n\n${marker} More\n\nText.`),
        );
        assert.equal(
          editDocument(text, (document) => document.replace('Title', 'Other')),
          fill(retitledFile, 'Other'),
        );
        assert.equal(
          editDocument(text, () => sliceEntry(text).replace('Why.', 'Why. So.')),
          fill(file, 'Title', ' So.'),
        );
      }
    });
  }

  it('changes no byte if it is kept as it is', () => {
    const text = `# D\r\n\r\n## [${DATE}]  Title  \n\r\nOne.  \r\n\n${ID}\n\nTwo.\n`;
    assert.equal(toEntryDocument('decision', sliceEntry(text)), '# Title\n\nOne.\n\nTwo.\n');
    assert.equal(
      editDocument(text, (document) => `\uFEFF${document.replaceAll('\n', '\r\n')}\r\n`),
      text,
    );
    assert.equal(findEntry(editDocument(text, (document) => `${document}Three.`)).id, 'own');
  });

  it('takes a date only from a heading that is written as in the file', () => {
    const edit = (start: string): string => editDocument(`${HEAD}\n\nOld.`, () => `${start}\n\nNew.`);
    assert.equal(edit('## [2026-07-01] Other'), `## [2026-07-01] Other\n\n${ID}\n\nNew.`);
    assert.equal(edit('# 2026-07-01 outage'), `## [${DATE}] 2026-07-01 outage\n\n${ID}\n\nNew.`);
    const text = `# [2026-06-01] Title\n\n${ID}\n\nOld.`;
    assert.match(
      editDocument(text, () => '# Title\n\n## [2026-07-01] Update\n\nNew.'),
      /\n### \[2026-07-01\] Update/,
    );
  });

  it('is refused if it has no title, another ID or another entry', () => {
    const rows: readonly (readonly [document: string, message: RegExp, entry?: string])[] = [
      ['Why.', /needs a title/],
      ['#\n\nWhy.', /needs a title/],
      ['## Rollout\n\nWhy.', /needs a title/],
      ['# Title\n\n<!-- ctx:id=other -->\n\nWhy.', /ID can't change/],
      ['# Title\n\n<!-- ctx:id=other -->\n\nWhy.', /ID can't change/, '## [2026-06-01] Title\n\nOld.'],
      [`# Title\n\nWhy.\n\n${NEWER}`, /another entry/],
      ['# Title\n\nWhy.', /has no date needs a field/, '## Title\n\n**Context**: Old.'],
    ];
    for (const [document, message, entry = `${HEAD}\n\nOld.`] of rows)
      assert.throws(() => editDocument(entry, () => document), { code: 'invalid', message }, document);
  });

  it('stays a list item for a task or convention', () => {
    const item = `- [ ] Task ${ID}\r\n\r\n  ## Steps`;
    const document = toEntryDocument('task', item);
    assert.equal(document, `- [ ] Task ${ID}\n\n  ## Steps\n`);
    assert.equal(fromEntryDocument('task', item, `${document}  1. Go`), `${document}  1. Go`);
  });

  it('has its rules applied to a correction and to a copy too', () => {
    const source = parseText('decision', `# D\r\n\r\n## [${DATE}] Title\r\n\r\nOld.\r\n`);
    const [entry] = source.document.entries;
    assert.ok(entry);
    const correct = (newText: string): string =>
      updateEntry({ source, entry }, { fields: {}, correction: { oldText: 'Old.', newText } }).entry.content;
    assert.equal(correct('New.\n\n## Notes\n\nMore.'), 'Title\n\nNew.\n\n### Notes\n\nMore.');
    assert.equal(correct('New.\n\n---\n\nMore.'), 'Title\n\nNew.\n\n---\n\nMore.');
    const sender = { origin: 'shop', client: 'ada', sequence: 1, timestamp: '2026-01-01T00:00:00Z' };
    const shared = { ...sender, type: 'decision', content: 'Title\n\n## Why\n\nSo.' } as const;
    assert.equal(copyEntryToInput(shared, { id: 'own', date: DATE }).body, '### Why\n\nSo.');
  });

  /** Each block gets its own number in place of `@`. These must arrive byte for byte. */
  const LITERAL_BLOCKS = [
    '```md\n# code@\n\n## [2020-01-01] code@\n\n<!-- ctx:id=code -->\n\n---\n```',
    '~~~\n## code@\n===\n~~~',
    '- item@\n\n  ```\n  ## code@\n  ```',
    'Run@:\n\n    ## code@\n    ---',
    '<!-- note@ -->',
    '<!--\n# note@\n\n---\n-->',
    '> ## quote@',
    '[link@]: https://example.org/@ "Title"',
    '[^@]: Footnote@.',
  ];
  const OTHER_BLOCKS = [
    ...['#', '##', '###', '######', ' ##'].map((marker) => `${marker} Heading@`),
    '## [2026-01-01] Dated@',
    '## Context\n\n**Rationale**: field@',
    '## Notes\ntext@',
    'Underlined@\n===',
    'Underlined@\n---',
    'Sentence@.\n---',
    'Sentence@ follows the [standard][time].',
    '**Consequence**: field@',
    '| a@ | b |\n|---|---|\n| c | d@ |',
    '---',
    '- - -',
    '***',
  ];
  const listWords = (text: string): string[] => text.match(/\w+/g) ?? [];

  it('goes into a file and back with every word, and leaves its neighbors as they are', async () => {
    const blocks = fc.array(fc.constantFrom(...LITERAL_BLOCKS, ...OTHER_BLOCKS), { maxLength: 8 });
    const lineEnding = fc.constantFrom('\n', '\r\n');
    const neighbors = fc.constantFrom([], [OLDER], [NEWER], [NEWER, OLDER], [NEWER, 'Ask the platform team.']);
    const input = fc.record({ added: blocks, edited: blocks, neighbors, fileEnding: lineEnding, ending: lineEnding });
    const property = fc.property(input, ({ added, edited, neighbors: others, fileEnding, ending }) => {
      const allBlocks = [...added, ...edited];
      const texts = allBlocks.map((block, index) => block.replaceAll('@', String(index)));
      const render = (...parts: readonly string[]): string => parts.join('\n\n').replaceAll('\n', ending);
      const original = `# Decisions\n\n${[...others, DEFINITION].join('\n\n---\n\n')}\n`.replaceAll('\n', fileEnding);

      function assertWhole(file: string, blockCount: number): void {
        const entry = findEntry(file);
        assert.deepEqual([entry.id, entry.date], ['own', DATE]);
        const words = listWords(['Title Why', ...texts.slice(0, blockCount)].join(' '));
        const document = toEntryDocument('decision', sliceEntry(file));
        for (const text of [entry.ownContent, document]) {
          assert.deepEqual(listWords(text), words);
          for (const [index, block] of texts.slice(0, blockCount).entries())
            assert.ok(!LITERAL_BLOCKS.includes(allBlocks[index] ?? '') || text.includes(block), block);
        }
        const removeSeparators = (text: string): string => text.replaceAll(/(?:\r?\n(?:---)?){2,}/g, '\n\n').trimEnd();
        const rest = file.slice(0, entry.span.start) + file.slice(entry.span.end);
        assert.equal(removeSeparators(rest), removeSeparators(original));
        const listNeighbors = (text: string): string[][] =>
          parseText('decision', text).document.entries.flatMap((other) =>
            other.id === 'own' ? [] : [[sliceEntry(text, other), other.content]],
          );
        assert.deepEqual(listNeighbors(file), listNeighbors(original));
        assert.equal(
          editDocument(file, (text) => render(text)),
          file,
        );
      }

      const addedFile = addDocument(original, render('# Title', 'Why.', ...texts.slice(0, added.length)));
      assertWhole(addedFile, added.length);
      assertWhole(
        editDocument(addedFile, (document) => render(document, ...texts.slice(added.length))),
        texts.length,
      );
    });
    await fc.assert(property, { seed: 1, numRuns: scaled(150, 3_000) });
  });
});
