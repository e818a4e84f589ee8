/** Finds each place in which a record states its status (a "statement"). */

import { classifyStatusText } from '../../../model/fields/status';
import { classifyFieldName } from '../formats/field-names';
import { type Field, type Outline, type Section, toField } from './outline';

export const isStatusName = (name: string): boolean => classifyFieldName(name) === 'status';

/** Returns the label of a heading that states the status, such as the `Status: ` of "Status: Accepted". */
export function readStatusLabel(heading: string): string | undefined {
  const [label, name = ''] = /^([^:：]{1,20})(?:: +|： *)(?=\S)/.exec(heading) ?? [];
  return isStatusName(name) ? label : undefined;
}

/** On a tie, the first value wins. */
export const findMostCommon = <T>(
  values: readonly T[],
  getKey: (value: T) => unknown = (value) => value,
): T | undefined => [...Map.groupBy(values, getKey).values()].sort((a, b) => b.length - a.length)[0]?.[0];

const MAX_STATEMENT_LENGTH = 1_000;
/** Matches a line that relates the record to another, such as "Amends ADR 12", which `adr link` writes. */
const RELATION = /^\W*(?:super[sc]edes|replaces|amends|(?:amended|extended|clarified|refined) by)\b/i;
const LINK = /\[(?:\\.|[^[\]\\])*\](?:\([^()]*\))?/g;

/** Matches where a status ends, as in `Accepted. Amends ADR-93`, `Accepted (2024)` or `Accepted with changes`. */
const REMARKS_START =
  /[.;:](?: |$)|[。；：，（]|,(?! \d{4})| \(|(?<=[\p{L}\d*])(?: [*_]{2}\p{L}| {2})|<br| [-–—·|] | (?:and|but|with|for) /u;

/** Splits `Accepted. Amends ADR-93` into the status itself and the remarks after it. */
export function splitRemarks(value: string): readonly [status: string, remarks: string] {
  // Links are masked, so that the punctuation in them doesn't end the status.
  const masked = value.slice(0, MAX_STATEMENT_LENGTH).replaceAll(LINK, (link) => 'x'.repeat(link.length));
  const index = masked.search(REMARKS_START);
  return index <= 0 ? [value, ''] : [value.slice(0, index), value.slice(index)];
}

/**
 * Lists the lines of a status section that state a status. A line that only continues a sentence doesn't.
 * @param fieldLines the offsets of the lines that were already read as status fields
 */
function readSectionStatements({ name, lines }: Section, fieldLines: ReadonlySet<number>): Field[] {
  if (lines.some(({ start }) => fieldLines.has(start))) return [];

  const candidates: Field[] = [];
  for (const [index, line] of lines.entries()) {
    const [marker = ''] = /^[\s>]*(?:[-*+]\s+)?/.exec(line.text) ?? [];
    const isContinuation = !/[-*+]/.test(marker) && (lines[index - 1]?.text.trim().length ?? 0) > 40;
    if (isContinuation || RELATION.test(line.text) || !/\p{L}/u.test(line.text)) continue;
    candidates.push(toField(name, 'section', line, marker.length));
  }

  const statements = candidates.filter(({ value }) => classifyStatusText(splitRemarks(value)[0]) !== undefined);
  return statements.length > 0 || fieldLines.size > 0 ? statements : candidates.slice(0, 1);
}

/** Lists every place in which a record states its status: front matter, a field, a table or a section. */
export function locateStatuses({ text, fields, sections }: Outline): readonly Field[] {
  const labeled = fields.filter(({ name }) => isStatusName(name));
  // As in an entry, a status that starts a line wins over one that follows another field.
  const startsLine = labeled.some(({ form, part }) => form === 'line' && part?.isFirst !== false);
  const statusFields = labeled.filter(({ part }) => !startsLine || part?.isFirst !== false);
  const fieldLines = new Set(statusFields.map(({ line }) => line.start));

  // A subsection's status is that of an option.
  const mainSections = sections.filter(({ heading }) => heading.level <= Math.max(2, sections[0]?.heading.level ?? 0));
  const sectionFields: Field[] = [];
  for (const section of mainSections) {
    const label = readStatusLabel(section.name);
    const name = label?.replace(/[:：]/, '').trim() ?? '';
    const { textStart: start, textEnd: end } = section.heading;
    if (label !== undefined)
      sectionFields.push(toField(name, 'line', { start, end, text: text.slice(start, end) }, label.length));
    else if (isStatusName(section.name) && !/^state$/i.test(section.name))
      sectionFields.push(...readSectionStatements(section, fieldLines));
  }
  return [...statusFields, ...sectionFields];
}
