import assert from 'node:assert/strict';
import { listRecordContents } from '../../../../../core/documents/records/content';
import { getStage } from '../../../../../core/model/entry/stage';
import { describeStatus } from '../../../../../core/reading/view/status-remarks';
import { adr, readFiles } from '../../../../support/record-trees';

const withHead = (head: string): string => `# Cron\n\n${head}\n\n## Context\n\nSlow.\n\n## Decision\n\nWe switch.`;
const withSetting = (setting: string): string => `---\n${setting}\n---\n${withHead('')}`;

/** Puts a status in each of the places where it fits. */
function listLayouts(status: string): string[] {
  if (status.includes('\n')) return [adr('Cron', status)];
  return [
    adr('Cron', status),
    withHead(`- **Status:** ${status}\n- **Date:** 2024-01-05`),
    withHead(`> **Status:** ${status}`),
    withHead(`| Key | Value |\n|-|-|\n| Status | ${status.replaceAll('|', String.raw`\|`)} |`),
    withSetting(`status: ${JSON.stringify(status)}`),
  ];
}

async function read(text: string) {
  const { records } = await readFiles({ 'adr/0001-cron.md': text, 'adr/0002-queue.md': adr('Queue') });
  const [record = assert.fail()] = records;
  const [content, ...formerContents] = listRecordContents(record, () => 'other');
  const stage = getStage({ content });
  const queue = { project: 'shop', id: 'other', type: 'decision', number: 2, title: 'Queue' } as const;
  const successor = record.replacedBy.length > 0 ? queue : undefined;
  return { ...record, content, formerContents, stage, ...describeStatus({ content, stage, successor }, [queue]) };
}

describe("a status that ctx can't read", () => {
  const UNREADABLE = [
    '{proposed | rejected | accepted | deprecated | … | superseded by ADR-0123}',
    '[proposed | rejected | accepted | superseded by [ADR-0002](0002-queue.md)]',
    '<Draft, Accepted>',
    '[Proposed] [Accepted] [Rejected]',
    'Accepted | Rejected',
    'Rejected/Accepted',
    'Accepted, Rejected',
    '&lt;proposed | rejected&gt;',
    '[e.g. Rejected]',
    '[ ] Rejected',
    'Accepted or Superseded by ADR-XXXX',
    'Proposed / Accepted / Superseded by ADR-2',
    'Proposed, Accepted, Deprecated',
    'Proposed; accepted; rejected',
    'PROPOSED ACCEPTED REJECTED',
    'Proposed - Accepted - Rejected',
    '`proposed` `accepted` `superseded`',
    '**Proposed** | **Accepted** | **Rejected**',
    '🤔 Proposed · ✅ Accepted · ❌ Rejected',
    '☐ Proposed ☐ Accepted ☐ Rejected',
    'One of: draft, accepted, rejected',
    'What is the status, such as proposed, accepted, rejected, deprecated, superseded, etc.?',
    'Seed | Grown | Dropped',
    'Vorgeschlagen oder Abgelehnt',
    'Voorgesteld, geaccepteerd of afgewezen',
    'proponowany | zaakceptowany | zastąpiony przez ADR-0002',
    '提案中／承認済み／却下',
    '提议、已接受、已拒绝',
    '- Proposed\n- Accepted\n- Rejected',
    '1. Proposed\n2. Accepted\n3. Superseded',
    'Proposed\n\nAccepted\n\nDeprecated\n\nSuperseded by ADR-2',
    '- [ ] Accepted\n- [ ] Rejected',
    '- **Proposed**: under discussion\n- **Accepted**: agreed, and in force\n- **Deprecated**: no longer relevant',
    'Proposed | Accepted |\nSuperseded by ADR-2',
    '{status}',
    '<status>',
    'STATUS',
    '???',
    'Mothballed',
    'Godkänd 2024-01-05',
    'We have talked this over, and most of us seem to like it.',
    '[![Badge](https://badges.example.org/badge/ADR/rejected/red/)](README.md)',
    '<img src="img/4.svg">',
  ];
  for (const status of UNREADABLE)
    it(`is current and in doubt: ${JSON.stringify(status)}`, async () => {
      for (const text of listLayouts(status)) {
        const { stage, doubt = '', replacedBy } = await read(text);
        assert.deepEqual([stage, doubt !== '', replacedBy], ['current', true, []], text);
      }
    });

  it('is in doubt in any kind of front matter, and as a badge below the title', async () => {
    for (const text of [
      withSetting('status: {proposed | rejected | accepted}'),
      withSetting('status: [proposed, accepted, deprecated]'),
      withSetting('status:\n  - proposed\n  - accepted\n  - rejected'),
      withSetting('status: "{proposed | accepted}"\nsuperseded-by: ADR-XXXX'),
      `+++\nstatus = "{{ .Status }}"\n+++\n${withHead('')}`,
      withHead('![Status](img/4.svg)'),
      withHead('![](https://badges.example.org/badge/status/4/red)'),
    ]) {
      const { stage, doubt } = await read(text);
      assert.deepEqual([stage, doubt !== undefined], ['current', true], text);
    }
  });

  it('is quoted, and a badge by its address', async () => {
    assert.equal((await read(adr('Cron', '**Proposed** | **Rejected**'))).doubt, 'Proposed | Rejected');
    assert.equal((await read(adr('Cron', '![Badge](img/no.svg)'))).doubt, 'Badge img/no.svg');
  });

  for (const [stage, ...statuses] of [
    [
      'current',
      'Accepted / Implemented',
      'Proposed | **Accepted** | Superseded by ADR-2',
      '☐ Proposed ☑ Accepted ☐ Rejected',
      'Accepted (proposed | accepted | rejected)',
      'Accepted\n\n- Proposed\n- Accepted\n- Rejected',
      'Proposed → Accepted',
      'Partially implemented',
      'Supersedes ADR 9',
      '✅',
    ],
    [
      'obsolete',
      'Accepted / Superseded by ADR-2',
      'Deprecated / Superseded',
      'Proposed → Accepted → Deprecated',
      'Proposed, then accepted, later rejected',
      'Proposed 2024-01-05 | Accepted 2024-02-05 | Deprecated 2024-03-05',
      'Proposed\n\nAccepted\n\nSuperseded by ADR-2',
      '- Proposed in May\n- Accepted in June\n- Deprecated in July',
      '- [ ] Proposed\n- [ ] Accepted\n- [x] Rejected',
      'Rejected, as option A was approved by Bob.',
    ],
  ] as const)
    for (const status of statuses)
      it(`isn't ${JSON.stringify(status)}, which is ${stage}`, async () => {
        const record = await read(adr('Cron', status));
        assert.deepEqual([record.stage, record.doubt], [stage, undefined]);
      });

  it("isn't a missing or empty status, or a build's badge", async () => {
    for (const text of [
      withHead(''),
      adr('Cron', ''),
      withSetting('status:'),
      withHead('![Build status](ci.svg)'),
      `${withHead('')}\n\n## State\n\nThe reducer has the cart.`,
    ])
      assert.equal((await read(text)).doubt, undefined, text);
  });

  it('changes the stored text only if 0.12.0 misread it, and that text is still recognized', async () => {
    for (const status of ['Accepted', '{status}', '![Badge](img/4.svg)', 'Proposed | Accepted | Rejected']) {
      const { content, formerContents } = await read(adr('Cron', status));
      assert.equal(content.includes('**Status**'), status === 'Accepted');
      assert.deepEqual(formerContents, []);
    }
    const { content, formerContents } = await read(adr('Cron', '{proposed | rejected | superseded by ADR-0123}'));
    assert.equal(formerContents[0], content.replace('\n\n', '\n\n**Status**: Rejected\n\n'));
  });
});

describe('a record that says itself that it is superseded', () => {
  for (const status of [
    'superseded by [ADR-2](0002-queue.md)',
    'Zastąpiony przez ADR-2',
    'Заменено на [Queue](0002-queue.md)',
    '已被 ADR-2 取代',
    'ADR-2 により置換',
    '대체됨: ADR-2',
  ])
    it(`has a successor, and isn't called unmarked: ${status}`, async () => {
      for (const text of [...listLayouts(status), withSetting(`status: '${status}'`)]) {
        const { replacedBy, retired_by } = await read(text);
        assert.deepEqual([replacedBy.length, retired_by], [1, undefined], text);
      }
    });
});

describe('a list of choices that 0.12.0 took for a status', () => {
  it('keeps the text that it had with a predecessor in another folder, which a redaction has the hash of', async () => {
    const { records } = await readFiles({
      'docs/historic-adrs/0001-cron.md': adr('Cron', 'Superseded by [Queue](0002-queue.md)'),
      'docs/adr/0002-queue.md': adr('Queue', '{proposed | rejected | accepted | superseded by ADR-0123}'),
    });
    const queue = records.find(({ title }) => title === 'Queue') ?? assert.fail();
    const [, ...formerContents] = listRecordContents(queue, () => 'other');
    assert.ok(formerContents.some((text) => text.includes('**Status**: Rejected\n\n**Replaces**: (other)')));
  });
});
