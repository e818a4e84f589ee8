/**
 * Follows "Add a field" in CONTRIBUTING.md. The table has no row for some kinds of field, such as a property, so this
 * adds them to a copy of the build, and checks that a row alone takes a field to every output.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { CTX, hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type Folder, joinTeam, startProject } from '../../../support/team';
import { requestPage, SIGN_IN_WAYS } from '../../../support/web-ui-client';

const types = { decision: { help: 'For a decision' }, task: { help: 'For a task' } };
const ROWS = {
  tracker: { input: 'text', role: 'property', types, adr: 'section' },
  squads: { input: 'text', role: 'property', types, adr: 'none', isList: true },
  hazard: { input: 'text', role: 'explanation', types: { decision: types.decision }, adr: 'section' },
};

/** Matches the start of the table's last row, also in a minified bundle. */
const LAST_ROW = /"copied from": ?\{/;

/** @returns the program */
function copyBuildWithRows(): string {
  const dist = path.join(tempDir(), 'dist');
  fs.cpSync(path.dirname(CTX), dist, { recursive: true, filter: (file) => !/\.map$|onnx/.test(path.basename(file)) });
  for (const name of ['commands.js', 'mcp.js', 'hub.js', 'page-index.js']) {
    const code = fs.readFileSync(path.join(dist, name), 'utf8');
    assert.match(code, LAST_ROW, name);
    fs.writeFileSync(path.join(dist, name), code.replace(LAST_ROW, `...${JSON.stringify(ROWS)}, $&`));
  }
  return path.join(dist, path.basename(CTX));
}

describe('a field that has only a row in the table (needs Git)', () => {
  const LABELS = ['Tracker: PAY-1', 'Squads: Web, Ops', 'Tracker: PAY-2', 'Tracker: PAY-3'];
  let program: string;
  let hub: HubProcess;
  let shop: Folder;
  let reader: Folder;
  let adrMessages: string;

  function assertLabels(text: string): void {
    for (const label of LABELS) assert.ok(text.includes(label), `${label} is missing from:\n${text}`);
  }

  before(async function () {
    if (!hasGit) this.skip();
    program = copyBuildWithRows();
    hub = await startHub({ program });
    const ada = await joinTeam(hub, 'ada', program);
    shop = await startProject(ada, 'shop', program);
    reader = await startProject(ada, 'billing', program);

    const squads = ['--squads', 'Web', '--squads', 'Ops'];
    await shop.print(
      'add',
      'decision',
      'Queue jobs',
      '--hazard',
      'Delays.',
      '--tracker',
      'PAY-1',
      ...squads,
      '--share',
    );
    await shop.print('add', 'task', 'Queue mail', '--tracker', 'PAY-2', '--share');
    const adr = ['-m', 'Speed.', '--hazard', 'Loss.', '--tracker', 'PAY-3', ...squads, '--adr-folder', 'docs/adr'];
    adrMessages = (await shop.run('add', 'decision', 'Queue events', ...adr, '--share')).stderr;
    await reader.print('sync');
  });
  after(async () => {
    if (hasGit) await hub.stop();
    removeTempDirs();
  });

  it('is a section of an ADR, or is reported', () => {
    const text = fs.readFileSync(path.join(shop.cwd, 'docs/adr/0001-queue-events.md'), 'utf8');
    assert.match(text, /\n## Tracker\n\nPAY-3\n/);
    assert.match(text, /\n## Hazard\n\nLoss\.\n/);
    assert.match(adrMessages, /Left out "squads"/);
  });

  it("is in another project's feed and digest", async () => {
    assertLabels(await reader.print('feed', '--since', '1d'));
    assertLabels(await reader.print('feed', '--since', '1d', '--markdown'));
  });

  it('is in JSON', async () => {
    for (const [folder, ...args] of [
      [shop, 'list'],
      [reader, 'list'],
      [reader, 'feed', '--since', '1d'],
    ] as const) {
      const { entries } = await folder.json<{ entries: { title: string; properties?: object }[] }>(...args);
      assert.deepEqual(Object.fromEntries(entries.map(({ title, properties }) => [title, properties])), {
        'Queue jobs': { tracker: 'PAY-1', squads: 'Web, Ops' },
        'Queue mail': { tracker: 'PAY-2' },
        'Queue events': { tracker: 'PAY-3' },
      });
    }
  });

  it("is in the web UI's timeline", async () => {
    const [cookie = ''] = await SIGN_IN_WAYS.admin(hub, 1);
    assertLabels((await requestPage(hub.address, '/v1/entries', { cookie })).text);
  });

  it('is read and written by an agent', async () => {
    const command = [process.execPath, program];
    const agent = await startAgent({ dir: reader.cwd, env: reader.env }, undefined, { command });
    try {
      assertLabels(await agent.call('search_team_knowledge', { query: 'queue' }));
      const entry = { type: 'task', title: 'Bill', tracker: 'PAY-4', squads: ['Web', 'Ops'] };
      const file = /^Written to (.*?):\d+ as /.exec(await agent.call('add_team_entry', entry))?.[1] ?? '';
      const text = fs.readFileSync(file, 'utf8');
      assert.match(text, /\*\*Tracker\*\*: PAY-4\s+\*\*Squads\*\*: Web, Ops\n/);
      fs.rmSync(file);
    } finally {
      await agent.close();
    }
  });
});
