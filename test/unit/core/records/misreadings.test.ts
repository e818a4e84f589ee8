import assert from 'node:assert/strict';
import { getStage } from '../../../../core/entry/stage';
import { formatRecordContent } from '../../../../core/records/content';
import { describeStatus } from '../../../../core/view/status-remarks';
import { adr, readFiles } from '../../../support/record-trees';

const withHead = (head: string): string =>
  `# Cron\n\n${head}\n\n## Context\n\nIt is slow.\n\n## Decision\n\nWe switch.`;
const withStatus = (status: string): string => adr('Cron', status);

async function read(text: string) {
  const { records } = await readFiles({ 'adr/0001-cron.md': text, 'adr/0002-queue.md': adr('Queue') });
  const [record = assert.fail()] = records;
  const content = formatRecordContent(record, () => 'other');
  const stage = getStage({ content });
  return { ...record, stage, ...describeStatus({ content, stage }, []) };
}

describe('a record that is easy to misread', () => {
  const STATUSES: readonly (readonly [text: string, stage: string, doubt?: string])[] = [
    [withStatus('> 상태: 검토중(Proposed)|채택됨(Accepted)|반려됨(Rejected)\n\nAccepted'), 'current'],
    [withStatus('Proposed, accepted, rejected or superseded\n\nProposed'), 'proposed'],
    [withStatus('Proposed, accepted, deprecated'), 'obsolete'],
    [
      withStatus('Accepted\n\nExtended by ADR 7, which adds notes. Superseded by\nADR 2.'),
      'current',
      'Superseded by ADR 2.',
    ],
    [withStatus('Accepted\n\nAmended by ADR 7. Superseded by ADR 2.'), 'obsolete'],
    [withStatus('### Rejected April 2022'), 'obsolete'],
    [withStatus('Proposed May 3, 2022'), 'proposed'],
    [withStatus('Partially superseded by ADR 2'), 'current', 'Partially superseded by ADR 2'],
    [withStatus('Accepted\n\nSupersedes ADR 9, which was rejected.'), 'current'],
    [withHead('## Superseded, because the depot has closed'), 'obsolete'],
    [withHead('## Deprecated due to cost'), 'obsolete'],
    [withHead('# Status\n\n## Rejected April 2022'), 'obsolete'],
    [withHead('## Superseded: the retry limit'), 'current', 'Superseded: the retry limit'],
    [withHead('## Rejected options\n\nRejected: a queue.'), 'current'],
    [withHead('This choice has been superseded by decision: [Queue](0002-queue.md)'), 'obsolete'],
    [withHead('Sadly this approach was largely abandoned.'), 'current', 'Sadly this approach was largely abandoned.'],
    [
      withHead('This choice has been superseded by ADR-2\nfor uploads only.'),
      'current',
      'This choice has been superseded by ADR-2 for uploads only.',
    ],
    [
      withHead('This choice was superseded by ADR-2.\n\n## Status\n\nReinstated on 2024-05-01'),
      'current',
      'This choice was superseded by ADR-2.',
    ],
    [`${withHead('Date: 2024-01-05')}\n\n## Option B\n\n### Status\n\nThis design was replaced by ADR-2.`, 'current'],
    [withHead('Rejected requests are logged.'), 'current'],
    [`---\nstatus: accepted\nsuperseded_by: []\nwithdrawn_at: null\n---\n${withHead('')}`, 'current'],
  ];
  for (const [text, stage, doubt] of STATUSES) {
    it(`is ${stage}: ${JSON.stringify(text.split('## Context', 1)[0])}`, async () => {
      const record = await read(text);
      assert.deepEqual([record.stage, record.doubt], [stage, doubt]);
    });
  }

  for (const [dates, day] of [
    ['6/9/23, reviewed 6/22/23', '2023-06-09'],
    ['6/9/23, reviewed 22/9/23', '2023-09-06'],
    ['1/3/2020', '2020-01-03'],
    ['3/1/2020', '2020-01-03'],
    ['6/9/23', '2020-01-02'],
  ]) {
    it(`is dated ${day} for ${dates}, if it was committed on 2020-01-02`, async () => {
      assert.equal((await read(withHead(`Date: ${dates}`))).date, day);
    });
  }

  it('is found alone, or in a listed folder, or else reported', async () => {
    const found = [
      'design/0001-a.md',
      'design/0002-b.md',
      'design/notes/c.md',
      'design/process.md',
      'docs/architecture/ADR-014-d.md',
    ];
    const others = [
      'design/0001-a.de.md',
      'design/README.md',
      'design/template.md',
      'design/0003-cache',
      'docs/setup/01-install.md',
    ];
    const { records, skipped } = await readFiles({
      ...Object.fromEntries([...found, ...others].map((path) => [path, '# Refunds\n\nMoney goes back.'])),
      '.context/project.yml': 'records: [design]',
    });
    assert.deepEqual(
      records.map(({ path }) => path),
      found,
    );
    assert.match(skipped.find(({ path }) => path === 'design/0003-cache')?.message ?? '', /no extension/);
  });
});
