/** The extension's details page and walkthrough, as VS Code renders them from the installed VSIX. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { until } from '../../../support/processes';
import { Driver } from '../support/driver';
import { makeProject } from '../support/fixture';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

interface Manifest {
  readonly contributes: { readonly walkthroughs: readonly { readonly steps: readonly { readonly title: string }[] }[] };
}

describe('the installed extension', function () {
  this.timeout(120_000);
  let bench: Workbench;
  let window: Driver;
  const { shots, ...setup } = uiSetup();

  before(async () => {
    bench = await openWorkbench(setup);
    window = new Driver(await bench.openWindow({ open: makeProject(`${bench.dir}/shop`) }), shots);
    await window.ready();
    await window.status(/ctx Hub/);
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await window.screenshot('failed-details').catch(() => undefined);
  });

  after(() => (bench as Workbench | undefined)?.close());

  it('has its own details page, with no broken images or links', async () => {
    await window.page.keyboard.press('Control+Shift+X');
    await window.page.locator('.extension-list-item', { hasText: 'ctx Hub' }).first().click();
    const details = window.page.frameLocator('iframe.webview').frameLocator('#active-frame');
    await details.getByRole('heading', { name: 'Get started' }).waitFor();
    await window.screenshot('60-details');
    assert.doesNotMatch(await details.locator('body').innerText(), /npm (ci|install|run|test)/);
    // VS Code removes the URL from any link or image that it won't load.
    assert.equal(await details.locator('img:not([src]), a:not([href]):not(#scroll-to-top)').count(), 0);
  });

  it('loads the screenshot of each walkthrough step from the VSIX', async () => {
    const { contributes } = JSON.parse(fs.readFileSync('package.json', 'utf8')) as Manifest;
    // VS Code hides the screenshots in a narrow editor.
    await window.page.setViewportSize({ width: 1600, height: 800 });
    await window.palette('Open Walkthrough', 'Welcome');
    await window.choose('Get Started with ctx Hub');
    const loaded = `[...document.querySelectorAll('.getting-started-media img')].find((image) => image.naturalWidth > 0)?.currentSrc`;
    const seen = new Set<string>();
    for (const { title } of contributes.walkthroughs.flatMap(({ steps }) => steps)) {
      await window.page.locator('.getting-started-step .step-title', { hasText: title }).click();
      await until(`the screenshot for "${title}" loads`, async () => {
        const source = await window.page.evaluate<string | undefined>(loaded);
        return source !== undefined && seen.size < seen.add(source).size;
      });
    }
    assert.equal(seen.size, 4);
    await window.screenshot('61-walkthrough');
  });
});
