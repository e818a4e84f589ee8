/** Whatever a single hub's data has lost, its next start repeats what the audit log says was taken away. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { freePorts, secretFileIn, startNode } from '../../support/cluster-processes';
import { backupTarget, hubCommand, logText, published, publishEach, saveLog } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { operate } from '../../support/people';
import { hasGit, removeTempDirs, tempDir } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { probeToken } from '../../support/restore-scenario';
import { formatGuide, listServedGuides } from '../../support/served-guides';
import { newUpstream } from '../../support/upstream';

describe('the recovery at a start', () => {
  let hub: HubProcess;
  let token: string;
  const at = (name: string): string => path.join(hub.dataDir, name);

  async function readServed(): Promise<string> {
    const session = await openSession({ address: hub.address, token });
    return JSON.stringify(await session.syncPage({}).finally(() => session.close()));
  }

  /** Stops the hub, lets `damage` change its files, and starts it again. */
  async function restart(damage: () => unknown = () => undefined): Promise<void> {
    await hub.stop();
    await damage();
    hub = await startHub({ dataDir: hub.dataDir });
  }

  /** @returns a function that puts the files back as they are now */
  function keepFiles(...names: readonly string[]): () => void {
    const contents = names.map((name) => [at(name), fs.readFileSync(at(name))] as const);
    return () => contents.forEach(([file, bytes]) => fs.writeFileSync(file, bytes));
  }

  const corrupt = (text: string): void =>
    saveLog(
      hub.dataDir,
      logText(hub.dataDir).map((line) => line.replace(text, text.toUpperCase())),
    );

  beforeEach(async () => {
    hub = await startHub();
    ({ token } = await registerClient(hub, 'shop'));
    await publishEach(hub, token, [published('door', 'The code is walrus.'), published('window', 'It is open.')]);
  });
  afterEach(() => hub.kill9());
  after(removeTempDirs);

  it('hides an entry again whose hide a repair has dropped, even from an earlier run', async () => {
    await operate(hub, 'hide', 'shop/door', '--reason', 'leaked');
    await restart();
    const backup = backupTarget();
    await restart(async () => {
      corrupt('leaked');
      const { stderr } = succeeded(await hubCommand(hub.dataDir, 'repair', '--quarantine'));
      assert.match(stderr, /It has again erased or hidden 1 entry/);
      succeeded(await hubCommand(hub.dataDir, 'backup', backup));
    });
    assert.doesNotMatch(await readServed(), /walrus/);
    assert.match(logText(backup).join(), /"kind":"hidden"/);

    await operate(hub, 'unhide', 'shop/door');
    await restart();
    assert.match(await readServed(), /walrus/);
    assert.doesNotMatch(hub.process.stderr(), /lacked/);
  });

  it('tells readers again of a redaction whose mark a repair has dropped', async () => {
    await operate(hub, 'redact', 'shop/door', '--reason', 'leaked');
    await restart(async () => {
      corrupt('leaked');
      succeeded(await hubCommand(hub.dataDir, 'repair', '--quarantine'));
    });
    assert.match(await readServed(), /"kind":"redacted","origin":"shop","type":"\w+","ids":\["door"\]/);
  });

  for (const command of ['hide', 'redact'])
    it(`withholds an entry that is resent after "${command}", if a repair has dropped only the entry`, async () => {
      await operate(hub, command, 'shop/door');
      await restart(async () => {
        corrupt('{"id":"door"');
        succeeded(await hubCommand(hub.dataDir, 'repair', '--quarantine'));
      });
      const session = await openSession({ address: hub.address, token });
      await session.publish([published('door', 'The code is walrus.')]).finally(() => session.close());
      assert.doesNotMatch(await readServed(), /walrus/);
      await restart();
      assert.doesNotMatch(await readServed(), /walrus/);
      if (command === 'redact') assert.doesNotMatch(logText(hub.dataDir).join(), /walrus/);
    });

  it('hides an entry again whose hide was quarantined by hand', async () => {
    await operate(hub, 'hide', 'shop/door', '--reason', 'leaked');
    await restart(() => {
      const lines = logText(hub.dataDir);
      fs.writeFileSync(at('entries.jsonl.quarantine'), `${lines.pop()}\n`, { mode: 0o600 });
      saveLog(hub.dataDir, lines);
    });
    assert.match(hub.process.stderr(), /It has again erased or hidden 1 entry/);
    assert.doesNotMatch(await readServed(), /walrus/);
  });

  it('hides an entry again if an older log was put back', async () => {
    let putBack = (): void => undefined;
    await restart(() => (putBack = keepFiles('entries.jsonl', 'meta.json')));
    await operate(hub, 'hide', 'shop/door');
    await restart(putBack);
    assert.doesNotMatch(await readServed(), /walrus/);
  });

  it('repeats a redaction and a revocation if older files were put back', async () => {
    const leaver = await registerClient(hub, 'web');
    let putBack = (): void => undefined;
    await restart(() => (putBack = keepFiles('entries.jsonl', 'meta.json', 'clients.json', 'clients.known.json')));
    await operate(hub, 'redact', 'shop/door');
    await operate(hub, 'client', 'revoke', leaver.clientId);
    await restart();
    await restart(putBack);

    assert.doesNotMatch(logText(hub.dataDir).join(), /walrus/);
    assert.deepEqual(await probeToken(hub, { kind: 'client', text: leaver.token }), []);
    assert.match(await readServed(), /It is open/);
  });

  describe('with a hidden guide (needs Git)', () => {
    const loseHolds = (): void => fs.rmSync(at('guide-holds.json'));

    async function expectServed(paths: string): Promise<void> {
      await operate(hub, 'mirror', '--now');
      assert.equal(await listServedGuides(hub), paths);
    }

    beforeEach(async function () {
      if (!hasGit) this.skip();
      const docs = newUpstream('docs', { 'docs/a.md': formatGuide('Apples'), 'docs/b.md': formatGuide('Bananas') });
      await operate(hub, 'mirror', docs.dir, '--guides', '--yes');
      await operate(hub, 'hide', 'docs/docs/a.md');
    });

    it('rebuilds a lost list of holds, also one that was corrupt first, without what was unhidden', async () => {
      await operate(hub, 'hide', 'docs/docs/b.md');
      await restart();
      await operate(hub, 'unhide', 'docs/docs/b.md');
      await restart(() => fs.writeFileSync(at('guide-holds.json'), '{'));
      await restart(loseHolds);
      assert.match(hub.process.stderr(), /It has again held back 1 guide/);
      await expectServed('docs/docs/b.md');
    });

    it('rebuilds it before the hub becomes a cluster', async () => {
      await hub.stop();
      loseHolds();
      const [port = 0] = await freePorts(1);
      const secretFile = secretFileIn(tempDir());
      hub = await startNode({ dataDir: hub.dataDir, port, secretFile, peers: [`127.0.0.1:${port}`] });
      await expectServed('docs/docs/b.md');
    });
  });
});
