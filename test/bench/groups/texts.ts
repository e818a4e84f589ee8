/** Provides entries and queries: the real samples in `$CTX_SAMPLES`, repeated as needed, or else generated ones. */

import fs from 'node:fs';
import path from 'node:path';
import type { StampedEntry } from '../../../core/model/entry/entry';
import { readDevelopers } from './recall';
import { entry } from './search';

/** Each repetition of the samples gets other project names, this many times. */
const PROJECTS = 10;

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
