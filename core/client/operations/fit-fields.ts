/**
 * Takes out the fields that a new entry's place can't hold, and says so. Every new entry and ADR passes through here,
 * so no command, tool or prompt has to check that itself.
 */

import type { EntryType } from '../../model/entry/entry-types';
import { type CustomFieldName, INPUT_FIELDS, type InputRow } from '../../model/fields/field-table';
import type { NewEntry } from './change';

type GivenFields = Pick<NewEntry, 'fields' | CustomFieldName>;

interface FittedEntry<Entry> {
  readonly entry: Entry;
  /** A message for each field that was left out. */
  readonly notes: readonly string[];
}

/** Another type's text field stays, because a decision or learning can have any label. The other types reject it. */
function canHold(place: EntryType | 'adr', field: InputRow): boolean {
  if (place === 'adr') return field.adr !== 'none';
  return field.input === 'text' || place in field.types;
}

export function fitFields<Entry extends GivenFields>(given: Entry, place: EntryType | 'adr'): FittedEntry<Entry> {
  const placeName = place === 'adr' ? 'an ADR' : `a ${place}`;
  const notes: string[] = [];
  let entry = given;
  for (const field of INPUT_FIELDS) {
    if (canHold(place, field)) continue;
    const { name } = field;
    const { [name]: text, ...otherFields } = entry.fields ?? {};
    const value = field.input === 'text' ? text : entry[name as CustomFieldName];
    if (value === undefined) continue;

    entry = field.input === 'text' ? { ...entry, fields: otherFields } : { ...entry, [name]: undefined };
    if (value.length > 0) notes.push(`Left out "${name}", because ${placeName} has no such field.`);
  }
  return { entry, notes };
}
