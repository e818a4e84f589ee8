/** What the web UI shows as an entry's status and summary. */

import assert from 'node:assert/strict';
import { extractSummary, parseEntryFields } from '../../../../core/reading/search/excerpts';
import { recordContent } from '../../../support/record-content';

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

  const LATER = '\n\n## Cold disks\n\nThey are slow. Support expects a banner that we will show. We decided on blue.';
  const OPENING = 'Old photos move to cheaper disks after a year.';
  const ABBREVIATED = 'Die Sperre gilt ggf. Montags nicht. Am 3. März fiel ca. 1 Stunde aus.';
  for (const [name, text, expected = OPENING] of [
    ['its opening, and not a later intention', `${OPENING}\n\nRecent ones stay.`],
    ['a sentence that starts with the title', 'Tiers save money.', 'Tiers save money.'],
    ['prose after a label without a colon', `**Owner** Kim Example, Lee Sample\n\n## Background\n\n${OPENING}`],
    ['prose directly below labels', `Owner: Kim Example\nReviewed by: the storage team\n${OPENING}`],
    ['prose after a list of labels', `- Start date: 2026-01-05\n- Issue: [#12](https://example.org/12)\n\n${OPENING}`],
    [
      'prose after a table, a badge and a notice',
      `| a | b |\n|-|-|\n\n![CI](ci.svg)\n\n> This is a draft.\n\n${OPENING}`,
    ],
    ['prose after names', `By Kim Example, Lee Sample.\n\n## Attendees\n\nKim and Lee came.\n\n## Notes\n\n${OPENING}`],
    ['prose after a status', `## Status\n\nUnder review by the team.\n\n## Idea\n\n${OPENING}`],
    ['its whole first paragraph', ABBREVIATED, ABBREVIATED],
    [
      'the start of a long paragraph',
      `${'We keep them. '.repeat(21)}Not everlastingly.`,
      `${'We keep them. '.repeat(21)}Not…`,
    ],
    ['a sentence and its list', 'We have two tiers:\n\n- Fast\n- Cheap', 'We have two tiers: Fast; Cheap'],
    ['nothing if it is a list of statements', '- Kim says that the disks are nearly full\n- Lee agrees', ''],
    ['a sentence before code', 'Say we have this disk:\n\n    sda\n\nIt is slow.', 'Say we have this disk…'],
    ['prose after an agenda', `## Agenda for May\n\nPlease sign up.\n\n## Notes\n\n${OPENING}`],
    ['nothing after the topics of an agenda', '## Agenda\n\n#### Disks\n\n- Full\n\n## Next\n\nWe meet in May.', ''],
    ['nothing if it is a timeline', '08:33 Alerts fire for the photo service.', ''],
  ] as const) {
    it(`sum a note or an ADR without a decision up by ${name}`, () => {
      const document = text + LATER;
      assert.equal(extractSummary(`Tiers\n\n${document.replaceAll('## ', '### ')}`), expected);
      assert.equal(
        extractSummary(recordContent({ title: 'Tiers', summary: 'We decided on blue.', document })),
        expected,
      );
    });
  }

  it("prefer a note's summary section to its opening", () => {
    assert.equal(extractSummary(`Tiers\n\nWe have many photos.\n\n### Summary\n\n${OPENING}`), OPENING);
  });

  it('skip the metadata of a note without headings', () => {
    assert.equal(extractSummary(`Tiers\n\n**Owner**: Kim Example\n\n${OPENING}`), OPENING);
  });

  it('keep the stored summary of an ADR with a decision section', () => {
    const document = `${OPENING}\n\n## Decision\n\nUse tapes.`;
    assert.equal(extractSummary(recordContent({ summary: 'As it was stored.', document })), 'As it was stored.');
  });

  it('never consist of front matter', () => {
    for (const frontMatter of [
      '---\nowner: kim\n---',
      '---\nsummary: This is what the site shows.\n---',
      '+++\nweight = 3\n+++',
    ])
      for (const body of ['', OPENING, `### Idea\n\n${OPENING}`]) {
        const document = `${frontMatter}\n\n${body}`;
        const expected = body === '' ? '' : OPENING;
        assert.equal(extractSummary(`Tiers\n\n${document}`), expected, document);
        assert.equal(extractSummary(recordContent({ summary: 'This is what the site shows.', document })), expected);
      }
  });

  it("give an ADR's reason if its decision only repeats the title", () => {
    for (const reason of [OPENING, 'Cheaper']) {
      const document = `## Status\n\nAccepted\n\n## Context\n\n${reason}\n\n## Decision\n\nUse tiers`;
      assert.equal(extractSummary(recordContent({ title: 'Use tiers', document })), reason);
    }
  });

  it('show only the text of a reference link', () => {
    assert.equal(extractSummary('Pick\n\nSee [the bench][b] and rows[0][1].'), 'See the bench and rows[0][1].');
  });
});
