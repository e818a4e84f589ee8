/** Writes a new record in the shape of its folder's template, or else of the newest record. No I/O. */
import { detectLineEnding } from '../../markdown/insert';
import { toLf } from '../../markdown/fields';
import { capitalize } from '../../text/labels';
import { classifyStatusText } from '../../text/status';
import { classifyFieldName, isSummaryHeading, normalizeFieldName } from '../formats/field-names';
import { escapeInline, holdsFields, type Outline, outlineRecord, replaceSpans, type Section } from './outline';
import { isStatusName, locateStatuses, wordStatus } from './status-style';
import {
  fillValue,
  formatHeading,
  listExtraFields,
  type Neighbor,
  type RecordHeader,
  type RecordStyle,
  renderLines,
} from './template-header';

export interface NewRecord extends RecordHeader {
  /** Texts by the name of their section, such as `context`. */
  readonly fields: Readonly<Record<string, string>>;
  /** May have sections of its own. */
  readonly body: string;
}

/** Michael Nygard's sections, which adr-tools writes too. */
const DEFAULT_TEMPLATE =
  '# NUMBER. TITLE\n\nDate: DATE\n\n## Status\n\nSTATUS\n\n## Context\n\n## Decision\n\n## Consequences\n';

const getKey = (name: string): string => classifyFieldName(name) ?? normalizeFieldName(name);

function listTopSections({ sections }: Outline): readonly Section[] {
  let level = Infinity;
  return sections.filter(({ heading }) => heading.level <= (level = Math.min(level, heading.level)));
}

/** Gives a model the plain status statement that ctx needs in order to replace the record later. */
function outlineModel(source: string): Outline {
  const text = toLf(source).replace(/^\uFEFF/, '');
  const outline = outlineRecord(text);
  const { frontMatter, title, sections } = outline;
  if (locateStatuses(outline).length > 0 || sections.some(({ name }) => isStatusName(name))) return outline;
  const key = frontMatter?.at(-1);
  const offset = key?.end ?? title?.heading.end ?? 0;
  return outlineRecord(`${text.slice(0, offset)}${key ? '\nstatus: x' : '\n\nStatus: x\n\n'}${text.slice(offset)}`);
}

/** Leaves out a template's placeholders, and the sections that are about the neighbor's own subject. */
function selectSections({ model, isTemplate, neighbors }: RecordStyle): readonly Section[] {
  const names = neighbors.map(({ sections }) => new Set(sections.map(({ name }) => normalizeFieldName(name))));
  const isUsual = ({ name }: Section): boolean =>
    names.filter((set) => set.has(normalizeFieldName(name))).length > Math.max(1, names.length / 2) ||
    /^(?:status:|(?:considered options|decision drivers|alternatives(?: considered)?|metadata|summary|context and problem statement)$)/i.test(
      name,
    ) ||
    (classifyFieldName(name) !== undefined && name.split(' ').length <= 3 && classifyFieldName(name) !== 'history');
  return listTopSections(model).filter((section) => (isTemplate ? !/^[[{<]/.test(section.name) : isUsual(section)));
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

/** Sorts the user's text into sections. @returns each section's name and paragraphs, by key */
function sortTexts(
  { title, fields, body }: NewRecord,
  sections: readonly Section[],
): Map<string, { name: string; texts: string[] }> {
  const parts = new Map<string, { name: string; texts: string[] }>();
  const has = (key: string): boolean => sections.some(({ name }) => getKey(name) === key);
  const decisionName =
    (has('decision') ? undefined : sections.find(({ name }) => isSummaryHeading(name))?.name) ?? 'Decision';
  const add = (name: string, text = ''): void => {
    const part = parts.get(getKey(name)) ?? { name, texts: [] };
    if (text.trim() !== '')
      parts.set(getKey(name), { ...part, texts: [...part.texts, text.replace(/^\n+/, '').trimEnd()] });
  };
  const outline = outlineRecord(`# Title\n\n${body}`);
  const ownSections = listTopSections(outline).filter(({ heading }) => heading.level <= 2);
  const lead = outline.text.slice(outline.title?.heading.end, ownSections[0]?.heading.start);
  const { context, decision, rationale, consequence, ...otherFields } = fields;
  add('Context', context);
  add(decisionName, decision);
  for (const [index, { name, heading }] of ownSections.entries())
    add(name, outline.text.slice(heading.end, ownSections[index + 1]?.heading.start));
  if (!parts.has(getKey(decisionName)) && (body !== '' || Object.keys(fields).length > 0))
    add(
      decisionName,
      escapeInline(title.trim())
        .replace(/^[#>~*+-]/, String.raw`\$&`)
        .replace(/[\p{L}\d]$/u, '$&.'),
    );
  // The title says what was decided, so text without a section usually says why.
  for (const reason of [lead, rationale]) add(has('rationale') ? 'Rationale' : decisionName, reason);
  add('Consequences', consequence);
  for (const [name, text] of Object.entries(otherFields)) add(capitalize(name), text);
  return parts;
}

/** @returns undefined for a section that holds the user's text instead of facts */
function renderFacts(section: Section, record: NewRecord, style: RecordStyle): string | undefined {
  const { name, lines } = section;
  const hasStatusField = style.model.fields.some((field) => isStatusName(field.name) && lines.includes(field.line));
  if (holdsFields(section) && (hasStatusField || !isStatusName(name))) return renderLines(lines, record, style);
  if (!isStatusName(name.replace(/:.*/, '')))
    return fillValue(name, { ...record, title: escapeInline(record.title) }, style);
  const extras = listExtraFields(record, 'markdown').flatMap(([label, values]) =>
    label === 'Supersedes' ? values.map((value) => `${label} ${value}`) : `${label}: ${values.join(', ')}`,
  );
  return [...(/: ./.test(name) ? [] : [record.status]), ...extras].join('\n\n');
}

function renderSections(record: NewRecord, style: RecordStyle): string[] {
  const sections = selectSections(style);
  const { text } = style.model;
  const parts = sortTexts(record, sections);
  const isBlank = parts.size === 0;
  const blocks = sections.flatMap((section) => {
    const { heading, lines } = section;
    const name = section.name
      .replace(/^(status: +)\S.*/i, (_, label: string) => label + record.status)
      .replace(/ \(optional\)$/i, '');
    const texts = [renderFacts(section, record, style) ?? '', ...(parts.get(getKey(name))?.texts ?? [])].filter(
      Boolean,
    );
    parts.delete(getKey(name));
    if (texts.length > 0 || !style.isTemplate) return [formatHeading(name, heading), ...texts];
    // For a user who has yet to write, the template's guidance becomes a comment, which is never published.
    const guidance = lines
      .map((line) => line.text.trimEnd())
      .join('\n')
      .replaceAll(/--+>?/g, '')
      .trim();
    if (isBlank) return [formatHeading(name, heading), guidance && `<!-- ${guidance} -->`];
    const commentAbove =
      /^<!--.*-->\n$/.exec(text.slice(text.lastIndexOf('\n', heading.start - 2) + 1, heading.start))?.[0] ?? '';
    return /optional/i.test(commentAbove + text.slice(heading.start, heading.end)) ? [] : formatHeading(name, heading);
  });
  const form = sections[0]?.heading ?? { level: 2, isSetext: false };
  return [...blocks, ...[...parts.values()].flatMap(({ name, texts }) => [formatHeading(name, form), ...texts])];
}

/** @param neighbors the folder's Markdown records, newest first */
export function renderRecord(input: NewRecord, template: string | undefined, neighbors: readonly Neighbor[]): string {
  const source = template ?? neighbors.find(({ sections }) => sections.length > 0)?.text ?? DEFAULT_TEMPLATE;
  const style = { model: outlineModel(source), isTemplate: template !== undefined, neighbors };
  const kind = (['accepted', 'proposed', 'rejected', 'deprecated'] as const).find(
    (word) => word === input.status.toLowerCase(),
  );
  const record = { ...input, status: kind === undefined ? input.status : wordStatus(kind, neighbors) };
  const { frontMatter, header, title, fields, sections } = style.model;
  const hasTitle =
    title !== undefined || [...fields, ...sections].some(({ name }) => classifyFieldName(name) === 'title');
  const keys = renderLines(frontMatter?.filter(({ text }) => /^\w/.test(text)) ?? [], record, style);
  const blocks = [
    keys && `---\n${keys}\n---`,
    // A file name can't hold every title.
    hasTitle ? '' : `# ${escapeInline(record.title)}`,
    renderLines(header, record, style),
    ...renderSections(record, style),
  ];
  return `${blocks.filter(Boolean).join('\n\n')}\n`.replaceAll('\n', detectLineEnding(neighbors[0]?.text ?? source));
}
