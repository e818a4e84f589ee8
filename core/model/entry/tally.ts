/** Who has agreed to a proposal, who objects and who is still awaited, and their wording on every surface. */

import { pluralize } from '../../base/units';
import type { Stance } from './entry';
import type { EntryType } from './entry-types';
import { isOpenProposal, type LifecycleFields } from './stage';

/** The field names here are those of `--json`. */
export interface Voice {
  readonly user: string;
  /** The number of the user's reply. */
  readonly sequence: number;
  /** Set if the entry's text has changed since. */
  readonly earlier_text?: true | undefined;
}

export interface Tally {
  readonly agreed: readonly Voice[];
  readonly objected: readonly Voice[];
  /** Set only where an entry is read in full, and never for a reader with read limits. */
  readonly waiting?: readonly string[] | undefined;
}

/** Lists what a writer's reply can say about an entry, besides its text. */
export function listStances(entry: LifecycleFields & { readonly type: EntryType }): Stance[] {
  if (entry.dormant === true || entry.stage === 'obsolete') return [];
  if (entry.type === 'task') return [entry.done_by === undefined ? 'done' : 'reopen'];
  const isUndecidedDraft = entry.type === 'decision' && entry.stage === 'draft' && entry.draft?.status === undefined;
  return isUndecidedDraft || isOpenProposal(entry) ? ['agree', 'object'] : [];
}

const formatVoice = ({ user, earlier_text }: Voice): string => (earlier_text ? `${user} (earlier text)` : user);

/**
 * Returns a line such as `Agreed: ada, bob · Objects: cleo · Waiting for: dirk`. It has no untrusted text.
 * @returns undefined if no user has answered or is awaited
 */
export function describeTally(tally: Tally | undefined): string | undefined {
  const { agreed = [], objected = [], waiting = [] } = tally ?? {};
  const parts: string[] = [];
  if (agreed.length > 0) parts.push(`Agreed: ${agreed.map(formatVoice).join(', ')}`);
  if (objected.length > 0) parts.push(`Objects: ${objected.map(formatVoice).join(', ')}`);
  if (waiting.length > 0) parts.push(`Waiting for: ${waiting.join(', ')}`);
  return parts.length === 0 ? undefined : parts.join(' · ');
}

export const listStandingAgreements = ({ agreed }: Tally): Voice[] => agreed.filter((voice) => !voice.earlier_text);

/** Returns the counts for a row, such as `2 agreed` and `1 objection`. An objection stands until its user takes it back. */
export function listTallyCounts(tally: Tally | undefined): string[] {
  if (tally === undefined) return [];
  const agreementCount = listStandingAgreements(tally).length;
  const objectionCount = tally.objected.length;
  const counts: string[] = [];
  if (agreementCount > 0) counts.push(`${agreementCount} agreed`);
  if (objectionCount > 0) counts.push(pluralize(objectionCount, 'objection'));
  return counts;
}
