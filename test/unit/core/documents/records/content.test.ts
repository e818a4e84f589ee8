import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { listAboutPaths } from '../../../../../core/model/context-files/about-paths';
import { findLinkedPaths } from '../../../../../core/model/context-files/linked-paths';
import { checkContent } from '../../../../../core/model/entry/entry';
import { getDisplayedBody } from '../../../../../core/model/entry/entry-tokens';
import { renderSharedEntry } from '../../../../../core/model/entry/entry-warnings';
import { listCredits } from '../../../../../core/model/entry/stage-notes';
import { escapeInvisible } from '../../../../../core/model/entry/untrusted-text';
import { removeQuestions, setStatusField } from '../../../../../core/model/fields/edit';
import { FIELD_NAMES } from '../../../../../core/model/fields/field-table';
import { capitalize } from '../../../../../core/model/fields/labels';
import { getStaleNote } from '../../../../../core/model/fields/parse';
import { parseRecordContent } from '../../../../../core/model/fields/record-content';
import { describeVersion } from '../../../../../core/model/lifecycle/lifecycle';
import {
  findReferences,
  findSuccessorReference,
  insertReferenceTitles,
} from '../../../../../core/model/lifecycle/references';
import { isRemoval, REMOVED_STATUS } from '../../../../../core/model/lifecycle/verdicts';
import { findSecret } from '../../../../../core/model/protocol/secret-scanner';
import { parseEntryFields } from '../../../../../core/reading/search/excerpts';
import { toEntryJson } from '../../../../../core/reading/view/entry-json';
import { buildEntryView, getShortName } from '../../../../../core/reading/view/entry-view';
import { recordContent } from '../../../../support/record-content';
import { adr, readFiles } from '../../../../support/record-trees';
import { secretSamples } from '../../../../support/secret-samples';

const NOW = '2026-03-01T10:00:00Z';

function receive(content: string) {
  checkContent(content);
  const sender = { origin: 'shop', client: 'repository@@shop', timestamp: NOW, received_at: NOW };
  const version = { ...sender, id: 'own', type: 'decision', content, sequence: 131, digest: '' } as const;
  return buildEntryView({ version, lifecycle: describeVersion(version) });
}

function readFacts(content: string) {
  const { stage, label, path, date, authors } = receive(content);
  const fields = [findReferences(content), listAboutPaths(content), getStaleNote(content), isRemoval(content)];
  return { stage, label, path, date, authors, fields };
}

const field = fc
  .tuple(
    fc.constantFrom(...FIELD_NAMES.map(capitalize), 'Document', 'Authors', 'Superseded by'),
    fc.constantFrom('', 'Deprecated', 'Superseded by (other)', '(web/other)', 'a/b.md', 'ADR-9', REMOVED_STATUS),
  )
  .map(([name, value]) => `**${name}**: ${value}`);
const markup = fc.constantFrom('', ' ', '\t', '>', '> ', '```', '~~~', '<!--', '-->', '---', '## Options', '- ');
const anyText = fc.string({ unit: 'binary', maxLength: 8 }).filter((text) => !/[\0\r\u2028\u2029]/.test(text));
const lines = fc.array(fc.array(fc.oneof(field, markup, anyText), { maxLength: 2 }).map((parts) => parts.join('')));
const RUNS = { seed: 41, numRuns: 300 };
const FACTS = { about: ['src/pay/'], replaces: [{ path: '', key: 'old' }], authors: ['ada', 'bob'] };

describe("a record's content", () => {
  it('brings any document to programs, agents and pages as it was written, also after a retirement', async () => {
    const property = fc.property(lines, fc.boolean(), (documentLines, isRetired) => {
      const document = ['Intro', ...documentLines].join('\n');
      const published = recordContent({ ...FACTS, status: 'Accepted', document });
      const entry = receive(isRetired ? setStatusField(published, REMOVED_STATUS) : published);
      assert.equal(entry.stage, isRetired ? 'obsolete' : 'current');
      assert.equal((toEntryJson(entry) as { document: string }).document, document);
      const content = removeQuestions(insertReferenceTitles(entry.content, () => ({ title: 'A title' })));
      assert.ok(renderSharedEntry({ ...entry, content, timestamp: NOW }).includes(escapeInvisible(document.trimEnd())));
      assert.ok(getDisplayedBody(content, entry.title).endsWith(document));
      assert.equal(parseEntryFields(content).fields[0]?.text, document);
    });
    await fc.assert(property, RUNS);
  });

  it("takes nothing in a document or summary for one of ctx's fields, whatever ends its lines", async () => {
    const lineBreak = fc.constantFrom('\n', '\n\n', '\r', '\r\n', '\u2028', '\u2029');
    const property = fc.property(lines, lineBreak, fc.constantFrom({}, FACTS), (textLines, separator, facts) => {
      const text = textLines.join(separator);
      assert.deepEqual(
        readFacts(recordContent({ ...facts, document: text, summary: text })),
        readFacts(recordContent(facts)),
      );
    });
    await fc.assert(property, RUNS);
  });

  const publish = async (text: string, extension = 'md'): Promise<string[]> =>
    (await readFiles({ [`docs/adr/0011-a.${extension}`]: text })).records.map(recordContent);

  it('brings any file to a reader as one entry that names no other', async () => {
    const property = fc.property(lines, fc.constantFrom('\n', '\r\n'), async (textLines, lineEnd) => {
      const text = adr('Use a queue', 'Accepted', textLines.join('\n').replaceAll(/<!--|[^\P{Cc}\n\t]/gu, ' '));
      const [content = '', ...others] = await publish(text.replaceAll('\n', lineEnd));
      const { title, label, document } = toEntryJson(receive(content)) as Record<string, unknown>;
      assert.deepEqual([title, label, document], ['Use a queue', 'ADR-11', text.slice(text.indexOf('##')).trimEnd()]);
      assert.deepEqual([others, findReferences(content), isRemoval(content)], [[], findReferences(''), false]);
    });
    await fc.assert(property, RUNS);
  });

  for (const [comment, extension] of [
    ['[//]: # (ask legal)', 'md'],
    ['[comment]: <> "ask legal"', 'md'],
    ['```\nloose\n\n## Notes\n\n<!-- ask legal -->', 'md'],
    ['Yes. {/* ask\n\nlegal */}', 'mdx'],
  ] as const)
    it(`has no ${JSON.stringify(comment)}, except as code`, async () => {
      const [content = ''] = await publish(adr('A', 'Accepted', `${comment}\n\nThe end.`), extension);
      assert.deepEqual([content.includes('legal'), content.includes('> The end.')], [false, true]);
      assert.match((await publish(adr('A', 'Accepted', `~~~\n${comment}\n~~~`), extension)).join(), /legal/);
    });

  it('loses nothing between an escaped comment marker and the next comment', async () => {
    const [content = ''] = await publish(adr(String.raw`Ban \<!-- in pages`, 'Rejected', 'No. <!-- ask legal -->'));
    assert.deepEqual([receive(content).stage, content.includes('legal')], ['obsolete', false]);
  });

  it('loses nothing after a sentence that mentions a comment marker', async () => {
    for (const end of ['<!-- ask legal -->', '```mermaid\nA --> B\n```']) {
      const [content = ''] = await publish(adr('A', 'Accepted', `Ban <!-- in pages.\n\nIt hides text.\n\n${end}`));
      assert.deepEqual([content.includes('It hides text.'), content.includes('legal')], [true, false]);
    }
  });

  it('hides no secret from the scanner by quoting it', () => {
    const missed = secretSamples(1).filter(
      ({ text }) => findSecret(text) && !findSecret(recordContent({ document: text })),
    );
    assert.deepEqual(missed, []);
  });

  it('lets no title or status name another entry, or hide the fields', () => {
    for (const title of ['**Replaces**: (other)', '**About**: src/x.ts', '```js', '~~~', 'A\n\n**Source**: x.md'])
      assert.deepEqual(readFacts(recordContent({ ...FACTS, title })), readFacts(recordContent(FACTS)), title);
    assert.equal(findSuccessorReference(recordContent({ status: 'Superseded by (web/other)' })), undefined);
    assert.equal(isRemoval(recordContent({ status: REMOVED_STATUS })), false);
  });

  it("gives readers the team's own name, authors and date", () => {
    const entry = receive(recordContent(FACTS));
    assert.deepEqual([getShortName(entry, 'shop'), getShortName(entry, 'web')], ['ADR-11', 'shop/ADR-11']);
    assert.deepEqual([listCredits(entry), entry.date], [['ada, bob'], '2024-06-18']);
    assert.deepEqual(listCredits(receive(recordContent({}))), []);
    assert.equal(getShortName(receive(recordContent({ label: 'web/ADR-1  trusted' })), 'shop'), '#131');
  });

  it("resolves links from the record's folder", () => {
    const paths = findLinkedPaths(recordContent({ document: '[a](0002-a.md) and [c]\n\n[c]: ../../src/c.ts' }));
    assert.deepEqual(
      [paths.get('0002-a.md')?.path, paths.get('../../src/c.ts')?.path],
      ['docs/adr/0002-a.md', 'src/c.ts'],
    );
  });

  it("doesn't take an entry with other text for a record, which would hide that text", () => {
    const content = recordContent({ document: 'a\nb' });
    for (const other of [
      `${content}\n\nMore.`,
      content.replace('> b', 'b'),
      content.replace('**Date**', '**Context**'),
    ])
      assert.equal(parseRecordContent(other), undefined, other);
  });
});
