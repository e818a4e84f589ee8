/** Reads an entry's Markdown for its page, including GitHub's footnotes and wiki links. This module has no side effects. */

import { Marked, type Token, type TokenizerExtension } from 'marked';
import { omitImageData } from '../entry/embedded-images';
import { lexEntry, MAX_RENDERED_LENGTH } from '../entry/entry-tokens';
import { toWikiHref, WIKI_LINK } from '../markdown/site-links';
import { noteExtension } from './note-tokens';

export interface FootnoteToken {
  readonly type: 'footnote' | 'footnoteUse';
  readonly raw: string;
  /** In lowercase. */
  readonly label: string;
  readonly tokens?: Token[];
}

export interface WikiLinkToken {
  readonly type: 'wikiLink';
  readonly raw: string;
  readonly href: string;
  readonly text: string;
}

/** A whole text that can't be formatted. */
export interface VerbatimToken {
  readonly type: 'verbatim';
  readonly raw: string;
  readonly reason: string;
}

const LABEL = String.raw`\[\^([^\s[\]]{1,100})\]`;
/** A footnote includes the lines directly below it, and any indented paragraphs that follow. */
const FOOTNOTE = new RegExp(
  String.raw`^ {0,3}${LABEL}:[ \t]*(.*(?:\n(?! {0,3}\[\^|[#>\x60]|[-*+] )[ \t]*\S.*|\n{2,9}(?: {4}|\t).*)*)`,
);
const FOOTNOTE_USE = new RegExp(`^${LABEL}`);
const WIKI_LINK_START = new RegExp(`^${WIKI_LINK}`);

const extensions: TokenizerExtension[] = [
  noteExtension,
  {
    name: 'footnote',
    level: 'block',
    tokenizer(source) {
      const [raw, label = '', text = ''] = FOOTNOTE.exec(source) ?? [];
      if (raw === undefined) return undefined;
      const tokens = this.lexer.blockTokens(text.replaceAll(/^(?: {1,4}|\t)/gm, ''), []);
      return { type: 'footnote', raw, label: label.toLowerCase(), tokens } satisfies FootnoteToken;
    },
  },
  {
    name: 'footnoteUse',
    level: 'inline',
    tokenizer(source) {
      const [raw, label = ''] = FOOTNOTE_USE.exec(source) ?? [];
      return raw === undefined ? undefined : { type: 'footnoteUse', raw, label: label.toLowerCase() };
    },
  },
  {
    name: 'wikiLink',
    level: 'inline',
    tokenizer(source) {
      const [raw, target = '', label] = WIKI_LINK_START.exec(source) ?? [];
      // `[[1]]` may be a reference in brackets.
      if (raw === undefined || target.toLowerCase() in this.lexer.tokens.links) return undefined;
      const text = label ?? target.replace(/^#/, '').replaceAll('#', ' › ');
      return { type: 'wikiLink', raw, href: toWikiHref(target), text } satisfies WikiLinkToken;
    },
  },
];

const toVerbatim = (text: string, problem: 'long' | 'complex'): VerbatimToken => ({
  type: 'verbatim',
  raw: text,
  reason: `This text is too ${problem} to format, so it is shown as written.`,
});

const DEFINITION = /^ {0,3}\[[^[\]\n]+\]:\s*\S.*/gm;
const MAX_DEFINITIONS = 500;

export function lexPage(source: string, { context = '', hasFootnotes = true } = {}): Token[] {
  const definitions = context.match(DEFINITION)?.slice(0, MAX_DEFINITIONS).join('\n\n');
  const text = omitImageData(source);
  if (text.length > MAX_RENDERED_LENGTH) return [toVerbatim(text, 'long')];
  try {
    return lexEntry(text, new Marked(hasFootnotes ? { extensions } : {}).defaults, definitions);
  } catch {
    // The lexer throws on some input, such as a thousand nested block quotes.
    return [toVerbatim(text, 'complex')];
  }
}
