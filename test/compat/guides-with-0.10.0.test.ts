/** Guides read differently than in 0.10.0, whose hashes a hub still has. An upgrade must not publish erased text. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { HELD_IMAGE } from '../../hub/mirror/messages';
import { hubCommand } from '../support/hub-log';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { createPng, readImages } from '../support/images';
import { freePort } from '../support/ports';
import { removeTempDirs, tempDir } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';
import { secretSamples } from '../support/secret-samples';
import { formatGuide, listServedGuides } from '../support/served-guides';
import { formatAdr, newUpstream } from '../support/upstream';
import { visitPage } from '../support/web-ui-client';

const LINE = 'Start the storefront before the workers.';
/** Version 0.10.0 read this without its middle, so only that reading has the erased line. */
const SPLIT_LINE = 'Initech owes %%time and %%money to us.';
/** Its lines are too short to be remembered, so only the hash of the whole page shows that it wasn't cleaned. */
const SHORT_PAGE = '# Pin\n\nPin 1234.\n\n%%time\n\n%%sh\n';

describe('mirrored guides and 0.10.0', () => {
  let hub: HubProcess;

  afterEach(async () => {
    await hub.stop();
    removeTempDirs();
  });

  it('stay held back if either reading has erased text, and keep only the lines that readers had', async function () {
    this.timeout(400_000);
    const program = unpackReleasedProgram('4a09717');
    const args = ['--port', String(await freePort())];
    const shop = newUpstream('shop', {
      'docs/adr/0001-pause.md': formatAdr('Pause', LINE),
      'docs/kept.md': formatGuide('Kept', LINE),
      'docs/kept-split.md': formatGuide('Kept split', SPLIT_LINE),
      'docs/comment.md': formatGuide('Comment', `%%time\n\n${LINE}\n\n%%capture`),
      'docs/helper.md.erb': formatGuide('Helper', `<%= warning_text('${LINE}') %>`),
      'docs/owner.md': `---\nowner: ${LINE}\n---\n${formatGuide('Owner')}`,
      'docs/secret.md': `---\nstatus: ${JSON.stringify(secretSamples(1)[0]?.text)}\n---\n${formatGuide('Secret')}`,
      'docs/draft.md': `+++\ntitle = "Prices"\ndraft  = true\n+++\n${formatGuide('Prices')}`,
      'docs/debts.md': formatGuide('Debts', SPLIT_LINE),
      'docs/pin.md': SHORT_PAGE,
    });
    hub = await startHub({ args, program });
    const { dataDir } = hub;
    const runReleased = async (...words: string[]) =>
      succeeded(await runCommand(['hub', ...words, '--data-dir', dataDir], { cwd: tempDir(), env: shop.env, program }));
    const runPass = async (): Promise<string> => {
      const { stdout, stderr } = succeeded(await hubCommand(dataDir, 'mirror', '--now'));
      return stderr + stdout;
    };
    const listServed = async (): Promise<string> => (await listServedGuides(hub)).replaceAll(/shop\/docs\/|\.\S+/g, '');
    await runReleased('mirror', shop.dir, '--guides', '--yes');
    for (const name of ['1', 'shop/docs/debts.md', 'shop/docs/pin.md']) await runReleased('redact', name);
    shop.merge({ 'docs/copy.md': formatGuide('Copy', SPLIT_LINE) });
    await runReleased('mirror', '--now');
    assert.equal(await listServed(), 'comment draft helper kept-split kept owner secret');

    await hub.stop();
    hub = await startHub({ dataDir, args });
    const report = await runPass();
    assert.equal(await listServed(), 'kept-split kept');
    assert.match(report, /pin\.md.*Once it is cleaned/);

    // The stored document is now of the new reading, and an edit elsewhere loses no kept line.
    shop.merge({ 'docs/kept-split.md': formatGuide('Kept split', `${SPLIT_LINE}\n\nAsk us.`) });
    succeeded(await hubCommand(dataDir, 'mirror', '--allow', 'shop/docs/owner.md'));
    await runPass();
    assert.equal(await listServed(), 'kept-split kept owner');

    await hub.stop();
    hub = await startHub({ dataDir, args, program });
    await runReleased('mirror', '--now');
    assert.doesNotMatch(await listServed(), /copy|debts/);
    assert.match(await listServed(), /owner/);
  });

  it('have no images after an upgrade, and withhold the same ones after a rollback', async function () {
    this.timeout(400_000);
    const program = unpackReleasedProgram('4a09717');
    const shop = newUpstream('shop', {
      'docs/all.md': formatGuide('All', '![](1.png) ![](2.png) ![](3.png) ![](4.png)'),
      'docs/one.md': formatGuide('One', '![](1.png)'),
      'docs/two.md': formatGuide('Two', '![](2.png)'),
      'docs/three.md': formatGuide('Three', '![](3.png)'),
      ...Object.fromEntries([1, 2, 3, 4].map((width) => [`docs/${width}.png`, createPng(width)])),
    });
    hub = await startHub({ program });
    const { dataDir } = hub;
    const { token } = await registerClient(hub, 'web');
    const run = async (...words: string[]) => succeeded(await hubCommand(dataDir, ...words));
    const restart = async (options: { program?: string } = {}): Promise<void> => {
      await hub.stop();
      hub = await startHub({ dataDir, ...options });
      await run('mirror', '--now');
    };
    const readAll = async (): Promise<string[]> =>
      Object.values(await readImages(await visitPage(hub.address, token), '/v1/guide?project=shop&path=docs/all.md'));
    succeeded(
      await runCommand(['hub', 'mirror', shop.dir, '--guides', '--yes', '--data-dir', dataDir], {
        cwd: tempDir(),
        env: shop.env,
        program,
      }),
    );
    await restart();
    assert.deepEqual(await readAll(), []);
    await run('mirror', '--project', 'shop', '--images', '--yes');
    await run('hide', 'shop/docs/one.md');
    await run('redact', 'shop/docs/two.md');
    shop.merge({ 'docs/one.md': undefined, 'docs/two.md': undefined });

    await restart({ program });
    await run('hide', 'shop/docs/three.md');
    assert.equal(await listServedGuides(hub), 'shop/docs/all.md');
    await restart();
    assert.deepEqual(await readAll(), []);
    await run('mirror', '--project', 'shop', '--images', '--yes');
    assert.deepEqual(await readAll(), [HELD_IMAGE, HELD_IMAGE, HELD_IMAGE, '4 px']);
  });

  it('keep a line without an index, as after a restore, unless it has left the file and come back', async function () {
    this.timeout(400_000);
    const program = unpackReleasedProgram('4a09717');
    const toPages = (text: string, ...names: string[]) =>
      Object.fromEntries(names.map((name) => [`docs/${name}.md`, formatGuide(`Page ${name}`, text)]));
    const shop = newUpstream('shop', toPages(LINE, 'redacted', 'edited', 'reverted'));
    hub = await startHub({ program });
    const { dataDir } = hub;
    const runReleased = async (...words: string[]) =>
      succeeded(await runCommand(['hub', ...words, '--data-dir', dataDir], { cwd: tempDir(), env: shop.env, program }));
    await runReleased('mirror', shop.dir, '--guides', '--yes');
    await runReleased('redact', 'shop/docs/redacted.md');
    await hub.stop();
    shop.merge({ ...toPages(`${LINE}\n\nAsk first.`, 'edited'), ...toPages('', 'reverted') });
    shop.merge(toPages(LINE, 'reverted'));
    fs.rmSync(path.join(dataDir, 'guides'), { recursive: true });

    hub = await startHub({ dataDir });
    succeeded(await hubCommand(dataDir, 'mirror', '--now'));
    assert.match(await listServedGuides(hub), /^shop\/docs\/edited\.md$/);
  });
});
