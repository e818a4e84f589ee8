/**
 * Reads an entry's properties: the fields that have the role `property` in `field-table.ts`. A page shows them with the
 * rest of the text. Feeds, JSON and agents get them beside the title, from `EntryView.properties`.
 */

import { normalizeFieldName } from '../../documents/records/formats/field-names';
import { decodeValue, outlineRecord } from '../../documents/records/writing/outline';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { PROPERTY_NAMES } from '../../model/fields/field-table';
import { capitalize } from '../../model/fields/labels';
import { parseEntryText } from '../../model/fields/parse';
import { parseRecordContent } from '../../model/fields/record-content';

/** The values by name. Each is one line of untrusted text. */
export type Properties = Readonly<Record<string, string>>;

const MAX_VALUE_LENGTH = 200;

/** An ADR has a property in its own text, because released clients don't recognize an ADR whose entry has a new label. */
function findInRecord(document: string, name: string): string | undefined {
  const { title, sections, fields } = outlineRecord(document);
  const hasName = (part: { readonly name: string } | undefined): boolean =>
    part !== undefined && normalizeFieldName(part.name) === normalizeFieldName(name);

  // The document has lost its title, so its first section may be taken for one.
  const lines = [title, ...sections].find(hasName)?.lines ?? [];
  const sectionText = lines.map(({ text }) => text).join(' ');
  if (sectionText.trim() !== '') return sectionText;
  const field = fields.find(hasName);
  return field && decodeValue(field);
}

function findValue(content: string, name: string): string | undefined {
  // Parsing is slow, and this runs for every row of a list.
  if (!new RegExp(name, 'i').test(content)) return undefined;
  const record = parseRecordContent(content);
  return record === undefined ? parseEntryText(content).findAll(name)[0]?.value : findInRecord(record.document, name);
}

/** @returns undefined if the entry has none */
export function readProperties(content: string, names = PROPERTY_NAMES): Properties | undefined {
  const properties: Record<string, string> = {};
  for (const name of names) {
    const value = toSingleLine(findValue(content, name) ?? '', MAX_VALUE_LENGTH).trim();
    if (value !== '') properties[name] = value;
  }
  return Object.keys(properties).length === 0 ? undefined : properties;
}

/** Returns a text such as `Ticket: PAY-12` for each property. */
export const formatProperties = (properties: Properties = {}): string[] =>
  Object.entries(properties).map(([name, value]) => `${capitalize(name)}: ${value}`);
