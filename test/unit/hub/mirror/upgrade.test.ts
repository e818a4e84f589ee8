/** What a pass does with the entries that a mirror of 0.7.0 has left. */

import assert from 'node:assert/strict';
import { deriveRecordId } from '../../../../core/documents/records/identity';
import { sha256 } from '../../../../core/machine/files/sha256';
import { hasBacklogMark } from '../../../../core/model/entry/backlog';
import { getDeclaredStage } from '../../../../core/model/entry/status';
import { wasNeverRecord } from '../../../../core/model/lifecycle/verdicts';
import { listTitles, Mirror } from '../../../support/mirror-passes';
import { removeTempDirs } from '../../../support/processes';
import { type Files, formatAdr } from '../../../support/upstream';

const CRON = 'docs/adr/0001-cron.md';
const SPLIT = 'docs/adr/0002-billing.md';
const TEMPLATE = 'docs/adr/template.md';
const NEXT = 'docs/adr/0003-queue.md';
const RFC = 'rfcs/0001-cards/README.md';
const PARTS = ['Bill monthly', 'Chase Initech', 'Round up'];
const BILLING = formatAdr('Billing', PARTS.map((part) => `- ${part}`).join('\n'));
const REREAD = { reread: true };

const toId = (path: string, key = ''): string => deriveRecordId({ path, key }, sha256);

/** The mirror has published one whole record, three parts of another, and a template. It has missed an RFC. */
function upgradeMirror(files: Files = {}): Mirror {
  const mirror = new Mirror({
    [CRON]: formatAdr('Cron'),
    [SPLIT]: BILLING,
    [TEMPLATE]: formatAdr('Title'),
    [RFC]: formatAdr('Cards'),
    ...files,
  });
  const publish = (title: string, path: string, key = ''): void => {
    const content = `${title}\n\n**Status**: Accepted\n\n**Source**: ${path}`;
    mirror.store(
      { id: toId(path, key), type: 'decision', content, meta: { tool: 'ctx-mirror-record' } },
      'repository@@shop',
    );
  };
  publish('Cron', CRON);
  for (const part of PARTS) publish(part, SPLIT, part);
  publish('Title', TEMPLATE);
  mirror.baseline = {
    commit: mirror.upstream.git('rev-parse', 'HEAD').trim(),
    sequence: mirror.log.length,
    keepsText: true,
  };
  return mirror;
}

describe('a mirror after an upgrade', () => {
  after(removeTempDirs);

  it('changes nothing until a reread, which keeps the numbers and marks nothing as unread', async () => {
    const mirror = upgradeMirror();
    const first = await mirror.pass({ 'src/a.ts': '' });
    assert.deepEqual([first.versions, first.problems, first.waiting], [[], [], [CRON, SPLIT, TEMPLATE, RFC]]);
    const { versions, waiting } = await mirror.pass({}, REREAD);
    assert.deepEqual([waiting, mirror.listShown()], [[], { 1: 'Cron', 2: 'Billing', 8: 'Cards' }]);
    assert.deepEqual(listTitles(versions.filter(({ content }) => wasNeverRecord(content))), [
      ...PARTS.slice(1),
      'Title',
    ]);
    assert.ok(versions.every(hasBacklogMark));
  });

  it('follows edits, reverts, deletions and new records, except in a newly discovered folder', async () => {
    const mirror = upgradeMirror();
    const listNews = async (files: Files): Promise<string[]> =>
      listTitles((await mirror.pass(files)).versions.filter((version) => !hasBacklogMark(version)));
    assert.deepEqual(await listNews({ [SPLIT]: `${BILLING}\nMore.\n` }), ['Billing']);
    assert.deepEqual(await listNews({ [SPLIT]: BILLING }), ['Billing']);
    assert.deepEqual(await listNews({ [CRON]: undefined }), ['Cron']);
    assert.deepEqual(await listNews({ [CRON]: formatAdr('Cron'), [NEXT]: formatAdr('Queue') }), ['Cron', 'Queue']);
    await mirror.pass({ [RFC]: formatAdr('Gift cards'), 'rfcs/0002-post/README.md': formatAdr('Post') });
    assert.deepEqual(Object.values(mirror.listShown()), ['Cron', 'Billing', 'Title', 'Queue']);
  });

  it('makes every part of a superseded record obsolete, and current again after a revert', async () => {
    const mirror = upgradeMirror();
    const listStatuses = async (text: string | undefined): Promise<string[]> =>
      (await mirror.pass({ [NEXT]: text })).versions
        .filter(({ content }) => content.includes(`**Source**: ${SPLIT}`))
        .map(getDeclaredStage);
    assert.deepEqual(await listStatuses(formatAdr('Queue', undefined, 'Accepted\n\nSupersedes ADR-2')), [
      'obsolete',
      'obsolete',
      'obsolete',
    ]);
    assert.deepEqual(await listStatuses(undefined), ['current', 'current', 'current']);
    assert.deepEqual(Object.values(mirror.listShown()), ['Cron', ...PARTS, 'Title']);
  });

  it('publishes neither the copies of parts, nor an entry that 0.7.0 held back', async () => {
    const copies = PARTS.map(
      (part) => `## [2025-01-05] ${part}\n\n<!-- ctx:id=${toId(SPLIT, part)} -->\n\n**Source**: ${SPLIT}\n\n`,
    );
    const mirror = upgradeMirror({
      '.context/DECISIONS.md': copies.join(''),
      '.context/TASKS.md': '- [ ] Move tokens to mTLS+OAuth2\n',
    });
    assert.deepEqual((await mirror.pass()).versions, []);
    await mirror.pass({}, REREAD);
    assert.deepEqual(Object.values(mirror.listShown()).sort(), [
      'Billing',
      'Cards',
      'Cron',
      'Move tokens to mTLS+OAuth2',
    ]);
    assert.deepEqual((await mirror.pass({ '.context/DECISIONS.md': '# Decisions\n' })).versions, []);
  });

  it("still waits if the clone has lost the baseline's commit", async () => {
    const mirror = upgradeMirror();
    mirror.baseline = { commit: 'a'.repeat(40), sequence: mirror.log.length, keepsText: true };
    assert.deepEqual((await mirror.pass()).versions, []);
    assert.deepEqual(listTitles((await mirror.pass({ [CRON]: formatAdr('Hourly') })).versions), ['Hourly']);
  });

  for (const [change, files, reread] of [
    ['a reread', {}, true],
    ['an edit', { [SPLIT]: `${BILLING}\nMore.\n` }, false],
    ['a rename', { [SPLIT]: undefined, 'docs/adr/0009-bills.md': BILLING }, false],
  ] as const)
    for (const parts of [PARTS.slice(1, 2), PARTS.slice(1), PARTS])
      it(`holds a file back after ${change}, if ${parts.length} of its parts were redacted`, async () => {
        const mirror = upgradeMirror();
        mirror.withheldIds.push(...parts.map((part) => toId(SPLIT, part)));
        const { versions, held, retired } = await mirror.pass({ ...files, [NEXT]: formatAdr('Queue') }, { reread });
        assert.deepEqual(listTitles(versions), reread ? ['Cron', 'Queue', 'Title'] : ['Queue']);
        assert.equal(retired.length, Number(reread));
        mirror.allowed.push(...held.filter(({ file }) => file !== RFC).map(({ key }) => key));
        assert.equal(listTitles((await mirror.pass()).versions)[0], 'Billing');
      });
});
