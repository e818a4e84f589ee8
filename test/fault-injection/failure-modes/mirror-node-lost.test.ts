/** FM-79. Mirrors belong to the hub: every node takes an operator's commands, serves the guides, and can take over. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import https from 'node:https';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { openSession } from '../../../core/client/transport/hub-session';
import { GUIDE_SEARCH_PATH } from '../../../core/model/protocol/guide-search';
import { splitTrust } from '../../../core/model/protocol/token';
import type { StoredMirror } from '../../../hub/data-dir/mirror-list';
import { CHECK_INTERVAL_MS } from '../../../hub/mirror/limits';
import { makeAuthority, makePair } from '../../support/certificates';
import { FakeOrganization } from '../../support/code-host/fake-organization';
import { filesWith } from '../../support/files-with';
import { backupTarget, hubCommand } from '../../support/hub-log';
import { startHub } from '../../support/hub-process';
import { ENGINES, formatGuides, GUIDE_QUERY, type MirrorNode, MirrorNodes } from '../../support/mirror-nodes';
import { hasNginx, startNginx } from '../../support/nginx';
import { freePort } from '../../support/ports';
import { isPostgresHere } from '../../support/postgres-server';
import { removeTempDirs, tempDir, until } from '../../support/processes';
import { succeeded } from '../../support/projects';
import { fullScale } from '../../support/scale';
import { secretSamples } from '../../support/secret-samples';
import { formatGuide, listServedGuides } from '../../support/served-guides';
import { story } from '../../support/story';
import { formatAdr, newUpstream, type Upstream } from '../../support/upstream';

const FIVE_MINUTES_MS = 300_000;
const LINE = 'Our largest customer Vandelay is leaving at the end of this quarter.';

const toPages = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [`docs/${name}.md`, formatGuide(`Page ${name}`)]));

for (const engine of ENGINES)
  story(`mirrors on three nodes, on ${engine} (needs nginx, and PostgreSQL for its part)`, function () {
    this.timeout(600_000);
    const acme = new FakeOrganization('github');
    let nodes: MirrorNodes;
    let [runner, second, third] = [] as unknown as [MirrorNode, MirrorNode, MirrorNode];
    let shop: Upstream;
    let stopNginx: (() => Promise<unknown>) | undefined;
    let proxy: { readonly port: number; readonly ca: Buffer };

    const searchThroughProxy = (): Promise<string> =>
      new Promise((resolve, reject) => {
        const headers = { authorization: `Bearer ${splitTrust(nodes.token).token}` };
        const options = { ...proxy, host: 'localhost', family: 4, method: 'POST', path: GUIDE_SEARCH_PATH, headers };
        https
          .request({ ...options, agent: false }, (response) => resolve(text(response).then(formatGuides)))
          .on('error', reject)
          .end(JSON.stringify(GUIDE_QUERY));
      });

    before(async function () {
      if (!hasNginx() || (engine === 'PostgreSQL' && !isPostgresHere)) this.skip();
      nodes = await MirrorNodes.start(engine, { args: ['--behind-proxy', '127.0.0.1'] });
      [runner, second, third] = nodes.all;
      const folder = tempDir();
      const authority = await makeAuthority(folder, 'company');
      proxy = { port: await freePort(), ca: fs.readFileSync(authority.file) };
      stopNginx = await startNginx({
        ...(await makePair(folder, 'proxy', { authority })),
        listen: `127.0.0.1:${proxy.port}`,
        upstreams: nodes.all.map(({ hub }) => hub.address),
      });
      await acme.host.start(false);
    });
    after(async () => {
      await stopNginx?.();
      await (nodes as MirrorNodes | undefined)?.close();
      acme.host.stop();
      removeTempDirs();
    });

    it('serve the same guides', async () => {
      shop = newUpstream('shop', {
        ...toPages('a', 'hidden'),
        'docs/redacted.md': formatGuide('Accounts', LINE),
        'docs/key.md': formatGuide('Keys', secretSamples(1)[0]?.text),
        'docs/adr/0001-cron.md': formatAdr('Use cron'),
      });
      await runner.run('mirror', shop.dir, '--guides', '--yes');
      for (const name of ['off', 'removed'])
        await runner.run('mirror', newUpstream(name, toPages('a')).dir, '--guides', '--yes');
      acme.fillerCount = 0;
      acme.create('web', toPages('a', 'contracts/terms'));
      const tokenFile = path.join(tempDir('ctx-token'), 'token');
      const token = acme.createToken();
      fs.writeFileSync(tokenFile, token);
      await runner.run('mirror', '--org', acme.url, '--token-file', tokenFile, '--guides', '--yes');
      await nodes.waitForGuides('off/a removed/a shop/a shop/hidden shop/redacted web/a');
      for (const { dataDir } of nodes.all) assert.deepEqual(filesWith(dataDir, token), []);
      assert.match(await second.run('mirror'), new RegExp(`Runs on node ${runner.hub.address}\\.[^]*docs/key.md`));
    });

    it("keep a repository in its organization when its page's address is given to another node", async () => {
      await second.run('mirror', `${acme.url}/web`, '--yes');
      const { items } = JSON.parse(fs.readFileSync(path.join(second.dataDir, 'shared-items.json'), 'utf8')) as {
        items: { key: string; value: StoredMirror }[];
      };
      assert.equal(items.find(({ key }) => key === 'mirror web')?.value.member?.organization, acme.url);
    });

    it('accept a sign-in code on any node, once', async () => {
      const session = await openSession({ address: runner.hub.address, token: nodes.token });
      const code = await session.requestSignInCode().finally(() => session.close());
      const redeem = (): Promise<number | undefined> =>
        new Promise((resolve, reject) => {
          const headers = { 'sec-fetch-site': 'same-origin' };
          const options = { ...proxy, host: 'localhost', family: 4, method: 'POST', path: '/v1/page/sign-in', headers };
          https
            .request({ ...options, agent: false }, (response) => resolve(response.resume().statusCode))
            .on('error', reject)
            .end(JSON.stringify({ code }));
        });
      const statuses = await Promise.all([redeem(), redeem(), redeem()]);
      assert.equal(statuses.filter((status) => status === 200).length, 1, statuses.join());
      assert.deepEqual(filesWith(second.dataDir, code), []);
    });

    it("take an operator's command on any node, and erase a redacted guide from all", async () => {
      await second.run('hide', 'shop/docs/hidden.md');
      await third.run('redact', 'shop/docs/redacted.md');
      await second.run('mirror', '--project', 'off', '--no-guides');
      await third.run('mirror', '--remove', 'removed');
      await nodes.waitForGuides('shop/a web/a');
      for (const { dataDir } of nodes.all)
        await until('no file has the text', () => filesWith(dataDir, 'Vandelay').length === 0, 90_000);
      await second.run('mirror', '--allow', 'shop/docs/key.md');
      await nodes.waitForGuides('shop/a shop/key web/a');
      // This brings all mirrors back to the node that is about to be lost.
      await runner.run('mirror', '--now');
    });

    it('all delete a commit that was force-pushed away', async () => {
      const leak = newUpstream('leak', { 'docs/adr/0001-cron.md': formatAdr('Use cron') });
      const listHolders = (commit: string): readonly MirrorNode[] =>
        nodes.all.filter(({ dataDir }) => {
          const clones = fs
            .readdirSync(path.join(dataDir, 'mirrors'))
            .map((name) => path.join(dataDir, 'mirrors', name));
          return clones.some((clone) => spawnSync('git', ['-C', clone, 'cat-file', '-e', commit]).status === 0);
        });
      const pushSecret = (): string => {
        leak.merge({ 'docs/adr/0002-key.md': formatAdr('Use a key', secretSamples(1)[0]?.text) });
        return leak.git('rev-parse', 'HEAD').trim();
      };
      const purge = async (commit: string): Promise<void> => {
        leak.git('reset', '--hard', 'HEAD~');
        await runner.run('mirror', '--now');
        await until('no node has the commit', () => listHolders(commit).length === 0, 90_000);
      };
      // The other nodes read a mirror without guides only while it holds something back.
      const held = pushSecret();
      await runner.run('mirror', leak.dir, '--no-guides', '--yes');
      await until('every node has the commit', () => listHolders(held).length === 3, 90_000);
      await purge(held);

      const previewed = pushSecret();
      await runner.run('mirror', leak.dir, '--dry-run');
      assert.ok(listHolders(previewed).includes(runner));
      await purge(previewed);

      // The runner never sees this commit, and the one that it has published stays the same.
      await runner.run('mirror', '--project', 'leak', '--guides', '--yes');
      await nodes.waitForGuides('shop/a shop/key web/a');
      const unseen = pushSecret();
      await second.run('mirror', leak.dir, '--dry-run');
      assert.ok(listHolders(unseen).includes(second));
      leak.git('reset', '--hard', 'HEAD~');
      await Promise.all(nodes.all.map(({ clock }) => clock.jump(CHECK_INTERVAL_MS)));
      await until('no node has the commit', () => listHolders(unseen).length === 0, 90_000);
      await runner.run('mirror', '--remove', 'leak');
    });

    it('serve the pages that an operator has added to a repository of an organization', async () => {
      await runner.run('mirror', '--project', 'web', '--add-guides', 'docs/contracts', '--yes');
      await runner.run('mirror', '--org', acme.url, '--yes');
      await nodes.waitForGuides('shop/a shop/key web/a web/terms');
    });

    it('are all in the backup of a node that runs none', async () => {
      const backup = backupTarget();
      const dataDir = path.join(tempDir('ctx-restored'), 'data');
      await third.run('backup', backup, ...nodes.engineArgs);
      succeeded(await hubCommand(dataDir, 'restore', backup, '--yes', '--confirm-access'));
      const hub = await startHub({ dataDir });
      try {
        const { stdout } = await hubCommand(dataDir, 'mirror');
        assert.deepEqual(stdout.match(/^\w+(?=: paused)/gm), ['off', 'shop', 'web']);
        assert.ok(stdout.includes(acme.url), stdout);
        assert.match((await hubCommand(dataDir, 'mirror', '--json')).stdout, /"added":\s*\[\s*"docs\/contracts"/);
        succeeded(await hubCommand(dataDir, 'mirror', shop.dir, '--yes'));
        assert.equal(await listServedGuides(hub), 'shop/docs/a.md');
      } finally {
        await hub.kill9();
      }
    });

    it('FM-79: outlive their node, and nothing that was taken away returns', async () => {
      await runner.run('mirror', '--project', 'web', '--drop-guides', 'docs/contracts', '--yes');
      await nodes.waitForGuides('shop/a shop/key web/a');
      await runner.kill();
      fs.rmSync(runner.dataDir, { recursive: true });
      shop.merge({
        ...toPages('new'),
        'docs/moved.md': formatGuide('Accounts', LINE),
        'docs/adr/0002-queue.md': formatAdr('Use a queue'),
      });
      acme.create('api', toPages('a'));
      for (let count = 0; count < 6; count++) assert.equal(await searchThroughProxy(), 'shop/a shop/key web/a');

      if (!fullScale) await nodes.skipSilence();
      const check = async (): Promise<boolean> => {
        const served = await searchThroughProxy();
        // A takeover gives a mirror a new ID. Until a node has loaded that, it says that it couldn't search the project.
        assert.match(served, /shop\/a shop\/key|\?shop/);
        assert.match(served, /web\/a|\?web/);
        assert.doesNotMatch(served, /hidden|redacted|moved|off|removed/);
        return served === 'api/a shop/a shop/key shop/new web/a';
      };
      await until('the merge and the new repository have arrived', check, FIVE_MINUTES_MS);
      await nodes.waitForGuides('api/a shop/a shop/key shop/new web/a');
      assert.match(await nodes.readLog(), /Use a queue/);
    });

    it("say which node can't fetch a repository, and which project it couldn't search", async () => {
      // Only this node's Git knows where the repository is.
      const pay = newUpstream('pay', toPages('a'));
      const home = path.dirname(second.dataDir);
      fs.writeFileSync(path.join(home, '.gitconfig'), `[url "${pay.dir}"]\ninsteadOf = ${acme.url}/pay.git\n`);
      await second.run('mirror', `${acme.url}/pay.git`, '--guides', '--yes');
      await nodes.waitForGuides('api/a pay/a shop/a shop/key shop/new web/a', [second]);
      await nodes.waitForGuides('api/a shop/a shop/key shop/new web/a ?pay', [third]);
      const warning = new RegExp(`only node ${second.hub.address} can fetch pay|${third.hub.address} can't fetch pay`);
      await second.waitFor(warning, 'status');
      const { stdout } = await hubCommand(third.dataDir, 'mirror', '--now');
      assert.match(stdout, /This node couldn't update it, so it stays on its node/);
    });

    it("say that readers still get a guide that they can't take away", async () => {
      await (engine === 'Raft' ? third.kill() : nodes.stopDatabase());
      const commands = [
        ['hide', 'shop/docs/a.md'],
        ['redact', 'shop/docs/a.md'],
        ['hide', '--project', 'shop'],
      ];
      const results = await Promise.all(commands.map((command) => hubCommand(second.dataDir, ...command)));
      for (const { code, stderr } of results) {
        assert.equal(code, 69, stderr);
        assert.match(stderr, /Readers still get (?:shop\/docs\/a\.md|the guides of shop)\..*"ctx hub stop" on every/);
      }
    });
  });

story("a database that is restored with its own tools, without a mirror's node (needs PostgreSQL)", function () {
  this.timeout(600_000);
  let nodes: MirrorNodes;
  let [runner, second, third] = [] as unknown as [MirrorNode, MirrorNode, MirrorNode];
  let shop: Upstream;

  /** Loses what `work` does, and then starts only this node. */
  async function restoreAfter(survivor: MirrorNode, work: () => Promise<unknown>): Promise<void> {
    const restoreDatabase = await nodes.copyDatabase();
    await work();
    // A command makes the node catch up.
    await survivor.run('mirror');
    await Promise.all(nodes.all.map((node) => node.kill()));
    await restoreDatabase();
    await survivor.restart();
    const { code, stdout } = await hubCommand(survivor.dataDir, 'mirror', '--now');
    assert.deepEqual([code, stdout.match(/^\w+(?=: paused)/gm)], [78, ['shop', 'web']]);
  }

  before(async function () {
    if (!isPostgresHere) this.skip();
    nodes = await MirrorNodes.start('PostgreSQL');
    [runner, second, third] = nodes.all;
    shop = newUpstream('shop', { 'docs/adr/0001-cron.md': formatAdr('Use cron'), ...toPages('a', 'b') });
    await runner.run('mirror', shop.dir, '--guides', '--yes');
    await third.run('mirror', newUpstream('web', toPages('a')).dir, '--guides', '--yes');
  });
  after(async () => {
    await (nodes as MirrorNodes | undefined)?.close();
    removeTempDirs();
  });

  it('FM-73: has all its mirrors paused by a node that has seen a later redaction, whose lines stay held back', async () => {
    await restoreAfter(second, async () => {
      shop.merge({ 'docs/adr/0002-pause.md': formatAdr('Pause', LINE) });
      await runner.run('mirror', '--now');
      await runner.run('redact', 'shop/ADR-2');
    });
    assert.match(await second.run('mirror', '--resume', '--yes'), /0002-pause.md: .*redacted/);
    assert.doesNotMatch(await nodes.readLog(), /Vandelay/);
  });

  it("isn't paused again by a restart", async () => {
    await second.restart();
    await second.run('mirror', '--now');
    await nodes.waitForGuides('shop/a shop/b web/a');
  });

  it('is noticed even if the log is the same', async () => {
    await restoreAfter(second, () => second.run('hide', 'shop/docs/b.md'));
    await second.run('mirror', '--resume', '--yes');
    await nodes.waitForGuides('shop/a web/a');
  });
});
