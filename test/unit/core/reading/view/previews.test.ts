import assert from 'node:assert/strict';
import type { Mention } from '../../../../../core/model/lifecycle/audience';
import { listPreviewLines, previewMention, previewNote } from '../../../../../core/reading/view/previews';
import { recordContent } from '../../../../support/record-content';

const FILLER = 'The order table has grown for six years. '.repeat(20);
const toReply = (text: string) => ({ text, format: 'markdown' as const });
const BOB: Mention = { sequence: 1, at: '', name: 'bob', client: 'ada@laptop' };
const inText = (text: string) => previewMention(BOB, { content: `Title\n\n${text}` }, 120);
const inReply = (text: string) =>
  previewMention({ ...BOB, note: { ...BOB, ...toReply(text), kind: 'reply', isOpen: false } }, { content: '' }, 120);

describe("a reply's preview", () => {
  for (const [kind, text, expected] of [
    ['a quotation', '> We ship with one\ncarrier.\n\nIslands go by post.', 'Islands go by post.'],
    ['quotations between its answers', '> A?\n\nYes.\n\n- > B?\n\nNo.', 'Yes. No.'],
    ['emphasis and links', '**No.** See [the `limits`](a.md).', 'No. See the limits.'],
    ['fences', 'Run:\n\n```sh\nmake\n```', 'Run: make'],
    ['color codes', '\u001B[32mok\u001B[0m 14 tests', 'ok 14 tests'],
    ["a callout's marker", '> [!NOTE]\n> Mind the gap.', 'Mind the gap.'],
  ] as const)
    it(`leaves out ${kind}`, () => assert.equal(previewNote(toReply(text), 120), expected));

  it('is the quotation if there is nothing else', () => assert.equal(previewNote(toReply('> So be it.')), 'So be it.'));

  it("doesn't read a plain note as Markdown", () => assert.equal(previewNote({ text: '> 5 **ms**' }), '> 5 **ms**'));

  it('can keep its lines, and code as it is', () => {
    const text = '> Why?\n\n**Because**:\n\n- one\n  - two\n\n```go\nif a {\n  **b** = `c`\n}\n```\nDone.';
    assert.equal(
      listPreviewLines(toReply(text)).join('\n'),
      'Because:\n\n- one\n  - two\n\nif a {\n  **b** = `c`\n}\nDone.',
    );
  });
});

describe("a mention's preview", () => {
  it('is its whole paragraph, as plain text', () => {
    assert.equal(
      inText('Intro.\n\nA question for @bob:\nis it **walrus**?\n\nEnd.'),
      'A question for @bob: is it walrus?',
    );
    assert.equal(inText('- [ ] @ada call\n- [ ] @bob order'), '@bob order');
    assert.equal(inText('| Who | What |\n|-|-|\n| @bob | order |'), '@bob · order');
    assert.equal(inText('> @bob, old?\n\n@bob, new?'), '@bob, new?');
    assert.equal(inText('> [!IMPORTANT]\n> @bob, do you\n> agree?'), '@bob, do you agree?');
    assert.equal(inReply(`${FILLER}\n\n> [!NOTE]\n> @bob, agreed?`), '@bob, agreed?');
    const content = recordContent({ document: '---\nowner: "@bob"\n---\n# A\n\nRight, @bob?', summary: 'Ask @bob.' });
    assert.equal(previewMention(BOB, { content }), 'Right, @bob?');
  });

  it('is absent for a mention in the title', () => {
    assert.equal(previewMention(BOB, { content: 'For @bob\n\nText.' }), undefined);
  });

  for (const [place, preview] of [
    ['an entry', inText],
    ['a reply', inReply],
  ] as const)
    it(`is cut around the mention in ${place}`, () => {
      const question = 'Does the walrus report need them, @Bob?';
      for (const text of [
        FILLER + question,
        `${question} ${FILLER}`,
        `bob@ada.org and @bobby. ${FILLER}${question} ${FILLER}`,
        `${FILLER.repeat(50)}${question}`,
        `${FILLER}\n\n${question}`,
      ]) {
        const line = preview(text) ?? '';
        assert.ok(line.includes(question) && line.length <= 120, line);
      }
    });

  it('is a whole short reply, whose question may be in another paragraph', () => {
    assert.equal(inReply('@bob\n\nIs it **on**?'), '@bob Is it on?');
  });
});
