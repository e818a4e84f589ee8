/**
 * Describes how each entry in a project's files compares with the hub, such as "Shared as #41" or "Queued", for the
 * lens above it. The extension sends these share states to the language server after each change.
 */

import type { EntryType } from '../../core/model/entry/entry';
import { formatEntryName } from '../../core/model/entry/entry-name';
import { formatVersionName, getBehindLabel, getShareNote } from '../../core/model/entry/share-notes';
import { getUnsavedState, type NewerVersion, type ShareState } from '../../core/model/entry/share-state';
import { formatDraftNote } from '../../core/model/entry/stage-notes';

/** The state of an entry or rule as it is saved. It is plain data, so it can cross processes. */
export interface SavedShare {
  readonly type: EntryType;
  readonly state: ShareState;
  /** The hash of the saved text. */
  readonly sha256: string;
  /** Absent if nothing was ever shared or queued. The file may still have the ID of an earlier version. */
  readonly newest?: {
    readonly id: string;
    readonly sequence?: number | undefined;
    readonly sentAt?: string | undefined;
    /** Its branch, if this folder shared it as a draft. */
    readonly draft?: string | undefined;
  };
  /** The number of the first version, which people use as the entry's name. */
  readonly number?: number | undefined;
  /** An imported ADR goes by its label instead, such as `ADR-41`. */
  readonly label?: string | undefined;
  readonly newerVersion?: Omit<NewerVersion, 'content'> | undefined;
  readonly rejection?: string | undefined;
  /** Set if its file is private, so that it can't be shared. */
  readonly privacy?: { readonly isExposed: boolean; readonly explanation: string } | undefined;
}

/** By the ID in the file. */
export type SavedShares = Readonly<Partial<Record<string, SavedShare>>>;

export interface ProjectShares {
  /** The folder that contains `.context`, as a file path. */
  readonly root: string;
  /** The project's name on the hub, which is needed to compute derived entry IDs. */
  readonly project: string;
  readonly states: SavedShares;
}

export const SHARES_NOTIFICATION = 'ctxHub/shares';

/** @param sha256 the hash of the text in the editor, which may not be saved */
export function getCurrentState(share: SavedShare | undefined, sha256: string): ShareState {
  if (share === undefined) return 'local';
  return share.sha256 === sha256 ? share.state : getUnsavedState(share.state, share.newest !== undefined);
}

export function formatShareName(share: SavedShare | undefined): string {
  const number = share?.number ?? share?.newest?.sequence;
  return number === undefined ? 'a queued version' : formatEntryName({ label: share?.label, number });
}

/** Describes the state in a sentence, for a tooltip. */
export function describeShare(share: SavedShare, state = share.state): string {
  const { type, newest, newerVersion, rejection = '' } = share;
  if (state === 'local') return 'Never shared';
  if (state === 'pending') return 'Queued: will be sent when the hub is reachable';
  if (state === 'rejected') return `Not shared: ${rejection}`;
  const notice = getShareNote({
    type,
    share_state: state,
    newer_version: state === 'edited' ? undefined : newerVersion,
  });
  const draftSuffix = newest?.draft === undefined ? '' : `, ${formatDraftNote(newest.draft)}`;
  return notice?.text ?? `Shared as ${formatShareName(share)}${draftSuffix}`;
}

/** @param sha256 see {@link getCurrentState} */
export function lensTitle(share: SavedShare | undefined, sha256: string): string {
  const { newerVersion } = share ?? {};
  const name = newerVersion === undefined ? 'a newer version' : formatVersionName(newerVersion);
  const newerTitle = `${newerVersion?.draft === undefined ? 'Newer version' : 'Draft'}: ${name}`;

  const titles: Readonly<Record<ShareState, string>> = {
    local: 'Share',
    pending: 'Queued',
    rejected: 'Share again · rejected',
    shared: `Shared as ${formatShareName(share)}${share?.newest?.draft === undefined ? '' : ' · draft'}`,
    edited: `Share again · changed since ${share?.label === undefined ? formatShareName(share) : 'it was shared'}`,
    behind: `${newerTitle} · ${getBehindLabel(newerVersion)}`,
    diverged: `Conflicts with ${name}`,
    deleted: 'Deleted',
    unmerged: `Never merged: ${newerVersion === undefined ? formatShareName(share) : name}`,
    retracted: 'Retracted',
  };
  return titles[getCurrentState(share, sha256)];
}

interface LensCommand {
  readonly title: string;
  readonly tooltip?: string;
  readonly command: string;
  readonly arguments?: unknown[];
}

/**
 * Builds the lenses above an entry or rule. If a newer version exists, the first lens opens it instead of sharing.
 * @param shareCommand shares the text, and asks before it overwrites a newer version
 */
export function buildLensCommands(
  { root, project }: Omit<ProjectShares, 'states'>,
  share: SavedShare | undefined,
  sha256: string,
  shareCommand: Pick<LensCommand, 'command' | 'arguments'>,
): LensCommand[] {
  if (share?.privacy !== undefined) {
    const { isExposed, explanation } = share.privacy;
    return [{ title: isExposed ? 'Private · readers still have it' : 'Private', tooltip: explanation, command: '' }];
  }

  const state = getCurrentState(share, sha256);
  const title = lensTitle(share, sha256);
  const tooltip = share === undefined ? title : describeShare(share, state);

  // There is nothing to share, so the lens is only a label.
  if (state === 'shared') return [{ title, tooltip, command: '' }];
  if (share?.newerVersion === undefined || state === 'edited') return [{ ...shareCommand, title, tooltip }];

  const { id, title: versionTitle = '' } = share.newerVersion;
  const entry = { type: share.type, origin: project, id, number: share.number, title: versionTitle };
  const canOverwrite = state !== 'behind' || share.newerVersion.revertedTo === 'earlier';
  const commands: LensCommand[] = [
    { title, tooltip, command: 'ctxHub.feed.openEntry', arguments: [{ source: root, entry }] },
  ];
  if (canOverwrite) commands.push({ ...shareCommand, title: 'Overwrite with My Version' });
  return commands;
}
