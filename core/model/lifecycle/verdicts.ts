/**
 * Builds the fields that store a "verdict", which is the outcome of reviewing an entry: it still applies (confirmed),
 * or it doesn't (retired). Also recognizes the status with which a deleted entry is retired.
 */

import { HubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import type { MetadataFields } from '../context-files/metadata-fields';
import { getTitle } from '../entry/entry';
import { toSingleLine } from '../entry/untrusted-text';
import { STATUS_MARKER } from '../fields/markers';
import { listWrittenLines, parseEntryText } from '../fields/parse';
import type { DeclaredStage } from '../fields/status';
import { type EntryReference, formatSupersededStatus } from './references';

/** The status of a removal. See {@link isRemoval}. */
export const REMOVED_STATUS = 'Retired, because its project has removed it';

/** The status of an entry that was published as a decision record by mistake. It counts as a removal. */
export const NOT_A_RECORD_STATUS = `${REMOVED_STATUS} (it was never a decision record)`;

const hasStatus = (content: string, status: string): boolean =>
  content.includes(status) && listWrittenLines(content, STATUS_MARKER).some((line) => line.startsWith(status));

/** Whether a text is that of a "removal": the version that tells readers that the entry was deleted. */
export const isRemoval = (content = ''): boolean => hasStatus(content, REMOVED_STATUS);

export const wasNeverRecord = (content: string): boolean => hasStatus(content, NOT_A_RECORD_STATUS);

/**
 * Builds the fields that confirm an entry still applies.
 * @param today `YYYY-MM-DD`
 */
export const buildConfirmedFields = (today: string): MetadataFields => ({ confirmed: today, 'not confirmed': '' });

/**
 * Builds the fields that mark an entry as obsolete. A proposal never applied, so it is rejected instead of retired.
 * @param content its text so far
 * @param replacement the entry that replaces it
 */
export function buildRetiredFields(
  content: string,
  today: string,
  reason = '',
  replacement?: EntryReference,
): MetadataFields {
  const reasonSuffix = reason.trim() === '' ? '' : `: ${reason.trim().replaceAll(/\s+/g, ' ')}`;
  const ending = parseEntryText(content).getStage() === 'proposed' ? 'Rejected' : 'Retired';
  const verdict = replacement === undefined ? ending : formatSupersededStatus(replacement);
  return { status: `${verdict} on ${today}${reasonSuffix}`, 'not confirmed': '' };
}

/**
 * Throws unless an edited text has one of the expected stages. A marker in its title or a second field can override the
 * status that was just set.
 */
export function assertStatus(name: string, content: string, ...expected: readonly DeclaredStage[]): void {
  if (expected.includes(parseEntryText(content).getStage())) return;
  const claim = expected.includes('obsolete') ? 'still applies' : "doesn't apply";
  throw new HubError('bad_data', `The text of "${toSingleLine(getTitle(content))}" says elsewhere that it ${claim}.`, {
    advice: shellCommand`To change that: ctx edit ${name}`,
  });
}
