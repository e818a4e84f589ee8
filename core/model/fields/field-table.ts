/**
 * The table of the fields that an entry or an ADR can have. Options, JSON input, MCP arguments, prompts, files and
 * outputs are all built from it. To add a row, see "Add a field" in CONTRIBUTING.md.
 *
 * A row's key is the field's name everywhere: `context` is `--context`, the JSON key and MCP argument `context`, the
 * label `**Context**:` in an entry, and the section `## Context` in an ADR. An entry's title, body and ID aren't fields.
 */

/** The entry types of `entry-types.ts`, which is a layer above. An entry of the first two has a heading and fields. */
type HeadingType = 'decision' | 'learning';
type TypeName = HeadingType | 'convention' | 'task';

/** What users read when they give a field to one type of entry. */
interface FieldWording {
  /** The description of the command-line option. */
  readonly help: string;
  /** The editor's prompt. Without one, the editor's templates leave the field out. */
  readonly prompt?: string;
}

/** The types that take a field. If it is given for another type, the user is told. */
type Types<Type extends TypeName> = Readonly<Partial<Record<Type, FieldWording>>>;

/** Prose that explains the entry. Any one of these fields makes it complete. */
interface ExplanationField {
  readonly input: 'text';
  readonly role: 'explanation';
  readonly types: Types<HeadingType>;
  /** With `none`, the field is left out of an ADR, and the user is told. */
  readonly adr: 'section' | 'none';
  /** If set, the terminal asks this, and templates and agents are asked for the field too. */
  readonly question?: string;
}

/** A short text that describes the entry instead of explaining it. Summaries leave it out. */
interface DescriptionField {
  readonly input: 'text';
  readonly role: 'metadata';
  readonly types: Types<TypeName>;
  readonly adr: 'section' | 'none';
  /** Set if its option can be repeated, and JSON and MCP take an array. See {@link joinList}. */
  readonly isList?: true;
}

/**
 * A field with code of its own, because its value is looked up, or isn't written as a label. It is a property of `NewEntry`. The
 * compiler names each place that must handle it. A `placement` is kept in the entry's file, but isn't shared.
 */
interface CustomField {
  readonly input: 'custom';
  readonly role: 'metadata' | 'placement';
  readonly types: Types<TypeName>;
  /** A `header` field is written below an ADR's status. */
  readonly adr: 'header' | 'none';
  /** The command-line option, with its placeholder. */
  readonly option: string;
  readonly isList?: true;
}

/**
 * A field that no option sets.
 * - `written` is only ever typed by the author.
 * - `origin` says where the text came from. Unlike other descriptions, it makes a title alone a complete entry.
 */
interface StoredField {
  readonly input: 'none';
  readonly role: 'metadata' | 'written' | 'origin';
}

type InputField = ExplanationField | DescriptionField | CustomField;
type FieldInfo = InputField | StoredField;

const everyType = (help: string): Types<TypeName> => ({
  decision: { help },
  learning: { help },
  convention: { help },
  task: { help },
});

/** An entry's status and explanations are written in this order, and then its other fields. */
const FIELDS = {
  status: {
    input: 'text',
    role: 'metadata',
    types: { decision: { help: 'Status, such as Accepted (default) or Proposed' } },
    adr: 'section',
  },
  context: {
    input: 'text',
    role: 'explanation',
    types: {
      decision: { help: 'Why the decision was needed', prompt: 'Why? One sentence is enough' },
      learning: { help: 'What happened', prompt: 'What happened? One sentence is enough' },
    },
    adr: 'section',
    question: 'what led to this?',
  },
  decision: {
    input: 'text',
    role: 'explanation',
    types: {
      decision: {
        help: 'What was decided, if the title leaves something out',
        prompt: 'What exactly will you do? Optional',
      },
    },
    adr: 'section',
  },
  rationale: {
    input: 'text',
    role: 'explanation',
    types: { decision: { help: 'Why you chose this option', prompt: 'Why this option? Optional' } },
    adr: 'section',
    question: 'why this option?',
  },
  consequence: {
    input: 'text',
    role: 'explanation',
    types: { decision: { help: 'What changes as a result', prompt: 'What are the consequences? Optional' } },
    adr: 'section',
    question: 'what changes?',
  },
  lesson: {
    input: 'text',
    role: 'explanation',
    types: { learning: { help: 'What you learned', prompt: 'What is the lesson? Optional' } },
    adr: 'section',
    question: 'what did you learn?',
  },
  application: {
    input: 'text',
    role: 'explanation',
    types: {
      learning: { help: 'What to do differently from now on', prompt: 'What will you do differently? Optional' },
    },
    adr: 'section',
    question: 'what will you do differently?',
  },
  section: {
    input: 'custom',
    role: 'placement',
    types: {
      convention: { help: 'The "##" section to add the entry to, created if missing (default: General)' },
      task: { help: 'The "###" section to add the entry to, created if missing (default: General)' },
    },
    adr: 'none',
    option: '--section <name>',
  },
  priority: {
    input: 'custom',
    role: 'placement',
    types: { task: { help: 'Priority, such as high, medium or low' } },
    adr: 'none',
    option: '--priority <word>',
  },
  questions: {
    input: 'custom',
    role: 'metadata',
    types: everyType('A question this entry answers, to improve search (repeatable)'),
    adr: 'none',
    option: '--question <text>',
    isList: true,
  },
  about: {
    input: 'custom',
    role: 'metadata',
    types: everyType('A file, file:lines, folder or glob that the entry is about, for "ctx why" (repeatable)'),
    adr: 'header',
    option: '--about <file>',
    isList: true,
  },
  replaces: {
    input: 'custom',
    role: 'metadata',
    types: everyType(
      'An entry that this one replaces. If the old entry is local, it is marked as replaced (repeatable)',
    ),
    adr: 'header',
    option: '--replaces <id>',
    isList: true,
  },
  confirmed: { input: 'none', role: 'metadata' },
  'not confirmed': { input: 'none', role: 'metadata' },
  date: { input: 'none', role: 'written' },
  source: { input: 'none', role: 'origin' },
  record: { input: 'none', role: 'origin' },
  'copied from': { input: 'none', role: 'origin' },
} as const satisfies Readonly<Record<string, FieldInfo>>;

type FieldName = keyof typeof FIELDS;
/** The names of the rows that have these values. */
type NameWith<Values> = { [Name in FieldName]: (typeof FIELDS)[Name] extends Values ? Name : never }[FieldName];

export type MetadataFieldName = NameWith<{ role: 'metadata' }>;
export type CustomFieldName = NameWith<{ input: 'custom' }>;
export type PlacementFieldName = NameWith<{ role: 'placement' }>;
export type HeaderFieldName = NameWith<{ adr: 'header' }>;

type Row<Info = FieldInfo> = Info & { readonly name: string };

export type InputRow = Row<InputField>;

const ROWS: readonly Row[] = Object.entries(FIELDS).map(([name, info]) => ({ name, ...info }));
const toNames = (rows: readonly Row[]): string[] => rows.map(({ name }) => name);

export const FIELD_NAMES: readonly string[] = toNames(ROWS);
export const METADATA_FIELD_NAMES = toNames(ROWS.filter(({ role }) => role === 'metadata')) as MetadataFieldName[];

/** The fields that a user or an agent can give to a new entry of some type. */
export const INPUT_FIELDS: readonly InputRow[] = ROWS.filter((row) => row.input !== 'none');

export const isListField = (field: InputField | undefined): boolean => field !== undefined && 'isList' in field;

/** Returns the text of a `text` field, which may have been given as a list. */
export const joinList = (value: string | readonly string[]): string => [value].flat().join(', ');

/** Lists the fields that a type takes, each with its wording for that type. */
export function listInputFields(type: TypeName): (InputRow & FieldWording)[] {
  const fields: (InputRow & FieldWording)[] = [];
  for (const field of INPUT_FIELDS) {
    const types: Types<TypeName> = field.types;
    const wording = types[type];
    if (wording !== undefined) fields.push({ ...field, ...wording });
  }
  return fields;
}

/** Lists the fields that a type takes as plain text, in `NewEntry.fields`. */
export const listTextFields = (type: TypeName): string[] =>
  toNames(INPUT_FIELDS.filter(({ input, types }) => input === 'text' && type in types));

const TEMPLATE_FIELDS = INPUT_FIELDS.filter(({ name, role }) => name === 'status' || role === 'explanation');

/** Lists the fields of a type's template, in the order in which its file has them. */
export const listTemplateFields = (type: TypeName): string[] =>
  toNames(TEMPLATE_FIELDS.filter(({ types }) => type in types));

/** Lists the fields that the terminal, templates and agents ask for. */
export const listAskedFields = (type: TypeName): string[] =>
  toNames(INPUT_FIELDS.filter((field) => 'question' in field && type in field.types));

const BOOKKEEPING_NAMES: ReadonlySet<string> = new Set(
  toNames(ROWS.filter(({ role }) => role === 'metadata' || role === 'written')),
);

/**
 * Whether a field says nothing about the entry's subject.
 * @param key its name in lowercase
 */
export const isBookkeepingField = (key: string): boolean => BOOKKEEPING_NAMES.has(key);

const EXPLANATION_NAMES: ReadonlySet<string> = new Set(toNames(ROWS.filter(({ role }) => role === 'explanation')));

/** Whether a field holds prose, as `context` does. */
export const isExplanationField = (key: string): boolean => EXPLANATION_NAMES.has(key);
