/**
 * Benchmarks `ctx agent --hook --prompt`. Measures how often the hook suggests entries when a relevant one exists, how
 * often its suggestions are correct, how often it makes a suggestion when nothing is relevant, and how long it takes.
 * The data set isn't in this repository, so set `$CTX_SAMPLES` to the directory that contains it.
 */

import { spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import type { EntryType, StoredEntry } from '../../../core/model/entry/entry';
import { mirrorEntries } from '../../support/mirror';
import type { Bench } from '../bench';
import { EVERYDAY } from '../everyday-prompts';
import { CTX } from '../hub';
import { atLeast, atMost, figureRow, missingRow, type Goal, type Row } from '../report';
import { runNode, type RunIn } from '../run-node';
import { lengthenPrompt } from '../short-entries';
import { median } from '../statistics';
import { type Known, readDevelopers } from './recall';

const GROUP = 'prompts';
const BATCH = 1_000;

interface Told {
  /** The sequence numbers of the suggested entries. */
  readonly sequences: readonly number[];
  readonly ms: number;
}

/** Runs the hook for one prompt, treating the prompt as the start of a new conversation. */
function ask(prompt: string, { cwd, env }: RunIn): Promise<Told> {
  const began = performance.now();
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [CTX, 'agent', '--hook', '--prompt'], { cwd, env });
    let text = '';
    child.stdout.setEncoding('utf8').on('data', (part: string) => (text += part));
    child.once('error', reject);
    child.once('close', () => {
      const lines = text === '' ? '' : (JSON.parse(text) as Answer).hookSpecificOutput.additionalContext;
      const sequences = [...lines.matchAll(/^(\d+) {2}/gm)].map(([, sequence]) => Number(sequence));
      resolve({ sequences, ms: performance.now() - began });
    });
    child.stdin.end(JSON.stringify({ hook_event_name: 'UserPromptSubmit', session_id: prompt, cwd, prompt }));
  });
}

interface Answer {
  readonly hookSpecificOutput: { readonly additionalContext: string };
}

/** Creates a project that has received the entries. An entry's sequence number is its position, starting at 1. */
async function projectWith(bench: Bench, entries: readonly Known[]): Promise<RunIn> {
  const cwd = bench.place.dir('project');
  const place = { cwd, env: { ...process.env, HOME: cwd, CTX_HOME: path.join(cwd, 'home') } };
  await runNode([CTX, 'init'], place);
  const timestamp = '2026-01-31T09:30:00Z';
  const stored = entries.map(({ id, type, content, origin }, at) => ({
    id,
    type,
    content,
    origin,
    client: 'ada@laptop',
    timestamp,
    sequence: at + 1,
  }));
  for (let at = 0; at < stored.length; at += BATCH) {
    await mirrorEntries(place.cwd, place.env, stored.slice(at, at + BATCH) satisfies readonly Partial<StoredEntry>[]);
  }
  return place;
}

const row = (name: string, ours: number, unit: string, goal: Goal): Row =>
  figureRow({ group: GROUP, name, ours, unit, durability: '', goal });

async function askAll(prompts: readonly string[], place: RunIn): Promise<readonly Told[]> {
  const told: Told[] = [];
  for (const prompt of prompts) told.push(await ask(prompt, place));
  return told;
}

const rate = (told: readonly Told[]): number =>
  told.filter(({ sequences }) => sequences.length > 0).length / told.length;

async function qualityRows(dir: string, bench: Bench): Promise<readonly Row[]> {
  const { withQuestions: stored, asked } = readDevelopers(dir);
  const place = await projectWith(bench, stored);
  bench.say(`${asked.length} prompts with a relevant entry, and ${EVERYDAY.length} without`);
  const told = await askAll(
    asked.map(({ question }) => question),
    place,
  );
  const isRight = told.map(({ sequences }, at) =>
    sequences.some((sequence) => asked[at]?.answers.has(stored[sequence - 1]?.id ?? '') === true),
  );
  const right = isRight.filter(Boolean).length / (rate(told) * told.length);
  const typeOf = new Map(stored.map(({ id, type }) => [id, type]));
  /** The share of the questions that an entry of these types answers for which the hook suggests an answer. */
  const hitRate = (...types: readonly EntryType[]): number => {
    const hits = isRight.filter((_, index) =>
      [...(asked[index]?.answers ?? [])].some((id) => types.some((type) => type === typeOf.get(id))),
    );
    return hits.filter(Boolean).length / hits.length;
  };
  const everyday = await askAll(EVERYDAY, place);
  return [
    row('suggestion rate when a relevant entry exists', rate(told), '', atLeast(0.5)),
    row('… suggestions that include that entry', right, '', atLeast(0.9)),
    row('hit rate, decisions and learnings', hitRate('decision', 'learning'), '', atLeast(0.5)),
    row('hit rate, conventions', hitRate('convention'), '', atLeast(0.4)),
    row('false positive rate', rate(everyday), '', atMost(0.1)),
    row(`time, ${stored.length} entries`, median([...told, ...everyday].map(({ ms }) => ms)), 'ms', atMost(300)),
  ];
}

/** Measures the hook on short entries without search questions, with each prompt alone and among two more sentences. */
async function shortEntryRows(dir: string, bench: Bench): Promise<readonly Row[]> {
  const { short, asked } = readDevelopers(dir);
  const place = await projectWith(bench, short);
  const questions = asked.map(({ question }) => question);
  const lengthen = (prompts: readonly string[]): string[] =>
    prompts.map((prompt, index) => lengthenPrompt(prompt, index, EVERYDAY));
  const measureHitRate = async (prompts: readonly string[]): Promise<number> => {
    const hits = (await askAll(prompts, place)).filter(({ sequences }, index) =>
      sequences.some((sequence) => asked[index]?.answers.has(short[sequence - 1]?.id ?? '') === true),
    );
    return hits.length / prompts.length;
  };
  return [
    row(`${short.length} short entries, hit rate`, await measureHitRate(questions), '', atLeast(0.2)),
    row('… in a longer prompt', await measureHitRate(lengthen(questions)), '', atLeast(0.2)),
    row('… false positive rate', rate(await askAll(EVERYDAY, place)), '', atMost(0.1)),
    row('… in a longer prompt', rate(await askAll(lengthen(EVERYDAY), place)), '', atMost(0.1)),
  ];
}

export async function promptsGroup(bench: Bench): Promise<readonly Row[]> {
  const dir = path.join(process.env['CTX_SAMPLES'] ?? '', 'retrieval-dev');
  const hasData = process.env['CTX_SAMPLES'] !== undefined && fs.existsSync(dir);
  return hasData
    ? [...(await qualityRows(dir, bench)), ...(await shortEntryRows(dir, bench))]
    : [missingRow({ group: GROUP, name: 'retrieval-dev', note: 'data set not found in $CTX_SAMPLES' })];
}
