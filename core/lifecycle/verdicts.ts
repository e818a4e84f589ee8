/** Builds the metadata fields that record the outcome of a review. No I/O. */
import { blankFencedCode } from '../base/code-fence';
import type { MetadataFields } from '../markdown/metadata-fields';
import { type EntryReference, formatSupersededStatus } from './references';

/** The status of the version that tells readers that an entry was deleted. */
export const REMOVED_STATUS = 'Retired, because its project has removed it';

export const isRemoval = (content = ''): boolean =>
  content.includes(REMOVED_STATUS) && blankFencedCode(content).includes(`**Status**: ${REMOVED_STATUS}`);

/** Builds the fields that confirm an entry still applies. @param today `YYYY-MM-DD` */
export const buildConfirmedFields = (today: string): MetadataFields => ({ confirmed: today, 'not confirmed': '' });

/** Builds the fields that mark an entry as obsolete. @param replacement the entry that replaces it */
export function buildRetiredFields(today: string, reason = '', replacement?: EntryReference): MetadataFields {
  const reasonSuffix = reason.trim() === '' ? '' : `: ${reason.trim().replaceAll(/\s+/g, ' ')}`;
  const verdict = replacement === undefined ? 'Retired' : formatSupersededStatus(replacement);
  return { status: `${verdict} on ${today}${reasonSuffix}`, 'not confirmed': '' };
}
