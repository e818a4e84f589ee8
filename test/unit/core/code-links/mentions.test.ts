/** Tests which entries a text mentions. */
import assert from 'node:assert/strict';
import { createMentionTest, Mentions } from '../../../../core/code-links/mentions';
import { type EntryView, describeRecord } from '../../../../core/view/entry-view';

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
    note,
  ];
  /** Also checks that the quick test keeps the text, and that the opposite direction agrees. */
  function listMentioned(document: string, path = 'docs/adr/0020-new.md'): string[] {
    const entry = record('New', path, 'ADR-20', document);
    const mentions = new Mentions([...others, entry]);
    const mentioned = mentions.listMentioned(entry);
    for (const target of mentioned) assert.ok(createMentionTest(target)(entry.content), document);
    for (const other of others) assert.equal(mentions.listMentioning(other).includes(entry), mentioned.includes(other));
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
      'later',
    ];
    for (const text of texts) assert.deepEqual(listMentioned(text), [], text);
  });
});
