/**
 * A "dialect" is a set of rules for the syntax that a site generator adds to Markdown, such as `:::note`. This lexer
 * tries those rules before the standard ones of `marked`, and stays linear in time.
 */

import type { Token, TokenizerExtensionFunction } from 'marked';
import { BoundedLexer } from '../../../model/entry/bounded-lexer';
import { MAX_MARKDOWN_DEPTH } from '../../../model/entry/untrusted-markdown';
import { QuickTokenizer } from './quick-tokenizer';

export interface Rule {
  /** Starts with `^`. A block's pattern also decides which lines end a paragraph. */
  readonly pattern: RegExp;
  /** @returns a token whose `raw` is the text that it takes, or undefined to leave the text to the next rule */
  readonly read: (match: RegExpExecArray, lexer: DialectLexer, siblings: Token[]) => Token | undefined;
}

export interface Dialect {
  readonly blocks?: readonly Rule[];
  /** Each starts with one of `$`, `{`, `[`, `!`, `<` and `\`. */
  readonly inlines?: readonly Rule[];
}

/** Finding a block's end may read the rest of the page in vain. After this many characters, blocks stay as written. */
const MAX_LOOKAHEAD = 4_000_000;
/** How far to look for the next `$` or `{`. It is limited, because `marked` asks before each piece of text. */
const INLINE_LOOKAHEAD = 2_000;
/** Most text has none of these, and then needs none of the slow patterns of `marked`. */
const INLINE_SYNTAX = /[\\<[`*_~&@${]|:\/\/|www\.| \n/i;

function applyRules(rules: readonly Rule[], source: string, lexer: DialectLexer, siblings: Token[]): Token | undefined {
  for (const { pattern, read } of rules) {
    const match = pattern.exec(source);
    const token = match === null ? undefined : read(match, lexer, siblings);
    if (token !== undefined) return token;
  }
  return undefined;
}

export class DialectLexer extends BoundedLexer {
  private depth = 0;
  private lookahead = 0;

  constructor(dialects: readonly Dialect[]) {
    super({ gfm: true, tokenizer: new QuickTokenizer() });
    const blocks = dialects.flatMap((dialect) => dialect.blocks ?? []);
    const inlines = dialects.flatMap((dialect) => dialect.inlines ?? []);
    const readBlock: TokenizerExtensionFunction = (source, siblings) =>
      this.readsDialects
        ? (applyRules(blocks, source, this, siblings) ?? this.readHtmlAbove(blocks, source))
        : undefined;
    const findInline = (source: string): number => source.slice(0, INLINE_LOOKAHEAD).search(/[${]/);
    this.options.extensions = {
      renderers: {},
      childTokens: {},
      block: [readBlock],
      inline: [(source, siblings) => applyRules(inlines, source, this, siblings)],
      startBlock: [(source) => this.findInterruption(blocks, source)],
      startInline: [findInline],
    };
  }

  private get readsDialects(): boolean {
    return this.depth <= MAX_MARKDOWN_DEPTH && this.lookahead <= MAX_LOOKAHEAD;
  }

  /** Counts characters that were read ahead, and that will be read again. */
  countLookahead(length: number): void {
    this.lookahead += length;
  }

  /** Reads the Markdown inside a block. */
  readBlocks(markdown: string): Token[] {
    const { top } = this.state;
    this.state.top = true;
    this.depth++;
    const tokens = this.blockTokens(markdown, []);
    this.depth--;
    this.state.top = top;
    return tokens;
  }

  override inlineTokens(source: string, tokens: Token[] = []): Token[] {
    if (source === '' || INLINE_SYNTAX.test(source)) return super.inlineTokens(source, tokens);
    tokens.push({ type: 'text', raw: source, text: source });
    return tokens;
  }

  /** Reads a block of HTML up to a dialect's block inside it. A site runs its tags first, so they end the HTML too. */
  private readHtmlAbove(rules: readonly Rule[], source: string): Token | undefined {
    const html = /^ {0,3}<\/?[a-z]/i.test(source) ? this.tokenizer.html(source) : undefined;
    const end = html?.pre === false ? this.findBlockStart(rules, html.raw) : undefined;
    const raw = source.slice(0, end ?? 0);
    return html === undefined || raw === '' ? undefined : { ...html, raw, text: raw };
  }

  private findInterruption(rules: readonly Rule[], source: string): number | undefined {
    if (!this.state.top || !this.readsDialects) return undefined;
    return this.findBlockStart(rules, this.tokenizer.rules.block.paragraph.exec(source)?.[0] ?? '');
  }

  /** Finds the end of the first line that has the start of a dialect's block below it. */
  private findBlockStart(rules: readonly Rule[], text: string): number | undefined {
    for (const { 1: line = '', index } of text.matchAll(/\n( {0,3}[^\s\w].*)/g)) {
      if (!rules.some(({ pattern }) => pattern.test(line))) continue;
      this.countLookahead(text.length);
      return index;
    }
    return undefined;
  }
}
