/**
 * Converts the texts of ADRs and guidelines to inputs, for `ctx import` and for mirrors. It takes two steps, because
 * the caller looks up the dates of undated records in Git between them.
 *
 * An "input" is what an entry is written from: its type, title, fields and body. A "theme file" is one such as
 * `.context/decisions/money.md`, to which the original ctx moves entries.
 */

import { getErrorMessage } from '../../base/errors';
import type { ParsedEntries, ParsedEntry } from '../../documents/records/formats/parsed-entries';
import { createLinkResolver, type LinkResolver } from '../../documents/records/formats/rewrite-links';
import { deriveRecordId } from '../../documents/records/identity';
import { getFileNumber, getLogNumber, type RecordNumber } from '../../documents/records/number';
import { hasMark, listPossibleFields } from '../../documents/records/private-pages';
import { findClaims, type ReplacementClaim } from '../../documents/records/replacement-claims';
import { checkInputStructure, cleanInput } from '../../model/context-files/entry-input';
import { toLf } from '../../model/context-files/fields';
import { removeFrontMatterComments } from '../../model/context-files/front-matter-comments';
import { deriveId, type EntryInput } from '../../model/context-files/model';
import type { EntryType } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { classifyStatusText } from '../../model/fields/status';
import type { Sha256 } from '../../model/protocol/log-line';
import type { ImportedForms } from '../../stored-forms/imported-forms';
import { toLegacyInput } from '../../stored-forms/legacy-input';
import { addHeadingContext } from './guideline-headings';
import { parseImportFile } from './parse-file';
import { copyRecord, proposeDraft } from './record-copies';

export interface SkippedSource {
  readonly source: string;
  readonly reason: string;
  /** False for unrelated files, such as a README in an ADR folder. */
  readonly isError: boolean;
}

/** A note for the user about an imported file. */
export interface ImportNotice {
  readonly source: string;
  readonly text: string;
  /** Notices that need no review are grouped when they apply to many files. */
  readonly needsReview: boolean;
}

export interface InputFromSource extends ImportedForms<InputFromSource> {
  readonly source: string;
  /** The whole file. */
  readonly sourceText: string;
  /** Identifies the entry within its file. */
  readonly key: string;
  readonly input: EntryInput;
  /** The ID and heading that the entry had before it was moved to a theme folder. */
  readonly former?: ParsedEntry['former'];
  /** The number by which other records refer to this one. */
  readonly number?: RecordNumber | undefined;
  /** What the record says about replacements. See `linkReplacements`. */
  readonly claims?: readonly ReplacementClaim[];
}

export interface ParsedSources {
  readonly inputs: InputFromSource[];
  readonly skippedSources: SkippedSource[];
  readonly notices: ImportNotice[];
}

export interface SourceText {
  /** Leaves the comments in front matter, where one may pass for a part of a value. See `createLegacyLayout`. */
  readonly keepsComments?: boolean;
  /** The path in the project, with `/` separators. */
  readonly source: string;
  readonly text: string;
  /** Whether the user asked for this file. It is then an error if it has no entries. */
  readonly isNamed?: boolean;
}

interface SourceEntry {
  readonly source: string;
  readonly sourceText: string;
  readonly entry: ParsedEntry;
  /** The body with its links rewritten, even in a theme file, for `legacyInput`. */
  readonly legacyBody: string | undefined;
  readonly claims: readonly ReplacementClaim[];
  readonly number: RecordNumber | undefined;
  /** The file's entries by its text alone, if they differ from this one, for `earlierCopies`. */
  readonly earlierEntries?: readonly SourceEntry[];
}

const quote = (text: string): string => `"${toSingleLine(text, 60)}"`;

type SourceReport = Omit<ParsedSources, 'inputs'>;

export interface ParsedSource extends SourceReport {
  readonly entries: readonly SourceEntry[];
}

/**
 * Parses a file, and rewrites its links as paths in the project. A file that can't be parsed is skipped with an error.
 * @param exists whether the project has a file or folder
 */
export function parseSource(sourceText: SourceText, exists: (file: string) => boolean): ParsedSource {
  const report: SourceReport = { skippedSources: [], notices: [] };
  return { entries: parseEntries(sourceText, exists, report), ...report };
}

function rewriteEntry(entry: ParsedEntry, links: LinkResolver): Omit<SourceEntry, 'source' | 'sourceText'> {
  const { rewrite } = links;
  const fields = Object.fromEntries(Object.entries(entry.fields).map(([name, value]) => [name, rewrite(value)]));
  const rewrittenParts = { title: rewrite(entry.title), body: entry.body && rewrite(entry.body), fields };
  // An entry in a theme file was written for `.context`, and goes back there as it is.
  const parts = entry.former === undefined ? rewrittenParts : {};
  return {
    entry: { ...entry, ...parts, headings: entry.headings?.map(rewrite) ?? [] },
    legacyBody: rewrittenParts.body,
    claims: entry.type === 'decision' && entry.isContextFormat !== true ? findClaims(entry, links) : [],
    number: getLogNumber(entry),
  };
}

/** Reports the parts of a file that yield no entry. */
function reportSkippedTexts(
  { source, isNamed = false }: SourceText,
  { entries, skippedTexts }: ParsedEntries,
  { skippedSources, notices }: SourceReport,
): void {
  const isError = isNamed && entries.length === 0;
  for (const { description, text, isForTools } of skippedTexts) {
    if (isForTools === true) notices.push({ source, text: `skipped ${description}`, needsReview: false });
    else skippedSources.push({ source, reason: `Not imported: ${description} (${quote(text)}).`, isError });
  }

  const hasReportedSkip = skippedTexts.some(({ isForTools }) => isForTools !== true);
  if (entries.length === 0 && !hasReportedSkip)
    skippedSources.push({ source, reason: 'No decision records, learnings or conventions found.', isError });
}

/** @param entry the entry before its links are rewritten, because a path can contain a status word */
function reportUnknownStatus(entry: ParsedEntry, { source, claims }: SourceEntry, { notices }: SourceReport): void {
  const { status } = entry.fields;
  if (status === undefined || classifyStatusText(status) !== undefined) return;
  // A status may only say what the record supersedes.
  if (claims.some(({ place }) => place === 'status')) return;

  const text = `the status ${quote(entry.fields['status notes'] ?? status)} was not recognized, so the record counts as current`;
  notices.push({ source, text, needsReview: true });
}

/** Parses one file. What it skips, and what the user should review, is added to `report`. */
function parseEntries(sourceText: SourceText, exists: (file: string) => boolean, report: SourceReport): SourceEntry[] {
  const { source, text, keepsComments = false } = sourceText;
  try {
    // Every file is parsed by its text alone. An ADR is then also read as mirrors and search read it, which gives its
    // real title, number and status: its "facts".
    const visibleText = keepsComments ? text : removeFrontMatterComments(toLf(text));
    const plainFile = parseImportFile(source, visibleText);
    const adrFile = copyRecord(source, visibleText, plainFile, exists);
    const parsedFile = adrFile ?? plainFile;
    reportSkippedTexts(sourceText, parsedFile, report);

    const links = createLinkResolver(source, text, exists);
    const convert = (entry: ParsedEntry): SourceEntry => ({ source, sourceText: text, ...rewriteEntry(entry, links) });
    // The frozen reader, which keeps comments, knows no drafts.
    const isDraft = !keepsComments && hasMark(listPossibleFields(source, visibleText), 'draft');
    return parsedFile.entries.map((entry) => {
      const converted = convert(isDraft ? proposeDraft(entry) : entry);
      reportUnknownStatus(entry, converted, report);

      const facts = adrFile?.facts;
      if (facts === undefined) return converted;

      // A project may have a copy that was made from the text alone. Keep that reading too, to recognize the copy.
      const isSame = !isDraft && JSON.stringify([entry]) === JSON.stringify(plainFile.entries);
      const plainEntries = isSame ? [] : plainFile.entries.map(convert);
      const earlierEntries = plainEntries.map((plain) =>
        plain.entry.key === '' ? { ...plain, number: facts.number } : plain,
      );
      return { ...converted, claims: facts.claims, number: facts.number, earlierEntries };
    });
  } catch (error) {
    report.skippedSources.push({ source, reason: getErrorMessage(error), isError: true });
    return [];
  }
}

/** Lists the files that have an undated decision. */
export const listUndatedSources = (parsedFiles: readonly ParsedSource[]): readonly string[] => [
  ...new Set(
    parsedFiles
      .flatMap(({ entries }) => entries)
      .filter(({ entry }) => entry.type === 'decision' && entry.date === undefined)
      .map(({ source }) => source),
  ),
];

/** Creates a function that determines an entry's date, and adds a notice when the date is a guess. */
function createDateFinder(
  sourceEntries: readonly SourceEntry[],
  commitDates: ReadonlyMap<string, string>,
  now: string,
  notices: ImportNotice[],
): (sourceEntry: SourceEntry) => string {
  // Dates in other files often reveal whether the day or the month comes first.
  const dateOrders = new Set(
    sourceEntries.map(({ entry }) => entry.date?.order).filter((order) => order !== undefined),
  );

  return ({ source, entry: { type, date } }: SourceEntry): string => {
    if (date?.alternativeDay !== undefined) {
      if (dateOrders.size === 1) return dateOrders.has('month') ? date.alternativeDay : date.day;
      const text = `"${date.text}" could be ${date.day} or ${date.alternativeDay}; using the first`;
      notices.push({ source, text, needsReview: true });
    }

    if (date !== undefined || type !== 'decision') return date?.day ?? now;
    const day = commitDates.get(source);
    const text = `no date found; using ${day === undefined ? "today's date" : 'the date of the first commit'}`;
    notices.push({ source, text, needsReview: day === undefined });
    return day ?? now;
  };
}

/**
 * Derives an entry's ID from its file and its key in that file. Leaves out the project name, which could change between
 * imports.
 */
const deriveImportId = (type: EntryType, source: string, key: string, sha256: Sha256): string =>
  type === 'decision'
    ? deriveRecordId({ path: source, key }, sha256)
    : deriveId('import', type, `${source}\n${key}`, sha256);

/** Adds an ADR's own status and number, which `previousInput` lacks. Returns `input` itself if there are none. */
function addStatusAndNumber(input: EntryInput, { currentStatus, number }: ParsedEntry, source: string): EntryInput {
  // Search reads the number from the file's name, if it is there.
  const needsNumber = number !== undefined && Number(/\d+/.exec(number)?.[0]) !== getFileNumber(source)?.value;
  if (currentStatus === undefined && !needsNumber) return input;

  const addedFields: Record<string, string> = {};
  if (currentStatus !== undefined) addedFields['status'] = currentStatus;
  if (needsNumber) addedFields['record'] = number;
  return cleanInput({ ...input, fields: { ...addedFields, ...input.fields } });
}

/**
 * Builds an input, and its `ImportedForms`. Decisions record their source path, because other files refer to ADRs by
 * path.
 */
function buildInput(
  { source, sourceText, entry, legacyBody, claims, number, earlierEntries = [] }: SourceEntry,
  date: string,
  sha256: Sha256,
): InputFromSource {
  const { type, key, fields, section } = entry;
  const { title, body } = addHeadingContext(entry);
  // If the file is outside this project, any ID that it contains belongs to another project.
  const isInProject = !source.startsWith('../');
  const id = (isInProject ? entry.id : undefined) ?? deriveImportId(type, source, key, sha256);
  const isWholeText = entry.isContextFormat === true;

  const { source: writtenSource, ...otherFields } = fields;
  const fieldsWithSource =
    type === 'decision' && !isWholeText
      ? { ...otherFields, ...(writtenSource !== undefined && { 'original source': writtenSource }), source }
      : fields;

  // The other two inputs build on this one. Changing it stops existing imports from being recognized.
  const previousInput = cleanInput({ type, id, title, date, fields: fieldsWithSource, body, isWholeText, section });
  const input = addStatusAndNumber(previousInput, entry, source);
  const legacyInput = cleanInput({ ...previousInput, body: addHeadingContext({ ...entry, body: legacyBody }).body });

  return {
    source,
    sourceText,
    key,
    input,
    previousInput,
    legacyInput: toLegacyInput(legacyInput),
    former: entry.former,
    number,
    earlierCopies: earlierEntries.map((earlier) => buildInput(earlier, date, sha256)),
    claims,
  };
}

interface ConvertOptions {
  /** The timestamp for undated entries, `YYYY-MM-DD-HHMMSS`. */
  readonly now: string;
  /** The day of the first commit of each file in {@link listUndatedSources}, where it is known. */
  readonly commitDates: ReadonlyMap<string, string>;
  readonly sha256: Sha256;
}

/** Converts parsed files to inputs. Each input's ID is derived from its path. */
export function convertSources(
  parsedFiles: readonly ParsedSource[],
  { now, commitDates, sha256 }: ConvertOptions,
): ParsedSources {
  const parsedSources: ParsedSources = {
    inputs: [],
    skippedSources: parsedFiles.flatMap(({ skippedSources }) => skippedSources),
    notices: parsedFiles.flatMap(({ notices }) => notices),
  };

  const sourceEntries = parsedFiles.flatMap(({ entries }) => entries);
  const findEntryDate = createDateFinder(sourceEntries, commitDates, now, parsedSources.notices);
  for (const sourceEntry of sourceEntries) {
    const { source, entry } = sourceEntry;
    try {
      const sourceInput = buildInput(sourceEntry, findEntryDate(sourceEntry), sha256);
      checkInputStructure(sourceInput.input);
      parsedSources.inputs.push(sourceInput);
    } catch (error) {
      const reason = `${quote(entry.title)}: ${getErrorMessage(error)}`;
      parsedSources.skippedSources.push({ source, reason, isError: true });
    }
  }

  const uniqueNotices = new Map(parsedSources.notices.map((notice) => [`${notice.source}\n${notice.text}`, notice]));
  return { ...parsedSources, notices: [...uniqueNotices.values()] };
}
