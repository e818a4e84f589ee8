/**
 * T16: an entry is retracted while a newer version of it is queued. The newer version also contains the secret, and
 * must not be sent.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { filesWith } from '../support/files-with';
import { hubCommand } from '../support/hub-log';
import { startHub, type HubProcess } from '../support/hub-process';
import { removeTempDirs } from '../support/processes';
import {
  connect,
  DECISION_FIELDS,
  logOf,
  newProject,
  projectAt,
  succeeded,
  type CliProject,
} from '../support/projects';

describe('T16: a queued newer version', () => {
  let hub: HubProcess;
  let shop: CliProject;
  const restart = async (): Promise<void> => {
    hub = await startHub({ dataDir: hub.dataDir, args: ['--port', String(hub.port)] });
  };
  const edit = (from: string, to: string): void =>
    fs.writeFileSync(shop.file('DECISIONS.md'), shop.read('DECISIONS.md').replace(from, to));
  const versions = (): number =>
    logOf(hub).filter(({ origin, content }) => origin === 'shop' && content !== 'redacted').length;

  before(async () => {
    hub = await startHub();
  });
  beforeEach(async () => {
    shop = await newProject('shop');
    await connect(shop, hub);
  });
  after(async () => {
    await hub.stop();
    removeTempDirs();
  });

  /** Shares an entry, then a newer version that cannot be sent. */
  async function leak(id: string): Promise<void> {
    succeeded(
      await shop.ctx([
        'add',
        'decision',
        `The gate opens to ${id}`,
        ...DECISION_FIELDS,
        '--decision',
        `Build ${id}`,
        '--id',
        id,
        '--share',
      ]),
    );
    await hub.stop();
    edit('Two services', 'Three services');
    assert.match((await shop.ctx(['connection', 'publish', '--id', id])).stderr, /in the outbox/);
  }

  it('is not sent after "ctx retract"', async () => {
    await leak('first');
    await restart();
    const before = versions();
    succeeded(await shop.ctx(['retract', 'first']));
    succeeded(await shop.ctx(['connection', 'publish']));
    assert.equal(versions(), before);
    // Once the secret is removed, the entry can be shared again.
    edit('The gate opens to first', 'The gate has a new lock');
    succeeded(await shop.ctx(['connection', 'publish', '--id', 'first']));
    assert.equal(versions(), before + 1);
  });

  it('is not sent after an offline "ctx retract", which lists the remaining steps', async () => {
    await leak('alone');
    const { code, stderr } = await shop.ctx(['retract', 'alone']);
    assert.equal(code, 69);
    assert.match(stderr, /will not be sent, but older versions may still be on the hub: .* Try again/);
    assert.doesNotMatch(shop.read('hub/outbox.jsonl'), /opens to alone/);
    await restart();
    succeeded(await shop.ctx(['retract', 'alone']));
    assert.ok(!logOf(hub).some(({ content }) => content.includes('opens to alone')));
  });

  it('is not sent after a "ctx retract" that the hub rejects, which does not suggest retrying', async () => {
    await leak('revoked');
    await restart();
    const { clients } = JSON.parse((await hubCommand(hub.dataDir, 'client', 'list', '--json')).stdout) as {
      clients: readonly { client_id: string }[];
    };
    for (const { client_id: id } of clients) succeeded(await hubCommand(hub.dataDir, 'client', 'revoke', id));
    const { code, stderr } = await shop.ctx(['retract', 'revoked']);
    assert.equal(code, 77);
    assert.match(stderr, /will not be sent, but older versions may still be on the hub: .*ctx connection register/);
    assert.doesNotMatch(stderr, /when the hub is reachable/);
  });

  it('is not sent, nor is any later version, after an operator redacts the first one', async () => {
    await leak('third');
    edit('Three services', 'Four services');
    assert.match((await shop.ctx(['connection', 'publish', '--id', 'third'])).stderr, /in the outbox/);
    succeeded(await hubCommand(hub.dataDir, 'redact', 'shop/third', '--in', hub.dataDir));
    const before = versions();
    await restart();
    const { stderr } = await shop.ctx(['connection', 'publish']);
    // The second edit has replaced the first one in the outbox.
    assert.equal(stderr.match(/Entry third was retracted/g)?.length, 1, stderr);
    assert.equal(versions(), before);
  });

  it('is rejected if it repeats the retracted text, and shared once the text is edited', async () => {
    const add = ['add', 'decision', 'The gate opens to again', ...DECISION_FIELDS, '--id', 'again', '--share'];
    const publish = ['connection', 'publish', '--id', 'again'];
    succeeded(await shop.ctx(add));
    succeeded(await shop.ctx(['retract', 'again']));
    assert.match((await shop.ctx(add)).stderr, /rejected.*: This text was retracted/);
    for (const [from, to] of [
      ['Two services', 'Three services'],
      ['Three services', 'Four services'],
    ] as const) {
      const before = versions();
      const { code, stderr } = await shop.ctx(publish);
      assert.equal(code, 65);
      assert.match(stderr, /This text was retracted\. Remove what/);
      edit(from, to);
      succeeded(await shop.ctx(publish));
      assert.equal(versions(), before + 1);
      succeeded(await shop.ctx(['retract', 'again']));
    }
  });

  it('retract lists the copies left over from a previous hub', async () => {
    const old = hub;
    succeeded(
      await shop.ctx([
        'add',
        'decision',
        'The gate opens to moved',
        ...DECISION_FIELDS,
        '--decision',
        'Move it',
        '--id',
        'moved',
        '--share',
      ]),
    );
    hub = await startHub();
    await connect(shop, hub);
    succeeded(await shop.ctx(['connection', 'publish', '--id', 'moved']));
    const { stdout } = succeeded(await shop.ctx(['retract', 'moved']));
    const [, left = ''] = /^Still in (\S+), which ctx didn't erase/m.exec(stdout) ?? [];
    assert.deepEqual(filesWith(path.join(shop.dir, '.context/hub'), 'opens to moved'), [
      path.relative('.context/hub', left),
    ]);
    await old.stop();
  });

  it('is not sent after an operator redacts the entry, but a version written afterward is', async () => {
    await leak('second');
    succeeded(await hubCommand(hub.dataDir, 'redact', 'shop/second', '--in', hub.dataDir));
    const before = versions();
    await restart();
    assert.match((await shop.ctx(['connection', 'publish'])).stderr, /Entry second was retracted/);
    assert.equal(versions(), before);
    succeeded(await shop.ctx(['connection', 'sync']));
    assert.deepEqual(filesWith(path.dirname(shop.file('hub/outbox.jsonl')), 'opens to second'), []);
    edit('The gate opens to second', 'The gate has a new lock');
    succeeded(await shop.ctx(['connection', 'publish', '--id', 'second']));
    assert.equal(versions(), before + 1);
  });

  it('remains in no project file, even if another project on the machine received the retraction first', async () => {
    const text = 'The key lies under the mat';
    succeeded(await shop.ctx(['add', 'convention', text, '--id', 'mat', '--share']));
    const web = projectAt(path.join(path.dirname(shop.dir), 'web'), shop.env['HOME']);
    fs.mkdirSync(web.dir);
    succeeded(await web.ctx(['init']));
    await connect(web, hub);
    assert.equal((await hubCommand(hub.dataDir, 'redact', 'shop/mat')).code, 0);
    succeeded(await web.ctx(['connection', 'sync']));
    succeeded(await shop.ctx(['connection', 'sync']));
    const left = [shop.dir, shop.env['HOME'] ?? ''].flatMap((dir) => filesWith(dir, text));
    assert.deepEqual(left, [path.join('.context', 'CONVENTIONS.md')]);
  });

  it('remains in no Markdown export, even if another project on the machine received the retraction first', async () => {
    const text = 'The safe opens with 1234';
    succeeded(await shop.ctx(['add', 'convention', text, '--id', 'safe', '--share']));
    const web = projectAt(path.join(path.dirname(shop.dir), 'web'), shop.env['HOME']);
    fs.mkdirSync(web.dir);
    succeeded(await web.ctx(['init']));
    await connect(web, hub);
    succeeded(await web.ctx(['connection', 'sync']));
    assert.notDeepEqual(filesWith(web.dir, text), []);
    assert.equal((await hubCommand(hub.dataDir, 'redact', 'shop/safe')).code, 0);
    succeeded(await shop.ctx(['connection', 'sync']));
    succeeded(await web.ctx(['list']));
    assert.deepEqual(filesWith(web.dir, text), []);
  });
});
