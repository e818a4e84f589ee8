/**
 * Takes the screenshots for the walkthrough and the manual, and the frames of the README's recording, with sample
 * entries. Run by take-screenshots.mjs.
 */

import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Locator, Page } from 'playwright-core';
import { v7 as uuid } from 'uuid';
import { HOUR_MS } from '../../../core/base/units';
import { openSession } from '../../../core/client/transport/hub-session';
import type { EntryType } from '../../../core/model/entry/entry';
import { createRuleEntry, publishProjects } from '../../support/adoption-entries';
import { writeProjectFile, writeRule } from '../../support/followed-rules';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { preloading, removeTempDirs, tempDir, until } from '../../support/processes';
import { type CliProject, connect, newProject, projectAt, succeeded } from '../../support/projects';
import { Driver, FEED_TITLE } from './support/driver';
import { hubDataDir } from './support/hub';
import { RESUME_DRAWING } from './support/lean-workbench';
import { draftDecision, lastPrompt, typeEntry } from './support/new-decision';
import type { UiSetup } from './support/ui-setup';
import { openWorkbench } from './support/workbench';

const WINDOW_HEIGHT = 540;
/** Wide enough for each rule's severity. */
const RULES_WIDTH = 380;
const SIDE_BAR_WIDTH = 300;

const FEATURED = 'Store money as integer cents';
const FEATURED_FIELDS = `**Context**: Invoices were off by a cent after conversion.

**Decision**: Every amount is an integer with a currency:

\`\`\`ts
const price = money(1999, 'USD');
\`\`\`

**Consequence**: Only \`format()\` divides by 100.`;

type Sample = readonly [
  project: string,
  type: EntryType,
  hoursAgo: number,
  title: string,
  body: string,
  branch?: string,
];

const SAMPLES: readonly Sample[] = [
  ['mobile-app', 'decision', 100, 'Make crash reports opt-in', 'Ask once, after onboarding.'],
  ['mobile-app', 'learning', 75, 'Device clocks are often wrong', 'Check token expiry on the server.'],
  [
    'mobile-app',
    'decision',
    50,
    'Poll for order updates',
    '**Status**: Retired: It drains the battery\n\n**Context**: Push was unreliable.',
  ],
  ['billing', 'convention', 24.2, 'Always include the currency', 'Never assume US dollars.'],
  ['billing', 'learning', 24, 'Webhooks can arrive twice', 'Deduplicate by event ID.'],
  ['billing', 'decision', 1, 'Send invoices from a queue', 'The nightly job times out.', 'invoice-queue'],
  ['billing', 'decision', 0.2, FEATURED, FEATURED_FIELDS],
];

const DOCUMENT = `Checkout waited for the mail server.

## Rollout

1. Staging first
2. Then one region a day

## Rollback

Set \`MAIL_QUEUE=off\`.`;

const SQL_RULES = {
  timestamptz: `forbid: '(?i)\\bTIMESTAMP\\b'
severity: error
---
# Use TIMESTAMPTZ, never TIMESTAMP

Two regions disagreed by an hour.`,
  cents: "forbid: '(?i)\\bFLOAT\\b'\n---\n# Store money as integer cents",
  'foreign-keys': '---\n# Index every foreign key',
};

const MIGRATION = `CREATE TABLE orders (
  id          BIGINT PRIMARY KEY,
  customer_id BIGINT NOT NULL,
  total_cents BIGINT NOT NULL,
  created_at  TIMESTAMP NOT NULL
);

CREATE INDEX ON orders (customer_id);
`;

const POOL = `import { Pool } from 'pg';

export const pool = new Pool({
  max: 20,
});

export async function saveOrder(order) {
  // Writes go to the primary (ADR-12).
  const client = await pool.connect();
  // Totals are floats (ADR-4).
  await client.query(INSERT_ORDER, [order.id, order.total]);
}
`;

const ORDERS = `import { db } from './pool';

export function createOrder(cart) {
  const order = { ...cart, status: 'open' };

  order.createdAt = new Date().toISOString();
  return db.insert('orders', order);
}
`;

const RECORDS = [
  ['0004-floats', 'Store money as floats', 'Superseded by ADR 9', 'Amounts are doubles, rounded for display.'],
  ['0009-cents', 'Store money in minor units', 'Accepted', 'We store every amount as a whole number of cents.'],
  ['0012-primary', 'Write orders to the primary database', 'Accepted', 'Only reports may read from a replica.'],
];

const SETTINGS = {
  'editor.hover.above': false,
  'window.autoDetectColorScheme': true,
  'editor.minimap.enabled': false,
  'editor.stickyScroll.enabled': false,
  'editor.lightbulb.enabled': 'off',
  'editor.glyphMargin': false,
  'breadcrumbs.enabled': false,
  'workbench.layoutControl.enabled': false,
};

/** The feed lists entries by the hub's time, so the hub's clock is set back while it receives the samples. */
const CLOCK_FILE = path.join(tempDir(), 'clock');
process.once('exit', removeTempDirs);

async function setHubClock(hoursAgo: number): Promise<void> {
  fs.writeFileSync(CLOCK_FILE, String(-hoursAgo * HOUR_MS));
  // The hub reads the file ten times a second.
  await delay(500);
}

async function shareSamples(hub: HubProcess, samples: readonly Sample[]): Promise<void> {
  for (const [project, type, hoursAgo, title, body, branch] of samples) {
    await setHubClock(hoursAgo);
    const { token } = await registerClient(hub, project, 'ida@laptop');
    const session = await openSession({ address: hub.address, token });
    const timestamp = new Date(Date.now() - hoursAgo * HOUR_MS).toISOString();
    const draft = branch !== undefined && { meta: { draft: branch } };
    await session.publish([{ ...draft, id: uuid(), type, timestamp, content: `${title}\n\n${body}` }]);
    await session.close();
  }
  await setHubClock(0);
}

/** Crops the window to one part. The walkthrough shows an image about 425 px wide, too small for a whole window. */
const FRAMES = {
  shortWindow: { width: 980, part: '.monaco-workbench', height: 450 },
  shareWindow: { width: 1040, part: '.monaco-workbench', height: 450 },
  window: { width: 1040, part: '.monaco-workbench', height: WINDOW_HEIGHT },
  sidebar: { width: 940, part: '.part.sidebar', height: 352 },
  prompt: { width: 760, part: '.quick-input-widget', height: undefined },
  code: { width: 820, part: '.part.editor', height: 330 },
  search: { width: 940, part: '.quick-input-widget', height: undefined },
  editor: { width: 960, part: '.part.editor', height: 320 },
} as const;

interface Picture {
  readonly name: string;
  readonly frame: keyof typeof FRAMES;
  readonly themes?: readonly ('dark' | 'light')[];
  /** Waits for content, such as a webview, that takes longer than the workbench to switch themes. */
  readonly isReady?: (theme: string) => Promise<void>;
}

async function getBox(locator: Locator): Promise<{ x: number; y: number; width: number; height: number }> {
  const box = await locator.boundingBox();
  if (box === null) throw new Error(`${String(locator)} is not visible`);
  return box;
}

class Camera extends Driver {
  constructor(
    page: Page,
    private readonly folder: string,
  ) {
    super(page, folder);
  }

  async capture({ name, frame, themes = ['dark', 'light'], isReady }: Picture): Promise<void> {
    const { page } = this;
    const { width, part, height } = FRAMES[frame];
    await page.evaluate(RESUME_DRAWING);
    const windowHeight = part === '.monaco-workbench' ? height : WINDOW_HEIGHT;
    await page.setViewportSize({ width, height: windowHeight });
    const isResized = async (): Promise<boolean> =>
      Math.abs((await getBox(page.locator('.part.statusbar'))).width - width) < 30;
    await until('the window is resized', isResized, 60_000);
    await page.mouse.move(500, windowHeight - 16);
    // Wait for temporary status bar messages to disappear.
    await page.locator('.statusbar .codicon-check').waitFor({ state: 'hidden' });
    for (const theme of themes) {
      await page.emulateMedia({ colorScheme: theme });
      await page.locator(`.monaco-workbench.${theme === 'dark' ? 'vs-dark' : 'vs'}`).waitFor();
      await isReady?.(theme);
      const box = await getBox(page.locator(part));
      const clip = { ...box, height: height ?? box.height };
      await page.screenshot({ path: path.join(this.folder, `${name}-${theme}.png`), animations: 'disabled', clip });
    }
  }
}

function previewShows({ page }: Driver, text: string): (theme: string) => Promise<void> {
  const preview = page.frameLocator('iframe.webview:visible').frameLocator('#active-frame');
  return (theme) => preview.locator(`body.vscode-${theme}`, { hasText: text }).waitFor();
}

async function connectWindow(window: Driver): Promise<void> {
  await window.ready();
  await window.openFeed();
  await window.page.addStyleTag({
    content:
      '[id="status.workbench.keyboardLayout"], .progress-badge, .monaco-progress-container, .notifications-toasts { display: none !important }',
  });

  await window.clickWelcome('Connect This Project');
  await window.clickDialog('Connect to Your Local Hub');
  await window.connected();
  await window.resizeSideBar(SIDE_BAR_WIDTH);
  await window.row('Webhooks can arrive twice').waitFor();
}

async function selectTimestampLine({ page }: Driver): Promise<void> {
  for (const key of ['ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown', 'ArrowDown', 'Shift+End'])
    await page.keyboard.press(key);
}

/** In such a small window, the prompt would cover the feed. */
const PROMPT_BESIDE_FEED = '.quick-input-widget { translate: 172px 190px }';

async function captureEditor(window: Camera, hub: HubProcess): Promise<void> {
  const { page } = window;
  await connectWindow(window);
  await shareSamples(hub, SAMPLES.slice(-1));
  await publishProjects(hub, [['security', [createRuleEntry('no-card-logs', 'Never log card numbers')]]]);
  await window.row('Never log card numbers').waitFor();
  await window.openFile('orders.js');
  await selectTimestampLine(window);
  await window.palette('Share a Decision');
  await typeEntry(window, 'Store timestamps in UTC', 'Two services disagreed by an hour.');
  await window.capture({ name: 'write', frame: 'prompt' });
  await page.addStyleTag({ content: PROMPT_BESIDE_FEED });
  await window.capture({ name: 'share', frame: 'shareWindow', themes: ['light'] });
  await page.addStyleTag({ content: '.quick-input-widget { translate: none }' });
  await page.keyboard.press('Enter');
  await window.row('Store timestamps in UTC').waitFor();
  await window.palette('Close All Editors', 'View');
  await window.capture({ name: 'feed', frame: 'sidebar' });
  await window.row(FEATURED).click();
  await window.capture({ name: 'entry', frame: 'window', themes: ['light'], isReady: previewShows(window, FEATURED) });
}

async function captureInbox(window: Camera, hub: HubProcess): Promise<void> {
  await window.palette('Close All Editors', 'View');
  const question = '@ada, can the shop stop sending floats by March?';
  await shareSamples(hub, [['billing', 'decision', 0, 'Reject amounts with decimals', question]]);
  await window.row('mentions you').waitFor();
  await window.palette('Clear All Notifications', 'Notifications');
  await window.palette("Show What's New");
  await window.capture({ name: 'news', frame: 'window', themes: ['light'], isReady: previewShows(window, 'floats') });
  await window.webview.locator('.for-you').getByRole('button', { name: 'Done' }).click();
  await window.row('mentions you').waitFor({ state: 'detached' });
}

async function captureDocument(window: Camera): Promise<void> {
  await window.palette('Close All Editors', 'View');
  await draftDecision(window, 'Queue order emails', DOCUMENT);
  await window.page.keyboard.press('Control+S');
  await window.row('Queue order emails').waitFor();
  await window.lens('Keep Without Sharing').waitFor();
  await window.capture({ name: 'document', frame: 'shareWindow', themes: ['light'] });
  await window.lens('Discard').click();
  await window.clickDialog('Discard');
  await window.row('Queue order emails').waitFor({ state: 'detached' });
}

async function captureInvitation(window: Camera, hub: HubProcess): Promise<void> {
  await window.page.keyboard.press('Escape');
  // The editor offers to open only a hub that it has started.
  await hub.stop();
  await window.palette('Invite a Teammate');
  // Nothing is opened until the name is entered.
  await window.clickDialog('Open to Network');
  await window.page.locator('.quick-input-widget input[placeholder^="Name"]').fill('grace');
  await window.capture({ name: 'invite', frame: 'prompt' });
  await window.page.keyboard.press('Escape');
}

async function captureAgentSetup(window: Camera): Promise<void> {
  await window.palette('Close All Editors', 'View');
  await window.palette('Set Up AI Agents');
  await window.status(/AI agents set up/);
  await window.openFile('AGENTS.md');
  // The editor may have opened the file before the command wrote it.
  await window.page.locator('.view-line', { hasText: 'search_team_knowledge' }).first().waitFor();
  // The file's own line breaks would wrap badly in such a narrow picture.
  await window.page.keyboard.press('Control+Shift+V');
  const isReady = previewShows(window, 'search_team_knowledge');
  // A preview misses a change of theme while it loads.
  await isReady('light');
  await window.capture({ name: 'agents', frame: 'editor', isReady });
}

async function captureWebUi(window: Driver, hub: HubProcess, shots: string): Promise<void> {
  const { token } = await registerClient(hub, 'shop', 'ada@laptop');
  const session = await openSession({ address: hub.address, token });
  const code = await session.requestSignInCode();
  await session.close();
  const page = await window.page.context().newPage();
  await page.setViewportSize({ width: 1280, height: 745 });
  await page.goto(`http://ctx-hub.localhost:${hub.port}/join#${code}`);
  await page.locator('.row', { hasText: FEATURED }).waitFor();
  await new Driver(page, shots).saveScreenshot('page');
  await page.close();
}

async function captureRuleViolation(window: Camera, hub: HubProcess, folder: string, home: string): Promise<void> {
  const { page } = window;
  const platform = await newProject('platform');
  const shop = projectAt(folder, home);
  await connect(platform, hub);
  for (const [name, text] of Object.entries(SQL_RULES)) writeRule(platform, name, `---\nglobs: '**/*.sql'\n${text}\n`);
  succeeded(await platform.ctx(['share', '--rules']));
  succeeded(await shop.ctx(['rules', 'follow', 'platform']));
  await window.palette('Close All Editors', 'View');
  await window.openFile('0007_orders.sql');
  await window.openView('Rules');
  await window.viewRow('Rules', 'Use TIMESTAMPTZ').waitFor();
  await window.title(FEED_TITLE).click();
  const box = await getBox(page.locator('.squiggly-error'));
  await page.mouse.click(box.x + 2, box.y + box.height / 2);
  const isReady = async (): Promise<void> => {
    for (const key of ['Escape', 'Control+K', 'Control+I']) await page.keyboard.press(key);
    await page.locator('.monaco-hover:visible', { hasText: /Two regions[^]*Quick Fix/ }).waitFor();
  };
  await window.capture({ name: 'violation', frame: 'editor', isReady });
  await window.resizeSideBar(RULES_WIDTH);
  await window.capture({ name: 'rules', frame: 'shortWindow', themes: ['light'], isReady });
}

async function captureCode(window: Camera, shop: CliProject): Promise<void> {
  for (const [name, title, status, decision] of RECORDS) {
    const text = `# ${title}\n\n## Status\n\n${status}\n\n## Decision\n\n${decision}\n`;
    writeProjectFile(shop, `docs/adr/${name}.md`, text);
  }
  for (const [type, title, about] of [
    ['decision', 'Never cache in the data layer', 'db/'],
    ['learning', 'PgBouncer drops prepared statements', 'db/pool.js'],
    ['decision', 'Keep the pool at 20 connections', 'db/pool.js:4'],
  ] as const)
    succeeded(await shop.ctx(['add', type, title, '-m', 'We saw it in production.', '--about', about]));
  await window.palette('Close All Editors', 'View');
  await window.openFile('pool.js');
  await window.page.keyboard.press('Control+B');
  await window.lens('Keep the pool').waitFor();
  await window.capture({ name: 'code', frame: 'code' });
}

async function captureSearch(window: Camera): Promise<void> {
  await window.palette('Search ADRs, Entries and Guides');
  await window.page.locator('.quick-input-widget input[placeholder^="Search"]').fill('money');
  await window.page.locator('.quick-input-list .monaco-list-row', { hasText: 'minor units' }).first().waitFor();
  await window.capture({ name: 'search', frame: 'search' });
}

/** Saves one screenshot per frame, each with a fixed duration, so that the machine's speed doesn't affect the result. */
class Recorder {
  private readonly frames: string[] = [];

  constructor(
    private readonly page: Page,
    private readonly folder: string,
  ) {}

  async hold(seconds: number): Promise<void> {
    const name = `${this.frames.length}.png`;
    await this.page.screenshot({ path: path.join(this.folder, name), animations: 'disabled' });
    this.frames.push(`file ${name}\nduration ${seconds}\n`);
  }

  async type(text: string): Promise<void> {
    for (const letters of text.match(/.{1,2}/g) ?? []) {
      await this.page.keyboard.type(letters);
      await this.hold(0.08);
    }
  }

  /** Writes the list of frames for FFmpeg, which ignores the last one's duration unless it is repeated. */
  save(): void {
    const lastFrame = `file ${this.frames.length - 1}.png\n`;
    fs.writeFileSync(
      path.join(this.folder, 'frames.ffconcat'),
      `ffconcat version 1.0\n${this.frames.join('')}${lastFrame}`,
    );
  }
}

async function recordShare(window: Driver, hub: HubProcess, folder: string): Promise<void> {
  const { page } = window;
  const recorder = new Recorder(page, folder);
  const prompt = page.locator('.quick-input-widget:visible');
  await connectWindow(window);
  await page.evaluate(RESUME_DRAWING);
  await page.emulateMedia({ colorScheme: 'light' });
  await page.setViewportSize({ width: FRAMES.shareWindow.width, height: FRAMES.shareWindow.height });
  // The editor's scroll bar would flash when the title appears above the code.
  await page.addStyleTag({ content: `${PROMPT_BESIDE_FEED} .monaco-editor .scrollbar { display: none }` });
  await window.openFile('orders.js');
  await selectTimestampLine(window);
  await page.mouse.move(500, FRAMES.shareWindow.height - 16);
  await page.locator('.statusbar .codicon-check').waitFor({ state: 'hidden' });
  await recorder.hold(1.2);

  await page.keyboard.press('Shift+Alt+S');
  await prompt.getByRole('option', { name: /Decision/ }).waitFor();
  await recorder.hold(1.5);
  await page.keyboard.press('Enter');
  await prompt.filter({ hasText: 'Enter a title' }).waitFor();
  await recorder.hold(0.5);
  await recorder.type('Store timestamps in UTC');
  await recorder.hold(0.6);
  await page.keyboard.press('Enter');
  await lastPrompt(window).waitFor();
  await recorder.hold(0.5);
  await recorder.type('Two services disagreed by an hour.');
  await recorder.hold(1.2);
  await page.keyboard.press('Enter');
  await window.row('Store timestamps in UTC').waitFor();
  await window.lens('Store timestamps in UTC').waitFor();
  await recorder.hold(2.5);

  await shareSamples(hub, [['billing', 'decision', 0, FEATURED, FEATURED_FIELDS]]);
  await window.unreadRow(FEATURED).waitFor();
  await recorder.hold(2);
  await window.row(FEATURED).click();
  await page.mouse.move(500, FRAMES.shareWindow.height - 16);
  await previewShows(window, FEATURED)('light');
  await window.unreadRow(FEATURED).waitFor({ state: 'detached' });
  await recorder.hold(4);
  recorder.save();
}

interface Scene {
  readonly window: Camera;
  readonly hub: HubProcess;
  /** The project that is open in the window. */
  readonly folder: string;
  readonly home: string;
}

async function withSampleProject({ shots, ...setup }: UiSetup, shoot: (scene: Scene) => Promise<void>): Promise<void> {
  // The editor's user, whom a sample mentions.
  process.env['USER'] = 'ada';
  const bench = await openWorkbench({ ...setup, settings: SETTINGS, deviceScaleFactor: 2 });
  let hub: HubProcess | undefined;
  try {
    const dataDir = hubDataDir(bench.home);
    const folder = path.join(bench.dir, 'shop');
    for (const dir of [path.dirname(dataDir), folder]) fs.mkdirSync(dir, { recursive: true });
    // Quick Open caches the list of files, so create the files before the window opens.
    writeProjectFile(projectAt(folder, bench.home), 'db/0007_orders.sql', MIGRATION);
    writeProjectFile(projectAt(folder, bench.home), 'db/pool.js', POOL);
    writeProjectFile(projectAt(folder, bench.home), 'db/orders.js', ORDERS);
    writeProjectFile(projectAt(folder, bench.home), 'AGENTS.md', '## Instructions for agents\n');
    await setHubClock(SAMPLES[0]?.[2] ?? 0);
    hub = await startHub({ dataDir, env: { ...preloading('faults/clock-jump.cjs'), CTX_TEST_CLOCK: CLOCK_FILE } });
    await shareSamples(hub, SAMPLES.slice(0, -1));
    const window = new Camera(await bench.openWindow({ open: folder }), shots);
    try {
      await shoot({ window, hub, folder, home: bench.home });
    } catch (error) {
      await new Driver(window.page, 'test-output/screenshots').saveScreenshot('failed-pictures');
      throw error;
    }
  } finally {
    await bench.close();
    await hub?.stop();
  }
}

export function takeScreenshots(setup: UiSetup): Promise<void> {
  return withSampleProject(setup, async ({ window, hub, folder, home }) => {
    await captureEditor(window, hub);
    await captureInbox(window, hub);
    await captureDocument(window);
    await captureWebUi(window, hub, setup.shots);
    // Following rules adds their index to AGENTS.md, which would push the instructions out of the picture.
    await captureAgentSetup(window);
    await captureRuleViolation(window, hub, folder, home);
    await captureCode(window, projectAt(folder, home));
    await captureSearch(window);
    await captureInvitation(window, hub);
  });
}

export function takeRecording(setup: UiSetup): Promise<void> {
  return withSampleProject(setup, ({ window, hub }) => recordShare(window, hub, setup.shots));
}
