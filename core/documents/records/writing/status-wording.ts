/**
 * Words a status as the other records in its folder (the "neighbors") do. If they say "Approved", a newly accepted
 * record does too. A status that none of them has comes from the table for their language. Start at `wordStatus`.
 */

import { classifyStatusText } from '../../../model/fields/status';
import { getStatusKind, readStatusWords, type StatusKind } from '../../../model/fields/status-kinds';
import { listMenuWords } from '../../../model/fields/status-menu';
import { ENGLISH, findLanguage, isInLanguage, isTableWord, type Language, SUCCESSOR_SLOT } from './languages';
import { decodeValue, type Field, type Outline } from './outline';
import { findMostCommon, locateStatuses, splitRemarks } from './status-style';
import { findHabit } from './style';

/** What a status starts with, such as `⌛ Superseded by @`. */
interface Phrase {
  /** An emoji and the space after it, or an empty string. */
  readonly symbol: string;
  readonly words: string;
}

const REFERENCE = /(?:(?:ADR|RFC)[- ]?)?\[.{0,300}?\]\([^()]{0,300}\)|\[?\b(?:ADR|RFC)[- ]?\d+\]?|#\d+/i;
const LEADING_DATE = /^[\d\s./:‑–—-]{6,}/;
/** Matches a letter of a script that puts spaces between words, and the successor last. */
const ALPHABETIC = /[\p{Script=Latin}\p{Script=Cyrillic}]/u;

/** Reads a status's phrase. A template's list of choices has several, and a badge or a placeholder has none. */
function readPhrases(field: Field): Phrase[] {
  const value = decodeValue(field).replace(LEADING_DATE, '');
  const choices = listMenuWords(value);
  if (choices.length > 0) return choices.map((words) => ({ symbol: '', words }));

  const [statement] = splitRemarks(value);
  if (/!\[|[{<]/.test(statement.replace(REFERENCE, ''))) return [];
  const [, symbol = ''] = /^[*_ ]*(\p{Extended_Pictographic}\uFE0F? ?)/u.exec(statement) ?? [];
  const text = statement
    .replace(REFERENCE, SUCCESSOR_SLOT)
    .replaceAll(/[*`]/g, '')
    .replace(/(?: on )?[\d(].*/, '');
  const [words = ''] = /[\p{L}@](?:.*[\p{L}@])?/u.exec(text) ?? [];
  return /\p{L}/u.test(words) ? [{ symbol, words }] : [];
}

/** Where a status goes. A team may have English in its front matter, for its tools, and another language in its text. */
type Place = 'front matter' | 'text';

const getPlace = (field: Field | undefined): Place => (field?.form === 'front matter' ? 'front matter' : 'text');

/** A list of choices counts only if no status was chosen, because one unfilled record would outvote several others. */
function listPhrases(neighbors: readonly Outline[], place: Place = 'text'): Phrase[] {
  // Only a record with a status in both places has one to leave out.
  const phrasesByField = neighbors.flatMap((neighbor) => {
    const fields = locateStatuses(neighbor);
    const inPlace = fields.filter((field) => getPlace(field) === place);
    return (inPlace.length > 0 ? inPlace : fields).map(readPhrases);
  });
  const chosen = phrasesByField.filter((phrases) => phrases.length === 1);
  return (chosen.length > 0 ? chosen : phrasesByField).flat();
}

/** Whether a template shows its team's status words, unlike one that only says `STATUS`. */
export const hasStatusWords = (template: Outline): boolean =>
  listPhrases([template]).some(({ words }) => classifyStatusText(words) !== undefined);

/** Returns the language of the neighbors' statuses, or English if it isn't a documented one. */
export function getStatusLanguage(neighbors: readonly Outline[], place?: Place): Language {
  const statuses = listPhrases(neighbors, place).map(({ words }) => words);
  return findLanguage(statuses, neighbors) ?? ENGLISH;
}

/** Returns the label for a new status line, such as `Statut`. */
export function getStatusLabel(neighbors: readonly Outline[]): string {
  const fields = neighbors.flatMap(locateStatuses).filter(({ form }) => form !== 'front matter');
  return findMostCommon(fields.map(({ name }) => name)) ?? getStatusLanguage(neighbors).names.Status;
}

/** @param values newest first */
const findUsual = (values: readonly string[]): string | undefined => findHabit(values) ?? findMostCommon(values);

/** Returns a neighbor's words for "superseded by", with the language's preposition if it names no successor. */
function toSupersededForm(words: string, { statuses }: Language): string | undefined {
  if (!ALPHABETIC.test(words)) return words.includes(SUCCESSOR_SLOT) ? words : undefined;
  const [form] = /^\p{L}+ (?:\p{L}+|in favou?r of) @/u.exec(words) ?? [];
  if (form !== undefined) return form;
  const word = readStatusWords(words) ?? ' ';
  return word.includes(' ') ? undefined : statuses.superseded.replace(/^\S+/, word);
}

/** Returns the words that another record can use for a kind of status, if the phrase is of that kind. */
function borrowWords(words: string, kind: StatusKind, language: Language): string | undefined {
  if (getStatusKind(words.replace(SUCCESSOR_SLOT, 'ADR-1')) !== kind) return undefined;
  if (kind === 'superseded') return toSupersededForm(words, language);

  // "Accepted by the board" starts with a status, but the start of "Awaiting review" or "No longer valid" isn't one.
  const start = readStatusWords(words);
  if (kind === 'accepted') return start;
  if (kind === 'proposed') return start === words && !/^(?:tb.|to ?do)$/i.test(words) ? words : undefined;
  return /^\p{L}+$/u.test(words) ? words : undefined;
}

/** Finds the neighbors' usual phrase for a kind of status. */
function borrowPhrase(kind: StatusKind, phrases: readonly Phrase[], language: Language): string | undefined {
  const candidates: Phrase[] = [];
  for (const { symbol, words } of phrases) {
    const borrowed = borrowWords(words, kind, language);
    if (borrowed !== undefined) candidates.push({ symbol, words: borrowed });
  }

  // A team that has both "Draft" and "Proposed" means different things by them.
  const exact = kind === 'accepted' ? [] : candidates.filter(({ words }) => isTableWord(language, kind, words));
  return findUsual((exact.length > 0 ? exact : candidates).map(({ symbol, words }) => symbol + words));
}

/** Returns the table's word, in the gender of the neighbors' word for "accepted". */
function translate(kind: StatusKind, phrases: readonly Phrase[], language: Language): string {
  const { statuses, endings } = language;
  const model = (borrowPhrase('accepted', phrases, language) ?? '').toLowerCase();
  const fitting = model.includes(' ') || model === '' ? [] : endings.filter((ending) => model.endsWith(ending));
  return statuses[kind].replace('*', fitting[0] ?? endings[0] ?? '');
}

function getLetterCase(text: string): 'lower' | 'upper' | 'capitalized' {
  if (/^\P{L}*\p{Ll}/u.test(text)) return 'lower';
  return /^\P{L}*\p{Lu}{4}/u.test(text) ? 'upper' : 'capitalized';
}

function matchLetterCase(text: string, letterCase: string): string {
  if (letterCase === 'lower') return text.toLowerCase();
  if (letterCase === 'upper') return text.toUpperCase();
  if (getLetterCase(text) === letterCase) return text;
  return text.toLowerCase().replace(/\p{L}/u, (letter) => letter.toUpperCase());
}

/**
 * Words a status in the neighbors' language, with their synonym ("Approved" for accepted), emoji and letter case.
 * @param neighbors newest first
 * @param field the statement that gets the status. Its case is kept.
 * @returns for "superseded", a text with {@link SUCCESSOR_SLOT}
 */
export function wordStatus(
  kind: StatusKind,
  neighbors: readonly Outline[],
  field?: Field,
  place = getPlace(field),
): string {
  const phrases = listPhrases(neighbors, place);
  const language = getStatusLanguage(neighbors, place);
  const phrase = borrowPhrase(kind, phrases, language) ?? translate(kind, phrases, language);

  const ownPhrases = field === undefined ? [] : readPhrases(field);
  const models = ownPhrases.length > 0 ? ownPhrases : phrases;
  const hasSymbol = findUsual(models.map(({ symbol }) => String(symbol !== ''))) === 'true';
  const defaultCase = field?.form === 'front matter' ? 'lower' : 'capitalized';
  const letterCase = findUsual(models.map(({ words }) => getLetterCase(words))) ?? defaultCase;
  return matchLetterCase(hasSymbol ? phrase : phrase.replace(/^[^\p{L}@]+/u, ''), letterCase);
}

/** Shortens "Superseded by @" to "Superseded". */
export const omitSuccessor = (phrase: string): string =>
  phrase.replace(ALPHABETIC.test(phrase) ? /(?<=\p{L}) .*/u : /:? ?@ ?/, '');

/** Returns a notice if `wordStatus` has to write English among records that don't. */
export function describeEnglishStatus(kind: StatusKind, neighbors: readonly Outline[]): string | undefined {
  const phrases = listPhrases(neighbors);
  const statuses = phrases.map(({ words }) => words);
  const language = findLanguage(statuses, neighbors);
  if ((language ?? ENGLISH) !== ENGLISH || borrowPhrase(kind, phrases, ENGLISH) !== undefined) return undefined;

  // Only the current words are all listed by language, so another known word can't show that it isn't English.
  const others = statuses.filter((status) => (classifyStatusText(status) ?? 'current') === 'current');
  const isEnglish =
    statuses.some((status) => isInLanguage(ENGLISH, status)) || (others.length === 0 && language === ENGLISH);
  if (isEnglish) return undefined;
  const word = omitSuccessor(ENGLISH.statuses[kind]);
  return `ctx doesn't know your ADRs' word for "${word}", so it wrote that status in English.`;
}
