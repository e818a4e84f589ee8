/**
 * Follows "Add a field" in CONTRIBUTING.md. The table has no row for some kinds of field, such as a list of texts, so this
 * adds them to a copy of the build, and checks that a row alone takes a field from each input to its readers.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startAgent } from '../../../support/agent-client';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { CTX, hasGit, removeTempDirs, tempDir } from '../../../support/processes';
import { type Folder, joinTeam, startProject } from '../../../support/team';

const types = { decision: { help: 'For a decision' }, task: { help: 'For a task' } };
const ROWS = {
  tracker: { input: 'text', role: 'metadata', types, adr: 'section' },
  squads: { input: 'text', role: 'metadata', types, adr: 'none', isList: true },
  hazard: { input: 'text', role: 'explanation', types: { decision: types.decision }, adr: 'section' },
};

/** Matches the start of the table's last row, also in a minified bundle. */
const LAST_ROW = /"copied from": ?\{/;

/** @returns the program */
function copyBuildWithRows(): string {
  const dist = path.join(tempDir(), 'dist');
  fs.cpSync(path.dirname(CTX), dist, { recursive: true, filter: (file) => !/\.map$|onnx/.test(path.basename(file)) });
  for (const name of ['commands.js', 'mcp.js', 'hub.js']) {
    const code = fs.readFileSync(path.join(dist, name), 'utf8');
    assert.match(code, LAST_ROW, name);
    fs.writeFileSync(path.join(dist, name), code.replace(LAST_ROW, `...${JSON.stringify(ROWS)}, $&`));
  }
  return path.join(dist, path.basename(CTX));
}

describe('a field that has only a row in the table (needs Git)', () => {
  let program: string;
  let hub: HubProcess;
  let shop: Folder;
  let reader: Folder;
  let adrMessages: string;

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

  it('is in the text that another project gets', async () => {
    assert.match(await reader.print('show', '1'), /Tracker\W+PAY-1\s+\W*Squads\W+Web, Ops/);
  });

  it('is written by an agent', async () => {
    const command = [process.execPath, program];
    const agent = await startAgent({ dir: reader.cwd, env: reader.env }, undefined, { command });
    try {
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
