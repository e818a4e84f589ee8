/** Chooses the text that the hub's model reads, and leaves out what an English model would misjudge. No I/O. */
import { getEntryKind, getPreviewText } from '../entry/entry-kind';
import type { Searchable } from './rank';
import { FIELD_LABEL, METADATA_LABEL } from './snippet';

/** More than the model reads. */
const MAX_TEXT_LENGTH = 800;
const MAX_SCANNED_LENGTH = 8 * 1024;

const toWordSet = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/));

const ENGLISH_WORDS = toWordSet(`the and of to for with from that this are was be by not it we our you how what which
  when why should use must never always`);
/** Frequent words of other languages with a Latin alphabet. None is an English word or a common technical term. */
const OTHER_WORDS = toWordSet(`der die das dem und ist sind nicht wir wird werden ein eine einen für auf bei beim zu zum
  zur von vom nach oder wenn wie welche warum nur immer kein keine im aus le les des du une est sont nous vous pas pour dans
  avec sur aux qui que quel quelle pourquoi el los las una del por para con como cómo qué son siempre usar nunca não são uma
  em dos sempre il gli della delle che sono het een niet voor zijn wij hoe och att för är inte og ikke til nie jest się oraz
  jak dla bir için ile dan yang untuk`);

/** The model rates any two texts in another language as similar, whatever they say. */
export function looksEnglish(text: string): boolean {
  const words = text.toLowerCase().match(/\p{L}[\p{L}\p{M}]*/gu) ?? [];
  const count = (test: (word: string) => boolean): number => words.filter(test).length;
  const otherCount = count((word) => OTHER_WORDS.has(word) || /[^a-z]/.test(word));
  return words.length > 0 && otherCount <= count((word) => ENGLISH_WORDS.has(word));
}

/** Returns an entry's title and opening text without labels, or undefined if the entry gets no vector. */
export function toEmbeddingText(entry: Pick<Searchable, 'id' | 'type' | 'content' | 'supersedes'>): string | undefined {
  const lines = getPreviewText(getEntryKind(entry), entry.content)
    .slice(0, MAX_SCANNED_LENGTH)
    .split('\n')
    .filter((line) => !METADATA_LABEL.test(line))
    .map((line) => line.replace(FIELD_LABEL, '').trim());
  // A decision repeats its title.
  const text = [...new Set(lines)].filter(Boolean).join('\n').slice(0, MAX_TEXT_LENGTH);
  return looksEnglish(text) ? text : undefined;
}
