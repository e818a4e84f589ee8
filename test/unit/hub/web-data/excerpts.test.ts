/** What the web UI shows as an entry's status and summary. */

import assert from 'node:assert/strict';
import { extractSummary, parseEntryFields } from '../../../../core/reading/search/excerpts';

describe("an entry's excerpts", () => {
  const options = '### Option A\n\n**Status**: Rejected\n\nSlow.\n\n### Option B\n\n**Status**: Accepted';

  it("leave an option's status with its option", () => {
    for (const [ownField, expected] of [
      ['', undefined],
      ['**Status**: Accepted\n\n**Context**: Two\n\n', 'Accepted'],
    ]) {
      const { status, fields } = parseEntryFields(`Pick a queue\n\n${ownField}${options}`);
      assert.equal(status, expected);
      assert.deepEqual(fields.slice(-2), [
        { name: 'Status', text: 'Rejected\n\nSlow.\n\n### Option B' },
        { name: 'Status', text: 'Accepted' },
      ]);
    }
  });

  it('take the status from its first paragraph, and keep the rest', () => {
    const text = 'Accepted\n\n| a | b |\n|---|---|';
    assert.deepEqual(parseEntryFields(`Pick\n\n**Status**: ${text}`), {
      status: 'Accepted',
      fields: [{ name: 'Status', text }],
    });
  });

  it('sum a text with sections up by its decision, or else by its first words, and never run sections together', () => {
    const first = '### Options\n\n- An array\n\n```sh\n# no heading\n```';
    const second = '### Rollout\n\nStaging first.';
    for (const [body, expected] of [
      [`Shifting is slow.\n\n${first}\n\n### Decision\n\nUse a queue.\n\n${second}`, 'Use a queue.'],
      [`Shifting is slow.\n\n${first}`, 'Shifting is slow.'],
      [`**Context**: Shifting is slow.\n\n${second}`, 'Shifting is slow.'],
      [`${second}\n\n${first}`, 'Staging first.'],
    ] as const)
      assert.equal(extractSummary(`Pick\n\n${body}`), expected);
  });

  it('show only the text of a reference link', () => {
    assert.equal(extractSummary('Pick\n\nSee [the bench][b] and rows[0][1].'), 'See the bench and rows[0][1].');
  });
});
