/**
 * Reads the front matter of a rule file. Front matter is often invalid YAML (Cursor itself writes `globs: *.ts,*.tsx`),
 * so each setting is parsed separately: as YAML if possible, and otherwise as plain text.
 */

import { expandIndentTabs } from '../../base/decode';
import { HubError } from '../../base/errors';
import { parseYaml } from '../../base/parse-yaml';
import { findLooseFrontMatter } from '../../model/context-files/front-matter';
import { MAX_RULE_PATTERNS } from '../base/limits';
import { splitGlobList, splitSpacedGlobs } from '../patterns/globs';
import { hasMapping } from './misplaced-mapping';

export interface RuleSetting {
  /** The setting's name, as written. */
  readonly key: string;
  readonly line: number;
  /** The text after the colon, and the continuation lines. */
  readonly lines: readonly string[];
  /** Set for a list item, whose first line is the text after the dash, with its indentation. */
  readonly isItem?: boolean;
}

export interface RuleFrontMatter {
  readonly settings: readonly RuleSetting[];
  /** The lines that aren't part of any setting. */
  readonly strayLines: readonly number[];
  /** The index of the first line after the front matter, or undefined if the closing `---` is missing. */
  readonly bodyStart: number | undefined;
}

/** Matches `name: value`, and captures both. The name may be in quotes. */
const SETTING_LINE = /^["']?([\p{L}_][\p{L}\p{M}\p{N}_-]*)["']?[ \t]*:(.*)$/su;
/** The maximum nesting depth. The YAML parser is recursive, and no setting needs deep nesting. */
const MAX_NESTING = 200;

export const isBlankOrComment = (line: string): boolean => /^\s*(?:#|$)/.test(line);

/** The lines of errors in nested settings. */
const errorLines = new WeakMap<HubError, number>();

/** Runs a step that reads a setting. If the step throws, {@link getSettingErrorLine} returns the innermost line. */
export function withSettingLine<T>({ line }: RuleSetting, step: () => T): T {
  try {
    return step();
  } catch (error) {
    if (error instanceof HubError && !errorLines.has(error)) errorLines.set(error, line);
    throw error;
  }
}

export const getSettingErrorLine = (error: HubError): number | undefined => errorLines.get(error);

/** Matches a line that continues a value: it is blank or indented, or starts with `#`, `]`, `}`, a quote or a dash. */
const CONTINUATION_LINE = /^(?:[\s#\]}"'-]|$)/;

/**
 * Splits lines into the settings that are indented like the first one.
 * @param firstLine the number of that line
 */
export function splitSettingLines(
  blockLines: readonly string[],
  firstLine: number,
): { settings: RuleSetting[]; strayLines: number[] } {
  const firstContentLine = blockLines.find((line) => !isBlankOrComment(line)) ?? '';
  const indentPattern = new RegExp(`^ {0,${Math.max(0, firstContentLine.search(/\S/))}}`);
  const settings: { key: string; line: number; lines: string[] }[] = [];
  const strayLines: number[] = [];
  for (const [index, rawLine] of blockLines.entries()) {
    const text = rawLine.replace(indentPattern, '');
    const line = firstLine + index;
    const [, key, value = ''] = SETTING_LINE.exec(text) ?? [];
    const currentSetting = settings.at(-1);
    if (key !== undefined) settings.push({ key, line, lines: [value.trim()] });
    else if (currentSetting !== undefined && CONTINUATION_LINE.test(text)) currentSetting.lines.push(text);
    else if (!isBlankOrComment(text)) strayLines.push(line);
  }
  return { settings, strayLines };
}

/**
 * Reads the block of settings that starts at or after a line. A block in the usual form may contain any settings. In
 * another form, such as without its opening line, it needs one of `ruleKeys` to set it apart from the rule's text.
 */
function readBlock(
  lines: readonly string[],
  startIndex: number,
  ruleKeys: readonly string[],
): RuleFrontMatter | undefined {
  const { start, end, hasOpeningLine, isStandard } = findLooseFrontMatter(lines, startIndex);
  const blockLines = lines.slice(start, end).map(expandIndentTabs);
  const { settings, strayLines } = splitSettingLines(blockLines, start + 1);
  const firstLine = blockLines.find((line) => (hasOpeningLine ? !isBlankOrComment(line) : true)) ?? '';
  const startsWithSetting = SETTING_LINE.test(firstLine.trim());
  if (isStandard) {
    if (end === undefined)
      return startsWithSetting ? { settings: [], strayLines: [], bodyStart: undefined } : undefined;
    // Text between two horizontal rules isn't front matter.
    const hasTitleBelow = lines.slice(end).some((line) => line.startsWith('# '));
    const isText = (line: string): boolean => (hasTitleBelow ? !isBlankOrComment(line) : line.trim() !== '');
    if (!blockLines.some((line) => SETTING_LINE.test(line.trim())) && blockLines.some(isText)) return undefined;
  } else {
    if (end === undefined || !startsWithSetting || strayLines.length > 0) return undefined;
    if (!settings.some(({ key }) => ruleKeys.includes(key))) return undefined;
  }
  return { settings, strayLines, bodyStart: end + 1 };
}

/** @param ruleKeys the settings that identify front matter in an unusual form */
export function splitRuleFrontMatter(lines: readonly string[], ruleKeys: readonly string[]): RuleFrontMatter {
  const firstBlock = readBlock(lines, 0, ruleKeys) ?? { settings: [], strayLines: [], bodyStart: 0 };
  // Cursor puts a block of its own above the front matter of a pasted rule.
  const secondBlock = firstBlock.bodyStart
    ? readBlock(lines, firstBlock.bodyStart, [...ruleKeys, 'description'])
    : undefined;
  if (secondBlock === undefined) return firstBlock;
  const repeatedKeys = new Set(secondBlock.settings.map(({ key }) => key));
  const isReplaced = ({ key, lines: valueLines }: RuleSetting): boolean =>
    repeatedKeys.has(key) && (valueLines.every(isBlankOrComment) || key === 'description' || key === 'alwaysApply');
  const settings = [...firstBlock.settings.filter((setting) => !isReplaced(setting)), ...secondBlock.settings];
  return { settings, strayLines: firstBlock.strayLines, bodyStart: secondBlock.bodyStart };
}

/**
 * Parses a YAML value, or returns undefined if it is invalid. Every scalar is read as a string, so `forbid: 1.10` keeps
 * its trailing zero.
 */
function parseYamlValue(text: string): unknown {
  // Fast path: most values are one word or one quoted string, and starting the YAML parser would add noticeably to the
  // running time of a short check.
  const simpleMatch = /^(?:'([^'\n]*)'|(\w+))$/.exec(text);
  if (simpleMatch !== null) return simpleMatch[1] ?? simpleMatch[2];
  if (text.split(/[[{]|[-?] /).length > MAX_NESTING) return undefined;
  const document = parseYaml(`value: ${text}`, { schema: 'failsafe', logLevel: 'error' });
  if (document.errors.length > 0 || document.warnings.length > 0) return undefined;
  try {
    return (document.toJS({ maxAliasCount: 0 }) as { value: unknown }).value ?? '';
  } catch {
    // YAML mistakes a glob such as `*.ts` for an alias.
    return undefined;
  }
}

/**
 * Parses a setting as YAML. The lines are indented first, because users may put a closing bracket in the first column,
 * which YAML allows only at the top level.
 */
export const readSettingYaml = ({ lines }: RuleSetting): unknown => parseYamlValue(lines.join('\n '));

function readScalar(text: string): string {
  const parsedValue = /^["']/.test(text) ? parseYamlValue(text) : undefined;
  if (typeof parsedValue === 'string') return parsedValue;
  if (/^(["']).*\1$/s.test(text)) return text.slice(1, -1);
  if (/^["']/.test(text)) throw new HubError('bad_data', 'A quote is not closed, or text follows it.');
  return text;
}

const isStringList = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((item) => typeof item === 'string');

const getContentLines = ({ lines }: RuleSetting): string[] =>
  lines.filter((line) => !isBlankOrComment(line)).map((line) => line.trim());

/** Returns the items of a block list, without their dashes, or undefined if the value is something else. */
function getListItems(setting: RuleSetting): string[] | undefined {
  const lines = getContentLines(setting);
  const isList = isBlankOrComment(setting.lines[0] ?? '') && lines.every((line) => line.startsWith('-'));
  return isList ? lines.map((line) => line.slice(1).trim()) : undefined;
}

/**
 * @param expected what belongs there, such as "a glob"
 * @throws HubError `bad_data` if the value is a mapping, or a list that has one
 */
export function rejectMapping({ lines, isItem = false }: RuleSetting, expected: string): void {
  const position = isBlankOrComment(lines[0] ?? '') ? 'below' : 'inline';
  const contentLines = lines.filter((line) => !isBlankOrComment(line));
  if (!hasMapping(contentLines, isItem ? 'item' : position, parseYamlValue)) return;
  const advice = 'If the colon is part of the text, put all of the text in single quotes.';
  throw new HubError('bad_data', `Expected ${expected}, not "name: value". ${advice}`);
}

/** Reads a setting as free text. Reading never fails, because a description may contain anything. */
export function readSettingText(setting: RuleSetting): string {
  const parsedValue = readSettingYaml(setting);
  return typeof parsedValue === 'string' ? parsedValue.trim() : getContentLines(setting).join(' ');
}

/** Replaces a `#` that YAML would take for the start of a comment. It is a Unicode noncharacter. */
const HASH_PLACEHOLDER = '\uFDD0';

/**
 * Keeps YAML from cutting an unquoted value at an issue number such as `#31`. Undo this with {@link restoreHashes}.
 * @param isProse whether a `#` before a word is text too, as in a channel's name
 */
export const protectHashes = (value: string, isProse: boolean): string =>
  /^\s*["']/.test(value) ? value : value.replaceAll(isProse ? /#(?=[^\s#])/g : /#(?=\d)/g, HASH_PLACEHOLDER);

export const restoreHashes = (text: string): string => text.replaceAll(HASH_PLACEHOLDER, '#');

/** Reads a title or description, in which only a `#` before a space starts a comment. */
export function readSettingProse(setting: RuleSetting): string {
  const lines = setting.lines.map((line, index) =>
    index > 0 && isBlankOrComment(line) ? line : protectHashes(line, true),
  );
  // Invalid YAML is read as plain text, which would include its comments.
  const isPlain = !/^["'|>]/.test(getContentLines(setting)[0] ?? '');
  const visibleLines = isPlain ? lines.map((line) => line.replace(/\s#.*/s, '')) : lines;
  return restoreHashes(readSettingText({ ...setting, lines: visibleLines }));
}

/** Matches a character class such as `[A-Z]`, which YAML would read as a list. */
const CHARACTER_RANGES = /^\[\^?(?:(?:\\x[\da-f]{2}|[^\s,'"\\-])-(?:\\x[\da-f]{2}|[^\s,'"\\-])_?)+\]$/iu;
/** The quotes of word processors, Markdown and Python, which would become part of the pattern. */
const WRONG_QUOTES = /^(?:[`‘’“”„].+[`‘’“”]|r'.+'|r".+")$/s;

/** Matches the start of a list of quoted strings, such as `['a', `. */
const QUOTED_LIST_START = /^\[\s*(?:'[^']*'|"[^"]*")\s*(?:,|\]?$)/;

/**
 * Reads one pattern or a list of patterns.
 * @throws HubError `bad_data`
 */
export function readSettingPatterns(setting: RuleSetting): string[] {
  rejectMapping(setting, 'a pattern or a list of patterns');
  const lines = getContentLines(setting);
  const parsedValue = readSettingYaml(setting);
  const items = getListItems(setting);

  let patterns: string[];
  if (lines.length > 0 && items?.every((item) => !/^[|>]/.test(item)) === true) {
    // A list with one dash and one pattern on each line.
    patterns = items.map(readUnquotedPattern);
  } else if (CHARACTER_RANGES.test(lines.join())) {
    patterns = lines;
  } else if (isStringList(parsedValue)) {
    // Any other list that is valid YAML.
    patterns = /['"|>]/.test(lines.join()) ? parsedValue : parsedValue.map(rejectWrongQuotes);
  } else if (typeof parsedValue === 'string' && /^["'|>]/.test(lines[0] ?? '')) {
    // One pattern, in quotes or in a YAML block.
    patterns = [parsedValue];
  } else if (lines.length === 1 && !QUOTED_LIST_START.test(lines.join())) {
    // One pattern, which may not be valid YAML.
    patterns = lines.map(readUnquotedPattern);
  } else {
    throw new HubError('bad_data', 'Expected a pattern or a list of patterns, each in single quotes.');
  }

  if (patterns.length > MAX_RULE_PATTERNS)
    throw new HubError('bad_data', `The limit is ${MAX_RULE_PATTERNS} patterns.`);
  // In double quotes, YAML turns `\b` into a backspace, but the author means a word boundary.
  return patterns.map((pattern) => pattern.replaceAll('\b', '\\b').replace(/\n$/, ''));
}

function rejectWrongQuotes(text: string): string {
  if (!WRONG_QUOTES.test(text)) return text;
  throw new HubError('bad_data', "Put the pattern in straight single quotes ('…'), in place of any other quotes.");
}

function readUnquotedPattern(text: string): string {
  if (/^["']/.test(text) || !/(?:^|\s)#/.test(text)) return readScalar(rejectWrongQuotes(text));
  throw new HubError('bad_data', 'Put the pattern in single quotes: YAML reads "#" as the start of a comment.');
}

/**
 * Reads text in which every character matters.
 * @throws HubError `bad_data`
 */
export function readSettingString(setting: RuleSetting): string {
  rejectMapping(setting, 'text');
  const [firstContentLine, ...remainingLines] = getContentLines(setting);
  const parsedValue = /^["'|>]/.test(firstContentLine ?? '') ? readSettingYaml(setting) : undefined;
  if (typeof parsedValue === 'string') return parsedValue.replace(/\n$/, '');
  if (firstContentLine !== undefined && remainingLines.length === 0 && !/^[[{]|\s#/.test(firstContentLine))
    return readScalar(firstContentLine);
  throw new HubError('bad_data', `Put the value of "${setting.key}" in single quotes.`);
}

/**
 * Reads a list of globs, or globs separated by commas or spaces.
 * @throws HubError `bad_data`
 */
export function readSettingGlobs(setting: RuleSetting): string[] {
  rejectMapping(setting, 'a glob or a list of globs');
  const parsedValue = readSettingYaml(setting);
  const removeComment = (line: string): string => line.replace(/\s#.*/s, '').trim();

  let globs: string[];
  if (typeof parsedValue === 'string') globs = /^(?:null|~)$/.test(parsedValue) ? [] : splitGlobList(parsedValue);
  else if (isStringList(parsedValue) && !parsedValue.includes('')) globs = parsedValue.flatMap(splitGlobList);
  else {
    const text = (getListItems(setting) ?? getContentLines(setting)).map(removeComment).join(',');
    if (/^\[[^\]]*$/.test(text)) throw new HubError('bad_data', 'A closing bracket is missing.');
    if (text.includes(': ')) throw new HubError('bad_data', 'Expected a glob or a list of globs.');
    globs = splitGlobList(/^\[(.*)\]$/s.exec(text)?.[1] ?? text).flatMap((glob) => splitGlobList(readScalar(glob)));
  }

  // Quotes are left if they come from a word processor or Markdown, or from cmd.exe, which passes single quotes on.
  const removeQuotes = (glob: string): string => glob.replaceAll(/^['`‘’“”„]|['`‘’“”]$/g, '');
  return globs
    .map(removeQuotes)
    .flatMap(splitSpacedGlobs)
    .map(removeQuotes)
    .filter((glob) => glob !== '');
}
