/** The one lexer for the text of entries, records and guides. Every surface prints from its tokens. */

import type { Token } from 'marked';
import { type MarkdownBlock, scanBlocks } from '../../base/blocks';
import { expandTemplateLinks } from '../../model/context-files/site-links';
import { omitImageData } from '../../model/entry/embedded-images';
import { lexEntry } from '../../model/entry/entry-tokens';
import { type Dialect, DialectLexer } from './base/dialect';
import { toText, type VerbatimToken } from './base/tokens';
import { attributeLists } from './dialects/attribute-lists';
import { components } from './dialects/components';
import { definitionLists } from './dialects/definition-lists';
import { footnotes } from './dialects/footnotes';
import { fenceHighlightTags, highlight } from './dialects/highlight';
import { math } from './dialects/math';
import { myst } from './dialects/myst';
import { notes } from './dialects/notes';
import { templateTags } from './dialects/template-tags';
import { wikiLinks } from './dialects/wiki-links';

/** The first dialect that accepts a text reads it. */
const DIALECTS: readonly Dialect[] = [
  myst,
  notes,
  highlight,
  templateTags,
  components,
  attributeLists,
  math,
  footnotes,
  wikiLinks,
  definitionLists,
];

const toVerbatim = (text: string, problem: 'long' | 'complex'): VerbatimToken => ({
  type: 'verbatim',
  raw: text,
  reason: `This text is too ${problem} to format, so it is shown as written.`,
});

/** Rendering a longer text would take seconds, so it is shown verbatim. */
const MAX_RENDERED_LENGTH = 200_000;
const DEFINITION = /^ {0,3}\[[^[\]\n]+\]:\s*\S.*/gm;
const MAX_DEFINITIONS = 500;
/** A longer title or value isn't read as Markdown. */
const MAX_LINE_LENGTH = 2_000;

/** @param options `context` is other text that may define the links. Without dialects, the text is plain Markdown. */
export function lexPage(source: string, { context = '', hasDialects = true } = {}): Token[] {
  const expand = (markdown: string): string => (hasDialects ? expandTemplateLinks(markdown) : markdown);
  const definitions = context.match(DEFINITION)?.slice(0, MAX_DEFINITIONS).join('\n\n') ?? '';
  const text = omitImageData(source);
  if (text.length > MAX_RENDERED_LENGTH) return [toVerbatim(text, 'long')];
  try {
    return lexEntry(expand(text), new DialectLexer(hasDialects ? DIALECTS : []), expand(definitions));
  } catch {
    // The lexer throws on some input, such as a hundred nested block quotes.
    return [toVerbatim(text, 'complex')];
  }
}

/** Reads a text that has no blocks, such as a title. */
export const lexLine = (text: string): Token[] =>
  text.length > MAX_LINE_LENGTH ? [toText(text)] : new DialectLexer(DIALECTS).inlineTokens(text);

/** Finds the offsets of a page's blocks, to choose the part that is worth lexing. */
export const scanPage = (text: string): readonly MarkdownBlock[] => scanBlocks(fenceHighlightTags(text));
