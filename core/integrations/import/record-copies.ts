/**
 * Converts a decision record (an ADR) into an entry for an import. The import's parser splits the text into fields, and
 * this corrects the title, number and status with what `readRecordFile` finds, so that the copy agrees with the
 * original.
 */

import { findFencedCode, splitFence } from '../../base/code-fence';
import { getParent } from '../../base/parent-folder';
import { normalizeFieldName } from '../../documents/records/formats/field-names';
import type { ParsedEntries, ParsedEntry } from '../../documents/records/formats/parsed-entries';
import { isGuidelineFile, isIndexFile } from '../../documents/records/formats/source-locations';
import { formatLabel, getFileNumber } from '../../documents/records/number';
import { UNCLEAR_STATUS } from '../../documents/records/own-status';
import { findHome, getName, isLogName, isSerialName, isTopicLogName } from '../../documents/records/paths';
import { readRecordFile, type RecordFacts } from '../../documents/records/read-file';
import { getDeclaredStage } from '../../model/entry/status';
import { renderField } from '../../model/fields/labels';
import { removeStatusMenus } from '../../model/fields/status-menu';
import { parseImportFile } from './parse-file';

function getCopyStage({ title, body = '', fields }: ParsedEntry): RecordFacts['stage'] {
  const fieldTexts = Object.entries(fields).map(([name, value]) => renderField(name, value));
  return getDeclaredStage({ content: [title, body, ...fieldTexts].filter(Boolean).join('\n\n') });
}

/**
 * Sets the copy's status to the record's, if the copy would otherwise get another stage. The misleading status is kept
 * as "status notes".
 */
function correctStatus(
  entry: ParsedEntry,
  { stage, status }: Pick<RecordFacts, 'stage' | 'status'>,
): ParsedEntry['fields'] {
  const { fields } = entry;
  if (getCopyStage(entry) === stage) return fields;
  const { status: oldStatus, ...otherFields } = fields;
  const isUnchosen = oldStatus !== undefined && removeStatusMenus(oldStatus) !== oldStatus;
  return {
    status: status ?? (isUnchosen ? UNCLEAR_STATUS : 'Accepted'),
    ...(oldStatus !== undefined && { 'status notes': oldStatus }),
    ...otherFields,
  };
}

/** Makes a decision from a file with `draft: true` a proposal, unless it is obsolete. A mirror does the same. */
export function proposeDraft(entry: ParsedEntry): ParsedEntry {
  if (entry.type !== 'decision' || entry.isContextFormat === true || getCopyStage(entry) !== 'current') return entry;
  return { ...entry, fields: correctStatus(entry, { stage: 'proposed', status: 'Draft' }) };
}

/** Closes unclosed code blocks, which would swallow the entries below them in a `.context` file. */
function closeFences(text: string): string {
  let closed = '';
  let offset = 0;
  for (const { start, end } of findFencedCode(text).filter(({ isClosed }) => !isClosed)) {
    const indent = text.slice(text.lastIndexOf('\n', start) + 1, start).replaceAll(/[^>\t]/g, ' ');
    closed += `${text.slice(offset, end)}\n${indent}${splitFence(text.slice(start, end))?.fence ?? ''}`;
    offset = end;
  }
  return closed + text.slice(offset);
}

function applyFacts(entry: ParsedEntry, facts: RecordFacts): ParsedEntry {
  const { source, number, about } = facts;
  // A copy's title is Markdown, so it keeps its markup and its links.
  const isSameTitle =
    entry.title.includes('](') || normalizeFieldName(`x ${entry.title}`) === normalizeFieldName(`x ${facts.title}`);
  const fields = Object.fromEntries(
    Object.entries(correctStatus(entry, facts)).map(([name, value]) => [name, closeFences(value)]),
  );
  const needsNumber = number !== undefined && number.value !== getFileNumber(source)?.value;
  const needsAbout = about.length > 0 && fields['about'] === undefined;
  return {
    ...entry,
    body: entry.body && closeFences(entry.body),
    title: isSameTitle ? entry.title : facts.title,
    number: entry.number ?? (needsNumber ? formatLabel(number) : undefined),
    fields: needsAbout ? { ...fields, about: about.map((item) => `\`${item}\``).join(', ') } : fields,
  };
}

/** Matches the name of the main file in a record's own folder, such as `README.md`. */
const MAIN_FILE_NAME = /^(?:readme|index|adr|decision)\./i;

/**
 * Converts a decision record to an entry that has the record's title, number and status.
 * @param parsed what `parseImportFile` makes of the file by its text alone
 * @returns undefined if the file isn't a record, but a log, guidelines or entries in ctx's own format
 */
export function copyRecord(
  source: string,
  text: string,
  parsed: ParsedEntries,
  exists: (file: string) => boolean,
): (ParsedEntries & { readonly facts?: RecordFacts }) | undefined {
  const [first] = parsed.entries;
  if (isGuidelineFile(source) || first?.isContextFormat === true || source.startsWith('.context/')) return undefined;

  const folder = getParent(source);
  const isFolderRecord =
    !isSerialName(getName(source)) && isSerialName(getName(folder)) && MAIN_FILE_NAME.test(getName(source));
  const name = getName(isFolderRecord ? folder : source);
  const isWhole = first?.key === '';
  if (!isWhole && (isLogName(name) || isTopicLogName(name) || isIndexFile(name))) return undefined;

  const { records, sections, isTemplate } = readRecordFile({ path: source, name, mayBeLog: false }, text, exists);
  const [facts] = records;
  if (isTemplate) return { entries: [], skippedTexts: [{ description: 'a template', text }] };

  const isRecord =
    isWhole || isSerialName(name) || (findHome(folder) !== undefined && (first !== undefined || sections.length > 0));
  if (facts === undefined || !isRecord) return undefined;
  const { entries, skippedTexts } = isWhole ? parsed : parseImportFile(source, text, true);
  return { entries: entries.map((entry) => applyFacts(entry, facts)), skippedTexts, facts };
}
