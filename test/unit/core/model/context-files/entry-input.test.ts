import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HubError } from '../../../../../core/base/errors';
import {
  checkInput,
  cleanInput,
  parseContent,
  getParsedTitle,
} from '../../../../../core/model/context-files/entry-input';
import { isPlaceholder } from '../../../../../core/model/context-files/fields';
import { applySplice } from '../../../../../core/model/context-files/insert';
import type { EntryInput } from '../../../../../core/model/context-files/model';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { checkContent, ENTRY_TYPES, type EntryType } from '../../../../../core/model/entry/entry';
import { listAskedFields } from '../../../../../core/model/fields/field-table';
import { toFieldKey } from '../../../../../core/model/fields/labels';
import { insertEntry } from '../../../../support/insert-entry';

function input(type: EntryType, more: Partial<EntryInput> = {}): EntryInput {
  const fields = Object.fromEntries(listAskedFields(type).map((field) => [field, `About ${field}`]));
  return { type, id: 'id-1', title: 'A title', date: '2026-06-01-120000', fields, ...more };
}

const check = (wanted: EntryInput): void => checkInput(cleanInput(wanted), (field) => `--${field}`);
const refused = (wanted: EntryInput, message: RegExp): void => {
  assert.throws(
    () => check(wanted),
    (error: unknown) => {
      assert.ok(error instanceof HubError && error.code === 'invalid');
      assert.match(error.message, message);
      return true;
    },
  );
};

describe('inputs', () => {
  it('are complete with a title and one sentence, in the body or in any field', () => {
    for (const type of ENTRY_TYPES) check(input(type));
    for (const type of ['decision', 'learning'] as const) {
      check(input(type, { fields: {}, body: 'It is cheaper.' }));
      for (const field of [...listAskedFields(type), 'Alternatives'])
        check(input(type, { fields: { [field]: 'It is cheaper.' } }));
    }
    check(input('decision', { fields: { decision: 'We use Stripe for cards.' } }));
  });

  it("are incomplete with only a title, and errors use the caller's field names", () => {
    const titleOnly: readonly Partial<EntryInput>[] = [
      {},
      { body: ' \n ' },
      { body: 'TBD' },
      { body: '<!-- why? -->' },
      { fields: { context: ' \n ' } },
      { fields: { status: 'Accepted', decision: 'A title' } },
      { fields: { questions: 'Why?', about: 'a.ts', replaces: 'Old (1)' } },
    ];
    for (const parts of titleOnly)
      refused(input('decision', { fields: {}, ...parts }), /--body.*--context, --rationale, --consequence/);
  });

  it('reject placeholder values', () => {
    const empty = [
      'TBD',
      'tbd.',
      'n/a',
      'N/A!',
      'na',
      'todo',
      'TODO:',
      '...',
      '…',
      '-',
      '--',
      '???',
      'none',
      'None.',
      'null',
      'x',
      'XXX',
      'pending',
      '[why]',
      '<context>',
      '{{rationale}}',
      '**TBD**',
      '`todo`',
      '_n/a_',
      'to be determined',
      'fill in',
      ' . ',
    ];
    for (const value of empty) {
      assert.ok(isPlaceholder(value), value);
      refused(input('decision', { fields: { ...input('decision').fields, rationale: value } }), /--rationale/);
      refused(input('task', { title: value }), /title/);
    }
    const meant = [
      'No',
      'N/A is what the API answers',
      'TBD was left in the docs',
      '42',
      '[link](x)',
      'a',
      '[x] and [y]',
      'nö',
      '不要',
    ];
    for (const value of meant) assert.ok(!isPlaceholder(value), value);
  });

  it('cannot break out of their entry or hide the following text', () => {
    const within = (value: string): EntryInput =>
      input('decision', { fields: { ...input('decision').fields, context: value } });
    refused(within('a\n## [2026-01-01] Another\nb'), /--context contains the heading "## \[2026-01-01\] Another"/);
    refused(within('a\n\n# Top'), /heading "# Top"/);
    refused(within('a\n\n<!-- open'), /--context has an unclosed HTML comment/);
    refused(
      within('a\n\n<!-- INDEX:END -->'),
      /--context contains "<!-- INDEX:END -->", which marks a region managed by/,
    );
    refused(within('```\nopen'), /has an unclosed code fence/);
    refused(input('convention', { body: '~~~' }), /has an unclosed code fence/);
    check(within('a\n### Smaller\n\n```\n## in code\n```\n\n<!-- closed -->'));
  });

  it('accept only the fields of their type', () => {
    refused(input('task', { fields: { context: 'why' } }), /no --context/);
    refused(input('task', { priority: 'very high' }), /--priority/);
    for (const section of ['<section>', '[Phase]', '...']) refused(input('task', { section }), /--section/);
    check(input('decision', { fields: { ...input('decision').fields, 'alternatives considered': 'none was better' } }));
  });

  it('are normalized: one-line titles, LF, no control characters, no surrounding blank lines', () => {
    const cleaned = cleanInput(
      input('learning', {
        title: '  a\n b\u0007\u202Bc ',
        fields: { Contexts: '\r\n\r\nx\r\ny \r\n', lesson: '  ' },
        body: '\n',
      }),
    );
    assert.equal(cleaned.title, 'a b\u202Bc');
    assert.deepEqual(cleaned.fields, { context: 'x\ny' });
    assert.equal(cleaned.body, undefined);
  });

  it('round-trip with any text', async () => {
    const words = fc
      .array(
        fc.oneof(
          fc.string({ unit: 'grapheme', minLength: 1, maxLength: 12 }),
          fc.constantFrom(
            '#tag',
            '#a:b',
            '##',
            '-',
            '1.',
            '`',
            '```',
            '<!-- x -->',
            '<!--',
            '**',
            '**Context**: no',
            '[ ]',
            '\\',
            '>',
            '<div>',
            '---',
            '<!-- ctx:id=z -->',
            'TBD',
            '\t',
            '|',
            '***',
            '====',
            '# h',
            '## [2026-01-01] h',
            'https://x.y/#z',
          ),
        ),
        { minLength: 1, maxLength: 6 },
      )
      .map((parts) => parts.join(' '));
    const lines = fc
      .array(fc.oneof(words, fc.constant('')), { minLength: 1, maxLength: 5 })
      .map((all) => all.join('\n'));
    const inputs = fc
      .record({
        type: fc.constantFrom(...ENTRY_TYPES),
        title: words,
        text: lines,
        body: fc.option(lines, { nil: undefined }),
      })
      .map(({ type, title, text, body }) => {
        const fields = Object.fromEntries(listAskedFields(type).map((field) => [field, text]));
        return cleanInput(input(type, { title, fields, body }));
      });
    let written = 0;
    const around = {
      decision: '# D\n\n## [2020-01-01] Old\n\nx\n',
      learning: '',
      convention: '# C\n\n## General\n\n- a\n- b\n',
      task: '# T\n',
    };
    await fc.assert(
      fc.property(inputs, (wanted) => {
        try {
          checkInput(wanted);
        } catch (error) {
          assert.ok(error instanceof HubError);
          return;
        }
        const text = applySplice(around[wanted.type], insertEntry(around[wanted.type], wanted));
        const found = parseContext(wanted.type, text).entries.filter(({ id }) => id === wanted.id);
        // The writer (context-file.ts) uses the same comparison to reject text that would be parsed as structure.
        if (found.length !== 1 || found[0]?.title !== getParsedTitle(wanted)) return;
        written++;
        const [entry] = found;
        checkContent(entry.content);
        for (const [name, value] of Object.entries(wanted.fields)) {
          // Skip values with a line that looks like a field label, because that line would start a new field.
          if (/^\*\*/m.test(value) || (wanted.body ?? '').includes('**')) continue;
          assert.equal(entry.fields.find((field) => toFieldKey(field.name) === name)?.value, value);
        }
        const read = parseContent(wanted.type, entry.content);
        assert.equal(read.title, entry.title);
      }),
      { numRuns: 1_500 },
    );
    assert.ok(written > 500, `${written} of 1500 were written`);
  });

  it('can be parsed from the shared entry format', () => {
    const content =
      'Title\n\nfirst words\n\n**Context**: a\nb\n\n**Lessons**:\n- c\n\n```\n**Application**: code\n```\n\n**Application**: d';
    assert.deepEqual(parseContent('learning', content), {
      title: 'Title',
      body: 'first words',
      fields: { context: 'a\nb', lesson: '- c\n\n```\n**Application**: code\n```', application: 'd' },
    });
    assert.deepEqual(parseContent('task', 'Title\r\n\r\n**Context**: stays text'), {
      title: 'Title',
      fields: {},
      body: '**Context**: stays text',
    });
  });
});
