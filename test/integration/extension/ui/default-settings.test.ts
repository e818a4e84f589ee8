/** The first run in a default VS Code profile: untrusted folders, the details page and the walkthrough. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { Locator } from 'playwright-core';
import { type HubProcess, startHub } from '../../../support/hub-process';
import { until } from '../../../support/processes';
import { story } from '../../../support/story';
import { Driver } from '../support/driver';
import { hubDataDir } from '../support/hub';
import { shareEntry } from '../support/new-decision';
import { shareAs } from '../support/team-hub';
import { uiSetup } from '../support/ui-setup';
import { openWorkbench, type Workbench } from '../support/workbench';

interface Manifest {
  readonly contributes: { readonly walkthroughs: readonly { readonly steps: readonly { readonly title: string }[] }[] };
}

/** The maximum number of clicks allowed between opening a folder and sharing an entry. */
const MAX_CLICKS = 4;
const SIDE_BAR_PX = 220;

story('a default VS Code profile', function () {
  this.timeout(300_000);
  let bench: Workbench;
  let hub: HubProcess;
  let last: Driver | undefined;
  const { shots, ...setup } = uiSetup();

  before(async () => {
    const settings = {
      // Lets the screenshots switch themes.
      'window.autoDetectColorScheme': true,
    };
    bench = await openWorkbench({ ...setup, settings, workspaceTrust: true, asItComes: true });
    // Someone else already shares entries with the hub on this machine.
    const dataDir = hubDataDir(bench.home);
    fs.mkdirSync(path.dirname(dataDir), { recursive: true });
    hub = await startHub({ dataDir });
    await shareAs(hub, 'first', [
      { type: 'decision', content: 'Primary keys are ULIDs\n\n**Decision**: With a prefix' },
    ]);
  });

  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await last?.saveScreenshot('failed-as-it-comes').catch(() => undefined);
  });

  after(async () => {
    await (bench as Workbench | undefined)?.close();
    await (hub as HubProcess | undefined)?.stop();
  });

  async function open(name: string): Promise<Driver> {
    const folder = path.join(bench.dir, name);
    fs.mkdirSync(folder);
    last = new Driver(await bench.openWindow({ open: folder }), shots);
    await last.ready();
    return last;
  }

  /** Opening a window takes longer than most tests. */
  async function reuseWindow(): Promise<Driver> {
    const window = last ?? (await open('fourth'));
    await window.page.emulateMedia({ forcedColors: 'none', colorScheme: 'light' });
    await window.palette('Close All Editors', 'View');
    return window;
  }

  const trustIt = ({ trustPage }: Driver): Locator => trustPage.locator('.monaco-button', { hasText: /^Trust$/ });
  const FIELDS = ['Weeks start on Saturday', 'Reports differed'] as const;

  it(`a second project shares its first entry after at most ${MAX_CLICKS} clicks, on a narrow side bar`, async () => {
    const window = await open('second');
    const { page } = window;
    await page.evaluate('globalThis.clicks = 0; addEventListener("mousedown", () => clicks++, true)');
    await window.openFeed();
    await window.clickWelcome('Connect This Project');
    await trustIt(window).click();
    await window.dialog('Everyone on the hub can read').waitFor();
    await window.clickDialog('Connect to Your Local Hub');
    await window.row('first').waitFor();
    await window.palette('Share a Decision');
    await shareEntry(window, ...FIELDS);
    await window.toasts('Shared as #').waitFor();
    const clicks = await page.evaluate<number>('clicks');
    console.log(`      ${clicks} clicks`);
    assert.ok(clicks <= MAX_CLICKS, `${clicks} clicks`);
    await window.resizeSideBar(SIDE_BAR_PX);
    await window.row('Primary keys are ULIDs').waitFor();
    await window.screenshot('50-narrow');
    await window.clickRow('Primary keys are ULIDs');
    const preview = page.frameLocator('iframe.webview').frameLocator('#active-frame');
    await preview.locator('h1', { hasText: 'Primary keys are ULIDs' }).waitFor();
    await window.screenshot('51-narrow-entry');
  });

  it('works with only the keyboard, in high contrast mode', async () => {
    const window = await open('third');
    const { page } = window;
    await page.emulateMedia({ forcedColors: 'active', colorScheme: 'dark' });
    await window.palette('Start Sharing on This Machine');
    await trustIt(window).waitFor();
    await page.keyboard.press('Control+Enter');
    await window.dialog('Everyone on the hub can read').waitFor();
    await page.keyboard.press('Enter');
    await window.connected();
    await window.palette('Share a Decision');
    await shareEntry(window, ...FIELDS);
    await window.toasts('Shared as #').waitFor();
    await window.palette('Focus on Feed View');
    const focused = page.locator('.sidebar .monaco-list:focus .monaco-list-row.focused');
    await window.row('Weeks').waitFor();
    await window.row('Primary keys are ULIDs').waitFor();
    // On first use, VS Code focuses the view before loading its rows.
    await window.palette('Focus on Feed View');
    await page.locator('.sidebar .monaco-list:focus').waitFor();
    // Typing in the list jumps to a row.
    await page.keyboard.type('Primary');
    await focused.filter({ hasText: 'Primary keys are ULIDs' }).waitFor();
    await page.keyboard.press('Enter');
    await page.locator('.tab.active', { hasText: 'Primary keys are ULIDs' }).waitFor();
    await page.frameLocator('iframe.webview').frameLocator('#active-frame').locator('h1').waitFor();
    await focused.filter({ hasText: 'Primary keys are ULIDs' }).waitFor();
    await window.screenshotThemes('52-keyboard', (theme) => window.webviewHasTheme(theme));
  });

  it("shows the extension's details page, with no broken images or links", async () => {
    const window = await reuseWindow();
    await window.page.keyboard.press('Control+Shift+X');
    await window.page.locator('.extension-list-item', { hasText: 'ctx Hub' }).first().click();
    const details = window.page.frameLocator('iframe.webview:visible').frameLocator('#active-frame');
    await details.getByRole('heading', { name: 'Get started' }).waitFor();
    await window.screenshot('60-details');
    assert.doesNotMatch(await details.locator('body').innerText(), /npm (ci|install|run|test)/);
    // VS Code removes the URL from any link or image that it won't load.
    assert.equal(await details.locator('img:not([src]), a:not([href]):not(#scroll-to-top)').count(), 0);
  });

  it('loads the screenshot of each walkthrough step from the VSIX', async () => {
    const window = await reuseWindow();
    const { contributes } = JSON.parse(fs.readFileSync('package.json', 'utf8')) as Manifest;
    // VS Code hides the screenshots in a narrow editor.
    await window.page.setViewportSize({ width: 1920, height: 800 });
    await window.palette('Open Walkthrough', 'Welcome');
    await window.choose('Get Started with ctx Hub');
    const loaded = `[...document.querySelectorAll('.getting-started-media img')].find((image) => image.naturalWidth > 0)?.currentSrc`;
    const seen = new Set<string>();
    const steps = contributes.walkthroughs.flatMap((walkthrough) => walkthrough.steps);
    for (const { title } of steps) {
      await window.page.locator('.getting-started-step .step-title', { hasText: title }).click();
      await until(`the screenshot for "${title}" loads`, async () => {
        const source = await window.page.evaluate<string | undefined>(loaded);
        if (source === undefined || seen.has(source)) return false;
        seen.add(source);
        return true;
      });
    }
    assert.ok(steps.length >= 4);
    assert.equal(seen.size, steps.length);
    await window.screenshot('61-walkthrough');
  });
});
