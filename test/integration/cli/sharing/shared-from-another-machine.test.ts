/** Tests changing an entry whose newest version was shared by a teammate or a CI job. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { startAgent } from '../../../support/agent-client';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded, type CliProject } from '../../../support/projects';

interface Listed {
  readonly id: string;
  readonly title: string;
  readonly content: string;
  readonly standing: string;
}

describe('an entry shared from another machine in the same project', () => {
  let hub: HubProcess;
  let ada: CliProject;
  let bob: CliProject;
  let web: CliProject;

  const find = async (project: CliProject, title: string, where: string): Promise<Listed> => {
    const { entries } = JSON.parse(succeeded(await project.ctx(['list', where, '--json'])).stdout) as {
      entries: readonly Listed[];
    };
    const found = entries.find((entry) => entry.title === title);
    assert.ok(found, title);
    return found;
  };
  const idOf = async (title: string): Promise<string> => (await find(ada, title, '--local')).id;
  const read = async (title: string): Promise<Listed> => {
    succeeded(await web.ctx(['connection', 'sync']));
    return find(web, title, '--hub');
  };
  const pull = async (from: CliProject, to: CliProject): Promise<void> => {
    for (const name of ['DECISIONS.md', 'CONVENTIONS.md']) fs.copyFileSync(from.file(name), to.file(name));
    succeeded(await to.ctx(['connection', 'sync']));
  };
  const writeRules = (project: CliProject, text: string): void =>
    fs.writeFileSync(project.file('CONVENTIONS.md'), `# Conventions\n\n## Code\n\n${text}`);

  before(async () => {
    hub = await startHub();
    ada = await newProject('shop');
    bob = await newProject('shop');
    web = await newProject('web');
    for (const project of [ada, bob, web]) await connect(project, hub);
  });
  after(async () => {
    await (hub as HubProcess | undefined)?.stop();
    removeTempDirs();
  });

  it('is confirmed and retired for readers too, if the local text is the newest version', async () => {
    succeeded(await ada.ctx(['add', 'decision', 'Logs are JSON', ...DECISION_FIELDS, '--share']));
    writeRules(ada, '- Names are English\n- Dates are UTC\n');
    const logs = await idOf('Logs are JSON');
    const names = await idOf('Names are English');
    const dates = await idOf('Dates are UTC');
    await pull(ada, bob);
    succeeded(await bob.ctx(['review', '--answers', '-'], `${logs}\tHow do we log?\n`));
    succeeded(await bob.ctx(['connection', 'publish', '--id', names]));
    await pull(bob, ada);
    const { stdout } = succeeded(await ada.ctx(['review', 'confirm', logs, names]));
    assert.equal(stdout.match(/The change was shared\.$/gm)?.length, 2, stdout);
    for (const title of ['Logs are JSON', 'Names are English']) {
      assert.match((await read(title)).content, /^\*\*Confirmed\*\*: 20/m);
    }

    // A CI job warns readers that the entry may be stale. The job's files are deleted afterward.
    succeeded(await bob.ctx(['connection', 'publish', '--id', dates]));
    writeRules(bob, '- Dates are UTC\n\n  **Not confirmed**: The code it names is gone.\n');
    succeeded(await bob.ctx(['connection', 'publish', '--id', dates]));
    succeeded(await ada.ctx(['connection', 'sync']));
    succeeded(await ada.ctx(['review', 'retire', dates, 'Nobody needs them']));
    assert.equal((await read('Dates are UTC')).standing, 'past');
  });

  it('keeps a version that this machine has not seen, while the other requested changes are applied', async () => {
    writeRules(ada, '- Units stand last\n- Tabs are two spaces\n');
    writeRules(bob, '- Units stand last\n\n  Except for percentages.\n- Tabs are two spaces\n');
    const units = await idOf('Units stand last');
    const tabs = await idOf('Tabs are two spaces');
    for (const id of [units, tabs]) succeeded(await bob.ctx(['connection', 'publish', '--id', id]));
    succeeded(await ada.ctx(['connection', 'sync']));
    const mixed = await ada.ctx(['review', 'confirm', units, tabs]);
    assert.equal(mixed.code, 65);
    assert.match(mixed.stderr, /Another machine has shared entry .* with different text/);
    assert.match(mixed.stdout, /^Confirmed: Units .*\nConfirmed: Tabs .* The change was shared\.$/m);
    assert.match((await read('Tabs are two spaces')).content, /\*\*Confirmed\*\*/);

    const newer = ['add', 'convention', 'Units have types', '--section', 'Code', '--replaces', units, '--share'];
    const added = await ada.ctx(newer);
    assert.equal(added.code, 65);
    assert.match(added.stderr, /Another machine/);
    assert.equal((await read('Units have types')).standing, 'holds');
    assert.match((await read('Units stand last')).content, /Except for percentages/);

    const agent = await startAgent(ada);
    const told = await agent.call('update_team_entry', { id: units, questions: ['Where does the unit go?'] });
    assert.match(told, /^Updated: .* Not shared: Another machine/);
    const replacing = { type: 'convention', title: 'Units are types', replaces: [units], share: true };
    assert.match(await agent.call('add_team_entry', replacing), /Another machine[^]* Shared with the team\.$/);
    await agent.close();
  });
});
