/**
 * Parses one file into its decision records: their text as Markdown, and "facts" such as the title, status and date.
 * Start at `readRecordFile`.
 *
 * A file is usually one record, but a "log" such as `DECISIONS.md` has many. Some facts are also read in the
 * forms that hubs may have stored (see `FormerFacts`).
 */

import { blankLooseFence } from '../../base/code-fence';
import { HubError } from '../../base/errors';
import { getParent } from '../../base/parent-folder';
import { removeDocumentComments } from '../../model/context-files/comments';
import type { FoundDate } from '../../model/context-files/dates';
import { toLf } from '../../model/context-files/fields';
import { splitFrontMatter } from '../../model/context-files/front-matter';
import { removeFrontMatterComments } from '../../model/context-files/front-matter-comments';
import { markReplacementLimits } from '../../model/fields/replacement-limits';
import { classifyStatusText } from '../../model/fields/status';
import { addCommentedFacts, type FormerFacts, undoMenuRemoval } from '../../stored-forms/record-readings';
import type { Candidate } from './candidates';
import { explainsRecords } from './explanation';
import { readContextEntries } from './formats/context-entries';
import { readDecisionChapter, readDecisionLog } from './formats/decision-log';
import { convertRecordToDecision, PROPERTY_SECTION, type RecordParts, splitRecord } from './formats/decision-record';
import { classifyFieldName, normalizeFieldName } from './formats/field-names';
import { readFrontMatter } from './formats/front-matter-fields';
import { addFieldHeadings } from './formats/inferred-headings';
import { findLabeledParts, type LabeledPart, separateStatusLines } from './formats/labels';
import { convertToMarkdown } from './formats/markup-to-markdown';
import { makeKeysUnique, type ParsedEntry } from './formats/parsed-entries';
import { createLinkResolver } from './formats/rewrite-links';
import { findHeadings } from './formats/section-tree';
import { isOnlyPointer, normalizeText } from './formats/source-text';
import { getLogNumber } from './number';
import { getName, isLogName, isSerialName } from './paths';
import type { PageMark } from './private-pages';
import { readAbout, readAuthors } from './properties';
import type { DecisionRecord } from './record';
import { type DateOrder, findDateOrder } from './record-date';
import { findClaims } from './replacement-claims';
import type { ClaimingRecord } from './replacements';
import { countRecordLinks, isIndexText, isRecordTemplate, listSections } from './shape';
import { findStatusText, listNoticeHeadings, readStatus } from './status';
import { correctAsReleased, correctStatus, findHeadNotice, removeTemplateText } from './status-corrections';
import { summarize } from './summary';
import { readTitle } from './title';

type StatusFacts = Pick<ClaimingRecord, 'status' | 'stage' | 'claims'>;

/** What a record says by itself, before it is linked to others. */
export interface RecordFacts
  extends
    ClaimingRecord,
    FormerFacts<StatusFacts, DecisionRecord>,
    Pick<DecisionRecord, 'key' | 'authors' | 'about' | 'links' | 'summary' | 'document'> {
  readonly date: FoundDate | undefined;
  /** What its other dates say about an ambiguous one. */
  readonly dateOrder?: DateOrder;
  /** What its file's front matter marks it as. `FileReader` adds this. */
  readonly marks?: readonly PageMark[];
}

export interface FileFacts {
  readonly records: readonly RecordFacts[];
  /** See `listSections`. */
  readonly sections: readonly string[];
  readonly isLog: boolean;
  readonly isIndex: boolean;
  readonly isTemplate: boolean;
  /** Whether it is named like a log, but only explains what records are. */
  readonly isExplanation: boolean;
}

type Exists = (file: string) => boolean;
type Location = Pick<Candidate, 'path' | 'name' | 'mayBeLog'>;

/** Splits off the front matter. If it isn't valid YAML, its lines are read as labeled text instead. */
export function splitSettings(text: string): ReturnType<typeof readFrontMatter> {
  try {
    return readFrontMatter(text);
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    const { frontMatter = '', body = text } = splitFrontMatter(text) ?? {};
    return { settings: findLabeledParts(frontMatter.replaceAll('\n', '\n\n')).parts, text: body };
  }
}

/** Matches a first line such as `# Title`, or one that is underlined with equals signs. */
const FIRST_HEADING = /^(?:#{1,6}\s.*|.+\n=+[ \t]*)(?:\n|$)/;

/** Removes the first heading, unless other text precedes it. */
function removeTitleLine(markdown: string): string {
  const body = splitFrontMatter(markdown)?.body ?? markdown;
  const rest = body.trimStart().replace(FIRST_HEADING, '');
  return rest.length === body.trimStart().length ? markdown : markdown.slice(0, markdown.length - body.length) + rest;
}

/** Removes blank lines at the start and whitespace at the end, but keeps the first line's indentation. */
const trimLines = (text: string): string => text.slice(text.lastIndexOf('\n', text.search(/\S/)) + 1).trimEnd();

/** Adds the labels in quotes and in a section such as "Metadata". */
function listProperties({ parts, body }: RecordParts): readonly LabeledPart[] {
  const sections = parts.filter(
    ({ name }) => classifyFieldName(name) === 'status' || PROPERTY_SECTION.test(normalizeFieldName(name)),
  );
  const lines = [body, ...sections.map(({ text }) => text)].join('\n').split('\n', 40);
  return [...parts, ...findLabeledParts(lines.map((line) => line.replace(/^> ?/, '')).join('\n\n')).parts];
}

/**
 * Reads the status after correcting its wording and adding any notice from the top of the document. Where that changes
 * the text, it also returns two of the `FormerFacts`: `formerStatus` and `statusWithMenus`.
 */
function readCorrectedStatus(
  read: (parts: RecordParts, correct: (text: string) => string) => StatusFacts,
  record: RecordParts,
  statusText: string,
  document: string,
): StatusFacts & Pick<RecordFacts, 'formerStatus' | 'statusWithMenus'> {
  const formerStatus = read(record, (text) => text);
  const notice = findHeadNotice(document) ?? '';
  const addNotice = (text: string, { stage }: StatusFacts): string =>
    [text, stage === 'obsolete' ? '' : notice].join('\n\n').trim();

  const correctReleased = (text: string): string => addNotice(correctAsReleased(text), formerStatus);
  const releasedText = correctReleased(statusText);
  const released = releasedText === statusText ? formerStatus : read(record, correctReleased);
  const facts = released === formerStatus ? released : { ...released, formerStatus };

  const filledRecord = removeTemplateText(record);
  if (filledRecord === record && addNotice(correctStatus(statusText), formerStatus) === releasedText) return facts;
  const withoutNotice = read(filledRecord, correctStatus);
  const corrected = read(filledRecord, (text) => addNotice(correctStatus(text), withoutNotice));
  return { ...facts, ...corrected, statusWithMenus: released };
}

/** Matches a line such as `[summary]: #summary`, which Rust's RFCs have below each heading. */
const ANCHOR_DEFINITION = /^\[[\w -]+\]: #\S*$/gm;

/** @param logEntry set if `markdown` is one decision's part of a log, and not a whole file */
function readRecord({ path, name }: Location, markdown: string, exists: Exists, logEntry?: ParsedEntry) {
  const { settings, text: body } = splitSettings(normalizeText(markdown));
  const text = addFieldHeadings(blankLooseFence(body).replaceAll(ANCHOR_DEFINITION, ''));
  const record = splitRecord(text, settings);
  const properties = listProperties(record);
  const entry = logEntry ?? convertRecordToDecision(record, [name, getName(getParent(path))]);

  const heading = readTitle(logEntry === undefined ? name : '', record, findHeadings(text)[0]?.level);
  const title =
    logEntry === undefined
      ? heading.title
      : readTitle('', { title: logEntry.title, parts: [], body: '' }).title || logEntry.title;

  const statusText = [findStatusText(record, text) || (logEntry?.fields['status'] ?? ''), ...listNoticeHeadings(record)]
    .join('\n\n')
    .trim();
  const claimingStatus =
    entry.fields['status'] === undefined
      ? statusText
      : [entry.fields['status'], ...listNoticeHeadings(record)].join('\n\n');

  const links = createLinkResolver(path, text, exists);
  const document = trimLines(heading.isInHeading ? removeTitleLine(markdown) : markdown);
  const readStatusFacts = (parts: RecordParts, correct: (text: string) => string): StatusFacts => ({
    ...readStatus(path, { ...parts, title }, correct(statusText)),
    claims: findClaims({ ...entry, fields: { ...entry.fields, status: correct(claimingStatus) } }, links),
  });

  const facts: RecordFacts = {
    source: path,
    key: entry.key,
    title,
    number: heading.number ?? (logEntry && getLogNumber(logEntry)),
    date: entry.date,
    ...(entry.date?.alternativeDay !== undefined && { dateOrder: findDateOrder(markdown) }),
    authors: readAuthors(properties),
    about: readAbout(properties, links.resolve, exists),
    links: links.listTargets(),
    ...readCorrectedStatus(readStatusFacts, record, statusText, document),
    summary: summarize(title, record),
    document,
  };
  return { facts, record, statusText, sections: listSections(record, classifyStatusText(statusText) !== undefined) };
}

/** Returns the decisions in a log, or nothing if the file turns out not to be one. */
function splitLog(name: string, markdown: string): readonly ParsedEntry[] {
  const { text } = splitSettings(normalizeText(markdown));
  const { entries } = readContextEntries('decision', text, false);
  if (entries.length > 0) return entries;
  const log = /^arc42/i.test(name)
    ? readDecisionChapter(text)
    : readDecisionLog(addFieldHeadings(text), true, isSerialName(name));
  const found = log?.entries ?? [];
  // The remarks around a list of records aren't decisions.
  const isIndex =
    countRecordLinks(text) >= found.length &&
    found.every(({ date, fields }) => date === undefined && Object.keys(fields).length < 2);
  return isIndex ? [] : found;
}

function readMarkdown(location: Location, markdown: string, exists: Exists): FileFacts {
  const { name, mayBeLog } = location;
  const logEntries = mayBeLog ? makeKeysUnique(splitLog(name, markdown)) : [];
  if (logEntries.length > 0) {
    const results = logEntries.map((entry) => readRecord(location, entry.excerpt ?? entry.body ?? '', exists, entry));
    const sections = [...new Set(results.flatMap((result) => result.sections))];
    const records = results.map(({ facts }) => facts);
    const isExplanation = explainsRecords(markdown, records);
    return { records, sections, isLog: true, isIndex: false, isTemplate: false, isExplanation };
  }

  const { facts, record, statusText, sections } = readRecord(location, markdown, exists);
  return {
    records: markdown.trim() === '' ? [] : [facts],
    sections,
    isLog: false,
    isIndex: isIndexText(facts.document),
    isTemplate: isRecordTemplate(name, record, statusText),
    isExplanation: mayBeLog && isLogName(name) && explainsRecords(markdown, [facts]),
  };
}

/** Takes only the status and the claims from the marked text, so that the document stays as it was written. */
function applyLimits(facts: RecordFacts, explicitFacts: RecordFacts): RecordFacts {
  const limit = (plain: StatusFacts, { status, stage, claims }: StatusFacts): StatusFacts => ({
    status: plain.stage === stage ? plain.status : status,
    stage,
    claims,
  });
  const released = undoMenuRemoval(facts);
  const { status, stage, claims } = released;
  return {
    ...facts,
    ...limit(facts, explicitFacts),
    ...(released !== facts && { statusWithMenus: limit(released, undoMenuRemoval(explicitFacts)) }),
    statusWithoutLimits: { status, stage, claims },
  };
}

/**
 * Converts a file to Markdown and reads it. If it limits a replacement to a part of a record, its status is read again
 * from a copy in which `markReplacementLimits` has made that explicit.
 */
function readText(location: Location, text: string, exists: Exists): FileFacts {
  const isMdx = /\.mdx$/i.test(location.path);
  const markdown = removeDocumentComments(isMdx ? text : convertToMarkdown(location.path, text).markdown, isMdx);
  const file = readMarkdown(location, markdown, exists);
  if (!file.isLog && isOnlyPointer(text)) return { ...file, records: [] };

  const explicitText = markReplacementLimits(markdown);
  const explicitRecords = explicitText === markdown ? [] : readMarkdown(location, explicitText, exists).records;
  if (explicitRecords.length !== file.records.length) return file;
  return { ...file, records: file.records.map((facts, index) => applyLimits(facts, explicitRecords[index] ?? facts)) };
}

/**
 * Corrects a stage that the other fields on the status's line have hidden or changed. Nothing else is taken from the
 * separated text, because every ADR with such a line would then look edited.
 */
function applyOwnStatuses(file: FileFacts, location: Location, text: string, exists: Exists): FileFacts {
  const separatedText = separateStatusLines(text);
  const separated = separatedText === text ? [] : readText(location, separatedText, exists).records;
  if (separated.length !== file.records.length) return file;

  const pickStatus = ({ status, stage, claims }: StatusFacts): StatusFacts => ({ status, stage, claims });
  const records = file.records.map((facts, index) => {
    const own = separated[index] ?? facts;
    return own.stage === facts.stage ? facts : { ...facts, ...pickStatus(own), statusOfWholeLine: pickStatus(facts) };
  });
  return { ...file, records };
}

/**
 * @param exists whether the project has a file or folder
 * @throws HubError if AsciiDoc or reStructuredText exceeds a limit
 */
export function readRecordFile(location: Location, fileText: string, exists: Exists): FileFacts {
  const text = toLf(fileText.replace(/^\uFEFF/, ''));
  const visibleText = removeFrontMatterComments(text);
  let file = readText(location, visibleText, exists);
  if (visibleText !== text && !file.isLog) {
    const [commented] = readText(location, text, exists).records;
    file = { ...file, records: file.records.map((facts) => addCommentedFacts(facts, commented ?? facts)) };
  }
  return applyOwnStatuses(file, location, visibleText, exists);
}
