/** Reads the text of a new entry from flags, a Markdown file, a JSON file or standard input. Flags take precedence. */
import fsp from 'node:fs/promises';
import path from 'node:path';
import { parseContent } from '../../core/markdown/draft';
import type { Draft } from '../../core/markdown/model';
import type { EntryType } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { toFileError } from '../../core/machine/files/file-errors';
import type { ProgramIo } from '../../core/base/program-io';
import { type JsonFlag, sanitizeLine } from '../common/output';

/**
 * The options as parsed by Commander, which turns `--json-file` into `jsonFile`. Each entry type adds options for its
 * own fields.
 */
export interface AddFlags extends JsonFlag {
  readonly [field: string]: unknown;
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

interface EntryInput extends Omit<Draft, 'type' | 'date'> {
  readonly questions: readonly string[];
  readonly about: readonly string[];
  /** The IDs of the entries that this one replaces. */
  readonly replaces: readonly string[];
}

const utf8 = new TextDecoder('utf-8', { fatal: true });

export async function readFileOrStdin(source: string, io: ProgramIo): Promise<string> {
  if (source === '-') {
    if (io.stdinIsTty)
      throw new HubError('usage', 'Standard input is a terminal. Pipe the entry in, or specify a file.');
    return io.readStdin();
  }
  const file = path.resolve(io.cwd, source);
  try {
    return utf8.decode(await fsp.readFile(file));
  } catch (error) {
    if (error instanceof TypeError) throw new HubError('bad_data', `${file} is not UTF-8 text.`, { cause: error });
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
const LISTS = ['questions', 'about', 'replaces'];

/**
 * Parses JSON input, whose field names match the option names. Unknown fields are rejected, so that a typo can't
 * silently drop text.
 */
function inputOfJson(type: EntryType, text: string, source: string): Partial<EntryInput> {
  const names = [...getTypeInfo(type).fields, 'body', 'id', 'section', 'priority', ...LISTS];
  const own: Record<string, string | readonly string[]> = {};
  const fields: Record<string, string> = {};
  for (const [name, value] of Object.entries(parseJson(text, source)) as [string, unknown][]) {
    if (name !== 'title' && !names.includes(name)) {
      const known = `Valid fields are: title, ${names.join(', ')}.`;
      throw new HubError('bad_data', `${source}: a ${type} has no field "${sanitizeLine(name)}". ${known}`);
    }
    const isList = LISTS.includes(name);
    const texts = isList && Array.isArray(value) ? (value as unknown[]) : [value];
    if (!texts.every((each) => typeof each === 'string'))
      throw new HubError('bad_data', `${source}: "${name}" must be a string.`);
    const [first = ''] = texts;
    if (getTypeInfo(type).fields.includes(name)) fields[name] = first;
    else own[name] = isList ? texts : first;
  }
  return { ...own, fields };
}

async function readGiven(
  type: EntryType,
  title: string | undefined,
  { file, jsonFile }: AddFlags,
  io: ProgramIo,
): Promise<Partial<EntryInput>> {
  if (title === '-' && (file ?? jsonFile) !== undefined) {
    const what = 'The title "-" reads standard input. It cannot be combined with --file or --json-file.';
    throw new HubError('usage', what);
  }
  if (jsonFile !== undefined)
    return inputOfJson(type, await readFileOrStdin(jsonFile, io), jsonFile === '-' ? 'Standard input' : jsonFile);
  const markdown = title === '-' ? '-' : file;
  if (markdown === undefined) return {};
  const text = await readFileOrStdin(markdown, io);
  // A Markdown file often starts with a heading.
  if (title === undefined || title === '-') return parseContent(type, text.replace(/^(\uFEFF?\s*)#{1,6}[ \t]+/, '$1'));
  // The title came from the command line, so the whole file is the body.
  return parseContent(type, `${title}\n\n${text}`);
}

export async function readEntryInput(type: EntryType, named: string | undefined, options: AddFlags, io: ProgramIo) {
  const given = await readGiven(type, named, options, io);
  const title = named === undefined || named === '-' ? given.title : named;
  if (title === undefined) throw new HubError('usage', `A ${type} needs a title: ctx add ${type} "…" (see --help).`);
  const fields: Record<string, string> = { ...given.fields };
  for (const name of getTypeInfo(type).fields) {
    const flag = options[name];
    if (typeof flag === 'string') fields[name] = flag;
  }
  return {
    title,
    fields,
    body: given.body,
    section: options.section ?? given.section,
    priority: options.priority ?? given.priority,
    id: options.id ?? given.id,
    questions: options.question ?? given.questions ?? [],
    about: options.about ?? given.about ?? [],
    replaces: options.replaces ?? given.replaces ?? [],
  };
}
