/** What was erased or hidden stays so after a restore, even if the backup lacks the entry, or the audit log is lost. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit } from '../../support/git';
import { hubCommand, published } from '../../support/hub-log';
import { operate, projectSession } from '../../support/people';
import { isPostgresHere, PostgresServer } from '../../support/postgres-server';
import { hasGit, removeTempDirs, until } from '../../support/processes';
import {
  type Deployment,
  DEPLOYMENTS,
  needsPostgres,
  RestorableHub,
  rewindsDatabase,
} from '../../support/restorable-hub';
import { fullScale } from '../../support/scale';
import { type Folder, joinTeam, startProject } from '../../support/team';

const LEAK = 'walrus-seven';

function defineTests(deployment: Deployment): void {
  let server: PostgresServer | undefined;
  let hub: RestorableHub;
  /** Two clones of one project. */
  let ada: Folder;
  let bob: Folder;
  let reader: Folder;
  let backup: string;

  const getFile = ({ cwd }: Folder): string => path.join(cwd, '.context/LEARNINGS.md');
  const rewrite = (folder: Folder, text: string, newText: string): void =>
    fs.writeFileSync(getFile(folder), fs.readFileSync(getFile(folder), 'utf8').replace(text, newText));
  const share = (folder: Folder, id = 'door') =>
    folder.print('add', 'learning', `About the ${id}`, '-m', `The code is ${LEAK}.`, '--id', id, '--share');
  const sync = async (folder: Folder): Promise<string> => (await folder.run('sync')).stderr;

  async function pull(): Promise<void> {
    fs.copyFileSync(getFile(ada), getFile(bob));
    await bob.print('sync');
  }

  /** Returns all that the hub sends to a reader. */
  async function readServed(): Promise<string> {
    await hub.settle();
    const session = await projectSession(reader, 'web');
    const { entries } = await session.syncPage({}).finally(() => session.close());
    return JSON.stringify(entries);
  }

  async function backUp(): Promise<void> {
    backup = await hub.backUp();
  }

  /** @param source what tells the restore of the later erasures */
  function restore(source: 'replaced log' | 'audit log' | 'nothing'): Promise<string> {
    const auditFile = source === 'audit log' ? hub.copyAuditLog() : undefined;
    return hub.restore(backup, { auditFile, replacesLog: source === 'replaced log' });
  }

  /** Connects a user's project to one of the nodes. Each command waits until the nodes have the same log. */
  async function join(name: string, project: string, nodeIndex: number): Promise<Folder> {
    const folder = await startProject(await joinTeam(hub.nodes.at(nodeIndex) ?? hub.first, name), project);
    // A read waits only a second for the hub, which a busy machine can exceed.
    folder.env['CTX_WAIT_SECONDS'] = '20';
    return {
      ...folder,
      run: (...args) => hub.settle().then(() => folder.run(...args)),
      print: (...args) => hub.settle().then(() => folder.print(...args)),
      json: (...args) => hub.settle().then(() => folder.json(...args)),
    };
  }

  async function mark(command: 'redact' | 'hide' | 'unhide', id = 'door'): Promise<void> {
    await hub.settle();
    await operate(hub.first, command, `shop/${id}`);
  }

  /** Defines a test that only the campaign repeats on the other deployments, unless it is one of the main cases. */
  function test(title: string, isMainCase: boolean, run: () => Promise<void>): void {
    if (deployment === 'a single hub' || fullScale || isMainCase) it(title, run);
  }

  before(async function () {
    if (!hasGit || (needsPostgres(deployment) && !isPostgresHere)) this.skip();
    if (needsPostgres(deployment)) server = await PostgresServer.start();
  });
  beforeEach(async () => {
    hub = await RestorableHub.start(deployment, server);
    ada = await join('ada', 'shop', 0);
    bob = await join('bob', 'shop', 1);
    reader = await join('cy', 'web', -1);
    await backUp();
  });
  afterEach(() => hub.stop('kill9'));
  after(async () => {
    await server?.stop();
    removeTempDirs();
  });

  test('keep a removed user out, and a demoted one from sharing', true, async () => {
    await operate(hub.first, 'remove', 'bob');
    await operate(hub.first, 'role', 'ada', 'reader');
    await restore('audit log');

    assert.match(await sync(bob), /does not accept the token/);
    await ada.run('add', 'learning', 'Doors', '-m', LEAK, '--share');
    assert.ok(!(await readServed()).includes(LEAK));
    if (rewindsDatabase(deployment))
      assert.match((await hubCommand(hub.dataDir, 'status')).stdout, /^Problem.*database is older/m);
  });

  for (const source of ['replaced log', 'audit log'] as const) {
    if (source === 'replaced log' && needsPostgres(deployment)) continue;
    const isMain = source === 'audit log';

    test(`keep an author from resending a redacted entry that only the ${source} knows`, isMain, async () => {
      await share(bob);
      await mark('redact');
      assert.doesNotMatch(await restore(source), /ctx hub redact/);

      await sync(bob);
      await bob.run('share', '--id', 'door', '--replace');
      assert.ok(!(await hub.readLog()).includes(LEAK));
      assert.deepEqual((await reader.json<{ entries: unknown[] }>('list', '--all')).entries, []);
      assert.notEqual((await hubCommand(hub.dataDir, 'redact', 'shop/doors')).code, 0);
    });

    test(`keep an entry hidden that only the ${source} knows, until an operator unhides it`, isMain, async () => {
      await share(bob);
      await mark('hide');
      await restore(source);
      await hub.restart();
      const listener = await projectSession(reader, 'web');
      let pushed = '';
      await listener.listen(undefined, {}, (batch) => {
        pushed += JSON.stringify(batch.entries);
        return Promise.resolve();
      });

      assert.doesNotMatch(await sync(bob), /rejected/);
      await until('the hub has hidden it', () => pushed.includes('"ids":["door"]'));
      await listener.close();
      assert.ok(!pushed.includes(LEAK));
      await hub.restart();
      assert.ok(!(await readServed()).includes(LEAK));

      await mark('unhide');
      await hub.restart();
      assert.ok((await readServed()).includes(LEAK));
    });
  }

  for (const backupHasIt of [true, false])
    test(
      `never take a hide for the author's retraction, if the backup ${backupHasIt ? 'has' : 'lacks'} the entry`,
      false,
      async () => {
        await share(bob);
        if (backupHasIt) await backUp();
        await mark('hide');
        await sync(bob);
        await restore('audit log');
        for (let count = 0; count < 2; count++) await sync(bob);
        await mark('unhide');
        assert.doesNotMatch(await sync(bob), /Retracted/);
        assert.ok((await readServed()).includes(LEAK));
        assert.doesNotMatch(await bob.print('show', 'door'), /Retracted/);

        await restore('nothing');
        assert.doesNotMatch(await sync(bob), /Retracted/);
        assert.ok((await readServed()).includes(LEAK));
      },
    );

  test('reject a new version that has all of a hidden text, and take a correction', false, async () => {
    await share(bob);
    await bob.print('add', 'task', `Change ${LEAK}`, '--id', 'change', '--share');
    await bob.print('add', 'decision', 'Use a keypad', '-m', `It takes ${LEAK}.`, '--adr', '--share');
    await operate(hub.first, 'hide', '--project', 'shop');
    await restore('audit log');
    await sync(bob);

    const assertRejected = async (...args: string[]): Promise<void> => {
      const { stdout, stderr } = await bob.run(...args);
      assert.ok(!(await readServed()).includes(LEAK), args.join(' '));
      assert.match(stdout + stderr, /An operator has hidden/);
    };
    await bob.run('task', 'done', 'Change');
    await assertRejected('share', '--changed');
    await assertRejected('review', 'retire', 'ADR-1', 'Too costly');
    await assertRejected('review', 'confirm', 'door');
    rewrite(bob, `${LEAK}.`, `${LEAK}. Knock.`);
    await assertRejected('share', '--id', 'door');

    rewrite(bob, LEAK, 'in the vault');
    await bob.print('share', '--id', 'door');
    assert.match(await readServed(), /in the vault/);
    rewrite(bob, 'in the vault', LEAK);
    await assertRejected('share', '--id', 'door', '--replace');
    await mark('unhide');
    await bob.print('share', '--id', 'door', '--replace');
    assert.match(await readServed(), new RegExp(`${LEAK}. Knock`));
  });

  test('take a correction that goes back to an earlier version of a hidden entry', false, async () => {
    await bob.print('add', 'learning', 'About the door', '-m', 'Shut it.', '--id', 'door', '--share');
    rewrite(bob, 'Shut it.', `Shut it.\n\n${LEAK}`);
    await bob.print('share', '--changed');
    await mark('hide');
    await restore('audit log');
    await sync(bob);

    rewrite(bob, `\n\n${LEAK}`, '');
    await bob.print('share', '--id', 'door', '--replace');
    await bob.print('review', 'confirm', 'door');
    assert.match(await readServed(), /Shut it.*Confirmed/);
    assert.ok(!(await readServed()).includes(LEAK));
  });

  test('reject a queued version of a hidden entry that is resent with it', false, async () => {
    await share(bob);
    await mark('hide');
    await restore('audit log');

    const first = { ...published('door'), content: LEAK, timestamp: new Date().toISOString() };
    const edit = { ...first, id: 'edit', supersedes: 'door', content: `${LEAK}\n\nKnock.` };
    const session = await projectSession(bob, 'shop');
    const results = await session.publish([first, edit]).finally(() => session.close());
    assert.match(JSON.stringify(results[1]), /An operator has hidden/);
    assert.ok(!(await readServed()).includes(LEAK));
  });

  for (const editor of ['author', 'teammate'] as const)
    test(`reject the ${editor}'s edit from an outage, if the backup lacks the hidden entry`, false, async () => {
      await share(ada);
      await pull();
      await mark('hide');
      const folder = editor === 'author' ? ada : bob;
      await sync(folder);
      await hub.stop();
      rewrite(folder, `${LEAK}.`, `${LEAK}. Knock.`);
      assert.equal((await folder.run('share', '--id', 'door', '--replace')).code, 75);
      await hub.restart();
      await restore('audit log');

      assert.match(await sync(folder), /rejected.*hidden/);
      for (const other of [ada, bob]) await sync(other);
      assert.ok(!(await readServed()).includes(LEAK));
      rewrite(folder, LEAK, 'in the vault');
      await folder.print('share', '--id', 'door', '--replace');
      assert.match(await readServed(), /in the vault/);
    });

  test("don't repeat a retraction for a teammate's later version that was queued again", false, async () => {
    await share(ada);
    await pull();
    rewrite(bob, LEAK, 'in the vault');
    await bob.print('share', '--id', 'door', '--replace');
    await backUp();
    await hub.stop();
    assert.equal((await bob.run('share', '--id', 'door')).code, 75);
    await hub.restart();
    await ada.run('retract', 'door');
    await sync(bob);
    await restore('audit log');

    assert.doesNotMatch(await sync(bob), /Retracted/);
    assert.match(await readServed(), /in the vault/);
  });

  for (const missed of ['the entry', 'its retraction, which a restore has repeated'] as const)
    test(`reject the erased text from a clone that has missed ${missed}`, false, async () => {
      await share(ada);
      fs.copyFileSync(getFile(ada), getFile(bob));
      if (missed !== 'the entry') await sync(bob);
      await ada.print('retract', 'door');
      rewrite(ada, LEAK, 'in the vault');
      await ada.print('share', '--id', 'door');
      if (missed !== 'the entry') await restore('audit log');

      for (const folder of [ada, bob]) await sync(folder);
      assert.match((await bob.run('share', '--id', 'door', '--replace')).stderr, /was retracted/);
      assert.ok(!(await hub.readLog()).includes(LEAK));
      assert.match(await readServed(), /in the vault/);
    });

  for (const loss of ['no restore', 'a backup that has it', 'a backup that lacks it'] as const)
    test(`reject an edit that was queued before a hide, and take one from after it, with ${loss}`, false, async () => {
      for (const id of ['door', 'gate']) await share(ada, id);
      await pull();
      if (loss === 'a backup that has it') await backUp();
      await hub.stop();
      // An edit that only adds text would be rejected whenever it was written.
      fs.writeFileSync(getFile(bob), fs.readFileSync(getFile(bob), 'utf8').replaceAll('The code is', 'The key is'));
      assert.equal((await bob.run('share', '--id', 'door')).code, 75);
      await hub.restart();
      for (const id of ['door', 'gate']) await mark('hide', id);
      fs.writeFileSync(getFile(ada), fs.readFileSync(getFile(ada), 'utf8').replaceAll(LEAK, 'in the vault'));
      await ada.print('share', '--id', 'gate', '--replace');
      if (loss !== 'no restore') for (let count = 0; count < 2; count++) await restore('audit log');

      assert.doesNotMatch(await sync(ada), /rejected/);
      assert.match(await sync(bob), /rejected.*(?:hidden|restored)/);
      assert.match(await readServed(), /in the vault/);
      assert.ok(!(await readServed()).includes(LEAK));
    });

  test('reject an edit that was queued between a lost unhide and a second hide', false, async () => {
    await share(ada);
    await pull();
    await mark('hide');
    await backUp();
    await mark('unhide');
    await sync(bob);
    await hub.stop();
    rewrite(bob, 'The code is', 'The key is');
    assert.equal((await bob.run('share', '--id', 'door')).code, 75);
    await hub.restart();
    await mark('hide');
    await restore('audit log');

    assert.match(await sync(bob), /rejected.*hidden/);
    assert.ok(!(await readServed()).includes(LEAK));
  });

  test('keep an entry hidden through a second restore, before it has returned', false, async () => {
    await share(bob);
    await mark('hide');
    await restore('audit log');
    await restore('audit log');
    await sync(bob);
    assert.ok((await hub.readLog()).includes(LEAK));
    assert.ok(!(await readServed()).includes(LEAK));
  });

  for (const source of ['audit log', 'nothing'] as const) {
    for (const isInBackup of [true, false]) {
      const entry = `a retracted entry that the backup ${isInBackup ? 'has' : 'lacks'}, with ${source} to go by`;
      const isMain = source === 'audit log' && !isInBackup;

      test(`never let its author share ${entry}, and take a correction`, isMain, async () => {
        await share(ada);
        if (isInBackup) await backUp();
        await ada.print('retract', 'door');
        await restore(source);

        await sync(ada);
        assert.doesNotMatch(JSON.stringify(await ada.run('share')), /never shared/);
        for (const args of [['--type', 'learning'], ['--id', 'door'], ['--id', 'door', '--replace'], ['--changed']])
          await ada.run('share', ...args);
        assert.ok(!(await hub.readLog()).includes(LEAK));

        rewrite(ada, LEAK, 'in the vault');
        await ada.print('share', '--id', 'door', '--replace');
        assert.match(await readServed(), /in the vault/);
      });

      test(`drop a stale clone's queued edit of ${entry}`, isMain, async () => {
        await share(ada);
        await pull();
        if (isInBackup) await backUp();
        await ada.print('retract', 'door');
        await hub.stop();
        rewrite(bob, `${LEAK}.`, `${LEAK}. Ask the porter.`);
        assert.equal((await bob.run('share', '--id', 'door')).code, 75);
        await restore(source);

        // Without the audit log, the hub knows of the erasure only once its author is back.
        if (source === 'nothing') await sync(ada);
        await sync(bob);
        assert.ok(!(await hub.readLog()).includes(LEAK));
      });
    }
  }

  test('erase only the retracted version, and keep its correction through two restores', true, async () => {
    await share(ada);
    await backUp();
    await ada.print('retract', 'door');
    rewrite(ada, LEAK, 'in the vault');
    await ada.print('share', '--id', 'door');

    for (const source of ['nothing', 'audit log'] as const) {
      await restore(source);
      assert.doesNotMatch(await sync(ada), /rejected/);
      assert.match(await readServed(), /in the vault/);
      assert.ok(!(await hub.readLog()).includes(LEAK));
    }
  });

  for (const source of ['audit log', 'nothing'] as const)
    test(
      `never take an edit of a lost version for an edit of its correction, with ${source} to go by`,
      false,
      async () => {
        await ada.print('add', 'learning', 'About the door', '-m', 'Shut it.', '--id', 'door', '--share');
        await pull();
        commit(bob);
        await backUp();
        const leak = `\n\nThe code is ${LEAK}.`;
        rewrite(ada, 'Shut it.', `Shut it.\n\nOil the hinges.${leak}`);
        await ada.print('share', '--changed');
        await pull();
        commit(bob);
        await ada.print('retract', 'door');
        rewrite(ada, leak, '');
        await ada.print('share', '--id', 'door');
        await restore(source);
        for (const folder of [bob, ada, bob]) await sync(folder);

        // This text has all that the correction added to the last version in the backup, and no retracted line whole.
        rewrite(bob, 'Shut it.', 'Lock it.');
        rewrite(bob, leak, `${leak} Knock.`);
        assert.doesNotMatch((await bob.run('status')).stdout, /Changed since/);
        for (const args of [['--changed'], ['--id', 'door']]) await bob.run('share', ...args);
        assert.ok(!(await hub.readLog()).includes(LEAK));

        rewrite(bob, `${leak} Knock.`, '');
        await bob.print('share', '--changed');
        assert.match(await readServed(), /Lock it/);
      },
    );

  test('name hides among the changes to repeat without the audit log', false, async () => {
    if (!rewindsDatabase(deployment)) assert.match(await restore('nothing'), /No audit log was found.*\bhides\b/);
  });

  test('are handed back even if another project on the machine has noticed the restore first', false, async () => {
    const other = await startProject(ada, 'other');
    await share(ada);
    await backUp();
    await ada.print('retract', 'door');
    await restore('nothing');
    assert.match(await sync(other), /restored/);

    await sync(ada);
    assert.ok(!(await readServed()).includes(LEAK));
  });

  test("never erase another user's version that has taken the ID", false, async () => {
    await share(ada);
    await ada.print('retract', 'door');
    await restore('nothing');
    await bob.print('add', 'learning', 'Doors', '-m', 'They open outward.', '--id', 'door', '--share');

    assert.match(await sync(ada), /Another user has shared entry door.*ctx hub redact shop\/door/);
    assert.match(await readServed(), /outward/);
    assert.doesNotMatch(await sync(ada), /Another user/);
  });

  test('say so if the hub rejects their retraction, and try again', false, async () => {
    await share(ada);
    await backUp();
    await ada.print('retract', 'door');
    await restore('nothing');
    await operate(hub.first, 'role', 'ada', 'reader');

    for (let count = 0; count < 2; count++) assert.match(await sync(ada), /retraction of entry door.*try again/);
    await operate(hub.first, 'role', 'ada', 'writer');
    await sync(ada);
    assert.ok(!(await readServed()).includes(LEAK));
  });

  test('tell each user once which of their notes are lost', true, async () => {
    await share(ada);
    await reader.print('reply', '1', 'It stays');
    await backUp();
    await reader.print('flag', '1', 'wrong', 'The walrus gets in');
    await reader.print('reply', '1', 'And the otter');
    await bob.print('sync');
    const output = await restore('audit log');
    if (!rewindsDatabase(deployment)) assert.match(output, /Flags, answers and replies .* after the backup are gone/);

    assert.match(await sync(reader), /lost 2 notes of yours.*flag on "About the door", reply on "About the door"\./);
    for (const folder of [reader, bob]) assert.doesNotMatch(await sync(folder), /of yours/);
    assert.doesNotMatch(await readServed(), /walrus gets in|otter/);
  });

  test("leave an entry its author, even if a teammate's edit is resent first", true, async () => {
    await share(ada);
    await pull();
    rewrite(bob, LEAK, 'in the vault');
    await bob.print('share', '--changed');
    await restore('audit log');
    for (const folder of [bob, ada]) await sync(folder);

    type Shown = { entry: { author: string; edited: { client: string }; content: string } };
    const { author, edited, content } = (await reader.json<Shown>('show', 'shop/door')).entry;
    assert.deepEqual([author.split('@')[0], edited.client.split('@')[0]], ['ada', 'bob']);
    assert.match(content, /in the vault/);
  });
}

for (const deployment of DEPLOYMENTS) {
  // A dump loses the same as a standby.
  if (deployment === 'a database dump' && !fullScale) continue;
  describe(`erasures after a restore, with ${deployment} (needs Git and its history)`, function () {
    this.timeout(120_000);
    defineTests(deployment);
  });
}
