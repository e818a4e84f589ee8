/** Guesses from its most frequent words whether a text is in English. */

const toWordSet = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/));

const ENGLISH_WORDS = toWordSet(`the and of to for with from that this are was be by not it we our you how what which
  when why should use must never always`);
/** Frequent words of other languages with a Latin alphabet. None is an English word or a common technical term. */
const OTHER_WORDS = toWordSet(`der die das dem und ist sind nicht wir wird werden ein eine einen für auf bei beim zu zum
  zur von vom nach oder wenn wie welche warum nur immer kein keine im aus le les des du une est sont nous vous pas pour dans
  avec sur aux qui que quel quelle pourquoi el los las una del por para con como cómo qué son siempre usar nunca não são uma
  em dos sempre il gli della delle che sono het een niet voor zijn wij hoe och att för är inte og ikke til nie jest się oraz
  jak dla bir için ile dan yang untuk`);

export function looksEnglish(text: string): boolean {
  const words = text.toLowerCase().match(/\p{L}[\p{L}\p{M}]*/gu) ?? [];
  const count = (test: (word: string) => boolean): number => words.filter(test).length;
  const otherCount = count((word) => OTHER_WORDS.has(word) || /[^a-z]/.test(word));
  return words.length > 0 && otherCount <= count((word) => ENGLISH_WORDS.has(word));
}
