/**
 * How an entry or rule in a checkout relates to what the team has shared. Every command, agent tool and editor view
 * shows the result of {@link getShareState}. docs/internals/write-path.md has the table of states.
 */

import { DAY_MS } from '../../base/units';
import type { DeclaredStage } from '../fields/status';

export type ShareState =
  | 'local'
  | 'pending'
  | 'rejected'
  | 'shared'
  | 'edited'
  | 'behind'
  | 'diverged'
  | 'deleted'
  | 'unmerged'
  | 'retracted';

/** The text that a revert has brought back. No pull or merge will then bring the newer version. */
export type RevertedText = 'earlier' | 'retracted';

/** The newest shared version of an entry whose file has other text. For `--json`, see `toNewerVersionJson`. */
export interface NewerVersion {
  readonly id: string;
  /** Absent while the version is pending. */
  readonly sequence?: number | undefined;
  /** Whether the default branch had this version at the last fetch. Absent if Git can't tell. */
  readonly merged?: boolean | undefined;
  /** Set if this branch or the default branch has gone back from this version to the file's text. */
  readonly revertedTo?: RevertedText | undefined;
  // The remaining fields are absent if this machine hasn't received the version.
  readonly client?: string | undefined;
  readonly received_at?: string | undefined;
  /** The branch, if the version is a draft. Untrusted text. */
  readonly draft?: string | undefined;
  readonly declaredStage?: DeclaredStage | undefined;
  /** Untrusted text, like `content`. */
  readonly title?: string | undefined;
  readonly content?: string | undefined;
}

/** What the checkout and Git show about an entry whose text isn't exactly that of the newest version. */
export interface Evidence {
  /**
   * The shared version that has the same text as the file, apart from formatting. `withheld` means that the text is
   * based on a version that was retracted or hidden.
   */
  readonly match: 'newest' | 'older' | 'withheld' | 'none';
  /** Whether the file's text, or its removal from the file, came after the newest version. */
  readonly isBasedOnNewest: boolean;
  /** Where Git has the newest version. Absent if Git can't tell, or the version isn't from this repository's files. */
  readonly location?: 'default branch' | 'elsewhere' | 'nowhere' | undefined;
  /** See {@link NewerVersion}. */
  readonly revertedTo?: RevertedText | undefined;
}

export interface StateFacts extends Evidence {
  readonly isInFile: boolean;
  /** Whether the hub rejected the file's current text. */
  readonly isRejected: boolean;
  /** Absent if no version was ever shared or queued. */
  readonly newest?:
    | {
        readonly isPending: boolean;
        readonly isRetracted: boolean;
        readonly isFromThisFolder: boolean;
        /** The time from sharing the version to the last look at the default branch. */
        readonly waitedMs: number;
      }
    | undefined;
}

/** How long a pull request may take before its entries are reported as never merged. */
export const MERGE_WAIT_MS = 14 * DAY_MS;

/** Whether the newest version was shared from a branch that is gone, or that has waited too long for its merge. */
function isNeverMerged({ newest, location }: StateFacts): boolean {
  if (newest === undefined || newest.isPending || location === undefined || location === 'default branch') return false;
  // Another folder may have branches that this clone has never seen.
  return (location === 'nowhere' && newest.isFromThisFolder) || newest.waitedMs >= MERGE_WAIT_MS;
}

export function getShareState(facts: StateFacts): ShareState {
  const { newest, isInFile, isRejected, match, isBasedOnNewest } = facts;
  if (newest === undefined) return isRejected ? 'rejected' : 'local';
  if (newest.isRetracted) return 'retracted';
  const sentState = newest.isPending ? 'pending' : 'shared';
  if (match === 'newest') return sentState;
  if ((!isInFile || match === 'older') && isNeverMerged(facts)) return 'unmerged';
  if (!isInFile) return isBasedOnNewest ? 'deleted' : sentState;
  // This branch has never had the newest version, and another one may be about to merge it.
  if (match === 'older' && facts.location === 'elsewhere') return 'behind';
  if (isBasedOnNewest) return isRejected ? 'rejected' : 'edited';
  return match === 'older' ? 'behind' : 'diverged';
}

/** Predicts the state of text that has been changed in an editor, but not saved yet. */
export function getUnsavedState(state: ShareState, wasShared: boolean): ShareState {
  if (state === 'retracted') return state;
  if (state === 'behind' || state === 'diverged') return 'diverged';
  return wasShared ? 'edited' : 'local';
}
