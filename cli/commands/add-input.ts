/** Reads the text of a new entry from flags, a Markdown file, a JSON file or standard input. Flags take precedence. */

import fsp from 'node:fs/promises';
import path from 'node:path';
import { detectBomEncoding } from '../../core/base/decode';
import { HubError, getErrorMessage } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import type { NewEntry } from '../../core/client/operations/change';
import type { ParsedDocument } from '../../core/documents/authoring/entry-document';
import { toFileError } from '../../core/machine/files/file-errors';
import type { InputFlags } from '../../core/machine/terminal/prompts';
import type { EntryInput } from '../../core/model/context-files/model';
import type { EntryType } from '../../core/model/entry/entry';
import { getTypeInfo } from '../../core/model/entry/entry-types';
import { createNoticePrinter, sanitizeLine } from '../common/output';

/**
 * The options as parsed by Commander, which turns `--json-file` into `jsonFile`. Each entry type adds options for its
 * own fields.
 */
export interface AddFlags extends InputFlags {
  readonly [field: string]: unknown;
  readonly message?: readonly string[];
  readonly adr?: boolean;
  readonly adrFolder?: string;
  readonly edit?: boolean;
  readonly section?: string;
  readonly priority?: string;
  readonly question?: readonly string[];
  readonly about?: readonly string[];
  readonly replaces?: readonly string[];
  readonly file?: string;
  readonly jsonFile?: string;
  readonly id?: string;
  readonly share?: boolean;
  readonly allowSecret?: boolean;
}

interface GivenInput
  extends Omit<EntryInput, 'type' | 'date'>, Pick<NewEntry, 'source'>, Pick<ParsedDocument, 'titleGuess'> {
  readonly questions: readonly string[];
  readonly about: readonly string[];
  /** The IDs of the entries that this one replaces. */
  readonly replaces: readonly string[];
}

export async function readFileOrStdin(source: string, io: ProgramIo): Promise<string> {
  if (source === '-') {
    if (io.stdinIsTty)
      throw new HubError('usage', 'Standard input is a terminal. Pipe the entry in, or specify a file.');
    return io.readStdin();
  }
  const file = path.resolve(io.cwd, source);
  try {
    const bytes = await fsp.readFile(file);
    return new TextDecoder(detectBomEncoding(bytes), { fatal: true }).decode(bytes);
  } catch (error) {
    if (error instanceof TypeError)
      throw new HubError('bad_data', `${file} is not UTF-8 text.`, { cause: error, advice: 'Save it as UTF-8.' });
    throw toFileError(error, 'read', file);
  }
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

/** The JSON fields that accept a string or an array of strings. */
const LIST_FIELDS = ['questions', 'about', 'replaces'];

/**
 * Parses JSON input, whose field names match the option names. Unknown fields are rejected, so that a typo can't
 * silently drop text.
 */
function parseJsonInput(type: EntryType, text: string, source: string): Partial<GivenInput> {
  const validNames = [...getTypeInfo(type).fields, 'body', 'id', 'section', 'priority', ...LIST_FIELDS];
  const properties: Record<string, string | readonly string[]> = {};
  const fields: Record<string, string> = {};

  for (const [name, value] of Object.entries(parseJson(text, source)) as [string, unknown][]) {
    if (name !== 'title' && !validNames.includes(name)) {
      const advice = `Valid fields are: title, ${validNames.join(', ')}.`;
      throw new HubError('bad_data', `${source}: a ${type} has no field "${sanitizeLine(name)}". ${advice}`);
    }

    const isList = LIST_FIELDS.includes(name);
    const texts = isList && Array.isArray(value) ? (value as unknown[]) : [value];
    if (!texts.every((item) => typeof item === 'string'))
      throw new HubError('bad_data', `${source}: "${name}" must be a string.`);

    const [firstText = ''] = texts;
    if (getTypeInfo(type).fields.includes(name)) fields[name] = firstText;
    else properties[name] = isList ? texts : firstText;
  }
  return { ...properties, fields };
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
    const sourceName = jsonFile === '-' ? 'Standard input' : jsonFile;
    return parseJsonInput(type, await readFileOrStdin(jsonFile, io), sourceName);
  }

  const markdownSource = title === '-' ? '-' : file;
  if (markdownSource === undefined) return {};
  const text = await readFileOrStdin(markdownSource, io);

  // Import the Markdown parsers only now, because they are slow to load.
  const { parseNewBody, parseNewDocument } = await import('../../core/documents/authoring/entry-document');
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
  const names = getTypeInfo(type)
    .fields.filter((name) => options[name] === '-')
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
  const fields: Record<string, string> = { ...fileInput.fields };
  for (const name of getTypeInfo(type).fields) {
    const optionValue = options[name];
    if (typeof optionValue === 'string') fields[name] = optionValue;
  }
  const input = {
    type,
    title: title ?? '',
    titleGuess: fileInput.titleGuess,
    fields,
    body: options.message === undefined ? fileInput.body : [...options.message, fileInput.body ?? ''].join('\n\n'),
    isWholeText: fileInput.isWholeText,
    source: fileInput.source && { ...fileInput.source, message: options.message?.join('\n\n') },
    section: options.section ?? fileInput.section,
    priority: options.priority ?? fileInput.priority,
    id: options.id ?? fileInput.id,
    questions: options.question ?? fileInput.questions ?? [],
    about: options.about ?? fileInput.about ?? [],
    replaces: options.replaces ?? fileInput.replaces ?? [],
  };

  if (options.jsonFile === undefined) warnAboutUnreadInput(input, io);
  return input;
}
