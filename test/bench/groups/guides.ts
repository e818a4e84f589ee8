/** Measures a hub that mirrors an organization's guides. They are variations of the Markdown in `$CTX_BENCH_GUIDES`. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { getAt } from '../../../core/base/get-at';
import { requestLocalHub, sendHttpRequest } from '../../../core/machine/local-hub/control-client';
import { GUIDE_SEARCH_PATH, type GuideSearchResponse } from '../../../core/model/protocol/guide-search';
import { splitTrust, withTrust } from '../../../core/model/protocol/token';
import { cpuMs, listChildProcesses, peakMib } from '../../support/process-stats';
import { visitPage } from '../../support/web-ui-client';
import type { Bench } from '../bench';
import { pause } from '../children';
import { type Hub, startHub } from '../hub';
import { hasProc } from '../machine';
import { atMost, figureRow, missingRow, type Row } from '../report';
import { median } from '../statistics';

const GROUP = 'guides';
/** A mirror leaves out some real pages, and their comments. About 34 guides and 240 KB remain. */
const GUIDES_PER_PROJECT = 37;
const PROJECT_LENGTH = 280_000;
const TIMEOUT_MS = 600_000;
const CONCURRENT_MIRRORS = 4;
const ROUNDS = 5;
const QUERIES = {
  questions: [
    'how do we restore a database backup',
    'rotate secrets in production',
    'run the tests locally',
    'has anyone set up a maintenance page',
  ],
  typos: ['databse restore', 'deploymnet piepline'],
  phrases: ['"review app"', '"database of the environment"'],
};

function readSamples(folder: string): readonly string[] {
  const files = fs.readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.md'));
  return files.sort().map((file) => fs.readFileSync(path.join(folder, file), 'utf8'));
}

/** Scales the samples to the project's size, and gives it words of its own, so that the vocabulary keeps growing. */
function varyGuides(samples: readonly string[], project: number): readonly string[] {
  const texts = Array.from({ length: GUIDES_PER_PROJECT }, (_, index) =>
    getAt(samples, (project * GUIDES_PER_PROJECT + index) % samples.length),
  );
  const scale = PROJECT_LENGTH / texts.join('').length;
  const prefix = String(project).replace(/\d/g, (digit) => 'bcdfghjklm'.charAt(Number(digit)));
  let wordCount = project;
  return texts.map((text, index) =>
    text
      .padEnd(text.length * scale, `\n\n${texts.at(index - 1) ?? ''}`)
      .slice(0, text.length * scale)
      .replace(/\b[a-z]{6,}\b/g, (word) => (++wordCount % 20 === 0 ? prefix + word : word)),
  );
}

export function commitGuides(cwd: string, texts: readonly string[]): void {
  fs.mkdirSync(path.join(cwd, 'docs'), { recursive: true });
  for (const [index, text] of texts.entries()) fs.writeFileSync(path.join(cwd, `docs/page${index}.md`), text);
  const settings = ['-c', 'user.name=ada', '-c', 'user.email=ada@example.org', '-c', 'commit.gpgSign=false'];
  for (const args of ['init -b main', 'add .', 'commit -m Guides'])
    execFileSync('git', [...settings, ...args.split(' ')], { cwd, stdio: 'ignore' });
}

async function search({ port, token }: Hub, query: string): Promise<GuideSearchResponse> {
  const request = { ...splitTrust(token), body: JSON.stringify({ query, limit: 20 }), timeoutMs: TIMEOUT_MS };
  const { status, body } = await sendHttpRequest(`127.0.0.1:${port}`, GUIDE_SEARCH_PATH, request);
  if (status !== 200) throw new Error(body);
  return JSON.parse(body) as GuideSearchResponse;
}

async function measureCpuMs({ child }: Hub, work: () => Promise<unknown>): Promise<number> {
  const before = cpuMs(child.pid) ?? NaN;
  await work();
  return (cpuMs(child.pid) ?? NaN) - before;
}

/** Returns how long each search took while the work was under way. */
async function searchDuring(hub: Hub, work: Promise<unknown>): Promise<readonly number[]> {
  const times: number[] = [];
  while (await Promise.race([work.then(() => false), pause(2_000).then(() => true)])) {
    const startedAt = performance.now();
    await search(hub, 'database backup');
    times.push(performance.now() - startedAt);
  }
  return times;
}

type Figure = readonly [name: string, value: number, unit: string, max?: number];

async function measureSearches(hub: Hub): Promise<readonly Figure[]> {
  const page = await visitPage(`127.0.0.1:${hub.port}`, hub.token);
  const routes = {
    client: (query: string) => search(hub, query),
    'web UI': async (query: string) => {
      const { status } = await page.get(`/v1/entries?q=${encodeURIComponent(query)}`);
      if (status !== 200) throw new Error(`the web UI's search failed with ${status}`);
    },
  };
  const figures: Figure[] = [];
  for (const [route, ask] of Object.entries(routes)) {
    for (const [kind, queries] of Object.entries(QUERIES)) {
      const times = queries.map((): number[] => []);
      for (let round = 0; round < ROUNDS; round++)
        for (const [index, query] of queries.entries()) times[index]?.push(await measureCpuMs(hub, () => ask(query)));
      figures.push([`${route}, slowest of the ${kind}: CPU time`, Math.max(...times.map(median)), 'ms', 200]);
    }
  }
  return figures;
}

async function measure(bench: Bench, samples: readonly string[], projectCount: number): Promise<readonly Row[]> {
  bench.say(`guides, ${projectCount} projects`);
  const home = bench.place.dir('guides');
  const projects = Array.from({ length: projectCount }, (_, index) => `service-${index}`);
  for (const [index, project] of projects.entries()) commitGuides(path.join(home, project), varyGuides(samples, index));
  const dataDir = path.join(home, 'data');
  const started = await startHub(dataDir);
  const { trust = '' } = splitTrust(fs.readFileSync(path.join(dataDir, 'admin.token'), 'utf8').trim());
  const hub = { ...started, token: withTrust(started.token, trust) };
  try {
    const remaining = projects.values();
    const addMirrors = async (): Promise<void> => {
      for (const project of remaining) {
        const url = pathToFileURL(path.join(home, project)).href;
        const settings = { project, url, branch: 'main', folder: '', records: [], guides: true };
        await requestLocalHub(dataDir, 'mirror_add', settings, TIMEOUT_MS);
      }
    };
    const adding = measureCpuMs(hub, () => Promise.all(Array.from({ length: CONCURRENT_MIRRORS }, addMirrors)));
    const waits = await searchDuring(hub, adding);
    const { total, length, unsearched } = await search(hub, 'database');
    if (total === 0 || unsearched.length > 0) throw new Error('some projects have no guides');
    const figures: readonly Figure[] = [
      ['guides', total, ''],
      ['text', length / 1e6, 'MB'],
      ['adding the mirrors: CPU time of the hub', (await adding) / 1000, 's'],
      ['search meanwhile, median', median(waits), 'ms'],
      ['search meanwhile, slowest', Math.max(...waits), 'ms'],
      ...(await measureSearches(hub)),
      ['peak of the hub', peakMib(hub.child.pid) ?? NaN, 'MiB', 500],
      ['peak of the mirror process', peakMib(listChildProcesses(hub.child.pid, 'mirror.js')[0]) ?? NaN, 'MiB'],
    ];
    return figures.map(([name, ours, unit, max]) =>
      figureRow({
        group: GROUP,
        durability: '',
        name: `${projectCount} projects, ${name}`,
        ours,
        unit,
        ...(max !== undefined && { goal: atMost(max) }),
      }),
    );
  } finally {
    await hub.close();
  }
}

export async function guidesGroup(bench: Bench): Promise<readonly Row[]> {
  const folder = process.env['CTX_BENCH_GUIDES'];
  if (folder === undefined || !hasProc)
    return [missingRow({ group: GROUP, name: 'guides', note: 'requires $CTX_BENCH_GUIDES and /proc' })];
  const samples = readSamples(folder);
  return [...(await measure(bench, samples, 50)), ...(bench.quick ? [] : await measure(bench, samples, 500))];
}
