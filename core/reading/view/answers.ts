/** Words how a flag or a proposal that a user was part of has ended. */

import { formatUser, isRepositoryClient } from '../../model/entry/untrusted-text';
import { capitalize } from '../../model/fields/labels';
import type { ProposalResult } from '../../model/lifecycle/audience';
import type { NoteAnswer } from '../../model/lifecycle/note-thread';
import type { EntryView } from './entry-view';
import { findRetirementReason } from './retirement-reason';

const FLAG_ANSWERS: Readonly<Record<NoteAnswer['answer'], string>> = {
  corrected: 'corrected it',
  confirmed: 'confirmed that it still applies',
  retired: 'retired it',
  cleared: 'cleared the flag without changing it',
};

export const describeFlagAnswer = ({ flag, answer, client }: Pick<NoteAnswer, 'flag' | 'answer' | 'client'>): string =>
  `You marked it as ${flag}, and ${formatUser(client) || 'another user'} ${FLAG_ANSWERS[answer]}.`;

/** Says who has decided what, such as `Accepted by ada`. */
export const describeResult = ({ result, client }: ProposalResult): string =>
  capitalize(result) + (client === '' || isRepositoryClient(client) ? '' : ` by ${formatUser(client)}`);

/** Returns a proposal's outcome, or why it was rejected. It is one line of untrusted text. */
export const quoteResult = ({ entry }: { readonly entry: EntryView }): string | undefined =>
  entry.stage === 'obsolete' ? findRetirementReason(entry) : entry.outcome;
