/** Finds the sentences and table cells of a paragraph that are distinctive enough to be recognized elsewhere. */

/** About eight words. Unrelated texts share shorter sentences, such as "Ask in the channel if you need help." */
const MIN_SENTENCE_BYTES = 40;

/** An abbreviation ends a sentence too, which does no harm, because it does so in both texts. */
const BOUNDARY = /[.!?]["'’”)\]*_`]{0,4}\s|[。！？|]/g;
/** Such as `Note:`, `Note -`, `**Note**` or `[Note]`, after any list marker. */
const LABEL = /^[^:：]{1,40}?(?::[*_]{0,2}\s|：|\s[-–—]\s|\w(?:\*\*|__|\])\s)/;
/** Many pages link to the same address, so its length says nothing. */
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

/** A sentence that starts with a label is listed with and without it. */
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
