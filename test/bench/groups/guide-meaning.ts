/** Measures what the model costs a hub that mirrors guides. Their text comes from this project's manual. */

import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { getAt } from '../../../core/base/get-at';
import { openSession } from '../../../core/client/transport/hub-session';
import { MAX_GUIDES } from '../../../core/documents/guides/limits';
import { requestLocalHub } from '../../../core/machine/local-hub/control-client';
import { GUIDE_SEARCH_PATH, type GuideSearchResponse } from '../../../core/model/protocol/guide-search';
import { listSectionTexts } from '../../../core/reading/search/section-texts';
import { decodeGuide, readGuideFile } from '../../../hub/guides/guide-file';
import { getGuideFolder } from '../../../hub/guides/guide-store';
import { hashText } from '../../../hub/semantic/text-vectors';
import { VectorFile } from '../../../hub/semantic/vector-file';
import { DIMENSIONS, toStoredVector } from '../../../hub/semantic/vectors';
import { sendWithToken } from '../../support/guide-permissions';
import { registerClient, startHub } from '../../support/hub-process';
import { ensureModel, MODEL_DIR, untilModelIs } from '../../support/model';
import { cpuMs, listChildProcesses, peakMib } from '../../support/process-stats';
import { shared } from '../../support/shared-entry';
import { alternate } from '../alternate';
import type { Bench } from '../bench';
import { atMost, figureRow, missingRow, type Row } from '../report';
import { commitGuides } from './guides';

const GROUP = 'guide-meaning';
const SECTIONS_PER_GUIDE = 8;
/** The model indexes this many guides for real. The others get random vectors. */
const REAL_GUIDES = 50;
const ROUNDS = 15;
const TIMEOUT_MS = 1_800_000;

function writeGuides(project: string, count: number): string[] {
  const pages = fs.readdirSync('docs/using').filter((file) => file.endsWith('.md'));
  const paragraphs = pages
    .flatMap((file) => fs.readFileSync(path.join('docs/using', file), 'utf8').split('\n\n'))
    .filter((text) => /^[A-Z][^]{250,600}$/.test(text));
  return Array.from({ length: count }, (_, guide) => {
    const getParagraph = (section: number): string => getAt(paragraphs, (guide * 7 + section) % paragraphs.length);
    const sections = Array.from({ length: SECTIONS_PER_GUIDE }, (__, section) =>
      section === 0 ? getParagraph(0) : `## Step ${section}\n\n${getParagraph(section)}`,
    );
    return `# Page ${guide} of ${project}\n\n${sections.join('\n\n')}\n`;
  });
}

async function mirrorGuides(bench: Bench, count: number): Promise<string> {
  const home = bench.place.dir(GROUP);
  const dataDir = path.join(home, 'data');
  const hub = await startHub({ dataDir });
  try {
    for (let first = 0; first < count; first += MAX_GUIDES) {
      const project = `manual-${first}`;
      commitGuides(path.join(home, project), writeGuides(project, Math.min(MAX_GUIDES, count - first)));
      const url = pathToFileURL(path.join(home, project)).href;
      const settings = { project, url, branch: 'main', folder: '', records: [], guides: true, allGuides: true };
      await requestLocalHub(dataDir, 'mirror_add', settings, TIMEOUT_MS);
    }
  } finally {
    await hub.stop();
  }
  return dataDir;
}

async function saveRandomVectors(bench: Bench, dataDir: string): Promise<void> {
  const folder = getGuideFolder(dataDir);
  const guides = fs.readdirSync(folder).flatMap((project) => readGuideFile(path.join(folder, project)).guides);
  const vectors = guides
    .slice(REAL_GUIDES)
    .map(({ json }) => decodeGuide(json))
    .flatMap(({ title, document }) => listSectionTexts(title, document))
    .map(({ text }) => [hashText(text), toStoredVector(new Int8Array(randomBytes(DIMENSIONS)))] as const);
  await new VectorFile(path.join(dataDir, 'entries.vectors'), bench.say).save(new Map(vectors));
}

const timeJobs = async (jobs: readonly (() => Promise<unknown>)[]): Promise<number[]> =>
  (await alternate(ROUNDS, jobs)).map(({ wallMs }) => wallMs);

async function measure(bench: Bench, count: number): Promise<readonly Row[]> {
  bench.say(`${GROUP}, ${count} guides`);
  const dataDir = await mirrorGuides(bench, count);
  await saveRandomVectors(bench, dataDir);
  const hub = await startHub({
    dataDir,
    args: ['--semantic-search', '--semantic-model', MODEL_DIR, '--no-rate-limit'],
  });
  try {
    const { token } = await registerClient(hub, 'reader');
    const session = await openSession({ address: hub.address, token });
    let guideCount = 0;
    let timeoutCount = 0;
    let entryCount = 0;
    const search = async (meaning?: object): Promise<void> => {
      const request = { query: 'how do I catch up after a holiday', limit: 25, abridge: true, meaning };
      const { body } = await sendWithToken(hub, token, GUIDE_SEARCH_PATH, request);
      const { total, meaning_notice: notice = '' } = JSON.parse(body) as GuideSearchResponse;
      guideCount = total;
      if (notice.includes('keyword matches only')) timeoutCount++;
    };
    const publish = () => session.publish([shared(`new-${entryCount++}`, { content: 'A new entry' })]);
    await search();
    await untilModelIs(hub, 'indexing');
    const [model] = listChildProcesses(hub.process.process.pid ?? 0, 'model.js');
    const loadMs = cpuMs(model) ?? NaN;
    const [busySearchMs = NaN, busyPublishMs = NaN] = await timeJobs([() => search({}), publish]);
    await untilModelIs(hub, 'ready');
    const indexMs = (cpuMs(model) ?? NaN) - loadMs;
    const [keywordMs = NaN, modelMs = NaN, publishMs = NaN] = await timeJobs([search, () => search({}), publish]);
    await session.close();
    const figures: readonly (readonly [name: string, value: number, unit: string, max?: number])[] = [
      ['search by keywords', keywordMs, 'ms'],
      ['what the model adds', modelMs - keywordMs, 'ms', 150],
      ['search while it indexes', busySearchMs, 'ms'],
      ['searches that timed out', timeoutCount, '', 0],
      ['publishing', publishMs, 'ms'],
      ['publishing while it indexes', busyPublishMs, 'ms'],
      ['vectors on disk', fs.statSync(path.join(dataDir, 'entries.vectors')).size / 2 ** 20, 'MiB', 150],
      ['peak of the model process', peakMib(model) ?? NaN, 'MiB'],
      ['its CPU time to start', loadMs / 1000, 's'],
      ['its CPU time to index 1,000 guides', indexMs / REAL_GUIDES, 's'],
    ];
    return figures.map(([name, ours, unit, max]) =>
      figureRow({
        group: GROUP,
        durability: '',
        name: `${guideCount} guides, ${name}`,
        ours,
        unit,
        ...(max !== undefined && { goal: atMost(max) }),
      }),
    );
  } finally {
    await hub.stop();
  }
}

export async function guideMeaningGroup(bench: Bench): Promise<readonly Row[]> {
  if (!ensureModel()) return [missingRow({ group: GROUP, name: GROUP, note: "the model can't be downloaded" })];
  const rows: Row[] = [];
  for (const count of bench.quick ? [200] : [2_000, 18_000]) rows.push(...(await measure(bench, count)));
  return rows;
}
