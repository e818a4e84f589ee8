/**
 * Released versions read some ADRs differently, and their redactions have only a hash of what they read. A mirror
 * corrects such ADRs without making them unread, and never publishes a redacted text again.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { isTeamHub } from '../../core/machine/local-hub/private-hub';
import { logEntries, logFile } from '../support/hub-log';
import { removeTempDirs } from '../support/processes';
import { Recording } from '../support/recording';
import { story } from '../support/story';
import type { Folder } from '../support/team';
import { formatAdr } from '../support/upstream';

interface Listed {
  readonly title: string;
  readonly stage: string;
  readonly number: number;
  readonly sequence: number;
  readonly first_id: string;
  readonly archived?: true;
  readonly flag?: object;
  readonly edited?: object;
  readonly successor?: { readonly title: string };
}

async function list(reader: Folder): Promise<Listed[]> {
  await reader.print('sync');
  return (await reader.json<{ entries: Listed[] }>('list')).entries;
}

async function upgrade(name: string): Promise<Recording> {
  const recording = await Recording.unpack(name);
  await recording.startHub();
  await recording.operate('mirror', '--now');
  return recording;
}

/** Brings back the first version of a file, which the operator has redacted. */
async function mergeRedactedText(recording: Recording, file: string): Promise<void> {
  const shop = recording.openUpstream('shop');
  const text = shop.git('show', `${shop.git('rev-list', '--max-parents=0', 'main').trim()}:${file}`);
  assert.match(text, /Vandelay/);
  shop.merge({ [file]: text });
  await recording.operate('mirror', '--now');
}

async function assertHeldBack(reader: Folder): Promise<void> {
  const listed = JSON.stringify(await list(reader));
  assert.match(listed, /"held":"changed"/);
  assert.doesNotMatch(listed, /Vandelay/);
}

describe('recorded mirrors with ADRs', () => {
  afterEach(removeTempDirs);

  for (const name of ['redacted-adr-0.7.0', 'redacted-adr-0.8.0'])
    it(`hold back the exact text of ${name}, until the operator allows it`, async () => {
      const recording = await upgrade(name);
      const readLog = (): string => fs.readFileSync(logFile(recording.dataDir), 'utf8');
      await mergeRedactedText(recording, 'docs/adr/0001-pause.md');
      assert.doesNotMatch(readLog(), /Vandelay/);
      await recording.operate('mirror', '--allow', 'docs/adr/0001-pause.md');
      assert.match(readLog(), /Vandelay/);
    });

  it("don't count as a teammate", async () => {
    const recording = await Recording.unpack('redacted-adr-0.7.0');
    assert.equal(await isTeamHub(recording.dataDir), false);
  });

  it('correct labels, dates and statuses', async () => {
    const recording = await upgrade('mirrored-labels');
    const reader = recording.openFolder('ada', 'web');
    assert.match(await reader.print('list'), /SHOP-ADR-PAY-2 +2023-06-09 +\[obsolete\]/);
    assert.match(await reader.print('show', 'ADR-SHOP-PAY-2'), /Send JSON/);
    assert.match(await reader.print('feed'), /^Nothing new/);

    await mergeRedactedText(recording, 'docs/adr/SHOP-ADR-PAY-001-cron.md');
    await assertHeldBack(reader);
  });

  it('correct partial replacements, a template and a status in a comment', async () => {
    const recording = await upgrade('mirrored-replacements');
    const reader = recording.openFolder('ada', 'web');
    await reader.print('sync');
    const current = await reader.print('list', '--status', 'current');
    for (const title of [/Send mail/, /Print labels/]) assert.match(current, title);
    assert.doesNotMatch(current, /Name the choice/);
    assert.match(await reader.print('feed'), /^Nothing new/);

    await mergeRedactedText(recording, 'docs/adr/0003-cron.md');
    await assertHeldBack(reader);
  });

  it("drop the front matter's comments", async () => {
    const recording = await upgrade('mirrored-comments');
    const reader = recording.openFolder('ada', 'web');
    await mergeRedactedText(recording, 'docs/adr/0001-cron.md');
    await assertHeldBack(reader);
    const listed = await reader.print('list', '--json');
    assert.match(listed, /Use REST/);
    assert.match(listed, /nightly/);
    assert.doesNotMatch(listed, /haggle/);
    assert.match(await reader.print('feed'), /^Nothing new/);
    assert.match(await reader.print('list'), /file has changed/);
  });

  it("publish again only the ADR whose template's choices were taken for a status", async () => {
    const recordedCount = 4;
    const reader = (await upgrade('mirrored-status-menus')).openFolder('ada', 'web');
    assert.equal((await reader.print('list')).match(/\[check status\] Use (?:cron|fax|tape)/g)?.length, 3);
    assert.match(await reader.print('feed'), /^Nothing new/);
    const republished = (await list(reader)).filter(({ sequence }) => sequence > recordedCount);
    assert.deepEqual(
      republished.map(({ title }) => title),
      ['Use cron'],
    );
  });
});

story('a recorded mirror that has split a file into several decisions', () => {
  let recording: Recording;
  let reader: Folder;

  const mirror = (...options: string[]): Promise<string> => recording.operate('mirror', ...options);
  const find = async (text: string): Promise<Listed> =>
    (await list(reader)).find(({ title }) => title.includes(text)) ?? assert.fail(text);

  after(removeTempDirs);

  it('publishes nothing, and suggests a reread', async () => {
    recording = await Recording.unpack('split-adr');
    reader = recording.openFolder('bob', 'web');
    const log = logEntries(recording.dataDir);
    await recording.startHub();
    assert.match(await mirror('--now'), /ctx hub mirror --reread/);
    assert.match(await mirror('--reread', '--dry-run'), /1 converted/);
    assert.match((await recording.runHubCommand('mirror', '--reread')).stderr, /pass --yes/);
    await mirror('--now');
    assert.deepEqual(logEntries(recording.dataDir), log);
  });

  it('keeps numbers and flags in a reread, and redacted text out', async () => {
    const before = await find('cron');
    assert.match(await mirror('--reread', '--yes'), /Held back[^]*0002-billing[^]*Published 1, retired 0/);
    const after = await find('cron');
    assert.deepEqual(
      [after.number, after.first_id, after.flag, after.edited],
      [before.number, before.first_id, before.flag ?? assert.fail('The flag is missing'), undefined],
    );
    assert.doesNotMatch(JSON.stringify(logEntries(recording.dataDir)), /Initech/);
    await mirror('--allow', 'docs/adr/0002-billing-decisions.md');
    const titles = (await list(reader)).map(({ title }) => title);
    assert.deepEqual(titles.sort(), ['Billing decisions', 'Run jobs with cron']);
  });

  it('lets a new ADR replace a converted one', async () => {
    const adr = formatAdr('3. Use a queue', 'Workers run the jobs.', 'Accepted\n\nSupersedes ADR-1');
    recording.openUpstream('shop').merge({ 'docs/adr/0003-queue.md': adr });
    assert.doesNotMatch(await mirror('--now'), /--reread/);
    const cron = await find('cron');
    assert.deepEqual([cron.stage, cron.successor?.title], ['obsolete', 'Use a queue']);
  });

  it('names a doubtful folder, with a command that adds it to the others', async () => {
    const record = '# Hire a tester\n\n## Decision\n\nYes.\n';
    recording.openUpstream('shop').merge({ 'hr/hiring-decisions/2025-01-05-tester.md': record });
    const [, options = ''] = /To add it: ctx hub mirror .* (--project .*)/.exec(await mirror('--now')) ?? assert.fail();
    const report = await mirror(recording.getRemoteUrl('shop'), ...options.split(' '), '--yes');
    assert.match(report, /Published 1, retired 0/);
  });

  it('labels the project once it is archived', async () => {
    await mirror('--archive', 'shop', '--yes');
    assert.deepEqual(new Set((await list(reader)).map(({ archived }) => archived)), new Set([true]));
  });
});
