/**
 * The types that this folder takes and returns. An "item" is an entry or a rule of the current project. `ItemFacts` is
 * an item before it is compared with its shared versions, and `ProjectItem` adds the result.
 */

import { shellCommand } from '../../base/shell-quote';
import type { DecisionRecord } from '../../documents/records/record';
import type { EntryType } from '../../model/entry/entry';
import type { NewerVersion, ShareState } from '../../model/entry/share-state';
import { getItemArgument } from '../../model/entry/shared-versions';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { WORDING } from '../../model/entry/wording';
import type { DeclaredStage } from '../../model/fields/status';
import { getTextAsShared } from '../../stored-forms/shares/legacy-text';
import type { EntryVersion } from '../outbox/entry-versions';
import type { LeftOutText } from './left-out-text';

/** What the files and the ledger say about an entry or rule, before they are compared. */
export interface ItemFacts {
  /** The ID in the file, or that of a rule's first version. If no file has an entry, that of its newest version. */
  readonly id: string;
  readonly type: EntryType;
  readonly title: string;
  /** The file's text, in the form that would be shared. Undefined if no file has the item, or the rule is invalid. */
  readonly content: string | undefined;
  /** The text's legacy forms, one of which may be what the hub has. See `TextForms`. */
  readonly legacyContents?: readonly string[] | undefined;
  readonly date?: string | undefined;
  /** Its file's path within the project, if that file is private. Nothing of it may be sent then. */
  readonly privateFile?: string | undefined;
  /** The shared and queued versions, oldest first. */
  readonly versions: readonly EntryVersion[];
}

export interface ItemLocation {
  /** An absolute path. */
  readonly file: string;
  readonly line: number;
  /** The entry's Markdown, or the rule's whole file. */
  readonly text: string;
}

/** An entry or rule of this project, and how it relates to what the team has shared. */
export interface ProjectItem extends ItemFacts, LeftOutText {
  readonly state: ShareState;
  /**
   * Whether `ctx share --changed` sends it, which overwrites nobody else's version. That is true if it is `edited`, and
   * also for a rejected edit, a deleted rule, text that undoes this folder's own unmerged change, and a shared entry
   * with `leftOutSections`.
   */
  readonly hasUnsharedEdit: boolean;
  /** Set if the item is `behind` or `diverged`, or is in a file and `unmerged`. */
  readonly newerVersion?: NewerVersion | undefined;
  /** The hub's reason, if the item is `rejected`. */
  readonly rejection?: string | undefined;
  /** Whether someone else shared the newest version. Known only if the file differs from it. */
  readonly isColleagues?: boolean;
  /** The branch, if the newest version is a draft. Known only if the file differs from it. */
  readonly draft?: string | undefined;
  /** Set for a decision record in the working tree, such as an ADR. */
  readonly record?: DecisionRecord | undefined;
  /** Whether another of the project's records has the same label. */
  readonly hasAmbiguousLabel?: boolean | undefined;
  /** The stage that an unshared entry's status declares, if the index has it. */
  readonly declaredStage?: DeclaredStage | undefined;
  /** Undefined if no file has the item. */
  readonly location?: ItemLocation | undefined;
  /** Why it can't be shared: its file has a merge conflict, or another entry has its ID. */
  readonly blocker?: string | undefined;
  /** The entry that replaces this one, if that was never shared. The retirement is sent with it, and not before. */
  readonly awaitedId?: string | undefined;
  /** Set for an unshared guideline from a file such as `AGENTS.md`. Most are of no use to other projects. */
  readonly isLocalGuideline?: boolean;
  /** Set in a mirrored project, where an item is never `diverged`, `deleted` or `unmerged`. */
  readonly isMirrored?: true;
}

/** Whether the queued version isn't the one in the file, because it came from another branch or a stash. */
export const isQueuedFromElsewhere = ({ newerVersion }: ProjectItem): boolean =>
  newerVersion !== undefined && newerVersion.sequence === undefined;

/**
 * Whether the user has nothing to share, because the hub's mirror publishes the item once it is merged. An edit of the
 * user's own open draft is theirs to share, because until the merge, readers see that draft's old text.
 */
export function isLeftToMirror(
  { isMirrored, state, versions }: Pick<ProjectItem, 'isMirrored' | 'state' | 'versions'>,
  ownDrafts: readonly { readonly id: string; readonly isInProgress: boolean }[],
): boolean {
  if (isMirrored !== true) return false;
  if (state !== 'edited') return state === 'local' || state === 'retracted';

  // Whatever a mirrored project has queued is a draft.
  const hasQueuedDraft = versions.some(({ sequence }) => sequence === undefined);
  const openDrafts = ownDrafts.filter(({ isInProgress }) => isInProgress);
  return !hasQueuedDraft && !openDrafts.some((draft) => versions.some(({ id }) => id === draft.id));
}

/**
 * Whether the user has to act on an item's state. A draft needs nothing, and `ctx review` lists colleagues' unmerged
 * work.
 */
export function needsUserAction({ state, draft, newerVersion, isColleagues }: ProjectItem): boolean {
  if (state === 'unmerged') return draft === undefined && isColleagues !== true;
  if (newerVersion?.revertedTo !== undefined) return true;
  return state !== 'behind' || newerVersion?.draft === undefined || newerVersion.merged === true;
}

/** Returns the item's text in the form in which it was shared. */
export const getComparedText = ({
  content,
  legacyContents,
  versions,
}: Pick<ItemFacts, 'content' | 'legacyContents' | 'versions'>): string | undefined =>
  content === undefined ? undefined : getTextAsShared({ content, legacyContents }, versions);

type PrivateFacts = Pick<ProjectItem, 'id' | 'privateFile' | 'versions' | 'isMirrored'>;

export const isPrivate = ({ privateFile }: PrivateFacts): boolean => privateFile !== undefined;

/** Whether readers have a version from before the item's file became private. */
export const isExposed = (item: PrivateFacts): boolean =>
  isPrivate(item) && item.versions.some(({ sequence, redacted }) => sequence !== undefined && redacted !== true);

/** Says why a private item isn't shared, and what to do if readers have it. */
export function describePrivate(item: PrivateFacts): string {
  const fact = `${toSingleLine(item.privateFile ?? '')} is private, because of its front matter or its path`;
  if (!isExposed(item)) return `${fact}, so it wasn't shared.`;
  const advice =
    item.isMirrored === true
      ? 'The mirror hides that once the change is merged.'
      : `To erase that: ${shellCommand`ctx retract ${getItemArgument(item, WORDING)}`}`;
  return `${fact}, but readers still have what was shared earlier. ${advice}`;
}

/**
 * Like {@link describePrivate}, for the CI job. Only its author can retract a version, and that is often the job, whose
 * token has no such right.
 */
export function describeExposure({ privateFile = '', versions }: PrivateFacts): string {
  const first = versions.find(({ sequence, redacted }) => sequence !== undefined && redacted !== true);
  const problem = `${toSingleLine(privateFile)} is private, but readers still have what was shared earlier.`;
  return `${problem} To hide that, an operator runs: ctx hub hide ${first?.sequence ?? ''}`;
}

/** @param includesUnshared also names the private files that readers have nothing of, which need no action */
export function describePrivateItems(items: readonly PrivateFacts[], includesUnshared = false): string[] {
  return [...new Set(items.filter(includesUnshared ? isPrivate : isExposed).map(describePrivate))];
}
