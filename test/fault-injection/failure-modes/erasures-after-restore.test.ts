/**
 * What was erased or hidden stays so after a restore, even if the backup lacks the entry, or the audit log is lost.
 *
 * The same tests run on a single hub, a Raft cluster and PostgreSQL, each restored as the manual says, and on a
 * database that goes back to a dump or a standby. `.ci/run --all` runs all of them on the single hub, and the main
 * cases on the others except for the dump. The campaign runs every combination. To run one deployment, set
 * `CTX_TEST_SCALE=full`, and pass `--grep 'with Raft'`.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { filesWith } from '../../support/files-with';
import { commit } from '../../support/git';
import { hubCommand } from '../../support/hub-log';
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
    // After a restore, a command may have to wait for an election.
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

  test('store every edit of a hidden entry for no reader, and release only the newest', true, async () => {
    await share(bob);
    await bob.print('add', 'task', `Change ${LEAK}`, '--id', 'change', '--share');
    await bob.print('add', 'decision', 'Use a keypad', '-m', `It takes ${LEAK}.`, '--adr', '--share');
    await hub.settle();
    await operate(hub.first, 'hide', '--project', 'shop');

    await bob.run('task', 'done', 'Change');
    await bob.run('share', '--changed');
    await bob.print('review', 'retire', 'ADR-1', 'Too costly');
    await bob.print('review', 'confirm', 'door');
    rewrite(bob, 'The code', 'Our code');
    assert.match(await bob.print('share', '--changed'), /it is hidden/);
    rewrite(bob, LEAK, 'in the vault');
    assert.match(await bob.print('share', '--changed'), /it is hidden/);
    await hub.restart();
    assert.doesNotMatch(await readServed(), /walrus|vault/);

    await mark('unhide');
    assert.match(await readServed(), /Our code is in the vault/);
    rewrite(bob, 'vault', 'safe');
    assert.doesNotMatch(await bob.print('share', '--changed'), /hidden/);
    assert.match(await readServed(), /in the safe/);
    assert.ok(!(await readServed()).includes(LEAK));
    await operate(hub.first, 'unhide', 'shop/door', '--all-versions');
    assert.match(await readServed(), /The code is walrus/);
  });

  for (const unhides of ['before the restore', 'before the resend', 'after the resend'] as const)
    for (const backupHasIt of [true, false])
      test(
        `release only the newest version if an operator unhides ${unhides}, and the backup ${backupHasIt ? 'has' : 'lacks'} the entry`,
        unhides === 'before the resend' && backupHasIt,
        async () => {
          await share(bob);
          if (backupHasIt) await backUp();
          await mark('hide');
          rewrite(bob, 'The code', 'Our code');
          await bob.print('share', '--changed');
          rewrite(bob, LEAK, 'in the vault');
          await bob.print('share', '--changed');

          if (unhides === 'before the restore') await mark('unhide');
          await restore('audit log');
          if (unhides === 'before the resend') await mark('unhide');
          assert.doesNotMatch(await sync(bob), /rejected/);
          if (unhides === 'after the resend') {
            assert.doesNotMatch(await readServed(), /vault/);
            await mark('unhide');
          }
          assert.match(await readServed(), /in the vault/);
          assert.ok(!(await readServed()).includes(LEAK));
        },
      );

  test('unhide all lost versions if none came after the hide', false, async () => {
    await share(bob);
    await backUp();
    rewrite(bob, 'The code', 'Our code');
    await bob.print('share', '--changed');
    await mark('hide');
    await restore('audit log');
    await mark('unhide');
    await sync(bob);
    assert.match(await readServed(), /The code.*Our code/);
  });

  for (const editor of ['author', 'teammate'] as const)
    test(`withhold the ${editor}'s edit from an outage, if the backup lacks the hidden entry`, false, async () => {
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

      for (const other of [folder, ada, bob]) await sync(other);
      assert.ok(!(await readServed()).includes(LEAK));
      rewrite(folder, LEAK, 'in the vault');
      await folder.print('share', '--id', 'door', '--replace');
      await mark('unhide');
      assert.match(await readServed(), /in the vault/);
      assert.ok(!(await readServed()).includes(LEAK));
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

  type Notes = Partial<Record<'notes' | 'replies', { client: string; text: string }[]>>;
  async function listNotes(): Promise<string[]> {
    const { notes = [], replies = [] } = (await bob.json<{ entry: Notes }>('show', 'shop/door')).entry;
    return [...notes, ...replies].map(({ client, text }) => `${client.split('@')[0]}: ${text}`);
  }
  const reply = async (folder: Folder, text: string): Promise<string> =>
    String((await folder.json<{ sequence: number }>('reply', 'shop/door', text)).sequence);

  test('get back the later notes in their order once their entry is back, but no erased one', true, async () => {
    await share(ada);
    await reply(ada, 'First');
    await reader.print('flag', 'shop/door', 'wrong', 'It is open');
    await reply(reader, 'Second');
    const erased = await reply(reader, LEAK.toUpperCase());
    await reply(ada, 'Third');
    await hub.settle();
    await operate(hub.first, 'redact', erased);
    await restore('audit log');

    for (const folder of [reader, ada, reader, reader]) assert.doesNotMatch(await sync(folder), /send one again/);
    assert.deepEqual(await listNotes(), ['cy: It is open', 'ada: First', 'cy: Second', 'ada: Third']);
    assert.ok(!(await hub.readLog()).includes(LEAK.toUpperCase()));
    assert.deepEqual(filesWith(path.dirname(reader.cwd), LEAK.toUpperCase()), []);
  });

  for (const isInBackup of [true, false])
    test(
      `count no ${isInBackup ? 'restored' : 'resent'} agreement that an erased objection has replaced`,
      false,
      async () => {
        await ada.print(
          'add',
          'decision',
          'Use doors',
          '-m',
          'They close.',
          '--status',
          'Proposed',
          '--id',
          'door',
          '--share',
        );
        await bob.print('reply', 'shop/door', '--agree');
        await backUp();
        await reader.print('reply', 'shop/door', '--agree');
        if (isInBackup) await backUp();
        const { sequence } = await reader.json<{ sequence: number }>('reply', 'shop/door', '--object', 'They creak.');
        await hub.settle();
        await operate(hub.first, 'redact', `${sequence}`);
        await restore('audit log');

        await sync(reader);
        assert.match(await ada.print('show', 'shop/door'), /Agreed: bob\n/);
      },
    );

  test('tell each user once which of their notes are lost, if nothing knows what was erased', false, async () => {
    await share(ada);
    await reply(reader, 'It stays');
    const erased = await reply(reader, 'The otter');
    await backUp();
    await reader.print('retract', erased);
    await reply(reader, "The walrus' code");
    await restore('nothing');

    assert.match(await sync(reader), /lost 1 note of yours[^]*ctx reply shop\/door .The walrus/);
    for (const folder of [reader, bob]) assert.doesNotMatch(await sync(folder), /of yours/);
    assert.deepEqual(await listNotes(), ['cy: It stays']);
    assert.match(await reader.print('status'), /ctx reply shop\/door/);
    await reply(reader, "The walrus' code");
    assert.doesNotMatch(await reader.print('status'), /ctx reply shop\/door/);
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
