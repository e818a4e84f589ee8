/**
 * Builds a note, which is a box with a title, from a block's name and arguments. Each site generator spells those
 * differently: `:::warning Slow`, `!!! warning "Slow"` or `{% hint style="warning" %}`.
 */

import { capitalize } from '../../../model/fields/labels';
import { type Argument, findValue, isLayout, MAX_HIDDEN_ARGUMENTS } from './arguments';
import type { DialectLexer } from './dialect';
import type { NoteToken } from './tokens';

const KINDS_BY_ALERT = {
  note: 'note info abstract example question faq help quote seealso summary tldr todo',
  tip: 'tip hint success check',
  important: 'important',
  warning: 'warning warn attention deprecated',
  caution: 'caution danger bug error failure',
};
const ALERTS = new Map(
  Object.entries(KINDS_BY_ALERT).flatMap(([alert, kinds]) => kinds.split(' ').map((kind) => [kind, alert] as const)),
);

/** Names that only say that a block is a note. Its arguments say which kind. */
const NOTE_NAME = /^(?:admonition|alert|aside|callout|notice|pageinfo)$/i;
/** Names that describe a block's layout, and say nothing to a reader. */
const LAYOUT_NAME =
  /^(?:tab(?:s|pane|-?item|-set)?|(?:code|card|accordion)-?(?:group|grid)|(?:link)?cards?|steps?|stepper|columns?|grid(?:-item(?:-card)?)?|details|dropdown|expand|accordion|collapse|toggle|content-ref|code|embed|file|filetree|figure|image|(?:list-)?table|frame|fragment|badge|button|container|section|div|center|margin|sidebar|glossary|v-pre|raw)$/i;
/** The empty alternative in these two is the key of an argument without a name. */
const KIND_KEY = /^(?:|type|style|color|variant|class|context|theme)$/;
const TEXT_KEY = /^(?:|title|label|header|name|tabname|summary|text|caption|description|alt)$/i;
const ADDRESS_KEY = /^(?:url|href|src|link)$/;

/** Finds the kind of note that a word or a class list names, as in `warning` or `alert alert-warning`. */
export const findKind = (text: string): string | undefined =>
  text
    .toLowerCase()
    .split(' ', 2)
    .map((name) => name.replace(/^(?:alert|callout)-/, ''))
    .findLast((name) => ALERTS.has(name));

export const getAlert = (kind = ''): string | undefined => ALERTS.get(kind);

/** Whether a block's name is that of a note, such as `warning`, or of a layout, such as `tabs`. */
export const isNoteOrLayoutName = (name: string): boolean =>
  ALERTS.has(name.toLowerCase()) || NOTE_NAME.test(name) || LAYOUT_NAME.test(name);

const isUnnamed = (key: string): boolean => key === '';
const isAscii = (character: string): boolean => character < '\x7F';

function isKindArgument([key, value]: Argument): boolean {
  if (isUnnamed(key)) return ALERTS.has(value);
  const isClassList = isLayout(['class', value]);
  return KIND_KEY.test(key) && isClassList && findKind(value) !== undefined;
}

/** Markdown has escapes only for ASCII punctuation. */
const escapeAddress = (address: string): string =>
  address.replaceAll(/[^\w\s./:-]|_/g, (character) => (isAscii(character) ? `\\${character}` : character));

function formatArgument([key, value]: Argument): string {
  if (ADDRESS_KEY.test(key)) return `[${escapeAddress(value)}](<${value}>)`;
  return TEXT_KEY.test(key) ? value : `${key}: ${value}`;
}

/** Lists the arguments that say something, as Markdown. */
export function formatArguments(list: readonly Argument[]): string {
  const hasLabel = findValue(list, /^label$/) !== undefined;
  const isHidden = ([key, value]: Argument): boolean => {
    // Docusaurus gives a tab both an ID and a label.
    if (key === 'value' && hasLabel) return isLayout(['id', value]);
    // A bare word in lowercase is hidden if it would be as a key without a value.
    if (isUnnamed(key)) return isLayout([value, '']) && value === value.toLowerCase();
    return key !== 'name' && isLayout([key, value]);
  };

  // Many plain arguments could spell a sentence together, so a long list is shown whole.
  const shown = list.length > MAX_HIDDEN_ARGUMENTS ? list : list.filter((argument) => !isHidden(argument));
  return [...new Set(shown.map(formatArgument))].filter((text) => text !== '').join(' · ');
}

export interface NoteSource {
  readonly raw: string;
  readonly name: string;
  readonly title?: string;
  readonly options?: readonly Argument[];
  readonly markdown: string;
}

/** The title includes the kind, because a color alone wouldn't tell every reader that a note is a warning. */
export function toNote({ raw, name, title = '', options = [], markdown }: NoteSource, lexer: DialectLexer): NoteToken {
  const kindOption = options.find(isKindArgument);
  const kind = findKind(kindOption?.[1] ?? name) ?? (NOTE_NAME.test(name) ? 'note' : undefined);
  const label = capitalize(kind ?? (LAYOUT_NAME.test(name) ? '' : name));

  const details = formatArguments([['title', title.trim()], ...options.filter((option) => option !== kindOption)]);
  const text = details.toLowerCase() === label.toLowerCase() ? label : [label, details].filter(Boolean).join(': ');
  return { type: 'note', raw, alert: getAlert(kind), title: lexer.inline(text), tokens: lexer.readBlocks(markdown) };
}
