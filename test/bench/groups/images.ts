/** Measures how much a page of large images delays another reader's search. */

import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import { splitTrust, withTrust } from '../../../core/model/protocol/token';
import { createPng, fetchImage, toImageUrl } from '../../support/images';
import { type PageVisitor, visitPage } from '../../support/web-ui-client';
import type { Bench } from '../bench';
import { pause } from '../children';
import { startHub } from '../hub';
import { HubSession } from '../hub-session';
import { atMost, figureRow, type Row } from '../report';
import { median } from '../statistics';
import { commitGuides } from './guides';

const IMAGE_COUNT = 50;
const IMAGE_BYTES = 1024 * 1024;
const GUIDE_COUNT = 100;
const ROUNDS = 5;
const IDLE_SEARCHES = 50;
const TIMEOUT_MS = 600_000;

async function measureMs(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return performance.now() - startedAt;
}

async function search(reader: PageVisitor): Promise<void> {
  const { status } = await reader.get('/v1/entries?q=database+backup');
  if (status !== 200) throw new Error(`the search failed with ${status}`);
}

/** Asks for all at once, as a browser does through a proxy with HTTP/2. */
function loadImages(viewer: PageVisitor, names: readonly string[]): Promise<unknown> {
  const load = async (name: string): Promise<void> => {
    const response = await fetchImage(viewer, toImageUrl({ project: 'shop', path: 'docs/page0.md' }, name));
    if ((await response.arrayBuffer()).byteLength < IMAGE_BYTES) throw new Error(`${name} is missing`);
  };
  return Promise.all(names.map(load));
}

function createRepository(folder: string, names: readonly string[]): void {
  fs.mkdirSync(path.join(folder, 'docs'), { recursive: true });
  for (const name of names)
    fs.writeFileSync(path.join(folder, 'docs', name), createPng(1, 1, randomBytes(IMAGE_BYTES)));
  const guides = Array.from(
    { length: GUIDE_COUNT },
    (_, index) => `# Service ${index}\n\nRestore the database backup.\n`,
  );
  commitGuides(folder, [`# Steps\n\n${names.map((name) => `![](${name})`).join('\n\n')}\n`, ...guides]);
}

export async function imagesGroup(bench: Bench): Promise<readonly Row[]> {
  bench.say('images');
  const home = bench.place.dir('images');
  const names = Array.from({ length: IMAGE_COUNT }, (_, index) => `${index}.png`);
  createRepository(path.join(home, 'shop'), names);
  const dataDir = path.join(home, 'data');
  const hub = await startHub(dataDir);
  try {
    const url = pathToFileURL(path.join(home, 'shop')).href;
    const settings = { project: 'shop', url, branch: 'main', folder: '', records: [], guides: true, images: true };
    await requestLocalHub(dataDir, 'mirror_add', settings, TIMEOUT_MS);
    const adminToken = fs.readFileSync(path.join(dataDir, 'admin.token'), 'utf8').trim();
    const admin = await HubSession.open(hub.port, adminToken);
    const other = await admin.ask({ kind: 'register', project: 'other', client: 'viewer@loopback' });
    admin.close();
    if (other.kind !== 'registered') throw new Error(`unexpected response to register: ${other.kind}`);
    const visit = (token: string): Promise<PageVisitor> =>
      visitPage(`127.0.0.1:${hub.port}`, withTrust(token, splitTrust(adminToken).trust ?? ''));
    const [reader, viewer] = await Promise.all([visit(hub.token), visit(other.token)]);
    const idle: number[] = [];
    while (idle.length < IDLE_SEARCHES) idle.push(await measureMs(() => search(reader)));
    const busy: number[] = [];
    const loads: number[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const loading = measureMs(() => loadImages(viewer, names));
      while (await Promise.race([loading.then(() => false), pause(10).then(() => true)]))
        busy.push(await measureMs(() => search(reader)));
      loads.push(await loading);
    }
    const toRow = (name: string, ours: number, goal = {}): Row =>
      figureRow({ group: 'images', durability: '', name, ours, unit: 'ms', ...goal });
    return [
      toRow('50 images of 1 MiB, median', median(loads)),
      toRow("another reader's search without them, median", median(idle)),
      toRow('its delay meanwhile, median', median(busy) - median(idle)),
      toRow('its delay meanwhile, longest', Math.max(...busy) - median(idle), { goal: atMost(100) }),
    ];
  } finally {
    await hub.close();
  }
}
