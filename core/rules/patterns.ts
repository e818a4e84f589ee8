/** The patterns of `forbid` and `require`: RE2 syntax, matched in linear time. */
import { RE2JS, RE2JSException, RE2Set } from 're2js';
import { HubError } from '../base/errors';
import { lazy } from '../base/lazy';
import { toSingleLine } from '../entry/untrusted-text';
import { MAX_PATTERN_LENGTH, MAX_PATTERN_SIZE } from './limits';

export interface Pattern {
  readonly source: string;
  /** The length with counted repetitions written out. */
  readonly size: number;
  readonly test: (text: string) => boolean;
  /** Whether it uses `\A`, `\z` or `(?-m)`, which mean something else in a whole text than in one line. */
  readonly hasTextAnchors: boolean;
  /** Whether it has no counted repetition or wildcard. Those multiply the states of a combined automaton. */
  readonly isSimple: boolean;
  /** Finds the first match only, because finding all matches takes quadratic time even with RE2. */
  readonly find: (line: string) => { readonly start: number; readonly end: number } | undefined;
}

/** A quoted run, an escape, a character class, a counted repetition, or any other character. */
const TOKEN =
  /\\Q[^]*?(?:\\E|$)|\\[pPx]\{\w*\}|\\[^]|\[\^?\]?(?:\[:\^?[a-z]+:\]|\\[^]?|[^\\\]])*\]?|\{\d+(?:,\d*)?\}|[^]/gy;

/** Estimates the size of the compiled pattern, so that `(…){1000}` is rejected without compiling it. */
function estimateSize(tokens: readonly string[]): number {
  const outerSizes: number[] = [];
  let size = 0;
  let lastSize = 0;
  for (const token of tokens) {
    if (token === '(') {
      outerSizes.push(size);
      size = lastSize = 0;
    } else if (token === ')') {
      lastSize = size;
      size += outerSizes.pop() ?? 0;
    } else if (/^\{\d/.test(token)) {
      const count = Math.max(1, ...token.slice(1, -1).split(',').map(Number));
      size += lastSize * (count - 1);
      lastSize *= count;
    } else {
      lastSize = token.startsWith('\\Q') ? token.length : 1;
      size += lastSize;
    }
    if (size > MAX_PATTERN_SIZE) break;
  }
  return size;
}

function explainSyntaxError(error: RE2JSException, source: string): string {
  if (/\(\?<?[=!]/.test(source)) return "RE2 doesn't support lookahead or lookbehind";
  if (/invalid escape sequence: `\\[1-9]/.test(error.message)) return "RE2 doesn't support backreferences";
  return toSingleLine(error.message.replace('error parsing regexp: ', '').replace('`(?m)', '`'));
}

/** @throws HubError `bad_data` for a pattern that is invalid or too large, or that can't work for its setting */
export function compilePattern(source: string, setting: 'forbid' | 'require'): Pattern {
  const invalid = (reason: string): HubError =>
    new HubError('bad_data', `Invalid ${setting} pattern "${toSingleLine(source, 60)}": ${reason}.`);
  if (source.length > MAX_PATTERN_LENGTH) throw invalid(`it is longer than ${MAX_PATTERN_LENGTH} characters`);
  const tokens: readonly string[] = source.match(TOKEN) ?? [];
  const size = estimateSize(tokens);
  if (size > MAX_PATTERN_SIZE) {
    throw invalid(`its repetitions expand to more than ${MAX_PATTERN_SIZE} characters`);
  }
  if (setting === 'forbid' && (tokens.includes('\\n') || tokens.includes('\n'))) {
    throw invalid("forbid matches one line at a time, so it can't contain a line break");
  }
  let regex: RE2JS;
  try {
    regex = RE2JS.compile(source, RE2JS.MULTILINE);
  } catch (error) {
    throw error instanceof RE2JSException ? invalid(explainSyntaxError(error, source)) : error;
  }
  if (regex.test('') && regex.test('x') && regex.test('\0')) throw invalid('it matches any text');
  return {
    source,
    size,
    test: (text) => regex.test(text),
    hasTextAnchors: /\\[Az]|-[isU]{0,3}m/.test(source),
    isSimple: !tokens.some((token) => /^(?:\.|\{\d|\[\^|\\[DPSW])/.test(token)),
    find: (line) => {
      if (!regex.test(line)) return undefined;
      const matcher = regex.matcher(line);
      return matcher.find() ? { start: matcher.start(), end: matcher.end() } : undefined;
    },
  };
}

/** Selects the patterns that may match a line of the text. One pass over a text is much faster than a call per line. */
export type PatternFilter = (text: string, patterns: readonly Pattern[]) => Pattern[];

/** Combining patterns has a startup cost, which pays off after scanning about this many characters. */
const COMBINE_AFTER_CHARACTERS = 4_000_000;
const MIN_COMBINED_PATTERNS = 4;

/** In a long run, the filter tests all simple patterns in one pass, so that more rules add little time. */
export function createPatternFilter(allPatterns: readonly Pattern[]): PatternFilter {
  const simple = allPatterns.filter(({ isSimple }) => isSimple);
  const getCombined = lazy(() => {
    const combined = new RE2Set(RE2Set.UNANCHORED, RE2JS.MULTILINE);
    for (const { source } of simple) combined.add(source);
    return combined;
  });
  const combinable = new Set(simple);
  let scanned = 0;
  return (text, patterns) => {
    const count = patterns.filter((pattern) => combinable.has(pattern)).length;
    scanned += count * text.length;
    const shouldCombine = count >= MIN_COMBINED_PATTERNS && scanned > COMBINE_AFTER_CHARACTERS;
    const matching = shouldCombine
      ? new Set(
          getCombined()
            .match(text)
            .map((index) => simple[index]),
        )
      : undefined;
    return patterns.filter(
      (pattern) =>
        pattern.hasTextAnchors ||
        (matching !== undefined && combinable.has(pattern) ? matching.has(pattern) : pattern.test(text)),
    );
  };
}
