/**
 * The building blocks of the language table. The lexer keeps a stack of modes, and a token can enter or leave a mode.
 * Patterns match delimiters only, never a whole literal, so an unclosed literal can't make the lexer backtrack.
 */

export type SyntaxKind = 'code' | 'comment' | 'string';

export interface Mode {
  readonly kind: SyntaxKind;
  /** The earliest match wins, then the first token in the list. */
  readonly tokens: readonly SyntaxToken[];
  /** Whether the language's own tokens apply too, as they do inside an interpolation. */
  readonly isExpression?: true;
}

export interface SyntaxToken {
  /** Has no capturing groups and no flags. `^` and `$` match at each line. */
  readonly pattern: RegExp;
  /** Defaults to the kind of the mode that the token enters, or else of the current mode. */
  readonly kind?: SyntaxKind;
  /** The modes to push, innermost last. */
  readonly enter?: readonly Mode[];
  /** The number of modes to pop. */
  readonly leave?: number;
  /**
   * Whether the token ends a literal that lacks its closing delimiter. If the mode that it leaves is a string, the
   * lexer turns that string back into code. Other modes end as usual.
   */
  readonly isCutoff?: true;
  /** Returns what the closing delimiter has to repeat, such as the name of a here document. */
  readonly getTag?: (match: RegExpExecArray) => string;
  /** Whether this match closes a literal that was opened with `tag`. */
  readonly closes?: (text: string, tag: string) => boolean;
}

/** Consumes text that would otherwise look like a delimiter. */
export const ignore = (pattern: RegExp): SyntaxToken => ({ pattern });

export const close = (pattern: RegExp): SyntaxToken => ({ pattern, leave: 1 });

/** Unlike `.`, this matches a line break too. */
const ANY_CHARACTER = '[^]';
/** `$` won't do, because it matches at the end of each line. */
const END_OF_TEXT = `(?!${ANY_CHARACTER})`;

/** Consumes a backslash and the character after it. */
export const ESCAPE = ignore(new RegExp(String.raw`\\${ANY_CHARACTER}`));

/** Ends a single-line literal that was never closed, so that one stray quote affects only its own line. */
export const LINE_END: SyntaxToken = { ...close(new RegExp(String.raw`(?=\n)|${END_OF_TEXT}`)), isCutoff: true };

/** Matches a variable that is interpolated without brackets, such as `$name`. */
export const VARIABLE: SyntaxToken = { pattern: /\$[A-Za-z_]\w*/, kind: 'code' };

export const enter = (pattern: RegExp, kind: SyntaxKind, ...tokens: SyntaxToken[]): SyntaxToken => ({
  pattern,
  enter: [{ kind, tokens }],
});

export const lineComment = (start: RegExp): SyntaxToken => enter(start, 'comment', LINE_END);

export const blockComment = (start: RegExp, end: RegExp): SyntaxToken => enter(start, 'comment', close(end));

/** A string literal. The inner tokens take precedence over `end`. */
export const string = (start: RegExp, end: RegExp, ...innerTokens: SyntaxToken[]): SyntaxToken =>
  enter(start, 'string', ...innerTokens, close(end));

/** Creates a mode that ends at `end`, unless that closes a nested `opener`, as the first `}` in `{ {} }` does. */
export function balanced(mode: Mode, opener: RegExp, end: RegExp): Mode {
  const tokens = [...mode.tokens, close(end)];
  const balancedMode = { ...mode, tokens };
  // Each opener pushes this same mode again, so the next `end` pops only that level. The token refers to the mode that
  // contains it, so it can be added only after the mode exists.
  tokens.push({ pattern: opener, enter: [balancedMode] });
  return balancedMode;
}

export const STAR_COMMENT = blockComment(/\/\*/, /\*\//);
export const NESTED_STAR_COMMENT: SyntaxToken = {
  pattern: /\/\*/,
  enter: [balanced({ kind: 'comment', tokens: [] }, /\/\*/, /\*\//)],
};
export const BACKTICK_NAME = enter(/`/, 'code', close(/`/), LINE_END);

const EXPRESSION: Mode = { kind: 'code', tokens: [], isExpression: true };

/** Code inside a string that runs up to the matching `}`. */
export const bracedCode = (start: RegExp, ...innerTokens: SyntaxToken[]): SyntaxToken => ({
  pattern: start,
  enter: [balanced({ ...EXPRESSION, tokens: innerTokens }, /\{/, /\}/)],
});

/** Code inside a string that runs up to the matching `)`. */
export const parenthesizedCode = (start: RegExp): SyntaxToken => ({
  pattern: start,
  enter: [balanced(EXPRESSION, /\(/, /\)/)],
});

/** A literal whose closing delimiter repeats a part of the opening one, such as Rust's `r##"…"##`. */
export function tagged(
  kind: SyntaxKind,
  start: RegExp,
  end: RegExp,
  tagPattern: RegExp,
  ...innerTokens: SyntaxToken[]
): SyntaxToken {
  const readTag = (text: string): string => tagPattern.exec(text)?.[0] ?? '';
  const closingToken: SyntaxToken = { ...close(end), closes: (text, openingTag) => readTag(text) === openingTag };
  return { ...enter(start, kind, closingToken, ...innerTokens), getTag: ([text]) => readTag(text) };
}

/** A here document. Its text starts on the next line, and the rest of the opening line is still code. */
export function hereDocument(start: RegExp, end: RegExp, ...innerTokens: SyntaxToken[]): SyntaxToken {
  const token = tagged('string', start, end, /\w[\w-]*/, ...innerTokens);
  // The opener pushes two modes: the string, and on top of it the rest of the line. The line's end pops that one, and
  // leaves the lexer in the string. A second `<<` on the line is ignored, so its here document is read as code.
  const restOfLine: Mode = { ...EXPRESSION, tokens: [LINE_END, ignore(/<</)] };
  return { ...token, kind: 'string', enter: [...(token.enter ?? []), restOfLine] };
}
