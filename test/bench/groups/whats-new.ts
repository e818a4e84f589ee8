/** Opens What's New with 5,000 unread entries in a real VS Code, with and without replies, and marks one project's entries as read. */

import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { Driver } from '../../integration/extension/support/driver';
import { makeProject } from '../../integration/extension/support/fixture';
import { shareAs } from '../../integration/extension/support/team-hub';
import type { Workbench } from '../../integration/extension/support/workbench';
import { startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { connect, projectAt, succeeded } from '../../support/projects';
import type { Bench } from '../bench';
import { addReplies, MAX_SLOWDOWN } from '../replies';
import { atMost, figureRow, missingRow, type Row } from '../report';
import { median } from '../statistics';
import { createExtensionFolder, type ServerScript } from './editor';

const GROUP = 'whats-new';
const ENTRY_COUNTS = { billing: 3_500, platform: 500, web: 500, mobile: 500 };
const SCENARIO = '5,000 unread entries';
const GOAL_MS = 1_000;

const FIGURES = {
  first: 'click to 100 entries, first time in a window',
  later: 'click to 100 entries, later',
  marking: "marking a project's 3,500 entries as read",
};
type Figures = Readonly<Record<keyof typeof FIGURES, number>>;

/** Runs in the window. */
const RECORD_CLICK = "addEventListener('click', () => (globalThis.clickTime = Date.now()), true)";
const POLL_MS = 10;
const DEADLINE_MS = 60_000;

function createContent(index: number): string {
  const paragraphs = [
    `Retry webhook ${index} with exponential backoff`,
    '**Context**: Two teams had solved this in two ways, and customers noticed the difference.',
    `**Rationale**: One way is easier to explain.${index % 5 === 0 ? ' See `src/webhooks/retry.ts`.' : ''}`,
    ...(index % 10 === 1 ? ['```ts\nconst delayMs = 2 ** attempt * 100;\n```'] : []),
  ];
  return paragraphs.join('\n\n');
}

async function measureWindow(window: Driver, rounds: number): Promise<Figures> {
  const { page, webview } = window;
  await window.ready();
  await window.connected();
  await page.evaluate(RECORD_CLICK);
  const open = async (): Promise<number> => {
    await page.locator('.statusbar-item', { hasText: '5,000 unread' }).click();
    const clickTime = await page.evaluate<number>('clickTime');
    const entry = webview.locator('.item').nth(99);
    // Playwright's own waiting checks only every half second after a while.
    while (!(await entry.isVisible().catch(() => false))) {
      if (Date.now() - clickTime > DEADLINE_MS) throw new Error("What's New didn't open");
      await sleep(POLL_MS);
    }
    return Date.now() - clickTime;
  };
  const first = await open();
  const laterTimes: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await window.palette('Close All Editors', 'View');
    await page.locator('iframe.webview').waitFor({ state: 'detached' });
    laterTimes.push(await open());
  }
  const button = webview.getByRole('button', { name: 'Mark as Read: billing' });
  await button.focus();
  const start = performance.now();
  await page.keyboard.press('Enter');
  await webview.getByRole('status').filter({ hasText: '1,500 unread' }).waitFor();
  return { first, later: median(laterTimes), marking: performance.now() - start };
}

async function measureRun(workbench: Workbench, rounds: number, hasReplies: boolean): Promise<Figures> {
  const { Driver: Window } = await import('../../integration/extension/support/driver');
  const hub = await startHub({ args: ['--no-rate-limit'] });
  try {
    const project = projectAt(makeProject(path.join(workbench.dir, 'shop')), workbench.home);
    await connect(project, hub);
    for (const [name, length] of Object.entries(ENTRY_COUNTS))
      await shareAs(
        hub,
        name,
        Array.from({ length }, (_, index) => ({ type: 'decision', content: createContent(index) })),
      );
    if (hasReplies) await addReplies(hub);
    succeeded(await project.ctx(['sync']));
    const extensions = path.join(workbench.dir, 'development');
    createExtensionFolder(extensions, '.');
    const page = await workbench.openWindow({
      open: project.dir,
      payload: [['extensionDevelopmentPath', workbench.uri(extensions)]],
    });
    return await measureWindow(new Window(page, workbench.dir), rounds);
  } finally {
    await hub.stop();
    removeTempDirs();
  }
}

export async function whatsNewGroup(bench: Bench): Promise<readonly Row[]> {
  const script = (await import(pathToFileURL('scripts/programs/vscode-server.mjs').href)) as ServerScript;
  const obstacle = script.serverObstacle();
  if (obstacle !== undefined) return [missingRow({ group: GROUP, name: SCENARIO, against: '', note: obstacle })];
  // Loaded on demand, because the other groups don't need a browser.
  const { openWorkbench } = await import('../../integration/extension/support/workbench');
  const install = script.ensureServer(script.CURRENT_VERSION);
  const chrome = script.ensureChrome();
  const runs: Figures[] = [];
  const runsWithReplies: Figures[] = [];
  for (let run = 0; run < (bench.quick ? 1 : 3); run++) {
    bench.say("opening What's New");
    for (const hasReplies of [false, true]) {
      const workbench = await openWorkbench({ install, chrome, development: true, isMeasured: true });
      const figures = await measureRun(workbench, bench.quick ? 3 : 5, hasReplies).finally(workbench.close);
      (hasReplies ? runsWithReplies : runs).push(figures);
    }
  }

  const rows = Object.entries(FIGURES).map(([key, name]) =>
    figureRow({
      group: GROUP,
      name: `${SCENARIO}, ${name}`,
      ours: median(runs.map((figures) => figures[key as keyof Figures])),
      unit: 'ms',
      durability: '',
      ...(key !== 'marking' && { goal: atMost(GOAL_MS) }),
    }),
  );
  const getLaterMs = (list: readonly Figures[]): number => median(list.map(({ later }) => later));
  const repliesRow = figureRow({
    group: GROUP,
    name: `${SCENARIO} and 5,000 replies, ${FIGURES.later}`,
    ours: getLaterMs(runsWithReplies),
    unit: 'ms',
    durability: '',
    goal: atMost(Math.round(getLaterMs(runs) * MAX_SLOWDOWN)),
  });
  return [...rows, repliesRow];
}
