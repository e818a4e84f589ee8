/** A hub that is too old gets no entries and no commands, apart from those that its upgrade needs. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { freePorts } from '../../../support/cluster-processes';
import { hubCommand } from '../../../support/hub-log';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { type Finished, removeTempDirs, tempDir } from '../../../support/processes';
import { type CliProject, connect, logOf, newProject, succeeded } from '../../../support/projects';
import { copyProgramAs } from '../../../support/relabeled-program';
import { story } from '../../../support/story';

const REFUSAL = /runs ctx 0\.12\.0, but \S+ or later is required\. Upgrade the hub/;

function assertRefused({ code, stderr }: Finished): void {
  assert.match(stderr, REFUSAL);
  assert.equal(code, 76);
}

story('a hub that is too old', () => {
  let hub: HubProcess;
  let shop: CliProject;
  const restart = (options: { readonly program?: string } = {}): Promise<HubProcess> =>
    startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)], ...options });

  before(async () => {
    const [port] = await freePorts(1);
    hub = await startHub({ args: ['--port', String(port)] });
    shop = await newProject('shop');
    await connect(shop, hub);
    await hub.stop();
    hub = await restart({ program: copyProgramAs('0.12.0', tempDir()) });
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('gets no entry, while the project still saves, queues and searches', async () => {
    const { code, stderr } = await shop.ctx(['add', 'learning', 'Ice melts', '-m', 'It is warm.', '--share']);
    assert.match(stderr, REFUSAL);
    assert.notEqual(code, 0);
    assertRefused(await shop.ctx(['sync']));
    assert.match(succeeded(await shop.ctx(['search', 'ice'])).stdout, /Ice melts/);
    assert.deepEqual(logOf(hub), []);
  });

  it('is the only reason given for a reply or a flag, whether or not the entry is known', async () => {
    const { entries } = JSON.parse((await shop.ctx(['list', '--local', '--json'])).stdout) as {
      entries: { id: string }[];
    };
    for (const id of [entries[0]?.id ?? '', '99']) {
      for (const args of [
        ['reply', id, 'Hi'],
        ['flag', id, 'wrong', 'Old'],
      ]) {
        const result = await shop.ctx(args);
        assertRefused(result);
        assert.equal(result.stderr.match(/^ctx:/gm)?.length, 1, result.stderr);
      }
    }
  });

  it("doesn't stop an agent's search", async () => {
    const agent = await startAgent(shop);
    const { text } = await agent.attempt('search_team_knowledge', { query: 'ice' }).finally(() => agent.close());
    assert.match(text, /Ice melts/);
  });

  it("gets no operator's command, on its machine or over the network", async () => {
    const remote = ['--addr', hub.address, '--token-file', hub.adminTokenFile];
    const readAudit = (): string => fs.readFileSync(path.join(hub.dataDir, 'audit.jsonl'), 'utf8');
    assertRefused(await hubCommand(hub.dataDir, 'invite', 'bob'));
    assertRefused(await hubCommand(hub.dataDir, 'token', 'rotate'));
    assertRefused(await shop.ctx(['hub', 'invite', 'bob', ...remote]));
    assert.doesNotMatch(readAudit(), /bob|rotate/);
  });

  it('still reports its status, makes a backup and stops', async () => {
    assert.match(succeeded(await hubCommand(hub.dataDir, 'status', '--exit-code')).stdout, /Version: +0\.12\.0/);
    assert.match(succeeded(await shop.ctx(['hub', 'status', '--exit-code'])).stdout, /Version: +0\.12\.0/);
    succeeded(await hubCommand(hub.dataDir, 'backup', path.join(tempDir(), 'backup')));
    succeeded(await hubCommand(hub.dataDir, 'stop'));
  });

  it('gets the queued entry once after its upgrade', async () => {
    hub = await restart();
    for (let count = 0; count < 2; count++) succeeded(await shop.ctx(['sync']));
    assert.deepEqual(
      logOf(hub).map(({ content }) => content.split('\n')[0]),
      ['Ice melts'],
    );
  });
});
