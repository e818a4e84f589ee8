/**
 * Maps the headings and labels that are common in decision records, in twelve languages, to ctx's fields.
 * `Kontext und Problemstellung` gives `context`, and `決定 (Decision)` gives `decision`.
 */

import { lazy } from '../../../base/lazy';
import { listTemplateFields } from '../../../model/fields/field-table';

/** Normalizes a name for comparison: lowercase, with no accents, punctuation or leading numbers. */
export function normalizeFieldName(name: string): string {
  // Most names are plain words.
  if (/^[a-z]+(?: [a-z]+)*$/i.test(name)) return name.toLowerCase();
  const unaccentedName = name.normalize('NFKD').replaceAll(/\p{M}/gu, '').toLowerCase();
  return unaccentedName
    .replaceAll('&', ' and ')
    .replaceAll(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()
    .replace(/^(?:\d+ )+(?=\D)/, '');
}

/** Turns names separated by `|` into a set, on first use, because every command loads this module and few need it. */
const toNameSet = (names: string): (() => ReadonlySet<string>) =>
  lazy(() => new Set(names.split(/[|\n]+/).map(normalizeFieldName)));

const STATUS_NAMES = `status|state|decision status|adr status|statut|état|estado|estatus|situação|stato|stan|toestand|
  ステータス|状態|状态|狀態|статус|состояние|상태`;

/** Matches a name for the status where it may be a heading or a label, because no other word is next to it. */
const getStatusLabelPattern = lazy(
  () =>
    new RegExp(
      `(?:status|(?<![a-z] ?)(?:${STATUS_NAMES.replace(/\n */, '')}|etat|stage|lifecycle|maturity))(?! ?[a-z])`,
      'i',
    ),
);

/** A quick test that spares parsing a record which states no status. */
export const mayStateStatus = (text: string): boolean => getStatusLabelPattern().test(text);

/** The names of each field. `date` and `updated` set the entry's date instead of becoming fields. */
const NAMES_BY_FIELD: Readonly<Record<string, () => ReadonlySet<string>>> = {
  status: toNameSet(STATUS_NAMES),
  context: toNameSet(`context|problem|problem statement|problem description|background|motivation|issue|situation|
    kontext|problemstellung|ausgangslage|ausgangssituation|hintergrund|contexte|problème|problématique|
    énoncé du problème|contexto|problema|planteamiento del problema|antecedentes|descrição do problema|contesto|
    achtergrond|probleem|probleemstelling|kontekst|opis problemu|tło|背景|文脈|コンテキスト|コンテクスト|問題|課題|上下文|问题|
    контекст|проблема|описание проблемы|постановка задачи|предпосылки|배경|맥락|컨텍스트|문제`),
  decision:
    toNameSet(`decision|decision outcome|decision made|the decision|our decision|final decision|outcome|solution|
    resolution|proposal|chosen option|chosen solution|choice|what we decided|y statement|entscheidung|beschluss|
    entscheidungsergebnis|ergebnis der entscheidung|getroffene entscheidung|lösung|décision|résultat de la décision|
    décision prise|solution retenue|choix|decisión|resultado de la decisión|solución|decisão|resultado da decisão|
    solução|decisione|esito della decisione|soluzione|beslissing|besluit|uitkomst van de beslissing|oplossing|decyzja|
    wynik decyzji|rozwiązanie|決定|決定事項|決定内容|決定結果|决定|决策|决策结果|決策|решение|принятое решение|
    결정|결정 사항|의사 결정`),
  rationale: toNameSet(`rationale|reasoning|reason|reasons|justification|why|decision rationale|begründung|grund|gründe|
    warum|raison|raisons|pourquoi|motifs|razón|razones|justificación|por qué|fundamento|razão|justificativa|
    justificação|motivazione|motivi|giustificazione|reden|redenen|motivatie|onderbouwing|uzasadnienie|powód|理由|根拠|
    обоснование|причина|причины|근거|이유`),
  consequence: toNameSet(`consequence|consequences|implication|implications|impact|impacts|trade offs|tradeoffs|
    konsequenz|konsequenzen|auswirkungen|folgen|conséquence|conséquences|impacts|consecuencia|consecuencias|impacto|
    consequência|consequências|implicações|conseguenza|conseguenze|impatto|gevolg|gevolgen|consequenties|konsekwencje|
    skutki|結果|影響|帰結|后果|後果|影响|последствия|결과|영향`),
  date: toNameSet(`date|decision date|date of decision|date decided|decided|decided on|accepted on|when|created|created at|
    date accepted|date approved|date adopted|accepted date|approval date|approved on|adopted on|
    created on|creation date|date created|start date|datum|erstellt|erstellt am|entschieden am|date de création|
    créé le|décidé le|fecha|fecha de creación|data|data da decisão|data de criação|data di creazione|aangemaakt|
    data utworzenia|日付|日時|作成日|決定日|日期|创建日期|創建日期|дата|дата решения|дата создания|날짜|작성일|결정일`),
  updated: toNameSet(`updated|updated at|last updated|last update|last modified|modified|aktualisiert|zuletzt geändert|
    mis à jour|dernière mise à jour|actualizado|atualizado|aggiornato|bijgewerkt|更新日|更新日期`),
  history: toNameSet(
    'changelog|change log|history|revision history|document history|historie|historique|historial|変更履歴',
  ),
  title: toNameSet(
    'title|feature name|titel|titre|título|titolo|tytuł|タイトル|件名|标题|標題|название|заголовок|제목',
  ),
};

const getSummaryNames =
  toNameSet(`summary|abstract|tl dr|tldr|overview|introduction|zusammenfassung|einleitung|résumé|resumen|
  resumo|sommario|riassunto|samenvatting|streszczenie|概要|摘要|аннотация|введение|요약|개요`);

const MAX_NAME_LENGTH = 80;
/** Matches what separates a name from its translation: punctuation, or a change to or from the Latin script. */
const TRANSLATION_BREAK =
  /[()[\]/|:·・–—]| - |(?<=\p{Script=Latin}) ?(?=[^\P{L}\p{Script=Latin}])|(?<=[^\P{L}\p{Script=Latin}]) ?(?=\p{Script=Latin})/u;

/** Splits a name such as `背景 (Context)` or `Kontext / Context`. Returns nothing for a name with only one part. */
function splitTranslations(name: string): readonly string[] {
  const parts = name.length > MAX_NAME_LENGTH ? [] : name.normalize('NFKC').split(TRANSLATION_BREAK);
  const names = parts.filter((part) => /\p{L}/u.test(part)).map((part) => part.trim());
  return names.length > 1 ? names : [];
}

const isSummaryName = (name: string): boolean => getSummaryNames().has(normalizeFieldName(name));

/** Whether a heading introduces a summary, as in many RFCs. Such a heading can't be the document's title. */
export const isSummaryHeading = (name: string): boolean =>
  [[name], splitTranslations(name)].some((names) => names.length > 0 && names.every(isSummaryName));

/** Matches compound names: `Context and Problem Statement`, `Kontext und Problemstellung`, `背景と課題`. */
const COMPOUND_NAME = /^(\S+) (?:and|und|et|y|e|en|i|и) .+$/;
const UNSPACED_COMPOUND_NAME = /^[\p{Script=Han}\p{Script=Katakana}]+(?=[とおの和与與及])/u;

const getFieldsByName = lazy(
  () =>
    new Map(
      Object.entries(NAMES_BY_FIELD).flatMap(([field, getNames]) =>
        [...getNames()].map((name) => [name, field] as const),
      ),
    ),
);

function classifyPlainName(name: string): string | undefined {
  const normalizedName = normalizeFieldName(name);
  return (
    getFieldsByName().get(normalizedName) ??
    getFieldsByName().get(COMPOUND_NAME.exec(normalizedName)?.[1] ?? '') ??
    getFieldsByName().get(UNSPACED_COMPOUND_NAME.exec(normalizedName)?.[0] ?? '')
  );
}

const isLatin = (name: string): boolean => /\p{Script=Latin}/u.test(name);
/** Matches the English names that are commonly added to a heading in another language. */
const ENGLISH_NAME = /^(?:status|context(?: and problem statement)?|decision(?: outcome)?|rationale|consequences)$/;

/**
 * Chinese and Japanese have no spaces to count words by, so a name with Han characters may have at most ten characters.
 */
const SHORT_IF_HAN = /^\P{Script=Han}*$|^.{1,10}$/u;

/** A letter that English doesn't have, such as `é`. */
const NON_ASCII_LETTER = /[^\P{L}a-zA-Z]/u;

/**
 * Classifies a name that is given in two languages. If only one names a field, the other must look like a
 * translation, so that `Decision (revised)` and `Use Redis (Proposal)` keep their wording.
 */
function classifyTranslatedName(name: string): string | undefined {
  const names = splitTranslations(name);
  const fields = names.map(classifyPlainName);
  if (fields.every((field) => field === fields[0])) return fields[0];

  // The languages disagree, so the name is accepted only in a form such as `背景 (Context)`: two short parts.
  const [firstName = '', secondName = ''] = names;
  const areAllShort = names.every(
    (translation) => SHORT_IF_HAN.test(translation) && translation.split(' ').length <= 4,
  );
  if (names.length > 2 || !areAllShort || !/[(（[/／|｜]/.test(name)) return undefined;

  // If the scripts differ, the Latin part decides. Otherwise, a foreign name must precede a usual English one.
  if (isLatin(firstName) !== isLatin(secondName)) return fields[isLatin(firstName) ? 0 : 1];
  const isOneWord = /^[\d. ]*(?!posit|negat|neutral)\p{L}+$/iu.test(firstName) && name.includes('(');
  const isNonEnglish = fields[0] === undefined && (isOneWord || NON_ASCII_LETTER.test(firstName));
  return isNonEnglish && ENGLISH_NAME.test(normalizeFieldName(secondName)) ? fields[1] : undefined;
}

/** Whether a name refers to a field only because it is read as two languages. */
export const isTranslatedFieldName = (name: string): boolean =>
  classifyTranslatedName(name) !== undefined && classifyPlainName(name) === undefined;

/** The same names are classified many times. */
const classificationCache = new Map<string, string | undefined>();

/** Returns the key in {@link NAMES_BY_FIELD} that a heading or label refers to. */
export function classifyFieldName(name: string): string | undefined {
  if (name.length > MAX_NAME_LENGTH) return undefined;
  if (classificationCache.has(name)) return classificationCache.get(name);
  const field = classifyPlainName(name) ?? classifyTranslatedName(name);
  if (classificationCache.size > 1_000) classificationCache.clear();
  classificationCache.set(name, field);
  return field;
}

/** Whether a heading names a kind of consequence, such as `Positive Consequences` or `Conséquences négatives`. */
export function isKindOfConsequence(name: string): boolean {
  const words = name.length > MAX_NAME_LENGTH || !/\P{L}/u.test(name) ? [] : normalizeFieldName(name).split(' ');
  const mentionsConsequence =
    words.length > 1 && words.length <= 3 && words.some((word) => NAMES_BY_FIELD['consequence']?.().has(word));
  return mentionsConsequence && !isTranslatedFieldName(name);
}

/** Whether a name refers to one of the standard decision fields. */
export function isStandardFieldName(name: string): boolean {
  const fields: readonly string[] = listTemplateFields('decision');
  return fields.includes(classifyFieldName(name) ?? '') || isKindOfConsequence(name);
}
