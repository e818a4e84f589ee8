/** After a retraction, `ctx retract` either erases or lists every copy that ctx made of the retracted text. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { removeTempDirs, tempDir, until } from '../support/processes';
import { type CliProject, connect, DECISION_FIELDS, newProject, projectAt, succeeded } from '../support/projects';
import { filesContaining } from '../support/scan-files';

describe('copies of retracted text', () => {
  let hub: HubProcess;

  before(async () => {
    hub = await startHub();
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  async function connected(name: string, home: string, ...flags: string[]): Promise<CliProject> {
    const project = projectAt((await newProject(name)).dir, home);
    await connect(project, hub, flags);
    return project;
  }
  const run = async (project: CliProject, ...args: string[]): Promise<string> =>
    succeeded(await project.ctx(args)).stdout;
  const share = (project: CliProject, id: string, word: string, ...flags: string[]): Promise<string> =>
    run(
      project,
      'add',
      'decision',
      `Use ${word}`,
      ...DECISION_FIELDS,
      '--decision',
      word,
      '--id',
      id,
      '--share',
      ...flags,
    );

  it('are erased after sync, subscribe, replace and search', async () => {
    // Stemming leaves this word unchanged, so the scan also finds it in the full-text index.
    const marker = 'zq7marker9';
    const adaHome = tempDir('ctx-ada');
    const bobHome = tempDir('ctx-bob');
    const shop = await connected('shop', adaHome);
    await share(shop, 'leak', marker);
    await share(shop, 'kept', 'walnut');
    await run(shop, 'sync');
    const adaDocs = await connected('docs', adaHome);
    await run(adaDocs, 'sync');

    const web = await connected('web', bobHome);
    await run(web, 'sync');
    await run(web, 'connection', 'subscribe', '--days', '30');
    await run(web, 'sync');
    await run(web, 'connection', 'subscribe', '--days', '60');
    await run(web, 'sync');
    await run(web, 'connection', 'subscribe', '--from', 'shop');
    await run(web, 'sync');
    await share(web, 'successor', 'hazel', '--replaces', 'shop/leak');

    const idle = await connected('idle', bobHome, '--days', '7');
    const deleted = await connected('deleted', bobHome, '--days', '8');
    const disconnected = await connected('disconnected', bobHome, '--days', '9');
    for (const project of [idle, deleted, disconnected]) await run(project, 'sync');
    fs.rmSync(deleted.dir, { recursive: true });
    await run(disconnected, 'connection', 'unregister');

    const invited = succeeded(await hubCommand(hub.dataDir, 'invite', 'bob', '--address', hub.address, '--json'));
    const outside = projectAt(tempDir('ctx-outside'), bobHome);
    await run(outside, 'join', (JSON.parse(invited.stdout) as { line: string }).line);
    assert.match(await run(outside, 'search', marker), /Use zq7/);
    for (const dir of [path.join(bobHome, '.ctx', 'anywhere'), adaHome, adaDocs.dir, web.dir, idle.dir])
      assert.notDeepEqual(filesContaining(marker, dir), [], `${dir} has a copy`);

    await run(shop, 'retract', 'leak');
    assert.deepEqual(filesContaining(marker, adaHome, shop.dir, adaDocs.dir), [shop.file('DECISIONS.md')]);
    await run(web, 'sync');
    const dirs = [bobHome, web.dir, idle.dir, disconnected.dir, outside.dir, hub.dataDir];
    assert.deepEqual(filesContaining(marker, ...dirs), []);
    for (const project of [adaDocs, web, idle]) assert.match(project.read('hub/decisions.md'), /walnut/);
    assert.match(await run(idle, 'search', 'walnut'), /Use walnut/);
  });

  it('are erased from the ledgers of other clones, also of deleted ones', async () => {
    const home = tempDir('ctx-user');
    const main = await connected('api', home, '--client', 'ada@laptop');
    const clone = await connected('api', home, '--client', 'ada@laptop.clone');
    const deleted = await connected('api', home, '--client', 'ada@laptop.deleted');
    await share(clone, 'from-clone', 'zq7clone9');
    await share(deleted, 'from-deleted', 'zq7clone9');
    fs.rmSync(deleted.dir, { recursive: true });
    for (const id of ['from-clone', 'from-deleted']) succeeded(await hubCommand(hub.dataDir, 'redact', `api/${id}`));
    await run(main, 'sync');
    assert.deepEqual(filesContaining('zq7clone9', home, main.dir, clone.dir), [clone.file('DECISIONS.md')]);
  });

  it('are listed if ctx must not change them', async () => {
    const project = await connected('audited', tempDir('ctx-user'));
    const journal = path.join(tempDir('ctx-journal'), 'journal.jsonl');
    await share(project, 'logged', 'zq7logged9');
    const listener = project.start(['connection', 'listen', '--journal', journal]);
    await until('the journal has it', () => filesContaining('zq7logged9', path.dirname(journal)).length > 0, 60_000);
    listener.process.kill('SIGTERM');
    await listener.finished;
    const foreignLedger = path.join(project.dir, '.context', 'hub', '0123456789abcdef', 'shared.jsonl');
    fs.cpSync(project.file('hub/shared.jsonl'), foreignLedger);
    const { files } = JSON.parse(await run(project, 'retract', 'logged', '--json')) as { files: string[] };
    const found = files.map((file) => fs.realpathSync(file));
    assert.deepEqual(found.sort(), [journal, foreignLedger].map((file) => fs.realpathSync(file)).sort());
  });
});
