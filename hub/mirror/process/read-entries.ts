/**
 * Reads the entries in the `.context` folder of a mirrored commit, as a user's checkout reads them from its files.
 *
 * A mirror retires an entry that is no longer there. So this also reports "doubts": problems, such as a merge conflict,
 * that may hide entries which nobody has deleted.
 */

import path from 'node:path';
import { createLineCounter, getLineNumberAt } from '../../../core/base/blocks';
import { HubError } from '../../../core/base/errors';
import { describeDuplicateId } from '../../../core/client/project/duplicate-ids';
import { type ImportHistory, parseImportHistory } from '../../../core/client/project/import-history';
import { getLocalId } from '../../../core/client/project/local-entries';
import {
  isMainFileName,
  mayBeStrayFile,
  CONTEXT_DIR,
  isEntryFileName,
} from '../../../core/client/project/project-directory';
import { isInThemeFolder } from '../../../core/documents/records/formats/source-locations';
import { isInFolder, listParents } from '../../../core/documents/records/paths';
import { findPrivateFile } from '../../../core/documents/records/private-files';
import { findStrayFiles, isKeptFolder, type TextReader } from '../../../core/integrations/import/stray-entries';
import { parseText } from '../../../core/model/context-files/add-inputs';
import { findHiddenTextProblems } from '../../../core/model/context-files/diagnose';
import { isDerivedId } from '../../../core/model/context-files/model';
import { getSharedContent } from '../../../core/model/context-files/parse';
import { findUnparsedText } from '../../../core/model/context-files/unparsed-text';
import { ENTRY_TYPES, type EntryType, getTitle, isEntryId } from '../../../core/model/entry/entry';
import { getTypeInfo } from '../../../core/model/entry/entry-types';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { getContentWithComments } from '../../../core/stored-forms/shares/legacy-text';
import { MAX_TIP_BYTES } from '../limits';
import type { FileProblem } from '../messages';
import { isPrivateItem, type TipItem } from '../tip/tip';
import { LINK_MESSAGE, type TipFiles, tryRead } from '../tip/tip-files';

const ENTRIES_DIR = `${CONTEXT_DIR}/entries`;

/** How many loose sections (headings with text that belongs to no entry) are reported for each file. */
const MAX_REPORTED_SECTIONS = 10;

const MISPLACED_MESSAGE = "It isn't read. An entry file must end in .md, and be in its type's folder.";

/** Matches a text file other than a README. */
const DOCUMENT_FILE = /(?<!\/readme)\.(?:md|markdown|mdx|txt)$/i;

const isInEntriesDir = (file: string): boolean =>
  isInFolder(file, CONTEXT_DIR) && isInFolder(file.toLowerCase(), ENTRIES_DIR);

export const getMainFile = (type: EntryType): string => `${CONTEXT_DIR}/${getTypeInfo(type).file}`;
export const getEntryFolder = (type: EntryType): string => `${ENTRIES_DIR}/${getTypeInfo(type).plural.toLowerCase()}`;

export interface TipEntries {
  readonly items: readonly TipItem[];
  /** The path that each imported decision came from, by ID. */
  readonly copyPaths: ReadonlyMap<string, string>;
  readonly importHistory: ImportHistory;
  readonly problems: readonly FileProblem[];
  /** For each type, a problem that may hide some of its entries. */
  readonly doubts: ReadonlyMap<EntryType, FileProblem>;
  /** Finds the file that an entry was moved to, if ctx doesn't read that file. */
  readonly findMove: (content: string) => FileProblem | undefined;
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function decode(bytes: Buffer): string {
  try {
    return decoder.decode(bytes);
  } catch (cause) {
    throw new HubError('bad_data', 'The file is not UTF-8 text. Save it as UTF-8.', { cause });
  }
}

/**
 * @param reportDoubt gets each problem that may hide an entry
 * @param reportProblem gets the other problems
 */
function parseEntryFile(
  type: EntryType,
  bytes: Buffer,
  reportDoubt: (message: string) => void,
  reportProblem: typeof reportDoubt,
) {
  const { text, outline, document } = parseText(type, decode(bytes));
  const getLine = createLineCounter(text);
  const [conflict] = document.conflicts;
  if (conflict !== undefined)
    throw new HubError('bad_data', `Line ${getLine(conflict.start)}: Unresolved merge conflict.`);

  const problems = findHiddenTextProblems(document, text, outline);
  const problem = problems.find(({ code }) => code !== 'loose-section');

  // A mirror can't ask anyone what to do with a loose section, so its entry is published without it.
  const sections = problems.filter(({ code }) => code === 'loose-section').slice(0, MAX_REPORTED_SECTIONS);
  // Text that the parser ignores may be an entry whose heading was damaged, which mustn't count as deleted. If the file
  // has no such text, as when each section is only about the file, no entry can be hidden.
  const mayHideEntry = sections.length > 0 && findUnparsedText(document, text, outline).length > 0;
  const reportSection = mayHideEntry ? reportDoubt : reportProblem;
  for (const { span, message } of sections) reportSection(`Line ${getLine(span.start)}: ${message}`);
  if (problem !== undefined) reportDoubt(`Line ${getLineNumberAt(text, problem.span.start)}: ${problem.message}`);

  // Stop before an entry with an unclosed fence or comment. It would be published with all the entries below it.
  const end = problem?.code.startsWith('unclosed') === true ? problem.span.start : Infinity;
  return document.entries.filter(({ span }) => span.end <= end);
}

/** Creates a function that looks for an entry's title in the files that ctx doesn't read. */
async function createMoveFinder(files: TipFiles, unreadFiles: readonly string[]): Promise<TipEntries['findMove']> {
  const texts = [...(await files.read(unreadFiles, MAX_TIP_BYTES))].map(([file, read]) => ({
    file,
    text: tryRead(read)?.toString() ?? '',
  }));
  return (content) => {
    const { file } = texts.find(({ text }) => text.includes(getTitle(content))) ?? {};
    if (file === undefined) return undefined;
    const message = 'It has entries that were moved there, and is not read. Run "ctx import", and commit the result.';
    return { file, message: isInThemeFolder(file) ? message : MISPLACED_MESSAGE };
  };
}

async function listStrayFiles(files: TipFiles): Promise<FileProblem[]> {
  const isInKeptFolder = (file: string): boolean =>
    listParents(file).some((folder) => folder.startsWith(`${CONTEXT_DIR}/`) && isKeptFolder(folder));
  const candidates = files.paths.filter(
    (file) => isInFolder(file, CONTEXT_DIR) && mayBeStrayFile(file) && !isInKeptFolder(file),
  );
  const readTexts: TextReader = async (paths, maxBytes) =>
    new Map([...(await files.read(paths, maxBytes))].map(([file, read]) => [file, tryRead(read)?.toString() ?? '']));
  return (await findStrayFiles(candidates, readTexts)).map(({ file, advice }) => ({ file, message: `It ${advice}` }));
}

function findCopyPaths(items: readonly TipItem[], history: ImportHistory): ReadonlyMap<string, string> {
  const copyPaths = new Map<string, string>();
  for (const item of items) {
    const file = history.get(item.id)?.source ?? (isDerivedId(item.id) ? findRecordPath(item) : undefined);
    if (item.type === 'decision' && file !== undefined) copyPaths.set(item.id, file);
  }
  return copyPaths;
}

export async function readTipEntries(files: TipFiles, project: string): Promise<TipEntries> {
  // Read which entries were imported, and from where.
  const historyFile = await files.readOne(`${CONTEXT_DIR}/imported.jsonl`, MAX_TIP_BYTES);
  const problems: FileProblem[] = [];
  const reportHistory = (message: string): number => problems.push({ file: `${CONTEXT_DIR}/imported.jsonl`, message });
  const historyBytes = historyFile && tryRead(historyFile, reportHistory);
  const history = parseImportHistory(historyBytes?.toString() ?? '');

  const doubts = new Map<EntryType, FileProblem>();
  const reportDoubt = (type: EntryType, problem: FileProblem): void => {
    problems.push(problem);
    doubts.set(type, problem);
  };

  // Read each type's main file, and the files in its folder. Hidden files are ignored.
  const unreadFiles = new Set(files.paths.filter((file) => isInEntriesDir(file) && !file.includes('/.')));
  const topFiles = files.paths.filter((file) => path.posix.dirname(file) === CONTEXT_DIR);
  const allItems: TipItem[] = [];
  for (const type of ENTRY_TYPES) {
    const folder = getEntryFolder(type);
    const isLinkOnPath = (file: string): boolean => files.isLink(file) && isInFolder(folder, file.toLowerCase());
    const link = files.findLink(folder) ?? [...unreadFiles].find(isLinkOnPath);
    if (link !== undefined) reportDoubt(type, { file: link, message: LINK_MESSAGE });

    const entryFiles = [...unreadFiles].filter(
      (file) =>
        file.toLowerCase().startsWith(`${folder}/`) &&
        (isEntryFileName(path.posix.basename(file)) || files.isLink(file)),
    );
    const mainFiles = new Set([
      getMainFile(type),
      ...topFiles.filter((file) => isMainFileName(path.posix.basename(file), type)),
    ]);
    for (const [file, read] of await files.read([...mainFiles, ...entryFiles], MAX_TIP_BYTES)) {
      unreadFiles.delete(file);
      const onDoubt = (message: string): void => reportDoubt(type, { file, message });
      const onProblem = (message: string): void => void problems.push({ file, message });
      const fileEntries = tryRead(() => parseEntryFile(type, read(), onDoubt, onProblem), onDoubt) ?? [];
      const isPrivate = fileEntries.length > 0 && findPrivateFile({ file, text: decode(read()) }) !== undefined;
      for (const entry of fileEntries) {
        const id = getLocalId(entry, project);
        if (!isEntryId(id)) {
          onDoubt('An entry has an invalid ID. Remove its ID comment.');
          continue;
        }
        const isGuideline = type === 'convention' && history.has(id);
        const content = getSharedContent(entry);
        // A list item with only a comment has nothing for readers.
        if (content === '') continue;
        const formerContents = [getContentWithComments(entry)].filter((text) => text !== content);
        const { date } = entry;
        allItems.push({ kind: 'entry', id, type, content, formerContents, file, date, isGuideline, isPrivate });
      }
    }
  }

  // Report the documents that are left. An entry that seems deleted may have been moved to one of them.
  const misplacedFiles = [...unreadFiles].filter((file) => DOCUMENT_FILE.test(file));
  for (const file of misplacedFiles) problems.push({ file, message: MISPLACED_MESSAGE });
  problems.push(...(await listStrayFiles(files)));
  const findMove = await createMoveFinder(files, [...misplacedFiles, ...files.paths.filter(isInThemeFolder)]);

  // Of identical copies of an entry, the first or a private one is used. Different texts with one ID are all left out.
  const items: TipItem[] = [];
  for (const group of Map.groupBy(allItems, ({ id }) => id).values()) {
    const isSameText = new Set(group.map(({ type, content }) => `${type} ${content}`)).size === 1;
    if (isSameText) items.push(...[...group.filter(isPrivateItem), ...group].slice(0, 1));
    else for (const { type, file } of group) reportDoubt(type, { file, message: describeDuplicateId(group) });
  }

  const copyPaths = findCopyPaths(items, history);
  return { items, copyPaths, importHistory: history, problems, doubts, findMove };
}
