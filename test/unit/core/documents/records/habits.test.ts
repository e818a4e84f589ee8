import assert from 'node:assert/strict';
import { editStatus } from '../../../../../core/documents/records/writing/edit-status';
import { nameRecord } from '../../../../../core/documents/records/writing/file-name';
import { outlineRecord } from '../../../../../core/documents/records/writing/outline';
import { type NewRecord, renderRecord } from '../../../../../core/documents/records/writing/template';
import { assertFast } from '../../../../support/rules';

const RECORD: NewRecord = {
  title: 'Use a queue',
  digits: '0008',
  stem: '0008-use-a-queue',
  day: '2026-03-01',
  author: 'ada',
  about: [],
  replaces: [],
  fields: {},
  body: 'Cron overlaps.',
};
const SECTIONS = '## Context\n\nCron overlaps.\n\n## Decision\n\nUse a queue.\n';

/** Writes a record beside three others, in whose text `@` stands for their number. */
function follow(text: string, record = RECORD, template?: string): string {
  const neighbors = ['7', '6', '5'].map((number) => ({
    ...outlineRecord(text.replaceAll('@', number)),
    digits: `000${number}`,
    stem: `000${number}-step-${number}`,
  }));
  return renderRecord(record, template, neighbors);
}

describe('a neighbor with thousands of headings', () => {
  const USUAL = '## Status\n\nAccepted\n\n## Context\n\nWhy.\n\n## Decision\n\nWhat.\n';
  for (const heading of ['## Part %', '### Part %', '## Metadata\n\nOwner: team %'])
    it(`is followed quickly, and its usual sections are found: ${heading.split('\n')[0]}`, () => {
      const parts = Array.from({ length: 6_000 }, (_, index) => `${heading.replace('%', String(index))}\n\nText.\n\n`);
      const text = `# @. Step\n\n## Summary\n\n${parts.join('')}${USUAL}`;
      assertFast(() => assert.match(follow(text), /## Status\n\nAccepted\n\n## Context\n\nCron overlaps\./), 3_000);
    });
});

describe('what the latest records have in common', () => {
  const NAMES = [
    ['2024-01-05_007-a.md', '2026-03-01_008-use-a-queue.md'],
    ['20240105-adr-7-a.md', '20260301-adr-8-use-a-queue.md'],
    ['2024-03-05-12-c.md 2024-02-05-11-b.md 2024-01-05-10-a.md', '2026-03-01-13-use-a-queue.md'],
    ['2024-03-05-912-c.md 2024-02-05-340-b.md 2024-01-05-17-a.md', '2026-03-01-use-a-queue.md'],
    ['2026-03-01-01-c.md 2024-02-05-01-b.md 2024-01-05-01-a.md', '2026-03-01-02-use-a-queue.md'],
    ['2024-03-05-02-c.md 2024-03-05-01-b.md 2024-01-05-01-a.md', '2026-03-01-01-use-a-queue.md'],
    ['007-2024-01-05-a.md', '008-2026-03-01-use-a-queue.md'],
    ['0007-c.md 2024-03-11-012-factors.md 0006-b.md', '0008-use-a-queue.md'],
    ['ADR-7-g.md ADR-6-f.md ADR-5-e.md 04-d.md 03-c.md 02-b.md 01-a.md', 'ADR-8-use-a-queue.md'],
    ['adr-cron.md adr-mail.md adr-rest.md', 'adr-use-a-queue.md'],
    ['use-cron.md use-mail.md use-rest.md', 'use-a-queue.md'],
    ['03-c.en.md 02-b.en.md 01-a.en.md', '04-use-a-queue.en.md'],
    ['03-next.js.md 02-b.md 01-a.md', '04-use-a-queue.md'],
  ] as const;
  for (const [neighbors, name] of NAMES)
    it(`gives ${name} after ${neighbors}`, () => {
      const names = neighbors.split(' ');
      assert.equal(nameRecord('Use a queue', '2026-03-01-140509', names, names).name, name);
    });

  const HEADS = [
    ['## Changelog\n\n- 2025-0@-05: Written\n- 2025-11-05: Fixed', '## Changelog\n\n- 2026-03-01: Written'],
    ['## History\n\n* 2@/01/2025 - Notes on step @', '## History\n\n* 01/03/2026 - Initial version'],
    ['## Revision log\n\nCreated on June 1@, 2025', '## Revision log\n\nCreated on March 1, 2026'],
    [
      '## Changelog\n\n| Version | Date | Author | Change |\n|-|-|-|-|\n| 1.0 | 2025-0@-05 | bob | Step @ |',
      '## Changelog\n\n| Version | Date | Author | Change |\n|-|-|-|-|\n| 1.0 | 2026-03-01 | ada | Initial version |',
    ],
    ['Date: June 202@\n\n## Changelog\n\nNone.', 'Date: March 2026'],
    ['## Status\n\n- 2025-0@-05: Accepted', '## Status\n\n- 2026-03-01: Accepted'],
    ['Status: Accepted (2025-0@-05)', 'Status: Accepted (2026-03-01)'],
    ['## Status\n\nAccepted.', '## Status\n\nAccepted.'],
    ['## Status\n\nAccepted by the board', '## Status\n\nAccepted'],
    ['- Name: Step @\n- Submitter: bob', '- Name: Use a queue\n- Submitter: ada'],
    ['- Tags: a@b\n- Related: ADR-@', '- Tags:'],
    ['<AdrTable data={frontMatter} />\n\nWe like it.', '<AdrTable data={frontMatter} />'],
  ] as const;
  for (const [head, expected] of HEADS)
    it(`gives ${JSON.stringify(expected)}`, () => {
      assert.equal(follow(`# Step\n\n${head}\n\n${SECTIONS}`), `# Use a queue\n\n${expected}\n\n${SECTIONS}`);
    });

  const KEYS = [
    ['slug: @\ntitle: |\n  @. Step', 'slug: 8\ntitle: "8. Use a queue"'],
    ['title: Step\npermalink: /adr/000@-step-@/', 'title: Use a queue\npermalink: /adr/0008-use-a-queue/'],
    ['title: Step\nauthors:\n  - name: bob', 'title: Use a queue\nauthors:\n  - name: ada'],
    ['title: Step\nslug: step-@', 'title: Use a queue\nslug: use-a-queue'],
    ['title: Step\nsidebar_position: 1@', 'title: Use a queue\nsidebar_position: 18'],
    ['title: Step\ncategory: ADR\nreviewers: bob\nticket: 4@1', 'title: Use a queue\ncategory: ADR'],
  ] as const;
  for (const [keys, expected] of KEYS)
    it(`gives the front matter ${JSON.stringify(expected)}`, () => {
      assert.equal(follow(`---\n${keys}\n---\n\n${SECTIONS}`), `---\n${expected}\n---\n\n${SECTIONS}`);
    });

  it('includes a license comment, but no other', () => {
    const license = '<!--\nSPDX-License-Identifier: MIT\n-->';
    assert.equal(
      follow(`${license}\n# Step\n<!-- Remove me -->\n${SECTIONS}`),
      `${license}\n\n# Use a queue\n\n${SECTIONS}`,
    );
  });

  it("doesn't add a second history to the user's", () => {
    const record = { ...RECORD, body: 'Cron overlaps.\n\n## Changelog\n\n- Today' };
    const text = follow(`# Step\n\n## Changelog\n\n- 2025-0@-05: Written\n\n${SECTIONS}`, record);
    assert.equal(text, `# Use a queue\n\n## Changelog\n\n- Today\n\n${SECTIONS}`);
  });

  it('wins over a template that the team has left, except for its guidance', () => {
    const template = '# Title\n\nStatus: x\nDeciders: y\n\n## Context\n\nSay why.\n\n## Decision\n';
    const text = `# Step\n\n**Status**: Accepted\n\n${SECTIONS}\n## Rollback\n`;
    assert.equal(follow(text, RECORD, template), text.replace('Step', 'Use a queue'));
    assert.match(follow(text, { ...RECORD, body: '' }, template), /## Context\n\n<!-- Say why. -->/);
    assert.doesNotMatch(follow(`# Step\n\nStatus: Accepted\n\n${SECTIONS}`, RECORD, template), /Deciders/);
  });

  it("has one title, although the template's introduction has a heading of its own", () => {
    const template = '# Our template\n\nWrite these sections:\n\n# Title\n\n## Context\n\n## Decision\n';
    const expected = `# Use a queue\n\n${SECTIONS}`;
    assert.equal(follow(`# Step\n\n${SECTIONS}`, RECORD, template), expected);
    assert.equal(renderRecord(RECORD, template, []).match(/^# /gm)?.length, 1);
  });

  it('leaves a proposal that ctx can accept, and never takes a date for the status', () => {
    const text = `# Step\n\n## Status\n\n- 2025-0@-05: Accepted\n\n${SECTIONS}`;
    const proposal = follow(text, { ...RECORD, fields: { status: 'proposed' } });
    assert.equal(editStatus(proposal, { kind: 'accepted' }, []), proposal.replace('Proposed', 'Accepted'));
    assert.equal(editStatus(follow(text), { kind: 'deprecated' }, []), undefined);
  });

  it('is what the latest three agree on, even against the older ones', () => {
    const older = `# Step\n\nDate: 2020-01-05\n\n${SECTIONS}`;
    const newer = `# ADR: Step\n\n${SECTIONS}\n## Cost\n`;
    const texts = [newer, newer, newer, older, older, older, older];
    const neighbors = texts.map((text) => ({ ...outlineRecord(text), digits: undefined }));
    assert.equal(renderRecord(RECORD, undefined, neighbors), newer.replace('Step', 'Use a queue'));
  });

  it('decides where consequences go that have no section', () => {
    const record = { ...RECORD, fields: { consequence: 'It costs.' } };
    const madr = follow(`# Step\n\n${SECTIONS}\n### Positive Consequences\n\n## Options\n`, record);
    assert.match(madr, /queue\.\n\n### Consequences\n\nIt costs\.\n\n## Options\n$/);
    assert.match(follow(`# Step\n\n${SECTIONS}\n## License\n\nMIT`, record), /It costs\.\n\n## License\n\nMIT\n$/);
  });

  it('has the reason in the section that states the problem', () => {
    assert.match(follow('# Step\n\n## What\n\n## Why\n\n## Goals\n'), /## Why\n\nCron overlaps/);
    assert.match(follow('# Step\n\n## Business need\n\n## Decision\n\n## Reasons\n'), /need\n\nCron overlaps/);
  });
});
