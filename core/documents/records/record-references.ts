/**
 * Parses the references with which one decision record names others: a link, a file's name, a number or a title. In
 * "Supersedes ADR 3 and [Use SOAP](0004-soap.md)", `replacement-claims.ts` passes the text after the verb, and gets two
 * references. `reference-index.ts` then looks up the records.
 */

import { LEAD_IN } from '../../model/fields/replacement-limits';
import type { LinkResolver } from './formats/rewrite-links';
import { NUMBER, readLeadingNumber, RECORD_WORD, type RecordNumber, toSeries } from './number';

export interface RecordReference {
  /** As written, for messages. */
  readonly text: string;
  /** A path in the project, a file's name, or a URL. */
  readonly target?: string | undefined;
  /** Whether the target is a file of the project, which rules out that the link is merely outdated. */
  readonly exists?: boolean;
  readonly number?: RecordNumber | undefined;
  readonly title?: string | undefined;
  /** Whether it is plain text, which may or may not be a title. */
  readonly isText?: boolean;
  /** The text in parentheses after it, such as ` (in part)`. */
  readonly remark?: string;
}

/** Matches `[[0012-queue]]` and `[[0012-queue|Use a queue]]`. */
const WIKI_LINK = /^\[\[([^[\]|#\n]{1,300})[^[\]\n]{0,300}\]\]/;

/** Words before a link that say what it is, such as `ADR ` or `RFC 12: `. */
const LINK_PREFIX = String.raw`(?:adr|rfc|decision|record)s?[-_ #]{0,2}(?:\d{1,5}[ :–—-]{1,3})?`;
/** `[Use a queue]`. Captures the label, which may have one level of brackets itself. */
const LINK_LABEL = String.raw`\[((?:[^[\]]|\[[^[\]]{0,99}\]){1,400})\]`;
/** `(0012-queue.md)` or `(<0012-queue.md> "Title")`. Captures the destination. */
const INLINE_DESTINATION = String.raw`\( ?<?((?:[^()<>"\n]|\([^()\n]{0,99}\)){0,400}?)>?(?: "[^"\n]{0,200}")? ?\)`;
/** The `[name]` in `[label][name]`. Captures the name. */
const DEFINITION_NAME = String.raw`\[([^[\]\n]{0,200})\]`;
/** Matches a Markdown link, as in `ADR [12](0012-queue.md)`. */
const LINK = new RegExp(`^(?:${LINK_PREFIX})?${LINK_LABEL}(?:${INLINE_DESTINATION}|${DEFINITION_NAME})?`, 'i');
/** Matches `<a href="0012-queue.md">Use a queue</a>`, and captures the destination and the label. */
const HTML_ANCHOR = /^<a href=["']([^"'<>]{1,400})["'][^<>]{0,200}>([^<>]{0,400})<\/a>/i;

/** `https://example.com/adr/12`, without the punctuation after it. `\x60` is a backtick. */
const WEB_ADDRESS = String.raw`https?:\/\/[^\s\x60<>]{0,400}[^\s\x60<>.,;)]`;
/** `adr/0012-queue.md` */
const DOCUMENT_PATH = String.raw`[\p{L}\p{N}_./-]{1,400}\.(?:mdx?|markdown|adoc|rst)\b`;
/** `0012-queue` or `adr-012-use-a-queue` */
const NAME_WITHOUT_EXTENSION = String.raw`(?:adr-)?\d{3,8}(?:-\p{L}[\p{L}\p{N}]*)(?:-[\p{L}\p{N}]+){0,40}`;
/** Matches and captures one of those three, which may be in backticks or angle brackets. */
const FILE = new RegExp(String.raw`^[\x60<]?(${WEB_ADDRESS}|${DOCUMENT_PATH}|${NAME_WITHOUT_EXTENSION})[\x60>]?`, 'iu');

/** Matches a number such as `ADR-12`, which may be in quotes or backticks. */
const PLAIN_NUMBER = new RegExp(String.raw`^([\x60"']?)${NUMBER}\1`, 'u');
/** Matches what may follow a number that has no word such as "ADR" before it. "3 servers" isn't one. */
const AFTER_BARE_NUMBER = /^(?:[ \t*_]*(?:$|[\n.,;:()&|–—-])| (?:and|und|on|in part|part\w*ly)\b)/;

/** What may follow a reference: ` (in part)`, ` "Use SOAP"`, or `: Use SOAP` if a list item comes next. */
const TITLE_OR_REMARK = String.raw` \([^()]{1,200}\)| "[^"\n]{1,200}"|(?::| [–—-]) [^\n,;.[]{1,120}?(?=\n[ \t]*[-*+] )`;
/** What leads to the next reference: `, and `, `; `, ` / `, or the start of a list item. */
const CONJUNCTION = String.raw`,? ?\n?(?:and|und|et|&)\s|[,;]\s| ?[/+] |[ \t]*\n[ \t]*[-*+] `;
/** Matches the text between two references, including any `*` or `_` of emphasis around them. */
const SEPARATOR = new RegExp(String.raw`^[*_]*(?:${TITLE_OR_REMARK})?(?:${CONJUNCTION})[ \t*_]*`);
/** Matches a remark right after a reference, such as ` (in part)`. */
const REMARK = /^[*_]*( \([^()]{1,200}\))/;
const LEADING_WORDS = new RegExp(`^${LEAD_IN}`, 'i');
const MAX_REFERENCES = 50;

interface ReadOptions {
  /** Whether the text is in a status or a field such as `supersedes`, where a plain number is a reference. */
  readonly isExplicit: boolean;
  /** Whether text that has no other reference counts as a title. */
  readonly allowsTitle: boolean;
}

interface NumberReference extends RecordReference {
  readonly number: RecordNumber;
}

interface WrittenLink {
  readonly text: string;
  readonly label: string;
  /** Undefined if the link uses a definition that the file doesn't have. */
  readonly destination: string | undefined;
}

function parseHtmlAnchor(text: string): WrittenLink | undefined {
  const [anchor, destination, label = ''] = HTML_ANCHOR.exec(text) ?? [];
  return anchor === undefined ? undefined : { text: anchor, label, destination };
}

function parseMarkdownLink(text: string, links: LinkResolver): WrittenLink | undefined {
  const [link, label = '', inlineDestination, name = ''] = LINK.exec(text) ?? [];
  if (link === undefined) return undefined;

  // `[label][name]` looks up its destination by that name. `[label][]` and `[label]` look it up by the label.
  const destination = inlineDestination ?? links.findDefinition(name === '' ? label : name);
  return { text: link, label, destination };
}

/** Reads the link that a text starts with: a wiki link, a Markdown link or an HTML anchor. */
function readLink(text: string, links: LinkResolver): RecordReference | undefined {
  const [wikiLink, name = ''] = WIKI_LINK.exec(text) ?? [];
  if (wikiLink !== undefined) return { text: wikiLink, target: name.trim(), title: name };

  const link = parseMarkdownLink(text, links) ?? parseHtmlAnchor(text);
  if (link === undefined) return undefined;

  // `file` is undefined for a URL, which is then the target itself. It is '' if the link leads to no other page,
  // because it has no definition, or only an anchor such as `#status`.
  const { label, destination } = link;
  const file = destination === undefined ? '' : links.resolve(destination);
  const hasTarget = file !== '' && destination !== '';
  return {
    text: link.text,
    target: hasTarget ? (file ?? destination) : undefined,
    exists: file !== undefined && links.exists(file),
    number: readLeadingNumber(label) ?? readLeadingNumber(link.text),
    title: label,
  };
}

/** Reads the file name or URL that a text starts with. */
function readFileName(text: string, links: LinkResolver): RecordReference | undefined {
  const [fileText, name = ''] = FILE.exec(text) ?? [];
  if (fileText === undefined) return undefined;

  // A path that isn't a link often starts at the project's root.
  const target = links.exists(name) ? name : (links.resolve(name) ?? name);
  return { text: fileText, target, exists: links.exists(target) };
}

/** Reads the record number that a text starts with. */
function readNumber(text: string, isExplicit: boolean): NumberReference | undefined {
  const [numberText, , series, digits = ''] = PLAIN_NUMBER.exec(text) ?? [];
  if (numberText === undefined) return undefined;

  // `0012` and `ADR 12` are references anywhere. `12` and `OPS-12` are only where a reference is expected.
  const isReference =
    series === undefined
      ? /^0\d\d/.test(digits) || (isExplicit && AFTER_BARE_NUMBER.test(text.slice(numberText.length)))
      : RECORD_WORD.test(series) || (isExplicit && /^\p{Lu}+[-_]/u.test(numberText));
  if (!isReference) return undefined;
  return { text: numberText, number: { series: toSeries(series ?? ''), value: Number(digits) } };
}

/** Adds the link in parentheses after a number, as in `ADR 12 (0012-queue.md)`, because that is more precise. */
function addFollowingLink(reference: NumberReference, textAfter: string, links: LinkResolver): RecordReference {
  const [opening] = /^:? \((?=\[|\S+\.md\))/.exec(textAfter) ?? [];
  if (opening === undefined) return reference;

  const { text, number } = reference;
  const rest = textAfter.slice(opening.length);
  const inner = readReference(rest, links, false);
  const isSameRecord = inner?.target?.includes(String(number.value)) === true && rest[inner.text.length] === ')';
  return isSameRecord ? { ...inner, number, text: `${text}${opening}${inner.text})` } : reference;
}

/** Reads the reference that a text starts with. It tries a link, then a file name or URL, and then a number. */
function readReference(text: string, links: LinkResolver, isExplicit: boolean): RecordReference | undefined {
  const linkOrFile = readLink(text, links) ?? readFileName(text, links);
  if (linkOrFile !== undefined) return linkOrFile;

  const numbered = readNumber(text, isExplicit);
  return numbered && addFollowingLink(numbered, text.slice(numbered.text.length), links);
}

/**
 * Reads the list of references that a text starts with.
 * @returns the references, and the offset in the text at which the last one ends
 */
export function readReferences(text: string, links: LinkResolver, { isExplicit, allowsTitle }: ReadOptions) {
  const references: RecordReference[] = [];
  let offset = LEADING_WORDS.exec(text)?.[0].length ?? 0;
  let end = 0;
  while (references.length < MAX_REFERENCES) {
    // "ADRs 3, 4 and 7" continues with plain numbers.
    const reference = readReference(text.slice(offset), links, isExplicit || references.length > 0);
    if (reference === undefined) break;
    // In "ADR 64 / #362", the second number is a pull request.
    const isPullRequest = reference.text.startsWith('#') && references[0]?.text.startsWith('#') === false;
    if (isPullRequest) break;

    end = offset + reference.text.length;
    const [, remark = ''] = REMARK.exec(text.slice(end)) ?? [];
    references.push({ ...reference, remark });

    const [separator] = SEPARATOR.exec(text.slice(end)) ?? [];
    if (separator === undefined) break;
    offset = end + separator.length;
  }
  if (references.length > 0 || !allowsTitle) return { references, end };

  // The text has no link, file name or number, so its first clause may be a record's title.
  const [title = ''] = text.split(/\n|\.\s|\.$|;/, 1);
  if (title.trim() === '') return { references, end };
  return { references: [{ text: title, title, isText: true }], end: title.length };
}
