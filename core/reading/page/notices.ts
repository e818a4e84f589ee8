/** Decides what a page or a card says about an entry's stage, and what others have reported about it. */

import { isFlagKind } from '../../model/entry/entry';
import { describeNote, formatNoteText, type Note } from '../../model/entry/notes';
import type { LifecycleFields, Stage } from '../../model/entry/stage';
import { capitalize } from '../../model/fields/labels';
import type { PageHeader, PageStatus } from './page-data';
import { element, type PageNode } from './tree';

export interface NoticeFacts extends Pick<LifecycleFields, 'stage' | 'rejection' | 'isSuccessorRetired' | 'outcome'> {
  /** How a task has ended. */
  readonly finished: string | undefined;
  /** A link to the entry to use instead. */
  readonly successor: PageNode | undefined;
  /** Why it was retired, as one escaped line. */
  readonly reason: string | undefined;
  readonly warnings: readonly { readonly label: string; readonly text: string; readonly link?: PageNode | undefined }[];
  readonly notes: readonly Note[];
}

const strong = (text: string): PageNode => element('strong', {}, text);
const isolate = (text: string): PageNode => element('bdi', {}, text);

function describeEnd({ rejection, finished, successor, isSuccessorRetired }: NoticeFacts): PageNode {
  if (rejection !== undefined) return [strong(`${capitalize(rejection)}.`), " It doesn't apply."];
  if (finished !== undefined) return strong(`${finished}.`);
  if (successor === undefined) return [strong('Retired.'), ' It no longer applies.'];
  if (isSuccessorRetired) return [strong('Replaced'), ' by ', successor, ', which was retired. Neither applies.'];
  return [strong('Replaced.'), ' Use ', successor, ' instead.'];
}

export const getStageTone = (stage: Stage): PageStatus['tone'] =>
  stage === 'current' || stage === 'obsolete' ? stage : 'uncertain';

export function buildNotices(facts: NoticeFacts): Pick<PageHeader, 'caveat' | 'notices'> {
  const notices: PageNode[] = [];
  if (facts.stage === 'proposed') notices.push([strong('Proposed.'), " It doesn't apply until it is accepted."]);
  // The outcome is at the end of the text, and may change what the rest says.
  if (facts.outcome !== undefined && facts.stage !== 'obsolete')
    notices.push([strong('Outcome:'), ' ', isolate(facts.outcome)]);
  if (facts.reason !== undefined) notices.push(['Reason: ', isolate(facts.reason)]);

  const openFlags = facts.notes.filter(({ isOpen }) => isOpen);
  for (const { label, text, link } of facts.warnings) {
    const isInCaveat = label === 'obsolete' && link !== undefined;
    // A flag's warning has only the start of the latest note.
    const isInFlags = isFlagKind(label) && openFlags.length > 0;
    if (!isInCaveat && !isInFlags) notices.push([isolate(text), link === undefined ? [] : [': ', link]]);
  }
  for (const flag of openFlags)
    notices.push([strong(describeNote(flag)), flag.text === '' ? [] : [': ', isolate(formatNoteText(flag.text))]]);

  return { caveat: facts.stage === 'obsolete' ? describeEnd(facts) : undefined, notices };
}
