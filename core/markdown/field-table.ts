/** The one table of the fields that any type of entry can have. `entry-types.ts` has each type's own. No I/O. */

/**
 * These fields describe an entry instead of explaining it. Summaries leave them out, and search ignores their labels.
 * - `metadata` is what ctx sets and removes in an existing entry.
 * - `written` is only ever typed by the author.
 * - `origin` says where the text came from. Unlike the others, it makes a title alone a complete entry.
 */
const FIELDS = {
  questions: 'metadata',
  about: 'metadata',
  replaces: 'metadata',
  confirmed: 'metadata',
  'not confirmed': 'metadata',
  status: 'metadata',
  date: 'written',
  source: 'origin',
  record: 'origin',
  'copied from': 'origin',
} as const;

type FieldTable = typeof FIELDS;
type FieldName = keyof FieldTable;
export type MetadataFieldName = { [Name in FieldName]: FieldTable[Name] extends 'metadata' ? Name : never }[FieldName];

export const FIELD_NAMES = Object.keys(FIELDS) as readonly FieldName[];
export const METADATA_FIELD_NAMES = FIELD_NAMES.filter(
  (name): name is MetadataFieldName => FIELDS[name] === 'metadata',
);

/** Whether a field says nothing about the entry's subject. @param key its name in lowercase */
export const isBookkeepingField = (key: string): boolean =>
  FIELD_NAMES.some((name) => name === key && FIELDS[name] !== 'origin');
