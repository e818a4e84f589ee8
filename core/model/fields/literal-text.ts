/** Finds the parts of an entry in which a label is only text, for readers and writers alike. */

import { type MarkdownBlock, scanBlocks } from '../../base/blocks';
import { findCodeSpans } from './code-spans';
import type { Span } from './fields';

export interface LiteralText {
  /** Code blocks, HTML blocks and comments, in order. */
  readonly spans: readonly Span[];
  /** Readers never see these, so they don't mark a title or a status either. */
  readonly comments: readonly Span[];
}

/** Matches anything that could start code, HTML or a comment. Most entries have no match, and need no scan. */
const LITERAL_START = /<|```|~~~|\]:|^(?: {4}| {0,3}\t)/m;
/** A link definition that serves as a comment: `[//]: # (…)`. */
const DEFINITION_COMMENT = /^ {0,3}\[(?:\/{1,3}|_|comment|todo)\]:[ \t]*(?:#|<>)[ \t]+["'(].*/gim;

/** Replaces the text in sorted spans with spaces. Line breaks and all offsets stay the same. */
export function blankSpans(text: string, spans: readonly Span[]): string {
  let result = '';
  for (const { start, end } of spans)
    result += text.slice(result.length, start) + text.slice(start, end).replaceAll(/[^\r\n]/g, ' ');
  return result + text.slice(result.length);
}

function findHtmlComments(text: string): Span[] {
  const comments: Span[] = [];
  let start = text.indexOf('<!--');
  while (start !== -1) {
    const end = text.indexOf('-->', start + '<!'.length);
    if (end === -1) break;
    comments.push({ start, end: end + '-->'.length });
    start = text.indexOf('<!--', end);
  }
  return comments;
}

function findComments(text: string, { kind, start, end }: MarkdownBlock): Span[] {
  if (kind === 'code' || kind === 'item') return [];
  const source = text.slice(start, end);
  const prose = kind === 'html' ? source : blankSpans(source, findCodeSpans(source));
  const htmlComments = findHtmlComments(prose);
  const definitions = [...blankSpans(prose, htmlComments).matchAll(DEFINITION_COMMENT)].map(({ 0: line, index }) => ({
    start: index,
    end: index + line.length,
  }));
  return [...htmlComments, ...definitions]
    .map((comment) => ({ start: start + comment.start, end: start + comment.end }))
    .sort((a, b) => a.start - b.start);
}

/**
 * Finds a text's code, HTML and comments. HTML that is never closed is treated as ordinary text, because existing
 * entries have fields below it.
 */
export function findLiteralText(text: string): LiteralText {
  const spans: Span[] = [];
  const comments: Span[] = [];
  for (const block of LITERAL_START.test(text) ? scanBlocks(text) : []) {
    const isLiteral = block.kind === 'code' || (block.kind === 'html' && block.isClosed);
    if (isLiteral) spans.push(block);
    for (const comment of findComments(text, block)) {
      if (comment.start < (comments.at(-1)?.end ?? 0)) continue;
      comments.push(comment);
      if (!isLiteral) spans.push(comment);
    }
  }
  return { spans, comments };
}
