/** Finds the sentences and table cells of a paragraph that are distinctive enough to be recognized elsewhere. */

/** About eight words. Unrelated texts share shorter sentences, such as "Ask in the channel if you need help." */
const MIN_SENTENCE_BYTES = 40;

/** Matches the end of a sentence or table cell. It also matches after `e.g.`, but does so in both compared texts. */
const BOUNDARY = /[.!?]["'’”)\]*_`]{0,4}\s|[。！？|]/g;
/** Matches a sentence's label, such as `Note:`, `Note -`, `**Note**` or `[Note]`, after any list marker. */
const LABEL = /^[^:：]{1,40}?(?::[*_]{0,2}\s|：|\s[-–—]\s|\w(?:\*\*|__|\])\s)/;
/**
 * Matches a link's target or a URL. It doesn't count toward the length, because many pages link to the same address.
 */
const ADDRESS = /\]\([^()\s]*\)|https?:\/\/\S+/g;

export interface Sentence {
  readonly text: string;
  /** The line on which it starts. */
  readonly lineIndex: number;
}

const isDistinctive = (text: string): boolean =>
  Buffer.byteLength(text) >= MIN_SENTENCE_BYTES &&
  Buffer.byteLength(text.replaceAll(ADDRESS, '').replaceAll(/[^\p{L}\p{N}]+/gu, '')) >= MIN_SENTENCE_BYTES;

const countBreaks = (text: string): number => text.split('\n').length - 1;

/** Lists a paragraph's distinctive sentences. One that starts with a label is listed with and without it. */
export function listSentences(paragraph: string): readonly Sentence[] {
  const ends = Array.from(paragraph.matchAll(BOUNDARY), (match) => match.index + match[0].length);
  const sentences: Sentence[] = [];
  let start = 0;
  let breakCount = 0;

  for (const end of [...ends, paragraph.length]) {
    const piece = paragraph.slice(start, end);
    const sentence = piece.trimStart();
    const lineIndex = breakCount + countBreaks(piece) - countBreaks(sentence);
    for (const text of new Set([sentence, sentence.replace(LABEL, '')]))
      if (isDistinctive(text)) sentences.push({ text, lineIndex });

    start = end;
    breakCount += countBreaks(piece);
  }
  return sentences;
}
