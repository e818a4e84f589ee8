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
/** Matches a Markdown link, with any words before it that say what it is, as in `ADR [12](0012-queue.md)`. */
const LINK =
  /^(?:(?:adr|rfc|decision|record)s?[-_ #]{0,2}(?:\d{1,5}[ :–—-]{1,3})?)?\[((?:[^[\]]|\[[^[\]]{0,99}\]){1,400})\](?:\( ?<?((?:[^()<>"\n]|\([^()\n]{0,99}\)){0,400}?)>?(?: "[^"\n]{0,200}")? ?\)|\[([^[\]\n]{0,200})\])?/i;
const HTML_ANCHOR = /^<a href=["']([^"'<>]{1,400})["'][^<>]{0,200}>([^<>]{0,400})<\/a>/i;
/** Matches a URL, a path such as `adr/0012-queue.md`, or a name without an extension, such as `0012-queue`. */
const FILE =
  /^[`<]?(https?:\/\/[^\s`<>]{0,400}[^\s`<>.,;)]|[\p{L}\p{N}_./-]{1,400}\.(?:mdx?|markdown|adoc|rst)\b|(?:adr-)?\d{3,8}(?:-\p{L}[\p{L}\p{N}]*)(?:-[\p{L}\p{N}]+){0,40})[`>]?/iu;
/** Matches a number such as `ADR-12`, which may be in quotes or backticks. */
const PLAIN_NUMBER = new RegExp(String.raw`^([\x60"']?)${NUMBER}\1`, 'u');
/** Matches what may follow a number that has no word such as "ADR" before it. "3 servers" isn't one. */
const AFTER_BARE_NUMBER = /^(?:[ \t*_]*(?:$|[\n.,;:()&|–—-])| (?:and|und|on|in part|part\w*ly)\b)/;
/** Matches the text between two references, with the title or remark that may follow the first. */
const SEPARATOR =
  /^[*_]*(?: \([^()]{1,200}\)| "[^"\n]{1,200}"|(?::| [–—-]) [^\n,;.[]{1,120}?(?=\n[ \t]*[-*+] ))?(?:,? ?\n?(?:and|und|et|&)\s|[,;]\s| ?[/+] |[ \t]*\n[ \t]*[-*+] )[ \t*_]*/;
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

/** Reads the link that a text starts with: a wiki link, a Markdown link or an HTML anchor. */
function readLink(text: string, links: LinkResolver): RecordReference | undefined {
  const [wikiLink, name = ''] = WIKI_LINK.exec(text) ?? [];
  if (wikiLink !== undefined) return { text: wikiLink, target: name.trim(), title: name };

  const [anchor, href, anchorText] = HTML_ANCHOR.exec(text) ?? [];
  // At most one of the two patterns matches, so an anchor's parts serve as the defaults.
  const [link = anchor, label = anchorText ?? '', inline = href, definition] = LINK.exec(text) ?? [];
  if (link === undefined) return undefined;

  // `[label][name]` looks up its destination by that name. `[label][]` and `[label]` look it up by the label.
  const definitionName = definition === undefined || definition === '' ? label : definition;
  const destination = inline ?? links.findDefinition(definitionName);
  const file = destination === undefined ? '' : links.resolve(destination);
  const target = file === '' || destination === '' ? undefined : (file ?? destination);
  const number = readLeadingNumber(label) ?? readLeadingNumber(link);
  return { text: link, target, exists: file !== undefined && links.exists(file), number, title: label };
}

/** Reads the reference that a text starts with. It tries a link, then a file name or URL, and then a number. */
function readReference(text: string, links: LinkResolver, isExplicit: boolean): RecordReference | undefined {
  const link = readLink(text, links);
  if (link !== undefined) return link;

  const [fileText, name = ''] = FILE.exec(text) ?? [];
  if (fileText !== undefined) {
    // A path that isn't a link often starts at the project's root.
    const target = links.exists(name) ? name : (links.resolve(name) ?? name);
    return { text: fileText, target, exists: links.exists(target) };
  }

  const [numberText, , series, digits = ''] = PLAIN_NUMBER.exec(text) ?? [];
  if (numberText === undefined) return undefined;

  // `0012` and `ADR 12` are references anywhere. `12` and `OPS-12` are only where a reference is expected.
  const isReference =
    series === undefined
      ? /^0\d\d/.test(digits) || (isExplicit && AFTER_BARE_NUMBER.test(text.slice(numberText.length)))
      : RECORD_WORD.test(series) || (isExplicit && /^\p{Lu}+[-_]/u.test(numberText));
  if (!isReference) return undefined;

  // The link in `ADR 12 (0012-queue.md)` is more precise than the number.
  const [opening = ''] = /^:? \((?=\[|\S+\.md\))/.exec(text.slice(numberText.length)) ?? [];
  const rest = text.slice(numberText.length + opening.length);
  const inner = opening === '' ? undefined : readReference(rest, links, false);
  const number = { series: toSeries(series ?? ''), value: Number(digits) };
  const isSameRecord = inner?.target?.includes(String(number.value)) === true && rest[inner.text.length] === ')';
  if (!isSameRecord) return { text: numberText, number };
  return { ...inner, number, text: `${numberText}${opening}${inner.text})` };
}

/**
 * Reads the list of references that a text starts with.
 * @returns the references, and the offset in the text at which the last one ends
 */
export function readReferences(text: string, links: LinkResolver, { isExplicit, allowsTitle }: ReadOptions) {
  const references: RecordReference[] = [];
  let offset = LEADING_WORDS.exec(text)?.[0].length ?? 0;
  let length = 0;
  while (references.length < MAX_REFERENCES) {
    // "ADRs 3, 4 and 7" continues with plain numbers.
    const reference = readReference(text.slice(offset), links, isExplicit || references.length > 0);
    if (reference === undefined) break;
    // In "ADR 64 / #362", the second number is a pull request.
    const isPullRequest = reference.text.startsWith('#') && references[0]?.text.startsWith('#') === false;
    if (isPullRequest) break;

    length = offset + reference.text.length;
    const [, remark = ''] = REMARK.exec(text.slice(length)) ?? [];
    references.push({ ...reference, remark });

    const [separator] = SEPARATOR.exec(text.slice(length)) ?? [];
    if (separator === undefined) break;
    offset = length + separator.length;
  }
  if (references.length > 0 || !allowsTitle) return { references, length };

  // The text has no link, file name or number, so its first clause may be a record's title.
  const [title = ''] = text.split(/\n|\.\s|\.$|;/, 1);
  if (title.trim() === '') return { references, length };
  return { references: [{ text: title, title, isText: true }], length: title.length };
}
