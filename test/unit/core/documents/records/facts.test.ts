/** The text of a decision record, and the facts that are read beside it. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { formatLabel, parseLabel } from '../../../../../core/documents/records/number';
import type { DecisionRecord } from '../../../../../core/documents/records/record';
import { classifyStatusText } from '../../../../../core/model/fields/status';
import { adr, readFiles } from '../../../../support/record-trees';

async function read(text: string | Buffer, name = '0007-queue.md'): Promise<DecisionRecord> {
  const {
    records: [record, other],
    skipped,
  } = await readFiles({ [`docs/adr/${name}`]: text, 'src/pay/card.ts': '' });
  assert.ok(record !== undefined && other === undefined, JSON.stringify(skipped));
  return record;
}

describe("a record's label and title", () => {
  for (const [name, heading, label, title] of [
    ['0007-a.md', '7. Use a queue', 'ADR-7', 'Use a queue'],
    ['0007-a.md', '[ADR 003] Use a queue', 'ADR-7', 'Use a queue'],
    ['0007-a.md', 'Decision Record: OFFER\\_CASE is **one** message', 'ADR-7', 'OFFER_CASE is one message'],
    ['0007-a.md', 'RFC 7807 error bodies', 'ADR-7', 'RFC 7807 error bodies'],
    ['0007-a.md', '12-factor apps', 'ADR-7', '12-factor apps'],
    ['0007-a.md', '1:1 chats', 'ADR-7', '1:1 chats'],
    ['0007-a.md', '7. Use \\[c\\](d)', 'ADR-7', 'Use [c](d)'],
    ['0007-a.md', '2.0 API', 'ADR-7', '2.0 API'],
    ['0007-a.md', '7. 30 day refunds', 'ADR-7', '30 day refunds'],
    ['0007-a.md', '7. .NET and __init__.py', 'ADR-7', '.NET and __init__.py'],
    ['0007-7-day-trials.md', '7 day trials', 'ADR-7', '7 day trials'],
    ['0007-use-utc.md', 'ADR-0007', 'ADR-7', 'Use utc'],
    ['ADR-PAY-012-a.md', 'ADR-PAY-012 — Use cents', 'ADR-PAY-12', 'Use cents'],
    ['2fa.md', '5. Two factors', 'ADR-5', 'Two factors'],
    ['3-tier-layout.md', '5. Use three tiers', 'ADR-5', 'Use three tiers'],
    ['s3-storage.md', 'S3 storage', undefined, 'S3 storage'],
    ['2024-03-07-a.md', '2024-03-07 - Use lockers', undefined, 'Use lockers'],
    ['20240307-a.md', 'ADR 2024-03-07: Use lockers', undefined, 'Use lockers'],
  ] as const)
    it(`come from ${name} and "${heading}"`, async () => {
      const record = await read(adr(heading), name);
      assert.deepEqual([record.label, record.title], [label, title]);
    });

  it('can be typed in any usual way', () => {
    for (const text of ['ADR-41', 'adr0041', 'ADR\u00A041', 'adr_41', 'ADR #41', 'ADR–41'])
      assert.equal(formatLabel(parseLabel(text) ?? assert.fail(text)), 'ADR-41');
    assert.equal(parseLabel('41'), undefined);
  });
});

describe("a record's status", () => {
  for (const [stage, ...statements] of [
    [
      'current',
      'Accepted\n\n### Negative\n\n- Late.',
      'Accepted\n\n**Negative**\n\n- Late.',
      'Accepted\n\n### Rejected\n\n- Fax',
      'Accepted, replaces the note on faxes (removed)',
      'Accepted (ADR-3 is now deprecated)',
      'Accepted. See ADR-3 (superseded).',
      'Accepted, see the old note (withdrawn)',
      'Accepted; the fax gateway (deprecated) goes away',
      'Accepted\n\n- ADR-3: rejected',
      'Accepted\n\nRejected: faxes and mail',
      'Accepted\n\nSuperseded by: N/A',
      'Accepted, not implemented',
      'Partly superseded by ADR 9',
      '2020-01-01 Proposed\n\n2020-02-01 Accepted',
    ],
    [
      'obsolete',
      'Accepted\n\nSuperseded by ADR 9',
      '~~Accepted~~ Rejected',
      'Accepted (deprecated)',
      'Accepted, supersedes ADR 2, superseded by ADR 9',
      '### Deprecated',
      '⌛️ Superseded [0019](0019-go.md)',
      'Deprecated (2021)',
      '- [ ] Accepted\n- [x] Rejected',
      'Accepted\n\nDeprecated: 2024-03-04',
      'Accepted\n\nThis decision was superseded by ADR 9.',
    ],
    ['proposed', 'Proposed\n\nSupersedes ADR 2 (accepted)', 'DRAFT', 'Proposed\n\nApproved by: TBD'],
  ] as const)
    for (const statement of statements)
      it(`${JSON.stringify(statement)} means ${stage}`, async () => {
        assert.equal(classifyStatusText((await read(adr('Queue', statement))).status ?? ''), stage);
      });

  for (const top of [
    '## Superseded by ADR 9',
    '## DEPRECATED',
    '### ⚠️ Superseded',
    '## Status: Rejected',
    '**Status** Rejected',
    '> **Note**\n> This ADR is superseded by ADR 9.',
    'Date: 2020-01-01 | Status: Rejected',
    '> **Note**\n> This was revisited in ADR-9, which supersedes this decision.',
  ])
    it(`is obsolete below ${JSON.stringify(top)}`, async () => {
      const { status = '', document } = await read(`# Queue\n\n${top}\n\n## Context\n\nSlow.\n`);
      assert.equal(classifyStatusText(status), 'obsolete');
      assert.ok(document.startsWith(top));
    });

  it('comes from its folder or its kep.yaml, and is never invented', async () => {
    assert.equal((await read(adr('Fax'), '_superseded/0003-fax.md')).status, 'Superseded');
    assert.equal((await read('# Fax\n\n## Decision\n\nYes.\n\n## Deprecated\n\n- Telex')).status, undefined);
    const { records } = await readFiles({
      'keps/12-a/README.md': '# A\n\n## Motivation\n\nB',
      'keps/12-a/kep.yaml': 'status: withdrawn',
    });
    assert.deepEqual(
      records.map(({ label, status }) => [label, status]),
      [['KEP-12', 'Withdrawn']],
    );
  });

  it('is archived in a folder of historic records, unless it states another', async () => {
    const text = '# Fax\n\n## Context\n\nPaper.\n\n## Decision\n\nYes.';
    for (const folder of ['docs/historic-adrs', 'adr/historical', 'adr/old', 'adr/legacy_decisions']) {
      const { status, formerReadings = [] } = await read(text, `${folder}/0003-fax.md`);
      assert.deepEqual([status, formerReadings[0]], ['Archived', { status: undefined }], folder);
      assert.equal((await read(adr('Fax'), `${folder}/0003-fax.md`)).status, 'Accepted');
    }
    assert.equal((await read(text, 'adr/legacy/0003-fax.md')).status, undefined);
  });

  for (const [oldFolder, reference, newFolder, isFound] of [
    ['docs/architecture/historic-adrs', '002-queue.md', 'docs/architecture', true],
    ['docs/architecture/retired', 'ADR-2', 'docs/architecture', true],
    ['docs/adr/superseded-adrs', '[Queue](002-queue.md)', 'docs/adr', true],
    ['docs/architecture/jobs', '002-queue.md', 'docs/architecture', true],
    ['docs/historic-adrs', '002-queue.md', 'docs/adr', true],
    ['docs/architecture/jobs-adrs', 'ADR-2', 'docs/architecture', false],
    ['billing/adr', '002-queue.md', 'shop/adr', false],
  ] as const)
    it(`${isFound ? 'names' : 'lacks'} the successor ${reference} in ${newFolder}, from ${oldFolder}`, async () => {
      const successor = { path: `${newFolder}/002-queue.md`, key: '' };
      const { records } = await readFiles({
        [`${oldFolder}/001-cron.md`]: adr('Cron', `Superseded by ${reference}`),
        [successor.path]: adr('Queue'),
      });
      const { replacedBy, formerReadings } = records.find(({ title }) => title === 'Cron') ?? assert.fail();
      assert.equal(records.length, 2);
      assert.deepEqual(replacedBy, isFound ? [successor] : []);
      assert.deepEqual(formerReadings?.[0]?.replacedBy, isFound ? [] : undefined);
    });

  it('is obsolete if its successor names it, although it has moved to a subfolder', async () => {
    const { records } = await readFiles({
      'docs/architecture/002-queue.md': adr('Queue', 'Accepted. Supersedes [Cron](001-cron.md)'),
      'docs/architecture/historic-adrs/001-cron.md': adr('Cron'),
    });
    assert.equal(records[1]?.status, 'Superseded');
  });

  for (const [status, oldStatus] of [
    ['Accepted', 'Superseded'],
    ['Proposed', 'Accepted'],
  ] as const)
    it(`is ${oldStatus} if its successor is ${status}`, async () => {
      const { records } = await readFiles({
        'adr/2fa.md': adr('5. Two factors'),
        'adr/mysql.md': adr('2. MySQL'),
        'adr/pg.md': adr('6. Postgres', `${status}. Supersedes ADR-2`),
      });
      assert.deepEqual(
        records.map((record) => record.status),
        ['Accepted', oldStatus, status],
      );
      assert.deepEqual(records[2]?.replaces, [{ path: 'adr/mysql.md', key: '' }]);
    });
});

describe("a record's summary", () => {
  for (const [decision, summary] of [
    ['We will use a queue. Jobs retry\n[three times](x.md).', 'Jobs retry three times.'],
    ['We will use a queue.', ''],
    ['Jobs run as follows:\n\n- one at a time\n- in order', 'Jobs run: one at a time; in order.'],
    ['Jobs run in order. The steps are as follows:\n\n```\nrun\n```', 'Jobs run in order.'],
    ['We chose SQS.\n\n### What goes away\n\nThe hourly cron job.', 'We chose SQS.'],
    ['Related to ADR-1. Workers pull jobs.', 'Workers pull jobs.'],
    ['Cron was rejected. Workers pull jobs.', 'Workers pull jobs.'],
    ['### Option 1: Cron\n\nRun cron.\n\n### Option 2: SQS (chosen)\n\nRun SQS.', 'Run SQS.'],
    ['There are many ways. We chose SQS, e.g. for mail.', 'We chose SQS, e.g. for mail.'],
  ] as const)
    it(`of ${JSON.stringify(decision)}`, async () =>
      assert.equal((await read(adr('Use a queue', 'Accepted', decision))).summary, summary));
});

describe('a record', () => {
  it('has the date and the people that it names, or else those of its commit', async () => {
    const named = await read(
      '# A\n\n- Date: 5 March 2021\n- Authors: Ada Li <ada@example.org>, [@bo](https://example.org) and cy@example.org\n',
    );
    assert.deepEqual([named.date, named.authors], ['2021-03-05', ['Ada Li', 'bo']]);
    const unnamed = await read('# A\n\n- Deciders: [list everyone, with roles]\n');
    assert.deepEqual([unnamed.date, unnamed.authors], ['2020-01-02', ['Kim']]);
  });

  it('is about the paths that it applies to, and links only into the project', async () => {
    const { about, links } = await read(
      `${adr('A')}\n## Applies To\n\n- src/pay, and CI/CD\n- \`**/*.{ts,js}\`, except web/old/\n- [Cards](../../src/pay/card.ts)\n- [Far](../../../x.md)\n`,
    );
    assert.deepEqual([about, links], [['src/pay', '**/*.{ts,js}', 'src/pay/card.ts'], ['src/pay/card.ts']]);
  });

  it('keeps front matter and code, but no comments, in any encoding', async () => {
    const text =
      '\uFEFF---\r\ntags: [a\r\n---\r\n# A\r\nOne<!-- ask --> `<!-- code -->`\r\n```\r\n## Status\r\nRejected';
    const { document, status } = await read(Buffer.from(text, 'utf16le'));
    assert.deepEqual(
      [document, status],
      ['---\ntags: [a\n---\nOne `<!-- code -->`\n```\n## Status\nRejected', 'Rejected'],
    );
  });

  it('is converted from AsciiDoc and reStructuredText in its order', async () => {
    for (const [name, text] of Object.entries({
      '0001-a.adoc': '= A\n\n== Decision\n\nB\n\n// ask\n\n== Context\n\nC\n',
      '0001-a.rst': 'Abc\n===\n\nDecision\n--------\n\nB\n\n.. ask\n\nContext\n-------\n\nC\n',
    }))
      assert.equal((await read(text, name)).document, '## Decision\n\nB\n\n## Context\n\nC');
  });

  it('keeps any text, and has facts of one line', async () => {
    const markup = fc.constantFrom(
      '\n',
      '\n\n',
      '\n## Status\n',
      '\n## Decision\n',
      '\n# ',
      '```',
      '---',
      '- ',
      '> ',
      '|',
      '**',
      '[a](b.md)',
      'Superseded by ',
      'ADR 7',
      'Authors: ',
      'Files: ',
      ':',
      '\u2028',
      '\u00A0',
      '\\',
    );
    await fc.assert(
      fc.property(
        fc.array(fc.oneof(markup, markup, fc.string(), fc.string({ unit: 'grapheme' })), {
          maxLength: 40,
          size: 'max',
        }),
        async (parts) => {
          const body = `Start\n\n${parts.join('')}\n\nEnd`;
          const { document, title, status, summary, authors, about } = await read(`# 7. Queue\n\n${body}\n`);
          assert.deepEqual([title, document], ['Queue', body]);
          assert.doesNotMatch([status, summary, ...authors, ...about].join(' '), /[\n\u2028]/);
        },
      ),
      { numRuns: 300 },
    );
  });
});
