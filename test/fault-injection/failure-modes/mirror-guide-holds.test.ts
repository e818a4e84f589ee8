/** An operator decides which guides a mirror publishes, and can take any of them away without a pass. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import { filesWith } from '../../support/files-with';
import { backupTarget, hubCommand, published, publishEach } from '../../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { secretSamples } from '../../support/secret-samples';
import { formatGuide, listServedGuides } from '../../support/served-guides';
import { story } from '../../support/story';
import { hasTerminal, startOnTerminal } from '../../support/terminal';
import { formatAdr, newUpstream, type Upstream } from '../../support/upstream';

const createShop = (): Upstream =>
  newUpstream('shop', {
    'docs/adr/0001-cron.md': formatAdr('Use cron'),
    'docs/a.md': formatGuide('Apples'),
    'docs/b.md': formatGuide('Bananas'),
  });

async function withoutRepository({ dir }: Upstream, work: () => Promise<void>): Promise<void> {
  fs.renameSync(path.join(dir, '.git'), path.join(dir, 'away'));
  await work().finally(() => fs.renameSync(path.join(dir, 'away'), path.join(dir, '.git')));
}

describe("a mirror's folder", () => {
  after(removeTempDirs);

  it('brings back no redacted guide when it changes, and leaves none behind when it is deleted', async () => {
    const hub = await startHub();
    try {
      const shop = createShop();
      const add = (...args: string[]) =>
        hubCommand(hub.dataDir, 'mirror', shop.dir, '--project', 'shop', '--guides', '--yes', ...args);
      succeeded(await add());
      succeeded(await hubCommand(hub.dataDir, 'redact', 'shop/docs/a.md'));
      succeeded(await add('--folder', 'docs'));
      assert.equal(await listServedGuides(hub), 'shop/b.md');
      fs.rmSync(path.join(shop.dir, 'docs'), { recursive: true });
      shop.merge({});
      assert.notEqual((await hubCommand(hub.dataDir, 'mirror', '--now')).code, 0);
      assert.equal(await listServedGuides(hub), '');
    } finally {
      await hub.kill9();
    }
  });
});

describe('a mirror of a handbook', () => {
  after(removeTempDirs);

  it("reports once, loses a hidden record's chapter at once, and remembers a renamed exclusion without its index", async () => {
    let hub = await startHub();
    try {
      const { dataDir } = hub;
      const shop = newUpstream('shop', {
        '.context/project.yml': 'excludeGuides: ops\n',
        'ops/a.md': formatGuide('Apples'),
        'pay/b.md': formatGuide('Bananas'),
        'pay/key.md': formatGuide('Keys', secretSamples(1)[0]?.text),
      });
      const { stdout, stderr } = succeeded(await hubCommand(dataDir, 'mirror', shop.dir, '--guides', '--yes'));
      for (const line of [/2 guides: .*1 in pay/g, /left out: 1 in ops \(excluded\)/g, /pay\/key.md: It may/g])
        assert.equal((stderr + stdout).match(line)?.length, 1, stderr + stdout);
      assert.doesNotMatch(stderr + stdout, /No ADRs/);

      shop.merge({ 'rfcs/001-cron/README.md': formatAdr('Use cron'), 'rfcs/001-cron/c.md': formatGuide('Cherries') });
      succeeded(await hubCommand(dataDir, 'mirror', '--now'));
      assert.equal(await listServedGuides(hub), 'shop/pay/b.md shop/rfcs/001-cron/c.md');
      // No pass can tell the new process whose chapter that is.
      await hub.stop();
      await withoutRepository(shop, async () => {
        hub = await startHub({ dataDir });
        succeeded(await hubCommand(dataDir, 'hide', '1'));
        assert.equal(await listServedGuides(hub), 'shop/pay/b.md');
      });

      shop.merge({ 'ops/a.md': undefined, 'operations/a.md': formatGuide('Apples') });
      succeeded(await hubCommand(dataDir, 'mirror', '--now'));
      await hub.stop();
      for (const folder of ['guides', 'mirrors']) fs.rmSync(path.join(dataDir, folder), { recursive: true });
      hub = await startHub({ dataDir });
      assert.match((await hubCommand(dataDir, 'mirror', '--now')).stdout, /No new pages are published.*"ops"/);
      assert.equal(await listServedGuides(hub), 'shop/pay/b.md');
    } finally {
      await hub.kill9();
    }
  });
});

story('a mirror with guides', () => {
  let hub: HubProcess;
  let shop: Upstream;

  const run = async (...args: readonly string[]): Promise<string> =>
    succeeded(await hubCommand(hub.dataDir, ...args)).stdout;
  const add = (...args: readonly string[]): Promise<string> => run('mirror', shop.dir, '--yes', ...args);
  const expectServed = async (names: string): Promise<void> =>
    assert.equal((await listServedGuides(hub)).replaceAll(/shop\/docs\/|\.md/g, ''), names);

  before(async () => {
    hub = await startHub();
    shop = createShop();
  });
  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('publishes none with --yes, and asks once in a terminal', async () => {
    assert.match(await add('--dry-run'), /Not published without --guides: 3 guides/);
    await add();
    for (const questions of hasTerminal ? [[/Mirror it\?/, /Also publish 3 guides/], [/Mirror it\?/]] : []) {
      const terminal = startOnTerminal(['hub', 'mirror', shop.dir, '--data-dir', hub.dataDir], {
        cwd: shop.dir,
        env: shop.env,
      });
      for (const [index, question] of questions.entries()) {
        await terminal.says(question);
        terminal.type(index === 0 ? 'y\r' : '\r');
      }
      succeeded(await terminal.finished);
    }
    await expectServed('');
    assert.match(await run('mirror', '--project', 'shop', '--guides', '--yes'), /Readers get 3 guides/);
    await add();
    await expectServed('a b');
  });

  it('rebuilds a missing index without a new commit', async () => {
    fs.rmSync(path.join(hub.dataDir, 'guides'), { recursive: true });
    await run('mirror', '--now');
    await expectServed('a b');
  });

  it('holds back a secret until it is allowed', async () => {
    shop.merge({ 'docs/key.md': formatGuide('Keys', secretSamples(1)[0]?.text) });
    assert.match(await run('mirror', '--now'), /Guides held back:\n.*docs\/key.md: It may contain a secret/);
    await expectServed('a b');
    await run('mirror', '--allow', 'shop/docs/key.md');
    await expectServed('a b key');
    shop.merge({ 'docs/key.md': undefined });
  });

  it('stops serving and deletes them while the repository is out of reach', async () => {
    for (const command of [
      ['mirror', shop.dir, '--no-guides'],
      ['mirror', '--archive', 'shop'],
      ['mirror', '--remove', 'shop'],
      ['hide', '--project', 'shop'],
    ]) {
      await withoutRepository(shop, async () => {
        await run(...command);
        await expectServed('');
        assert.deepEqual(filesWith(hub.dataDir, 'Apples'), [], command.join(' '));
      });
      const output = await add('--project', 'shop', '--guides');
      if (command[0] === 'hide') {
        assert.match(output, /The project is hidden/);
        await run('unhide', '--project', 'shop');
      }
      await expectServed('a b');
    }
  });

  it('stops serving the source of an entry that is shared and retracted between two passes', async () => {
    shop.merge({ 'docs/c.md': formatGuide('Cherries') });
    await run('mirror', '--now');
    const { token } = await registerClient(hub, 'shop');
    await publishEach(hub, token, [published('cherries', 'Cherries\n\n**Source**: docs/c.md')]);
    await expectServed('a b c');
    const session = await openSession({ address: hub.address, token });
    const retract = (id: string) =>
      session.request({ kind: 'mark', mark: 'redacted', reason: '', of: { origin: 'shop', id } }, 'marked');
    await retract('cherries');
    await assert.rejects(retract('docs/a.md'), { code: 'invalid' }, 'only an operator can redact a guide');
    await session.close();
    await expectServed('a b');
    assert.match(await run('mirror', '--now'), /docs\/c.md: It is the source of an entry/);
  });

  it('hides a guide by its path, also after a rename, until it is unhidden', async () => {
    for (const name of ['shop/docs/typo.md', 'docs/a.md', 'shop/docs/adr/0001-cron.md'])
      assert.match((await hubCommand(hub.dataDir, 'hide', name)).stderr, /has no guide/);
    await withoutRepository(shop, () => run('hide', 'shop/docs/a.md:3').then(() => expectServed('b')));
    shop.merge({ 'docs/a.md': undefined, 'docs/d.md': formatGuide('Apples') });
    assert.match(await run('mirror', '--now'), /docs\/d.md: It is hidden.*unhide shop\/docs\/a.md/);
    const refusal = await hubCommand(hub.dataDir, 'mirror', '--allow', 'shop/docs/d.md');
    assert.match(refusal.stderr, /Nothing was released.*It is hidden.*unhide shop\/docs\/a.md/);
    await run('unhide', 'shop/docs/a.md');
    await expectServed('b d');
  });

  it('keeps guides out of a backup, and holds them back after a restore elsewhere', async () => {
    shop.merge({ 'docs/e.md': formatGuide('Elderberries'), 'docs/f.md': formatGuide('Figs') });
    await run('mirror', '--now');
    await run('hide', 'shop/docs/b.md');
    const backup = backupTarget();
    await run('backup', backup);
    assert.deepEqual(filesWith(backup, 'quarantine'), []);
    await run('redact', 'shop/docs/d.md');
    assert.deepEqual(filesWith(hub.dataDir, 'Apples'), []);
    await run('redact', 'shop/docs/f.md', '--in', backup);
    await hub.stop();
    const dataDir = path.join(tempDir('ctx-hub'), 'data');
    const { stdout, stderr } = succeeded(
      await hubCommand(
        dataDir,
        'restore',
        backup,
        '--yes',
        '--confirm-access',
        '--audit-file',
        path.join(hub.dataDir, 'audit.jsonl'),
      ),
    );
    // Only a running hub takes a redaction.
    assert.match(stdout + stderr, /Start the hub, repeat any such change that the audit log lacks, and run/);
    hub = await startHub({ dataDir });
    await run('mirror', '--resume', '--yes');
    await expectServed('e');
    assert.match((await hubCommand(dataDir, 'unhide', 'shop/docs/d.md')).stderr, /can't be undone/);
  });

  it('serves the same guides after a crash, and none while the list of holds is corrupt', async () => {
    const { dataDir } = hub;
    await hub.kill9();
    await withoutRepository(shop, async () => {
      hub = await startHub({ dataDir });
      await expectServed('e');
      await hub.stop();
    });
    fs.writeFileSync(path.join(dataDir, 'guide-holds.json'), '{');
    hub = await startHub({ dataDir });
    assert.match(await run('mirror', '--now'), /guide-holds.json is corrupt/);
    await expectServed('');
  });
});

describe('a pass that is under way', () => {
  it("doesn't bring back what an operator takes away (needs a POSIX shell)", async function () {
    if (process.platform === 'win32') this.skip();
    // This Git waits at a gate when a pass, which already has its settings and holds, measures the guides.
    const bin = tempDir('ctx-bin');
    const gate = path.join(bin, 'gate');
    const wait = `while [ -d '${gate}' ]; do touch '${gate}/reached'; sleep 0.02; done`;
    const script = `#!/bin/sh\ncase "$*" in *--batch-check*) ${wait};; esac\nPATH='${process.env['PATH']}' exec git "$@"\n`;
    fs.writeFileSync(path.join(bin, 'git'), script, { mode: 0o755 });
    const hub = await startHub({ env: { PATH: `${bin}:${process.env['PATH']}` } });
    const shop = createShop();
    try {
      succeeded(await hubCommand(hub.dataDir, 'mirror', shop.dir, '--guides', '--yes'));
      for (const [command, served] of [
        ['hide shop/docs/a.md', 'shop/docs/b.md'],
        ['mirror --project shop --no-guides', ''],
      ] as const) {
        fs.mkdirSync(gate);
        shop.merge({ 'docs/a.md': formatGuide('Apples', command), 'docs/b.md': formatGuide('Bananas', command) });
        const pass = hubCommand(hub.dataDir, 'mirror', '--now');
        await until('the pass waits', () => fs.existsSync(path.join(gate, 'reached')));
        succeeded(await hubCommand(hub.dataDir, ...command.split(' ')));
        // No later pass can then clean up after this one.
        fs.renameSync(shop.dir, `${shop.dir}.away`);
        fs.renameSync(gate, path.join(tempDir('ctx-gate'), 'opened'));
        await pass;
        assert.equal(await listServedGuides(hub), served);
        await hubCommand(hub.dataDir, 'mirror', '--now');
        fs.renameSync(`${shop.dir}.away`, shop.dir);
      }
    } finally {
      await hub.kill9();
      removeTempDirs();
    }
  });
});
