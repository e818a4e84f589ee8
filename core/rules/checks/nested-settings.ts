/**
 * Splits a setting into its list items or its fields. Each part is a setting with its own line, so it is read as
 * leniently as a top-level setting.
 */

import { HubError } from '../../base/errors';
import { isBlankOrComment, readSettingYaml, type RuleSetting, splitSettingLines } from './rule-settings';

const toSetting = (key: string, line: number, value: unknown): RuleSetting => ({
  key,
  line,
  lines: [JSON.stringify(value ?? '')],
});

/** Returns the first line of the value that isn't blank or a comment. */
const getInlineValue = ({ lines }: RuleSetting): string =>
  lines.find((line) => !isBlankOrComment(line))?.trimStart() ?? '';

/** Matches the start of `[{ pattern: x }]`. Such a value is meant as a list, even if it isn't valid YAML. */
const LIST_OF_PATTERN_MAPPINGS = /^\[\s*\{\s*["']?pattern["']?\s*:/i;

/** Splits `[a, b]`, or lines that start with a dash, into items. Returns undefined if the value isn't a list. */
export function splitSettingItems(setting: RuleSetting): RuleSetting[] | undefined {
  const { key, line, lines } = setting;
  if (getInlineValue(setting).startsWith('[')) {
    const value = readSettingYaml(setting);
    if (Array.isArray(value)) return value.map((item) => toSetting(key, line, item));
    if (!LIST_OF_PATTERN_MAPPINGS.test(lines.join('').trim())) return undefined;
    throw new HubError('bad_data', 'Expected a list of mappings, with each value in single quotes.');
  }

  const [firstLine = '', ...continuationLines] = lines;
  const itemPrefix = /^ *-(?= |$)/.exec(continuationLines.find((text) => !isBlankOrComment(text)) ?? '')?.[0];
  if (!isBlankOrComment(firstLine) || itemPrefix === undefined) return undefined;

  const linesPerItem: string[][] = [];
  const startLines: number[] = [];
  for (const [index, text] of continuationLines.entries()) {
    if (text.startsWith(itemPrefix)) {
      linesPerItem.push([' '.repeat(itemPrefix.length) + text.slice(itemPrefix.length)]);
      startLines.push(line + index + 1);
    } else linesPerItem.at(-1)?.push(text);
  }

  return linesPerItem.map((itemLines, index) => ({
    key,
    line: startLines[index] ?? line,
    lines: itemLines,
    isItem: true,
  }));
}

/** Matches the start of `{ pattern: x }`. Such a value is meant as a mapping, even if it isn't valid YAML. */
const PATTERN_MAPPING = /^\{\s*["']?pattern["']?\s*:/i;

/**
 * Splits `{ a: 1, b: 2 }`, or indented `name: value` lines, into fields. Returns undefined if the value isn't a
 * mapping.
 * @throws HubError `bad_data` for a malformed mapping
 */
export function splitSettingFields(setting: RuleSetting): RuleSetting[] | undefined {
  const { line, lines, isItem = false } = setting;
  if (getInlineValue(setting).startsWith('{')) {
    const value = readSettingYaml(setting);
    if (typeof value === 'object' && value !== null && Object.values(value).some(Boolean))
      return Object.entries(value).map(([key, field]) => toSetting(key, line, field));
    if (!PATTERN_MAPPING.test(lines.join('').trim())) return undefined;
    throw new HubError('bad_data', "Expected { pattern: '…' }, with each value in single quotes.");
  }
  // A quoted string can look like a quoted name with a value, as in `'fix: x'`.
  const startsWithQuote = /^["']/.test(getInlineValue(setting));
  const startsWithQuotedName = /^(["'])[\w-]+\1 *:/.test(getInlineValue(setting));
  if (startsWithQuote && !startsWithQuotedName) return undefined;

  if (!isItem && !isBlankOrComment(lines[0] ?? '')) return undefined;
  const { settings, strayLines } = isItem
    ? splitSettingLines(lines, line)
    : splitSettingLines(lines.slice(1), line + 1);
  if (settings.length === 0 || getInlineValue(setting).startsWith('-')) return undefined;
  if (strayLines.length > 0) throw new HubError('bad_data', 'Expected "name: value" on each line.');
  return settings;
}
