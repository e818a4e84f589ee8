/** The single-node engine, where the log file is the durable record: plan → write → fdatasync → commit → respond. */

import { HubError, onHubError } from '../../core/base/errors';
import { dataFiles, RepairableError } from '../data-dir/data-directory';
import { nodeDisk } from '../data-dir/disk';
import { getEntryKeys } from '../state/commands';
import type { HubState, Plan } from '../state/hub-state';
import { acceptManualQuarantine } from '../store/integrity/repair';
import { openStore, type StoreOptions } from '../store/open';
import type { Store } from '../store/store';
import { resolveBatch, EngineLoop, type Scheduler, type QueuedCommand, WatermarkTimer } from './batch';
import { type LogEngine, createStoreAccessors } from './log-engine';

/** Options for the file engine. The caller must hold the data directory lock. */
export type FileEngineOptions = Omit<StoreOptions, 'disk' | 'now' | 'rejectClientEdits'> &
  Partial<Pick<StoreOptions, 'disk' | 'now'>> & { readonly scheduler?: Scheduler };

/**
 * Opens the file engine.
 * @throws HubError that explains why the hub can't start and what to do
 */
export async function openFileEngine(options: FileEngineOptions): Promise<LogEngine> {
  const { folder, warn, disk = nodeDisk, now = Date.now } = options;
  const open = (): Promise<Store> => openStore({ ...options, disk, now });
  const store = await open().catch(async (error: unknown) => {
    const repairOptions = { disk, files: dataFiles(folder), now: new Date(now()), warn };
    if (!(error instanceof RepairableError) || !(await acceptManualQuarantine(repairOptions))) throw error;
    return open();
  });
  // A restored cluster backup may still contain a Raft log.
  await store.forgetRaftLog();
  await store.redactMarked();
  if (await store.isRedacting()) await store.endRedaction();
  const engine = new FileEngine(store, { ...options, now });
  const { state, loop } = engine;
  // Recovery may have found acknowledged entries. Advance the watermark so that a later recovery can't truncate them.
  await engine.advanceWatermark();
  return {
    ...createStoreAccessors(store, state),
    ...loop.engineMethods,
    status: () => ({ engine: 'file', role: 'leader', writeFailure: store.log.failure }),
    catchUp: () => Promise.resolve(),
    getTokenTrustError: () => undefined,
    addresses: () => [],
    otherAddresses: () => [],
    alerts: () => store.alerts,
    check: async () => {
      if (!loop.isClosing) loop.schedule(engine.probeFreeSpace);
      await store.checkLogExists();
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

  private readonly watermarkTimer: WatermarkTimer;

  constructor(
    private readonly store: Store,
    private readonly options: FileEngineOptions & { readonly now: () => number },
  ) {
    this.state = store.createState();
    this.watermarkTimer = new WatermarkTimer(() => this.loop.schedule(this.advanceWatermark), options.scheduler);
  }

  private async finish(): Promise<void> {
    this.watermarkTimer.close();
    await this.store.close().catch(onHubError(this.createWatermarkWarner(' during shutdown')));
  }

  private async runBatch(batch: readonly QueuedCommand[]): Promise<void> {
    this.watermarkTimer.restart();
    let plan: Plan;
    try {
      plan = await this.plan(batch);
      if (plan.lines.length > 0) await this.store.append(plan.lines);
      if (plan.clients !== undefined) await this.store.replaceClients(plan.clients, 'unless edited');
    } catch (error) {
      rejectBatch(batch, error);
      return;
    }
    plan.commit();
    const { lines, redactedSequences } = plan;
    // If the redaction fails, the commands fail with the same error, and the hub finishes the redaction on its next
    // start.
    if (redactedSequences.length > 0) {
      const redactionPromise = this.store.redact(redactedSequences).then(() => this.store.endRedaction());
      await redactionPromise.catch((error: unknown) => rejectBatch(batch, error));
    }
    resolveBatch(batch, plan.results);
    if (lines.length > 0) this.loop.emit('lines', lines);
    if (plan.clients !== undefined) this.loop.emit('clients');
  }

  private async plan(batch: readonly QueuedCommand[]): Promise<Plan> {
    const commands = batch.map(({ command }) => command);
    const existingEntries = await this.store.findEntries(getEntryKeys(commands));
    return this.state.plan(commands, new Date(this.options.now()).toISOString(), (key) => existingEntries.get(key));
  }

  /** Checks for free disk space. Errors are ignored here because the store reports its own failure. */
  readonly probeFreeSpace = (): Promise<void> => this.store.log.probeFreeSpace().catch(onHubError(() => undefined));

  /** Moves the watermark to the end of the log. If that fails, recovery starts from the previous watermark. */
  readonly advanceWatermark = (): Promise<void> =>
    this.store.writeWatermark('in use').catch(onHubError(this.createWatermarkWarner('')));

  private createWatermarkWarner(phase: string): (error: HubError) => void {
    return ({ message }) => this.options.warn(`Failed to write the watermark${phase}: ${message}`);
  }
}

/**
 * Fails every command in the batch. An unexpected error also stops the hub, because the hub's in-memory state may no
 * longer match the disk.
 */
function rejectBatch(batch: readonly QueuedCommand[], error: unknown): void {
  for (const { reject } of batch) reject(error);
  if (!(error instanceof HubError)) throw error;
}
