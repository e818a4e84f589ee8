/** A `**Status**` below an option's heading describes that option, not the entry. */

import assert from 'node:assert/strict';
import { applySplices } from '../../../../../core/model/context-files/insert';
import { setMetadataFields } from '../../../../../core/model/context-files/metadata-fields';
import { nestInput } from '../../../../../core/model/context-files/nest-body';
import { parseContext } from '../../../../../core/model/context-files/parse';
import { getDeclaredStage } from '../../../../../core/model/entry/status';
import { setStatusField } from '../../../../../core/model/fields/edit';
import { getField } from '../../../../../core/model/fields/parse';

const OPTIONS = '### Option A: Kafka\n\n**Status**: Rejected\n\n### Option B: SQS\n\n**Status**: Chosen';
const RETIRED = 'Retired on 2026-03-20';

describe("an option's status", () => {
  for (const [expected, body] of [
    ['current', OPTIONS],
    ['current', '### Option 1\n\n**Status:** Proposed\n\n### Option 2\n\n**Status:** Rejected'],
    ['current', '### Alternatives considered\n\n#### Kafka\n\n**Status**: Rejected\n\n### Outcome\n\nSQS'],
    ['current', '**Status**: Accepted\n\n### Option A\n\nRejected, because it is slow.'],
    ['current', '**Status**: Accepted\n\n### Rejected\n\nMongoDB'],
    ['current', '**Status**: Accepted\n#### Deprecated APIs\n\nRejected'],
    ['proposed', '**Status**: Proposed\n\n### Accepted risks\n\nAccepted'],
    ['obsolete', '**Status**: Accepted\n\n### History\n\n- Deprecated\n\n### Notes'],
    ['current', 'Cron overlaps.\n\n### Option B: cron\n\n**Status**: Rejected'],
    ['current', '### Option A\n\nSQS\n\n### Option B\n\n**Status**: Deprecated\n\nCron overlaps.'],
    ['current', '### Option B: cron\n\nIt overlaps.\n\n**Status**: Rejected'],
    ['current', '### Alternatives\n\n#### Cron\n\nIt overlaps.\n\n**Status:** Abgelehnt'],
    ['obsolete', '### Alternatives\n\nCron, and Kafka.\n\n**Status**: Rejected'],
    ['proposed', '### Option B: cron\n\nIt overlaps.\n\n**Status**: Proposed'],
    ['current', '### Kafka\n\n**Status**: Rejected\n\n### SQS\n\nIt is simple.\n\n**Status**: Accepted'],
    ['obsolete', '### Kafka\n\n**Status**: Rejected\n\n### SQS\n\n**Status**: Chosen\n\n**Status**: Deprecated'],
    ['obsolete', `${OPTIONS}\n\n### Outcome\n\n**Status**: Deprecated\n\n### Notes`],
    ['proposed', `**Status**: Proposed\n\n${OPTIONS}`],
    ['obsolete', `${OPTIONS}\n\n**Status**: Deprecated`],
    ['obsolete', `${OPTIONS}\n\n### Outcome\n\n**Status**: Rejected`],
    // ctx adds the entry's fields below its text.
    ['obsolete', '### Option A\n\nKafka\n\n### Option B\n\nSQS\n\n**Status**: Rejected'],
    ['obsolete', `### Option A\n\n**Status**: ${RETIRED}\n\n### Notes`],
    ['obsolete', '### Update\n\n**Status**: Deprecated\n\n### Notes'],
    ['obsolete', '```\n### Option A\n```\n\n**Status**: Deprecated\n\n### Notes'],
  ] as const)
    it(`${expected}: ${JSON.stringify(body)}`, () =>
      assert.equal(getDeclaredStage({ content: `Pick a queue\n\n${body}` }), expected));

  for (const lineEnding of ['\n', '\r\n'])
    it(`survives retiring and restoring the entry, with ${JSON.stringify(lineEnding)}`, () => {
      const toFile = (body: string): string =>
        `# Decisions\n\n## [2026-03-14] Pick a queue\n\nWe compared two.\n\n${body}\n`.replaceAll('\n', lineEnding);
      const setStatus = (text: string, status: string): string => {
        const [entry] = parseContext('decision', text).entries;
        assert.ok(entry);
        return applySplices(text, setMetadataFields(text, entry, { status }));
      };
      const retired = setStatus(toFile(OPTIONS), RETIRED);
      assert.equal(retired, toFile(`**Status**: ${RETIRED}\n\n${OPTIONS}`));
      assert.equal(setStatus(retired, ''), toFile(OPTIONS));
      assert.equal(setStatus(toFile(OPTIONS), ''), toFile(OPTIONS));
    });

  it('is never what ctx writes as the status of a new entry', () => {
    const input = {
      type: 'decision',
      title: 'Pick',
      body: '## Option B\n\nCron.',
      fields: { status: 'Rejected' },
    } as const;
    const { body, fields } = nestInput({ ...input, id: 'pick', date: '2026-03-14' });
    assert.deepEqual([body, fields], ['**Status**: Rejected\n\n### Option B\n\nCron.', {}]);
  });

  it('survives deleting the entry', () => {
    assert.equal(getField(`Pick\n\n${OPTIONS}`, 'status'), undefined);
    for (const content of [`Pick\n\n${OPTIONS}`, `Pick\n\n**Status**: Accepted\n\n${OPTIONS}`])
      assert.equal(setStatusField(content, RETIRED), `Pick\n\n**Status**: ${RETIRED}\n\n${OPTIONS}`);
  });
});
