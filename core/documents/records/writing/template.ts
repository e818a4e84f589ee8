/**
 * Writes a new decision record so that it looks like the others in its folder. Start at `renderRecord`.
 *
 * The "neighbors" are the folder's latest records. The "model" is the document whose layout is copied: the folder's
 * template, or the most typical neighbor. The new record gets the model's header and sections, with the user's text.
 */

import { toLf } from '../../../model/context-files/fields';
import { detectLineEnding } from '../../../model/context-files/insert';
import { capitalize } from '../../../model/fields/labels';
import { classifyStatusText } from '../../../model/fields/status';
import type { StatusKind } from '../../../model/fields/status-kinds';
import { classifyFieldName, isKindOfConsequence, normalizeFieldName } from '../formats/field-names';
import { formatHistory, formatStatusLine, isHistoryName } from './dated-lines';
import { ENGLISH, findHeadingLanguage } from './languages';
import {
  escapeInline,
  type Field,
  holdsFields,
  type Outline,
  outlineRecord,
  replaceSpans,
  type Section,
} from './outline';
import { findMainSections, findSection, findTextField, translateHeading } from './section-roles';
import { findSharedLicense } from './shared-markup';
import { isStatusName, locateStatuses, readStatusLabel } from './status-style';
import { describeEnglishStatus, getStatusLanguage, hasStatusWords, wordStatus } from './status-wording';
import { findModel, getNameKey, isUsual, type Neighbor, RECENT_NEIGHBORS, type RecordStyle } from './style';
import {
  fillValue,
  formatHeading,
  getSupersedesLabel,
  type HeadingForm,
  listExtraFields,
  type RecordHeader,
  renderLines,
} from './template-header';
import { completeDocument, ensureStatus, readOwnTitle } from './whole-document';

export interface NewRecord extends Omit<RecordHeader, 'status' | 'frontMatterStatus'> {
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

/** Matches usual headings, such as "Considered Options". */
const COMMON_SECTION =
  /^(?:considered options|decision drivers|alternatives(?: considered)?|metadata|summary|context and problem statement)$/i;
/** Matches the sections that only make sense with something in them, such as "References". */
const APPENDIX = /^(?:related\b|(?:link|lien|reference|note|see also|more information|further reading|open question)$)/;
/** The key for the text above the first section, for teams that state the decision without a heading. */
const OPENING = '';
const LEGAL_SECTION = /^(?:notice|licen[cs]e|copyright(?: waiver)?)$/i;
/** Matches a template's heading that is meant to be replaced, such as "[option 1]" or "Option A". */
const PLACEHOLDER_HEADING = /^[[{<]|^\W*(?:option|alternative) \w\b/i;

/** Lists the sections that aren't part of another. */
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
  // This is undefined if there are too few neighbors to tell.
  const isHabit = isUsual(neighbors, ({ sections }) =>
    sections.some((other) => getNameKey(other.name) === key && other.heading.level <= Math.max(2, heading.level)),
  );
  if (APPENDIX.test(key) || isHistoryName(name)) return false;
  if (isHabit !== undefined) return isHabit;
  if (!isTemplate) return isStandard(name);

  // A template may call a section optional in its heading, or in a comment above it.
  const lineAboveStart = text.lastIndexOf('\n', heading.start - 3) + 1;
  const [commentAbove = ''] = /^<!--.*-->\n+$/.exec(text.slice(lineAboveStart, heading.start)) ?? [];
  return !/optional/i.test(commentAbove + text.slice(heading.start, heading.end));
}

const isStandard = (name: string): boolean =>
  COMMON_SECTION.test(name) ||
  readStatusLabel(name) !== undefined ||
  (classifyFieldName(name) !== undefined && name.split(' ').length <= 3);

/** Each section of the model is compared with all others, and no team's layout has more than this many. */
const MAX_LAYOUT_SECTIONS = 100;

/** Reduces a very long document to the sections that show its layout: the standard ones, and then the highest. */
function limitSections<Document extends Outline>(document: Document): Document {
  if (document.sections.length <= MAX_LAYOUT_SECTIONS) return document;

  // Only one section of each standard name is kept, so that repeats of one can't crowd out the others.
  const byLevel = document.sections.toSorted((a, b) => a.heading.level - b.heading.level);
  const standardByKey = new Map<string, Section>();
  for (const section of byLevel.filter(({ name }) => isStandard(name))) {
    const key = getNameKey(section.name);
    if (!standardByKey.has(key)) standardByKey.set(key, section);
  }
  const ranked = [...standardByKey.values(), ...byLevel.filter(({ name }) => !isStandard(name))];
  const kept = new Set(ranked.slice(0, MAX_LAYOUT_SECTIONS));

  const omitted = document.sections.filter((section) => !kept.has(section));
  const omittedLines = new Set(omitted.flatMap(({ lines }) => lines));
  return {
    ...document,
    sections: document.sections.filter((section) => kept.has(section)),
    fields: document.fields.filter(({ line }) => !omittedLines.has(line)),
  };
}

/**
 * Lists the model's sections that make sense in another record. That leaves out a template's placeholders, and a
 * neighbor's sections about its own subject, such as "Migrating to Kafka".
 */
function listReusableSections({ model, isTemplate, neighbors }: RecordStyle): readonly Section[] {
  const namesByNeighbor = neighbors.map(
    ({ sections }) => new Set(sections.map(({ name }) => normalizeFieldName(name))),
  );
  const isInLatest = ({ name }: Section): boolean =>
    neighbors.length > 1 && namesByNeighbor.slice(0, 2).every((names) => names.has(normalizeFieldName(name)));
  const countUses = ({ name }: Section): number =>
    namesByNeighbor.filter((names) => names.has(normalizeFieldName(name))).length;
  const isCommon = (section: Section): boolean => countUses(section) > Math.max(1, neighbors.length / 3);
  const isReusable = (section: Section): boolean => {
    if (isTemplate) return !PLACEHOLDER_HEADING.test(section.name);
    if (isStandard(section.name) || isInLatest(section) || isCommon(section)) return true;
    return !section.name.includes(' ') && ['context', 'decision'].some((role) => findSection([section], role));
  };

  // A template that opens with an introduction has the record's title as its second heading.
  const isSecondTitle = (section: Section): boolean =>
    model.title !== undefined && classifyFieldName(section.name) === 'title' && countUses(section) === 0;
  const reusable = new Set(model.sections.filter((section) => isReusable(section) && !isSecondTitle(section)));

  // A subsection is dropped with its parent, unless the parent is only a subtitle: a lone heading above all others.
  const topSections = listTopSections(model);
  const subtitle = topSections.length === 1 ? topSections[0] : undefined;
  return [...reusable].filter((section) =>
    listPath(section, model).every((part) => reusable.has(part) || part === subtitle),
  );
}

/** Takes the status out of the user's text, so that the record states only one. */
export function takeStatus(body: string): { readonly body: string; readonly status: string | undefined } {
  const title = '# Title\n\n';
  const field = locateStatuses(outlineRecord(title + body)).find(
    ({ value }) => classifyStatusText(value) !== undefined,
  );
  const edits =
    field?.form === 'line' || field?.form === 'section' ? [{ ...(field.part?.cut ?? field.line), text: '' }] : [];
  return { body: replaceSpans(title + body, edits).slice(title.length), status: field?.value };
}

/** Turns the title into a sentence for the decision section: `Use Redis.`, or `Chosen option: "Use Redis".` */
function toSentence(title: string, { model, neighbors }: RecordStyle): string {
  const namesOption = ({ text }: Outline): boolean => /^Chosen option:/m.test(text);
  const text = escapeInline(title.trim());
  if (isUsual(neighbors, namesOption) ?? namesOption(model)) return `Chosen option: "${text}".`;

  // Escape a first character that could start a heading, quote or list, and end with a period.
  return text.replace(/^[#>~*+-]/, String.raw`\$&`).replace(/[\p{L}\d`)]$/u, '$&.');
}

/** Where a text goes: a section or a field of the model, or else the name of a new section. */
type Place = Section | Field | string;

/** Sorts the user's text into paragraphs by place. */
function sortTexts(
  { title, fields, body }: NewRecord,
  sections: readonly Section[],
  modelFields: readonly Field[],
  style: RecordStyle,
): Map<Place, string[]> {
  const parts = new Map<Place, string[]>();
  const add = (place: Place, text = ''): void => {
    if (text.trim() !== '') parts.set(place, [...(parts.get(place) ?? []), text.replace(/^\n+/, '').trimEnd()]);
  };

  // A field gets a text unless a section has that meaning by its name.
  const findField = (name: string): Field | undefined =>
    findSection(sections, name) === undefined ? findTextField(modelFields, name) : undefined;
  const findPlace = (name: string): Place | undefined => findField(name) ?? findSection(sections, name);
  const main = findMainSections(sections);
  const contextPlace = findField('context') ?? main.context ?? findField('rationale');
  const decisionPlace = findField('decision') ?? main.decision ?? (main.context === undefined ? OPENING : 'Decision');

  // Split the user's body into its own sections, and the text above them.
  const outline = outlineRecord(`# Title\n\n${body}`);
  const userSections = listTopSections(outline).filter(({ heading }) => heading.level <= 2);
  const lead = outline.text.slice(outline.title?.heading.end, userSections[0]?.heading.start);
  const { status: _, context, decision, rationale, consequence, ...otherFields } = fields;

  // If the user wrote something, but no decision, the title is used as the decision.
  const hasText = body !== '' || Object.keys(fields).some((name) => name !== 'status');
  const needsSentence = hasText && findSection(userSections, 'decision') === undefined;
  add(decisionPlace, decision ?? (needsSentence ? toSentence(title, style) : ''));

  // The title says what was decided, so text without a section says why.
  for (const reason of [context, lead]) add(contextPlace ?? decisionPlace, reason);

  // Everything else goes to the model's section with the same meaning, if there is one.
  for (const [index, { name, heading }] of userSections.entries()) {
    const text = outline.text.slice(heading.end, userSections[index + 1]?.heading.start);
    add(findSection(sections, name) ?? name, text);
  }
  add(findPlace('rationale') ?? decisionPlace, rationale);
  for (const [name, text] of Object.entries({ consequences: consequence, ...otherFields }))
    add(findPlace(name) ?? capitalize(name), text);
  return parts;
}

/**
 * Writes a section that ctx can fill by itself: a history, a license, metadata, the status or a single value.
 * @returns undefined for a section that gets the user's text instead
 */
function renderFacts(section: Section, record: NewRecord & RecordHeader, style: RecordStyle): string | undefined {
  const { name, lines } = section;
  if (isHistoryName(name)) {
    const isUserText =
      record.isDocument === true ||
      outlineRecord(`# Title\n\n${record.body}`).sections.some((userSection) => isHistoryName(userSection.name));
    if (isUserText) return undefined;
    return formatHistory(record.day, style, (column) => fillValue(column, record, style));
  }

  // A license is copied from the template, or else has the lines that several neighbors share.
  if (LEGAL_SECTION.test(name)) {
    const isShared = (line: string): boolean =>
      style.isTemplate || style.neighbors.filter(({ text }) => text.includes(line)).length > 1;
    return lines
      .map(({ text }) => text)
      .filter(isShared)
      .join('\n')
      .trim();
  }

  // A list of fields, such as "Metadata", is filled in line by line.
  const hasStatusField = style.model.fields.some((field) => isStatusName(field.name) && lines.includes(field.line));
  if (holdsFields(section) && (hasStatusField || !isStatusName(name))) return renderLines(lines, record, style);

  const isStatusSection = isStatusName(name) || readStatusLabel(name) !== undefined;
  if (isStatusSection) return renderStatusSection(section, record, style);
  const isGiven = Object.keys(record.fields).some((field) => findSection([section], field) !== undefined);
  if (isGiven) return undefined;
  return fillValue(name, { ...record, title: escapeInline(record.title) }, style);
}

/** Writes the status, unless the heading states it, and then lines such as "Supersedes …" or "Context: …". */
function renderStatusSection({ name, lines }: Section, record: NewRecord & RecordHeader, style: RecordStyle): string {
  const paragraphs: string[] = [];
  const isStatusInHeading = readStatusLabel(name) !== undefined;
  if (!isStatusInHeading) paragraphs.push(formatStatusLine(record.status, record.day, 'section', style));
  for (const [label, values] of listExtraFields(record, 'markdown')) {
    if (label === 'Supersedes')
      paragraphs.push(...values.map((value) => `${getSupersedesLabel(style.neighbors, true)} ${value}`));
    else paragraphs.push(`${label}: ${values.join(', ')}`);
  }

  const textLines = [...(record.fieldTexts?.keys() ?? [])]
    .map(({ line }) => line)
    .filter((line) => lines.includes(line));
  paragraphs.push(...textLines.map((line) => renderLines([line], record, style)));
  return paragraphs.join('\n\n');
}

/** Turns the template's advice for a section into a comment. It guides the author, and is never published. */
function renderGuidance({ name }: Section, { template }: RecordStyle): string {
  const { lines = [] } = findSection(template?.sections ?? [], name) ?? {};
  const guidance = lines
    .map((line) => line.text.trimEnd())
    .join('\n')
    .replaceAll(/--+>?/g, '')
    .trim();
  return guidance && `<!-- ${guidance} -->`;
}

/** Matches the end of "Links (optional)". */
const OPTIONAL_SUFFIX = / [*_]?[([]optional[)\]][*_]?$/i;
/** Matches the 2 in "2. Decision" or "2.1 Details". */
const HEADING_NUMBER = /^[1-9]\d?(?=[.) ])/;

/** Gives each of the user's texts its place in the model. */
function placeTexts(record: NewRecord & RecordHeader, style: RecordStyle): ReadonlyMap<Place, string[]> {
  const sections = listReusableSections(style);
  const proseSections = sections.filter((section) => renderFacts(section, record, style) === undefined);

  // The fields of a section that may be left out would take the text with them.
  const uncertainLines = style.model.sections
    .filter((section) => !sections.includes(section) || section.heading.level > 2)
    .flatMap(({ lines }) => lines);
  // A line of several fields has no room for prose.
  const fields = style.model.fields.filter(({ line, part }) => !uncertainLines.includes(line) && part === undefined);
  return sortTexts(record.isDocument ? { ...record, body: '', fields: {} } : record, proseSections, fields, style);
}

/**
 * Writes the model's sections that the record needs, in the model's order. A text that the model has no section for
 * is "unplaced". It gets a new section, at the end unless it is the decision or its consequences.
 */
function renderSections(
  record: NewRecord & RecordHeader,
  userTexts: ReadonlyMap<Place, string[]>,
  style: RecordStyle,
): string[] {
  const { model, isTemplate, template } = style;
  const sections = listReusableSections(style);
  const topSections = listTopSections({ ...model, sections });

  // Each section gets either facts that ctx fills in, or the user's text.
  const facts = new Map(sections.map((section) => [section, renderFacts(section, record, style)]));

  // Choose the sections to write. A subsection also needs its parents.
  const showsGuidance = template !== undefined && userTexts.size === 0;
  const isNeeded = (section: Section): boolean => {
    const isMain = topSections.includes(section) || section.heading.level <= 2;
    if (facts.get(section)) return isMain || isExpected(section, style);
    if (record.isDocument) return false;
    if (userTexts.has(section)) return true;
    if (!isMain) return false;
    return (showsGuidance && isTemplate) || isExpected(section, style);
  };
  const needed = new Set(sections.filter(isNeeded).flatMap((section) => listPath(section, model)));

  // Each unplaced text is written once: `renderUnplaced` takes its name out of the set.
  const form: HeadingForm = sections[0]?.heading ?? { level: 2, isSetext: false };
  const unplaced = new Set([...userTexts.keys()].filter((place) => typeof place === 'string'));
  const renderUnplaced = (name: string, heading = form): string[] => {
    if (!unplaced.delete(name)) return [];
    return [formatHeading(translateHeading(name, style.neighbors), heading), ...(userTexts.get(name) ?? [])];
  };
  const renderAllUnplaced = (): string[] =>
    [...unplaced].filter((name) => name !== OPENING).flatMap((name) => renderUnplaced(name));

  // Find where the unplaced texts go. A MADR template may have only "Positive Consequences" and "Negative
  // Consequences", below the decision. The user's consequences then go there too.
  const { decision } = findMainSections(sections);
  const nestedConsequences = [...model.sections, ...(template?.sections ?? [])].find(
    ({ name, heading }) => isKindOfConsequence(name) && heading.level > (decision?.heading.level ?? 0),
  );
  // An unplaced decision goes above the consequences.
  const neededTopSections = topSections.filter((section) => needed.has(section));
  const consequences = findSection(neededTopSections, 'consequences');
  // A license or a history at the end stays at the end.
  const isClosing = (section: Section): boolean =>
    section === neededTopSections.at(-1) && (LEGAL_SECTION.test(section.name) || isHistoryName(section.name));

  const renderTexts = (section: Section): string[] => {
    const texts = userTexts.get(section);
    if (texts !== undefined) return texts;
    const fact = facts.get(section);
    if (fact !== undefined) return [fact];
    return [showsGuidance ? renderGuidance(section, style) : ''];
  };

  let sectionNumber = 0;
  const blocks: string[] = [];
  for (const section of sections) {
    if (!needed.has(section)) continue;
    const statusLabel = readStatusLabel(section.name);
    const name = (statusLabel === undefined ? section.name : statusLabel + record.status)
      .replace(OPTIONAL_SUFFIX, '')
      // Renumber the headings, so that a section that is left out leaves no gap.
      .replace(HEADING_NUMBER, (modelNumber) => {
        if (topSections.includes(section)) sectionNumber++;
        return sectionNumber === 0 ? modelNumber : String(sectionNumber);
      });

    if (section === consequences) blocks.push(...renderUnplaced('Decision'));
    if (isClosing(section) && needed.size > 1) blocks.push(...renderAllUnplaced());
    blocks.push(formatHeading(name, section.heading), ...renderTexts(section));
    if (section === decision && nestedConsequences)
      blocks.push(...renderUnplaced('Consequences', nestedConsequences.heading));
  }
  return [...(userTexts.get(OPENING) ?? []), ...blocks, ...renderAllUnplaced()];
}

/** Writes the record in the model's layout: front matter, license, title, header fields and sections. */
function fillModel(input: NewRecord & RecordHeader, style: RecordStyle): string {
  const { frontMatter, header, title, fields, sections } = style.model;
  const userTexts = placeTexts(input, style);
  const fieldTexts = new Map<Field, string>();
  for (const field of fields) {
    const paragraphs = userTexts.get(field);
    if (paragraphs !== undefined) fieldTexts.set(field, paragraphs.join('\n\n'));
  }
  const record = { ...input, fieldTexts };

  const hasTitle =
    title !== undefined || [...fields, ...sections].some(({ name }) => classifyFieldName(name) === 'title');
  const keys = renderLines(frontMatter?.filter(({ text }) => /^\w/.test(text)) ?? [], record, style);
  const blocks = [
    keys && `---\n${keys}\n---`,
    findSharedLicense(style),
    // A file name can't express every title, so the record gets a heading even if the model has none.
    hasTitle ? '' : `# ${escapeInline(record.title)}`,
    renderLines(header, record, style),
    ...renderSections(record, userTexts, style),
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
  const trimmedParts = parts.map((part) => part.trimEnd()).filter(Boolean);
  return completeDocument(trimmedParts.join('\n\n'), record, fields, style);
}

const outlineWithLf = (text: string): Outline => outlineRecord(toLf(text).replace(/^\uFEFF/, ''));

const findStandardStatus = ({ fields }: NewRecord): StatusKind | undefined =>
  (['accepted', 'proposed', 'rejected', 'deprecated'] as const).find(
    (kind) => kind === (fields['status']?.toLowerCase() ?? 'accepted'),
  );

/** Lists the documents whose status words a new record uses. A folder's first record has only the template. */
function listStatusModels(template: string | undefined, records: readonly Outline[]): readonly Outline[] {
  if (template === undefined || records.length > 0) return records;
  return [outlineWithLf(template)].filter(hasStatusWords);
}

/** Names the labels, such as "Supersedes", that are English in a record whose neighbors aren't. */
function describeEnglishLabels(
  input: NewRecord,
  written: Outline,
  body: Outline,
  records: readonly Neighbor[],
): string | undefined {
  if (findHeadingLanguage(records) === ENGLISH && getStatusLanguage(records) === ENGLISH) return undefined;
  // The keys of front matter are for tools, and are English in any language.
  const hasLabel = ({ text: source, frontMatter }: Outline, label: string): boolean =>
    new RegExp(String.raw`^[^\p{L}\n]*${label}\b`, 'imu').test(source.slice(frontMatter?.at(-1)?.end));
  const earlier = [...records, body];
  const labels = listExtraFields(input, 'plain')
    .map(([label]) => label)
    .filter((label) => hasLabel(written, label) && !earlier.some((other) => hasLabel(other, label)));
  if (labels.length === 0) return undefined;
  return `ctx wrote ${labels.map((label) => `"${label}"`).join(' and ')} in English, because it couldn't read a translation there.`;
}

/**
 * Returns notices about the words that ctx had to write in English.
 * @param text what `renderRecord` has returned
 */
export function describeEnglishWords(input: NewRecord, text: string, records: readonly Neighbor[]): string[] {
  const kind = findStandardStatus(input);
  const written = outlineRecord(text);
  const body = outlineRecord(input.body);
  const hasOwnStatus = input.fields['status'] === undefined && locateStatuses(body).length > 0;
  const hasWordedStatus = kind !== undefined && !hasOwnStatus && locateStatuses(written).length > 0;
  const statusNotice = hasWordedStatus ? describeEnglishStatus(kind, records) : undefined;
  return [statusNotice, describeEnglishLabels(input, written, body, records)].filter((notice) => notice !== undefined);
}

/**
 * Returns the text of a new record's file.
 * @param template the text of the folder's template, if it has one
 * @param records the folder's records, newest first
 */
export function renderRecord(input: NewRecord, template: string | undefined, records: readonly Neighbor[]): string {
  const neighbors = records.slice(0, RECENT_NEIGHBORS).map(limitSections);
  const templateOutline = template === undefined ? undefined : limitSections(outlineWithLf(template));
  const chosenModel = findModel(neighbors, templateOutline);
  const model = outlineWithLf(chosenModel?.text ?? DEFAULT_TEMPLATE);

  // The status is left out only if the team doesn't write one, and the user gave no status, `replaces` or `about`.
  const needsStatus =
    input.fields['status'] !== undefined ||
    listExtraFields(input, 'plain').length > 0 ||
    isUsual(neighbors, (neighbor) => locateStatuses(neighbor).length > 0) !== false;
  const style = {
    // The `x` only makes room for the status. `fillModel` replaces it.
    model: limitSections(needsStatus ? ensureStatus(model, 'x', neighbors) : model),
    isTemplate: template !== undefined && chosenModel === templateOutline,
    template: templateOutline,
    neighbors,
  };

  // A standard status is written in the team's own wording. Any other stays as the user typed it.
  const kind = findStandardStatus(input);
  const typedStatus = input.fields['status']?.replaceAll(/\s+/g, ' ') ?? '';
  const models = listStatusModels(template, records);
  const record = {
    ...input,
    status: kind === undefined ? typedStatus : wordStatus(kind, models),
    frontMatterStatus: kind === undefined ? typedStatus : wordStatus(kind, models, undefined, 'front matter'),
  };

  const text = input.isDocument ? renderDocument(record, style) : fillModel(record, style);
  return `${text}\n`.replaceAll('\n', detectLineEnding(neighbors[0]?.text ?? template ?? ''));
}
