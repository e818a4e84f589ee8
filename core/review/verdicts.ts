/** What a second look at an entry ends with, as notes in its file. Pure. */
import type { Notes } from '../markdown/metadata-fields';
import { type Reference, referenceTo } from './references';

/** @param today `YYYY-MM-DD` */
export const confirmed = (today: string): Notes => ({ confirmed: today, 'not confirmed': '' });

/** The status of an entry that no longer holds. @param by the entry that replaces it */
export function retired(today: string, reason = '', by?: Reference): Notes {
  const why = reason.trim() === '' ? '' : `: ${reason.trim().replaceAll(/\s+/g, ' ')}`;
  const what = by === undefined ? 'Retired' : `Superseded by ${referenceTo(by)}`;
  return { status: `${what} on ${today}${why}`, 'not confirmed': '' };
}
