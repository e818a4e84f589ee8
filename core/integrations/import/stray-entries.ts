/** Finds the files in `.context` that have entries or a rule, but a path at which ctx doesn't read them. */

import path from 'node:path';
import { isInThemeFolder } from '../../documents/records/formats/source-locations';
import { isHistoricFolder, isInFolder } from '../../documents/records/paths';
import { parseText } from '../../model/context-files/add-inputs';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry';
import { getTypeInfo } from '../../model/entry/entry-types';
import { findTypoOf } from '../../rules/base/misspellings';
import { RULES_CONFIG_FILE, RULES_DIR } from '../../rules/formats/model';

export interface StrayFile {
  readonly file: string;
  /** The words that follow the file's name. */
  readonly advice: string;
}

/** Returns the texts of files, by their paths in the project. A file that is too large or unreadable may be missing. */
export type TextReader = (files: readonly string[], maxBytes: number) => Promise<ReadonlyMap<string, string>>;

/** Everyday commands run this search, so it reads only so many files. */
const MAX_FILES = 200;
const MAX_LIKELY_FILE_BYTES = 4 * 1024 * 1024;
const MAX_OTHER_FILE_BYTES = 64 * 1024;

/** Matches a dated heading, an ID comment or a task's date, at least one of which every entry that ctx writes has. */
const ENTRY_MARK = /^#{1,6} +\[\d{4}-\d\d-\d\d|<!-- ctx:id=|#added:\d{4}/m;

/** The folders that ctx reads or writes by other means. */
const OWN_FOLDER = /^(?:hub|entries|followed|images)$/i;
/** The folders in which the original ctx keeps transcripts, templates and the like. They often quote entries. */
const ORIGINAL_FOLDER =
  /^(?:journal(?:-\w+)?|sessions|handovers|memory|state|logs|templates|prompts|hooks|skills|steering|ingest|kb|site)$/i;
/** The original ctx writes its invariants as a checklist. */
const ORIGINAL_CHECKLIST = '.context/constitution.md';

/**
 * Whether a folder's files are there on purpose.
 * @param folder such as `.context/archive`
 */
export function isKeptFolder(folder: string): boolean {
  const name = path.posix.basename(folder);
  if (/^(?:\.|node_modules$|archive[ds]?$)/i.test(name) || isHistoricFolder(name)) return true;
  if (folder === RULES_DIR || isInThemeFolder(`${folder}/`)) return true;
  return getDepth(folder) === 1 && (OWN_FOLDER.test(name) || ORIGINAL_FOLDER.test(name));
}

const getDepth = (file: string): number => file.split('/').length - 1;

function isNamedAfter(name: string, knownNames: readonly string[]): boolean {
  const words = name.toLowerCase().match(/\p{L}+/gu) ?? [];
  return words.some((word) => knownNames.includes(word) || findTypoOf(word, knownNames) !== undefined);
}

/** Lists the types that a file's name, or else its folder's name, suggests. */
function listNamedTypes(file: string): readonly EntryType[] {
  return file
    .split('/')
    .slice(-2)
    .toReversed()
    .flatMap((name) =>
      ENTRY_TYPES.filter(
        (type) =>
          isNamedAfter(name, [type, getTypeInfo(type).plural.toLowerCase()]) ||
          (type === 'task' && /\bto[-_ ]?dos?\b/i.test(name)),
      ),
    );
}

/** Whether a file is in a misspelled `.context/rules`. */
function isInRuleLikeFolder(file: string): boolean {
  const [, folder = ''] = file.toLowerCase().split('/');
  return getDepth(file) > 1 && ['rules', 'rule'].includes(folder);
}

/** Whether most of a text's lines are checkboxes. A document that merely has a checklist isn't a list of tasks. */
function isTaskList(text: string): boolean {
  const lines = text.split('\n').filter((line) => /^[^\s#]/.test(line));
  return lines.filter((line) => /^[-*+] +\[[ xX-]\] /.test(line)).length > lines.length / 2;
}

/** Any list reads as conventions, so a file counts only if its path or its form shows that it is meant for ctx. */
function adviseOnEntries(file: string, text: string): string | undefined {
  const hasEntries = (type: EntryType): boolean => parseText(type, text).document.entries.length > 0;
  const likelyTypes = [...listNamedTypes(file)];
  if (file.toLowerCase() !== ORIGINAL_CHECKLIST && isTaskList(text)) likelyTypes.push('task');
  const likelyType = likelyTypes.find(hasEntries);
  if (likelyType !== undefined) return `is not read. Move its entries to ${getTypeInfo(likelyType).file}.`;

  if (!ENTRY_MARK.test(text) || !ENTRY_TYPES.some(hasEntries)) return undefined;
  const mainFiles = ENTRY_TYPES.map((type) => getTypeInfo(type).file).join(', ');
  return `is not read. Move its entries to one of ${mainFiles}.`;
}

/** Reads the files whose paths suggest entries first, and then those nearest to `.context`. */
async function readCandidates(files: readonly string[], read: TextReader): Promise<ReadonlyMap<string, string>> {
  const likelyFiles = new Set(
    files.filter((file) => getDepth(file) === 1 || isInRuleLikeFolder(file) || listNamedTypes(file).length > 0),
  );
  const nearestFirst = files.toSorted().sort((a, b) => getDepth(a) - getDepth(b));
  const firstFiles = nearestFirst.filter((file) => likelyFiles.has(file)).slice(0, MAX_FILES);
  const otherFiles = nearestFirst.filter((file) => !likelyFiles.has(file)).slice(0, MAX_FILES - firstFiles.length);
  return new Map([
    ...(await read(firstFiles, MAX_LIKELY_FILE_BYTES)),
    ...(await read(otherFiles, MAX_OTHER_FILE_BYTES)),
  ]);
}

async function adviseOnFile(file: string, text: string): Promise<string | undefined> {
  const ruleAdvice = `is not read. If it is a rule, move it to ${RULES_DIR}.`;
  if (isInRuleLikeFolder(file)) return ruleAdvice;
  if (text.trimStart().startsWith('---') && (await import('./stray-rules')).hasRuleSettings(text)) return ruleAdvice;
  return adviseOnEntries(file, text);
}

/** @param files the project's text files in `.context`, apart from the main files and those in kept folders */
export async function findStrayFiles(files: readonly string[], read: TextReader): Promise<readonly StrayFile[]> {
  const strayFiles: StrayFile[] = [];
  for (const [file, text] of await readCandidates(files, read)) {
    const advice = await adviseOnFile(file, text);
    if (advice !== undefined) strayFiles.push({ file, advice });
  }
  if (strayFiles.length === 0) return [];

  const configText = (await read([RULES_CONFIG_FILE], MAX_LIKELY_FILE_BYTES)).get(RULES_CONFIG_FILE);
  if (configText === undefined) return strayFiles;
  const ruleFolders = (await import('./stray-rules')).listExtraRuleFolders(configText);
  return strayFiles.filter(({ file }) => !ruleFolders.some((folder) => isInFolder(file, folder)));
}
