/**
 * Recognizes names made of technical terms and version numbers, such as `node20-alpine3-arm64v8`. They switch between
 * letters and digits as often as a random token does, and they have the same shape as a passphrase such as
 * `maple20-otter3-cabin64`. Only the vocabulary tells them apart, so text counts as a name if it has several known terms
 * and too little else to be a secret.
 */
import { COMMON_NAME_WORDS, JARGON } from './technical-terms';

const MAX_NAME_LENGTH = 256;
const SEPARATORS = /[-_./*+@!?]+/;

// The limits were chosen by testing with generated tokens and passphrases, with and without a technical prefix.
/** A name's known terms must add up to this score. */
const MIN_SCORE = 5;
const JARGON_SCORE = 2;
/** The score of a term that a secret may contain by chance: an ordinary word, or short jargon such as `py`. */
const WEAK_SCORE = 1;
const MAX_VERSION_DIGITS = 4;
/** The limit for everything else, in bits of entropy. It allows one unknown word, or five random characters. */
const MAX_BITS = 24;
/** A secret may follow a technical prefix, so there is a lower limit for all of the text after the last jargon. */
const MAX_TAIL_BITS = 20;

const DIGIT_BITS = 3;
const LETTER_BITS = 5;
const WEAK_TERM_BITS = 4;
/** The entropy of a word from a Diceware list. */
const WORD_BITS = 13;

/** Jargon with digits in it, such as `x86`, `k8s` and `py311`. */
const MIXED_JARGON =
  /^(?:x64|x86|i[36]86|s390x|ppc64le|arm(?:32|64)(?:v\d)?|k[38]s\d{0,3}|i18n|l10n|a11y|e2e|[hx]26[45]|bf16|fp16|fp32|(?:py|cp)3\d{1,2}|cu1\d\d|pg1\d)$/i;
/** A version, a date or a resolution: `v2`, `20260131`, `1080p`. */
const REGULAR_NUMBER = /^(?:v\d{1,2}|v?20\d\d(?:[01]\d[0-3]\d)?|(?:480|720|1080|2160)p\d{0,2}|\d{3,4}x\d{3,4})$/i;
/** A number with a unit: `70b`, `16gb`, `2xlarge`. */
const QUANTITY = /^(\d{1,3})(?:[bkm]|[kmgt]i?b|xl|xlarge|bit)$/i;
/** A word in one case or capitalized, with an optional number. */
const WORD = /^([A-Za-z][a-z]{2,8}|[A-Z]{3,9})\d*$/;

/** What one piece of the text says about the whole. */
interface Evidence {
  readonly score?: number;
  readonly bits?: number;
}

const sum = (evidence: readonly Evidence[], key: keyof Evidence): number =>
  evidence.reduce((total, item) => total + (item[key] ?? 0), 0);

const isPronounceable = (word: string): boolean => /[aeiouy]/i.test(word) && !/[^aeiouy]{4}/i.test(word);

/** Examines the text between two separators. */
function examinePart(part: string, index: number): readonly Evidence[] {
  if (MIXED_JARGON.test(part)) return [{ score: JARGON_SCORE }];
  if (REGULAR_NUMBER.test(part)) return [{ bits: DIGIT_BITS }];
  const quantity = QUANTITY.exec(part)?.[1];
  if (quantity !== undefined) return [{ bits: quantity.length * DIGIT_BITS }];
  const isWord = isPronounceable(WORD.exec(part)?.[1] ?? '');
  return Array.from(part.toLowerCase().matchAll(/(?=.)([a-z]*)(\d*)/g), ([, letters = '', digits = '']) => {
    if (digits.length <= MAX_VERSION_DIGITS && (JARGON.has(letters) || COMMON_NAME_WORDS.has(letters))) {
      // Three letters need a version to count in full, because random text and prefixes such as `aws_` contain them.
      const isStrongTerm = JARGON.has(letters) && letters.length >= (digits === '' ? 4 : 3);
      return { score: isStrongTerm ? JARGON_SCORE : WEAK_SCORE };
    }
    // The first word is often the name of a team or a project.
    const wordBits = index === 0 ? 0 : WORD_BITS;
    return { bits: (isWord ? wordBits : letters.length * LETTER_BITS) + digits.length * DIGIT_BITS };
  });
}

export function isTechnicalName(text: string): boolean {
  if (text.length > MAX_NAME_LENGTH) return false;
  const parts = text.split(SEPARATORS).filter((part) => part !== '');
  if (!parts.every((part) => /^[a-z\d]+$/i.test(part))) return false;
  const evidence = parts.flatMap(examinePart);
  const tail = evidence.slice(evidence.findLastIndex(({ score }) => score === JARGON_SCORE) + 1);
  const tailBits = sum(tail, 'bits') + sum(tail, 'score') * WEAK_TERM_BITS;
  return sum(evidence, 'score') >= MIN_SCORE && sum(evidence, 'bits') <= MAX_BITS && tailBits <= MAX_TAIL_BITS;
}
