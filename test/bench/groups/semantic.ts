/**
 * Measures semantic search with the real model: recall, and what it costs a hub and `ctx search`. To compare with
 * another version, set CTX_BENCH_BASELINE to its `ctx.js`.
 */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { openSession } from '../../../core/client/transport/hub-session';
import type { EntryList } from '../../../core/model/protocol/web-api';
import { toEmbeddingText } from '../../../core/reading/search/embedding-text';
import { hashText } from '../../../hub/semantic/text-vectors';
import { VectorFile } from '../../../hub/semantic/vector-file';
import { DIMENSIONS, toStoredVector } from '../../../hub/semantic/vectors';
import { statusOf } from '../../support/cluster-clients';
import { fillLog } from '../../support/fill-log';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { ensureModel, MODEL_DIR, untilModelIs } from '../../support/model';
import { cpuMs, listChildProcesses, peakMib } from '../../support/process-stats';
import { run, until, userEnv } from '../../support/processes';
import { shared } from '../../support/shared-entry';
import { visitPage } from '../../support/web-ui-client';
import { alternate } from '../alternate';
import type { Bench } from '../bench';
import { CTX } from '../hub';
import { figureRow, missingRow, type Row } from '../report';
import { getTitleOf, listTitleWords, mistype } from '../short-entries';
import { type Known, readDevelopers } from './recall';

const GROUP = 'semantic';
const WITH_MODEL = ['--semantic-search', '--semantic-model', MODEL_DIR];
const SEARCH_ROUNDS = 15;
const PUBLISH_ROUNDS = 7;
const PUBLISHES_PER_ROUND = 100;
/** The number of entries that the model indexes for real in a large log. The others get random vectors. */
const REAL_VECTORS = 300;

const row = (name: string, ours: number, unit = ''): Row =>
  figureRow({ group: GROUP, name, ours, unit, durability: '' });
const findModelProcess = (hub: HubProcess): number | undefined =>
  listChildProcesses(hub.process.process.pid ?? 0, 'model.js')[0];

async function createDataDir(bench: Bench, entries: readonly Known[]): Promise<string> {
  const dataDir = path.join(bench.place.dir('semantic'), 'data');
  fs.mkdirSync(dataDir);
  await fillLog(dataDir, 1, entries.length, (number) => {
    const { id, type, origin, content } = entries[number - 1] ?? assert.fail();
    return { id, type, origin, content, client: 'ada@laptop', timestamp: '2026-01-01T00:00:00Z' };
  });
  return dataDir;
}

/** Searches as the web UI does, with and without the model. */
async function measureRecall(
  bench: Bench,
  entries: readonly Known[],
  { asked }: ReturnType<typeof readDevelopers>,
  label: string,
): Promise<readonly Row[]> {
  const byTitle = (toQuery: (entry: Known) => string | undefined) =>
    entries.flatMap((entry) => {
      const text = toQuery(entry);
      return text === undefined ? [] : [{ text, answers: new Set([entry.id]) }];
    });
  const querySets = Object.entries({
    'user questions': asked.map(({ question: text, answers }) => ({ text, answers })),
    'agent keywords': asked.map(({ words: text, answers }) => ({ text, answers })),
    'exact title': byTitle(getTitleOf),
    'technical name': byTitle((entry) => /[a-z]+[A-Z]\w+|[A-Za-z]\w*[._]\w+/.exec(getTitleOf(entry))?.[0]),
    'mistyped word': byTitle((entry) => listTitleWords(entry).map((word) => mistype(word, entry.id))[0]),
  });
  const dataDir = await createDataDir(bench, entries);
  const rows: Row[] = [];
  for (const args of [[], WITH_MODEL]) {
    const hub = await startHub({ dataDir, args: [...args, '--no-rate-limit'] });
    try {
      if (args.length > 0) await untilModelIs(hub, 'ready');
      const visitor = await visitPage(hub.address, (await registerClient(hub, `reader-${args.length}`)).token);
      for (const [name, queries] of querySets) {
        let foundCount = 0;
        for (const { text, answers } of queries) {
          const list = await until('the search is complete', async () => {
            const result = (await visitor.get(`/v1/entries?q=${encodeURIComponent(text)}`)).body as EntryList;
            return !result.incomplete && result.notice === undefined && result;
          });
          if (list.rows.slice(0, 5).some(({ sequence }) => answers.has(entries[sequence - 1]?.id ?? ''))) foundCount++;
        }
        rows.push(
          row(
            `${label}: ${name} (${queries.length}), ${args.length > 0 ? 'model' : 'keywords'}, recall@5`,
            foundCount / queries.length,
          ),
        );
      }
    } finally {
      await hub.stop();
    }
  }
  return rows;
}

/** Compares publishing while the model indexes with publishing while its process is suspended. */
async function measurePublishing(hub: HubProcess): Promise<number> {
  const session = await openSession({ address: hub.address, token: (await registerClient(hub, 'writer')).token });
  let count = 0;
  const publishAfter = (signal: NodeJS.Signals) => async (): Promise<void> => {
    process.kill(findModelProcess(hub) ?? NaN, signal);
    // One text for all, so that publishing adds nothing to the model's backlog.
    for (let index = 0; index < PUBLISHES_PER_ROUND; index++)
      await session.publish([shared(`new-${count++}`, { content: 'A new entry' })]);
  };
  const [idle, indexing] = await alternate(PUBLISH_ROUNDS, [publishAfter('SIGSTOP'), publishAfter('SIGCONT')]);
  await session.close();
  const { semantic_search: status } = await statusOf({ address: hub.address, hub });
  return status?.state === 'indexing' ? (indexing?.wallMs ?? NaN) / (idle?.wallMs ?? NaN) : NaN;
}

async function measureCost(bench: Bench, short: readonly Known[], count: number): Promise<readonly Row[]> {
  const entries = Array.from({ length: count }, (_, index) => {
    const entry = short[index % short.length] ?? assert.fail();
    return { ...entry, id: `e-${index}`, content: `${entry.content} Case ${index}.` };
  });
  const plainDir = await createDataDir(bench, entries);
  const modelDir = await createDataDir(bench, entries);
  const vectors = entries
    .slice(REAL_VECTORS)
    .map(
      (entry) =>
        [hashText(toEmbeddingText(entry) ?? ''), toStoredVector(new Int8Array(randomBytes(DIMENSIONS)))] as const,
    );
  await new VectorFile(path.join(modelDir, 'entries.vectors'), bench.say).save(new Map(vectors));
  const plainHub = await startHub({ dataDir: plainDir });
  const modelHub = await startHub({ dataDir: modelDir, args: [...WITH_MODEL, '--no-rate-limit'] });
  try {
    await untilModelIs(modelHub, 'indexing');
    const loadMs = cpuMs(findModelProcess(modelHub)) ?? NaN;
    const publishRatio = await measurePublishing(modelHub);
    await untilModelIs(modelHub, 'ready');
    const indexMs = (cpuMs(findModelProcess(modelHub)) ?? NaN) - loadMs;
    let fallbackCount = 0;
    const connect = async (program: string, hub: HubProcess, name: string): Promise<() => Promise<void>> => {
      const cwd = bench.place.dir(name);
      const ctx = (...args: readonly string[]) =>
        run([process.execPath, program, ...args], {
          cwd,
          env: userEnv(bench.place.root, { CTX_HOME: `${cwd}-home`, NODE_EXTRA_CA_CERTS: '' }),
        }).finished;
      for (const args of [
        ['init'],
        ['connection', 'register', hub.address, '--token-file', hub.adminTokenFile],
        ['sync'],
      ])
        await ctx(...args);
      const search = async (): Promise<void> => {
        const { code, stdout, stderr } = await ctx('search', 'how', 'do', 'we', 'store', 'dates');
        if (code !== 0 || stdout === '') throw new Error(`The search failed: ${stderr}`);
        if (stderr.includes('keyword matches only')) fallbackCount++;
      };
      await alternate(3, [search]);
      return search;
    };
    const baseline = process.env['CTX_BENCH_BASELINE'];
    const searches = [await connect(CTX, plainHub, 'keywords'), await connect(CTX, modelHub, 'model')];
    if (baseline !== undefined) searches.push(await connect(baseline, plainHub, 'baseline'));
    fallbackCount = 0;
    const times = await alternate(SEARCH_ROUNDS, searches);
    return [
      ...times.flatMap(({ wallMs, childCpuMs }, index) => [
        row(`${count} entries: ctx search, ${['keywords', 'model', 'baseline'][index] ?? ''}`, wallMs, 'ms'),
        row('… CPU time', childCpuMs, 'ms'),
      ]),
      row(`… fallbacks to keywords in ${SEARCH_ROUNDS} searches`, fallbackCount),
      row('… model process, peak memory', peakMib(findModelProcess(modelHub)) ?? NaN, 'MiB'),
      row('… CPU time to start it', loadMs, 'ms'),
      row('… CPU time to index an entry', indexMs / REAL_VECTORS, 'ms'),
      row('… publishing time while indexing, relative', publishRatio),
    ];
  } finally {
    await Promise.all([plainHub.stop(), modelHub.stop()]);
  }
}

export async function semanticGroup(bench: Bench): Promise<readonly Row[]> {
  const dir = path.join(process.env['CTX_SAMPLES'] ?? '', 'retrieval-dev');
  if (!fs.existsSync(dir))
    return [missingRow({ group: GROUP, name: GROUP, note: 'data set not found in $CTX_SAMPLES' })];
  if (!ensureModel()) return [missingRow({ group: GROUP, name: GROUP, note: "the model can't be downloaded" })];
  const developers = readDevelopers(dir);
  const shortIds = new Set(developers.short.map(({ id }) => id));
  const fullEntries = developers.entries.filter(({ id }) => shortIds.has(id));
  const rows = [
    ...(await measureRecall(bench, developers.short, developers, 'short')),
    ...(await measureRecall(bench, fullEntries, developers, 'full length')),
  ];
  for (const count of bench.quick ? [] : [3_000, 30_000])
    rows.push(...(await measureCost(bench, developers.short, count)));
  return rows;
}
