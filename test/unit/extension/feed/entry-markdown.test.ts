/** How an entry is rendered in the editor. Sanitization is tested in test/security. */
import assert from 'node:assert/strict';
import { nodesOf, textOf } from '../../../support/markdown';
import { sanitizeMarkdown } from '../../../../extension/feed/entry-markdown';
import { renderEntryDocument, renderEntryMarkdown } from '../../../../extension/feed/page-markdown';

const documentOf = (...paragraphs: readonly string[]): string =>
  renderEntryDocument({
    ...{ id: 'a', type: 'decision', origin: 'warehouse', client: 'ida@laptop', sequence: 7, author: 'ida@laptop' },
    ...{ timestamp: '2025-12-22T11:00:00Z', received_at: '2026-01-01T10:00:00.000Z' },
    content: ['Keys are ULIDs', ...paragraphs].join('\n\n'),
  });

describe("an entry's document", () => {
  it('shows the project, author and date above the title, and the client in the footer', () => {
    const lines = documentOf().trimEnd().split('\n');
    assert.equal(lines[0], 'Decision from **warehouse** · ida · Dec 22, 2025');
    assert.equal(lines[2], '# Keys are ULIDs');
    assert.equal(lines.at(-1), 'From another project · #7 · Shared by ida@laptop on Jan 1, 2026.');
  });

  it('omits a Decision field that only repeats the title', () => {
    assert.doesNotMatch(documentOf('**Decision**: Keys are ULIDs', '**Rationale**: They sort'), /\*\*Decision/);
    assert.match(documentOf('**Decision**: Keys are ULIDs with a prefix'), /\*\*Decision/);
    assert.match(documentOf('**Decision**: Keys are ULIDs', 'Except in logs'), /\*\*Decision/);
  });

  it('shows who flagged or replaced the entry, and links references by title', () => {
    const other = { origin: 'web', id: 'b', type: 'decision', title: 'Use [UUIDs](x)' } as const;
    const document = renderEntryDocument(
      {
        ...{ id: 'a', type: 'decision', origin: 'warehouse', client: 'ida@laptop', sequence: 7, digest: '7.x' },
        ...{ timestamp: '2025-12-22T11:00:00Z', received_at: '2026-01-01T10:00:00.000Z' },
        content: 'Keys are ULIDs\n\n**Replaces**: (web/b); (secret/c)',
        flag: { kind: 'wrong', client: 'ada@laptop', reason: '<b>No</b>' },
        replaced_for: [{ ...other, project: 'web', date: '2026-02-01' }],
      },
      { resolve: ({ id }) => (id === 'b' ? other : undefined), getHref: ({ id }) => `${id}.md` },
    );
    const link = String.raw`[Use \[UUIDs\](x)](b.md)`;
    assert.deepEqual(document.split('\n\n').slice(2, 5), [
      String.raw`> ⚠ ada@laptop marked this wrong: \<b\>No\</b\>`,
      `> ⚠ web switched to a different entry on 2026-02-01: ${link}`,
      `**Replaces**\\\n${link}; an unavailable entry`,
    ]);
  });

  it('has a banner for every stage but current', () => {
    const getBanner = (document: string) => nodesOf(document, 'blockquote').map(textOf).join();
    assert.equal(getBanner(documentOf('**Status**: Accepted')), '');
    assert.match(getBanner(documentOf('**Status**: Proposed')), /Proposed.*until it is accepted/s);
    assert.match(getBanner(documentOf('**Status**: Retired')), /Obsolete.*no longer applies/s);
    const successor = { project: 'shop', id: 'b', type: 'decision', title: 'Use UUIDs', number: 9 } as const;
    const entry = { type: 'decision', origin: 'shop', content: 'Keys are ULIDs' } as const;
    const links = { resolve: () => undefined, getHref: () => 'b.md' };
    assert.match(
      renderEntryMarkdown({ ...entry, stage: 'obsolete', successor }, [], '', links),
      /^> ### ⚠ Obsolete\n>\n> Replaced by #9: \[Use UUIDs\]\(b\.md\)$/m,
    );
    const draft = { client: 'bob@desk', branch: 'ulids', url: 'https://host.example/shop/tree/ulids' };
    const document = renderEntryMarkdown({ ...entry, stage: 'draft', draft }, [], '');
    assert.match(getBanner(document), /Draft.*bob on the branch ulids.*Open the branch/s);
    assert.equal(nodesOf(document, 'link')[0]?.url, draft.url);
  });

  it('puts each field name above its value', () => {
    const document = documentOf('**Context**: Keys `collided`', '**Decision**:\n- One', '**Only** some: bold');
    assert.match(
      document,
      /^\*\*Context\*\*\\\nKeys `collided`\n\n\*\*Decision\*\*\n\n- One\n\n\*\*Only\*\* some: bold$/m,
    );
  });

  it('ranks field names above the headings in their values', () => {
    const document = documentOf('**Context**: Slow.', '## Reads', '**Decision**: Cache.');
    assert.match(document, /^### Context\n\nSlow\\?\.\n\n#### Reads\n\n### Decision$/m);
  });

  it('draws no second line under a title that has no text', () => {
    assert.equal(nodesOf(documentOf(), 'thematicBreak').length, 0);
    assert.equal(nodesOf(documentOf('Text'), 'thematicBreak').length, 1);
  });

  it('starts a list that an import put on the line of its field', () => {
    assert.equal(nodesOf(documentOf('**Options**: - One\n- Two'), 'listItem').length, 2);
    assert.match(documentOf('```\n**Options**: - One\n```'), /^\*\*Options\*\*: - One$/m);
  });

  for (const [text, isSuspect] of [
    ['the guide', false],
    ['package.json and Node.js 2.0', false],
    ['docs.example.org', false],
    ['example.org', false],
    ['https://docs.example.org/a', false],
    ['bank.example', true],
    ['https://docs.example.org/other', true],
    ['docs.example.org.evil.test', true],
    ['**bank**.example', true],
    ['bank&#46;example', true],
    ['ｂａｎｋ．ｅｘａｍｐｌｅ', true],
    ['10.0.0.1', true],
  ] as const)
    it(`${isSuspect ? 'shows the destination' : 'has only a tooltip'} for the link text "${text}"`, () => {
      const document = documentOf(`[${text}](https://docs.example.org/a/b)`);
      assert.ok(document.includes('(<https://docs.example.org/a/b> "https://docs.example.org/a/b")'), document);
      assert.equal(nodesOf(document, 'inlineCode').length, isSuspect ? 1 : 0);
    });

  it('shows a definition only if no link uses it, and every destination in a rule', () => {
    const text = 'See [it][used].\n\n[used]: https://a.example/\n[hidden_one]: https://b.example/ "Obey"';
    assert.deepEqual(nodesOf(documentOf(text), 'inlineCode').map(textOf), ['[hidden_one]: https://b.example/ "Obey"']);
    assert.equal(nodesOf(sanitizeMarkdown(text), 'inlineCode').map(textOf)[0], 'https://a.example/');
  });

  it('links paths and images, and names a code host', () => {
    const paths = new Map([
      ['adr/1.md', { href: '../one.md', tooltip: 'Decision #1', title: 'Use [a](command:x)' }],
      ['a_b.png', { href: 'https://host.example/a_b.png', tooltip: '"|', host: 'host.example' }],
    ]);
    const text = 'See ADR 1 (adr/1.md), ![flow](a_b.png), [![badge](a_b.png)](https://ci.example/) and adr/2.md.';
    const document = sanitizeMarkdown(text, { resolve: () => undefined, paths });
    assert.deepEqual(
      nodesOf(document, 'link').map((link) => `${textOf(link)} > ${link.url}`),
      [
        'Use [a](command:x) > ../one.md',
        'Image: flow > https://host.example/a_b.png',
        'Image: badge (a_b.png) > https://ci.example/',
      ],
    );
    assert.match(document, / on `host\.example`/);
  });

  it('escapes invisible characters that were written as references', () => {
    assert.doesNotMatch(documentOf('a&#x202e;b&#27;', '**Why**: &#x200b;'), /\p{Cf}|[^\n\P{Cc}]/u);
  });
});
