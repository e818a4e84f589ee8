/** An operator who gave `--images` to 0.12.0 has agreed only to the images of guides and ADRs. */

import assert from 'node:assert/strict';
import { HELD_IMAGE } from '../../hub/mirror/messages';
import { type HubProcess, registerClient, startHub } from '../support/hub-process';
import { createPng, formatIllustratedEntry, readImages } from '../support/images';
import { freePort } from '../support/ports';
import { removeTempDirs, tempDir } from '../support/processes';
import { succeeded } from '../support/projects';
import { unpackReleasedProgram } from '../support/released';
import { runCommand } from '../support/run-command';
import { newUpstream } from '../support/upstream';
import { visitPage } from '../support/web-ui-client';

describe("entries' images and 0.12.0 (needs Git history)", () => {
  let hub: HubProcess;

  after(async () => {
    await hub.kill9();
    removeTempDirs();
  });

  it('wait for --images after an upgrade, and a rollback keeps a withheld one back', async function () {
    this.timeout(300_000);
    const released = { program: unpackReleasedProgram('f6ba083') };
    const args = ['--port', String(await freePort()), '--no-rate-limit'];
    const shop = newUpstream('shop', {
      '.context/LEARNINGS.md': formatIllustratedEntry('queue', 'images/queue.png'),
      '.context/images/queue.png': createPng(1),
      'docs/gallery.md': '# Gallery\n\n![](a.png)\n',
      'docs/a.png': createPng(1),
    });
    let version: { readonly program?: string } = released;
    hub = await startHub({ args, ...version });
    const { dataDir } = hub;
    const { token } = await registerClient(hub, 'web');

    const run = async (...command: string[]): Promise<string> => {
      const options = { cwd: tempDir(), env: shop.env, ...version };
      const { stdout, stderr } = succeeded(await runCommand(['hub', ...command, '--data-dir', dataDir], options));
      return stderr + stdout;
    };
    const switchTo = async (next: typeof version): Promise<string> => {
      version = next;
      await hub.stop();
      hub = await startHub({ dataDir, args, ...version });
      return run('mirror', '--now');
    };
    const read = async (url: string) => readImages(await visitPage(hub.address, token), url);
    const readGallery = () => read('/v1/guide?project=shop&path=docs/gallery.md');

    await run('mirror', shop.dir, '--guides', '--images', '--yes');
    await switchTo({});
    assert.match(await run('mirror'), /Not published until you repeat --images: the images of 1 entry/);
    await run('mirror', '--project', 'shop', '--guides', '--yes');
    assert.match(await run('mirror', shop.dir, '--images', '--dry-run'), /Publishes 2 images/);
    assert.deepEqual(await read('/v1/entries/1'), {});
    assert.deepEqual(await readGallery(), { 'a.png': '1 px' });

    await run('mirror', '--project', 'shop', '--images', '--yes');
    assert.deepEqual(await read('/v1/entries/1'), { 'images/queue.png': '1 px' });

    await run('redact', '1');
    await run('mirror', '--now');
    await switchTo(released);
    assert.deepEqual(await readGallery(), { 'a.png': HELD_IMAGE });
  });
});
