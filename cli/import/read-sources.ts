/** Reads source files in other formats and converts their entries to drafts. */
import fs from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { readFirstCommitDates } from '../../core/git/file-history';
import type { ProjectPaths } from '../../core/client/project/project-directory';
import { checkDraftStructure, cleanDraft } from '../../core/markdown/draft';
import { toLegacyDraft } from '../../core/markdown/legacy-draft';
import { deriveId, type Draft } from '../../core/markdown/model';
import { HubError } from '../../core/base/errors';
import { classifyStatusText } from '../../core/entry/status';
import { getFileNumber } from '../../core/search/record-numbers';
import { toSingleLine } from '../../core/entry/untrusted-text';
import { addHeadingContext } from '../../core/import/guideline-headings';
import type { ParsedEntry } from '../../core/import/parsed-entries';
import { isImportable } from '../../core/import/source-locations';
import { parseImportFile } from '../../core/import/parse-file';
import { MAX_CONTENT_BYTES } from '../../core/base/limits';
import { asHubError } from '../../core/machine/files/file-errors';
import { readRegularFile } from '../../core/machine/files/regular-file';
import { sha256 } from '../../core/machine/files/sha256';
import { detectBomEncoding } from '../../core/rules/base/decode';
import { instructionEdit } from '../../core/client/agent-files/instruction-block';
import { createLinkRewriter } from './rewrite-links';
import { getCommittedPath, type SourceFile } from './source-files';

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

export interface DraftFromSource {
  readonly source: string;
  readonly draft: Draft;
  /** What 0.4.0 and earlier imported from the same text. */
  readonly legacyDraft?: Draft | undefined;
  /** What 0.5.0 imported. It gave every current record the status "Accepted", and dropped the number in a heading. */
  readonly previousDraft?: Draft | undefined;
  readonly former?: ParsedEntry['former'];
}

export interface ParsedSources {
  readonly drafts: DraftFromSource[];
  readonly skippedSources: SkippedSource[];
  readonly notices: ImportNotice[];
}

/** Decodes UTF-8, or UTF-16 with a byte order mark (common on Windows). Legacy encodings can't be detected reliably. */
function decode(bytes: Buffer): string {
  try {
    // Text that was copied from a terminal may contain color codes.
    return stripVTControlCharacters(new TextDecoder(detectBomEncoding(bytes), { fatal: true }).decode(bytes));
  } catch (error) {
    throw new HubError('bad_data', 'The file is not UTF-8 text. Save it as UTF-8 and try again.', { cause: error });
  }
}

async function readSourceText(file: string): Promise<string> {
  const bytes = (await readRegularFile(file))?.bytes ?? Buffer.alloc(0);
  if (bytes.length > MAX_CONTENT_BYTES)
    throw new HubError('too_large', `The file is larger than ${MAX_CONTENT_BYTES} bytes.`);
  // The block that `ctx agent install` writes must not be imported as a project convention.
  return instructionEdit.remove(decode(bytes)) ?? '';
}

interface SourceEntry {
  readonly source: string;
  readonly entry: ParsedEntry;
  /** The body with its links rewritten, which 0.4.0 and earlier also did in theme files. */
  readonly legacyBody: string | undefined;
}

const quote = (text: string): string => `"${toSingleLine(text, 60)}"`;

async function readSource(
  root: string,
  sourceFile: SourceFile,
  { skippedSources, notices }: ParsedSources,
): Promise<SourceEntry[]> {
  const { file, isNamed, isIgnored, source } = sourceFile;
  const skipSource = (reason: string, isError = false): number => skippedSources.push({ source, reason, isError });
  if (isIgnored === true) {
    skipSource('Not imported, because Git ignores it. To import it, pass its path.');
    return [];
  }
  // Allow files without an extension, such as `.cursorrules`.
  if (!isNamed && path.extname(file) !== '' && !isImportable(file)) {
    skipSource(`Not imported: ctx reads Markdown, AsciiDoc and reStructuredText, but not ${path.extname(file)}.`);
    return [];
  }
  try {
    const text = await readSourceText(file);
    const parsedFile = parseImportFile(source, text);
    for (const { description, text: skippedText, isForTools } of parsedFile.skippedTexts) {
      if (isForTools === true) notices.push({ source, text: `skipped ${description}`, needsReview: false });
      else
        skipSource(`Not imported: ${description} (${quote(skippedText)}).`, isNamed && parsedFile.entries.length === 0);
    }
    const hasReportedSkip = parsedFile.skippedTexts.some(({ isForTools }) => isForTools !== true);
    if (parsedFile.entries.length === 0 && !hasReportedSkip)
      skipSource('No decision records, learnings or conventions found.', isNamed);
    const rewriteLinks = createLinkRewriter(source, text, (target) => fs.existsSync(path.join(root, target)));
    for (const { fields } of parsedFile.entries) {
      const { status } = fields;
      if (status === undefined || classifyStatusText(status) !== undefined) continue;
      const warning = `the status ${quote(status)} was not recognized, so the record counts as current`;
      notices.push({ source, text: warning, needsReview: true });
    }
    return parsedFile.entries.map((entry) => {
      const fields = Object.fromEntries(
        Object.entries(entry.fields).map(([name, value]) => [name, rewriteLinks(value)]),
      );
      const rewrittenParts = { title: rewriteLinks(entry.title), body: entry.body && rewriteLinks(entry.body), fields };
      const headings = entry.headings?.map(rewriteLinks) ?? [];
      // An entry in a theme file was written for `.context`, and goes back there as it is.
      const parts = entry.former === undefined ? rewrittenParts : {};
      return { source, entry: { ...entry, ...parts, headings }, legacyBody: rewrittenParts.body };
    });
  } catch (error) {
    skipSource(asHubError(error).message, true);
    return [];
  }
}

/** Returns the date of the first commit of each file that has an undated decision. */
async function readMissingDates(
  sourceEntries: readonly SourceEntry[],
  root: string,
): Promise<ReadonlyMap<string, string>> {
  const undatedEntries = sourceEntries.filter(({ entry }) => entry.type === 'decision' && entry.date === undefined);
  const files = [...new Set(undatedEntries.map(({ source }) => source))].filter((source) => !source.startsWith('../'));
  return files.length === 0 ? new Map() : readFirstCommitDates(root, files.map(getCommittedPath));
}

/** Creates a function that determines an entry's date, and adds a notice when the date is a guess. */
function createDateFinder(
  sourceEntries: readonly SourceEntry[],
  commitDates: ReadonlyMap<string, string>,
  now: string,
  notices: ImportNotice[],
): (sourceEntry: SourceEntry) => string {
  // Dates in other files often reveal whether the day or the month comes first.
  const dateOrders = new Set(sourceEntries.flatMap(({ entry }) => entry.date?.order ?? []));
  return ({ source, entry: { type, date } }: SourceEntry): string => {
    if (date?.alternativeDay !== undefined) {
      if (dateOrders.size === 1) return dateOrders.has('month') ? date.alternativeDay : date.day;
      const text = `"${date.text}" could be ${date.day} or ${date.alternativeDay}; using the first`;
      notices.push({ source, text, needsReview: true });
    }
    if (date !== undefined || type !== 'decision') return date?.day ?? now;
    const day = commitDates.get(getCommittedPath(source));
    const text = `no date found; using ${day === undefined ? "today's date" : 'the date of the first commit'}`;
    notices.push({ source, text, needsReview: day === undefined });
    return day ?? now;
  };
}

/** Builds a draft. Decisions record their source path, because other files refer to ADRs by path. */
function buildDraft({ source, entry, legacyBody }: SourceEntry, date: string): DraftFromSource {
  const { type, key, fields, section } = entry;
  const { title, body } = addHeadingContext(entry);
  // If the file is outside this project, any ID that it contains belongs to another project.
  const isInProject = !source.startsWith('../');
  // Leave out the project name, which could change between imports.
  const id = (isInProject ? entry.id : undefined) ?? deriveId('import', type, `${source}\n${key}`, sha256);
  const isWholeText = entry.isContextFormat === true;
  const { source: ownSource, ...otherFields } = fields;
  const fieldsWithSource =
    type === 'decision' && !isWholeText
      ? { ...otherFields, ...(ownSource !== undefined && { 'original source': ownSource }), source }
      : fields;
  const previousDraft = cleanDraft({ type, id, title, date, fields: fieldsWithSource, body, isWholeText, section });
  const { currentStatus: status, number } = entry;
  // Search reads the number from the file's name, if it is there.
  const needsNumber = number !== undefined && Number(/\d+/.exec(number)?.[0]) !== getFileNumber(source)?.value;
  const addedFields = { ...(status !== undefined && { status }), ...(needsNumber && { record: number }) };
  const isSame = Object.keys(addedFields).length === 0;
  const draft = isSame
    ? previousDraft
    : cleanDraft({ ...previousDraft, fields: { ...addedFields, ...previousDraft.fields } });
  checkDraftStructure(draft);
  const legacyDraft = cleanDraft({ ...previousDraft, body: addHeadingContext({ ...entry, body: legacyBody }).body });
  return { source, draft, previousDraft, legacyDraft: toLegacyDraft(legacyDraft), former: entry.former };
}

interface ReadOptions {
  /** The timestamp for undated entries, `YYYY-MM-DD-HHMMSS`. */
  readonly now: string;
  /** Whether to use `now` for undated decisions too, instead of searching the Git history. */
  readonly skipCommitDates?: boolean;
  readonly signal: AbortSignal;
}

/** Reads source files into drafts. */
export async function readSources(
  paths: ProjectPaths,
  files: readonly SourceFile[],
  { now, skipCommitDates = false, signal }: ReadOptions,
): Promise<ParsedSources> {
  const parsedSources: ParsedSources = { drafts: [], skippedSources: [], notices: [] };
  const sourceEntries: SourceEntry[] = [];
  for (const sourceFile of files) {
    signal.throwIfAborted();
    for (const sourceEntry of await readSource(paths.root, sourceFile, parsedSources)) sourceEntries.push(sourceEntry);
  }
  const commitDates = skipCommitDates ? new Map<string, string>() : await readMissingDates(sourceEntries, paths.root);
  const findEntryDate = createDateFinder(sourceEntries, commitDates, now, parsedSources.notices);
  for (const sourceEntry of sourceEntries) {
    const { source, entry } = sourceEntry;
    try {
      parsedSources.drafts.push(buildDraft(sourceEntry, findEntryDate(sourceEntry)));
    } catch (error) {
      parsedSources.skippedSources.push({
        source,
        reason: `${quote(entry.title)}: ${asHubError(error).message}`,
        isError: true,
      });
    }
  }
  const uniqueNotices = new Map(parsedSources.notices.map((notice) => [`${notice.source}\n${notice.text}`, notice]));
  return { ...parsedSources, notices: [...uniqueNotices.values()] };
}
