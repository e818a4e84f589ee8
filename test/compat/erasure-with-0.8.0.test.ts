/** Erasure works before, during and after an upgrade, and a rollback loses only the check for erased lines. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { getAt } from '../../core/base/get-at';
import { whoLeads } from '../support/cluster-clients';
import { freePorts, secretFileIn, startNode } from '../support/cluster-processes';
import { hubCommand, logFile } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { operate } from '../support/people';
import { isPostgresHere, PostgresServer } from '../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { joinTeam, startProject } from '../support/team';
import { formatAdr, newUpstream } from '../support/upstream';

const PAUSE = 'docs/adr/0001-pause.md';
const describeLoss = (customer: string): string => `We pause, because ${customer} is leaving.`;
const readLog = ({ dataDir }: HubProcess): string => fs.readFileSync(logFile(dataDir), 'utf8');

describe('erasure and released hubs', function () {
  this.timeout(400_000);
  let hubs: HubProcess[] = [];
  let server: PostgresServer | undefined;

  afterEach(async () => {
    await Promise.all(hubs.map((hub) => hub.kill9()));
    await server?.stop();
    server = undefined;
    removeTempDirs();
  });

  for (const release of ['ca7918b', 'cfabd05'] as const) {
    it(`holds back the exact text that ${release} redacted`, async () => {
      const frontMatter = '---\n# Ask sales first.\ntags: [rollout]\n---\n\n';
      const original = frontMatter + formatAdr('Pause', describeLoss('Vandelay'));
      const shop = newUpstream('shop', { [PAUSE]: original });
      const old = await startHub({ program: unpackReleasedProgram(release) });
      hubs = [old];
      await operate(old, 'mirror', shop.dir, '--yes');
      await operate(old, 'redact', '1');
      shop.merge({ [PAUSE]: formatAdr('Pause', describeLoss('a customer')) });
      await operate(old, 'mirror', '--now');
      await operate(old, 'mirror', '--allow', PAUSE);
      await old.stop();
      const hub = await startHub({ dataDir: old.dataDir });
      hubs = [hub];
      await operate(hub, 'mirror', '--now');
      shop.merge({ [PAUSE]: original });
      await operate(hub, 'mirror', '--now');
      assert.doesNotMatch(readLog(hub), /Vandelay/);
      await operate(hub, 'mirror', '--allow', PAUSE);
      assert.match(readLog(hub), /Vandelay/);
    });
  }

  /** Upgrades the last node, and rolls it back. The others run this version throughout. */
  async function upgradeAndRollBack(
    ports: readonly number[],
    start: (port: number, program?: string) => Promise<HubProcess>,
    settle: () => Promise<unknown>,
  ): Promise<void> {
    const released = unpackReleasedProgram('cfabd05');
    hubs = await Promise.all(ports.map((port) => start(port, port === ports.at(-1) ? released : undefined)));
    await settle();
    const restartLast = async (program?: string): Promise<HubProcess> => {
      await hubs.pop()?.stop();
      hubs.push(await start(ports.at(-1) ?? 0, program));
      await settle();
      return getAt(hubs, hubs.length - 1);
    };
    const ada = await startProject(await joinTeam(getAt(hubs, 0), 'ada'), 'shop');
    const share = (id: string) =>
      ada.print('add', 'learning', '--share', `Loss ${id}`, '-m', describeLoss(id), '--id', id);
    const redact = async (hub: HubProcess, id: string): Promise<string> => {
      await share(id);
      return succeeded(await hubCommand(hub.dataDir, 'redact', `shop/${id}`)).stderr;
    };
    await share('vandelay');
    assert.match(await ada.print('retract', 'vandelay'), /Retracted/);
    assert.match(await redact(getAt(hubs, 0), 'pendant'), /couldn't remember.*older ctx/);
    await redact(getAt(hubs, hubs.length - 1), 'kruger');

    await restartLast();
    assert.equal(await redact(getAt(hubs, 0), 'kramerica'), '');
    const upgraded = await restartLast();
    const shop = newUpstream('shop', { [PAUSE]: formatAdr('Pause', describeLoss('kramerica')) });
    const preview = await hubCommand(upgraded.dataDir, 'mirror', shop.dir, '--project', 'shop', '--dry-run');
    assert.match(preview.stdout, /Line 15 was retracted/);

    await redact(await restartLast(released), 'peterman');
    await operate(getAt(hubs, hubs.length - 1), 'client', 'list');
    await settle();
  }

  it('works during a rolling upgrade of a cluster, whose logs stay identical', async () => {
    const folder = tempDir('ctx-mixed');
    const secretFile = secretFileIn(folder);
    const ports = await freePorts(3);
    const peers = ports.map((port) => `127.0.0.1:${port}`);
    const start = (port: number, program?: string): Promise<HubProcess> => {
      fs.mkdirSync(path.join(folder, String(port)), { recursive: true });
      return startNode({ dataDir: path.join(folder, String(port), 'data'), port, secretFile, program, peers });
    };
    await upgradeAndRollBack(ports, start, async () => {
      await whoLeads(hubs.map((hub) => ({ ...hub, hub })));
      for (const { dataDir } of hubs)
        await until('the node is healthy', async () => (await hubCommand(dataDir, 'status', '--exit-code')).code === 0);
      await until('the logs are identical', () => new Set(hubs.map(readLog)).size === 1);
    });
    assert.doesNotMatch(readLog(getAt(hubs, 0)), /is leaving/);
  });

  it('works during a rolling upgrade on PostgreSQL (not run where there is none)', async function () {
    if (!isPostgresHere) this.skip();
    server = await PostgresServer.start();
    const secrets = tempDir('ctx-url');
    const urlFile = path.join(secrets, 'database.url');
    fs.writeFileSync(urlFile, server.url('erasure'), { mode: 0o600 });
    const database = ['--engine-url-file', urlFile, '--secrets', secrets];
    const start = (port: number, program?: string): Promise<HubProcess> =>
      startHub({ args: ['--port', String(port), '--engine', 'postgres', ...database], ...(program && { program }) });
    await upgradeAndRollBack(await freePorts(2), start, () => Promise.resolve());
    const dataDir = path.join(tempDir('ctx-backup'), 'backup');
    await operate(getAt(hubs, 0), 'backup', dataDir, ...database);
    assert.doesNotMatch(fs.readFileSync(logFile(dataDir), 'utf8'), /is leaving/);
    assert.match(fs.readFileSync(path.join(dataDir, 'clients.json'), 'utf8'), /erased_lines/);
  });
});
