/** Wherever the hub lists who can connect, it also shows the operator each agent's read limits. */

import assert from 'node:assert/strict';
import type { AgentInfo, PersonInfo } from '../../../core/model/protocol/responses';
import { hubCommand } from '../../support/hub-log';
import { type HubProcess, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { succeeded } from '../../support/projects';

describe("an agent's read limits", () => {
  const access = { types: ['decision'], origins: ['shop'] };
  const ROW = /^helper .*types: decision; origins: shop/m;
  let hub: HubProcess;

  const operator = async (...args: readonly string[]): Promise<string> =>
    succeeded(await hubCommand(hub.dataDir, ...args)).stdout;

  async function listedAgents(): Promise<readonly Pick<AgentInfo, 'client' | 'access'>[]> {
    const { agents } = JSON.parse(await operator('client', 'list', '--json')) as { agents: readonly AgentInfo[] };
    return agents.map((agent) => ({ client: agent.client, access: agent.access }));
  }

  before(async () => {
    hub = await startHub();
    await operator('invite', 'helper', '--agent');
    await operator('client', 'grant', 'helper', '--types', 'decision', '--origins', 'shop');
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('appear in hub people', async () => {
    assert.match(await operator('people'), ROW);
    const { people } = JSON.parse(await operator('people', '--json')) as { people: readonly PersonInfo[] };
    assert.deepEqual(people[0]?.access, access);
  });

  it('appear in hub client list, until they are lifted or the agent is removed', async () => {
    assert.match(await operator('client', 'list'), ROW);
    assert.deepEqual(await listedAgents(), [{ client: 'helper@agent', access }]);
    await operator('client', 'grant', 'helper', '--all');
    assert.deepEqual(await listedAgents(), [{ client: 'helper@agent', access: undefined }]);
    await operator('remove', 'helper');
    assert.deepEqual(await listedAgents(), []);
  });
});
