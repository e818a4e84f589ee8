/** What a second look at an entry ends with, as notes in its file. Pure. */
import type { MetadataFields } from '../markdown/metadata-fields';
import { type EntryReference, formatReference } from './references';

/** @param today `YYYY-MM-DD` */
export const buildConfirmedFields = (today: string): MetadataFields => ({ confirmed: today, 'not confirmed': '' });

/** The status of an entry that no longer holds. @param by the entry that replaces it */
export function buildRetiredFields(today: string, reason = '', by?: EntryReference): MetadataFields {
  const why = reason.trim() === '' ? '' : `: ${reason.trim().replaceAll(/\s+/g, ' ')}`;
  const what = by === undefined ? 'Retired' : `Superseded by ${formatReference(by)}`;
  return { status: `${what} on ${today}${why}`, 'not confirmed': '' };
}
