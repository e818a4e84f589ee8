/**
 * Names what has happened to an entry. Feeds, histories, chats and "For you" all print this word.
 *
 * An entry has two independent facts: its status, and whether it is still on a branch. The status leads, so a proposal
 * on a branch is "proposed", and its merge is "accepted" if the status has changed meanwhile.
 */

import { ACCEPT_TOOL, type DraftStatus, type EntryEvent } from '../entry/stage';
import { findFinishedState, getDeclaredStage } from '../entry/status';
import { findRejection } from '../fields/status-doubt';
import type { Version } from './news';
import { findSuccessorReference } from './references';

type EndStatus = Extract<EntryEvent, 'rejected' | 'retired' | 'replaced' | 'done' | 'skipped'>;

interface EntryState {
  readonly status: 'proposed' | 'current' | EndStatus;
  readonly isOnBranch: boolean;
}

/** @param before undefined if readers didn't have the entry */
export function nameEvent(before: EntryState | undefined, after: EntryState): EntryEvent {
  if (before?.status === after.status) {
    if (before.isOnBranch === after.isOnBranch) return 'updated';
    return after.isOnBranch ? 'drafted' : 'merged';
  }

  if (after.status !== 'current') return after.status;
  if (before === undefined) return after.isOnBranch ? 'drafted' : 'shared';
  if (before.status === 'proposed') return 'accepted';
  return before.status === 'done' || before.status === 'skipped' ? 'reopened' : 'restored';
}

function readStatus(version: Version): EntryState['status'] {
  const stage = getDeclaredStage(version);
  if (stage !== 'obsolete') return stage;
  const finished = version.type === 'task' ? findFinishedState(version.content) : undefined;
  if (finished !== undefined) return finished === 'Done' ? 'done' : 'skipped';
  if (findSuccessorReference(version.content) !== undefined) return 'replaced';
  return findRejection(version.content) === undefined ? 'retired' : 'rejected';
}

const isFinal = ({ meta }: Version): boolean => meta?.draft === undefined;
const isProposed = (version: Version): boolean => getDeclaredStage(version) === 'proposed';

export const getEntryState = (version: Version): EntryState => ({
  status: readStatus(version),
  isOnBranch: !isFinal(version),
});

/** Finds what readers went by before a version: the text in effect, or else the proposal or draft on its branch. */
function findKnownVersion(versions: readonly Version[], version: Version): Version | undefined {
  const earlier = versions.filter(({ sequence }) => sequence < version.sequence);
  const known = earlier.findLast(isFinal) ?? earlier.findLast(isProposed) ?? earlier.at(-1);
  // The reader lacks the earlier versions, so nothing shows that more than the text has changed.
  return known ?? (version.supersedes === undefined ? undefined : version);
}

/**
 * Names what a version has brought to readers.
 * @param introducing the first version with its text
 */
export function findEvent(versions: readonly Version[], version: Version, introducing: Version): EntryEvent {
  // Publishing the same text again changes nothing.
  const isFirstInEffect = (other: Version): boolean => other.sequence >= introducing.sequence && isFinal(other);
  const first = isFinal(version) ? (versions.find(isFirstInEffect) ?? version) : version;
  const after = getEntryState(first);
  if (first.meta?.tool === ACCEPT_TOOL && after.status === 'current') return 'accepted';

  const known = findKnownVersion(versions, first);
  const hasTextOfDraft = !isFinal(introducing) && introducing.sequence < first.sequence;
  const before = known && { status: readStatus(known), isOnBranch: hasTextOfDraft || !isFinal(known) };
  return nameEvent(before, after);
}

/** Finds the status that a draft brings, which readers want to know before it is merged. */
export function findDraftStatus(versions: readonly Version[], draft: Version): DraftStatus | undefined {
  if (isProposed(draft) && !versions.some(isFinal)) return 'proposed';
  const event = findEvent(versions, draft, draft);
  const isDecisive = event === 'accepted' || event === 'rejected' || event === 'done' || event === 'skipped';
  return isDecisive ? event : undefined;
}

/**
 * Lists the versions since an entry has stopped being a proposal, oldest first. If the proposal was merged, only a merge
 * decides it.
 */
export function listDecidingVersions(versions: readonly Version[]): Version[] {
  const lastProposal = versions.findLast(
    (version, index) => isProposed(version) && (isFinal(version) || !versions.slice(0, index).some(isFinal)),
  );
  if (lastProposal === undefined) return [];
  const later = versions.slice(versions.indexOf(lastProposal) + 1);
  return isFinal(lastProposal) ? later.filter(isFinal) : later;
}

/** Finds the version that tells a proposal's result. One that is turned down on its branch may never be merged. */
export const findResultVersion = (versions: readonly Version[]): Version | undefined =>
  listDecidingVersions(versions).find((version) => isFinal(version) || getDeclaredStage(version) === 'obsolete');
