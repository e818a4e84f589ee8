/** The features of the web UI, in Chromium. The client is the page's renderer process. */

import type { Page } from 'playwright-core';
import { launchChrome } from '../../support/chrome';
import { projectSession } from '../../support/people';
import { type Client, type Cost, type Costs, listProcesses, measure, measureRounds } from './meter';
import { receiveProposal } from './proposals';
import { type Team, texts } from './team';

const RENDERER: Client = { listPids: () => listProcesses(/--type=renderer/), quietMs: 300 };

type OpenPage = (url: string, selector: string) => Promise<Cost>;

async function withSignedInPage(team: Team, use: (page: Page, open: OpenPage) => Promise<Costs>): Promise<Costs> {
  const session = await projectSession(team.shop, 'shop');
  const code = await session.requestSignInCode().finally(() => session.close());
  const browser = await launchChrome();
  try {
    const page = await browser.newPage();
    const home = `http://ctx-hub.localhost:${team.hub.port}`;
    await page.goto(`${home}/join#${code}`);
    await page.locator('.row').first().waitFor();

    return await use(page, (url, selector) =>
      measure(team, RENDERER, async () => {
        await page.goto(home + url);
        await page.locator(selector).first().waitFor();
      }),
    );
  } finally {
    await browser.close();
  }
}

export const measureWebUi = (team: Team, rounds: number): Promise<Costs> =>
  withSignedInPage(team, (page, open) => {
    const reply = (text: string): Promise<Cost> =>
      measure(team, RENDERER, async () => {
        await page.locator('textarea').fill(text);
        await page.keyboard.press('Control+Enter');
        await page.locator('.remark', { hasText: text }).waitFor();
      });
    return measureRounds(rounds, {
      feed: () => open('/', '.row'),
      'For you': () => open('/for-you', '.for-you .item'),
      search: (round) => open(`/?q=${encodeURIComponent(texts.askedAt(round).question)}`, '.row'),
      show: () => open(`/e/${team.busyEntry.sequence}`, '.remark'),
      reply: (round) => reply(`It has worked since week ${round}.`),
    });
  });

export const measureDecidingInWebUi = (team: Team, rounds: number): Promise<Costs> =>
  withSignedInPage(team, (page, open) =>
    measureRounds(rounds, {
      'feed with open proposals': () => open('/', '.row'),
      'my tasks': () => open('/for-you?list=tasks', 'text=look into'),
      'show a proposal': async (round) => {
        const { number } = await receiveProposal(team, `Drop carrier ${round}`, round);
        return open(`/e/${number}`, '.tally');
      },
      agree: () =>
        measure(team, RENDERER, async () => {
          await page.getByRole('region', { name: 'Replies' }).getByRole('button', { name: 'Agree' }).click();
          await page.locator('.tally', { hasText: 'Agreed: ada' }).waitFor();
        }),
    }),
  );
