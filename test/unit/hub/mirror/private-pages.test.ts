/** A mirror publishes no page that is marked private, whether it is an ADR or a guide. */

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
];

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
