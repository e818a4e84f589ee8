/**
 * The table of entry types, used by all code that enumerates them. Each type's fields are in `fields/field-table.ts`.
 * Type-specific text also lives in `ctx add` (cli/commands/add/add-help.ts), the file templates
 * (core/model/context-files/render.ts), and the extension's prompts (extension/common/field-prompts.ts) and outline
 * (extension/language/features.ts). Omitting an entry type from any of those files causes a compile error.
 */
interface EntryTypeInfo {
  /** The display name, for headings and labels. */
  readonly name: string;
  readonly plural: string;
  /** The file name in `.context/`. */
  readonly file: string;
  /** How an entry is written: as a heading with `**Field**: …` paragraphs, or as a list item. */
  readonly form: 'heading' | 'item';
  /** The level of the section headings that group entries. */
  readonly sectionLevel: number;
  /** The relative usefulness of this type to an agent when there is no search query. */
  readonly weight: number;
  /** A VS Code product icon ID. */
  readonly icon: string;
}

const TYPE_TABLE = {
  decision: {
    name: 'Decision',
    plural: 'Decisions',
    file: 'DECISIONS.md',
    form: 'heading',
    sectionLevel: 2,
    weight: 1,
    icon: 'law',
  },
  learning: {
    name: 'Learning',
    plural: 'Learnings',
    file: 'LEARNINGS.md',
    form: 'heading',
    sectionLevel: 2,
    weight: 0.8,
    icon: 'lightbulb',
  },
  convention: {
    name: 'Convention',
    plural: 'Conventions',
    file: 'CONVENTIONS.md',
    form: 'item',
    sectionLevel: 2,
    weight: 0.9,
    icon: 'book',
  },
  task: {
    name: 'Task',
    plural: 'Tasks',
    file: 'TASKS.md',
    form: 'item',
    sectionLevel: 3,
    weight: 0.3,
    icon: 'checklist',
  },
} as const satisfies Readonly<Record<string, EntryTypeInfo>>;

export type EntryType = keyof typeof TYPE_TABLE;
export const ENTRY_TYPES = Object.keys(TYPE_TABLE) as readonly EntryType[];

export const getTypeInfo = (type: EntryType): EntryTypeInfo => TYPE_TABLE[type];

export function mapEntryTypes<T>(getValue: (type: EntryType) => T): Readonly<Record<EntryType, T>> {
  return Object.fromEntries(ENTRY_TYPES.map((type) => [type, getValue(type)])) as Record<EntryType, T>;
}
