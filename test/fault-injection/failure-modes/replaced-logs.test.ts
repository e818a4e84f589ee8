/** What a restore takes from the log that it replaces, and what an erasure does to the logs that a hub has left behind. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { filesWith } from '../../support/files-with';
import { logEntries, logText, saveLog } from '../../support/hub-log';
import { operate } from '../../support/people';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { hasGit, removeTempDirs } from '../../support/processes';
import { type Deployment, RestorableHub } from '../../support/restorable-hub';
import { type Folder, joinTeam, startProject } from '../../support/team';

describe('the logs that a hub has replaced (needs Git)', () => {
  let server: PostgresServer | undefined;
  let hub: RestorableHub;
  let ada: Folder;
  let bob: Folder;

  const share = (id: string, text: string) =>
    ada.print('add', 'learning', `About the ${id}`, '-m', text, '--id', id, '--share');
  const restore = (backup: string) => hub.restore(backup, { auditFile: undefined, replacesLog: true });
  const findNote = (text: string): string =>
    String(logEntries(hub.dataDir).find(({ content }) => content === text)?.sequence);

  async function start(deployment: Deployment): Promise<void> {
    hub = await RestorableHub.start(deployment, server);
    ada = await startProject(await joinTeam(hub.first, 'ada'), 'shop');
    bob = await startProject(await joinTeam(hub.first, 'bob'), 'web');
    for (const folder of [ada, bob]) folder.env['CTX_WAIT_SECONDS'] = '20';
    await share('door', 'The code is walrus.');
  }

  before(function () {
    if (!hasGit) this.skip();
  });
  afterEach(async () => {
    await hub.stop('kill9');
    await server?.stop();
    server = undefined;
  });
  after(removeTempDirs);

  it('give back the later replies and flags, also on later entries, but none that is erased or corrupt', async () => {
    await start('a single hub');
    const backup = await hub.backUp();
    await share('window', 'It is open.');
    await share('safe', 'It has a secret.');
    await bob.print('reply', 'shop/door', 'We agree');
    await bob.print('reply', 'shop/door', 'Ask the otter');
    await bob.print('reply', 'shop/door', 'Ask the heron');
    await bob.print('flag', 'shop/window', 'wrong', 'It is closed');
    await bob.print('reply', 'shop/safe', 'Ask the stoat');
    await operate(hub.first, 'redact', findNote('Ask the otter'));
    await ada.print('retract', 'safe');
    await hub.stop();
    const lines = logText(hub.dataDir).map((line) => line.replace('heron', 'herom'));
    saveLog(hub.dataDir, lines);

    // The second restore finds the same notes in both replaced logs.
    for (let count = 0; count < 2; count++) {
      assert.match(await restore(backup), /Kept 2 replies, flags and answers/);
      for (const folder of [bob, ada]) await folder.print('sync');
      assert.match(await ada.print('show', 'shop/door'), /bob[^]*We agree/);
      assert.match(await bob.print('show', 'shop/window'), /It is closed/);
      assert.doesNotMatch(await hub.readLog(), /otter|hero|stoat|a secret/);
    }
  });

  for (const deployment of ['a single hub', 'Raft'] as const)
    it(`lose the text that is erased later, with ${deployment}`, async () => {
      await start(deployment);
      await restore(await hub.backUp());
      assert.ok(filesWith(hub.dataDir, 'walrus').some((file) => file.includes('before-restore-')));
      await ada.print('retract', 'door');
      const oldFiles = filesWith(hub.dataDir, 'walrus').filter((file) => file.includes('before-restore-'));
      assert.deepEqual(oldFiles, []);
    });

  it('lose at a start the text that an earlier erasure has left there', async () => {
    await start('a single hub');
    const oldLog = path.join(hub.dataDir, 'before-restore-2026', 'entries.jsonl');
    const text = await hub.readLog();
    await ada.print('retract', 'door');
    fs.mkdirSync(path.dirname(oldLog));
    fs.writeFileSync(oldLog, text);
    await hub.restart();
    assert.equal(fs.readFileSync(oldLog, 'utf8').includes('walrus'), false);
  });

  describe('after a move (needs PostgreSQL)', () => {
    before(function () {
      if (!isPostgresHere) this.skip();
    });

    it('lose the text that is erased in the database', async () => {
      server = await PostgresServer.start();
      await start('PostgreSQL');
      await hub.restore(await hub.backUp(), { auditFile: undefined });
      assert.match(logText(hub.dataDir).join(), /walrus/);
      await ada.print('retract', 'door');
      assert.doesNotMatch(logText(hub.dataDir).join(), /walrus/);
    });
  });
});
