/** Builds the metadata fields that record the outcome of a review. No I/O. */
import type { MetadataFields } from '../markdown/metadata-fields';
import { type EntryReference, formatReference } from './references';

/** Builds the fields that confirm an entry still applies. @param today `YYYY-MM-DD` */
export const buildConfirmedFields = (today: string): MetadataFields => ({ confirmed: today, 'not confirmed': '' });

/** Builds the fields that mark an entry as obsolete. @param by the entry that replaces it */
export function buildRetiredFields(today: string, reason = '', by?: EntryReference): MetadataFields {
  const why = reason.trim() === '' ? '' : `: ${reason.trim().replaceAll(/\s+/g, ' ')}`;
  const what = by === undefined ? 'Retired' : `Superseded by ${formatReference(by)}`;
  return { status: `${what} on ${today}${why}`, 'not confirmed': '' };
}
