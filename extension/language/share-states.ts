/** The share state of local entries, which the extension sends to the language server after each change. */

export type ShareState =
  /** `id` is the ID of the entry's latest version. The local file may still contain a previous version's ID. */
  | { readonly kind: 'shared'; readonly id: string; readonly sequence: number; readonly sha256: string }
  | { readonly kind: 'pending'; readonly sha256: string }
  | { readonly kind: 'refused'; readonly reason: string };

export interface ProjectShares {
  /** The folder that contains `.context`, as a file path. */
  readonly root: string;
  /** The project's name on the hub, which is needed to compute derived entry IDs. */
  readonly project: string;
  /** The share state of each entry, by entry ID. */
  readonly states: Readonly<Record<string, ShareState>>;
}

export const SHARES_NOTIFICATION = 'ctxHub/shares';

/** @param sha256 the hash of the local entry, which may have been edited since it was shared */
export function lensTitle(state: ShareState | undefined, sha256: string): string {
  if (state === undefined) return 'Share';
  if (state.kind === 'pending') return 'Pending';
  if (state.kind === 'refused') return 'Share again · rejected';
  return state.sha256 === sha256 ? `Shared as #${state.sequence}` : `Share again · changed since #${state.sequence}`;
}
