/** The log file itself is the durable record: plan → write → fdatasync → commit → answer. */
import { HubError, onHubError } from '../../core/base/errors';
import { dataFiles, RepairableError } from '../data-dir/data-directory';
import { nodeDisk } from '../data-dir/disk';
import { getEntryKeys } from '../state/commands';
import type { HubState, Plan } from '../state/hub-state';
import { acceptMovedByHand } from '../store/integrity/repair';
import { openStore, type StoreOptions } from '../store/open';
import type { Store } from '../store/store';
import { resolveBatch, EngineLoop, type Scheduler, type QueuedCommand, WatermarkTimer } from './batch';
import { type LogEngine, createStoreAccessors } from './log-engine';

/** The caller holds the lock of the folder. */
export type FileEngineOptions = Omit<StoreOptions, 'disk' | 'now' | 'refuseClientEdits'> &
  Partial<Pick<StoreOptions, 'disk' | 'now'>> & { readonly later?: Scheduler };

/** @throws HubError that explains why the hub must not start, and what to do */
export async function openFileEngine(options: FileEngineOptions): Promise<LogEngine> {
  const { folder, warn, disk = nodeDisk, now = Date.now } = options;
  const open = (): Promise<Store> => openStore({ ...options, disk, now });
  const store = await open().catch(async (error: unknown) => {
    const repair = { disk, files: dataFiles(folder), now: new Date(now()), warn };
    if (!(error instanceof RepairableError) || !(await acceptMovedByHand(repair))) throw error;
    return open();
  });
  // A restored backup of a cluster may still contain a Raft log.
  await store.forgetRaftLog();
  await store.redactMarked();
  if (await store.isRedacting()) await store.endRedaction();
  const engine = new FileEngine(store, { ...options, now });
  const { state, loop } = engine;
  // Recovery may have found entries that were acknowledged. With this watermark, no later recovery can cut them.
  await engine.mark();
  return {
    ...createStoreAccessors(store, state),
    ...loop.members,
    status: () => ({ engine: 'file', role: 'leader', writeFault: store.log.failure }),
    caughtUp: () => Promise.resolve(),
    tokensUntrustedBecause: () => undefined,
    addresses: () => [],
    otherAddresses: () => [],
    alerts: () => store.alerts,
    check: async () => {
      if (!loop.isClosing) loop.soon(engine.trySpace);
      await store.checkStillThere();
    },
    handOver: () => Promise.resolve(),
  };
}

class FileEngine {
  readonly state: HubState;
  readonly loop = new EngineLoop({
    maxBatchBytes: 4 * 1024 * 1024,
    write: (batch) => this.runBatch(batch),
    finish: () => this.finish(),
  });

  private readonly watermark: WatermarkTimer;

  constructor(
    private readonly store: Store,
    private readonly options: FileEngineOptions & { readonly now: () => number },
  ) {
    this.state = store.newState();
    this.watermark = new WatermarkTimer(() => this.loop.soon(this.mark), options.later);
  }

  private async finish(): Promise<void> {
    this.watermark.close();
    await this.store.close().catch(onHubError(this.unmarked(' at the stop')));
  }

  private async runBatch(batch: readonly QueuedCommand[]): Promise<void> {
    this.watermark.restart();
    let plan: Plan;
    try {
      plan = await this.plan(batch);
      if (plan.lines.length > 0) await this.store.append(plan.lines);
      if (plan.clients !== undefined) await this.store.replaceClients(plan.clients, 'unless edited');
    } catch (error) {
      refuse(batch, error);
      return;
    }
    plan.commit();
    const { lines, redacted } = plan;
    // If the texts cannot be taken back, the commands get the error, and the next start finishes the work.
    if (redacted.length > 0) {
      const done = this.store.redact(redacted).then(() => this.store.endRedaction());
      await done.catch((error: unknown) => refuse(batch, error));
    }
    resolveBatch(batch, plan.results);
    if (lines.length > 0) this.loop.emit('lines', lines);
    if (plan.clients !== undefined) this.loop.emit('clients');
  }

  private async plan(batch: readonly QueuedCommand[]): Promise<Plan> {
    const commands = batch.map(({ command }) => command);
    const known = await this.store.known(getEntryKeys(commands));
    return this.state.plan(commands, new Date(this.options.now()).toISOString(), (key) => known.get(key));
  }

  /** If it fails, the store has failed, and says so. */
  readonly trySpace = (): Promise<void> => this.store.log.trySpace().catch(onHubError(() => undefined));

  /** Moves the watermark to the end of the log. If that fails, recovery starts from the older one. */
  readonly mark = (): Promise<void> => this.store.writeWatermark('in use').catch(onHubError(this.unmarked('')));

  private unmarked(when: string): (error: HubError) => void {
    return ({ message }) => this.options.warn(`The watermark was not written${when}: ${message}`);
  }
}

/** An unexpected error must stop the hub, because its state may differ from the disk. */
function refuse(batch: readonly QueuedCommand[], error: unknown): void {
  for (const { reject } of batch) reject(error);
  if (!(error instanceof HubError)) throw error;
}
