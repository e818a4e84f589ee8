/**
 * Completes a new decision record that its author wrote in full, for `template.ts`. It gets its number, and lines such
 * as "Supersedes ADR 7", and everything else stays as it is. Start at `completeDocument`.
 */

import { capitalize } from '../../../model/fields/labels';
import { classifyFieldName } from '../formats/field-names';
import { SUPERSEDES_LINE } from '../replacement-claims';
import type { Mention } from './edit-status';
import { decodeValue, escapeInline, type Outline, outlineRecord, replaceSpans, setField } from './outline';
import { findSection } from './section-roles';
import { locateStatuses, splitRemarks } from './status-style';
import { getStatusLabel } from './status-wording';
import type { Neighbor, RecordStyle } from './style';
import { fillValue, formatExtraFields, formatTitlePrefix, listExtraFields, type RecordHeader } from './template-header';

/** Matches a number or a placeholder for one, such as `12`, `NNNN`, `{XXX}` or `TBD`. */
const NUMBER = String.raw`[{<[]?(?:\d{1,6}|N{1,5}|X{1,5}|n{3,5}|x{3,5}|\?{1,5}|NUMBER|TBD)[}>\]]?`;
const SEPARATOR = String.raw`(?:(?: ?[.:)]| [-–—|·]) +| ?[：．、｜】] *)`;
/** As in `404: Show a search box` or `2027 - The roadmap`. */
const LARGE_NUMBER = /^[1-9]\d{2,}[: ]/;
const OPENING_SECTION = /^(?:problem|context|summary|status|background|motivation)(?: and problem)?(?: statement)?$/i;

/** Removes the number that an author guessed or left open, but not the one in `3 replicas` or `UTF-8: why`. */
export function removeNumber(title: string, neighbors: readonly Neighbor[]): string {
  if (LARGE_NUMBER.test(title) && !neighbors.some((neighbor) => LARGE_NUMBER.test(neighbor.title?.name ?? '')))
    return title;

  const labels = neighbors
    .map((neighbor) => /^\p{L}[\p{L}-]*(?=[- ]0|-\d+:)/u.exec(neighbor.title?.name ?? '')?.[0])
    .filter((found) => found !== undefined);
  const label = String.raw`[[【]?(?:${['ADR', 'Decision', ...labels].join('|')})`;
  const prefix = String.raw`^(?:${label}[-_ #]{0,2}${NUMBER}(?:${SEPARATOR}| +)|(?:ADR|(?:RFC[- ])?${NUMBER})${SEPARATOR}|0\d+ +)`;
  return title.replace(new RegExp(prefix), '');
}

/** Returns the title that a text gives itself. */
export function readOwnTitle({ title, fields, sections }: Outline): string | undefined {
  const isAboveSections =
    sections.length > 0 && sections.every(({ heading }) => heading.level > (title?.heading.level ?? 0));
  const isFirstSection = sections.some(({ heading }) => heading.level === 1) && OPENING_SECTION.test(title?.name ?? '');
  if (title !== undefined && !isFirstSection) {
    const headsRecord = isAboveSections && findSection(sections, 'decision') !== undefined;
    if (title.heading.level === 1 || headsRecord) return title.name;
  }

  const field = fields.find(({ name, form }) => form === 'front matter' && classifyFieldName(name) === 'title');
  return field && decodeValue(field);
}

/** Puts the record's number into its title and its ID fields. A text without a title gets a heading. */
function setNumber(outline: Outline, header: RecordHeader, style: RecordStyle): string {
  const { text, title, fields, frontMatter } = outline;
  const prefix = formatTitlePrefix((other) => other.title?.name, header.digits, style);

  const edits: ReturnType<typeof setField>[] = [];
  for (const field of fields) {
    const value = decodeValue(field);
    const isNumber =
      /^(?:adr|(?:adr.)?(?:id|number))$/i.test(field.name) && new RegExp(`^(?:[A-Za-z-]*-)?${NUMBER}$`).test(value);
    if (!isNumber && classifyFieldName(field.name) !== 'title') continue;
    const numbered = fillValue(
      field.name,
      { ...header, title: removeNumber(value, style.neighbors) },
      { ...style, model: outline },
    );
    if (numbered !== undefined && numbered !== value) edits.push(setField(field, numbered));
  }

  const statedTitle = readOwnTitle(outline);
  if (statedTitle === undefined) {
    const heading = `# ${prefix}${escapeInline(header.title)}`;
    const start = frontMatter === undefined ? 0 : text.indexOf('\n---') + '\n---'.length;
    edits.push({ start, end: start, text: start === 0 ? `${heading}\n\n` : `\n\n${heading}` });
  } else if (statedTitle === title?.name) {
    const start = title.heading.textStart;
    edits.push({
      start,
      end: start + statedTitle.length - removeNumber(statedTitle, style.neighbors).length,
      text: prefix,
    });
  }
  return replaceSpans(text, edits);
}

/** Adds what the document replaces and applies to, after its status. */
function addLinks(outline: Outline, header: RecordHeader): string {
  const { text, fields } = outline;
  const claims = text.split('\n').filter((line) => SUPERSEDES_LINE.test(line));
  const isStated = ({ markdown, plain }: Mention): boolean =>
    claims.some((claim) => claim.includes(markdown.replace(/^.*\]\(/, '(')) || claim.split(/[^\w-]+/).includes(plain));
  const status = locateStatuses(outline).at(-1);
  if (status === undefined) return text;

  const unstated = { ...header, replaces: header.replaces.filter((mention) => !isStated(mention)) };
  // YAML allows a key only once, so if the front matter has one of them already, the lines go into the text.
  const hasKey = status.form === 'front matter' && fields.some(({ name }) => /^(?:supersedes|applies_to)$/.test(name));
  const field = hasKey ? { ...status, form: 'section' as const } : status;
  const start = hasKey ? (outline.title?.heading.end ?? text.indexOf('\n---') + 1) : status.line.end;
  const isParagraph = field.form === 'section' || field.form === 'column';
  const end = isParagraph ? start + text.slice(start).search(/\n[\n#]|$/) : start;
  return [text.slice(0, end), ...formatExtraFields(field, unstated, outline)].join('\n') + text.slice(end);
}

/** Adds a text that was given separately from the document, such as its context, to the section for it. */
function addText(text: string, name: string, addition: string): string {
  const { sections } = outlineRecord(text);
  const section = findSection(sections, name);
  if (section === undefined)
    return `${text}\n\n${'#'.repeat(sections[0]?.heading.level ?? 2)} ${capitalize(name)}\n\n${addition}`;
  const before = text.slice(0, sections[sections.indexOf(section) + 1]?.heading.start).trimEnd();
  return before.includes(addition, section.heading.end) ? text : `${before}\n\n${addition}${text.slice(before.length)}`;
}

/** Gives a text without a status one that ctx can change later. */
export function ensureStatus(outline: Outline, status: string, neighbors: readonly Outline[]): Outline {
  const { text, frontMatter, title, sections } = outline;
  if (locateStatuses(outline).length > 0) return outline;
  const insert = (offset: number, addition: string): Outline =>
    outlineRecord(text.slice(0, offset) + addition + text.slice(offset));
  const section = sections.find(({ name }) => classifyFieldName(name) === 'status');
  if (section !== undefined) return insert(section.heading.end, `\n\n${status}`);
  const lastSetting = frontMatter?.at(-1);
  if (lastSetting !== undefined) return insert(lastSetting.end, `\nstatus: ${status}`);
  const offset = title?.heading.end ?? 0;
  return insert(offset, `\n\n${getStatusLabel(neighbors)}: ${status}${text.startsWith('\n\n', offset) ? '' : '\n\n'}`);
}

/** @param fields what was given separately from the document. A status among them replaces the document's. */
export function completeDocument(
  document: string,
  header: RecordHeader,
  { status, ...texts }: Readonly<Record<string, string>>,
  style: RecordStyle,
): string {
  let outline = outlineRecord(setNumber(outlineRecord(document), header, style));
  if (status !== undefined || listExtraFields(header, 'plain').length > 0)
    outline = ensureStatus(outline, header.status, style.neighbors);
  const outdated = locateStatuses(outline).filter(
    (field) => status !== undefined && !decodeValue(field).toLowerCase().startsWith(status.toLowerCase()),
  );
  const stated = replaceSpans(
    outline.text,
    outdated.map((field) => {
      const words = field.form === 'front matter' ? header.frontMatterStatus : header.status;
      return setField(field, words + splitRemarks(decodeValue(field))[1]);
    }),
  );
  return Object.entries(texts).reduce(
    (text, [name, addition]) => addText(text, name, addition),
    addLinks(outlineRecord(stated), header),
  );
}

/** Whether a text brings its own front matter or title, so that it is a whole record and not only a body. */
export function hasOwnHead(outline: Outline, isTitleFromText: boolean): boolean {
  if (outline.fields.some(({ form }) => form === 'front matter')) return true;
  // Every file starts with a title, so that alone doesn't make it a document.
  const isMoreThanTitle = outline.sections.length > 0 || (!isTitleFromText && outline.title?.heading.start === 0);
  return isMoreThanTitle && readOwnTitle(outline) !== undefined;
}

export const isWholeDocument = (source: { readonly text: string; readonly hasTitle: boolean } | undefined): boolean =>
  source !== undefined && hasOwnHead(outlineRecord(source.text), source.hasTitle);
