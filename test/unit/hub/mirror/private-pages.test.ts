/** A mirror publishes no page that is marked private, whether it is an ADR, a guide, an entry file or a rule. */

import assert from 'node:assert/strict';
import { listRecordContents } from '../../../../core/documents/records/content';
import { getDeclaredStage } from '../../../../core/model/entry/status';
import { listTitles, Mirror } from '../../../support/mirror-passes';
import { removeTempDirs } from '../../../support/processes';
import { readFiles } from '../../../support/record-trees';
import { formatAdr } from '../../../support/upstream';

const CRON = 'docs/adr/0001-cron.md';
const BERLIN = 'docs/adr/0002-berlin.md';
const BERLIN_TEXT = formatAdr('Close Berlin', 'The office costs too much. '.repeat(20));
const MARKS = [
  '---\nprivate: true\n---\n',
  '\uFEFF---\r\nConfidential: "Yes" # Board only\r\n---\r\n',
  '+++\n[params]\nprivate = true\n+++\n',
  '---\nvisibility: confidential\n---\n',
  '---\npublished: false\n---\n',
  '---\ntags: a: b\nprivate:true\n---\n',
  '---\nclassification: strictly confidential\n---\n',
  '---\ndata_classification: C4 - Restricted (board)\n---\n',
  '---\ntags: [pay, Confidential]\n---\n',
];
const TOPICS = [
  'tags: [private, restricted, secret, confidential-computing]',
  'classification: non-confidential',
  'sensitivity: unrestricted',
  'status: private beta',
];
const ENTRY = '.context/entries/decisions/berlin.md';
const ENTRY_TEXT = '## [2026-01-02] Close Berlin\n\nThe office costs too much.\n';
const RULE = '.context/rules/berlin.md';
const RULE_TEXT = '# Never mention Berlin\n\nThe office closes.\n';

describe('a private page in a mirror', () => {
  after(removeTempDirs);

  it('is left out for the same marks and folders, as an ADR or a guide', async () => {
    const files: Record<string, string> = {
      [CRON]: `---\nprivate: false\n---\n${formatAdr('Cron')}`,
      'docs/adr/0003-go-private/README.md': formatAdr('Keep it private'),
      'docs/adr/0004-pay/README.md': `${MARKS[0]}${formatAdr('Pay')}`,
      'docs/adr/0004-pay/costs.md': '# Costs\n\nThey are high.\n',
      'docs/adr/0005-sell.adoc': '= Sell\n:confidential: true\n\n== Status\n\nAccepted\n\n== Decision\n\nWe sell.\n',
      'docs/adr/_Private/0006-cfo.md': formatAdr('Replace the CFO'),
      'confidential/adr/0001-buy.md': formatAdr('Buy'),
      'docs/deploy.md': '# Deploy\n\nPress the button.\n',
    };
    for (const [index, mark] of MARKS.entries()) {
      files[`docs/adr/001${index}-plan.md`] = mark + formatAdr(`Plan ${index}`);
      files[`docs/page-${index}.md`] = `${mark}# Page ${index}\n\nNobody may know.\n`;
    }
    const mirror = new Mirror(files, { guides: true });
    const { versions, found, readerNotes, notes } = await mirror.pass();
    assert.deepEqual(listTitles(versions).sort(), ['Cron', 'Keep it private']);
    assert.deepEqual([found.records, readerNotes], [2, []]);
    assert.deepEqual(
      [...mirror.guides.keys()].filter((file) => file !== 'README.md'),
      ['docs/deploy.md'],
    );
    assert.equal(notes.filter(({ message }) => message.includes('private')).length, MARKS.length + 4);
  });

  it('is published if --records spells out its folder, unless it has a mark', async () => {
    const files = { 'hr/adr/0001-a.md': formatAdr('Named'), 'hr/adr/0002-b.md': `${MARKS[0]}${formatAdr('Marked')}` };
    assert.deepEqual(listTitles((await new Mirror(files, { records: ['hr/adr'] }).pass()).versions), ['Named']);
  });

  for (const [change, files] of Object.entries({
    'gets a mark': { [BERLIN]: `${MARKS[0]}${BERLIN_TEXT}` },
    'moves to a private subfolder': { [BERLIN]: undefined, 'docs/adr/private/0002-berlin.md': BERLIN_TEXT },
    'moves out of the ADR folders': { [BERLIN]: undefined, 'private/berlin.md': BERLIN_TEXT },
  })) {
    it(`is hidden, and not retired with its text, when it ${change}`, async () => {
      const mirror = new Mirror({ [CRON]: formatAdr('Cron'), [BERLIN]: BERLIN_TEXT });
      await mirror.pass();
      const { versions, privateIds } = await mirror.pass(files);
      const berlin = mirror.log.find(({ content }) => content.includes('Berlin'));
      assert.deepEqual([versions, privateIds], [[], [berlin?.id]]);
    });
  }

  it('is published if it is only about private things', async () => {
    const files = TOPICS.map((field, index) => [
      `docs/adr/001${index}-a.md`,
      `---\n${field}\n---\n${formatAdr(field)}`,
    ]);
    const { found } = await new Mirror(Object.fromEntries(files) as Record<string, string>).pass();
    assert.equal(found.records, TOPICS.length);
  });

  it('is left out for the same marks and folders, as an entry file or a rule', async () => {
    const files: Record<string, string> = {
      '.context/entries/decisions/2026-01-02-private-123456.md': '## [2026-01-02] Private\n\nFields are private.\n',
      '.context/entries/decisions/private/berlin.md': ENTRY_TEXT,
      '.context/TASKS.md': `${MARKS[0]}# Tasks\n\n- [ ] Tell Berlin\n`,
      '.context/rules/private/berlin.md': RULE_TEXT,
      '.context/rules/pay.md': `${MARKS[0]}${RULE_TEXT}`,
      '.context/rules.yml': 'folders:\n  - hr/rules\n',
      'hr/rules/dates.md': '# Use UTC\n',
    };
    for (const [index, mark] of MARKS.entries())
      files[`.context/entries/learnings/${index}.md`] = `${mark}## [2026-01-02] Lesson ${index}\n\nNobody may know.\n`;
    const { versions, found, notes } = await new Mirror(files).pass();
    assert.deepEqual(listTitles(versions).sort(), ['Private', 'Use UTC']);
    assert.deepEqual(found, { entries: 1, records: 0, rules: 1 });
    assert.equal(notes.filter(({ message }) => message.includes('private')).length, MARKS.length + 4);
  });

  for (const [change, files] of Object.entries({
    'an entry file gets a mark': { [ENTRY]: `${MARKS[0]}${ENTRY_TEXT}` },
    'an entry file moves': { [ENTRY]: undefined, '.context/entries/decisions/private/berlin.md': ENTRY_TEXT },
    'a rule gets a mark': { [RULE]: `${MARKS[0]}${RULE_TEXT}` },
    'a rule moves': { [RULE]: undefined, '.context/rules/private/berlin.md': RULE_TEXT },
  })) {
    it(`is hidden when ${change}`, async () => {
      const mirror = new Mirror(ENTRY in files ? { [ENTRY]: ENTRY_TEXT } : { [RULE]: RULE_TEXT });
      await mirror.pass();
      const { versions, privateIds } = await mirror.pass(files);
      assert.deepEqual([versions, privateIds], [[], [mirror.log[0]?.id]]);
    });
  }

  it('is only proposed with "draft: true", and its earlier text is still recognized', async () => {
    const text = `---\ndraft: true\n---\n${formatAdr('Rust', 'Supersedes [ADR-1](0001-cron.md).')}`;
    const { records } = await readFiles({ [CRON]: formatAdr('Cron'), 'docs/adr/0002-rust.md': text });
    const stages = records.map((record) =>
      listRecordContents(record, () => 'id').map((content) => getDeclaredStage({ content })),
    );
    assert.deepEqual(
      stages.map((readings) => [...new Set(readings)]),
      [
        ['current', 'obsolete'],
        ['proposed', 'current'],
      ],
    );
  });
});
