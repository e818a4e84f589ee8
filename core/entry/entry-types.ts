/**
 * The types of entries, one record each; all code that lists types reads it. The words for a type are in `ctx add`
 * (cli/commands/add.ts), in the template of its file (core/markdown/render.ts) and in the editor's questions
 * (extension/common/field-prompts.ts) and outline (extension/language/features.ts). Code without words for a type does not
 * compile.
 */
interface EntryTypeInfo {
  /** For headings and labels. */
  readonly name: string;
  readonly plural: string;
  /** In `.context/`. */
  readonly file: string;
  /** The form of an entry in that file: a heading with `**Field**: …` paragraphs, or a list item. */
  readonly form: 'heading' | 'item';
  /** Level of the headings that group entries in that file. */
  readonly sectionLevel: number;
  /** In the order in which they are written. */
  readonly fields: readonly string[];
  readonly required: readonly string[];
  /** How useful an entry is to an agent that did not search for it. */
  readonly weight: number;
  /** One of VS Code's product icons. */
  readonly icon: string;
}

const TYPES = {
  decision: {
    name: 'Decision',
    plural: 'Decisions',
    file: 'DECISIONS.md',
    form: 'heading',
    sectionLevel: 2,
    fields: ['status', 'context', 'decision', 'rationale', 'consequence'],
    required: ['context', 'rationale', 'consequence'],
    weight: 1,
    icon: 'law',
  },
  learning: {
    name: 'Learning',
    plural: 'Learnings',
    file: 'LEARNINGS.md',
    form: 'heading',
    sectionLevel: 2,
    fields: ['context', 'lesson', 'application'],
    required: ['context', 'lesson', 'application'],
    weight: 0.8,
    icon: 'lightbulb',
  },
  convention: {
    name: 'Convention',
    plural: 'Conventions',
    file: 'CONVENTIONS.md',
    form: 'item',
    sectionLevel: 2,
    fields: [],
    required: [],
    weight: 0.9,
    icon: 'book',
  },
  task: {
    name: 'Task',
    plural: 'Tasks',
    file: 'TASKS.md',
    form: 'item',
    sectionLevel: 3,
    fields: [],
    required: [],
    weight: 0.3,
    icon: 'checklist',
  },
} as const satisfies Readonly<Record<string, EntryTypeInfo>>;

export type EntryType = keyof typeof TYPES;
export const ENTRY_TYPES = Object.keys(TYPES) as readonly EntryType[];

export const getTypeInfo = (type: EntryType): EntryTypeInfo => TYPES[type];

export function mapEntryTypes<T>(of: (type: EntryType) => T): Readonly<Record<EntryType, T>> {
  return Object.fromEntries(ENTRY_TYPES.map((type) => [type, of(type)])) as Record<EntryType, T>;
}
