/** Delays storing the positions of an action that the user can undo. Does not import `vscode`. */

import { UNDO_MS } from '../../../core/model/entry/positions';
import type { FeedModel } from './feed-model';
import type { Moves } from './feed-sources';

export interface Undoable {
  /** @returns false if it is too late */
  readonly undo: () => Promise<boolean>;
  /** Resolves once it is too late, which may be never. */
  readonly expired: Promise<void>;
}

export class PendingMoves {
  private readonly commits = new Set<() => Promise<void>>();

  constructor(
    private readonly model: Pick<FeedModel, 'setPending'>,
    private readonly redraw: () => void,
    private readonly onError: (error: unknown) => void,
  ) {}

  /** @param save must apply the moves to the model before it waits for anything */
  add(moves: readonly Moves[], save: (moves: Moves) => Promise<void>): Undoable {
    const { promise: expired, resolve: expire } = Promise.withResolvers<undefined>();
    const setPending = (isPending: boolean): void => {
      for (const move of moves) this.model.setPending(move, isPending);
    };
    const end = (): boolean => {
      clearTimeout(timer);
      setPending(false);
      return this.commits.delete(commit);
    };
    const commit = async (): Promise<void> => {
      end();
      expire(undefined);
      await Promise.all(moves.map(save)).catch(this.onError);
    };
    const timer = setTimeout(() => void commit(), UNDO_MS);
    this.commits.add(commit);
    setPending(true);
    this.redraw();

    const undo = (): Promise<boolean> => {
      const wasPending = end();
      this.redraw();
      return Promise.resolve(wasPending);
    };
    return { undo, expired };
  }

  /** Stores all of them now, because the window is closing. */
  async flush(): Promise<void> {
    await Promise.all([...this.commits].map((commit) => commit()));
  }
}
