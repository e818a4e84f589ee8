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
import { receiveProposal, shareAgreedProposal } from './proposals';
import { BUSY_TITLE, type Team, texts } from './team';

const EXTENSION_HOST: Client = { listPids: () => listProcesses(/--type=extensionHost/), quietMs: 400 };

type Programs = Pick<WorkbenchOptions, 'install' | 'chrome'>;

async function withWindow(team: Team, programs: Programs, use: (window: Driver) => Promise<Costs>): Promise<Costs> {
  const { cwd, env } = team.shop;
  const workbench = await openWorkbench({ ...programs, development: true, env: { HOME: env['HOME'] ?? '' } });
  try {
    const payload = [['extensionDevelopmentPath', workbench.uri(path.resolve('.'))] as const];
    return await use(new Driver(await workbench.openWindow({ open: cwd, payload }), workbench.dir));
  } finally {
    await workbench.close();
  }
}

async function waitForFeed(window: Driver): Promise<void> {
  await window.openFeed();
  await waitUntilIdle(EXTENSION_HOST.listPids(), EXTENSION_HOST.quietMs);
}

async function closeEditors(window: Driver): Promise<void> {
  await window.palette('Close All Editors', 'View');
  await window.page.locator('iframe.webview').waitFor({ state: 'detached' });
}

async function search(window: Driver, query: string): Promise<void> {
  await window.palette('Search ADRs, Entries and Guides');
  await window.page.locator('.quick-input-widget input[placeholder^="Search entries"]').fill(query);
  await window.page.locator('.quick-input-list .monaco-list-row').first().waitFor();
}

async function openEntry(window: Driver, number: number, title: string): Promise<void> {
  await search(window, `#${number}`);
  await window.page.keyboard.press('Enter');
  await window.webview.locator('h1', { hasText: title }).waitFor();
}

export function measureEditor(team: Team, rounds: number, programs: Programs): Promise<Costs> {
  fs.rmSync(ctxHome(team.shop.env, 'received'), { recursive: true });
  return withWindow(team, programs, async (window) => {
    const firstSync = await measure(team, { ...EXTENSION_HOST, quietMs: 1_000 }, async () => {
      await window.ready();
      await window.status(/unread/);
      await window.connected();
    });
    await waitForFeed(window);
    return { 'first sync': firstSync, ...(await useWindow(team, window, rounds)) };
  });
}

function useWindow(team: Team, window: Driver, rounds: number): Promise<Costs> {
  const { page, webview } = window;
  const use = (action: () => Promise<unknown>): Promise<Cost> => measure(team, EXTENSION_HOST, action);
  const readLogSize = (): number => fs.statSync(logFile(team.hub.dataDir)).size;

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
        await closeEditors(window);
      }),
    search: (round) =>
      use(async () => {
        await search(window, texts.askedAt(round).words);
        await page.keyboard.press('Escape');
      }),
    show: () => use(() => openEntry(window, team.busyEntry.sequence, BUSY_TITLE)),
    reply: (round) =>
      use(async () => {
        const text = `It has worked since day ${round}.`;
        await webview.locator('.reply-box textarea').fill(text);
        await page.keyboard.press('Control+Enter');
        await webview.locator('.remark', { hasText: text }).waitFor();
        await closeEditors(window);
      }),
  });
}

export const measureDecidingInEditor = (team: Team, rounds: number, programs: Programs): Promise<Costs> =>
  withWindow(team, programs, async (window) => {
    const { webview } = window;
    const use = (action: () => Promise<unknown>): Promise<Cost> => measure(team, EXTENSION_HOST, action);
    await window.ready();
    await window.connected();
    await waitForFeed(window);

    return measureRounds(rounds, {
      'show a proposal': async (round) => {
        const { number, title } = await receiveProposal(team, `Keep carrier ${round}`, round);
        await window.row(title).waitFor();
        await waitForFeed(window);
        return use(() => openEntry(window, number, title));
      },
      agree: () =>
        use(async () => {
          await webview.getByRole('region', { name: 'Replies' }).getByRole('button', { name: 'Agree' }).click();
          await webview.locator('.tally', { hasText: 'Agreed: ada' }).waitFor();
          await closeEditors(window);
        }),
      accept: async (round) => {
        const { number, title } = await shareAgreedProposal(team, `Rent warehouse ${round}`, round);
        await waitForFeed(window);
        await openEntry(window, number, title);
        await webview.locator('.tally', { hasText: 'Agreed: bob' }).waitFor();
        await waitForFeed(window);
        return use(async () => {
          await webview.getByRole('link', { name: 'Accept…' }).click();
          await window.clickDialog('Accept');
          await window.answer([['stay in Git', 'In March.']]);
          await webview.getByText('In March.').first().waitFor();
          await closeEditors(window);
        });
      },
    });
  });
