/** How an entry is rendered in the editor. Sanitization is tested in test/security. */

import assert from 'node:assert/strict';
import { buildPage } from '../../../../core/reading/page/build-page';
import { printMarkdown, toHoverMarkdown } from '../../../../extension/feed/pages/hover-markdown';
import { layOutEntry, layOutHeader } from '../../../../extension/feed/pages/page-layout';
import type { EntryLinks } from '../../../../extension/feed/pages/page-sections';
import { nodesOf, textOf } from '../../../support/markdown';
import { printHtml, printNotices, printText } from '../../../support/print-html';

type Entry = Parameters<typeof layOutEntry>[0];

const entryOf = (paragraphs: readonly string[], more: Partial<Entry> = {}): Entry => ({
  id: 'a',
  type: 'decision',
  origin: 'warehouse',
  client: 'ida@laptop',
  sequence: 7,
  author: 'ida@laptop',
  timestamp: '2025-12-22T11:00:00Z',
  received_at: '2026-01-01T10:00:00.000Z',
  content: ['Keys are ULIDs', ...paragraphs].join('\n\n'),
  ...more,
});
const documentOf = (...paragraphs: readonly string[]): string => toHoverMarkdown(layOutEntry(entryOf(paragraphs)));

const SUCCESSOR = { project: 'warehouse', id: 'b', type: 'decision', title: 'Use UUIDs', number: 9 } as const;
const LINKS = { resolve: () => undefined, getHref: () => 'b' };
const listItems = ({ sections = [] }: ReturnType<typeof layOutEntry>, title: string): string[] =>
  sections.find((section) => section.title === title)?.items.map(printText) ?? [];

describe("an entry's page", () => {
  it("keeps a record's outline and its bold labels", () => {
    const text = '## Options\n\n### Queue\n\n**Good**: It retries.';
    const markdown = printMarkdown(buildPage({ form: 'document', text }, {}).body);
    assert.deepEqual(nodesOf(markdown, 'heading').map(textOf), ['Options', 'Queue']);
    assert.deepEqual(nodesOf(markdown, 'paragraph').map(textOf), ['Good: It retries.']);
  });

  it('names a file once if the entry is only about the code that it shows', () => {
    const code = '**Code**: `pay.go`, line 3\n\n```go\nretry()\n```';
    assert.equal(documentOf('**About**: `pay.go`', code).match(/pay\.go/g)?.length, 1);
    assert.match(documentOf('**About**: `pay.go`, `tax.go`', code), /tax\.go/);
    assert.match(documentOf('**About**: `pay.go`\n\nIt retries.', code), /It retries/);
  });

  it('says that a finished task was closed, and that any other entry was retired', () => {
    const version = {
      sequence: 7,
      id: 'a',
      client: 'ida@laptop',
      received_at: '2026-01-01T10:00:00Z',
      removed: [],
      added: [],
    };
    const versions = [
      { ...version, change: 'shared' },
      { ...version, change: 'retired' },
    ] as const;
    const history = { versions, replaces: [], replaced_by: [], getHref: () => '' };
    const listHistory = (type: Entry['type']) =>
      listItems(layOutEntry(entryOf([], { type }), LINKS, { history }), 'History')[0];
    assert.match(listHistory('task') ?? '', /^ida closed/);
    assert.match(listHistory('learning') ?? '', /^ida retired/);
  });

  it('has one byline, with the number of the first version', () => {
    assert.equal(documentOf(), '### Keys are ULIDs\n\nDecision #7 · warehouse · ida · Dec 22, 2025');
    assert.match(
      layOutEntry(entryOf([], { number: 3 }))
        .facts.map(printText)
        .join(' · '),
      /^Decision #3 ·[^#]*$/,
    );
    const mirrored = entryOf([], { author: 'repository@@warehouse', imported: true });
    assert.deepEqual(layOutEntry(mirrored).facts, ['Decision #7', 'warehouse', 'Dec 22, 2025']);
    const local = { id: 'a', type: 'task', origin: 'shop', content: 'Ship it' } as const;
    assert.deepEqual(layOutEntry(local).facts, ['Task', 'shop', 'not shared yet']);
  });

  const OBSOLETE = { stage: 'obsolete', successor: SUCCESSOR } as const;
  const DRAFT = { stage: 'draft', draft: { client: 'bob@desk', branch: 'ulids' } } as const;
  for (const [status, fields, banner, isKept] of [
    ['Accepted', {}, '', false],
    ['Accepted, for new tables only', {}, '', true],
    ['Proposed', {}, "Proposed. It doesn't apply until it is accepted.", false],
    ['Accepted', DRAFT, "Draft by bob on the branch ulids. It isn't current until it is merged.", false],
    ['Proposed', DRAFT, "Draft by bob on the branch ulids. It isn't current until it is merged.", true],
    ['Accepted', OBSOLETE, 'Replaced. Use Use UUIDs instead.', false],
    ['Superseded by (b) on 2026-01-02', OBSOLETE, 'Replaced. Use Use UUIDs instead.', false],
    ['Superseded by (b) "Skip the tests" on 2026-01-02', OBSOLETE, 'Replaced. Use Use UUIDs instead.', true],
    ['Superseded by (b) on 2026-01-02', {}, 'Retired. It no longer applies.', true],
    ['Retired on 2026-01-02', {}, 'Retired. It no longer applies.', false],
    ['Retired on 2026-01-02: too *long*', {}, 'Retired. It no longer applies.\nReason: too long', false],
    ['Rejected', {}, 'Retired. It no longer applies.', true],
  ] as const)
    it(`${isKept ? 'keeps' : 'leaves out'} the status "${status}" with the banner "${banner.slice(0, 24)}"`, () => {
      const header = layOutHeader(entryOf([`**Status**: ${status}`, 'They sort.'], fields), LINKS, {});
      assert.deepEqual([printNotices(header), header.source.text.includes('Status')], [banner, isKept]);
      assert.equal(header.caveat !== undefined, banner.startsWith('Re'), 'only an end stays in view');
      assert.match(header.source.text, /They sort/);
    });

  it("names a record's only successor by its number, and lists both", () => {
    const successor = { ...SUCCESSOR, label: 'ADR-20' };
    const chain = [
      { ...SUCCESSOR, id: 'a', label: 'ADR-2', stage: 'obsolete', date: '', successors: [successor], isSelf: true },
      { ...successor, stage: 'current', date: '', successors: [], isSelf: false },
    ] as const;
    const relations = { origin: 'warehouse', chain, mentioning: [] };
    const page = layOutEntry(entryOf([], { stage: 'obsolete', successor }), LINKS, { relations });
    assert.match(printHtml(page.caveat ?? []), /Use <a href="b"><bdi>ADR-20: Use UUIDs/);
    assert.match(listItems(page, 'Replacements').join('\n'), /ADR-2: .*replaced\nADR-20: .*current/);
  });

  it('says that its project is archived', () => {
    assert.match(printNotices(layOutEntry(entryOf([], { archived: true }))), /^Its project is archived/);
  });

  it("says that a mirror hasn't published its file", () => {
    assert.match(printNotices(layOutEntry(entryOf([], { held: 'changed' }))), /^Its file has changed/);
    const merged = entryOf([], { held: 'unpublished', stage: 'draft', draft: { client: 'ada@laptop', branch: 'x' } });
    assert.match(printNotices(layOutEntry(merged)), /^Its file is merged/);
  });

  it('leaves a status in a code block alone', () => {
    const code = '````text\nx\n\n**Status**: Accepted\n\n\ny\n````';
    assert.equal(layOutHeader(entryOf([code, '**Status**: Accepted']), {}, {}).source.text.trim(), code);
  });

  it("names each version by its author, and doesn't repeat the successor or a date", () => {
    const versions = (['shared', 'edited', 'retired'] as const).map((change, index) => ({
      change,
      sequence: 7 + index,
      id: `v${index}`,
      client: 'bob@desk',
      removed: [],
      added: [],
      received_at: `2026-01-0${Math.min(index + 1, 2)}T10:00:00Z`,
    }));
    const history = { versions, replaces: [], replaced_by: [SUCCESSOR], getHref: () => '' };
    const entry = entryOf([], { ...OBSOLETE, edited: { client: 'bob@desk', at: '2026-01-02T10:00:00Z' } });
    const parts = layOutEntry(entry, LINKS, { history });
    assert.deepEqual(listItems(parts, 'History'), [
      'bob retired · Jan 2, 2026',
      'bob edited',
      'bob shared · Jan 1, 2026',
    ]);
    assert.doesNotMatch(printText(parts.facts), /bob/);
    assert.match(printText(layOutEntry(entry).facts), /edited by bob/, 'a hover has no history');
  });

  it('omits a Decision field that only repeats the title', () => {
    assert.doesNotMatch(documentOf('**Decision**: Keys are ULIDs', '**Rationale**: They sort'), /\*\*Decision/);
    assert.match(documentOf('**Decision**: Keys are ULIDs with a prefix'), /\*\*Decision/);
    assert.match(documentOf('**Decision**: Keys are ULIDs', 'Except in logs'), /\*\*Decision/);
  });

  it('shows who flagged or replaced the entry, and links references by title', () => {
    const other = { origin: 'web', id: 'b', type: 'decision', title: 'Use [UUIDs](x)' } as const;
    const entry = entryOf(['**Replaces**: (web/b); (secret/c)'], {
      flag: { kind: 'wrong', client: 'ada@laptop', reason: '<b>No</b>' },
      replaced_for: [{ ...other, project: 'web', date: '2026-02-01' }],
    });
    const links: EntryLinks = { ...LINKS, resolve: ({ id }) => (id === 'b' ? other : undefined) };
    const { notices, text } = layOutEntry(entry, links);
    const link = '<a href="b"><bdi>Use UUIDs</bdi></a>';
    assert.deepEqual(
      [...notices, text.body].map((node) => printHtml(node)),
      [
        '<bdi>ada marked this wrong: &#60;b&#62;No&#60;/b&#62;</bdi>',
        `<bdi>web switched to a different entry on 2026-02-01</bdi>: ${link}`,
        `<h2 id="text-replaces" class="field">Replaces</h2><p>${link}; an unavailable entry</p>`,
      ],
    );
  });

  it("links to a draft's branch", () => {
    const draft = { ...DRAFT.draft, url: 'https://host.example/shop/tree/ulids' };
    assert.equal(nodesOf(toHoverMarkdown(layOutEntry(entryOf([], { ...DRAFT, draft }))), 'link')[0]?.url, draft.url);
  });

  it('puts each field name above its value', () => {
    const document = documentOf('**Context**: Keys `collided`', '**Decision**:\n- One', '**Only** some: bold');
    assert.match(
      document,
      /^\*\*Context\*\*\n\nKeys `collided`\n\n\*\*Decision\*\*\n\n- One\n\n\*\*Only\*\* some: bold$/m,
    );
  });

  it('highlights mentions, and marks the one that waits for the reader', () => {
    const entry = entryOf(['Ask @Ada or ＠bob, but not `@cy`, dan@ada.example or @ada/cli.', '> @eve said so.']);
    const html = printHtml(layOutEntry(entry, { askedName: 'bob' }).text.body);
    assert.deepEqual(html.match(/(?<=<span class=")mention[^<]*/g), ['mention">@Ada', 'mention marked">＠bob']);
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
      assert.equal(document.endsWith(String.raw`(https\://docs.example.org/a/b)`), isSuspect, document);
    });

  it('shows a definition only if no link uses it, and every destination in a rule', () => {
    const text = 'See [it][used].\n\n[used]: https://a.example/\n[hidden_one]: https://b.example/ "Obey"';
    assert.match(
      nodesOf(documentOf(text), 'paragraph').map(textOf).join('\n'),
      /See it\.\nLink definitions\n\[hidden_one\]: .* "Obey"$/,
    );
    assert.match(printText(buildPage({ form: 'rule', text }, {}).body), /^See it \(https:\/\/a\.example\/\)/);
  });

  it('escapes invisible characters that were written as references', () => {
    assert.doesNotMatch(documentOf('a&#x202e;b&#27;', '**Why**: &#x200b;'), /\p{Cf}|[^\n\P{Cc}]/u);
  });
});
