/**
 * The words that ctx writes in each documented language, when no "neighbor" (another record in the folder) has one to
 * copy. `findLanguage` tells which language the neighbors use.
 */

import { lazy } from '../../../base/lazy';
import { classifyStatusText } from '../../../model/fields/status';
import type { StatusKind } from '../../../model/fields/status-kinds';
import { buildPhrasePattern, CURRENT_WORDS, foldText, PROPOSED_WORDS } from '../../../model/fields/status-words';
import type { Outline } from './outline';

/** Marks the place of the successor in a status, as in "Superseded by @". */
export const SUCCESSOR_SLOT = '@';

export interface Language {
  readonly code: string;
  /** `*` stands for one of the `endings`. */
  readonly statuses: Readonly<Record<StatusKind, string>>;
  /** The endings for each gender, the default first. */
  readonly endings: readonly string[];
  /** Headings and labels, by their English names. `Supersedes` is English unless `findClaims` reads the translation. */
  readonly names: Readonly<Record<'Status' | 'Context' | 'Decision' | 'Consequences' | 'Supersedes', string>>;
}

function toLanguage(code: string, statuses: string, names: string, endings: readonly string[] = ['']): Language {
  const [accepted = '', proposed = '', deprecated = '', rejected = '', superseded = ''] = statuses.split(', ');
  const [Status = '', Context = '', Decision = '', Consequences = '', Supersedes = 'Supersedes'] = names.split(', ');
  return {
    code,
    statuses: { accepted, proposed, deprecated, rejected, superseded },
    endings,
    names: { Status, Context, Decision, Consequences, Supersedes },
  };
}

export const ENGLISH = toLanguage(
  'en',
  'Accepted, Proposed, Deprecated, Rejected, Superseded by @',
  'Status, Context, Decision, Consequences',
);

/** On a tie, the first language wins. */
export const LANGUAGES: readonly Language[] = [
  ENGLISH,
  toLanguage(
    'de',
    'Akzeptiert, Vorgeschlagen, Veraltet, Abgelehnt, Ersetzt durch @',
    'Status, Kontext, Entscheidung, Konsequenzen, Ersetzt',
  ),
  toLanguage(
    'fr',
    'Accept*, Propos*, Dépréci*, Rejet*, Remplac* par @',
    'Statut, Contexte, Décision, Conséquences, Remplace',
    ['é', 'ée'],
  ),
  toLanguage(
    'es',
    'Aceptad*, Propuest*, Obsolet*, Rechazad*, Reemplazad* por @',
    'Estado, Contexto, Decisión, Consecuencias, Reemplaza a',
    ['o', 'a'],
  ),
  toLanguage(
    'pt',
    'Aceit*, Propost*, Obsolet*, Rejeitad*, Substituíd* por @',
    'Status, Contexto, Decisão, Consequências, Substitui',
    ['o', 'a'],
  ),
  toLanguage(
    'it',
    'Accettat*, Propost*, Deprecat*, Rifiutat*, Sostituit* da @',
    'Stato, Contesto, Decisione, Conseguenze, Sostituisce',
    ['o', 'a'],
  ),
  toLanguage(
    'nl',
    'Geaccepteerd, Voorgesteld, Verouderd, Afgewezen, Vervangen door @',
    'Status, Context, Besluit, Gevolgen, Vervangt',
  ),
  toLanguage(
    'pl',
    'Zaakceptowan*, Proponowan*, Wycofan*, Odrzucon*, Zastąpion* przez @',
    'Status, Kontekst, Decyzja, Konsekwencje, Zastępuje',
    ['y', 'a', 'e'],
  ),
  toLanguage(
    'ru',
    'Принят*, Предложен*, Устарел*, Отклонен*, Заменен* на @',
    'Статус, Контекст, Решение, Последствия',
    ['о', 'а', ''],
  ),
  toLanguage('zh', '已接受, 提议, 已废弃, 已拒绝, 已被 @ 取代', '状态, 背景, 决策, 后果'),
  toLanguage('zh-Hant', '已接受, 提議, 已廢棄, 已拒絕, 已被 @ 取代', '狀態, 背景, 決策, 後果'),
  toLanguage('ja', '承認済み, 提案中, 非推奨, 却下, 置換済み: @', 'ステータス, 背景, 決定, 結果'),
  toLanguage('ko', '승인됨, 제안됨, 폐기됨, 거부됨, 대체됨: @', '상태, 배경, 결정, 결과'),
];

/** Whether a phrase starts with the table's word for a kind of status, in any gender. */
export function isTableWord({ statuses, endings }: Language, kind: StatusKind, phrase: string): boolean {
  const getFirstWord = (text: string): string => foldText(text).split(/[ :]/, 1)[0] ?? '';
  return endings.some((ending) => getFirstWord(statuses[kind].replace('*', ending)) === getFirstWord(phrase));
}

const hasTableWord = (language: Language, phrase: string): boolean =>
  Object.keys(language.statuses).some((kind) => isTableWord(language, kind as StatusKind, phrase));

/** Endings are short here, or the Swedish "Accepterad" would pass for a form of the French "accepté". */
const getVocabularies = lazy(() => {
  const toPattern = (code: string, current: string): RegExp => {
    const phrases = `${current}\n${PROPOSED_WORDS[code] ?? ''}`.replaceAll('*', '.?.?');
    return new RegExp(`^${buildPhrasePattern(phrases)}(?:[ _-]|$)`);
  };
  return new Map(Object.entries(CURRENT_WORDS).map(([code, current]) => [code, toPattern(code, current)]));
});

const HAN_OR_KANA = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}]/u;

/** Whether a status may be in a language. Chinese and Japanese share many of theirs. */
export function isInLanguage(language: Language, phrase: string): boolean {
  if (hasTableWord(language, phrase)) return true;
  const vocabulary = getVocabularies().get(language.code);
  if (vocabulary !== undefined) return vocabulary.test(foldText(phrase));
  return HAN_OR_KANA.test(phrase) && classifyStatusText(phrase) !== undefined;
}

/** Counts how many of a language's three main headings the neighbors have. */
function countHeadings({ names }: Language, neighbors: readonly Outline[]): number {
  const used = neighbors.flatMap(({ sections, fields }) => [...sections, ...fields].map(({ name }) => name));
  const words = used
    .join(' ')
    .toLowerCase()
    .split(/\P{L}+/u);
  return [names.Context, names.Decision, names.Consequences].filter((name) => words.includes(name.toLowerCase()))
    .length;
}

function listBest(languages: readonly Language[], score: (language: Language) => number): Language[] {
  const scores = languages.map(score);
  return languages.filter((_, index) => scores[index] === Math.max(...scores));
}

/** Finds the language of the neighbors' headings. One heading isn't enough: "Kontext" is Swedish as well as German. */
export function findHeadingLanguage(neighbors: readonly Outline[]): Language | undefined {
  const [best = ENGLISH] = listBest(LANGUAGES, (language) => countHeadings(language, neighbors));
  if (countHeadings(best, neighbors) > 1) return best;
  const isEnglish = countHeadings(ENGLISH, neighbors) > 0 || neighbors.some(({ text }) => /\bthe\b/i.test(text));
  return isEnglish || neighbors.length === 0 ? ENGLISH : undefined;
}

/**
 * Finds the language of the neighbors' statuses, which may differ from that of their headings.
 * @returns undefined if it isn't a documented one
 */
export function findLanguage(statuses: readonly string[], neighbors: readonly Outline[]): Language | undefined {
  const count = (test: (status: string) => boolean): number => statuses.filter(test).length;
  const countStatuses = (language: Language): number => count((status) => isInLanguage(language, status));
  const candidates = listBest(LANGUAGES, countStatuses);
  if (candidates.every((language) => countStatuses(language) === 0)) return findHeadingLanguage(neighbors);

  // Languages share words, such as "Aprovada" or "Active".
  const hasKana = neighbors.some(({ text }) => /[\p{Script=Hiragana}\p{Script=Katakana}]/u.test(text));
  if (hasKana && candidates.some(({ code }) => code === 'ja')) return candidates.find(({ code }) => code === 'ja');
  const likeliest = listBest(candidates, (language) => count((status) => hasTableWord(language, status)));
  return listBest(likeliest, (language) => countHeadings(language, neighbors))[0];
}
