/** What authors, operators and readers learn of a hide, and what `--person` covers. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { hubCommand } from '../../../support/hub-log';
import { operate, projectSession } from '../../../support/people';
import { hasGit, removeTempDirs } from '../../../support/processes';
import { RestorableHub } from '../../../support/restorable-hub';
import { type Folder, joinTeam, startProject } from '../../../support/team';

const REASON = 'It names a person';

describe('a hidden entry (needs Git)', function () {
  this.timeout(120_000);
  let hub: RestorableHub;
  /** Two clones of one project. */
  let ada: Folder;
  let bob: Folder;
  let reader: Folder;

  const getFile = ({ cwd }: Folder): string => path.join(cwd, '.context/LEARNINGS.md');
  const rewrite = (folder: Folder, text: string, newText: string): void =>
    fs.writeFileSync(getFile(folder), fs.readFileSync(getFile(folder), 'utf8').replace(text, newText));
  const readStatus = async (): Promise<string> => (await hubCommand(hub.dataDir, 'status')).stdout;

  async function join(name: string, project: string): Promise<Folder> {
    return startProject(await joinTeam(hub.first, name), project);
  }

  async function readServed(): Promise<string> {
    const session = await projectSession(reader, 'web');
    return JSON.stringify(await session.syncPage({}).finally(() => session.close()));
  }

  before(function () {
    if (!hasGit) this.skip();
  });
  beforeEach(async () => {
    hub = await RestorableHub.start('a single hub', undefined);
    ada = await join('ada', 'shop');
    bob = await join('bob', 'shop');
    reader = await join('cy', 'web');
    await bob.print('add', 'learning', 'The outage', '-m', 'Carol did it, sadley.', '--id', 'outage', '--share');
  });
  afterEach(() => hub.stop('kill9'));
  after(removeTempDirs);

  it('is reported to its author once, and to nobody else, also after a restore', async () => {
    fs.copyFileSync(getFile(bob), getFile(ada));
    await ada.print('sync');
    const backup = await hub.backUp();
    await operate(hub.first, 'hide', 'shop/outage', '--reason', REASON);
    const served = await readServed();
    assert.match(served, /"content":"hidden"/);
    assert.doesNotMatch(served, /names a person|"nonce"/);

    assert.match(await bob.print('sync'), /An operator has hidden "The outage": It names a person\n/);
    assert.doesNotMatch(await bob.print('sync'), /hidden/);
    assert.match(await bob.print('status'), /For you:.*\n.*It names a person/);
    assert.match(await bob.print('feed'), /Your hidden entries\n.*It names a person/);

    // An edit doesn't make a teammate the author.
    rewrite(ada, 'sadley', 'sadly');
    assert.match(await ada.print('share', '--id', 'outage'), /it is hidden/);
    for (const folder of [ada, reader])
      for (const command of ['sync', 'status', 'feed']) assert.doesNotMatch(await folder.print(command), /names a/);

    await hub.restore(backup, { auditFile: hub.copyAuditLog() });
    assert.doesNotMatch(await bob.print('sync'), /hidden/);
    const { hidden } = await bob.json<{ hidden: { id: string; reason: string }[] }>('status');
    assert.deepEqual(
      hidden.map(({ id, reason }) => [id, reason]),
      [['outage', REASON]],
    );
    assert.doesNotMatch(await readServed(), /names a person|Carol/);
    await operate(hub.first, 'unhide', 'shop/outage');
    assert.doesNotMatch(await bob.print('status'), /hidden/);
  });

  it('with a new version is listed for operators, until they release it under its ID', async () => {
    await operate(hub.first, 'role', 'ada', 'operator');
    await operate(hub.first, 'hide', 'shop/outage');
    assert.doesNotMatch(await readStatus(), /Hidden/);
    rewrite(bob, 'Carol', 'A script');
    await bob.print('share', '--changed');
    assert.match(await bob.print('review', 'confirm', 'outage'), /it is hidden/);

    const update = /shop\/outage has a new version, #\d+\..*ctx hub unhide shop\/outage/;
    assert.match(await readStatus(), update);
    assert.match(await ada.print('status'), update);
    assert.doesNotMatch(await reader.print('status'), /outage/);

    await operate(hub.first, 'unhide', 'shop/outage');
    assert.doesNotMatch(await readStatus(), /Hidden/);
    assert.match(await reader.print('list'), /The outage/);
    assert.match(await reader.print('show', 'shop/outage'), /A script did it/);
  });

  it("of a user takes the user's replies, flags and answers from readers, also after a restore", async () => {
    for (const id of ['door', 'gate'])
      await ada.print('add', 'learning', `The ${id}`, '-m', 'Shut it.', '--id', id, '--share');
    await reader.print('flag', 'shop/gate', 'outdated', 'It was replaced');
    await bob.print('reply', 'shop/door', 'Buy walruses');
    await bob.print('flag', 'shop/door', 'wrong', 'Buy more walruses');
    await bob.print('flag', 'shop/gate', 'none', 'Walruses for sale');
    const allNotes = /Buy walruses.*Buy more walruses.*Walruses for sale/s;
    const show = async () => (await reader.print('show', 'shop/door')) + (await reader.print('show', 'shop/gate'));
    assert.match(await show(), allNotes);
    const backup = await hub.backUp();

    assert.match((await hubCommand(hub.dataDir, 'hide', '--person', 'bob')).stdout, /Hid 1 entry and 3 notes/);
    assert.doesNotMatch(await show(), /walruses|wrong/i);
    assert.ok((await reader.json<{ entry: { flag?: unknown } }>('show', 'shop/gate')).entry.flag);
    for (const command of ['hide', 'unhide']) await operate(hub.first, command, 'shop/door');
    assert.doesNotMatch(await readServed(), /walruses/i);
    await hub.restore(backup, { auditFile: hub.copyAuditLog() });
    assert.doesNotMatch(await readServed(), /walruses/i);

    await operate(hub.first, 'unhide', '--person', 'bob');
    await reader.print('sync');
    assert.match(await show(), allNotes);
  });

  it('of a user can be unhidden while a restore has lost it', async () => {
    const backup = await hub.backUp();
    await ada.print('add', 'learning', 'The door', '-m', 'Shut it.', '--share');
    await operate(hub.first, 'hide', '--person', 'ada');
    await hub.restore(backup, { auditFile: hub.copyAuditLog() });
    await operate(hub.first, 'unhide', '--person', 'ada');
    await ada.print('sync');
    assert.match(await readServed(), /Shut it/);
  });
});
