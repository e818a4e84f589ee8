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

export type LocalShareState =
  | { readonly kind: 'local' }
  | ShareState
  /** Shared once, and edited since. */
  | { readonly kind: 'changed'; readonly sequence: number };

/** The state of a local entry, which may have been edited since it was shared. */
export function localState(state: ShareState | undefined, sha256: string): LocalShareState {
  if (state === undefined) return { kind: 'local' };
  if (state.kind === 'shared' && state.sha256 !== sha256) return { kind: 'changed', sequence: state.sequence };
  return state;
}
