/** FM-25: a repair moves corrupt lines out of the log, and reports every entry that is lost. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { followAdvice } from '../../support/advice';
import { diskFaults, diskFaultsImpossible } from '../../support/faults/disk-faults';
import { expectHealthy } from '../../support/hub-health';
import {
  filledData,
  hubCommand,
  logEntries,
  logText,
  openHub,
  publishEach,
  published,
  readJson,
  refusedStart,
  saveLog,
  snapshot,
} from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { ctx, removeTempDirs, tempDir, userEnv } from '../../support/processes';
import { joinTeam, startProject } from '../../support/team';

const sequences = (dataDir: string): number[] => logEntries(dataDir).map((entry) => entry.sequence);

describe('FM-25: quarantine', () => {
  after(removeTempDirs);

  it('a dry run only reports the losses, the repair matches the report, and the hub then starts', async () => {
    const dataDir = await filledData(6);
    const lines = logText(dataDir);
    const bad = lines[2]?.replace('Body', 'Bode') ?? '';
    saveLog(dataDir, lines.with(2, bad));
    const before = snapshot(dataDir);
    const dry = await hubCommand(dataDir, 'repair', '--quarantine', '--dry-run');
    assert.equal(dry.code, 0, dry.stderr);
    assert.match(dry.stdout, /line 3 at byte \d+, 1 line, \d+ bytes \(.*\): sequence 3 lost/);
    assert.deepEqual(snapshot(dataDir), before);

    const done = await hubCommand(dataDir, 'repair', '--quarantine', '--json');
    assert.equal(done.code, 0, done.stderr);
    assert.deepEqual((JSON.parse(done.stdout) as { gaps: unknown }).gaps, [{ first: 3, last: 3 }]);
    const quarantine = fs.readFileSync(path.join(dataDir, 'entries.jsonl.quarantine'), 'utf8');
    assert.ok(quarantine.includes(`${bad}\n`), 'the bytes that were moved are there');
    assert.match(quarantine.split('\n')[0] ?? '', /"line":3,"reason":".*","lost":\{"first":3,"last":3\}/);
    assert.deepEqual(sequences(dataDir), [1, 2, 4, 5, 6]);

    const { hub, token, session } = await openHub('beta', dataDir);
    await publishEach(hub, token, [published('e-7')]);
    await expectHealthy(hub);
    const page = await session.syncPage({});
    assert.deepEqual(
      page.entries.map((entry) => entry.sequence),
      [1, 2, 4, 5, 6, 7],
    );
    await session.close();
    await hub.stop();
    const verify = await hubCommand(dataDir, 'verify');
    assert.deepEqual([verify.code, verify.stdout.includes('lost sequence numbers: 3.')], [0, true]);
  });

  it('tells the author how to share dropped entries again, and never resends them unasked', async () => {
    let hub = await startHub();
    const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const web = await startProject(await joinTeam(hub, 'bob'), 'web');
    const add = (id: string) => shop.print('add', 'convention', `Title of ${id}`, '--id', id, '--share');
    for (const id of ['first', 'edited', 'kept']) await add(id);
    const file = path.join(shop.cwd, '.context', 'CONVENTIONS.md');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('Title of edited', 'Title of edited, again'));
    await shop.print('share', '--changed');
    await shop.print('share', 'learning', 'Title of no file');
    for (const project of [shop, web]) await project.print('sync');
    await add('last');
    await hub.stop();
    const corrupt = (line: string, index: number): string =>
      index === 1 || index === 2 ? line : line.replace('Title', 'Tible');
    saveLog(hub.dataDir, logText(hub.dataDir).map(corrupt));
    assert.equal((await hubCommand(hub.dataDir, 'repair', '--quarantine')).code, 0);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });

    const listAdvice = (output: string): string[] => output.match(/ctx share --id .*/g) ?? [];
    const commands = listAdvice(await shop.print('sync'));
    const status = await shop.print('status');
    assert.deepEqual([commands.length, listAdvice(status)], [4, commands]);
    assert.doesNotMatch(status, /up to date/);
    assert.deepEqual(listAdvice(await web.print('sync')), []);
    assert.deepEqual(sequences(hub.dataDir), [2, 3]);
    for (const command of commands) await followAdvice(command, 'ctx share', shop);
    assert.deepEqual(sequences(hub.dataDir), [2, 3, 7, 8, 9, 10]);
    assert.deepEqual(listAdvice(await shop.print('sync')), []);
    assert.deepEqual(
      (await web.print('list')).match(/Title of .*/g)?.sort(),
      ['edited, again', 'first', 'kept', 'last', 'no file'].map((title) => `Title of ${title}`),
    );
    await hub.stop();
  });

  it('a reader that already has a dropped entry gets it only once when it is shared again', async () => {
    let hub = await startHub();
    const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const web = await startProject(await joinTeam(hub, 'bob'), 'web');
    for (const name of ['rivers', 'noon']) await shop.print('add', 'convention', `Title of ${name}`, '--share');
    for (const project of [shop, web]) await project.print('sync');
    await hub.stop();
    saveLog(
      hub.dataDir,
      logText(hub.dataDir).map((line) => line.replace('rivers', 'rovers')),
    );
    assert.equal((await hubCommand(hub.dataDir, 'repair', '--quarantine')).code, 0);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    await followAdvice(await shop.print('status'), 'ctx share', shop);
    for (const project of [shop, web]) assert.match(await project.print('sync'), /^Up to date at #3: .*\n$/);
    assert.equal((await web.print('list', '--all')).match(/rivers/g)?.length, 1);
    await hub.stop();
  });

  it('a retraction erases the versions on both sides of one that is gone without a trace', async () => {
    let hub = await startHub();
    const shop = await startProject(await joinTeam(hub, 'ada'), 'shop');
    const web = await startProject(await joinTeam(hub, 'bob'), 'web');
    await shop.print('add', 'convention', 'The code is walrus', '--id', 'door', '--share');
    const file = path.join(shop.cwd, '.context', 'CONVENTIONS.md');
    for (let count = 0; count < 2; count++) {
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('walrus', 'walrus again'));
      await shop.print('share', '--changed');
    }
    await hub.stop();
    saveLog(hub.dataDir, logText(hub.dataDir).toSpliced(1, 1));
    assert.equal((await hubCommand(hub.dataDir, 'repair', '--accept-gap')).code, 0);
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
    await shop.print('sync');
    assert.match(await web.print('list'), /walrus/);

    const output = await shop.print('retract', 'door');
    assert.match(output, /2 versions/);
    assert.doesNotMatch(output, /ctx hub redact 3/);
    assert.doesNotMatch(logText(hub.dataDir).join('\n'), /walrus/);
    await hub.stop();
  });

  it('the next start accepts and reports exactly the lines that an operator quarantined manually', async () => {
    const dataDir = await filledData(8);
    const quarantine = path.join(dataDir, 'entries.jsonl.quarantine');
    const moveOut = (line: number): void => {
      const lines = logText(dataDir);
      fs.appendFileSync(quarantine, `${lines[line] ?? ''}\n`, { mode: 0o600 });
      saveLog(dataDir, lines.toSpliced(line, 1));
    };
    for (const [line, left] of [
      [2, [1, 2, 4, 5, 6, 7, 8]],
      [4, [1, 2, 4, 5, 7, 8]],
    ] as const) {
      moveOut(line);
      const hub = await startHub({ dataDir });
      assert.match(hub.process.stderr(), /manually moved to/);
      assert.equal((await hub.stop()).code, 0);
      assert.deepEqual(sequences(dataDir), left);
    }
    // This line is in neither the log nor the quarantine.
    saveLog(dataDir, logText(dataDir).toSpliced(1, 1));
    assert.equal((await refusedStart(dataDir)).code, 65);
  });

  it('exits with 74 if the disk is too full to record the gap, and finishes when run again with space', async function () {
    const why = diskFaultsImpossible();
    if (why !== undefined) {
      console.log(`      NOT RUN: ${why}`);
      this.skip();
    }
    const dataDir = await filledData(6);
    const lines = logText(dataDir);
    const bad = lines[2]?.replace('Body', 'Bode') ?? '';
    saveLog(dataDir, lines.with(2, bad));
    const faults = diskFaults(tempDir('ctx-faults'));
    faults.command('full meta.json');
    const home = path.dirname(dataDir);
    const repair = ['hub', 'repair', '--quarantine', '--data-dir', dataDir];
    const failed = await ctx(repair, { cwd: home, env: { ...userEnv(home), ...faults.env } });
    assert.deepEqual([failed.code, failed.stdout], [74, ''], failed.stderr);
    assert.match(
      failed.stderr,
      /Nothing was lost, and you can run the same command again: .*no space left.* Free some space/,
    );
    faults.clear();
    const done = await hubCommand(dataDir, 'repair', '--quarantine');
    assert.equal(done.code, 0, done.stderr);
    assert.deepEqual(sequences(dataDir), [1, 2, 4, 5, 6]);
    assert.ok(fs.readFileSync(path.join(dataDir, 'entries.jsonl.quarantine'), 'utf8').includes(`${bad}\n`));
    assert.equal((await hubCommand(dataDir, 'verify')).code, 0);
  });

  it('handles several corrupt regions, and a line whose predecessor is unreadable', async () => {
    const dataDir = await filledData(10);
    const lines = logText(dataDir);
    saveLog(
      dataDir,
      lines
        .with(1, '\0'.repeat(80))
        .with(5, 'garbage')
        .with(6, 'more garbage')
        .with(8, lines[8]?.slice(9) ?? ''),
    );
    const { code, stdout } = await hubCommand(dataDir, 'repair', '--quarantine');
    assert.equal(code, 0);
    assert.match(stdout, /sequence 2 lost.*\n.*sequences 6 to 7 lost.*\n.*sequence 9 lost/);
    assert.deepEqual(sequences(dataDir), [1, 3, 4, 5, 8, 10]);
    assert.equal((await hubCommand(dataDir, 'verify')).code, 0);
    const gaps = readJson(path.join(dataDir, 'meta.json'))['gaps'] as { first: number; last: number }[];
    assert.deepEqual(
      gaps.map(({ first, last }) => [first, last]),
      [
        [2, 2],
        [6, 7],
        [9, 9],
      ],
    );
  });

  it('still detects changes to the line after a gap', async () => {
    const dataDir = await filledData(4);
    saveLog(dataDir, logText(dataDir).with(1, 'garbage'));
    assert.equal((await hubCommand(dataDir, 'repair', '--quarantine')).code, 0);
    saveLog(
      dataDir,
      logText(dataDir).map((line) => line.replace('"id":"e-3","type":"decision"', '"id":"e-3","type":"learning"')),
    );
    const { code, stderr } = await refusedStart(dataDir);
    assert.deepEqual([code, stderr.includes('followed the recorded gap')], [65, true]);
  });

  it('can redact the line after a gap', async () => {
    const dataDir = await filledData(4);
    saveLog(dataDir, logText(dataDir).with(1, 'garbage'));
    assert.equal((await hubCommand(dataDir, 'repair', '--quarantine')).code, 0);
    const after = logEntries(dataDir)[1];
    const redacted = await hubCommand(dataDir, 'redact', `${after?.origin}/${after?.id}`, '--in', dataDir);
    assert.equal(redacted.code, 0, redacted.stderr);
    assert.equal((await hubCommand(dataDir, 'verify')).code, 0);
    await (await startHub({ dataDir })).stop();
  });

  it('does not convert a log with a gap to a cluster, because other nodes would not know about the gap', async () => {
    const dataDir = await filledData(4);
    saveLog(dataDir, logText(dataDir).with(1, 'garbage'));
    assert.equal((await hubCommand(dataDir, 'repair', '--quarantine')).code, 0);
    const secret = path.join(tempDir('ctx-secret'), 'secret');
    fs.writeFileSync(secret, 'x'.repeat(64), { mode: 0o600 });
    const node = ['--advertise', '127.0.0.1:9', '--peers', '127.0.0.1:9', '--cluster-secret-file', secret];
    const { code, stderr } = await hubCommand(dataDir, 'start', '--port', '0', ...node);
    assert.equal(code, 78);
    assert.match(stderr, /lost entries in a repair.*ctx hub import/);
  });

  it('never reuses the sequence numbers of acknowledged entries lost from the end of the log', async () => {
    const dataDir = await filledData(5);
    saveLog(dataDir, logText(dataDir).with(3, 'garbage').with(4, 'garbage'));
    assert.equal((await hubCommand(dataDir, 'repair', '--quarantine')).code, 0);
    const { hub, session } = await openHub('beta', dataDir);
    const seen: number[] = [];
    await session.listen(
      undefined,
      undefined,
      (push) => void seen.push(...push.entries.map((entry) => entry.sequence)),
    );
    const [result] = await session.publish([published('new')]);
    assert.deepEqual(result, { id: 'new', sequence: 6, duplicate: false });
    await session.close();
    await hub.kill9();
    const again = await startHub({ dataDir });
    await again.stop();
    assert.deepEqual(sequences(dataDir), [1, 2, 3, 6]);
  });

  it('--accept-gap accepts only a region that was removed manually', async () => {
    const dataDir = await filledData(6);
    const lines = logText(dataDir);
    saveLog(dataDir, lines.toSpliced(2, 2));
    assert.equal((await refusedStart(dataDir)).code, 65);
    const { code, stdout } = await hubCommand(dataDir, 'repair', '--accept-gap');
    assert.deepEqual([code, stdout.includes('sequences 3 to 4 lost')], [0, true]);
    const hub = await startHub({ dataDir });
    await hub.stop();
    assert.deepEqual(sequences(dataDir), [1, 2, 5, 6]);

    saveLog(dataDir, logText(dataDir).with(0, 'garbage'));
    const refused = await hubCommand(dataDir, 'repair', '--accept-gap');
    assert.equal(refused.code, 65);
    assert.match(refused.stderr, /line 1 at byte 0.*--quarantine/);
  });

  it('fails while a hub is running, without an action, or outside a data directory', async () => {
    const hub = await startHub();
    assert.equal((await hubCommand(hub.dataDir, 'repair', '--quarantine')).code, 73);
    await hub.stop();
    assert.equal((await hubCommand(hub.dataDir, 'repair')).code, 64);
    assert.equal((await hubCommand(path.join(hub.dataDir, 'nowhere'), 'repair', '--quarantine')).code, 64);
  });

  it('leaves an intact log unchanged', async () => {
    const dataDir = await filledData(3);
    const before = snapshot(dataDir);
    const { code, stdout } = await hubCommand(dataDir, 'repair', '--quarantine');
    assert.deepEqual([code, stdout.includes('nothing to repair')], [0, true]);
    delete before['entries.index'];
    assert.deepEqual(snapshot(dataDir), before);
  });
});
