/**
 * Starts and stops the sharing of mirrors between the nodes of a cluster, and keeps this node's lists of mirrors,
 * organizations and guide holds current. The nodes share them only while every node's version supports that, and no
 * operator has prepared a rollback to an older version. See ADR-11.
 */

import fs from 'node:fs/promises';
import * as z from 'zod';
import { HubError } from '../../../core/base/errors';
import { SerialQueue } from '../../../core/base/serial-queue';
import { tryParseJson } from '../../../core/base/try-parse-json';
import { canShare, listOlderNodes, retryOnConflict } from '../../engine/shared-store';
import { listAuditFiles } from '../../monitoring/audit-log';
import { COMMAND_VERSION } from '../../state/commands';
import { MODE_KEY, type SharingMode } from '../../state/shared-items';
import type { RestoreWatch } from './restore-watch';
import type { SharedState } from './shared-state';
import { loadOnce, type StoredList } from './stored-list';

/** How often to check whether sharing can start, because nothing announces that a node has been upgraded. */
const CHECK_MS = 2_000;

type List = Pick<StoredList<unknown>, 'isCopy' | 'load' | 'adopt' | 'refresh'>;

const VERSION_BEFORE_0_13 = /^0\.(?:\d|1[0-2])\./;

/** The line that such a version writes to the audit log when it starts. */
const olderStartSchema = z.object({
  at: z.string(),
  event: z.literal('hub_start'),
  version: z.string().regex(VERSION_BEFORE_0_13),
});

/** Whether the audit log shows that this node was rolled back to a version before 0.13.0 since that time. */
async function hasRunOlderVersion(dataDir: string, sinceMs: number): Promise<boolean> {
  for (const file of listAuditFiles(dataDir)) {
    const lines = (await fs.readFile(file, 'utf8').catch(() => '')).split('\n');
    for (const line of lines.filter((text) => text.includes('"hub_start"'))) {
      const start = olderStartSchema.safeParse(tryParseJson(line)).data;
      if (start !== undefined && Date.parse(start.at) > sinceMs) return true;
    }
  }
  return false;
}

export class ListReplication {
  private readonly steps = new SerialQueue();
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;
  /** The items that the lists have taken in. */
  private followed: unknown;
  private lastProblem = '';
  private readonly checkedModes = new WeakMap<object, Promise<boolean>>();

  /** A corrupt list stops this node from sharing. The code that reads the list reports the error. */
  private readonly load = loadOnce(async () => {
    await this.state.load();
    for (const list of this.lists) await list.load();
  });

  /**
   * @param lists the mirrors come first, because merging the others depends on them
   * @param onSwitch called when sharing starts or stops
   */
  constructor(
    private readonly state: SharedState,
    private readonly lists: readonly List[],
    private readonly restoreWatch: RestoreWatch,
    private readonly onSwitch: () => void,
    private readonly onError: (error: unknown) => void,
  ) {}

  /** Call this before the hub takes requests. It needs no other node. */
  async prepare(): Promise<void> {
    if (this.state.nodeId === undefined) return;
    this.state.engine.onClients(() => this.syncInBackground());
    this.restoreWatch.onMark(() => this.syncInBackground());
    this.timer = setInterval(() => this.syncInBackground(), CHECK_MS).unref();
    await this.steps.run(() => this.load().then(() => this.follow())).catch(this.onError);
  }

  /**
   * Call this before a pass or an operator's command, so that neither misses what another node has decided.
   * @throws HubError if this node has to share its files first, and can't
   */
  async sync(): Promise<void> {
    if (this.state.nodeId === undefined || this.isClosed) return;
    await this.steps.run(async () => {
      const isLoaded = await this.load().then(
        () => true,
        () => false,
      );
      if (!isLoaded) return;
      await this.restoreWatch.compare();
      await this.follow();
      await this.endFinishedRollback();
      if (this.isWanted()) await this.shareFiles();
      await this.restoreWatch.pauseIfRestored();
      await this.saveSeenState();
    });
  }

  /** @throws HubError `unsupported_version` if a node is older, in which case nothing is shared anyway */
  async prepareRollback(isPrepared: boolean): Promise<void> {
    await this.sync();
    await this.setMode(isPrepared ? 'rollback' : 'shared');
    await this.sync();
  }

  /** @returns why the nodes don't share their mirrors, if there are several and they don't */
  describeProblem(): string | undefined {
    if (this.state.nodeId === undefined || this.state.isActive) return undefined;
    const start = "No other node can serve or take over this node's mirrors";
    if (this.getMode() === 'rollback')
      return `${start}, because a rollback is prepared. To undo that: ctx hub prepare-rollback --cancel`;
    const addresses = listOlderNodes(this.state.engine).map(({ address }) => address);
    if (addresses.length === 0) return `${start} yet. ${this.lastProblem}`.trim();
    return `${start} until these nodes are upgraded and running: ${addresses.join(', ')}`;
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    this.isClosed = true;
    // An older version may start next, and needs the files as they are now.
    if (this.followed !== undefined) await this.steps.run(() => this.follow()).catch(this.onError);
    await this.steps.run(() => this.saveSeenState());
  }

  private async shareFiles(): Promise<void> {
    if (this.state.listLost().length > 0) await this.state.restoreLost();
    for (const list of this.lists) await list.adopt();
    if (this.getMode() === undefined && !this.state.isEmpty) await this.setMode('shared');
    await this.follow();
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
      (error: unknown) => {
        const isExpected = error instanceof HubError && ['no_leader', 'going_away'].includes(error.code);
        if (!isExpected && String(error) !== this.lastProblem) this.onError(error);
        this.lastProblem = String(error);
      },
    );
  }

  private getMode(): unknown {
    return this.state.listItems().get(MODE_KEY)?.value;
  }

  private isWanted(): boolean {
    return canShare(this.state.engine) && this.getMode() !== 'rollback';
  }

  private setMode(mode: SharingMode): Promise<unknown> {
    return retryOnConflict(this.state.engine, () =>
      this.state.put(MODE_KEY, mode, this.state.listItems().get(MODE_KEY)),
    );
  }

  /** A rollback is over once this node has run the older version, and every node has been upgraded again. */
  private async endFinishedRollback(): Promise<void> {
    const mode = this.state.listItems().get(MODE_KEY);
    if (mode?.value !== 'rollback' || listOlderNodes(this.state.engine, COMMAND_VERSION).length > 0) return;
    const check = this.checkedModes.get(mode) ?? hasRunOlderVersion(this.state.dataDir, mode.revision);
    this.checkedModes.set(mode, check);
    if (await check) await this.setMode('shared');
  }

  /** Refreshes the lists from the shared items, and turns sharing on or off if that has changed. */
  private async follow(): Promise<void> {
    const { state, lists } = this;
    const areCopies = lists.every(({ isCopy }) => isCopy);
    const isActive = areCopies && this.isWanted();
    const isSwitch = isActive !== state.isActive;
    const items = state.listItems();
    if (!isSwitch && items === this.followed) return;
    state.isActive = isActive;
    await Promise.all(lists.map((list) => list.refresh()));
    if (isSwitch) this.onSwitch();
    if (areCopies) await state.save();
    this.followed = items;
  }
}
