/**
 * Reads the front matter of a rule file. Front matter is often invalid YAML (Cursor itself writes `globs: *.ts,*.tsx`),
 * so each setting is parsed separately: as YAML if possible, and otherwise as plain text.
 */
import { parseDocument } from 'yaml';
import { HubError } from '../base/errors';
import { expandIndentTabs } from './decode';
import { splitGlobList } from './globs';
import { MAX_RULE_PATTERNS } from './limits';

export interface RuleSetting {
  /** The setting's name, as written. */
  readonly key: string;
  readonly line: number;
  /** The text after the colon, and the continuation lines. */
  readonly lines: readonly string[];
}

export interface RuleFrontMatter {
  readonly settings: readonly RuleSetting[];
  /** The lines that aren't part of any setting. */
  readonly strayLines: readonly number[];
  /** The index of the first line after the front matter, or undefined if the closing `---` is missing. */
  readonly bodyStart: number | undefined;
}

const SETTING = /^["']?([a-z_][\w-]*)["']?[ \t]*:(.*)$/is;
/** The maximum nesting depth. The YAML parser is recursive, and no setting needs deep nesting. */
const MAX_NESTING = 200;

const isDelimiter = (line: string | undefined): boolean => line?.trim() === '---';
const isBlankOrComment = (line: string): boolean => /^\s*(?:#|$)/.test(line);

export function splitRuleFrontMatter(lines: readonly string[]): RuleFrontMatter {
  const none = { settings: [], strayLines: [], bodyStart: 0 };
  const start = lines.findIndex((line) => line.trim() !== '');
  if (!isDelimiter(lines[start])) return none;
  const end = lines.findIndex((line, index) => index > start && line.trimEnd() === '---');
  const block = lines.slice(start + 1, end === -1 ? undefined : end).map(expandIndentTabs);
  const firstLine = block.find((line) => !isBlankOrComment(line)) ?? '';
  if (end === -1) return SETTING.test(firstLine.trim()) ? { ...none, bodyStart: undefined } : none;
  // Text between two horizontal rules isn't front matter.
  if (!block.some((line) => SETTING.test(line.trim())) && block.some((line) => line.trim() !== '')) return none;

  const indent = new RegExp(`^ {0,${Math.max(0, firstLine.search(/\S/))}}`);
  const settings: { key: string; line: number; lines: string[] }[] = [];
  const strayLines: number[] = [];
  for (const [index, indented] of block.entries()) {
    const text = indented.replace(indent, '');
    const line = start + index + 2;
    const [, key, value = ''] = SETTING.exec(text) ?? [];
    const current = settings.at(-1);
    if (key !== undefined) settings.push({ key, line, lines: [value.trim()] });
    else if (current !== undefined && /^(?:[\s#\]}"'-]|$)/.test(text)) current.lines.push(text);
    else if (!isBlankOrComment(text)) strayLines.push(line);
  }
  return { settings, strayLines, bodyStart: end + 1 };
}

/**
 * Parses a YAML value, or returns undefined if it is invalid. Every scalar is read as a string, so `forbid: 1.10` keeps
 * its trailing zero.
 */
function parseYamlValue(text: string): unknown {
  // Fast path: most values are one word or one quoted string, and starting the YAML parser would add noticeably to the
  // running time of a short check.
  const simple = /^(?:'([^'\n]*)'|(\w+))$/.exec(text);
  if (simple !== null) return simple[1] ?? simple[2];
  if (text.split(/[[{]|[-?] /).length > MAX_NESTING) return undefined;
  const document = parseDocument(`value: ${text}`, { schema: 'failsafe', prettyErrors: false });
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
  const parsed = /^["']/.test(text) ? parseYamlValue(text) : undefined;
  if (typeof parsed === 'string') return parsed;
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

/** Reads a setting as free text. Reading never fails, because a description may contain anything. */
export function readSettingText(setting: RuleSetting): string {
  const parsed = readSettingYaml(setting);
  return typeof parsed === 'string' ? parsed.trim() : getContentLines(setting).join(' ');
}

/** Reads one pattern or a list of patterns. @throws HubError `bad_data` */
export function readSettingPatterns(setting: RuleSetting): string[] {
  const lines = getContentLines(setting);
  const parsed = readSettingYaml(setting);
  const items = getListItems(setting);
  let patterns: string[];
  if (lines.length > 0 && items?.every((item) => !/^[|>]/.test(item)) === true)
    patterns = items.map(readUnquotedPattern);
  else if (isStringList(parsed)) patterns = parsed;
  else if (typeof parsed === 'string' && /^["'|>]/.test(lines[0] ?? '')) patterns = [parsed];
  else if (lines.length === 1 && !/^\[\s*(?:'[^']*'|"[^"]*")\s*(?:,|\]?$)/.test(lines.join())) {
    patterns = lines.map(readUnquotedPattern);
  } else throw new HubError('bad_data', 'Expected a pattern or a list of patterns, each in single quotes.');
  if (patterns.length > MAX_RULE_PATTERNS)
    throw new HubError('bad_data', `The limit is ${MAX_RULE_PATTERNS} patterns.`);
  // In double quotes, YAML turns `\b` into a backspace, but the author means a word boundary.
  return patterns.map((pattern) => pattern.replaceAll('\b', '\\b').replace(/\n$/, ''));
}

function readUnquotedPattern(text: string): string {
  if (/^["']/.test(text) || !/(?:^|\s)#/.test(text)) return readScalar(text);
  throw new HubError('bad_data', 'Put the pattern in single quotes: YAML reads "#" as the start of a comment.');
}

/** Reads a list of globs, or globs separated by commas. @throws HubError `bad_data` */
export function readSettingGlobs(setting: RuleSetting): string[] {
  const parsed = readSettingYaml(setting);
  const removeComment = (line: string): string => line.replace(/\s#.*/s, '').trim();
  let globs: string[];
  if (typeof parsed === 'string') globs = /^(?:null|~)$/.test(parsed) ? [] : splitGlobList(parsed);
  else if (isStringList(parsed) && !parsed.includes('')) globs = parsed.flatMap(splitGlobList);
  else {
    const text = (getListItems(setting) ?? getContentLines(setting)).map(removeComment).join(',');
    if (/^\[[^\]]*$/.test(text)) throw new HubError('bad_data', 'A closing bracket is missing.');
    if (text.includes(': ')) throw new HubError('bad_data', 'Expected a glob or a list of globs.');
    globs = splitGlobList(/^\[(.*)\]$/s.exec(text)?.[1] ?? text).flatMap((glob) => splitGlobList(readScalar(glob)));
  }
  return globs.filter((glob) => glob !== '');
}
