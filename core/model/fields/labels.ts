/** The grammar of a field's label. `field-table.ts` lists the fields. */

import { startsWithFence } from '../../base/code-fence';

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
