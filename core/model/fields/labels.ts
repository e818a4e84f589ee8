/** The grammar of a field's label, and the fields that any entry can have. `entry-types.ts` has each type's own. */

import { startsWithFence } from '../../base/code-fence';

/**
 * These fields describe an entry instead of explaining it. Summaries leave them out, and search ignores their labels.
 * - `metadata` is what ctx sets and removes in an existing entry.
 * - `written` is only ever typed by the author.
 * - `origin` says where the text came from. Unlike the others, it makes a title alone a complete entry.
 */
const FIELDS = {
  questions: 'metadata',
  about: 'metadata',
  replaces: 'metadata',
  confirmed: 'metadata',
  'not confirmed': 'metadata',
  status: 'metadata',
  date: 'written',
  source: 'origin',
  record: 'origin',
  'copied from': 'origin',
} as const;

type FieldTable = typeof FIELDS;
type FieldName = keyof FieldTable;
export type MetadataFieldName = { [Name in FieldName]: FieldTable[Name] extends 'metadata' ? Name : never }[FieldName];

export const FIELD_NAMES = Object.keys(FIELDS) as readonly FieldName[];
export const METADATA_FIELD_NAMES = FIELD_NAMES.filter(
  (name): name is MetadataFieldName => FIELDS[name] === 'metadata',
);

/**
 * Whether a field says nothing about the entry's subject.
 * @param key its name in lowercase
 */
export const isBookkeepingField = (key: string): boolean =>
  FIELD_NAMES.some((name) => name === key && FIELDS[name] !== 'origin');

/** Normalizes a field name to lowercase singular, so that `Consequences` matches `Consequence`. */
export function toFieldKey(name: string): string {
  const key = name.trim().toLowerCase();
  return /^(?:consequence|lesson|application|rationale|decision|context)s$/.test(key) ? key.slice(0, -1) : key;
}

/** The names that a status can have. All but the first can also introduce prose, as in `**State**: kept in Redis`. */
export const STATUS_NAME =
  /^(?:status|state|stand|statut|[ée]tat|estado|situa[cç][aã]o|stato|staat|stan|ステータス|状態|状态|狀態|статус|상태)$/iu;

/**
 * Builds the pattern of a label, which is `**Name**:` or `**Name:**`.
 * @param names a pattern. The default captures any name.
 */
export const buildLabelPattern = (names = String.raw`([^*\s](?:[^*\r\n]{0,60}[^*\s])?)`): string =>
  String.raw`\*\*(?:${names})(?:\*\*[ \t]*:|:[ \t]*\*\*)`;

const LEADING_LABEL = new RegExp(String.raw`^[ \t]*${buildLabelPattern()}`);

/** Returns the key of the field that a line starts, or an empty string. */
export const readLabelKey = (line: string): string => toFieldKey(LEADING_LABEL.exec(line)?.[1] ?? '');

export const removeLabel = (line: string): string => line.replace(LEADING_LABEL, '');

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const renderLabel = (name: string): string => `**${capitalize(name)}**:`;

/**
 * Matches values that must start on a new line: lists, quotes and tables. So must code. Other values go on the same
 * line as the field name.
 */
const BLOCK_START = /^(?:[-*+>|]|#{3,6}[ \t]|\d{1,9}[.)]|<|[^\n|]*\|[^\n]*\n[ \t]*:?-[-:| \t]*(?:\n|$))/;

export const renderField = (name: string, value: string): string =>
  `${renderLabel(name)}${startsWithFence(value) || BLOCK_START.test(value) ? '\n' : ' '}${value}`;
