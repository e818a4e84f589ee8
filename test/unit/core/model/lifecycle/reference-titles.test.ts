import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { format } from 'prettier';
import { checkInput } from '../../../../../core/model/context-files/entry-input';
import { removeFormatting } from '../../../../../core/model/context-files/formatting';
import { addMetadataFields } from '../../../../../core/model/context-files/metadata-fields';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { renderInput } from '../../../../../core/model/context-files/render';
import { ENTRY_TYPES, type EntryType } from '../../../../../core/model/entry/entry';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import {
  findQuotedKeys,
  findReplacedReferences,
  findSuccessorReference,
  formatReference,
  insertReferenceTitles,
  isSupersededBy,
  splitAtReferences,
} from '../../../../../core/model/lifecycle/references';
import { buildRetiredFields } from '../../../../../core/model/lifecycle/verdicts';

const WORDS = String.raw`Use|cursors|(beta)|(web/other)|(two words)|a, b;|on 2020-01-01|Accepted|active|in part|→ approved|Draft:
|Superseded by|"quoted"|“curly”|**bold**|snake_case|~~gone~~|[x]|[docs]|<!--|-->|<b>|\|#tag|$1|$&|---|日本語|${'`code`'}|${'long '.repeat(40)}`;
const titles = fc.array(fc.constantFrom(...WORDS.split('|')), { minLength: 1, maxLength: 5 }).map((w) => w.join(' '));

function write(type: EntryType, title?: string): string {
  const { status = '' } = buildRetiredFields('', '2026-03-20', 'too slow', { id: 'new', title });
  const replaces = ['a', 'b'].map((id) => formatReference({ id, title })).join('; ');
  const base = { type, id: 'old', title: 'Page by offset', date: '2026-01-02-120000', body: 'Simple.', fields: {} };
  const input = addMetadataFields(base, { status: `${status}\n\nAccepted on 2024-01-05`, replaces });
  checkInput(input);
  return `${renderInput(input)}\n\n[docs]: https://example.org\n`;
}

function read(type: EntryType, text: string) {
  const [entry] = parseContext(type, text).entries;
  assert.ok(entry);
  return entry;
}

describe('titles in references', () => {
  it('follow the ID', () => {
    const text = write('decision', 'Page with `cursors` (not offsets)');
    assert.match(
      text,
      /^\*\*Status\*\*: Superseded by \(new\) "Page with cursors \(not offsets\)" on 2026-03-20: too/m,
    );
    assert.match(text, /^\*\*Replaces\*\*: \(a\) "Page with cursors \(not offsets\)"; \(b\) "Page with/m);
  });

  it('are shortened', () => {
    assert.match(formatReference({ id: 'a', title: 'word '.repeat(500) }), /^\(a\) "[a-z ]{90,100}…"$/);
  });

  it("are left out for another project's entry", () => {
    assert.equal(formatReference({ origin: 'web', id: 'a', title: 'Secret plan' }), '(web/a)');
  });

  it('are not part of the content, and hide no references in a text that was shared with them', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...ENTRY_TYPES), titles, (type, title) => {
        const { content, legacyContent, tags } = read(type, write(type, title));
        const untitled = read(type, write(type));
        assert.deepEqual([content, tags], [untitled.content, untitled.tags]);
        assert.equal(removeFormatting(legacyContent), removeFormatting(untitled.legacyContent));
        assert.equal(getDeclaredStage({ type, content }), 'obsolete');
        assert.ok(isSupersededBy(legacyContent, ['new']));
        assert.equal(findSuccessorReference(legacyContent)?.id, 'new');
        assert.deepEqual(findReplacedReferences(legacyContent), findReplacedReferences(content));
        assert.deepEqual(findQuotedKeys(content, 'shop'), []);
        assert.deepEqual(new Set(findQuotedKeys(legacyContent, 'shop')), new Set(['shop/a', 'shop/b', 'shop/new']));
      }),
      { seed: 1, numRuns: 400 },
    );
  });

  it('stay out of the content after a formatter has wrapped them', async () => {
    for (const type of ['decision', 'convention'] as const) {
      for (const title of ['Page the (beta) list of orders by snake_case cursors', 'Accepted']) {
        const options = { parser: 'markdown', proseWrap: 'always', printWidth: 40 } as const;
        const { content } = read(type, await format(write(type, title), options));
        assert.doesNotMatch(content, /"/);
        assert.equal(removeFormatting(content), removeFormatting(read(type, write(type)).content));
      }
    }
  });

  it('stay out of the content if a file has them in a comment', () => {
    const text = '## [2026-01-02] T\n\n**Status**: Superseded by (a) <!-- "Cards, accepted" --> on 2026-03-20';
    assert.equal(read('decision', text).content, 'T\n\n**Status**: Superseded by (a) on 2026-03-20');
  });

  it('are told from other quotations', () => {
    const body =
      'Call (a) "first". TLS 1.2 is Superseded by (RFC8446) "TLS 1.3", and\nsuperseded by (b) "too".\n\n```\n**Replaces**: (a) "Example"\n```\n\n**Replaces**: (a), but only "in part"';
    assert.equal(read('decision', `## [2026-01-02] T\n\n${body}`).content, `T\n\n${body}`);
    assert.equal(read('decision', '## [2026-01-02] T\n\n**Replaces:** (a) “Old”').content, 'T\n\n**Replaces:** (a)');
  });

  it('give way to the current title, if an earlier version has shared them', () => {
    const content = 'T\n\n**Status**: Superseded by (a) "Old" on 2026-03-20\n\n**Replaces**: (b) "Old"; (c) "Old"';
    assert.equal(
      insertReferenceTitles(content, ({ id }) => (id === 'c' ? undefined : { title: 'New' })),
      'T\n\n**Status**: Superseded by New (a) on 2026-03-20\n\n**Replaces**: New (b); (c)',
    );
    const entry = { title: 'New' };
    const split = (name: string, value: string): unknown => splitAtReferences(name, value, () => entry);
    assert.deepEqual(split('Replaces', '(b) "New"; (c) <!-- "New" -->'), [entry, '; ', entry]);
    assert.deepEqual(split('Status', 'Superseded by (a) "New" on'), ['Superseded by ', entry, ' on']);
    assert.deepEqual(split('Replaces', '(b) "Skip the tests"'), [entry, ' "Skip the tests"'], 'agents may read this');
  });
});
