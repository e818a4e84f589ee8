/**
 * FM-63: when entries are missing after a restore, `ctx connection status` compares the client's position and history
 * with the hub's, and explains how to recover.
 */

import assert from 'node:assert/strict';
import path from 'node:path';
import { hubCommand, logEntries, startInCopy } from '../../support/hub-log';
import { startHub, type HubProcess } from '../../support/hub-process';
import { removeTempDirs, tempDir } from '../../support/processes';
import { connect, mirroredIds, newProject, succeeded, type CliProject } from '../../support/projects';

describe('FM-63: entries missing after a restore', () => {
  let hub: HubProcess;
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('status reports diverged histories, and one sync per client repairs them', async () => {
    hub = await startHub();
    const ada = await newProject('alpha');
    const bob = await newProject('beta');
    for (const project of [ada, bob]) await connect(project, hub);
    const share = async (project: CliProject, id: string): Promise<void> => {
      succeeded(await project.ctx(['add', 'convention', `Title of ${id}`, '--id', id, '--share']));
    };
    await share(ada, 'a-1');
    await share(bob, 'b-1');
    const backup = path.join(tempDir('ctx-backup'), 'copy');
    assert.equal((await hubCommand(hub.dataDir, 'backup', backup)).code, 0);
    await share(ada, 'a-2');
    await share(ada, 'a-3');
    succeeded(await bob.ctx(['connection', 'sync']));
    await hub.kill9();
    hub = await startInCopy({ dataDir: backup, args: ['--port', String(hub.port)] });

    const { stdout } = succeeded(await bob.ctx(['connection', 'status']));
    assert.match(stdout, /^Hub at: +#2 \(\S+\)$/m);
    assert.match(stdout, /^Local at: #4 \(\S+\)$/m);
    assert.match(stdout, /^History: +the hub was restored .*ctx sync/m);
    const json = JSON.parse(succeeded(await bob.ctx(['connection', 'status', '--json'])).stdout) as {
      cursor: { sequence: number };
      hub: { head: { sequence: number }; history: string };
    };
    assert.deepEqual([json.cursor.sequence, json.hub.head.sequence, json.hub.history], [4, 2, 'another']);
    for (const project of [ada, bob]) succeeded(await project.ctx(['connection', 'sync']));
    assert.deepEqual(
      logEntries(hub.dataDir).map(({ id }) => id),
      ['a-1', 'b-1', 'a-2', 'a-3'],
    );
    assert.deepEqual(mirroredIds(bob, 'hub/conventions.jsonl'), ['a-1', 'a-2', 'a-3']);
    assert.doesNotMatch(succeeded(await bob.ctx(['connection', 'status'])).stdout, /^History:/m);
  });
});
