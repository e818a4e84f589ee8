/**
 * The words that differ between what people read and what programs get. Scripts and agents' instructions may match the
 * released words, so agents, exports, and the rows and summaries in a pipe keep those.
 */

import { getStageLabel, getStateLabel, type StateFields } from './stage';

export interface Wording {
  readonly getLabel: (entry: StateFields) => string | undefined;
  readonly queued: string;
  readonly adr: string;
  /** The name for an ADR in a summary that says how many there are. */
  readonly adrInFull: string;
  readonly retired: string;
  readonly replaced: string;
  readonly retiredOrReplaced: string;
  /** What someone did to an entry that now has a successor. */
  readonly replacementVerb: string;
  /** The state of a project that has a connection, but no session with its hub. */
  readonly offline: string;
  /** Whether a retracted entry's row has its title, which may be the secret. */
  readonly showsRetractedTitles: boolean;
  /** Whether a suggested command names a shared entry by its number. A script may look for the ID. */
  readonly suggestsNumbers: boolean;
  readonly currentText: string;
  readonly openDraftsHeading: string;
  readonly withdrawnDraftsHeading: string;
  readonly untilMerged: string;
  readonly retirementUntilMerged: string;
  readonly onlyIfMerged: string;
  readonly withdrawal: string;
  /** Follows the name of a successor that was itself retired. */
  readonly retiredSince: string;
}

export const WORDING: Wording = {
  getLabel: getStateLabel,
  queued: 'queued',
  adr: 'ADR',
  adrInFull: 'ADR',
  retired: 'retired',
  replaced: 'replaced',
  retiredOrReplaced: 'retired or replaced',
  replacementVerb: 'replaced',
  offline: "can't sync",
  showsRetractedTitles: false,
  suggestsNumbers: true,
  currentText: 'the current text',
  openDraftsHeading: "Your drafts, which aren't current until they are merged:",
  withdrawnDraftsHeading: 'Your drafts that were withdrawn. They still become current if they are merged:',
  untilMerged: "It isn't current until it is merged.",
  retirementUntilMerged: 'It takes effect once it is merged.',
  onlyIfMerged: 'It becomes current only if it is merged.',
  withdrawal: 'A withdrawn draft is hidden from readers, but not erased, and it still becomes current if it is merged.',
  retiredSince: ', which was retired',
};

export const RELEASED_WORDING: Wording = {
  getLabel: getStageLabel,
  queued: 'pending',
  adr: 'record',
  adrInFull: 'decision record',
  retired: 'obsolete',
  replaced: 'superseded',
  retiredOrReplaced: 'obsolete',
  replacementVerb: 'retired',
  offline: 'not connected',
  showsRetractedTitles: true,
  suggestsNumbers: false,
  currentText: 'the text that counts',
  openDraftsHeading: 'Your drafts, which count once they are merged:',
  withdrawnDraftsHeading: 'Your drafts that were withdrawn. They still count if they are merged:',
  untilMerged: 'It counts once it is merged.',
  retirementUntilMerged: 'It counts once it is merged.',
  onlyIfMerged: 'It counts only if it is merged.',
  withdrawal: 'A withdrawn draft is hidden from readers, but not erased, and it still counts if it is merged.',
  retiredSince: '',
};

/** Chooses the words for a command's rows and summaries. */
export const chooseWording = ({ stdoutIsTty }: { readonly stdoutIsTty: boolean }): Wording =>
  stdoutIsTty ? WORDING : RELEASED_WORDING;
