/** Reads the file of search questions for `ctx review --answers <file>`. */
import fsp from 'node:fs/promises';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import {
  decodeSpreadsheet,
  parseSpreadsheet,
  type SheetLayout,
  type SheetRecord,
} from '../../core/command-line/spreadsheet';
import { isEntryId } from '../../core/entry/entry';
import { rethrowFileError } from '../../core/machine/files/file-errors';
import { readFileOrStdin } from './add-input';

const LAYOUT: SheetLayout = {
  keyHeaders: ['entryid', 'id', 'entry'],
  valueHeader: /^(?:(?:search|first|second|third)?questions?|q|answers?|fragen?)\d*$/,
  expectedColumns: '"id" and "question"',
  isKey: isEntryId,
};

/**
 * Returns each row's entry ID and questions.
 * @param source a path, or `-` for standard input
 * @throws HubError `bad_data` if any row is incomplete
 */
export async function readAnswersFile(source: string, io: ProgramIo): Promise<readonly SheetRecord[]> {
  const file = path.resolve(io.cwd, source);
  const [sourceLabel, text] =
    source === '-'
      ? ['Standard input', await readFileOrStdin(source, io)]
      : [source, decodeSpreadsheet(await fsp.readFile(file).catch(rethrowFileError('read', file)))];
  const records = parseSpreadsheet(text, sourceLabel, LAYOUT);
  const incompleteRecord = records.find(({ key, values }) => key === '' || values.length === 0);
  if (incompleteRecord === undefined) return records;
  throw new HubError(
    'bad_data',
    `${sourceLabel}, line ${incompleteRecord.line}, has no ${incompleteRecord.key === '' ? 'ID' : 'question'}. ` +
      'Each line needs an ID and its questions, separated by tabs, commas or semicolons.',
  );
}
