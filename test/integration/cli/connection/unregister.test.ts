/** `ctx connection unregister`, as a script would use it. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { logEntries } from '../../../support/hub-log';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { removeTempDirs } from '../../../support/processes';
import { connect, DECISION_FIELDS, newProject, succeeded } from '../../../support/projects';

describe('ctx connection unregister', () => {
  let hub: HubProcess;
  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('unregister removes the connection, keeps shared and pending entries, and explains how to revoke the token', async () => {
    const project = await newProject('leaving');
    await connect(project, hub);
    succeeded(await project.ctx(['add', 'decision', 'Shared', ...DECISION_FIELDS, '--share']));
    const { stdout, stderr } = succeeded(await project.ctx(['connection', 'unregister', '--json']));
    const answer = JSON.parse(stdout) as { kind: string; removed: boolean; client_id: string };
    assert.deepEqual([answer.kind, answer.removed], ['unregistered', true]);
    assert.ok(stderr.includes(`ctx hub client revoke ${answer.client_id}`));
    assert.ok(!fs.existsSync(project.file('hub/connection.jsonl')));
    assert.match(project.read('hub/shared.jsonl'), /Shared/);
    assert.equal((await project.ctx(['add', 'decision', 'Afterwards', ...DECISION_FIELDS, '--share'])).code, 75);
    assert.equal((await project.ctx(['connection', 'status'])).code, 78);
    assert.match(succeeded(await project.ctx(['connection', 'unregister'])).stdout, /was not connected/);
    await connect(project, hub);
    succeeded(await project.ctx(['connection', 'publish']));
    const own = logEntries(hub.dataDir).filter(({ origin }) => origin === 'leaving');
    assert.deepEqual(
      own.map(({ content }) => content.split('\n')[0]),
      ['Shared', 'Afterwards'],
    );
  });
});
