/** Finds the comments and strings in source code, in linear time and without parsing it. */

import { getAt } from '../../base/get-at';
import { type Language, LANGUAGES } from './languages';
import type { Mode, SyntaxKind, SyntaxToken } from './tokens';

/** A range of UTF-16 offsets. `end` is exclusive. */
export interface TextSpan {
  readonly start: number;
  readonly end: number;
}

export interface SyntaxSpan extends TextSpan {
  readonly kind: 'comment' | 'string';
}

/** A mode's tokens as one regular expression, with a group for each token. */
interface Scanner {
  readonly kind: SyntaxKind;
  readonly tokens: readonly SyntaxToken[];
  readonly regex: RegExp;
}

/** A comment, string or other mode that is still open. `tag` is the text that its closing delimiter has to repeat. */
interface Frame {
  readonly scanner: Scanner;
  readonly start: number;
  readonly tag: string;
}

/** Real code nests a few dozen levels at most. The limit keeps memory constant on any input. */
const MAX_DEPTH = 1_000;

const LANGUAGES_BY_FILE = new Map(
  LANGUAGES.flatMap((language) => language.files.split(' ').map((file) => [file, language] as const)),
);

function findLanguage(path: string): Language | undefined {
  const name = path.slice(path.lastIndexOf('/') + 1).toLowerCase();
  return LANGUAGES_BY_FILE.get(name.slice(Math.max(0, name.lastIndexOf('.'))));
}

/** Returns undefined if the lexer doesn't know the file's language. */
export const getLanguageName = (path: string): string | undefined => findLanguage(path)?.name;

/** One way to read a language. */
type Grammar = Pick<Language, 'tokens' | 'outerTokens'>;

const scannerCache = new Map<Grammar['tokens'], Map<Mode | Grammar['outerTokens'], Scanner>>();

/** @param mode undefined for the top level of a file */
function getScanner(grammar: Grammar, mode?: Mode): Scanner {
  const scannersByMode = scannerCache.get(grammar.tokens) ?? new Map<Mode | Grammar['outerTokens'], Scanner>();
  const key = mode ?? grammar.outerTokens;
  let scanner = scannersByMode.get(key);
  if (scanner === undefined) {
    const modeTokens = mode?.tokens ?? grammar.outerTokens ?? grammar.tokens;
    const tokens = mode?.isExpression ? [...modeTokens, ...grammar.tokens] : modeTokens;
    const regex = new RegExp(tokens.map(({ pattern }) => `(${pattern.source})`).join('|'), 'gm');
    scanner = { kind: mode?.kind ?? 'code', tokens, regex };
    scannerCache.set(grammar.tokens, scannersByMode.set(key, scanner));
  }
  return scanner;
}

/** Collects consecutive ranges, leaving out code and joining neighbors of the same kind. */
class SpanList {
  readonly spans: { readonly kind: SyntaxSpan['kind']; readonly start: number; end: number }[] = [];
  offset = 0;

  extendTo(end: number, kind: SyntaxKind): void {
    const lastSpan = this.spans.at(-1);
    if (lastSpan?.kind === kind && lastSpan.end === this.offset) lastSpan.end = end;
    else if (kind !== 'code' && end > this.offset) this.spans.push({ kind, start: this.offset, end });
    this.offset = end;
  }

  /** Turns everything after an offset back into code. */
  discardFrom(offset: number): void {
    while ((this.spans.at(-1)?.start ?? -1) >= offset) this.spans.pop();
    const lastSpan = this.spans.at(-1);
    if (lastSpan !== undefined) lastSpan.end = Math.min(lastSpan.end, offset);
  }
}

interface Reading {
  readonly spans: readonly SyntaxSpan[];
  /** False if the lexer lost track, and took the rest of the text for code. */
  readonly isComplete: boolean;
}

/**
 * Whether a quote is the apostrophe of a word such as "don't". It is then prose, in a kind of literal that the lexer
 * doesn't know.
 */
const isApostrophe = (text: string, offset: number): boolean =>
  /^[a-z]{2}'[a-z]/i.test(text.slice(Math.max(0, offset - 2), offset + 2));

/**
 * Reads a text with one grammar. It repeatedly finds the current mode's next token, which may leave modes, enter modes,
 * or do neither. Whatever is still open at the end was misread, so it is turned back into code.
 */
function scan(grammar: Grammar, text: string): Reading {
  const topFrame: Frame = { scanner: getScanner(grammar), start: 0, tag: '' };
  const stack: Frame[] = [];
  const spanList = new SpanList();
  const isMultiline = ({ start, end }: TextSpan): boolean => text.slice(start, end).includes('\n');

  while (stack.length < MAX_DEPTH) {
    const { scanner, start, tag } = stack.at(-1) ?? topFrame;
    scanner.regex.lastIndex = spanList.offset;
    const match = scanner.regex.exec(text);
    if (match === null) break;
    // The token's group has the same text as the whole match, and all other groups are empty.
    const token = scanner.tokens[match.indexOf(match[0], 1) - 1];
    if (token === undefined) break;

    spanList.extendTo(match.index, scanner.kind);
    spanList.extendTo(match.index + match[0].length, token.kind ?? token.enter?.at(-1)?.kind ?? scanner.kind);
    if (token.leave !== undefined && (token.closes?.(match[0], tag) ?? true)) {
      if (scanner.kind === 'string' && token.isCutoff) spanList.discardFrom(start);
      else if (isApostrophe(text, start) && isMultiline({ start, end: match.index })) break;
      stack.length -= token.leave;
    }
    for (const mode of token.enter ?? []) {
      stack.push({ scanner: getScanner(grammar, mode), start: match.index, tag: token.getTag?.(match) ?? '' });
    }
  }

  spanList.discardFrom(stack[0]?.start ?? text.length);
  if (stack.some(({ scanner }) => scanner.kind === 'string')) {
    // The quote without a partner can be an earlier one, and then code and strings have been swapped ever since.
    const firstMultilineString = spanList.spans.find((span) => span.kind === 'string' && isMultiline(span));
    spanList.discardFrom(firstMultilineString?.start ?? text.length);
  }
  return { spans: spanList.spans, isComplete: stack.length === 0 };
}

/** Returns the parts of the spans that the other list has too. A span in that list without a kind matches any. */
function intersect(spans: readonly SyntaxSpan[], others: readonly (TextSpan & Partial<SyntaxSpan>)[]): SyntaxSpan[] {
  const sharedSpans: SyntaxSpan[] = [];
  let index = 0;
  let otherIndex = 0;
  while (index < spans.length && otherIndex < others.length) {
    const span = getAt(spans, index);
    const other = getAt(others, otherIndex);
    const start = Math.max(span.start, other.start);
    const end = Math.min(span.end, other.end);
    const kindsAgree = other.kind === undefined || other.kind === span.kind;
    if (start < end && kindsAgree) sharedSpans.push({ kind: span.kind, start, end });
    if (span.end <= other.end) index++;
    else otherIndex++;
  }
  return sharedSpans;
}

function listSpansBetween(pattern: RegExp, text: string): TextSpan[] {
  const spans: TextSpan[] = [];
  let start = 0;
  for (const { 0: match, index } of text.matchAll(new RegExp(pattern, 'g'))) {
    spans.push({ start, end: index });
    start = index + match.length;
  }
  return [...spans, { start, end: text.length }];
}

/**
 * Returns a file's comments and strings in order, with their delimiters. Interpolated expressions are code, and regular
 * expression literals are strings. Whatever the lexer isn't sure about counts as code, so that a misread file can't
 * hide its text from a check.
 * @returns undefined if the lexer doesn't know the file's language
 */
export function findCommentsAndStrings(path: string, text: string): readonly SyntaxSpan[] | undefined {
  const language = findLanguage(path);
  if (language === undefined) return undefined;
  const { dialects = [], templateTag } = language;
  const readings = [language, ...dialects.map((tokens) => ({ tokens }))].map((grammar) => scan(grammar, text));
  const completeReadings = readings.filter(({ isComplete }) => isComplete);
  const spans = (completeReadings.length > 0 ? completeReadings : readings)
    .map((reading) => reading.spans)
    .reduce((sharedSpans, otherSpans) => intersect(sharedSpans, otherSpans));
  return templateTag === undefined ? spans : intersect(spans, listSpansBetween(templateTag, text));
}
