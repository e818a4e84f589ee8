/** A hub that can't know who was removed after its backup lets nobody in until an operator has confirmed the list. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HubError, onHubError } from '../../core/base/errors';
import { sendHttpRequest } from '../../core/machine/local-hub/control-client';
import { splitTrust } from '../../core/model/protocol/token';
import { backupTarget, hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { isPostgresHere, PostgresServer } from '../support/postgres-server';
import { copyWithModes, hasGit, removeTempDirs, tempDir, userEnv } from '../support/processes';
import { succeeded } from '../support/projects';
import { RestorableHub } from '../support/restorable-hub';
import { probeToken, Scenario, type Token } from '../support/restore-scenario';
import { buildJobRequest } from '../support/sign-in/claims';
import { postJob } from '../support/sign-in/real-hub';
import { joinTeam, startProject } from '../support/team';
import { hasTerminal, startOnTerminal } from '../support/terminal';

const COMMAND = /ctx hub confirm-access/;

describe('access after the data directory is lost (needs Git)', () => {
  after(removeTempDirs);

  for (const [where, deployment] of [
    ['on a single hub', 'a single hub'],
    ['in a cluster', 'Raft'],
    ['on PostgreSQL', 'PostgreSQL'],
  ] as const) {
    it(`waits across restarts, and costs a client nothing, ${where}`, async function () {
      if (!hasGit || (deployment === 'PostgreSQL' && !isPostgresHere)) this.skip();
      const server = deployment === 'PostgreSQL' ? await PostgresServer.start() : undefined;
      const hub = await RestorableHub.start(deployment, server);
      try {
        const ada = await startProject(await joinTeam(hub.first, 'ada'), 'shop');
        const bob = await startProject(await joinTeam(hub.nodes.at(-1) ?? hub.first, 'bob'), 'web');
        for (const folder of [ada, bob]) folder.env['CTX_WAIT_SECONDS'] = '20';
        await bob.print('add', 'learning', 'Cached', '-m', 'From before.', '--share');
        await hub.settle();
        await ada.print('sync');
        const backup = await hub.backUp();
        // The copy of the audit log is too old.
        const auditFile = hub.copyAuditLog();
        await operate(hub.first, 'remove', 'bob');

        assert.match(await hub.restore(backup, { auditFile, leavesAccessUnconfirmed: true }), COMMAND);
        await hub.restart();
        assert.match((await hubCommand(hub.dataDir, 'status')).stdout, COMMAND);
        for (const folder of [ada, bob]) folder.env['CTX_WAIT_SECONDS'] = '1';
        assert.match((await bob.run('sync')).stderr, COMMAND);
        assert.equal((await ada.run('add', 'learning', 'Queued', '-m', 'From after.', '--share')).code, 75);
        assert.match(await ada.print('list'), /Cached/);

        await operate(hub.first, 'remove', 'bob');
        await operate(hub.nodes.at(-1) ?? hub.first, 'confirm-access');
        await hub.restart();
        for (const folder of [ada, bob]) folder.env['CTX_WAIT_SECONDS'] = '20';
        await ada.print('sync');
        assert.match(await hub.readLog(), /From after/);
        assert.match((await bob.run('sync')).stderr, /does not accept the token/);
      } finally {
        await hub.stop('kill9');
        await server?.stop();
      }
    });
  }
});

describe('which hubs wait for a confirmation', () => {
  let hub: HubProcess;
  let scenario: Scenario;
  let client: Token;
  let backup: string;
  let dataDir: string;

  const newDataDir = (): string => path.join(tempDir('ctx-restored'), 'data');
  const restore = async (...flags: readonly string[]) =>
    succeeded(await hubCommand(dataDir, 'restore', backup, '--yes', ...flags));

  const isWaiting = (token: Token): Promise<boolean> =>
    probeToken(hub, token).then(
      (permissions) => (permissions.length > 0 ? false : assert.fail('The token is rejected')),
      onHubError(({ message }) => message.includes(COMMAND.source) || assert.fail(message)),
    );

  /** Starts the hub, and returns whether it keeps the client waiting. */
  async function startsWaiting(): Promise<boolean> {
    hub = await startHub({ dataDir });
    const waits = await isWaiting(client);
    assert.equal((await hub.stop()).stderr.includes(COMMAND.source), waits);
    return waits;
  }

  function copyToNewDir(source: string): void {
    dataDir = newDataDir();
    fs.mkdirSync(dataDir, { mode: 0o700 });
    copyWithModes(source, dataDir);
  }

  beforeEach(async () => {
    hub = await startHub();
    ({ dataDir } = hub);
    scenario = new Scenario(hub);
    client = await scenario.register('shop', { client: 'ada@desk' });
    await scenario.join(await scenario.invite('bob'));
    await scenario.invite('cy');
    await scenario.inviteAgent('robot');
    await scenario.inviteRepository('shop');
    backup = backupTarget();
    await operate(hub, 'backup', backup);
    await hub.stop();
  });
  afterEach(() => hub.kill9());
  after(removeTempDirs);

  it('not one that is restored over its own directory, or whose directory is renamed', async () => {
    assert.doesNotMatch((await restore()).stdout, COMMAND);
    assert.equal(await startsWaiting(), false);
    const renamed = newDataDir();
    fs.renameSync(dataDir, renamed);
    dataDir = renamed;
    assert.equal(await startsWaiting(), false);
  });

  it('one that starts in a backup, for every kind of token', async () => {
    hub = await startHub({ dataDir: backup });
    // The first invitation was used before the backup.
    for (const token of scenario.tokens.filter(({ label }) => !label.endsWith('invitation bob')))
      assert.ok(await isWaiting(token), token.label);
    const { token, trust } = splitTrust(client.text);
    assert.match((await sendHttpRequest(hub.address, '/v1/hello', { token, trust, timeoutMs: 20_000 })).body, COMMAND);
    const isWait = (error: unknown): boolean => error instanceof HubError && error.message.includes(COMMAND.source);
    await assert.rejects(postJob(hub, buildJobRequest('any').request), isWait);

    const { access } = await operate<{ access: string[] }>(hub, 'confirm-access');
    assert.ok(access.includes('bob (writer): laptop') && access.includes('ada@desk (project shop)'), access.join());
    assert.equal(await isWaiting(client), false);
  });

  it('one that starts in a copy of the data directory, or is restored over one, until a confirmation', async () => {
    const original = dataDir;
    copyToNewDir(original);
    await restore();
    assert.equal(await startsWaiting(), true);

    copyToNewDir(original);
    assert.equal(await startsWaiting(), true);
    succeeded(await hubCommand(dataDir, 'confirm-access'));
    assert.equal(await startsWaiting(), false);
  });

  it('one that starts in a repaired backup', async () => {
    copyToNewDir(backup);
    succeeded(await hubCommand(dataDir, 'repair', '--rebuild-meta'));
    assert.equal(await startsWaiting(), true);
  });

  it('one whose own audit log has a damaged line, or is gone', async () => {
    const auditFile = path.join(dataDir, 'audit.jsonl');
    fs.appendFileSync(auditFile, '{"at":"9999","event":"remove","per\n');
    assert.match((await restore()).stdout, COMMAND);
    await restore('--confirm-access');
    assert.equal(await startsWaiting(), false);

    fs.rmSync(auditFile);
    assert.match((await restore()).stdout, COMMAND);
  });

  it('one that is waiting, after a second restore or if clients.json is edited by hand', async () => {
    dataDir = newDataDir();
    await restore();
    assert.equal(await startsWaiting(), true);
    await restore();
    const file = path.join(dataDir, 'clients.json');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('"writer"', '"reader"'));
    assert.equal(await startsWaiting(), true);
  });

  it("one whose operator says no at the restore's prompt (needs a terminal)", async function () {
    if (!hasTerminal) this.skip();
    for (const [answer, waits] of [
      ['n', true],
      ['y', false],
    ] as const) {
      dataDir = newDataDir();
      const home = path.dirname(dataDir);
      const args = ['hub', 'restore', backup, '--data-dir', dataDir];
      const restoring = startOnTerminal(args, { cwd: home, env: userEnv(home) });
      await restoring.says(/Restore it\?/);
      restoring.type('y\r');
      await restoring.says(/cy \(writer\): an unused invitation[^]*still have access\?/);
      restoring.type(`${answer}\r`);
      succeeded(await restoring.finished);
      assert.equal(await startsWaiting(), waits);
    }
  });
});
