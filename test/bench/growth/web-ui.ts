/** The features of the web UI, in Chromium. The client is the page's renderer process. */

import { launchChrome } from '../../support/chrome';
import { projectSession } from '../../support/people';
import { type Client, type Cost, type Costs, listProcesses, measure, measureRounds } from './meter';
import { type Team, texts } from './team';

export async function measureWebUi(team: Team, rounds: number): Promise<Costs> {
  const session = await projectSession(team.shop, 'shop');
  const code = await session.requestSignInCode().finally(() => session.close());
  const browser = await launchChrome();
  try {
    const page = await browser.newPage();
    const home = `http://ctx-hub.localhost:${team.hub.port}`;
    await page.goto(`${home}/join#${code}`);
    await page.locator('.row').first().waitFor();

    const renderer: Client = { listPids: () => listProcesses(/--type=renderer/), quietMs: 300 };
    const open = (url: string, selector: string): Promise<Cost> =>
      measure(team, renderer, async () => {
        await page.goto(home + url);
        await page.locator(selector).first().waitFor();
      });
    const reply = (text: string): Promise<Cost> =>
      measure(team, renderer, async () => {
        await page.locator('textarea').fill(text);
        await page.keyboard.press('Control+Enter');
        await page.locator('.remark', { hasText: text }).waitFor();
      });
    return await measureRounds(rounds, {
      feed: () => open('/', '.row'),
      'For you': () => open('/for-you', '.for-you .row'),
      search: (round) => open(`/?q=${encodeURIComponent(texts.askedAt(round).question)}`, '.row'),
      show: () => open(`/e/${team.busyEntry.sequence}`, '.remark'),
      reply: (round) => reply(`It has worked since week ${round}.`),
    });
  } finally {
    await browser.close();
  }
}
