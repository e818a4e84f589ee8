/**
 * Reads what the document in a record's entry says about its own status. An entry's `Status` field can't tell that: it
 * is absent if ctx couldn't read the status, and it says "Superseded" even if only the successor does. Whoever shows
 * the record works this out, so the stored text stays the same.
 */

import { RECORD_EXTENSION } from '../../model/entry/record-source';
import { getField, getSourcePath, parseEntryText } from '../../model/fields/parse';
import { IN_PART } from '../../model/fields/partial-replacement';
import { toPlainText } from '../../model/fields/plain';
import { type RecordContent, splitDocument } from '../../model/fields/record-content';
import { getRecordHead } from '../../model/fields/record-head';
import { classifyStatusText } from '../../model/fields/status';
import { isStatusMenu } from '../../model/fields/status-menu';
import { splitRecord } from './formats/decision-record';
import { classifyFieldName, mayStateStatus } from './formats/field-names';
import type { LabeledPart } from './formats/labels';
import { findStatusText, listStatementLines } from './status';
import { correctStatus } from './status-corrections';

/** Matches `status: "accepted"` or `status = "accepted"`, with any further lines of the value. */
const SETTING = /^["']?([\p{L}_ -]{1,40})["']? ?[:=：](.*(?:\n[ -].*)*)/gmu;

/** Reads front matter without the YAML parser, which is too slow to load for a list of entries. */
function listSettings(frontMatter: string): LabeledPart[] {
  const settings: LabeledPart[] = [];
  for (const [, name = '', value = ''] of frontMatter.matchAll(SETTING)) {
    const text = value.trim().replace(/^(["'])([^]*)\1$/, '$2');
    if (!/^(?:null|~|\[\])?$/.test(text)) settings.push({ name: name.trim(), text });
  }
  return settings;
}

function findOwnStatusText(document: string): string {
  if (!mayStateStatus(document)) return '';
  const { frontMatter, body } = splitDocument(document);
  // A document usually lacks its title, and its first section must not be taken for that.
  const text = /^# /m.test(body) ? body : `# Title\n\n${body}`;
  const record = splitRecord(text, listSettings(frontMatter));
  // Below the decision, a section called "State" is about the software.
  const decisionIndex = record.parts.findIndex(({ name }) => classifyFieldName(name) === 'decision');
  const parts = record.parts.filter(
    ({ name }, index) => index < decisionIndex || !/^state$/i.test(name) || decisionIndex === -1,
  );
  return findStatusText({ ...record, parts }, text);
}

/** Whether the document's own status says that the record is obsolete. */
export const hasObsoleteStatus = ({ document }: RecordContent): boolean =>
  classifyStatusText(listStatementLines(correctStatus(findOwnStatusText(document))).join('\n')) === 'obsolete';

/** Matches a Markdown or HTML image. */
const IMAGE = /!\[[^[\]]{0,200}\](?:\([^()]{0,500}\)|\[[^[\]]{0,99}\])|<img\b[^<>]{0,700}>/gi;

function readImage(image: string): { readonly alt: string; readonly address: string } {
  const [, alt = ''] = /(?:^!\[|\balt=["'])([^\]"']*)/.exec(image) ?? [];
  const [, address = ''] = /(?:\]\(|\bsrc=["'])([^\s)"']*)/.exec(image) ?? [];
  return { alt, address };
}

/** Finds an image that is labeled as the status, by its alternative text or its address. "Build status" isn't. */
export const findStatusImage = (text: string): string | undefined =>
  text.match(IMAGE)?.find((image) => {
    const { alt, address } = readImage(image);
    const [, addressLabel = ''] = /(?:\/badge\/|[?&]label=)(\p{L}+)/u.exec(address) ?? [];
    const [altLabel = ''] = alt.split(/:| [-–—] /, 1);
    return /^adr$/i.test(addressLabel) || [altLabel, addressLabel].some((name) => classifyFieldName(name) === 'status');
  });

/** Returns a status as one line. An image is shown by its address, which usually has the words of a badge. */
function toQuote(status: string): string {
  const text = status.replaceAll(IMAGE, (image) => Object.values(readImage(image)).join(' '));
  return toPlainText(text) || status;
}

const DEGREE = new RegExp(`^${IN_PART}[ -]`, 'i');

/** Whether a status that has no stage of its own still says that the record applies, as "Partly implemented" does. */
const showsAcceptance = (status: string): boolean =>
  /^[*_\s]*[✅✔☑🟢👍]/u.test(status) ||
  (DEGREE.test(status) && classifyStatusText(status.replace(DEGREE, '')) === 'current');

/** Quotes a status without a stage, unless it shows acceptance or is only about others, as "Supersedes ADR 3" is. */
function quoteUnreadStatus(status: string): string | undefined {
  const isAboutOthers = /\p{L}/u.test(status) && !/\p{L}/u.test(listStatementLines(status).join(''));
  return isAboutOthers || showsAcceptance(status) ? undefined : toQuote(status);
}

/** Returns a record's status if it states one that ctx can't read, such as a template's choices or an unknown word. */
export function findUnreadStatus(record: RecordContent): string | undefined {
  const stored = record.fields.get('Status');
  if (stored !== undefined && classifyStatusText(stored) !== undefined) return undefined;

  const { document } = record;
  const status = findOwnStatusText(document) || (stored ?? findStatusImage(getRecordHead(document)));
  return status === undefined ? undefined : quoteUnreadStatus(status);
}

/** The status of an imported copy whose original has only a list of choices. That list is in its "status notes". */
export const UNCLEAR_STATUS = 'Unclear';

/** Whether an imported copy's status is still a template's list of choices. */
export function isUnfilledCopy(content: string): boolean {
  const status = findUnreadCopyStatus(content);
  return status !== undefined && isStatusMenu(status);
}

/** Like {@link findUnreadStatus}, for an entry that `ctx import` has copied from a record. */
export function findUnreadCopyStatus(content: string): string | undefined {
  const isCopy = content.includes('**Source') && RECORD_EXTENSION.test(getSourcePath(content) ?? '');
  const status = isCopy ? getField(content, 'status') : undefined;
  if (status === undefined) return undefined;
  // Only a status with a list's punctuation needs the slow search for choices.
  if (classifyStatusText(/[\n|/,;]| or /.test(status) ? correctStatus(status) : status) !== undefined) return undefined;
  return quoteUnreadStatus(
    status === UNCLEAR_STATUS ? (parseEntryText(content).findAll('status notes')[0]?.value ?? status) : status,
  );
}
