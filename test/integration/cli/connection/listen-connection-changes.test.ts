/** A listener keeps running even if another command in the same project changes files that the listener uses. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { startHub, type HubProcess } from '../../../support/hub-process';
import { CODE_AFTER_SIGTERM, isWine, removeTempDirs, until, type Running } from '../../../support/processes';
import {
  connect,
  DECISION_FIELDS,
  mirroredIds,
  newProject,
  succeeded,
  type CliProject,
} from '../../../support/projects';

describe('listen, while the connection changes', () => {
  let hub: HubProcess;
  let alpha: CliProject;
  let beta: CliProject;
  let listener: Running;
  let shared = 0;

  const share = async (): Promise<void> => {
    succeeded(await alpha.ctx(['add', 'decision', `Decision ${++shared} of many`, ...DECISION_FIELDS, '--share']));
  };
  const arrives = async (): Promise<void> => {
    const before = mirroredIds(beta).length;
    await share();
    await until('the entry arrives', () => mirroredIds(beta).length > before, 20_000);
  };

  before(async () => {
    hub = await startHub();
    alpha = await newProject('alpha');
    await connect(alpha, hub);
  });
  beforeEach(async () => {
    beta = await newProject('beta');
    await connect(beta, hub);
    listener = beta.start(['connection', 'listen']);
    await listener.says(/up to date/);
    await arrives();
  });
  afterEach(async () => {
    listener.process.kill('SIGKILL');
    await listener.finished;
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('picks up changed subscriptions, and still exits on a signal', async () => {
    succeeded(await beta.ctx(['connection', 'unsubscribe', 'task']));
    await arrives();
    succeeded(await beta.ctx(['connection', 'subscribe', 'all']));
    await arrives();
    const other = succeeded(await beta.ctx(['connection', 'subscribe', '--from', 'gamma,delta', '--days', '30']));
    assert.match(other.stdout, /^Subscribed to decision, .* from gamma, delta, last 30 days$/m);
    await until('entries of other projects are gone', () => mirroredIds(beta).length === 0);
    succeeded(await beta.ctx(['connection', 'subscribe', '--from', 'all']));
    await until('they are back', () => mirroredIds(beta).length === shared);
    listener.process.kill('SIGTERM');
    assert.equal((await listener.finished).code, CODE_AFTER_SIGTERM);
  });

  it('continues with the new token when the project is registered again', async () => {
    for (let round = 0; round < 3; round++) {
      await connect(beta, hub);
      await arrives();
    }
    assert.equal(listener.process.exitCode, null);
  });

  it('exits with a message when the project is disconnected', async () => {
    succeeded(await beta.ctx(['connection', 'unregister']));
    const { code, stderr } = await listener.finished;
    assert.equal(code, 78);
    assert.match(stderr, /not connected/);
  });

  it('reports a file that has replaced its folder, and resumes once the file is removed (Wine cannot delete a watched folder)', async function () {
    if (isWine) this.skip();
    const hubDir = path.join(beta.dir, '.context', 'hub');
    // The listener may write to the folder, or create it again, in between.
    await until('a file has replaced the folder', () =>
      fs.promises
        .rm(hubDir, { recursive: true, force: true })
        .then(() => fs.promises.writeFile(hubDir, 'not a folder'))
        .then(
          () => true,
          () => false,
        ),
    );
    await listener.says(/hub: the path already exists/);
    fs.rmSync(hubDir);
    await share();
    await until('the mirror is whole again', () => mirroredIds(beta).length === shared, 30_000);
    assert.equal(listener.process.exitCode, null);
  });

  it('exits with a message when its token is revoked', async () => {
    const { stdout } = await beta.ctx(['connection', 'status', '--json']);
    const { client } = JSON.parse(stdout) as { client: string };
    const flags = ['--data-dir', hub.dataDir];
    const listed = succeeded(await beta.ctx(['hub', 'client', 'list', ...flags, '--json']));
    const { clients } = JSON.parse(listed.stdout) as {
      clients: { client_id: string; client: string; project: string }[];
    };
    const own = clients.find((record) => record.client === client && record.project === 'beta');
    succeeded(await beta.ctx(['hub', 'client', 'revoke', own?.client_id ?? '', ...flags]));
    const { code, stderr } = await listener.finished;
    assert.equal(code, 77);
    assert.match(stderr, /revoked or replaced/);
  });

  it('sync reports up to date when there are no subscriptions', async () => {
    succeeded(await beta.ctx(['connection', 'unsubscribe', 'all']));
    listener.process.kill('SIGKILL');
    await listener.finished;
    await share();
    const { stdout } = succeeded(await beta.ctx(['connection', 'sync']));
    assert.match(stdout, /^Up to date at #\d+: 0 received, 0 sent$/m);
    assert.equal(path.basename(beta.dir), 'beta');
  });
});
