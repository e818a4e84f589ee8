/** An upgrade publishes no page that the operator of a 0.9.0 hub hasn't agreed to, and a rollback loses no hold. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { FakeOrganization } from '../support/code-host/fake-organization';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, startHub } from '../support/hub-process';
import { freePort } from '../support/ports';
import { removeTempDirs, tempDir } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';
import { secretSamples } from '../support/secret-samples';
import { formatGuide, listServedGuides } from '../support/served-guides';
import { formatAdr, newUpstream } from '../support/upstream';

const LINE = 'Start the storefront before the workers.';

const toPages = (...files: string[]) => Object.fromEntries(files.map((file) => [file, formatGuide('Apples')]));

describe('mirrored guides and 0.9.0', () => {
  const acme = new FakeOrganization('github');
  let hub: HubProcess;

  after(async () => {
    await hub.stop();
    acme.host.stop();
    removeTempDirs();
  });

  it('keep their releases, and their paths until the operator repeats --guides', async function () {
    this.timeout(400_000);
    const program = unpackReleasedProgram('19596d6');
    const args = ['--port', String(await freePort())];
    const shop = newUpstream('shop', {
      ...toPages('docs/a.md', 'docs/discontinued/b.md', 'alerts/c.md', 'docs/tasks/d.md', 'hr/pay.md'),
      'docs/adr/0001-pause.md': formatAdr('Pause', LINE),
      'docs/kept.md': formatGuide('Kept', LINE),
      'docs/draft.md': `---\ndraft: true\n---\n${formatGuide('Prices')}`,
      'docs/key.md': `---\ndescription: About keys\n---\n${formatGuide('Keys', secretSamples(1)[0]?.text)}`,
    });
    await acme.host.start(false);
    acme.fillerCount = 0;
    acme.create('web', toPages('docs/a.md', 'alerts/c.md'));
    acme.create('handbook', toPages('benefits/e.md'));
    const tokenFile = path.join(tempDir('ctx-token'), 'token');
    fs.writeFileSync(tokenFile, acme.createToken());

    hub = await startHub({ args, program });
    const { dataDir } = hub;
    const mirror = async (...options: string[]): Promise<string> => {
      const { stdout, stderr } = succeeded(await hubCommand(dataDir, 'mirror', ...options));
      return stderr + stdout;
    };
    const restart = async (options = {}): Promise<string> => {
      await hub.stop();
      hub = await startHub({ dataDir, args, ...options });
      return mirror('--now');
    };
    const listServed = async (): Promise<string> => (await listServedGuides(hub)).replaceAll('.md', '');
    const runReleased = async (...words: string[]) =>
      succeeded(await runCommand(['hub', ...words, '--data-dir', dataDir], { cwd: tempDir(), env: shop.env, program }));
    await runReleased('mirror', shop.dir, '--guides', '--yes');
    await runReleased('redact', '1');
    shop.merge({ 'docs/line.md': formatGuide('Line', LINE) });
    await runReleased('mirror', '--now');
    for (const page of ['key', 'line']) await runReleased('mirror', '--allow', `shop/docs/${page}.md`);
    await runReleased('mirror', '--org', acme.url, '--token-file', tokenFile, '--guides', '--yes');
    const former =
      'shop/docs/a shop/docs/discontinued/b shop/docs/draft shop/docs/kept shop/docs/key shop/docs/line web/docs/a';
    assert.equal(await listServed(), former);

    const report = await restart();
    assert.equal(await listServed(), former.replace(' shop/docs/draft', ''));
    assert.match(report, /reads 2 more pages as guides.*--project shop --guides/);
    assert.match(report, /reads 1 more page of these mirrors, and the pages of 1 more repository.*--org \S+ --guides/);

    // Neither other options nor a later repository count as consent.
    acme.create('late', { ...toPages('docs/a.md', 'alerts/c.md'), 'docs/adr/0001-late.md': formatAdr('Late') });
    await mirror(shop.dir, '--yes');
    await mirror('--org', acme.url, '--yes');
    assert.equal(await listServed(), `late/docs/a ${former.replace(' shop/docs/draft', '')}`);

    await mirror('--project', 'shop', '--guides', '--yes');
    await mirror('--org', acme.url, '--guides', '--yes');
    assert.equal(
      await listServed(),
      'handbook/benefits/e late/alerts/c late/docs/a shop/alerts/c shop/docs/a shop/docs/kept shop/docs/key shop/docs/line shop/docs/tasks/d web/alerts/c web/docs/a',
    );
    assert.doesNotMatch(await mirror(), /now reads/);

    await restart({ program });
    // That version reads its guides again, and lets none keep an erased line.
    assert.equal(await listServed(), `late/docs/a ${former.replace(' shop/docs/kept', '')}`);
  });
});
