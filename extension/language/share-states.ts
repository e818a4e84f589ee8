/** The states of own entries, which the extension sends to the language server after each change. Pure. */

export type ShareState =
  /** `id` is that of the newest version. The local file may have the id of an earlier one. */
  | { readonly kind: 'shared'; readonly id: string; readonly sequence: number; readonly sha256: string }
  | { readonly kind: 'pending'; readonly sha256: string }
  | { readonly kind: 'refused'; readonly reason: string };

export interface ProjectShares {
  /** The folder that contains `.context`, as a file path. */
  readonly root: string;
  /** Its name on the hub. Derived ids depend on it. */
  readonly project: string;
  /** By entry id. */
  readonly states: Readonly<Record<string, ShareState>>;
}

export const SHARES_NOTIFICATION = 'ctxHub/shares';

/** @param sha256 of the local entry, which may have been edited since it was shared */
export function lensTitle(state: ShareState | undefined, sha256: string): string {
  if (state === undefined) return 'Share';
  if (state.kind === 'pending') return 'Pending';
  if (state.kind === 'refused') return 'Share again · refused';
  return state.sha256 === sha256 ? `Shared as #${state.sequence}` : `Share again · changed since #${state.sequence}`;
}
