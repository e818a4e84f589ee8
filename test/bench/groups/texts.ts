/** Provides entries and queries: the real samples in `$CTX_SAMPLES`, repeated as needed, or else generated ones. */

import fs from 'node:fs';
import path from 'node:path';
import { ENTRY_TYPES, type StampedEntry, type StoredEntry } from '../../../core/model/entry/entry';
import { readDevelopers } from './recall';

/** Each repetition of the samples gets other project names, this many times. */
const PROJECTS = 10;
/** The typical word count of real decisions and learnings. */
const WORDS = 200;

/** Generates text with natural word frequencies: a few words are common, and most are rare. */
function words(seed: number): string {
  const chosen: string[] = [];
  for (let at = 0, state = seed; at < WORDS; at++) {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    chosen.push(
      `${'abcdefghijklmnopqrst'.charAt(state % 20)}${Math.floor(20_000 ** (state / 0x7fffffff)).toString(36)}`,
    );
  }
  return chosen.join(' ');
}

/** Generates an entry from one of 30 projects. */
function entry(sequence: number): StoredEntry {
  const at = '2026-01-31T09:30:00Z';
  return {
    id: `e-${sequence}`,
    type: ENTRY_TYPES[sequence % ENTRY_TYPES.length] ?? 'decision',
    content: `Entry ${sequence}\n\n${words(sequence)}`,
    origin: `project-${sequence % 30}`,
    client: 'ada@laptop',
    timestamp: at,
    received_at: at,
    sequence,
    digest: `1.${'A'.repeat(22)}`,
  };
}

export interface Texts {
  readonly entryAt: (number: number) => StampedEntry;
  /** Returns a query in two forms: a user's question and an agent's keywords. */
  readonly askedAt: (number: number) => { readonly question: string; readonly words: string };
}

export function loadTexts(): Texts {
  const dir = path.join(process.env['CTX_SAMPLES'] ?? '', 'retrieval-dev');
  const { entries = [], asked = [] } = fs.existsSync(dir) ? readDevelopers(dir) : {};
  return {
    entryAt: (number) => {
      const { id, timestamp, client, ...generated } = entry(number);
      const { type, content, origin } = entries[number % entries.length] ?? generated;
      const round = Math.floor(number / (entries.length || Infinity));
      return { id, type, content, timestamp, client, origin: `${origin}-${round % PROJECTS}` };
    },
    askedAt: (number) => {
      const words = entry(number + 1)
        .content.split(/\s+/)
        .slice(2, 8)
        .join(' ');
      return asked[number % asked.length] ?? { question: words, words };
    },
  };
}

/** Formats entries as the decisions of a project's `.context`. */
export function formatDecisions(first: number, count: number): string[] {
  const { entryAt } = loadTexts();
  return Array.from({ length: count }, (_, index) => {
    const [title, ...lines] = entryAt(first + index).content.split('\n');
    // The text must not start another entry, or hide the next one.
    const body = lines.join('\n').replaceAll(/^[ \t#]*#|```|~~~|<!--|-->|^(?:-{3,}|={3,})$/gm, '');
    return `## [2024-01-31-093000] ${title} (${index})\n\n<!-- ctx:id=own-${index} -->\n${body}\n\n---\n\n`;
  });
}
