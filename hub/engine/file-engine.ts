/** The single-node engine, where the log file is the durable record: plan → write → fdatasync → commit → respond. */

import { randomUUID } from 'node:crypto';
import { HubError, onHubError } from '../../core/base/errors';
import { dataFiles, RepairableError } from '../data-dir/data-directory';
import { nodeDisk } from '../data-dir/disk';
import { getEntryKeys } from '../state/commands';
import type { HubState, Plan } from '../state/hub-state';
import { acceptManualQuarantine } from '../store/integrity/repair';
import { openStore, type StoreOptions } from '../store/open';
import type { Store } from '../store/store';
import { resolveBatch, EngineLoop, type QueuedCommand } from './batch';
import { type LogEngine, createStoreAccessors } from './log-engine';
import { recordErasures } from './record-erasures';
import { type Scheduler, WatermarkTimer } from './watermark-timer';

const MAX_BATCH_BYTES = 4 * 1024 * 1024;

/** Options for the file engine. The caller must hold the data directory lock. */
export type FileEngineOptions = Omit<StoreOptions, 'disk' | 'now' | 'rejectClientEdits'> &
  Partial<Pick<StoreOptions, 'disk' | 'now'>> & { readonly scheduler?: Scheduler };

/**
 * Opens the file engine.
 * @throws HubError that explains why the hub can't start and what to do
 */
export async function openFileEngine(options: FileEngineOptions): Promise<LogEngine> {
  const { disk = nodeDisk, now = Date.now } = options;
  const store = await openOrRepairStore({ ...options, disk, now });
  // A restored cluster backup may still contain a Raft log.
  await store.forgetRaftLog();
  await store.redactMarked();
  const isRedacting = await store.isRedacting();
  if (isRedacting) await store.endRedaction();

  const engine = new FileEngine(store, { ...options, now });
  const { state, loop } = engine;
  // Recovery may have found acknowledged entries. Advance the watermark so that a later recovery can't truncate them.
  await engine.advanceWatermark();

  return {
    ...createStoreAccessors(store, state),
    ...loop.engineMethods,
    addPositions: (change) => store.positions.add(change),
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

/** Opens the store. If an operator has quarantined lines by hand, records the gap that they left and tries again. */
async function openOrRepairStore(options: StoreOptions): Promise<Store> {
  const { folder, warn, disk, now } = options;
  try {
    return await openStore(options);
  } catch (error) {
    const repairOptions = { disk, files: dataFiles(folder), now: new Date(now()), warn };
    if (!(error instanceof RepairableError)) throw error;
    const isRepaired = await acceptManualQuarantine(repairOptions);
    if (!isRepaired) throw error;
    return openStore(options);
  }
}

class FileEngine {
  readonly state: HubState;
  readonly loop = new EngineLoop({
    maxBatchBytes: MAX_BATCH_BYTES,
    write: (batch) => this.runBatch(batch),
    finish: () => this.finish(),
  });

  private readonly watermarkTimer: WatermarkTimer;

  constructor(
    private readonly store: Store,
    private readonly options: FileEngineOptions & { readonly now: () => number },
  ) {
    this.state = store.createState();
    this.loop.on('lines', (lines) => recordErasures(this.state, lines));
    const onDue = (): void => this.loop.schedule(this.advanceWatermark);
    this.watermarkTimer = new WatermarkTimer(onDue, options.scheduler);
  }

  /** Writes one batch, passes the new lines on to the listeners, and responds to its commands. */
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
    // The lines can be read now, and the listeners decide which of them are withheld, so nothing may be awaited first.
    if (lines.length > 0) this.loop.emit('lines', lines);
    if (plan.clients !== undefined) this.loop.emit('clients');
    if (redactedSequences.length > 0) await this.redact(batch, redactedSequences);
    resolveBatch(batch, plan.results);
  }

  private async plan(batch: readonly QueuedCommand[]): Promise<Plan> {
    const commands = batch.map(({ command }) => command);
    const entryKeys = getEntryKeys(commands);
    const existingEntries = await this.store.findEntries(entryKeys);
    const receivedAt = new Date(this.options.now()).toISOString();
    return this.state.plan(commands, receivedAt, (key) => existingEntries.get(key), randomUUID());
  }

  /** If redacting fails, the commands fail with the same error, and the hub finishes the job on its next start. */
  private redact(batch: readonly QueuedCommand[], sequences: readonly number[]): Promise<void> {
    return this.store
      .redact(sequences)
      .then(() => this.store.endRedaction())
      .catch((error: unknown) => rejectBatch(batch, error));
  }

  private async finish(): Promise<void> {
    this.watermarkTimer.close();
    await this.store.close().catch(onHubError((error) => this.warnOfWatermark(error, ' during shutdown')));
  }

  /** Checks for free disk space. Errors are ignored here because the store reports its own failure. */
  readonly probeFreeSpace = (): Promise<void> => this.store.log.probeFreeSpace().catch(onHubError(() => undefined));

  /** Moves the watermark to the end of the log. If that fails, recovery starts from the previous watermark. */
  readonly advanceWatermark = (): Promise<void> =>
    this.store.writeWatermark('in use').catch(onHubError((error) => this.warnOfWatermark(error, '')));

  private warnOfWatermark(error: HubError, phase: string): void {
    this.options.warn(`Failed to write the watermark${phase}: ${error.message}`);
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
