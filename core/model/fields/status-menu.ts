/**
 * Finds a "menu" in a status: the choices that a template offers, such as `{proposed | accepted | rejected}`. A menu
 * names every status, so a reader that took it for one would retire the record.
 *
 * Templates use many notations, so a menu is recognized by what it says: several statuses that are offered as
 * alternatives, or that can't be the steps of one history.
 */

import { classifyStatusText, type DeclaredStage } from './status';
import { isRejection, readStatusWords } from './status-kinds';

interface Choice {
  readonly words: string;
  readonly stage: DeclaredStage;
  /** Whether it says more than a template can know, as "Superseded by ADR 7" does. */
  readonly hasDetails: boolean;
  /** Whether an explanation follows it, as in "Proposed: under discussion". */
  readonly isExplained: boolean;
  readonly isPicked: boolean;
}

const MAX_MENU_LENGTH = 1_000;
const MAX_CHOICE_WORDS = 6;

const ALTERNATIVE = /[|/\\·•｜／・]| (?:or|oder|ou|o|oppure|lub|albo|или|또는) |または|或/iu;
const ARROW = /[→⇒➡]|[-=]>/u;
const EMPTY_BOX = /\[ ?\]|\( \)|[☐⬜□○]/u;
const STARTS_WITH_EMPTY_BOX = new RegExp(`^(?:[-*+] )?(?:${EMPTY_BOX.source})`, 'u');
const SEPARATOR = new RegExp(
  String.raw`${ALTERNATIVE.source}|${ARROW.source}|${EMPTY_BOX.source}|(?=[☑☒])|[,;"“”\n，；、]|<br ?>|\] ?\[|\} ?\{`,
  'iu',
);
/** Matches what sets a choice apart from a label before it or an explanation after it. */
const ASIDE = /[:：(（]|\. | [-–—] /;
/** Matches a gap that was left to fill in, such as `ADR-XXXX`, `{link}` or `…`. */
export const BLANK = /\b(?:x{2,5}|n{3,5}|y{4}|etc)\b|…|\.{3}|\b(?:by|on) [{<]/i;
const PICKED = /[☑☒]|(\*\*|__)\p{L}[^*_]*\1/u;
const DATE = /\d{4}[-‑/.年]\d|\d[./-]\d{4}|\b(?:19|20)\d\d\b/g;
/** Matches a word with which a history is told. */
const NARRATION = /\b(?:then|now|later|but|was)\b/i;

const toWords = (text: string): string => text.replaceAll(/[^\p{L}\p{N}']+/gu, ' ').trim();

/** Removes struck text, and the punctuation of links and addresses, which would look like a list's. */
const simplify = (text: string): string =>
  text
    .replaceAll(/~~[^~]+~~/g, '')
    .replaceAll(/\[([^[\]]*)\]\([^()]*\)/g, (_, label: string) => toWords(label))
    .replaceAll(/https?:\S+|\bn\/a\b|&\w+;/gi, '');

/** Reads an item of a list, if it is only a status. "Accepted in June" is a step in a history, and not a choice. */
function readChoice(item: string): Choice | undefined {
  const parts = item.split(ASIDE);
  for (const [index, part] of parts.slice(0, 2).entries()) {
    const text = toWords(part);
    const words = readStatusWords(text);
    const stage = classifyStatusText(words ?? '');
    if (words === undefined || stage === undefined) continue;

    const hasDetails = /\d|\S \S/.test(text.slice(words.length)) && !BLANK.test(item);
    if (hasDetails && stage !== 'obsolete') return undefined;
    const explanation = toWords(parts.slice(index + 1).join(' '));
    // A field that was left empty, such as "Superseded by: -", offers nothing.
    if (part !== parts.at(-1) && /^(?:no|none|null|false)?$/i.test(explanation) && !BLANK.test(item)) return undefined;
    return { words, stage, hasDetails, isExplained: explanation !== '', isPicked: PICKED.test(part) };
  }
  return undefined;
}

/** Reads the choices in an item. There are several if only spaces, dashes or a conjunction separate them. */
function readItem(item: string): Choice[] {
  const words = toWords(item).split(' ');
  const choices = words.length > MAX_CHOICE_WORDS ? [] : words.map(readChoice).filter((found) => found !== undefined);
  const isList = choices.length >= words.length - 1;
  if (isList && choices.length > 2) return choices;

  const choice = readChoice(item);
  if (choice !== undefined) return [choice];
  return isList && choices.length > 1 ? choices : [];
}

const listChoices = (text: string): Choice[] => text.split(SEPARATOR).flatMap(readItem);

const countStage = (choices: readonly Choice[], stage: DeclaredStage): number =>
  choices.filter((choice) => choice.stage === stage).length;

/** Whether a plain list of statuses is a menu, although it could also be meant as a history. */
function isPlainMenu(choices: readonly Choice[]): boolean {
  const hasProposal = countStage(choices, 'proposed') > 0;
  const obsoleteCount = countStage(choices, 'obsolete');
  const [first, ...others] = choices;
  const isUniform = choices.every(({ hasDetails, isExplained }) => !hasDetails && isExplained === first?.isExplained);

  // No record is both accepted and rejected, and hardly any lists two ends after its start.
  const isContradiction = countStage(choices, 'current') > 0 && choices.some(({ words }) => isRejection(words));
  if (choices.length === 2) return isContradiction && isUniform;
  if (isContradiction || (hasProposal && obsoleteCount > 1)) return true;

  // A history says more about its last step than about the others, or is a sentence: "Proposed, accepted, deprecated".
  const isSentence = /^\p{Lu}/u.test(first?.words ?? '') && others.every(({ words }) => /^\p{Ll}/u.test(words));
  return obsoleteCount > (hasProposal ? 0 : 1) && isUniform && !isSentence;
}

/** Whether the only known status is one of several short alternatives, and not the first: "Seed | Grown | Dropped". */
function isAmongUnknownChoices(alternatives: readonly string[]): boolean {
  const areShort = alternatives.every((text) => /^\p{L}+(?: \p{L}+)?$/u.test(toWords(text)));
  return alternatives.length > 2 && areShort && listChoices(alternatives[0] ?? '').length === 0;
}

/** Whether a text's notation offers its choices: it has brackets around them, empty boxes, gaps, or an "or". */
const offersChoices = (text: string): boolean =>
  /^(?:\{[^]*\}|\[[^]*\]|<[^]*>)$/.test(text) ||
  EMPTY_BOX.test(text) ||
  BLANK.test(text) ||
  text.split(ALTERNATIVE).filter((alternative) => listChoices(alternative).length > 0).length > 1;

function isMenu(text: string, choices: readonly Choice[]): boolean {
  // A history has dates, or is told. A single date after several alternatives belongs to none of them.
  const alternatives = text.split(ALTERNATIVE);
  const hasDates = (text.match(DATE)?.length ?? 0) > (alternatives.length > 2 ? 1 : 0);
  if (hasDates || choices.some(({ words }) => NARRATION.test(words))) return false;
  if (choices.length === 1) return STARTS_WITH_EMPTY_BOX.test(text) || isAmongUnknownChoices(alternatives);

  // "Accepted / Implemented" is one status, and "Accepted / Superseded by ADR 7" is a history.
  if (new Set(choices.map(({ stage }) => stage)).size === 1) return false;
  if (offersChoices(text)) return choices.length > 2 || !choices.some(({ hasDetails }) => hasDetails);
  return !ARROW.test(text) && isPlainMenu(choices);
}

/** Lists a menu's choices. Any other text has none. */
function readMenu(source: string): readonly Choice[] {
  // Most statuses are one word, and `classifyStatusText` reads a ticked box by itself.
  if (source.length > MAX_MENU_LENGTH || /^\w*$|\[x\]/i.test(source)) return [];
  const text = simplify(source).trim();
  const choices = [...new Map(listChoices(text).map((choice) => [choice.words.toLowerCase(), choice])).values()];
  return choices.length > 0 && isMenu(text, choices) ? choices : [];
}

/**
 * Returns what is left of a text that may be a menu: nothing, or the one choice that is bold or ticked.
 * @returns undefined if it isn't a menu
 */
function resolveMenu(text: string): string | undefined {
  const choices = readMenu(text);
  if (choices.length === 0) return undefined;
  const picked = choices.filter(({ isPicked }) => isPicked);
  return picked.length === 1 && choices.length > 1 ? picked[0]?.words : '';
}

/** Whether a text lists the statuses that a template offers: "Proposed | Accepted | Deprecated". */
export const isStatusMenu = (text: string): boolean => readMenu(text).length > 0;

/** Lists the statuses that a menu offers. Any other text has none. */
export const listMenuWords = (text: string): string[] => readMenu(text).map(({ words }) => words);

/** Matches a text in any kind of brackets, which may have a link in it. */
const BRACKETS =
  /\{[^{}]{1,600}\}|<[^<>]{1,600}>|\[(?:[^[\]]|\[[^[\]]{0,99}\]){1,600}\](?!\()|(?<!\])\((?:[^()]|\([^()]{0,99}\)){1,600}\)/g;
/** Matches a placeholder that gives a status as an example, such as `[e.g. Rejected]`. */
const EXAMPLE = /^[[{<].*\b(?:e\.g\.|for example|such as)/i;
/** Matches the end of a line, unless it is in the middle of a list that was wrapped. A table's row is never wrapped. */
const LINE_END = /(?<![,/]|^[^|\n][^\n]{0,200}\|)\n/m;

/** Returns a line's marker, such as `-` or `|`, and its first item if that is a choice. */
function describeLine(line: string): { readonly marker: string; readonly item: string | undefined } {
  const [marker = ''] = /^\W*?(?:[-*+>] |\||\d+(?=[.)] ))/.exec(line) ?? [];
  const items = simplify(line.slice(marker.length)).split(SEPARATOR);
  const item = items.find((text) => /\p{L}/u.test(text)) ?? '';
  return { marker: marker.replace(/\d+/, '1'), item: readChoice(item) && item };
}

/** Removes the menus that have one choice in each line. */
function removeLists(lines: readonly string[]): string[] {
  // Group the consecutive lines that have the same marker and start with a choice.
  const groups: { marker: string | undefined; lines: string[]; items: string[] }[] = [];
  for (const line of lines) {
    const { marker, item } = describeLine(line);
    const last = groups.at(-1);
    const continues = line.trim() === '' || (item !== undefined && marker === last?.marker);
    const group = last && continues ? last : { marker: item && marker, lines: [], items: [] };
    if (group !== last) groups.push(group);
    group.lines.push(line);
    if (item !== undefined) group.items.push(item);
  }

  return groups.flatMap((group) => {
    const text = simplify(group.lines.join('\n'));
    const mayBeMenu = group.items.length > 1 && !/\[x\]/i.test(text) && text.search(DATE) === -1;
    return (mayBeMenu ? resolveMenu(group.items.join('\n')) : undefined) ?? group.lines;
  });
}

/** Removes the menus from a text, whether they are in brackets, fill a line, or have a line for each choice. */
export function removeStatusMenus(text: string): string {
  const lines = text
    .replaceAll(BRACKETS, (group) =>
      EXAMPLE.test(group) ? '' : (resolveMenu(group.replaceAll(/^\(|\)$/g, '')) ?? group),
    )
    .split(LINE_END)
    .map((line) => resolveMenu(line) ?? line);
  return (lines.length > 1 ? removeLists(lines) : lines).join('\n');
}
