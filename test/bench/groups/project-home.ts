/**
 * Measures how long a project's home page takes to open in Chromium, from the navigation until its index is painted.
 * CTX_BENCH_RECORDS selects the texts, as for the `records` group.
 */

import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { getAt } from '../../../core/base/get-at';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import type { PublishedEntry } from '../../../core/model/entry/entry';
import type { EntryList } from '../../../core/model/protocol/web-api';
import { CHROME, launchChrome } from '../../support/chrome';
import { recordContent } from '../../support/record-content';
import { Closer, type Group } from '../bench';
import { startHub } from '../hub';
import { atMost, figureRow, missingRow } from '../report';
import { median } from '../statistics';
import { commitGuides } from './guides';
import { signIn } from './page';
import { loadTexts } from './records';

const GROUP = 'project-home';
const RECORDS = 3_000;
const GUIDES = 2_000;
const ROUNDS = 5;
const GOAL_MS = 1_000;
const BATCH_SIZE = 20;
const MIRROR_TIMEOUT_MS = 600_000;

/** Every tenth record replaces the one before it, and each mentions another. */
function createRecord(number: number, texts: readonly string[]): PublishedEntry {
  const content = recordContent({
    title: `Choose the storage for part ${number}`,
    label: `ADR-${number}`,
    path: `docs/adr/${number}-storage.md`,
    status: number % 50 === 1 ? 'Proposed' : 'Accepted',
    replaces: number % 10 === 0 ? [{ path: '', key: `adr-${number - 1}` }] : [],
    document: `${getAt(texts, number % texts.length)}\n\nSee ADR-${Math.ceil(number / 3)}.`,
  });
  return { id: `adr-${number}`, type: 'decision', content, timestamp: '2024-06-18T12:00:00Z', allow_secret: true };
}

/** All guides are in one folder, so that the tree shows every one of them. */
async function mirrorHandbook(dataDir: string, folder: string, texts: readonly string[]): Promise<void> {
  const createGuide = (index: number): string =>
    `# Part ${index}\n\nSee [the next part](../page${index + 1}/).\n\n${getAt(texts, index % texts.length)
      .replaceAll(/^#.*/gm, '')
      .slice(0, 6_000)}`;
  fs.writeFileSync(path.join(folder, 'README.md'), '# Handbook\n\nStart with [the first part](/page0/).');
  commitGuides(
    folder,
    Array.from({ length: GUIDES - 1 }, (_, index) => createGuide(index)),
  );
  const settings = { project: 'handbook', url: pathToFileURL(folder).href, branch: 'main', folder: '', records: [] };
  await requestLocalHub(dataDir, 'mirror_add', { ...settings, guides: true, allGuides: true }, MIRROR_TIMEOUT_MS);
}

export const projectHomeGroup: Group = async (bench) => {
  if (CHROME === undefined) return [missingRow({ group: GROUP, name: 'home page', note: "Chromium isn't installed" })];
  const closer = new Closer();
  try {
    const dataDir = bench.place.dir('hub');
    const hub = closer.add(await startHub(dataDir));
    // The benchmarks' socket sends only ASCII.
    const texts = loadTexts().map((text) => text.replaceAll(/[^\n -~]/g, '-'));
    const session = await hub.openSession();
    let count = 0;
    const publish = async (length: number): Promise<void> => {
      const answer = await session.ask({
        kind: 'publish',
        entries: Array.from({ length }, () => createRecord(++count, texts)),
      });
      if (JSON.stringify(answer).includes('"error"'))
        throw new Error(`the hub rejected a record: ${JSON.stringify(answer)}`);
    };
    bench.say(`home page, ${RECORDS} records`);
    while (count < RECORDS) await publish(BATCH_SIZE);
    bench.say(`home page, ${GUIDES} guides`);
    await mirrorHandbook(dataDir, bench.place.dir('handbook'), texts);
    const { get } = await signIn(hub);
    while (((await get('/v1/entries')) as EntryList).incomplete)
      await new Promise((resolve) => setTimeout(resolve, 200));

    const page = await closer.add(await launchChrome()).newPage();
    const home = `http://ctx-hub.localhost:${hub.port}`;
    const answer = await session.ask({ kind: 'page_code' });
    await page.goto(`${home}/join#${answer.kind === 'page_code' ? answer.code : ''}`);
    await page.locator('.row').first().waitFor();
    const open = async (url: string, selector: string): Promise<number> => {
      await page.goto(home + url, { waitUntil: 'commit' });
      // Playwright's own waits poll too slowly for a measurement.
      return page.evaluate<number>(`new Promise(function check(done) {
        const isShown = document.querySelector('${selector}') !== null;
        requestAnimationFrame(() => (isShown ? setTimeout(() => done(performance.now())) : check(done)));
      })`);
    };
    const times: Record<string, number[]> = {};
    const record = (name: string, ms: number): void => {
      times[name] ??= [];
      times[name].push(ms);
    };
    for (let round = 0; round < ROUNDS; round++) {
      // A new entry makes the hub read the whole project again.
      await publish(1);
      record('home page, after a change', await open('/projects/bench', '.index a'));
      record('home page, unchanged', await open('/projects/bench', '.index a'));
      record('a record with its mentions', await open(`/e/${101 + round}`, '[aria-label="Mentioned by"]'));
      record('home page with guides', await open('/projects/handbook', 'main:has(.tree) .front-page .text a'));
      record('a guide with its tree', await open(`/g/handbook/docs/page${round}.md`, 'main:has(.tree) .record a'));
    }
    return Object.entries(times).map(([name, values]) =>
      figureRow({ group: GROUP, name, ours: median(values), unit: 'ms', goal: atMost(GOAL_MS), durability: '' }),
    );
  } finally {
    await closer.closeAll();
  }
};
