/** Finds the words in a text that are long and varied enough to be a secret. The hub does this for every entry. */

/** Character classes. Connectors (`_ - . / *`) join words, and don't affect the randomness score. */
const SEPARATOR = 0;
const CONNECTOR = 1;
const DIGIT = 2;
const LOWERCASE = 3;
const UPPERCASE = 4;
const SYMBOL = 5;

function classifyCharacter(character: string): number {
  if (/[0-9]/.test(character)) return DIGIT;
  if (/[a-z]/.test(character)) return LOWERCASE;
  if (/[A-Z]/.test(character)) return UPPERCASE;
  if (/[_./*-]/.test(character)) return CONNECTOR;
  return /["'`<>(){}[\],;:=|\\]/.test(character) ? SEPARATOR : SYMBOL;
}

/** The class of each UTF-16 code unit. A word has only printable ASCII characters. */
const CHARACTER_CLASSES = new Uint8Array(0x10000);
for (let code = 0x21; code < 0x7f; code++) CHARACTER_CLASSES[code] = classifyCharacter(String.fromCharCode(code));

const getClass = (text: string, offset: number): number => CHARACTER_CLASSES[text.charCodeAt(offset)] ?? SEPARATOR;

export interface Candidate {
  readonly text: string;
  readonly offset: number;
  /**
   * The number of transitions between character classes. The transition after a word's initial capital isn't counted.
   */
  readonly transitionCount: number;
}

const MIN_LENGTH = 8;
/** A word without transitions is a candidate only from this length on. */
const MIN_PLAIN_LENGTH = 16;

function countTransitions(text: string, start: number, end: number): number {
  let transitionCount = 0;
  let previousClass = getClass(text, start);
  for (let offset = start + 1; offset < end; offset++) {
    const currentClass = getClass(text, offset);
    if (currentClass === previousClass || currentClass === CONNECTOR) continue;
    const isCapitalizedWord =
      previousClass === UPPERCASE &&
      currentClass === LOWERCASE &&
      (offset - 2 < start || getClass(text, offset - 2) !== UPPERCASE);
    if (previousClass !== CONNECTOR && !isCapitalizedWord) transitionCount++;
    previousClass = currentClass;
  }
  return transitionCount;
}

/**
 * Finds the next word of at least {@link MIN_LENGTH} characters. It jumps to the last character that such a word would
 * need, and reads backward. If it meets a separator, it starts again after that, so most of a text is never read.
 * @param from the start of the text, or the offset after a separator
 */
function findLongWordStart(text: string, from: number): number | undefined {
  let start = from;
  while (start + MIN_LENGTH <= text.length) {
    let offset = start + MIN_LENGTH - 1;
    while (offset >= start && getClass(text, offset) !== SEPARATOR) offset--;
    if (offset < start) return start;
    start = offset + 1;
  }
  return undefined;
}

function findWordEnd(text: string, from: number): number {
  let end = from;
  while (end < text.length && getClass(text, end) !== SEPARATOR) end++;
  return end;
}

/** Returns the first candidate from an offset on. Whitespace, quotes, brackets and assignment operators separate words. */
function findNextCandidate(text: string, from: number): Candidate | undefined {
  let start = findLongWordStart(text, from);
  while (start !== undefined) {
    const end = findWordEnd(text, start + MIN_LENGTH);
    const transitionCount = countTransitions(text, start, end);
    if (transitionCount > 0 || end - start >= MIN_PLAIN_LENGTH)
      return { text: text.slice(start, end), offset: start, transitionCount };
    start = findLongWordStart(text, end + 1);
  }
  return undefined;
}

export function* findCandidates(text: string): Generator<Candidate> {
  let candidate = findNextCandidate(text, 0);
  while (candidate !== undefined) {
    yield candidate;
    candidate = findNextCandidate(text, candidate.offset + candidate.text.length + 1);
  }
}
