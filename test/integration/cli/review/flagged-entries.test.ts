/**
 * When an agent flags an entry with `flag_team_entry`, every project that reads the entry sees the flag, and the entry
 * ranks lower.
 */

import assert from 'node:assert/strict';
import { startAgent } from '../../../support/agent-client';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../../../support/projects';

const QUERY = 'store timestamps';
const SAID = /\S+ marked this outdated: There is a \\u\{202e\}new API$/m;

describe('a flagged entry', () => {
  let hub: HubProcess;
  let reader: CliProject;
  const found = async (): Promise<readonly { readonly id: string; readonly flag?: { readonly kind: string } }[]> => {
    const { stdout } = succeeded(await reader.ctx(['search', QUERY, '--json']));
    return (JSON.parse(stdout) as { entries: [] }).entries;
  };

  before(async () => {
    hub = await startHub();
    const shop = await newProject('shop');
    const billing = await newProject('billing');
    reader = await newProject('web');
    for (const project of [shop, billing, reader]) await connect(project, hub);
    for (const title of ['Store timestamps in UTC', 'Store timestamps as text of ISO 8601']) {
      succeeded(await shop.ctx(['add', 'decision', title, ...DECISION_FIELDS, '--share']));
    }
    for (const project of [billing, reader]) succeeded(await project.ctx(['connection', 'sync']));
    const [best] = await found();
    assert.ok(best !== undefined);
    const agent = await startAgent(billing);
    const flag = { id: best.id, flag: 'outdated', reason: 'There is a \u202enew API' };
    assert.match(await agent.call('flag_team_entry', flag), /^Marked as outdated for all readers/);
    await agent.close();
    succeeded(await reader.ctx(['connection', 'sync']));
    const [, last] = await found();
    assert.deepEqual([last?.id, last?.flag?.kind], [best.id, 'outdated'], 'it comes after the other one now');
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  for (const [place, ...args] of [
    ['the packet of an agent', 'agent', '--include-hub'],
    ['the packet for a task', 'agent', '--include-hub', '--for', QUERY],
    ['show', 'show', '1'],
  ] as const) {
    it(`shows the flag in ${place}`, async () => {
      const { stdout } = succeeded(await reader.ctx(args));
      assert.match(stdout, SAID);
      assert.match(stdout, /^## Decision \d · `shop` · .* · outdated$/m);
    });
  }

  it('shows the flag in the Markdown export, even after the export is checked again', async () => {
    for (let i = 0; i < 2; i++) {
      const text = reader.read('hub/decisions.md');
      assert.match(text, SAID);
      assert.equal(text.match(/^## Decision .* · outdated$/gm)?.length, 1);
      succeeded(await reader.ctx(['connection', 'sync']));
    }
  });

  it('shows the flag to agents that search for it or read it', async () => {
    const agent = await startAgent(reader);
    assert.match(await agent.call('search_team_knowledge', { query: QUERY }), /marked this outdated/);
    assert.match(await agent.call('get_team_entries', { ids: ['1', '2'] }), SAID);
    await agent.close();
  });

  it('shows the flag to an agent that has already read it', async () => {
    const agent = await startAgent(reader);
    assert.doesNotMatch(await agent.call('get_team_entries', { ids: ['1', '2'] }), /marked this wrong/);
    succeeded(await reader.ctx(['flag', '2', 'wrong', 'It never was']));
    succeeded(await reader.ctx(['connection', 'sync']));
    assert.match(await agent.call('get_team_entries', { ids: ['1', '2'] }), /marked this wrong/);
    await agent.close();
  });
});
