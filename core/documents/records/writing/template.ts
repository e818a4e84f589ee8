/** Writes a new record in the shape of its folder's template and latest records. */

import { toLf } from '../../../model/context-files/fields';
import { detectLineEnding } from '../../../model/context-files/insert';
import { capitalize } from '../../../model/fields/labels';
import { classifyStatusText } from '../../../model/fields/status';
import { classifyFieldName, isKindOfConsequence, normalizeFieldName } from '../formats/field-names';
import { formatHistory, formatStatusLine, isHistoryName } from './dated-lines';
import { escapeInline, holdsFields, type Outline, outlineRecord, replaceSpans, type Section } from './outline';
import { findMainSections, findSection } from './section-roles';
import { findSharedLicense } from './shared-values';
import { isStatusName, locateStatuses, wordStatus } from './status-style';
import { findModel, getNameKey, isUsual, type Neighbor, RECENT_NEIGHBORS, type RecordStyle } from './style';
import {
  fillValue,
  formatHeading,
  type HeadingForm,
  listExtraFields,
  type RecordHeader,
  renderLines,
} from './template-header';
import { completeDocument, ensureStatus, readOwnTitle } from './whole-document';

export interface NewRecord extends Omit<RecordHeader, 'status'> {
  /** The status, if one was given, and texts by the name of their section, such as `context`. */
  readonly fields: Readonly<Record<string, string>>;
  /** May have sections of its own. */
  readonly body: string;
  /** Whether the body is the whole record, to be kept as it is. */
  readonly isDocument?: boolean;
}

/** Michael Nygard's sections, which adr-tools writes too. */
const DEFAULT_TEMPLATE =
  '# NUMBER. TITLE\n\nDate: DATE\n\n## Status\n\nSTATUS\n\n## Context\n\n## Decision\n\n## Consequences\n';

const COMMON_SECTION =
  /^(?:status:|(?:considered options|decision drivers|alternatives(?: considered)?|metadata|summary|context and problem statement)$)/i;
/** Matches the sections that only make sense with something in them, such as "References". */
const APPENDIX = /^(?:related\b|(?:link|lien|reference|note|see also|more information|further reading|open question)$)/;
/** The key for the text above the first section, for teams that state the decision without a heading. */
const OPENING = '';
const LEGAL_SECTION = /^(?:notice|licen[cs]e|copyright(?: waiver)?)$/i;

function listTopSections({ sections }: Outline): readonly Section[] {
  const topSections: Section[] = [];
  for (const section of sections) {
    const topLevel = topSections.at(-1)?.heading.level ?? Infinity;
    if (section.heading.level <= topLevel) topSections.push(section);
  }
  return topSections;
}

/** Lists a section, and those that it is part of. */
function listPath(section: Section, { sections }: Outline): readonly Section[] {
  const path = [section];
  for (const above of sections.slice(0, sections.indexOf(section)).toReversed())
    if (path.every(({ heading }) => above.heading.level < heading.level)) path.push(above);
  return path;
}

/** Whether a new record has the section even without a text for it. */
function isExpected({ name, heading }: Section, { model: { text }, isTemplate, neighbors }: RecordStyle): boolean {
  const key = getNameKey(name);
  const isHabit = isUsual(neighbors, ({ sections }) =>
    sections.some((other) => getNameKey(other.name) === key && other.heading.level <= Math.max(2, heading.level)),
  );
  if (APPENDIX.test(key) || isHistoryName(name)) return false;
  if (!isTemplate) return isHabit ?? isStandard(name);

  // A template may call a section optional in its heading, or in a comment above it.
  const commentAbove =
    /^<!--.*-->\n+$/.exec(text.slice(text.lastIndexOf('\n', heading.start - 3) + 1, heading.start))?.[0] ?? '';
  return isHabit ?? !/optional/i.test(commentAbove + text.slice(heading.start, heading.end));
}

const isStandard = (name: string): boolean =>
  COMMON_SECTION.test(name) || (classifyFieldName(name) !== undefined && name.split(' ').length <= 3);

/** Leaves out a template's placeholders, and the sections that are about the neighbor's own subject. */
function listReusableSections({ model, isTemplate, neighbors }: RecordStyle): readonly Section[] {
  const names = neighbors.map(({ sections }) => new Set(sections.map(({ name }) => normalizeFieldName(name))));
  const isInLatest = ({ name }: Section): boolean =>
    names.length > 1 && names.slice(0, 2).every((set) => set.has(normalizeFieldName(name)));
  const isCommon = ({ name }: Section): boolean =>
    names.filter((set) => set.has(normalizeFieldName(name))).length > Math.max(1, names.length / 3);
  const isReusable = (section: Section): boolean => {
    if (isTemplate) return !/^[[{<]|^\W*(?:option|alternative) \w\b/i.test(section.name);
    if (isStandard(section.name) || isInLatest(section) || isCommon(section)) return true;
    return !section.name.includes(' ') && ['context', 'decision'].some((role) => findSection([section], role));
  };

  // A template that opens with an introduction has the record's title as its second heading.
  const isSecondTitle = ({ name }: Section): boolean =>
    model.title !== undefined &&
    classifyFieldName(name) === 'title' &&
    !names.some((set) => set.has(normalizeFieldName(name)));

  // A lone heading above all others is a subtitle.
  const top = listTopSections(model);
  const reusable = new Set(model.sections.filter((section) => isReusable(section) && !isSecondTitle(section)));
  return [...reusable].filter((section) =>
    listPath(section, model).every((part) => reusable.has(part) || (top.length === 1 && part === top[0])),
  );
}

/** Takes the status out of the user's text, so that the record states only one. */
export function takeStatus(body: string): { readonly body: string; readonly status: string | undefined } {
  const title = '# Title\n\n';
  const field = locateStatuses(outlineRecord(title + body)).find(
    ({ value }) => classifyStatusText(value) !== undefined,
  );
  const edits = field?.form === 'line' || field?.form === 'section' ? [{ ...field.line, text: '' }] : [];
  return { body: replaceSpans(title + body, edits).slice(title.length), status: field?.value };
}

/** Words the title as the decision's sentence. */
function toSentence(title: string, { model, neighbors }: RecordStyle): string {
  const namesOption = ({ text }: Outline): boolean => /^Chosen option:/m.test(text);
  const text = escapeInline(title.trim());
  if (isUsual(neighbors, namesOption) ?? namesOption(model)) return `Chosen option: "${text}".`;
  return text.replace(/^[#>~*+-]/, String.raw`\$&`).replace(/[\p{L}\d`)]$/u, '$&.');
}

/**
 * Sorts the user's text into sections.
 * @returns the paragraphs by section, or by name if the model has none for them
 */
function sortTexts(
  { title, fields, body }: NewRecord,
  sections: readonly Section[],
  style: RecordStyle,
): Map<Section | string, string[]> {
  const parts = new Map<Section | string, string[]>();
  const add = (place: Section | string, text = ''): void => {
    if (text.trim() !== '') parts.set(place, [...(parts.get(place) ?? []), text.replace(/^\n+/, '').trimEnd()]);
  };

  const main = findMainSections(sections);
  const decisionPlace = main.decision ?? (main.context === undefined ? OPENING : 'Decision');
  const outline = outlineRecord(`# Title\n\n${body}`);
  const ownSections = listTopSections(outline).filter(({ heading }) => heading.level <= 2);
  const lead = outline.text.slice(outline.title?.heading.end, ownSections[0]?.heading.start);
  const { status: _, context, decision, rationale, consequence, ...otherFields } = fields;
  const hasText = body !== '' || Object.keys(fields).some((name) => name !== 'status');
  const needsSentence = hasText && findSection(ownSections, 'decision') === undefined;

  add(decisionPlace, decision ?? (needsSentence ? toSentence(title, style) : ''));
  // The title says what was decided, so text without a section says why.
  for (const reason of [context, lead]) add(main.context ?? decisionPlace, reason);
  for (const [index, { name, heading }] of ownSections.entries())
    add(findSection(sections, name) ?? name, outline.text.slice(heading.end, ownSections[index + 1]?.heading.start));
  add(findSection(sections, 'rationale') ?? decisionPlace, rationale);
  for (const [name, text] of Object.entries({ consequences: consequence, ...otherFields }))
    add(findSection(sections, name) ?? capitalize(name), text);
  return parts;
}

/**
 * Writes a section that ctx can fill by itself: a history, a license, metadata, the status or a single value.
 * @returns undefined for a section that holds the user's text instead
 */
function renderFacts(section: Section, record: NewRecord & RecordHeader, style: RecordStyle): string | undefined {
  const { name, lines } = section;
  if (isHistoryName(name)) {
    const isOwn =
      record.isDocument === true ||
      outlineRecord(`# Title\n\n${record.body}`).sections.some((own) => isHistoryName(own.name));
    return isOwn ? undefined : formatHistory(record.day, style, (column) => fillValue(column, record, style));
  }

  if (LEGAL_SECTION.test(name)) {
    const isShared = (line: string): boolean =>
      style.isTemplate || style.neighbors.filter(({ text }) => text.includes(line)).length > 1;
    return lines
      .map(({ text }) => text)
      .filter(isShared)
      .join('\n')
      .trim();
  }

  const hasStatusField = style.model.fields.some((field) => isStatusName(field.name) && lines.includes(field.line));
  if (holdsFields(section) && (hasStatusField || !isStatusName(name))) return renderLines(lines, record, style);
  if (!isStatusName(name.replace(/:.*/, '')))
    return fillValue(name, { ...record, title: escapeInline(record.title) }, style);

  const paragraphs: string[] = [];
  const isStatusInHeading = /: ./.test(name);
  if (!isStatusInHeading) paragraphs.push(formatStatusLine(record.status, record.day, 'section', style));
  for (const [label, values] of listExtraFields(record, 'markdown')) {
    if (label === 'Supersedes') paragraphs.push(...values.map((value) => `${label} ${value}`));
    else paragraphs.push(`${label}: ${values.join(', ')}`);
  }
  return paragraphs.join('\n\n');
}

/** For a user who has yet to write, a template's guidance becomes a comment, which is never published. */
function renderGuidance({ name }: Section, { template }: RecordStyle): string {
  const { lines = [] } = findSection(template?.sections ?? [], name) ?? {};
  const guidance = lines
    .map((line) => line.text.trimEnd())
    .join('\n')
    .replaceAll(/--+>?/g, '')
    .trim();
  return guidance && `<!-- ${guidance} -->`;
}

/**
 * Writes the model's sections that the record needs, in the model's order. A text that the model has no section for
 * is "unplaced". It gets a new section, at the end unless it is the decision or its consequences.
 */
function renderSections(record: NewRecord & RecordHeader, style: RecordStyle): string[] {
  const { model, isTemplate, template } = style;
  const sections = listReusableSections(style);
  const top = listTopSections({ ...model, sections });
  const facts = new Map(sections.map((section) => [section, renderFacts(section, record, style)]));
  const parts = sortTexts(
    record.isDocument ? { ...record, body: '', fields: {} } : record,
    sections.filter((section) => facts.get(section) === undefined),
    style,
  );

  const showsGuidance = template !== undefined && parts.size === 0;
  const isNeeded = (section: Section): boolean => {
    const isMain = top.includes(section) || section.heading.level <= 2;
    if (facts.get(section)) return isMain || isExpected(section, style);
    if (record.isDocument) return false;
    if (parts.has(section)) return true;
    return isMain && ((showsGuidance && isTemplate) || isExpected(section, style));
  };
  const needed = new Set(sections.filter(isNeeded).flatMap((section) => listPath(section, model)));

  const form: HeadingForm = sections[0]?.heading ?? { level: 2, isSetext: false };
  const unplaced = new Set([...parts.keys()].filter((place) => typeof place === 'string'));
  const renderNew = (name: string, heading = form): string[] =>
    unplaced.delete(name) ? [formatHeading(name, heading), ...(parts.get(name) ?? [])] : [];
  const renderRest = (): string[] =>
    [...unplaced].filter((name) => name !== OPENING).flatMap((name) => renderNew(name));

  // MADR has only positive and negative consequences, below the decision.
  const { decision } = findMainSections(sections);
  const consequences = [...model.sections, ...(template?.sections ?? [])].find(
    ({ name, heading }) => isKindOfConsequence(name) && heading.level > (decision?.heading.level ?? 0),
  );
  const closing = top.findLast((section) => needed.has(section));
  const isClosing = (section: Section): boolean =>
    section === closing && (LEGAL_SECTION.test(section.name) || isHistoryName(section.name));
  // If the model has no section for the decision, it still precedes its consequences.
  const outcome = findSection(
    top.filter((section) => needed.has(section)),
    'consequences',
  );

  let number = 0;
  const blocks: string[] = [];
  for (const section of sections) {
    if (!needed.has(section)) continue;
    const name = section.name
      .replace(/^(status: +)\S.*/i, (_, label: string) => label + record.status)
      .replace(/ [*_]?[([]optional[)\]][*_]?$/i, '')
      // A section that is left out leaves no gap in the numbers.
      .replace(/^[1-9]\d?(?=[.) ])/, (own) => {
        if (top.includes(section)) number++;
        return number === 0 ? own : String(number);
      });
    const texts = parts.get(section) ?? [facts.get(section) ?? (showsGuidance ? renderGuidance(section, style) : '')];

    if (section === outcome) blocks.push(...renderNew('Decision'));
    if (isClosing(section) && needed.size > 1) blocks.push(...renderRest());
    blocks.push(formatHeading(name, section.heading), ...texts);
    if (section === decision && consequences) blocks.push(...renderNew('Consequences', consequences.heading));
  }
  return [...(parts.get(OPENING) ?? []), ...blocks, ...renderRest()];
}

function fillModel(record: NewRecord & RecordHeader, style: RecordStyle): string {
  const { frontMatter, header, title, fields, sections } = style.model;
  const hasTitle =
    title !== undefined || [...fields, ...sections].some(({ name }) => classifyFieldName(name) === 'title');
  const keys = renderLines(frontMatter?.filter(({ text }) => /^\w/.test(text)) ?? [], record, style);
  const blocks = [
    keys && `---\n${keys}\n---`,
    findSharedLicense(style),
    // A file name can't hold every title, so the record gets a heading even if the model has none.
    hasTitle ? '' : `# ${escapeInline(record.title)}`,
    renderLines(header, record, style),
    ...renderSections(record, style),
  ];
  return blocks.filter(Boolean).join('\n\n');
}

/** Writes a record whose author wrote all of its text. If that has only sections, it gets the team's usual head. */
function renderDocument(record: NewRecord & RecordHeader, style: RecordStyle): string {
  const { body, fields } = record;
  const outline = outlineRecord(body);
  const startsWithFields = !body.startsWith('#') && outline.fields.length > 0;
  if (readOwnTitle(outline) !== undefined || startsWithFields || locateStatuses(outline).length > 0)
    return completeDocument(body, record, fields, style);

  const head = fillModel({ ...record, replaces: [], about: [] }, style);
  // An opening paragraph stays above all sections, where it can't be taken for the status.
  const headEnd = outlineRecord(head).sections[0]?.heading.start ?? head.length;
  const openingEnd = (outline.title ?? outline.sections[0])?.heading.start ?? 0;
  const parts = [head.slice(0, headEnd), body.slice(0, openingEnd), head.slice(headEnd), body.slice(openingEnd)];
  return completeDocument(
    parts
      .map((part) => part.trimEnd())
      .filter(Boolean)
      .join('\n\n'),
    record,
    fields,
    style,
  );
}

const outlineWithLf = (text: string): Outline => outlineRecord(toLf(text).replace(/^\uFEFF/, ''));

/** @param records the folder's records, newest first */
export function renderRecord(input: NewRecord, template: string | undefined, records: readonly Neighbor[]): string {
  const neighbors = records.slice(0, RECENT_NEIGHBORS);
  const templateOutline = template === undefined ? undefined : outlineWithLf(template);
  const found = findModel(neighbors, templateOutline);
  const model = outlineWithLf(found?.text ?? DEFAULT_TEMPLATE);

  const status = input.fields['status']?.replaceAll(/\s+/g, ' ') ?? 'Accepted';
  const kind = (['accepted', 'proposed', 'rejected', 'deprecated'] as const).find(
    (word) => word === status.toLowerCase(),
  );
  const needsStatus =
    input.fields['status'] !== undefined ||
    input.replaces.length + input.about.length > 0 ||
    isUsual(neighbors, (neighbor) => locateStatuses(neighbor).length > 0) !== false;
  const style = {
    model: needsStatus ? ensureStatus(model, 'x') : model,
    isTemplate: template !== undefined && found === templateOutline,
    template: templateOutline,
    neighbors,
  };

  const record = { ...input, status: kind === undefined ? status : wordStatus(kind, records) };
  const text = input.isDocument ? renderDocument(record, style) : fillModel(record, style);
  return `${text}\n`.replaceAll('\n', detectLineEnding(neighbors[0]?.text ?? template ?? ''));
}
