/** Reads the text of a new entry from flags, a Markdown file, a JSON file or standard input. Flags take precedence. */

import path from 'node:path';
import { Option } from 'commander';
import { HubError, getErrorMessage } from '../../../core/base/errors';
import { ENTRY_INPUT } from '../../../core/base/input-limits';
import type { ProgramIo } from '../../../core/base/program-io';
import { shellQuote } from '../../../core/base/shell-quote';
import type { NewEntry } from '../../../core/client/operations/change';
import type { ParsedDocument } from '../../../core/documents/authoring/entry-document';
import { checkEntrySize, readFileOrStdin, STDIN_NAME } from '../../../core/machine/files/read-input';
import type { InputFlags } from '../../../core/machine/terminal/prompts';
import type { EntryInput } from '../../../core/model/context-files/model';
import type { EntryType } from '../../../core/model/entry/entry';
import {
  type CustomFieldName,
  INPUT_FIELDS,
  listInputFields,
  listTextFields,
  type InputRow,
  isListField,
  joinList,
} from '../../../core/model/fields/field-table';
import { collectValues, createNoticePrinter, sanitizeLine } from '../../common/output';

/**
 * The options as parsed by Commander, which turns `--json-file` into `jsonFile`. The options for fields are read with
 * {@link readFieldOptions}.
 */
export interface AddFlags extends InputFlags {
  readonly [field: string]: unknown;
  readonly message?: readonly string[];
  readonly adr?: boolean;
  readonly adrFolder?: string;
  readonly edit?: boolean;
  readonly file?: string;
  readonly jsonFile?: string;
  readonly id?: string;
  readonly share?: boolean;
  readonly allowSecret?: boolean;
}

type NamedValue = readonly [name: string, value: string | readonly string[]];

interface GivenInput
  extends Omit<EntryInput, 'type' | 'date'>, Pick<NewEntry, 'source'>, Pick<ParsedDocument, 'titleGuess'> {
  readonly questions: readonly string[];
  readonly about: readonly string[];
  /** The IDs of the entries that this one replaces. */
  readonly replaces: readonly string[];
}

const toOptionFlags = (field: InputRow): string => (field.input === 'custom' ? field.option : `--${field.name} <text>`);

export function createFieldOption(field: InputRow & { readonly help: string }, io: ProgramIo): Option {
  const option = new Option(toOptionFlags(field), field.help);
  if (isListField(field)) return option.argParser(collectValues);
  return option.argParser((value: string, previous: string | undefined) => {
    if (previous !== undefined && previous !== value)
      createNoticePrinter(io)(`--${option.name()} was given more than once, so only its last value is used.`);
    return value;
  });
}

/** Sorts values by their field's name into the parts of an input. A value must already have the type of its field. */
function toInput(type: EntryType, values: readonly NamedValue[]): Partial<GivenInput> {
  const textNames = listTextFields(type);
  const fields: Record<string, string> = {};
  const others: Record<string, unknown> = {};
  for (const [name, value] of values) {
    if (textNames.includes(name)) fields[name] = joinList(value);
    else others[name] = value;
  }
  return { ...others, fields };
}

function readFieldOptions(type: EntryType, options: AddFlags): Partial<GivenInput> {
  const values: NamedValue[] = [];
  for (const field of listInputFields(type)) {
    const value = options[new Option(toOptionFlags(field)).attributeName()];
    if (value !== undefined) values.push([field.name, value as NamedValue[1]]);
  }
  return toInput(type, values);
}

/** Repeats the options of the custom fields for a suggested command, because a draft's text doesn't have them. */
export function formatCustomOptions(type: EntryType, options: AddFlags): string {
  let text = '';
  for (const field of listInputFields(type).filter(({ input }) => input === 'custom')) {
    const option = new Option(toOptionFlags(field));
    const values = [options[option.attributeName()] ?? []].flat() as string[];
    for (const value of values) text += ` --${option.name()} ${shellQuote(value)}`;
  }
  return text;
}

function parseJson(text: string, source: string): object {
  let value: unknown;
  try {
    value = JSON.parse(text.replace(/^\uFEFF/, ''));
  } catch (error) {
    throw new HubError('bad_data', `${source} is not valid JSON: ${sanitizeLine(getErrorMessage(error))}`, {
      cause: error,
    });
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value;
  throw new HubError('bad_data', `${source} must contain one JSON object, such as {"title": "…"}.`);
}

/**
 * Parses JSON input, whose field names match the option names. Unknown fields are rejected, so that a typo can't
 * silently drop text.
 */
function parseJsonInput(type: EntryType, text: string, source: string): Partial<GivenInput> {
  const validNames = ['title', 'body', 'id', ...listInputFields(type).map(({ name }) => name)];
  const values: NamedValue[] = [];
  for (const [name, value] of Object.entries(parseJson(text, source)) as [string, unknown][]) {
    const field = INPUT_FIELDS.find((candidate) => candidate.name === name);
    // Scripts may pass a custom field such as `section` for any type. `fitFields` reports that it was left out.
    if (!validNames.includes(name) && field?.input !== 'custom') {
      const advice = `Valid fields are: ${validNames.join(', ')}.`;
      throw new HubError('bad_data', `${source}: a ${type} has no field "${sanitizeLine(name)}". ${advice}`);
    }

    const texts = isListField(field) && Array.isArray(value) ? (value as unknown[]) : [value];
    if (!texts.every((item) => typeof item === 'string'))
      throw new HubError('bad_data', `${source}: "${name}" must be a string.`);
    values.push([name, isListField(field) ? texts : (texts[0] ?? '')]);
  }
  checkEntrySize(values.flatMap(([, value]) => value).join(''), source);
  return toInput(type, values);
}

async function readInputFile(
  type: EntryType,
  title: string | undefined,
  { file, jsonFile }: AddFlags,
  io: ProgramIo,
): Promise<Partial<GivenInput>> {
  if (title === '-' && (file !== undefined || jsonFile !== undefined)) {
    const message = 'The title "-" reads standard input. It cannot be combined with --file or --json-file.';
    throw new HubError('usage', message);
  }
  if (jsonFile !== undefined) {
    const sourceName = jsonFile === '-' ? STDIN_NAME : jsonFile;
    return parseJsonInput(type, await readFileOrStdin(jsonFile, ENTRY_INPUT, io), sourceName);
  }

  const markdownSource = title === '-' ? '-' : file;
  if (markdownSource === undefined) return {};
  const text = await readFileOrStdin(markdownSource, ENTRY_INPUT, io);
  checkEntrySize(text, markdownSource === '-' ? STDIN_NAME : markdownSource);

  // Import the Markdown parsers only now, because they are slow to load.
  const { parseNewBody, parseNewDocument } = await import('../../../core/documents/authoring/entry-document');
  const documentFile = findDocumentFile({ file }, io)?.replaceAll(path.sep, '/');
  if (title === undefined || title === '-') return parseNewDocument(type, text, documentFile);
  return parseNewBody(type, text, documentFile);
}

/** Matches the path of a pipe, such as `/dev/stdin`, `/dev/fd/63` or `/proc/self/fd/0`. */
const PIPE_PATH = /^\/(?:dev\/(?:stdin$|fd\/)|proc\/)/;

/** @returns the path of the `--file` document, or undefined for a pipe, which has no name or folder of its own */
export function findDocumentFile({ file }: { readonly file?: string | undefined }, io: ProgramIo): string | undefined {
  if (file === undefined || file === '-' || PIPE_PATH.test(file)) return undefined;
  return path.resolve(io.cwd, file);
}

/**
 * Warns about an option whose value is `-`. Other programs read standard input for it, but ctx doesn't, because a
 * script may leave its input open.
 */
function warnAboutDashes(type: EntryType, options: AddFlags, io: ProgramIo): void {
  const names = listTextFields(type)
    .filter((name) => options[name] === '-')
    .map((name) => `--${name}`);
  if (options.message?.includes('-') === true) names.push('-m');
  const warn = createNoticePrinter(io);
  for (const name of names) warn(`"${name} -" doesn't read standard input. To pipe the text in, use "--file -".`);
}

/**
 * Warns if the entry has no text although input is redirected. The input isn't read to make sure, because that would
 * take it from a shell loop that runs ctx once for each of its lines.
 */
function warnAboutUnreadInput({ fields, body }: Pick<GivenInput, 'fields' | 'body'>, io: ProgramIo): void {
  const hasText = body !== undefined || Object.keys(fields).length > 0;
  if (!hasText && io.stdinIsRedirected === true)
    createNoticePrinter(io)(`Standard input wasn't read. If it has the entry's text, use "--file -".`);
}

export async function readAddInput(
  type: EntryType,
  titleArgument: string | undefined,
  options: AddFlags,
  io: ProgramIo,
) {
  warnAboutDashes(type, options, io);
  const fileInput = await readInputFile(type, titleArgument, options, io);
  const title = titleArgument === undefined || titleArgument === '-' ? fileInput.title : titleArgument;
  if (title === undefined && options.edit !== true)
    throw new HubError(
      'usage',
      `A ${type} needs a title: ctx add ${type} "…". To write it in your editor, add --edit.`,
    );

  // A flag overrides the input file, except that the text of -m goes before the file's body.
  const optionInput = readFieldOptions(type, options);
  const given = { ...fileInput, ...optionInput };
  const customFields = {
    section: given.section,
    priority: given.priority,
    questions: given.questions ?? [],
    about: given.about ?? [],
    replaces: given.replaces ?? [],
  } satisfies Record<CustomFieldName, unknown>;
  const input = {
    type,
    title: title ?? '',
    titleGuess: fileInput.titleGuess,
    fields: { ...fileInput.fields, ...optionInput.fields },
    ...customFields,
    body: options.message === undefined ? fileInput.body : [...options.message, fileInput.body ?? ''].join('\n\n'),
    isWholeText: fileInput.isWholeText,
    source: fileInput.source && { ...fileInput.source, message: options.message?.join('\n\n') },
    id: options.id ?? fileInput.id,
  };

  if (options.jsonFile === undefined) warnAboutUnreadInput(input, io);
  return input;
}
