/**
 * Turns the front matter of a record or an imported file into fields. They become part of a stored text, so the repairs
 * that this makes to invalid front matter must not change.
 */

import { expandIndentTabs } from '../../../base/decode';
import { getErrorMessage, HubError } from '../../../base/errors';
import { splitFrontMatter, LEADING_COMMENTS } from '../../../model/context-files/front-matter';
import { isTooDeep, parseYamlValues } from '../../../model/context-files/front-matter-values';
import {
  isBlankOrComment,
  protectHashes,
  readSettingGlobs,
  readSettingText,
  readSettingYaml,
  restoreHashes,
} from '../../../rules/checks/rule-settings';
import type { LabeledPart } from './labels';

/** Whether a front matter field specifies the files that the rules apply to. */
export const isScopeField = ({ name }: Pick<LabeledPart, 'name'>): boolean =>
  /^(?:globs?|apply_?to|paths?|file_?match_?pattern)$/i.test(name);

function formatValue(value: unknown): string {
  if (Array.isArray(value)) return value.map(formatValue).join(', ');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/**
 * Quotes a value as plain text. Lines like `globs: *.ts,*.tsx` and `title: ADR: why` are common but aren't valid YAML.
 */
function quoteValue(line: string): string {
  const separatorIndex = line.search(/[:=]/);
  const name = line.slice(0, separatorIndex).trimEnd();
  const value = line.slice(separatorIndex + 1).trim();
  if (separatorIndex === -1 || !/^[\p{L}\p{N}_-][\p{L}\p{M}\p{N}_ -]*$/u.test(name) || value === '') return line;
  return `${name}: ${/^["'[{|>]/.test(value) ? value : JSON.stringify(value)}`;
}

/** @returns undefined if the text is invalid, and null if it is valid but isn't a list of settings */
function tryParseYamlSettings(frontMatterText: string): readonly LabeledPart[] | null | undefined {
  const values = parseYamlValues(frontMatterText);
  if (!values) return values;
  try {
    return Object.entries(values)
      .filter(([, value]) => value !== null && value !== '')
      .map(([name, value]) => ({ name, text: formatValue(value) }));
  } catch {
    return undefined; // Its aliases form a cycle.
  }
}

/** Matches `name: value` or `name = value`. The name may be quoted. */
const SETTING = /^\s*["']?([\p{L}_][\p{L}\p{M}\p{N}_ -]{0,60})["']?[:=](.*)$/su;
/** Matches the line break before an unindented setting, but not before a URL. */
const SETTING_START = /\n(?=["']?[\p{L}_][\p{L}\p{M}\p{N}_ -]{0,60}["']?[:=](?!\/\/))/u;

/** A value such as `[a, b`. */
const UNCLOSED_LIST = /^\s*\[[^\]]*$/;

/** Reads each setting separately, as in a rule file, so that one invalid value doesn't affect the others. */
function readSettingsSeparately(frontMatterText: string): readonly LabeledPart[] {
  const settings: LabeledPart[] = [];
  for (const block of frontMatterText.split(SETTING_START)) {
    const [, key = 'notes', value = block] = SETTING.exec(block) ?? [];
    const name = key.trim();
    const setting = { key: name, line: 0, lines: value.replace(/^ +/, '').split('\n') };

    try {
      if (UNCLOSED_LIST.test(value)) throw new HubError('bad_data', 'A closing bracket is missing.');
      const parsedValue = isScopeField({ name }) ? readSettingGlobs(setting) : readSettingYaml(setting);
      const text = parsedValue === undefined ? readSettingText(setting) : formatValue(parsedValue).trim();
      if (text !== '') settings.push({ name, text });
    } catch (error) {
      const message = `The front matter is not valid YAML at "${name}": ${getErrorMessage(error)}`;
      throw new HubError('bad_data', message, { cause: error });
    }
  }
  return settings;
}

/** Keeps YAML from reading a `#` in a value as the start of a comment. `restoreHashes` undoes it. */
function protectLine(line: string): string {
  const [prefix = ''] = /^[^:=#]*[:=]|^\s*-/.exec(line) ?? [];
  const isProse = /^(?:title|description)\b/i.test(prefix);
  return isBlankOrComment(line) ? line : prefix + protectHashes(line.slice(prefix.length), isProse);
}

/**
 * Parses front matter as it is, then with its values quoted, and finally one setting at a time.
 * @returns null if it is valid, but isn't a list of settings
 */
function readSettings(frontMatterText: string, isToml: boolean): readonly LabeledPart[] | null {
  if (isTooDeep(frontMatterText))
    throw new HubError('bad_data', 'The front matter is nested too deeply or has too many brackets. Simplify it.');
  const quotedText = frontMatterText.split('\n').map(quoteValue).join('\n');
  for (const text of isToml ? [quotedText] : [frontMatterText, quotedText]) {
    const settings = tryParseYamlSettings(text);
    if (settings !== undefined) return settings;
  }
  return readSettingsSeparately(expandIndentTabs(frontMatterText));
}

/** Chinese and Japanese keyboards type this colon. */
const FULL_WIDTH_COLON = /^([\p{L}\p{M}\p{N}_]+)：/u;

/** Matches the start of `status: accepted` and `status = "accepted"`. */
const STARTS_WITH_SETTING_NAME = /^[\p{L}\p{M}\p{N}_"' -]+[:=]/u;

/**
 * Splits a file into its front matter fields, with lists converted to text, and its body.
 * @throws HubError `bad_data` if a setting can't be read
 */
export function readFrontMatter(text: string): { readonly settings: readonly LabeledPart[]; readonly text: string } {
  const [comments = ''] = LEADING_COMMENTS.exec(text) ?? [];
  const { frontMatter = '', isToml = false, body = '' } = splitFrontMatter(text.slice(comments.length)) ?? {};

  // Prose between two horizontal rules isn't front matter.
  const lines = frontMatter.split('\n').map((line) => line.replace(FULL_WIDTH_COLON, '$1: '));
  const hasSettings = lines.some((line) => STARTS_WITH_SETTING_NAME.test(line));
  const settings = hasSettings ? readSettings(lines.map(protectLine).join('\n'), isToml) : null;
  if (settings === null) return { settings: [], text };
  return {
    settings: settings.map(({ name, text: value }) => ({ name, text: restoreHashes(value) })),
    text: comments === '' ? body : `${comments}\n\n${body}`,
  };
}
