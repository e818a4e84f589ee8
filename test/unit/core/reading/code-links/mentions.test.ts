/** Tests which entries a text mentions. */

import assert from 'node:assert/strict';
import { createMentionTest, Mentions } from '../../../../../core/reading/code-links/mentions';
import { type EntryView, describeRecord } from '../../../../../core/reading/view/entry-view';

function record(title: string, path: string, label: string, document = ''): EntryView {
  const quoted = document.replaceAll(/^/gm, '> ');
  const content = `${title}\n\n**Record**: ${label}\n\n**Document**:\n${quoted}\n\n**Source**: ${path}`;
  const entry = { id: title, origin: 'shop', type: 'decision', title, stage: 'current', content } as EntryView;
  return { ...entry, ...describeRecord(entry) };
}

describe('a mention', () => {
  const note = { id: 'later', first_id: '0198a2f0-77', title: 'Note', content: 'Note\n\nSee ADR-12.' } as EntryView;
  const others = [
    record('Queue', 'docs/adr/0012-queue.md', 'ADR-12'),
    record('Cron', 'docs/adr/cron jobs.md', 'ADR-4'),
    record('Web', 'web/docs/adr/0007-web.md', 'ADR-7'),
    record('Api', 'api/docs/adr/0007-api.md', 'ADR-7'),
    record('Chinese', 'docs/adr/决定.md', 'ADR-5'),
    note,
  ];
  const project = { filesUrl: 'https://example.org/shop/blob/HEAD/' };
  /** Also checks that the quick test keeps the text, and that the opposite direction agrees. */
  function listMentioned(document: string, path = 'docs/adr/0020-new.md'): string[] {
    const entry = record('New', path, 'ADR-20', document);
    const mentions = new Mentions([...others, entry], project);
    const mentioned = mentions.listMentioned(entry);
    for (const target of mentioned) assert.ok(createMentionTest(target)(entry.content), document);
    for (const other of others)
      assert.equal(mentions.listMentioning(other).entries.includes(entry), mentioned.includes(other), document);
    return mentioned.map(({ title }) => title);
  }

  it('is a number, a link or an ID', () => {
    const cases = [
      ['As in ADR-12, and adr 0012 again.', 'Queue'],
      ['[why](./0012-queue.md#context)', 'Queue'],
      ['[ADR 12](0012-former-name.md)', 'Queue'],
      ['shop/ADR-12', 'Queue'],
      ['[this](https://example.org/shop/blob/main/docs/adr/0012-queue.md)', 'Queue'],
      [`${'Long paragraph. '.repeat(300)}ADR-12`, 'Queue'],
      ['[jobs](cron%20jobs.md)', 'Cron'],
      ['[this](决定.md)', 'Chinese'],
      [`[this](${encodeURIComponent('决定')}.md)`, 'Chinese'],
      ['billing/ADR-12 is like ADR-12', 'Queue'],
      ['ADR-7 is in\nthe folder web/docs/adr', 'Web'],
      ['ADR-12/ADR-4', 'Queue,Cron'],
      ['See 0198a2f0-77.', 'Note'],
    ];
    for (const [text = '', expected] of cases) assert.equal(listMentioned(text).join(), expected, text);
    assert.deepEqual(listMentioned('ADR-7', 'web/docs/adr/0020-new.md'), ['Web']);
  });

  it("is not the entry itself, an example, a guess or another project's record", () => {
    const texts = [
      '# ADR-20',
      '```\nADR-12\n```',
      'ADR-7',
      'billing/ADR-12',
      '[ADR 12](https://example.org/12)',
      '[theirs](https://example.org/shop-2/blob/main/docs/adr/0012-queue.md)',
      '[docs/adr/0012-queue.md](https://example.org/billing/blob/main/docs/adr/0012-queue.md)',
      'https://example.org/billing/ADR-12',
      'later',
    ];
    for (const text of texts) assert.deepEqual(listMentioned(text), [], text);
  });

  it("is not a URL that is known to be outside the project's folder", () => {
    const entry = record('New', 'new.md', 'ADR-20', 'https://example.org/all/blob/main/shop/docs/adr/0012-queue.md');
    const count = (filesUrl?: string): number => new Mentions(others, { filesUrl }).listMentioned(entry).length;
    const urls = ['shop', 'billing'].map((folder) => `https://example.org/all/blob/HEAD/${folder}/`);
    assert.deepEqual([...urls, undefined].map(count), [1, 0, 1]);
  });

  it("is a URL that ends in a record's whole path, if the project's address is unknown", () => {
    const records = [
      ...others,
      record('Root', '0007-web.md', 'ADR-8'),
      record('Tools', 'docs/adr/0001-record-architecture-decisions.md', 'ADR-1'),
      record('MADR', 'docs/adr/0000-use-markdown-any-decision-records.md', 'ADR-0'),
    ];
    for (const [path, expected] of [
      ['docs/adr/0012-queue.md', 'Queue'],
      ['docs/adr/0012-queue.md?plain=1#context', 'Queue'],
      ['web/docs/adr/0007-web.md', 'Web'],
      ['0007-web.md', 'Root'],
      ['adr/0012-queue.md', ''],
      ['old-docs/adr/0012-queue.md', ''],
      ['docs/adr/0001-record-architecture-decisions.md', ''],
      ['docs/adr/0000-use-markdown-any-decision-records.md', ''],
    ]) {
      const entry = record('New', 'new.md', 'ADR-20', `See [ADR-0012](https://example.org/shop/blob/main/${path}).`);
      const mentions = new Mentions([...records, entry]);
      const mentioned = records.filter((other) => mentions.listMentioning(other).entries.includes(entry));
      assert.equal(mentioned.map(({ title }) => title).join(), expected, path);
      assert.deepEqual(mentions.listMentioned(entry), mentioned, path);
    }
  });

  it('is ruled out quickly for a file name without ASCII letters', () => {
    assert.equal(createMentionTest(record('Chinese', 'docs/adr/决定.md', 'ADR-5'))('Any other text'), false);
  });

  describe('with limited work', () => {
    const target = record('Target', 'docs/adr/0001-target.md', 'ADR-1');
    const citing = (document: string): EntryView[] =>
      [2, 3, 4].map((number) => record(`R${number}`, `docs/adr/000${number}-other.md`, `ADR-${number}`, document));
    function listMentioning(entries: readonly EntryView[], maxWork: number): unknown[] {
      const { entries: found, unchecked } = new Mentions([target, ...entries]).listMentioning(target, maxWork);
      return [found.map(({ title }) => title).join(), unchecked];
    }

    it('is found without parsing the other lines', () => {
      assert.deepEqual(listMentioning(citing(`${'See ADR-9 and src/a.md.\n'.repeat(400)}ADR-1`), 5_000), [
        'R2,R3,R4',
        0,
      ]);
    });

    it('is resolved once, however often a text repeats it', () => {
      const namesakes = [1, 2, 3].map((index) => record('Same', `docs/adr/0001-same-${index}.md`, 'ADR-1'));
      assert.deepEqual(listMentioning([...namesakes, ...citing('ADR-1\n'.repeat(1_000))], 5_000), ['', 0]);
    });

    it('is looked for in the newest records first, and the others are counted', () => {
      assert.deepEqual(listMentioning(citing(`ADR-1 ${'word '.repeat(200)}`), 2_500), ['R3,R4', 1]);
    });
  });
});
