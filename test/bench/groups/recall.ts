/**
 * Measures search recall@5 on developers' questions about real entries, and on LoCoMo, a public conversation data set.
 * The data isn't in this repository, so set `$CTX_SAMPLES` to the directory that contains it.
 */

import fs from 'node:fs';
import path from 'node:path';
import { EntryCache } from '../../../core/machine/cache-db/entry-cache';
import { selectSearchCandidates } from '../../../core/machine/cache-db/queries';
import { addMetadataFields } from '../../../core/model/context-files/metadata-fields';
import { ENTRY_TYPES, type EntryType } from '../../../core/model/entry/entry';
import { parseQuery, searchInMemory } from '../../../core/reading/search/search';
import type { Bench } from '../bench';
import { atLeast, figureRow, missingRow, type Row } from '../report';
import { getTitleOf, listTitleWords, mistype, selectShortEntries } from '../short-entries';

const GROUP = 'recall';
const FIRST = 5;
const RANKED = 10;

interface Asked {
  readonly text: string;
  readonly answers: ReadonlySet<string>;
}

export interface Known {
  readonly id: string;
  readonly origin: string;
  readonly type: EntryType;
  readonly content: string;
}

interface Score {
  readonly recall: number;
  readonly mrr: number;
}

/**
 * Scores queries with the production search: the local index finds candidates and the ranker orders them.
 * @param part whether each relevant entry counts separately, or finding any one is enough
 */
async function score(
  bench: Bench,
  known: readonly Known[],
  questions: readonly Asked[],
  part: boolean,
): Promise<Score> {
  const received = new EntryCache(path.join(bench.place.dir('recall'), 'entries.db'));
  const at = '2026-01-31T09:30:00.000Z';
  const facts = { client: 'ada@laptop', timestamp: at, received_at: at, digest: '' };
  await received.backfill(known.map((entry, index) => ({ ...entry, ...facts, sequence: index + 1 })));
  let recall = 0;
  let mrr = 0;
  await received.read((sql) => {
    for (const { text, answers } of questions) {
      const question = parseQuery(text);
      const filter = { limit: RANKED };
      const { candidates, corpusStats } = selectSearchCandidates(sql, question, filter, {
        localSequences: [],
        types: ENTRY_TYPES,
      });
      const entries = candidates.map(({ entry }) => entry);
      const hits = searchInMemory(question, entries, filter, corpusStats).map(({ entry }) => answers.has(entry.id));
      const held = hits.slice(0, FIRST).filter(Boolean).length;
      recall += part ? held / answers.size : Math.min(held, 1);
      mrr += hits.includes(true) ? 1 / (hits.indexOf(true) + 1) : 0;
    }
  });
  return { recall: recall / questions.length, mrr: mrr / questions.length };
}

function row(name: string, ours: number, goal?: number): Row {
  return figureRow({ group: GROUP, name, ours, unit: '', durability: '', ...(goal && { goal: atLeast(goal) }) });
}

const linesOf = (file: string): readonly string[] => fs.readFileSync(file, 'utf8').trim().split('\n');

interface Developers {
  readonly entries: readonly Known[];
  /** The same entries, each with two search questions added. */
  readonly withQuestions: readonly Known[];
  /** 300 of the entries, including all answers, cut to a title and one sentence. */
  readonly short: readonly Known[];
  readonly asked: readonly {
    readonly question: string;
    readonly words: string;
    readonly answers: ReadonlySet<string>;
  }[];
}

export function readDevelopers(dir: string): Developers {
  const entries = linesOf(path.join(dir, 'entries.jsonl')).map((line) => JSON.parse(line) as Known);
  const pairs = (name: string): ReadonlyMap<string, string> =>
    new Map(linesOf(path.join(dir, name)).map((line) => [line.split('\t', 1)[0] ?? '', line.replace(/^[^\t]*\t/, '')]));
  const written = pairs('questions-by-model.tsv');
  const words = pairs('queries-dev.tsv');
  const withQuestions = entries.map((entry) => {
    const input = { type: 'convention', id: entry.id, title: '', date: '', fields: {}, body: entry.content } as const;
    const questions = (written.get(entry.id) ?? '').replaceAll('\t', ' ');
    return { ...entry, content: addMetadataFields(input, { questions }).body ?? '' };
  });
  const asked = linesOf(path.join(dir, 'questions-dev.jsonl'))
    .map((line) => JSON.parse(line) as { id: string; question: string; answers: readonly string[] })
    .filter(({ answers }) => answers.length > 0)
    .map(({ id, question, answers }) => ({ question, words: words.get(id) ?? question, answers: new Set(answers) }));
  const short = selectShortEntries(entries, new Set(asked.flatMap(({ answers }) => [...answers])));
  return { entries, withQuestions, short, asked };
}

/** Measures how well each short entry is found by the words of its own title. */
async function titleRows(short: readonly Known[], bench: Bench): Promise<readonly Row[]> {
  const measure = async (name: string, toQuery: (entry: Known) => string | undefined, goal?: number): Promise<Row> => {
    const queries = short.flatMap((entry) => {
      const text = toQuery(entry);
      return text === undefined ? [] : [{ text, answers: new Set([entry.id]) }];
    });
    return row(`… ${name} (${queries.length})`, (await score(bench, short, queries, false)).recall, goal);
  };
  const withLongestWord = (change: (word: string, seed: string) => string) => (entry: Known) => {
    const [word] = listTitleWords(entry);
    return word === undefined ? undefined : change(word, entry.id);
  };
  const findTechnicalName = (entry: Known): string | undefined =>
    /[a-z]+[A-Z]\w+|[A-Za-z]\w*[._]\w+/.exec(getTitleOf(entry))?.[0];
  return [
    await measure('exact title', getTitleOf),
    await measure('quoted title', (entry) => `"${getTitleOf(entry).replace(/["“„«»].*/, '')}"`),
    await measure('technical name in the title', findTechnicalName),
    await measure(
      'longest word of the title',
      withLongestWord((word) => word),
    ),
    await measure('that word mistyped', withLongestWord(mistype), 0.85),
    await measure(
      'that word unfinished',
      withLongestWord((word) => word.slice(0, Math.ceil(0.6 * word.length))),
    ),
  ];
}

async function developers(dir: string, bench: Bench): Promise<readonly Row[]> {
  const { entries, withQuestions, short, asked } = readDevelopers(dir);
  const people = asked.map(({ question: text, answers }) => ({ text, answers }));
  const agents = asked.map(({ words: text, answers }) => ({ text, answers }));
  return [
    row('user questions, recall@5', (await score(bench, entries, people, false)).recall),
    row('… entries with search questions', (await score(bench, withQuestions, people, false)).recall, 0.82),
    row('agent keywords, recall@5', (await score(bench, entries, agents, false)).recall),
    row('… entries with search questions', (await score(bench, withQuestions, agents, false)).recall, 0.96),
    row(`${short.length} short entries, user questions, recall@5`, (await score(bench, short, people, false)).recall),
    row('… agent keywords', (await score(bench, short, agents, false)).recall),
    ...(await titleRows(short, bench)),
  ];
}

interface Conversation {
  readonly conversation: Readonly<Record<string, unknown>>;
  readonly qa: readonly { readonly question: string; readonly evidence?: readonly string[] }[];
}

/** Scores LoCoMo, with one entry per session. The evidence ID `D3:7` means the seventh turn of the third session. */
async function conversations(dir: string, bench: Bench): Promise<readonly Row[]> {
  const all = JSON.parse(fs.readFileSync(path.join(dir, 'locomo10.json'), 'utf8')) as readonly Conversation[];
  const corrected = JSON.parse(fs.readFileSync(path.join(dir, 'corrected-evidence.json'), 'utf8')) as Readonly<
    Record<string, readonly string[]>
  >;
  const entries: Known[] = [];
  const questions: Asked[] = [];
  for (const [at, { conversation, qa }] of all.entries()) {
    for (const [name, turns] of Object.entries(conversation)) {
      const session = /^session_(\d+)$/.exec(name)?.[1];
      if (session === undefined || !Array.isArray(turns)) continue;
      const said = (turns as readonly { speaker: string; text: string }[]).map(
        (turn) => `- ${turn.speaker}: ${turn.text}`,
      );
      const content = [String(conversation[`${name}_date_time`]), '', ...said].join('\n');
      entries.push({ id: `${at}:${session}`, type: 'learning', origin: 'locomo', content });
    }
    for (const [number, item] of qa.entries()) {
      const { question, evidence = [] } = item;
      const turns = corrected[`locomo_${at}_qa${number}`] ?? evidence;
      const sessions = turns.flatMap((turn) =>
        Array.from(turn.matchAll(/D(\d+)(?=:)/g), ([, session]) => `${at}:${session}`),
      );
      if (sessions.length > 0) questions.push({ text: question, answers: new Set(sessions) });
    }
  }
  const { recall, mrr } = await score(bench, entries, questions, true);
  return [row(`LoCoMo, ${questions.length} questions, recall@5`, recall), row('… mean reciprocal rank', mrr)];
}

export async function recallGroup(bench: Bench): Promise<readonly Row[]> {
  const samples = process.env['CTX_SAMPLES'];
  const sets = { 'retrieval-dev': developers, locomo: conversations };
  const rows: Row[] = [];
  for (const [name, measure] of Object.entries(sets)) {
    const dir = path.join(samples ?? '', name);
    if (samples !== undefined && fs.existsSync(dir)) rows.push(...(await measure(dir, bench)));
    else rows.push(missingRow({ group: GROUP, name, note: 'data set not found in $CTX_SAMPLES' }));
  }
  return rows;
}
