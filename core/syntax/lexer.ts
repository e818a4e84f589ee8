/** Finds the comments and strings in source code, in linear time and without parsing it. */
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

const scannerCache = new Map<Language, Map<Mode | undefined, Scanner>>();

/** @param mode undefined for the top level of a file */
function getScanner(language: Language, mode?: Mode): Scanner {
  const scannersByMode = scannerCache.get(language) ?? new Map<Mode | undefined, Scanner>();
  let scanner = scannersByMode.get(mode);
  if (scanner === undefined) {
    const modeTokens = mode?.tokens ?? language.outerTokens ?? language.tokens;
    const tokens = mode?.isExpression ? [...modeTokens, ...language.tokens] : modeTokens;
    const regex = new RegExp(tokens.map(({ pattern }) => `(${pattern.source})`).join('|'), 'gm');
    scanner = { kind: mode?.kind ?? 'code', tokens, regex };
    scannerCache.set(language, scannersByMode.set(mode, scanner));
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
}

/**
 * Returns a file's comments and strings in order, with their delimiters. Interpolated expressions are code, and regular
 * expression literals are strings. Everything after a delimiter that is never closed counts as code, so that a
 * misread file can't hide the rest of its text from a check.
 * @returns undefined if the lexer doesn't know the file's language
 */
export function findCommentsAndStrings(path: string, text: string): readonly SyntaxSpan[] | undefined {
  const language = findLanguage(path);
  if (language === undefined) return undefined;
  const topFrame: Frame = { scanner: getScanner(language), start: 0, tag: '' };
  const stack: Frame[] = [];
  const spanList = new SpanList();
  while (stack.length < MAX_DEPTH) {
    const { scanner, tag } = stack.at(-1) ?? topFrame;
    scanner.regex.lastIndex = spanList.offset;
    const match = scanner.regex.exec(text);
    if (match === null) break;
    // The token's group holds the same text as the whole match, and all other groups are empty.
    const token = scanner.tokens[match.indexOf(match[0], 1) - 1];
    if (token === undefined) break;
    spanList.extendTo(match.index, scanner.kind);
    spanList.extendTo(match.index + match[0].length, token.kind ?? token.enter?.at(-1)?.kind ?? scanner.kind);
    if (token.leave !== undefined && (token.closes?.(match[0], tag) ?? true)) stack.length -= token.leave;
    for (const mode of token.enter ?? []) {
      stack.push({ scanner: getScanner(language, mode), start: match.index, tag: token.getTag?.(match) ?? '' });
    }
  }
  const unclosedStart = stack[0]?.start;
  return unclosedStart === undefined ? spanList.spans : spanList.spans.filter(({ end }) => end <= unclosedStart);
}
