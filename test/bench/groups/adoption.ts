/** Measures how long the Rules page takes to load in Chromium, with 400 projects and 200 rules. */

import fs from 'node:fs';
import path from 'node:path';
import type { Browser } from 'playwright-core';
import { createOrganization, publishProjects } from '../../support/adoption-entries';
import { CHROME, launchChrome } from '../../support/chrome';
import { type Bench, Closer } from '../bench';
import { startHub } from '../hub';
import { atMost, figureRow, missingRow, type Row } from '../report';
import { median } from '../statistics';
import { signIn } from './page';

const GROUP = 'adoption';
const VIEWS = [
  ['summary, 1,440 px', '', 1440],
  ['summary, 375 px', '', 375],
  ['one rule, 1,440 px', '?source=platform&rule=sql-timestamps-0', 1440],
] as const;

/** Returns the time from navigation to the first visible row, with an empty browser cache. */
async function measureLoad(browser: Browser, url: string, cookie: string, width: number): Promise<number> {
  const context = await browser.newContext({ viewport: { width, height: 900 } });
  const [name = '', value = ''] = cookie.split(/=(.*)/);
  await context.addCookies([{ name, value, domain: new URL(url).hostname, path: '/', secure: name.startsWith('__') }]);
  const page = await context.newPage();
  const start = performance.now();
  await page.goto(url, { waitUntil: 'commit' });
  await page.waitForSelector('.adoption-list li');
  const elapsed = performance.now() - start;
  await context.close();
  return elapsed;
}

export async function adoptionGroup(bench: Bench): Promise<readonly Row[]> {
  if (CHROME === undefined)
    return [missingRow({ group: GROUP, name: 'Rules page', note: 'Chromium is not installed' })];
  bench.say('Rules page');
  const closer = new Closer();
  try {
    const dataDir = bench.place.dir('hub');
    const hub = closer.add(await startHub(dataDir));
    const adminToken = fs.readFileSync(path.join(dataDir, 'admin.token'), 'utf8').trim();
    await publishProjects({ address: `127.0.0.1:${hub.port}`, adminToken }, createOrganization(400, 200));
    const { cookie } = (await signIn(hub)).headers;
    const browser = closer.add(await launchChrome());
    const load = (query: string, width: number): Promise<number> =>
      measureLoad(browser, `http://ctx-hub.localhost:${hub.port}/rules${query}`, cookie, width);
    const toRow = (name: string, ours: number): Row =>
      figureRow({ group: GROUP, name, ours, unit: 'ms', goal: atMost(1000), durability: '' });

    const rows = [toRow('first load after the hub starts', await load('', 1440))];
    for (const [name, query, width] of VIEWS) {
      const times: number[] = [];
      for (let run = 0; run < (bench.quick ? 1 : 7); run++) times.push(await load(query, width));
      rows.push(toRow(name, median(times)));
    }
    return rows;
  } finally {
    await closer.closeAll();
  }
}
