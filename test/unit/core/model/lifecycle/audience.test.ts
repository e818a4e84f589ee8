/** When a mention in an entry's text asks its user, and when it asks again. */

import assert from 'node:assert/strict';
import { findTextMention, isFlagFor, isMentionOpen } from '../../../../../core/model/lifecycle/audience';
import type { Lifecycle, Version } from '../../../../../core/model/lifecycle/lifecycle';
import { recordContent } from '../../../../support/record-content';

const AT = '2026-03-01T10:00:00.000Z';
const BOB = { client: 'bob-king@desk', names: ['bob-king', 'bob'], projects: [] };

const toVersion = (content: string, index: number, more = {}): Version => ({
  ...{ origin: 'shop', type: 'decision', id: `v${index}`, sequence: index + 1, client: 'ada@laptop', content },
  ...{ timestamp: AT, received_at: AT, ...(index > 0 && { supersedes: `v${index - 1}` }), ...more },
});

function find(versions: readonly Version[]) {
  const shown = versions.at(-1) ?? assert.fail();
  const lifecycle = { versions, shown, fields: {} } as unknown as Lifecycle;
  return findTextMention(lifecycle, new Map([[shown.sequence, 'bob']]), BOB.names);
}

const findAfterEdit = (before: string, after: string) =>
  find([before, after].map((text, index) => toVersion(`Disks\n\n${text}`, index)));

describe('a mention in an edited entry', () => {
  for (const [edit, before, after] of [
    [
      "another user's box is ticked",
      '@bob, tell them.\n\n- [ ] @ada order one',
      '@bob, tell them.\n\n- [x] @ada order one',
    ],
    ['its own box is ticked', '- [ ] @bob order one', '- [x] @bob order one'],
    ['the next item is edited', '- @bob order one\n- @ada call', '- @bob order one\n- @ada write'],
    ['another row is edited', '| @bob | order |\n|-|-|\n| @ada | call |', '| @bob | order |\n|-|-|\n| @ada | write |'],
    ['it is rewrapped and emphasized', '@bob, is that right?', '@Bob:\nis **that** right'],
    ['it loses words', '@bob, is that really right?', '@bob, is that right?'],
    ['it gets a comment', '@bob, right?', '@bob, right? <!-- ctx:id=disks -->'],
    ['the status above it changes', '**Status**: Proposed\n**Owner**: @bob', '**Status**: Accepted\n**Owner**: @bob'],
    ['a quotation of it is added', '@bob, right?', '@bob, right?\n\n> @bob, was that so?'],
  ] as const)
    it(`doesn't ask again if ${edit}`, () => assert.equal(findAfterEdit(before, after)?.sequence, 1));

  for (const [edit, before, after] of [
    ['it gets a word', '@bob, is that right?', '@bob, is that not right?'],
    ['it gets a number', '@bob, by May 3?', '@bob, by May 4?'],
    ['its next line gets a word', '@bob, a question:\nis it A?', '@bob, a question:\nis it B?'],
    ['it gets a character in Chinese', '@bob 可以吗', '@bob 不可以吗'],
    ["another paragraph has the user's whole name", '@bob, right?', '@bob, right?\n\n@bob-king, and when?'],
    ["it takes over another user's item", '- @bob call\n- @ada order', '- @bob call\n- @bob order'],
  ] as const)
    it(`asks again if ${edit}`, () => assert.equal(findAfterEdit(before, after)?.sequence, 2));

  it('stays done if Done was stored for a later version', () => {
    const mention = findAfterEdit('@bob, right?\n\n@ada call', '@bob, right?\n\n@ada write') ?? assert.fail();
    assert.equal(isMentionOpen(mention, [], {}), true);
    assert.equal(isMentionOpen(mention, [], { done: { sequence: 2, at: AT } }), false);
  });
});

describe('a mention that a restore has lost, and its writer has resent', () => {
  const mention = { sequence: 9, at: AT, isResent: true, name: 'bob', client: 'ada@laptop' } as const;

  it('stays done, but is not closed by Done for a later one', () => {
    const isOpen = (at: string): boolean => isMentionOpen(mention, [], { done: { sequence: 5, at } });
    assert.deepEqual([isOpen(AT), isOpen('2026-03-02T10:00:00.000Z')], [false, true]);
  });
});

describe('a mention in an import', () => {
  const content = recordContent({ document: '# Use Postgres\n\n@bob, can you review it?' });
  const asks = (more: object): boolean =>
    find([toVersion(content, 0, { meta: { tool: 'ctx-backlog' }, ...more })]) !== undefined;

  it('asks if a user shares an ADR from the last 30 days', () => {
    assert.equal(asks({ timestamp: '2026-02-01T00:00:00Z' }), true);
  });

  it('asks nothing if the ADR is older, or comes from a mirror or a job', () => {
    assert.equal(asks({ timestamp: '2026-01-29T00:00:00Z' }), false);
    assert.equal(asks({ client: 'repository@@shop' }), false);
  });

  it("asks nothing in a copy, whose date may be only its import's", () => {
    assert.equal(asks({ content: 'Use Postgres\n\n@bob decided.\n\n**Source**: notes.md' }), false);
  });
});

describe("an entry's flag, outside a project", () => {
  for (const [writers, projects, expected] of [
    [['bob-king@laptop'], [], true],
    [['bob-king@desk', 'ada@laptop'], [], true],
    [['ada@laptop', 'bob-king@desk'], [], true],
    [['ada@laptop'], ['shop'], false],
    [['repository@@shop'], ['shop'], true],
    [['repository@@shop'], ['web'], false],
  ] as const)
    it(`is ${expected ? '' : 'not '}for Bob in [${projects.join()}] after versions by ${writers.join(' and ')}`, () => {
      const versions = writers.map((client, index) => toVersion('Disks', index, { client }));
      assert.equal(isFlagFor(versions, { ...BOB, projects }), expected);
    });
});
