/** Heading IDs and other attribute lists, such as `{#again}` and `{: .warning }`, and placeholders such as `[TOC]`. */

import { findValue, parseAttributeList } from '../base/arguments';
import type { Dialect, Rule } from '../base/dialect';
import { findKind, toNote } from '../base/note';
import { type HeadingToken, toSetting } from '../base/tokens';

const MAX_FREE_ANCHOR_LENGTH = 60;
const LIST = String.raw`\\?\{:?([^{}\n\\]{1,200})\\?\}`;

/** `## Retries {#again}`, or the same with an underline */
const heading: Rule = {
  pattern: new RegExp(
    String.raw`^ {0,3}(?:(#{1,6}) |(?=\w.{0,600}\n(?:==|--)))(.{1,400}?)${LIST} {0,9}(?:\n(==+|--+) *)?(?=\n|$)`,
  ),
  read([raw, hashes, title = '', list = '', underline], lexer) {
    const attributes = parseAttributeList(list);
    if (attributes === undefined || (hashes === undefined) === (underline === undefined)) return undefined;
    const text = title.trim().replace(/ #+$/, '');
    const depth = hashes?.length ?? (underline?.startsWith('=') === true ? 1 : 2);
    const anchor = findValue(attributes, /^id$/);
    return { type: 'heading', raw, depth, text, tokens: lexer.inline(text), anchor } satisfies HeadingToken;
  },
};

/** GitBook ends a heading with an empty link to itself. */
const linkedHeading: Rule = {
  pattern: /^(#{1,6}) (.{1,400}?)<a href="#([\w.%-]{1,400})" id="\3"><\/a> {0,9}(?=\n|$)/,
  read([raw, hashes = '', title = '', anchor = ''], lexer) {
    // A much longer anchor says more than its heading.
    if (anchor.length > Math.max(MAX_FREE_ANCHOR_LENGTH, 2 * title.length)) return undefined;
    const text = title.trim();
    return {
      type: 'heading',
      raw,
      depth: hashes.length,
      text,
      tokens: lexer.inline(text),
      anchor,
    } satisfies HeadingToken;
  },
};

/** Kramdown gives a list on a line of its own to the block directly above it, or else to the one below. */
const standaloneList: Rule = {
  pattern: /^ {0,3}\{:([^{}\n]{1,200})\}[ \t]*(?=\n|$)/,
  read({ 0: raw, 1: list = '', input }, lexer, siblings) {
    const attributes = parseAttributeList(list);
    if (attributes === undefined) return undefined;
    const name = attributes.map(([, value]) => findKind(value.replace(/-title$/, ''))).findLast(Boolean);
    if (name === undefined) return toSetting(raw, findValue(attributes, /^id$/));
    const above = siblings.at(-1);
    if (above?.type === 'paragraph' || above?.type === 'blockquote') {
      const note = toNote({ raw: above.raw, name, markdown: '' }, lexer);
      siblings.splice(-1, 1, { ...note, tokens: above.type === 'paragraph' ? [above] : (above.tokens ?? []) });
      return toSetting(raw);
    }
    const [below = ''] = /^(?:\n.+)*/.exec(input.slice(raw.length)) ?? [];
    return toNote({ raw: raw + below, name, markdown: below.replaceAll(/^> ?/gm, '') }, lexer);
  },
};

/** A placeholder for a table of contents, such as `[TOC]`. It is hidden, because a page shows its own outline. */
const contents: Rule = {
  pattern:
    /^(?:\[TOC\]|\[\[_?TOC_?\]\]|(?:(?:[*-]|1\.) (?:TOC|(?:Table of )?Contents)\n *)?\{: ?toc ?\})[ \t]*(?=\n|$)/i,
  read: ([raw]) => toSetting(raw),
};

/** `[Docs](setup.md){target="_blank"}` or `word{: .wide}` */
const inline: Rule = {
  pattern: /^\{(:?)([^{}\n]{1,200})\}/,
  read([raw, colon, list = ''], _lexer, siblings) {
    // After a word, `{.status}` is more likely a part of a command.
    const { type = '', raw: before = '' } = siblings.at(-1) ?? {};
    const isAttached = colon !== '' || /^(?:link|image|codespan|em|strong)$/.test(type) || before.endsWith(']');
    const attributes = isAttached ? parseAttributeList(list) : undefined;
    return attributes && toSetting(raw, findValue(attributes, /^id$/));
  },
};

export const attributeLists: Dialect = {
  blocks: [heading, linkedHeading, contents, standaloneList],
  inlines: [inline],
};
