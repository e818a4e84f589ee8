import assert from 'node:assert/strict';
import { formatRecordContent } from '../../../../../core/documents/records/content';
import { getStage } from '../../../../../core/model/entry/stage';
import { isPostponed } from '../../../../../core/model/fields/status-doubt';
import { describeStatus } from '../../../../../core/reading/view/status-remarks';
import { adr, readFiles } from '../../../../support/record-trees';

const withHead = (head: string): string =>
  `# Cron\n\n${head}\n\n## Context\n\nIt is slow.\n\n## Decision\n\nWe switch.`;
const withStatus = (status: string): string => adr('Cron', status);

async function read(text: string, successor = adr('Queue')) {
  const { records } = await readFiles({ 'adr/0001-cron.md': text, 'adr/0002-queue.md': successor });
  const [record = assert.fail()] = records;
  const content = formatRecordContent(record, () => 'other');
  const stage = getStage({ content });
  return { ...record, content, stage, ...describeStatus({ content, stage }, []) };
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
    [withHead('**Status:** Proposed · **Date:** 2026-04-03'), 'proposed'],
    [withHead('**Date**: 2026-04-03 **Status**: Rejected **Deciders**: Ada'), 'obsolete'],
    [withHead('- Date: 2026-04-03; Status: Rejected'), 'obsolete'],
    [withHead('*Status: Proposed · Date: 2026-04-03 · Deciders: Ada*'), 'proposed'],
    [withHead('> **Status: Rejected** | **Date: 2026-04-03**'), 'obsolete'],
    [withHead('_Status: proposed · 2026-04-03 · see the_notes, which\nare long_'), 'proposed'],
    [withHead('**Status: Proposed**'), 'proposed'],
    [withHead('**Status:** Proposed · 2026-04-03 · Ada'), 'proposed'],
    [`${withHead('*Status: Accepted*')}\n\n## Option B\n\n**Status: Rejected**`, 'current'],
    [`${withHead('Status: Accepted')}\n\n## Option B\n\n**Status: Rejected**`, 'current'],
    [`${withHead('Date: 2026-04-03')}\n\n## Options\n\n### B\n\n**Status: Rejected**`, 'current'],
    [withHead('**Status:** Accepted | **Superseded by:** —'), 'current'],
    [`${withHead('Status: Accepted')}\n\n## Option B\n\n**Cost:** High, **Status:** Rejected`, 'current'],
    [`---\nstatus: accepted\nsuperseded_by: []\nwithdrawn_at: null\n---\n${withHead('')}`, 'current'],
  ];
  it('is still recognized as it was shared while its status line was misread', async () => {
    const { formerReadings } = await read(withHead('**Status:** Accepted | **Superseded by:** —'));
    assert.deepEqual(formerReadings?.[0], { status: 'Superseded' });
  });

  for (const [text, stage, doubt] of STATUSES) {
    it(`is ${stage}: ${JSON.stringify(text.split('## Context', 1)[0])}`, async () => {
      const record = await read(text);
      assert.deepEqual([record.stage, record.doubt], [stage, doubt]);
    });
  }

  const withOpening = (text: string): string => `# Cron\n\n## Purpose\n\n${text}\n\n## Proposal\n\nRun hourly.`;
  const RETIRING_OPENINGS = [
    'This RFC describes how we ran jobs, and it has been superseded by a queue.',
    'This RFC proposes a way to run jobs, which was\nlater replaced by ADR 9.',
    'This document describes a now deprecated approach to jobs.',
    'The approach described has been superseded by a queue.',
    'Superseded by ADR 9.',
    'This design is no longer valid.',
  ];
  for (const text of RETIRING_OPENINGS)
    it(`is quoted if it opens with ${JSON.stringify(text)}`, async () => {
      for (const layout of [
        withOpening(text),
        withOpening(`> ${text}`),
        withOpening(text).replace('##', '## Toc\n\n##'),
      ])
        assert.equal((await read(layout)).doubt, text.replace('\n', ' '));
      const { stage, doubt } = await read(withHead(text));
      assert.ok(stage === 'obsolete' || doubt !== undefined);
    });

  const WARNING = 'We stopped doing this. Ask finance.';
  const WARNINGS = [
    `> **Warning**\n> ${WARNING}`,
    `> [!CAUTION]\n> ${WARNING}`,
    `> **Warning:** ${WARNING}`,
    `WARNING: ${WARNING}`,
    `:::danger\n\n${WARNING}\n\n:::`,
    `:::warning\n${WARNING}\n:::`,
    `!!! warning\n    ${WARNING}`,
    `⚠️ ${WARNING}`,
    `## Warning\n\n${WARNING}`,
  ];
  it('is quoted if it opens with a warning, above or below its title', async () => {
    for (const warning of WARNINGS) {
      const { stage, doubt } = await read(withHead(warning));
      assert.deepEqual([stage, doubt], ['current', WARNING], warning);
    }
    assert.equal((await read(`${WARNINGS[0]}\n\n${adr('Cron')}`)).doubt, WARNING);
    assert.equal((await read(withHead('> **Note**\n> We no longer do this.'))).doubt, 'We no longer do this.');
  });

  it('raises no doubt with a remark, or a warning about its subject', async () => {
    for (const text of ['> **Note**\n> Ask finance.', 'Warning emails go out daily.', '## Warning'])
      assert.equal((await read(withHead(text))).doubt, undefined, text);
    assert.equal((await read(adr('Cron', 'Accepted', `We switch.\n\n${WARNINGS[0]}`))).doubt, undefined);
  });

  it('is quoted if a later section opens with a notice about the whole record', async () => {
    const notice = 'This ADR was abandoned in May.';
    assert.equal((await read(adr('Cron', 'Accepted', `We switch. ${notice}`))).doubt, notice);
  });

  const OTHER_OPENINGS = [
    'This RFC explains how old tokens are replaced by new ones.',
    'This RFC is about Moment, which was replaced by Luxon.',
    'This ADR follows ADR 7, which was superseded by ADR 8.',
    'This ADR removes a deprecated endpoint.',
    'This decision will be superseded once the queue is ready.',
    'This decision has not been superseded by ADR 9.',
    'ADR 7 was superseded by ADR 8.',
    'We tried threads. This approach was abandoned.',
    'Our logger is old, and has been superseded by log4j.',
  ];
  for (const text of OTHER_OPENINGS)
    it(`raises no doubt if it opens with ${JSON.stringify(text)}`, async () => {
      const { stage, doubt } = await read(withOpening(text));
      assert.deepEqual([stage, doubt], ['current', undefined]);
    });

  const withSummary = (text: string): string => withOpening(text).replace('Purpose', 'Summary');
  const SUMMARIES = [
    ['', 'The plan below is deprecated, because it has since been replaced by [ADR-2](0002-queue.md).'],
    ['We run jobs hourly. ', 'That schedule was later replaced by ADR 2.'],
    ['We run jobs hourly.\n\n', 'The schedule has been superseded by [Queue](0002-queue.md).'],
    ['We run jobs hourly, as ADR 7 did, which was replaced by ADR 8.'],
    ['Our scheduler has been replaced by [Quartz](https://example.org/quartz-20).'],
    ['The schedule has not been replaced by ADR 2.'],
  ];
  for (const [text = '', claim] of SUMMARIES)
    it(`is ${claim === undefined ? 'not ' : ''}in doubt if its summary is ${JSON.stringify(text + (claim ?? ''))}`, async () => {
      const { stage, doubt } = await read(withSummary(text + (claim ?? '')));
      assert.deepEqual([stage, doubt], ['current', claim?.replace(/\[(.*)\]\(.*\)/, '$1')]);
    });

  const CLAIMS = [
    ['This decision supersedes decision: @', 'obsolete'],
    ['This ADR replaces the following decision:\n\n- @', 'obsolete'],
    ['This decision supersedes our previous decision: @.', 'obsolete'],
    ['This architecture decision record supersedes the decision made in @.', 'obsolete'],
    ['This decision supersedes the decision in @ to retry twice.', 'current'],
    ['This decision supersedes decision: @, but only for uploads.', 'current'],
    ['The queue replaces the decision: @', 'current'],
  ];
  for (const [claim = '', stage] of CLAIMS)
    it(`is ${stage} if another says ${JSON.stringify(claim)}`, async () => {
      for (const link of ['[0001 Cron](0001-cron.md)', 'ADR-1'])
        assert.equal((await read(withHead(''), withHead(claim.replace('@', link)))).stage, stage, link);
    });

  const LIMITS = [
    '\n  Option B for receipts only; the shop sends the rest',
    '\n  for uploads only.',
    ', but only for uploads',
    ' only where jobs overlap',
    '\n  in part.',
    ' — the retry limit\n  only.',
    ', except for its retry limit',
    '. The rest of that record\n  still applies.',
    '; everything else remains in force',
  ];
  const NO_LIMITS = [
    '.',
    '\n- Only admins deploy.',
    '\n\nOption B is cheaper.',
    ', because cron only runs hourly.',
    ': use only the queue.',
    ' (Use cron). It is kept for reference only.',
    ', kept for history only',
    '. Everything else is obsolete too.',
    '\n  in full, and not only for uploads.',
  ];
  for (const [endings, stage] of [
    [LIMITS, 'current'],
    [NO_LIMITS, 'obsolete'],
  ] as const)
    for (const ending of endings)
      it(`is ${stage} if a replacement ends with ${JSON.stringify(ending)}`, async () => {
        for (const link of ['[Cron only](0001-cron.md)', 'ADR-1']) {
          const claim = `- **Supersedes** ${link}${ending}`;
          assert.equal((await read(adr('Cron'), adr('Queue', 'Accepted', claim))).stage, stage);
          assert.equal((await read(adr('Cron'), adr('Queue', `Accepted\n\n${claim}`))).stage, stage);
        }
        for (const layout of [withStatus, withHead]) {
          const record = await read(layout(`Superseded by [Queue only](0002-queue.md)${ending}`));
          assert.deepEqual([record.stage, record.doubt !== undefined], [stage, stage === 'current']);
          assert.doesNotMatch(record.document, /\(in part/);
        }
      });

  it('stays current if another record replaces only one of its parts', async () => {
    const claims = [
      'This partially\nsupersedes ADR-1.',
      'Supersedes [ADR 1, option B](0001-cron.md).',
      'Supersedes ADR-1, Option B',
      'Supersedes: ADR 7 and ADR-1 (option 2)',
      'Supersedes ADR-1\nfor uploads.',
    ];
    for (const claim of claims)
      assert.equal((await read(adr('Cron'), adr('Queue', `Accepted\n\n${claim}`))).stage, 'current', claim);
    assert.equal((await read(adr('Cron'), adr('Queue', 'Supersedes ADR 7 (option 2) and ADR-1'))).stage, 'obsolete');
    assert.equal((await read(withStatus('Superseded by ADR-2, section 3'))).stage, 'obsolete');
  });

  it('is postponed only if its status says so', async () => {
    const check = async (text: string): Promise<boolean> => isPostponed((await read(text)).content);
    for (const status of ['Deferred', '⏸ ON HOLD', 'Zurückgestellt', 'Proposed (parked until May)', '保留'])
      assert.ok(await check(withStatus(status)), status);
    assert.ok(await check(withStatus('Proposed\n\nThis was postponed in May.')));
    for (const status of [
      'Proposed',
      'Proposed. Deferred jobs are out of scope.',
      'Draft | Deferred | Rejected\n\nDraft',
    ])
      assert.ok(!(await check(withStatus(status))), status);
  });

  it('is a template if it has no number of its own, and no status is chosen', async () => {
    const list = async (name: string, status: string): Promise<number> =>
      (await readFiles({ [`adr/${name}`]: adr('Name the choice', status), 'adr/0002-b.md': adr('B') })).records.length;
    const MENUS = [
      'PROPOSED or ACCEPTED or REJECTED',
      '{draft | final}',
      'Proposed, Accepted, Rejected, Superseded by ADR-0005',
      '- [ ] Proposed\n- [ ] Accepted',
      '- Proposed\n- Accepted\n- Deprecated\n- Superseded',
    ];
    for (const menu of MENUS) {
      for (const name of ['adr_0000.md', '000-name-the-choice.md', '9999-x.md'])
        assert.equal(await list(name, menu), 1, menu);
      for (const name of ['0001-a.md', 'use-cron.md']) assert.equal(await list(name, menu), 2, menu);
    }
    for (const status of [
      'Accepted',
      'Proposed | Accepted | Rejected\n\nAccepted',
      '- [x] Accepted\n- [ ] Rejected',
      'Accepted / Implemented',
    ])
      assert.equal(await list('0000-use-adrs.md', status), 2, status);
  });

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
