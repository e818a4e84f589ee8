/** The Snowball stemmers. Each is loaded on first use, because most text needs neither. */
/* oxlint-disable typescript/no-require-imports -- Search is synchronous, so it can't use import(). */

import { lazy } from '../../base/lazy';

interface Snowball {
  readonly stemmer: (word: string) => string;
}

const loadGerman = lazy(() => require('@orama/stemmers/german') as Snowball);
const loadRussian = lazy(() => require('@orama/stemmers/russian') as Snowball);

export const runGermanStemmer = (word: string): string => loadGerman().stemmer(word);

export const runRussianStemmer = (word: string): string => loadRussian().stemmer(word);
