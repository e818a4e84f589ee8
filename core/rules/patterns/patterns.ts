/** Compiles the patterns of checks, which use RE2 syntax and are matched in linear time. */

import { HubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { MAX_PATTERN_LENGTH, MAX_PATTERN_SIZE } from '../base/limits';
import { compileRegex, loadRe2, type Regex } from './regex';
import { compileRequiredLiterals } from './required-literals';

export interface Pattern extends Regex {
  readonly source: string;
  /** The pattern's length with its counted repetitions expanded, plus the cost of large character classes. */
  readonly size: number;
  /** Whether the pattern uses `\A`, `\z` or `(?-m)`, which behave differently on a whole text than on a single line. */
  readonly hasTextAnchors: boolean;
  /**
   * Whether the pattern is free of counted repetitions and wildcards, both of which multiply the number of states in a
   * combined automaton.
   */
  readonly isSimple: boolean;
  /** A fast search for text that every match contains, if the pattern has any. */
  readonly requiredLiterals: RegExp | undefined;
  /** Set if the pattern is valid, but probably doesn't do what its author expects. */
  readonly warning: string | undefined;
}

/** Whether a pattern is matched against one line at a time, or against a whole text. */
export type PatternScope = 'line' | 'text';

/** Matches one token: quoted text, an escape, a character class, a counted repetition, or any other character. */
const TOKEN =
  /\\Q[^]*?(?:\\E|$)|\\[pPx]\{\w*\}|\\[^]|\[\^?\]?(?:\[:\^?[a-z]+:\]|\\[^]?|[^\\\]])*\]?|\{\d+(?:,\d*)?\}|[^]/gy;

/** Estimates the size of the compiled pattern, so that `(…){1000}` is rejected without compiling it. */
function estimateSize(tokens: readonly string[]): number {
  const outerSizes: number[] = [];
  let size = 0;
  let lastAtomSize = 0;

  for (const token of tokens) {
    if (token === '(') {
      outerSizes.push(size);
      size = 0;
      lastAtomSize = 0;
    } else if (token === ')') {
      lastAtomSize = size;
      size += outerSizes.pop() ?? 0;
    } else if (/^\{\d/.test(token)) {
      const repeatCount = Math.max(1, ...token.slice(1, -1).split(',').map(Number));
      size += lastAtomSize * (repeatCount - 1);
      lastAtomSize *= repeatCount;
    } else {
      lastAtomSize = token.startsWith('\\Q') ? token.length : 1;
      size += lastAtomSize;
    }
    if (size > MAX_PATTERN_SIZE) break;
  }

  return size;
}

/** The cost of compiling a Unicode class such as `\pL` or of case folding. An ordinary character costs 1. */
const UNICODE_CLASS_COST = 20;
const FOLDED_CODE_POINT_COST = 1 / 250;
/** No letter above this code point has uppercase and lowercase forms. */
const MAX_FOLDED_CODE_POINT = 0x1f000;

/**
 * Counts the code points in a character class's ranges. RE2 visits every one of those code points when it compiles a
 * case-insensitive pattern.
 */
function countRangeCodePoints(characterClass: string): number {
  const items: readonly string[] = characterClass.match(/\\x\{[\da-f]+\}|\\.|./gisu) ?? [];
  const toCodePoint = (item = ''): number =>
    Math.min(MAX_FOLDED_CODE_POINT, item.startsWith('\\x{') ? parseInt(item.slice(3), 16) : (item.codePointAt(0) ?? 0));
  const measureRange = (dashIndex: number): number =>
    Math.max(0, toCodePoint(items[dashIndex + 1]) - toCodePoint(items[dashIndex - 1]));
  return items.reduce((count, item, index) => (item === '-' ? count + measureRange(index) : count), 0);
}

/** Matches the start of `(?i)` or `(?si:`. */
const IGNORE_CASE_FLAG = /\(\?[msU]*i/;

/**
 * Estimates the cost of compiling a pattern's character classes. Even a short class can be slow: `(?i)[B-\x{1E942}]`
 * takes as long to compile as 500 ordinary characters.
 */
function estimateClassCost(source: string, tokens: readonly string[]): number {
  const foldedClasses = IGNORE_CASE_FLAG.test(source) ? tokens.filter((token) => token.startsWith('[')) : [];
  const codePointCount = foldedClasses.reduce((count, token) => count + countRangeCodePoints(token), 0);
  const unicodeClassCount = source.match(/\\p/gi)?.length ?? 0;
  return Math.floor(codePointCount * FOLDED_CODE_POINT_COST) + unicodeClassCount * UNICODE_CLASS_COST;
}

/** Matches the start of `(?-m)`, after which anchors match only at the ends of the whole text. */
const MULTILINE_OFF_FLAG = /\(\?[imsU]*-[isU]*m/;

function hasTextAnchors(tokens: readonly string[]): boolean {
  // Escapes, classes and quoted text may only look like flags.
  const syntax = tokens.map((token) => (token.length === 1 ? token : ' ')).join('');
  return tokens.includes('\\A') || tokens.includes('\\z') || MULTILINE_OFF_FLAG.test(syntax);
}

function explainSyntaxError(error: Error, source: string): string {
  if (/\(\?<?[=!]/.test(source)) return "RE2 doesn't support lookahead or lookbehind";
  if (/invalid escape sequence: `\\[1-9]/.test(error.message)) return "RE2 doesn't support backreferences";
  return toSingleLine(error.message.replace('error parsing regexp: ', '').replace('`(?m)', '`'));
}

/** A pattern between slashes, as JavaScript writes it. */
const SLASHED_PATTERN = /^\/((?:[^/\\]|\\.)+)\/([gimsux]{0,4})$/s;
/** The flags that show that the slashes are delimiters. `/assets/img` and `/internal/` may well be paths. */
const UNAMBIGUOUS_FLAGS = ['i', 'g', 'm', 'gi', 'ig', 'gm', 'im', 'gim'];

function removeDelimiters(writtenSource: string): string {
  const [, body, flags = ''] = SLASHED_PATTERN.exec(writtenSource) ?? [];
  if (body === undefined || !UNAMBIGUOUS_FLAGS.includes(flags)) return writtenSource;
  return flags.includes('i') ? `(?i)${body}` : body;
}

const suggestMultiline = (settingName: string): string =>
  /^(?:forbid|unless)$/i.test(settingName) ? '. Use multilineForbid' : '';

/** Matches `\\bword` or `a\\.b`, whose author probably meant a single backslash. */
const DOUBLED_BACKSLASH = /^(?:\(\?i\))?\\\\b\w|\w\\\\\.\w/;

/** Matches `\bé` or `é\b`. */
const BOUNDARY_BESIDE_NON_ASCII = /\\b(?!\p{ASCII})\p{L}|(?!\p{ASCII})\p{L}\\b/u;

/** Matches the usual ways to cross a line break: `(?s)`, `[\s\S]` and `\x0a`. */
const MULTILINE_SYNTAX = /(?<!\\)\(\?[imU]*s[imU-]*[:)]|\[\\s\\S\]|\[\\S\\s\]|(?<![\\^])\\x0a/i;

/** Returns a warning for a pattern that is valid, but probably doesn't match what its author expects. */
function findWarning(
  source: string,
  tokens: readonly string[],
  settingName: string,
  scope: PatternScope,
): string | undefined {
  const messagePrefix = `The ${settingName} pattern "${toSingleLine(source, 60)}"`;
  const [, body = '', flags] = SLASHED_PATTERN.exec(source) ?? [];
  if (flags === '' || (flags !== undefined && /\W/.test(body)))
    return `${messagePrefix} also matches its slashes. Remove them, or start it with \\/ if you mean a slash.`;
  if (tokens.some((token) => token === '\\r' || token === '\r'))
    return `${messagePrefix} contains \\r, which never matches, because ctx reads every line ending as \\n.`;
  if (tokens.some((token, index) => token === '$' && /^(?:\w$|\{|\\w)/.test(tokens[index + 1] ?? '')))
    return `${messagePrefix} has text after $, which means the end of a line. For a dollar sign, write \\$.`;
  if (DOUBLED_BACKSLASH.test(source))
    return `${messagePrefix} matches a backslash. Backslashes are doubled only in double quotes. If you mean one, write \\x5c.`;
  if (BOUNDARY_BESIDE_NON_ASCII.test(source))
    return `${messagePrefix} has \\b next to a letter outside ASCII, where it finds no word boundary. Use (?:^|\\PL) or (?:\\PL|$).`;
  const spansLines = MULTILINE_SYNTAX.test(source);
  return scope === 'line' && spansLines
    ? `${messagePrefix} can't span lines, because ${settingName} matches one line at a time${suggestMultiline(settingName)}.`
    : undefined;
}

/** Matches a wildcard, a counted repetition or a negated class, such as `.`, `{3}`, `[^a]` or `\S`. */
const NON_SIMPLE_TOKEN = /^(?:\.|\{\d|\[\^|\\[DPSW])/;

/**
 * Compiles a pattern.
 * @throws HubError `bad_data` if the pattern is invalid, too large, or unsuitable for its setting
 */
export function compilePattern(writtenSource: string, settingName: string, scope: PatternScope = 'line'): Pattern {
  const createPatternError = (reason: string): HubError =>
    new HubError('bad_data', `Invalid ${settingName} pattern "${toSingleLine(writtenSource, 60)}": ${reason}.`, {
      subcode: 'invalid_value',
    });
  if (writtenSource.length > MAX_PATTERN_LENGTH)
    throw createPatternError(`it is longer than ${MAX_PATTERN_LENGTH} characters`);

  const source = removeDelimiters(writtenSource);
  const tokens: readonly string[] = source.match(TOKEN) ?? [];
  const expandedSize = estimateSize(tokens);
  if (expandedSize > MAX_PATTERN_SIZE) {
    throw createPatternError(`its repetitions expand to more than ${MAX_PATTERN_SIZE} characters`);
  }
  const size = expandedSize + estimateClassCost(source, tokens);
  if (size > MAX_PATTERN_SIZE) throw createPatternError('it has too many large Unicode classes or ranges');
  if (scope === 'line' && (tokens.includes('\\n') || tokens.includes('\n'))) {
    throw createPatternError(
      `${settingName} matches one line at a time, so it can't contain a line break${suggestMultiline(settingName)}`,
    );
  }

  let regex: Regex;
  try {
    regex = compileRegex(source, loadRe2().RE2JS.MULTILINE);
  } catch (error) {
    throw error instanceof loadRe2().RE2JSException ? createPatternError(explainSyntaxError(error, source)) : error;
  }
  // This catches patterns that match any text. It also catches `^.{0,72}$`, for which the error has advice.
  if (regex.test('') && regex.test('x') && regex.test('\0'))
    throw createPatternError('it matches empty text, so it may match any text. To limit a length to 72, forbid .{73}');

  return {
    ...regex,
    source,
    size,
    warning: findWarning(source, tokens, settingName, scope),
    requiredLiterals: compileRequiredLiterals(tokens),
    hasTextAnchors: hasTextAnchors(tokens),
    isSimple: !tokens.some((token) => NON_SIMPLE_TOKEN.test(token)),
  };
}

/**
 * Selects the patterns that might match a line in the text. Scanning the whole text once is much faster than testing
 * each line separately.
 */
export type PatternFilter = (text: string, patterns: readonly Pattern[]) => Pattern[];

/** Combining patterns has a startup cost, which pays off after about this many characters have been scanned. */
const COMBINE_AFTER_CHARACTERS = 4_000_000;
const MIN_COMBINED_PATTERNS = 4;

/**
 * Creates a pattern filter. Once enough text has been scanned, the filter tests all simple patterns in one pass, so
 * additional rules add little time.
 */
export function createPatternFilter(allPatterns: readonly Pattern[]): PatternFilter {
  const simplePatterns = allPatterns.filter(({ isSimple }) => isSimple);
  const getCombinedSet = lazy(() => {
    const { RE2JS, RE2Set } = loadRe2();
    const combinedSet = new RE2Set(RE2Set.UNANCHORED, RE2JS.MULTILINE);
    for (const { source } of simplePatterns) combinedSet.add(source);
    return combinedSet;
  });
  const combinablePatterns = new Set(simplePatterns);

  let scannedCharacters = 0;
  return (text, patterns) => {
    const combinableCount = patterns.filter((pattern) => combinablePatterns.has(pattern)).length;
    scannedCharacters += combinableCount * text.length;
    const shouldCombine = combinableCount >= MIN_COMBINED_PATTERNS && scannedCharacters > COMBINE_AFTER_CHARACTERS;
    const matchingIndexes = shouldCombine ? getCombinedSet().match(text) : [];
    const matchingPatterns = new Set(matchingIndexes.map((index) => simplePatterns[index]));

    return patterns.filter((pattern) => {
      if (pattern.hasTextAnchors) return true;
      return shouldCombine && combinablePatterns.has(pattern) ? matchingPatterns.has(pattern) : pattern.test(text);
    });
  };
}
