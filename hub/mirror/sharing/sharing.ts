/** Keeps a node's lists of mirrors, organizations and guide holds in step with the other nodes. See ADR-11. */

import { HubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import type { RestoreWatch } from './restore-watch';
import type { SharedState } from './shared-state';
import type { StoredList } from './stored-list';

/** How often to save the log's position, and to try again after a failure. */
const CHECK_MS = 2_000;

export class ListReplication {
  private readonly steps = new SerialQueue();
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;
  /** The items that the lists have taken in. */
  private followed: unknown;
  private lastProblem = '';
  private onLoaded: () => void = () => undefined;
  /** Resolves once the lists can be used. A node that has to migrate them first needs a leader for that. */
  readonly loaded = new Promise<void>((resolve) => (this.onLoaded = resolve));

  constructor(
    private readonly state: SharedState,
    private readonly lists: readonly Pick<StoredList<unknown>, 'load' | 'refresh'>[],
    private readonly restoreWatch: RestoreWatch,
    private readonly onError: (error: unknown) => void,
  ) {}

  /** Call this before the hub takes requests. It doesn't wait for other nodes. */
  async prepare(): Promise<void> {
    if (!this.state.isShared) {
      this.onLoaded();
      return;
    }
    this.state.engine.onClients(() => this.syncInBackground());
    this.restoreWatch.onMark(() => this.syncInBackground());
    this.timer = setInterval(() => this.syncInBackground(), CHECK_MS).unref();
    await this.steps.run(() => this.follow()).catch((error: unknown) => this.report(error));
  }

  /**
   * Call this before a pass or an operator's command, so that neither misses what another node has decided.
   * @throws HubError if this node has to store something first, and can't
   */
  async sync(): Promise<void> {
    if (!this.state.isShared || this.isClosed) return;
    await this.steps.run(async () => {
      await this.restoreWatch.compare();
      await this.follow();
      await this.state.restoreLost();
      await this.restoreWatch.pauseIfRestored();
      await this.saveSeenState();
    });
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    this.isClosed = true;
    // The saved copy must have the last changes.
    if (this.state.isLoaded) await this.steps.run(() => this.follow()).catch(this.onError);
    await this.steps.run(() => this.saveSeenState());
  }

  /** Ignores a failure, because a full disk must not stop a pass. It has an alert, and the next check tries again. */
  private saveSeenState(): Promise<void> {
    return this.restoreWatch.save().catch(() => undefined);
  }

  private syncInBackground(): void {
    // A sync is waiting in the queue already, and will see the same state.
    if (this.steps.size > 1) return;
    this.sync().then(
      () => (this.lastProblem = ''),
      (error: unknown) => this.report(error),
    );
  }

  private report(error: unknown): void {
    const isExpected = error instanceof HubError && ['no_leader', 'going_away'].includes(error.code);
    if (!isExpected && String(error) !== this.lastProblem) this.onError(error);
    this.lastProblem = String(error);
  }

  /** Refreshes the lists from the shared items. */
  private async follow(): Promise<void> {
    const { state, lists } = this;
    for (const list of lists) await list.load();
    this.onLoaded();

    const items = state.listItems();
    if (items === this.followed) return;
    // A hold takes effect even if the disk is too full to save it.
    await Promise.all(lists.map((list) => list.refresh()));
    await state.save();
    this.followed = items;
  }
}
