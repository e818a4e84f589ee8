/** The tokens that a page has besides those of `marked`. Every dialect maps to these, so no printer knows a dialect. */

import type { Token, Tokens } from 'marked';

export type AnyToken = Tokens.Generic & { readonly text?: string };

/** Blocks that a site sets apart, such as a warning, a tab or a card. */
export interface NoteToken {
  readonly type: 'note';
  readonly raw: string;
  /** The GitHub alert that it looks like, if any. */
  readonly alert: string | undefined;
  /** Empty if it only groups its blocks. */
  readonly title: Token[];
  readonly tokens: Token[];
}

/** Markup that only configures the site and says nothing to people, so it is never shown. */
export interface SettingToken {
  readonly type: 'setting';
  readonly raw: string;
  /** The name by which links lead to this place. */
  readonly anchor?: string | undefined;
}

/** A tag that ctx can't render. Agents read it, so a page shows it as written. */
export interface TagToken {
  readonly type: 'tag';
  readonly raw: string;
  /** The prose in it, which is all that a passage shows. */
  readonly text: string;
  readonly block: boolean;
}

export interface HeadingToken extends Tokens.Heading {
  /** The anchor that the author has set, as in `## Retries {#again}`. */
  readonly anchor?: string | undefined;
}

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

export const toText = (text: string): Tokens.Text => ({ type: 'text', raw: text, text });

/** Wraps inline tokens in one token. A text token wouldn't do, because the lexer appends the next text to it. */
export const toSpan = (raw: string, tokens: Token[]): Token => ({ type: 'span', raw, tokens });

export const toSetting = (raw: string, anchor?: string): SettingToken => ({ type: 'setting', raw, anchor });

export const toCode = (raw: string, text: string, lang = ''): Tokens.Code => ({
  type: 'code',
  raw,
  lang,
  text: text.replace(/^\n+/, '').trimEnd(),
});

/** Matches a quoted value, and captures it unless it belongs to an attribute that isn't prose. */
const QUOTED_VALUE = /\b(?:class|className|style|src|href|aria-label)="[^"]*"|"([^"]*)"/g;

export function toTag(raw: string, block = false): TagToken {
  const values = Array.from(raw.matchAll(QUOTED_VALUE), ([, value = '']) => value);
  const sentences = values.filter((value) => /[^\s:;] \S/.test(value));
  return { type: 'tag', raw, text: sentences.map((sentence) => ` ${sentence} `).join(''), block };
}
