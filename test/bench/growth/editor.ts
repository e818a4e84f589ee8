/** The features in a real VS Code, with the feed open. The client is the extension host, with its child processes. */

import fs from 'node:fs';
import path from 'node:path';
import { ctxHome } from '../../../core/machine/files/platform';
import { Driver } from '../../integration/extension/support/driver';
import { lastPrompt } from '../../integration/extension/support/new-decision';
import { openWorkbench, type WorkbenchOptions } from '../../integration/extension/support/workbench';
import { logFile } from '../../support/hub-log';
import { until } from '../../support/processes';
import { type Client, type Cost, type Costs, listProcesses, measure, measureRounds, waitUntilIdle } from './meter';
import { BUSY_TITLE, type Team, texts } from './team';

const EXTENSION_HOST: Client = { listPids: () => listProcesses(/--type=extensionHost/), quietMs: 400 };

export async function measureEditor(
  team: Team,
  rounds: number,
  programs: Pick<WorkbenchOptions, 'install' | 'chrome'>,
): Promise<Costs> {
  const { cwd, env } = team.shop;
  fs.rmSync(ctxHome(env, 'received'), { recursive: true });
  const workbench = await openWorkbench({ ...programs, development: true, env: { HOME: env['HOME'] ?? '' } });
  try {
    const payload = [['extensionDevelopmentPath', workbench.uri(path.resolve('.'))] as const];
    const window = new Driver(await workbench.openWindow({ open: cwd, payload }), workbench.dir);
    const firstSync = await measure(team, { ...EXTENSION_HOST, quietMs: 1_000 }, async () => {
      await window.ready();
      await window.status(/unread/);
      await window.connected();
    });
    await window.openFeed();

    await waitUntilIdle(EXTENSION_HOST.listPids(), EXTENSION_HOST.quietMs);
    return {
      'first sync': firstSync,
      ...(await useWindow(team, window, rounds)),
    };
  } finally {
    await workbench.close();
  }
}

function useWindow(team: Team, window: Driver, rounds: number): Promise<Costs> {
  const { page, webview } = window;
  const use = (action: () => Promise<unknown>): Promise<Cost> => measure(team, EXTENSION_HOST, action);
  const readLogSize = (): number => fs.statSync(logFile(team.hub.dataDir)).size;
  const closeEditors = async (): Promise<void> => {
    await window.palette('Close All Editors', 'View');
    await page.locator('iframe.webview').waitFor({ state: 'detached' });
  };
  const search = async (query: string): Promise<void> => {
    await window.palette('Search ADRs, Entries and Guides');
    await page.locator('.quick-input-widget input[placeholder^="Search entries"]').fill(query);
    await page.locator('.quick-input-list .monaco-list-row').first().waitFor();
  };

  return measureRounds(rounds, {
    share: (round) =>
      use(async () => {
        await window.palette('Share a Decision');
        await window.answer([['Enter a title', `Archive invoice ${round}`]]);
        await lastPrompt(window).waitFor();
        await page.keyboard.insertText('Auditors ask for it.');
        const logSize = readLogSize();
        await page.keyboard.press('Enter');
        await until('the hub has the entry', () => readLogSize() > logSize);
      }),
    'status, when an entry arrives': (round) => use(() => team.receive(`Clock ${round} drifts\n\nBy a minute a week.`)),
    'For you, when a mention arrives': (round) =>
      use(async () => {
        await team.receive(`Drop fax ${round}\n\n@ada, do you mind?`);
        await window.row(`Drop fax ${round}`).waitFor();
      }),
    feed: () =>
      use(async () => {
        await window.palette("Show What's New");
        await webview.locator('.item').nth(99).waitFor();
        await closeEditors();
      }),
    search: (round) =>
      use(async () => {
        await search(texts.askedAt(round).words);
        await page.keyboard.press('Escape');
      }),
    show: () =>
      use(async () => {
        await search(`#${team.busyEntry.sequence}`);
        await page.keyboard.press('Enter');
        await webview.locator('h1', { hasText: BUSY_TITLE }).waitFor();
      }),
    reply: (round) =>
      use(async () => {
        const text = `It has worked since day ${round}.`;
        await webview.locator('.reply-box textarea').fill(text);
        await page.keyboard.press('Control+Enter');
        await webview.locator('.remark', { hasText: text }).waitFor();
        await closeEditors();
      }),
  });
}
