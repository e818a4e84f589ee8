/**
 * Converts AsciiDoc's inline markup, such as links and passthroughs, to Markdown. `*` and `_` stay as they are, because
 * they mark emphasis in both.
 */

import { protectWord, writeCodeSpan, writeImage, writeLink } from './markdown-writer';

/** Matches the brackets of a macro: `[Guide]` in `link:guide.html[Guide]`. */
const LABEL = String.raw`\[(?<label>(?:[^[\]\\]|\\.|\[[^[\]]*\]){0,1000})\]`;
/** Matches any inline markup. `convertMatch` tells the kinds apart by their named groups. `\x60` is a backtick. */
const INLINE = new RegExp(
  [
    // Markup that a backslash turns off: \https://example.com
    String.raw`\\(?<escaped>https?:|link:|xref:|image:|<<|\[\[)`,
    // Curved quotes: "`text`"
    String.raw`["']\x60(?<quoted>[^\s\x60][^\x60]*)\x60(?<quote>["'])`,
    // Code: `text` or ``text``
    String.raw`(?<ticks>\x60{2,3})(?<wideCode>[^\x60]+)\k<ticks>|\x60(?<code>[^\s\x60](?:[^\x60]*[^\s\x60])?)\x60`,
    // A passthrough, whose text isn't interpreted: +text+
    String.raw`(?<![\w+])(?<plus>\+{1,3})(?<passed>[^\s+](?:[^+]*[^\s+])?)\k<plus>(?![\w+])`,
    // A macro: link:guide.html[Guide] or kbd:[Ctrl+C]
    String.raw`(?<![a-z])(?<macro>link|xref|image|mailto|footnote(?:ref)?|pass|kbd|btn|menu|icon|anchor|stem|latexmath|https?|ftp|irc):(?<target>(?:\+\+[^+\n]{1,500}\+\+|[^\s[\]]{0,500})|(?<=(?:image|xref):)[^\s[\]][^[\]\n:]{0,200})${LABEL}`,
    // A bare URL. It is matched only so that nothing inside it is read as markup.
    String.raw`https?://[^\s<>[\]\x60]+`,
    // A cross-reference: <<setup,Setting up>>
    String.raw`<<(?<reference>[\p{L}\p{N}_#./][^<>]{0,500})>>`,
    // An entry in a bibliography: [[[knuth]]]
    String.raw`\[\[\[(?<citation>[\w.:-]{1,100})(?:,[^[\]]{0,100})?\]\]\]`,
    // An anchor: [[setup]]
    String.raw`(?<anchor>\[\[[\p{L}_][\p{L}\p{N}_.:-]{0,100}(?:,[^[\]]{0,200})?\]\])`,
    // Highlighted text, with an optional role: [.line-through]#text#
    String.raw`(?<![\p{L}\p{N}_&#])(?:\[(?<role>[\w.# -]{1,60})\])?(?<hashes>##?)(?<marked>[^\s#](?:[^#]*[^\s#])?)\k<hashes>(?![\p{L}\p{N}_#])`,
    // Bold or italic text with a role: [.big]*text*
    String.raw`(?<![\p{L}\p{N}_])\[(?<styleRole>\.[\w. -]{1,60}|line-through)\](?<styled>\*[^*]+\*|_[^_]+_)`,
    // A word that Markdown would misread as emphasis or a comment: 8*1024*1024
    String.raw`(?<!\S)(?=[^\s\x60*[]{0,80}?(?:[\p{L}\p{N}]\*[\p{L}\p{N}]|<!--))(?<word>[^\s\x60[]+)(?!\S)`,
    // A hard line break, which is a plus sign at the end of a line.
    String.raw`(?<lineBreak> \+$)`,
  ].join('|'),
  'gmu',
);
/** Labels and highlighted text can contain markup, but real text doesn't nest it deeply. */
const MAX_DEPTH = 3;

/** `+text+` and `pass:[text]` become `text`. */
const removePassthrough = (text: string): string =>
  /^(\+{1,3})([^]+)\1$/.exec(text)?.[2] ?? /^pass:[a-z,]*\[(.*)\]$/s.exec(text)?.[1] ?? text;

/** Returns the first of a macro's attributes, unless it has a name. */
export function getFirstAttribute(attributes: string): string {
  const [, quotedText, text = ''] = /^(?:"([^"]*)"|([^,]*))/.exec(attributes) ?? [];
  return quotedText ?? (/^[\w-]+=/.test(text) ? '' : text.trim());
}

/** Returns an attribute's value without its quotes: `Logo` for the name `alt` in `width=80,alt="Logo"`. */
export const getNamedAttribute = (attributes: string, name: string): string | undefined =>
  new RegExp(`(?:^|,) ?${name} ?= ?(?:"([^"]*)"|'([^']*)'|([^,]*))`).exec(attributes)?.slice(1).join('');

export function convertImage(target: string, attributes: string): string {
  const image = writeImage(getNamedAttribute(attributes, 'alt') ?? getFirstAttribute(attributes), target);
  const link = getNamedAttribute(attributes, 'link');
  return link === undefined ? image : writeLink(image, link);
}

/** Returns the text that a reference to a place in this document shows. */
export type FindTitle = (id: string) => string | undefined;

/** Converts a cross-reference. `other.adoc#setup` becomes a link, and one within the document becomes plain text. */
function convertReference(target: string, label: string, findTitle: FindTitle): string {
  const [file = '', fragment] = target.split('#', 2);
  const isInThisDocument =
    file === '' || (fragment === undefined && !/\.(?:adoc|asciidoc|asc|md|rst|html|pdf|txt)$/.test(file));
  if (isInThisDocument) {
    const id = fragment ?? file;
    return label === '' ? (findTitle(id) ?? id) : label;
  }

  // A colon marks another module of an Antora site, whose folder isn't known here.
  if (file.includes(':')) return label === '' ? file : `${label} (${file})`;
  const path = /\.[a-z]+$/.test(file) ? file : `${file}.adoc`;
  return writeLink(label === '' ? path : label, fragment ? `${path}#${fragment}` : path);
}

/** An attribute in a link's brackets, as in `Guide,window=_blank`. */
const NAMED_LINK_ATTRIBUTE = /(?:^|,) ?(?:window|role|title|id|opts)=/;

function convertMacro(
  macro: string,
  target: string,
  rawLabel: string,
  convert: (text: string) => string,
  findTitle: FindTitle,
): string {
  const label = rawLabel.replaceAll('\\]', ']');
  switch (macro) {
    case 'image':
      return convertImage(target.replace(/^:/, ''), rawLabel);
    case 'xref':
      return convertReference(target, convert(label), findTitle);
    case 'footnote':
    case 'footnoteref': {
      const note = macro === 'footnote' ? label : label.replace(/^[^,]*,? ?/, '');
      return note === '' ? '' : ` (${convert(note)})`;
    }
    case 'menu':
      return label === '' ? target : `${target} > ${label}`;
    case 'icon':
      return `[${target}]`;
    case 'anchor':
      return '';
    case 'pass':
    case 'btn':
      return label;
    case 'kbd':
    case 'stem':
    case 'latexmath':
      return writeCodeSpan(label);
    default: {
      const url = macro === 'link' ? removePassthrough(target) : `${macro}:${target}`;
      const hasAttributes = NAMED_LINK_ATTRIBUTE.test(label);
      const text = (hasAttributes ? getFirstAttribute(label) : label).replace(/\^$/, '');
      return writeLink(text === '' ? url.replace(/^mailto:/, '') : convert(text), url);
    }
  }
}

/** A text that is one whole link, such as `link:guide.html[Guide]`. */
const MACRO_LINK = /^(?:link:|xref:|https?:)[^\s[]+\[.*\]$/;

/**
 * @param convert converts the text inside the markup
 * @returns undefined if the match stays as it is
 */
function convertMatch(
  groups: Partial<Record<string, string>>,
  convert: (text: string) => string,
  findTitle: FindTitle,
): string | undefined {
  const { escaped, quoted, quote = '', wideCode, code = wideCode, passed, macro, target = '', label = '' } = groups;
  const { reference, citation, marked, styled, styleRole, role = styleRole ?? '', word } = groups;

  if (code !== undefined) {
    const isLink = MACRO_LINK.test(code);
    return isLink ? convert(code) : writeCodeSpan(removePassthrough(code), groups['ticks']?.length);
  }
  if (quoted !== undefined) return quote + convert(quoted) + quote;
  if (passed !== undefined) return /[*_<`[]/.test(passed) && groups['plus'] !== '+++' ? writeCodeSpan(passed) : passed;

  if (macro !== undefined) return convertMacro(macro, target, label, convert, findTitle);
  if (reference !== undefined) {
    const [id = '', ...labelParts] = reference.split(',');
    return convertReference(id.trim(), convert(labelParts.join(',').trim()), findTitle);
  }
  if (citation !== undefined) return `[${citation}]`;

  const text = marked ?? styled;
  if (text !== undefined) return /line-through|strike/.test(role) ? `~~${convert(text)}~~` : convert(text);
  if (word !== undefined) return word.includes('://') ? undefined : protectWord(word);
  // Markdown's syntax for a line break would be visible in a terminal, so the next line starts a paragraph.
  if (groups['lineBreak'] !== undefined) return '\n';
  return groups['anchor'] === undefined ? escaped : '';
}

export function convertAsciiDocInline(source: string, findTitle: FindTitle, depth = 0): string {
  if (depth > MAX_DEPTH) return source;
  const convert = (text: string): string => convertAsciiDocInline(text, findTitle, depth + 1);

  let markdown = '';
  let offset = 0;
  for (const match of source.matchAll(INLINE)) {
    markdown += source.slice(offset, match.index) + (convertMatch(match.groups ?? {}, convert, findTitle) ?? match[0]);
    offset = match.index + match[0].length;
  }
  return markdown + source.slice(offset);
}
