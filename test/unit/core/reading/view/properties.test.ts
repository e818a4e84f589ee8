import assert from 'node:assert/strict';
import { INPUT_FIELDS } from '../../../../../core/model/fields/field-table';
import { formatProperties, readProperties } from '../../../../../core/reading/view/properties';

const toRecord = (document: string): string =>
  `Use a queue\n\n**Document**:\n${document.replaceAll(/^/gm, '> ')}\n\n**Source**: docs/adr/0002-queue.md`;
const read = (content: string): string => formatProperties(readProperties(content, ['ticket', 'team'])).join('; ');

describe("an entry's properties", () => {
  for (const [form, content] of Object.entries({
    'a field': 'Use a queue\n\nJobs overlap.\n\n**Ticket**: PAY-12\n\nMore prose.',
    'a field in other letters': 'Use a queue\n\n**ticket:** PAY-12',
    "an ADR's section": toRecord('## Context\n\nJobs overlap.\n\n## Ticket\n\nPAY-12'),
    "an ADR's first section": toRecord('## Ticket\n\nPAY-12\n\n## Context\n\nJobs overlap.'),
    "an ADR's header": toRecord('- **Ticket:** PAY-12\n\n## Context\n\nJobs overlap.'),
    "an ADR's front matter": toRecord('---\nticket: "PAY-12"\n---\n\n## Context\n\nJobs overlap.'),
  }))
    it(`are read from ${form}`, () => assert.equal(read(content), 'Ticket: PAY-12'));

  it("have all of an ADR's section, to which an option may have added", () => {
    assert.equal(read(toRecord('## Ticket\n\nPAY-1\n\nPAY-2\n\n## Context\n\nText.')), 'Ticket: PAY-1 PAY-2');
  });

  it("aren't read from prose, code or an empty section", () => {
    for (const content of [
      'A ticket\n\nThe team has a ticket: PAY-12.',
      'Title\n\n```\n**Ticket**: PAY-12\n```',
      toRecord('## Ticket\n\n## Context\n\nTicket: PAY-12'),
    ])
      assert.equal(readProperties(content, ['ticket']), undefined, content);
  });

  it('are one short line without control characters', () => {
    const text = read(`Title\n\n**Ticket**: a\u001B[31m\nb\n\n**Team**: ${'x'.repeat(999)}`);
    assert.match(text, /^Ticket: a\P{Cc}+ b; Team: x{199}…$/u);
  });
});

describe('the table of fields', () => {
  it('names each input with one lowercase word that no option or tool argument has', () => {
    const taken = 'type title body id message edit file json adr share input help folder warning'.split(' ');
    assert.ok(INPUT_FIELDS.length > 0);
    for (const { name } of INPUT_FIELDS) assert.ok(/^[a-z]+$/.test(name) && !taken.includes(name), name);
  });
});
