/** The running hub's store. Writes batches durably and reads the log. The engine must not append concurrently. */

import { getErrorMessage, HubError, onHubError } from '../../core/base/errors';
import { entryKey } from '../../core/model/entry/entry';
import type { Cursor } from '../../core/model/protocol/log-line';
import { assertClientsNotEdited, writeClients } from '../data-dir/clients-file';
import type { DataFiles } from '../data-dir/data-directory';
import { type Disk, isDiskFull } from '../data-dir/disk';
import type { DiskReserve } from '../data-dir/disk-reserve';
import { readWholeFile, removeIfExists, ReplaceError } from '../data-dir/durable-file';
import { DATA_FORMAT, type Gap, type Meta, type Watermark, writeMeta } from '../data-dir/meta-file';
import type { ClientTable } from '../state/client-table';
import { HubState } from '../state/hub-state';
import { type Checkpoint, type IndexTables, writeCheckpoint } from './checkpoint';
import { emptyLogEnd, type LogEnd, toWatermark } from './integrity/hash-chain';
import { readPendingRedaction } from './integrity/interrupted-writes';
import { type ErasedLine, eraseInOldLogs, listErasedNames } from './log-copies';
import type { LogFile } from './log-file';
import { LogRanges } from './log-ranges';
import { concatLines, type LogLine, parseMark } from './log-reader';
import type { PositionTable } from './position-table';
import { listQuarantinedVersions, type VersionsByKey } from './quarantined-versions';
import { beginRedaction, blankCopies, endRedaction, getRedactedSequences } from './redaction';

interface StoreDeps {
  readonly disk: Disk;
  readonly files: DataFiles;
  readonly meta: Meta;
  /** The log file's inode. Undefined if the file system has no inodes. */
  readonly logInode: number | undefined;
  readonly log: LogFile;
  readonly tables: IndexTables;
  readonly end: LogEnd;
  readonly clients: ClientTable;
  readonly positions: PositionTable;
  readonly warn: (message: string) => void;
  /** The checkpoint that was loaded on startup. The lines that the checkpoint covers haven't been verified yet. */
  readonly checkpoint: Checkpoint | undefined;
  readonly reserve: DiskReserve | undefined;
}

const CHECKPOINT_EVERY_BYTES = 64 * 1024 * 1024;

export class Store extends LogRanges {
  readonly files: DataFiles;
  readonly hubId: string;
  private meta: Meta;
  /** The position of the last line in the log. Only advances after a batch is durable. */
  durableEnd: Watermark;
  private quarantined: Promise<VersionsByKey> | undefined;
  private checkpointLength: number;
  private readonly verification: Promise<void> | undefined;
  initialClients: ClientTable;

  constructor(private readonly deps: StoreDeps) {
    super(deps.log, deps.tables, deps.meta, deps.warn);
    const { files, meta, clients, checkpoint } = deps;
    this.files = files;
    this.hubId = meta.hub_id;
    this.meta = meta;
    this.durableEnd = toWatermark(deps.end);
    this.checkpointLength = checkpoint?.end.length ?? 0;
    this.initialClients = clients;
    this.verification = checkpoint && this.verifyAll();
  }

  get positions(): PositionTable {
    return this.deps.positions;
  }

  get gaps(): readonly Gap[] {
    return this.meta.gaps;
  }

  /** The file is read once, because a repair needs a stopped hub. The hub works without it. */
  readQuarantined(): Promise<VersionsByKey> {
    this.quarantined ??= readWholeFile(this.deps.disk, this.files.quarantine).then(
      (bytes) => Map.groupBy(bytes === undefined ? [] : listQuarantinedVersions(bytes), entryKey),
      (error: unknown) => {
        this.warn(`Could not read ${this.files.quarantine}: ${getErrorMessage(error)}`);
        return new Map();
      },
    );
    return this.quarantined;
  }

  /**
   * Creates the hub state as of the end of the log. If the log ends in a gap, the lost sequence numbers are never
   * reused.
   */
  createState(): HubState {
    const { sequence, digest } = this.durableEnd;
    const gap = this.meta.gaps.find(({ first }) => first === sequence + 1);
    const nextSequence = (gap?.last ?? sequence) + 1;
    return new HubState({ head: { sequence, digest }, nextSequence, clients: this.initialClients });
  }

  /**
   * Appends lines. With `lazily`, the lines don't become durable until the next watermark is written.
   * @throws HubError see {@link LogFile.append}
   */
  async append(lines: readonly LogLine[], sync?: 'lazily'): Promise<void> {
    // Clear `closed` first, because the log is about to extend past the watermark.
    if (this.meta.closed && this.log.failure === undefined) await this.replaceMeta({ closed: false });
    const batch = concatLines(lines, (length) => Buffer.allocUnsafe(length));
    await this.log.append(batch, sync);
    this.indexLines(batch, lines);
    const lastLine = lines.at(-1);
    if (lastLine !== undefined)
      this.durableEnd = { sequence: lastLine.sequence, digest: lastLine.digest, length: this.log.length };
  }

  /** Keeps older hubs from starting in this directory. Call this before anything is written that they would misread. */
  raiseFormat(): Promise<void> {
    return this.replaceMeta({ format: DATA_FORMAT });
  }

  private replaceMeta(changes: Partial<Meta>): Promise<void> {
    const meta = { ...this.meta, ...changes };
    return this.runReplacement('meta.json', async () => {
      await writeMeta(this.deps.disk, this.files, meta);
      this.meta = meta;
    });
  }

  /** Writes the client table. A cluster node overwrites manual edits, but a single hub must pass `unless edited`. */
  async replaceClients(table: ClientTable, mode: 'always' | 'unless edited' = 'always'): Promise<void> {
    if (this.log.failure !== undefined) throw new HubError('store_failed', this.log.failure, { outcome: 'unknown' });
    await this.runReplacement('clients.json', async () => {
      const { reserve } = this.deps;
      if (mode === 'unless edited') await assertClientsNotEdited(this.deps.disk, this.files);
      const write = (): Promise<void> => writeClients(this.deps.disk, this.files, table);
      await write().catch(async (error: unknown) => {
        // Revoking access must work even when the disk is full.
        if (!isDiskFull(error) || reserve === undefined) throw error;
        await reserve.lend(write);
      });
    });
    if (mode !== 'unless edited') return;
    // Record the version in meta.json last. A crash between the two writes leaves clients.json newer than the recorded
    // version, which is safe.
    await this.replaceMeta({ clients: table.version }).catch(onHubError(() => undefined, 'disk_full'));
  }

  private async runReplacement(name: string, replace: () => Promise<void>): Promise<void> {
    try {
      await replace();
    } catch (error) {
      if (!(error instanceof ReplaceError)) throw error;
      if (error.stage === 'after') throw this.log.fail(`${name} may or may not have been replaced`, error.cause);
      const [code, advice] = isDiskFull(error)
        ? (['disk_full', "Free up space on the hub's disk."] as const)
        : (['store_failed', "Check the hub's disk and file permissions."] as const);
      throw new HubError(code, `Nothing was changed: ${error.message}. ${advice}`, { cause: error });
    }
  }

  /** Detects a deleted log file even when the hub is idle. */
  async checkLogExists(): Promise<void> {
    if (this.log.failure !== undefined) return;
    await this.log.checkPath().catch(onHubError(({ message }) => this.warn(message)));
  }

  /** Clears the stored Raft position, for a directory that has no Raft log or is starting a new one. */
  async forgetRaftLog(): Promise<void> {
    if (this.meta.raft !== undefined) await this.replaceMeta({ raft: undefined });
    const { appliedIndex, ...clients } = this.initialClients;
    if (appliedIndex === undefined) return;
    await this.replaceClients(clients);
    this.initialClients = clients;
  }

  /**
   * Advances the watermark. Recovery never truncates the log below this point.
   * @param raftWatermark the Raft position to store with the watermark
   */
  async writeWatermark(state: 'in use' | 'closed', raftWatermark: unknown = this.meta.raft): Promise<void> {
    const isClosed = state === 'closed';
    if (this.log.failure !== undefined) return;
    await this.log.checkPath();
    await this.log.flush();
    // The Raft log before the watermark isn't replayed. Users' machines have copies, so a failure needn't stop the log.
    if (raftWatermark !== undefined || isClosed)
      await this.positions.flush().catch(onHubError(({ message }) => this.warn(message)));
    const { meta, durableEnd: watermark } = this;
    const log_inode = this.deps.logInode;

    const hasAdvanced = watermark.length !== meta.watermark.length || (isClosed && !meta.closed);
    if (hasAdvanced || raftWatermark !== meta.raft || log_inode !== meta.log_inode) {
      await this.replaceMeta({ closed: isClosed, watermark, log_inode, raft: raftWatermark });
    }

    const addedBytes = this.log.length - this.checkpointLength;
    const isCheckpointDue = addedBytes >= CHECKPOINT_EVERY_BYTES || (isClosed && addedBytes > 0);
    if (isCheckpointDue || this.isCorrupt) await this.writeCheckpoint();
  }

  /**
   * Writes the checkpoint. A failure is just logged as a warning, because a missing checkpoint only slows down the next
   * startup.
   */
  private async writeCheckpoint(): Promise<void> {
    const { files, tables } = this;
    const { disk } = this.deps;
    try {
      // If the log is corrupt, delete the checkpoint so that the next start scans the whole log and reports the
      // corruption.
      if (this.isCorrupt) await removeIfExists(disk, files.index);
      else {
        const end = { ...this.durableEnd, lines: tables.lines.count };
        await writeCheckpoint(disk, files, this.hubId, { ...tables, end });
      }
      this.checkpointLength = this.log.length;
    } catch (error) {
      if (!(error instanceof ReplaceError)) throw error;
      this.warn(`Could not write ${files.index}, so the next start will be slower: ${error.message}`);
    }
  }

  /**
   * Erases entry content. Call this after the redaction marks are in the log, then call {@link endRedaction}.
   * @throws HubError `disk_full`, which is retryable
   */
  async redact(sequences: readonly number[]): Promise<void> {
    const contentLocations = await this.locateContent(sequences);
    const allLocations = contentLocations.map(({ location }) => location);
    const unblankedLocations = contentLocations.filter(({ isBlank }) => !isBlank).map(({ location }) => location);
    try {
      await beginRedaction(this.deps.disk, this.files, unblankedLocations);
      this.checkpointLength = 0;
      await blankCopies(this.deps.disk, this.files, allLocations, ({ offset, length }) =>
        this.log.read(offset, offset + length),
      );
      await this.eraseInOldLogs(allLocations);
    } catch (error) {
      throw this.toRedactionError(error);
    }
    if (unblankedLocations.length === 0) return;
    await this.blankContent(unblankedLocations).catch((error: unknown) => {
      throw this.log.fail('an entry may be only partly redacted', error);
    });
  }

  /** Erases content that is marked as redacted, but is still in the log or a replaced one, as after a kill. */
  async redactMarked(): Promise<void> {
    const marks = (await this.marks()).map(parseMark);
    await this.eraseInOldLogs(listErasedNames(marks));
    const contentLocations = await this.locateContent(getRedactedSequences(marks));
    const unblankedSequences = contentLocations.filter(({ isBlank }) => !isBlank).map(({ sequence }) => sequence);
    if (unblankedSequences.length > 0) await this.redact(unblankedSequences);
  }

  private eraseInOldLogs(erased: readonly ErasedLine[]): Promise<void> {
    return eraseInOldLogs({ disk: this.deps.disk, dataDir: this.files.folder, warn: this.warn }, erased);
  }

  /** Whether a redaction is unfinished: the log is blanked, but the engine may still have copies. */
  async isRedacting(): Promise<boolean> {
    return (await readPendingRedaction(this.deps.disk, this.files)) !== undefined;
  }

  /**
   * Completes a redaction once the engine has no copies left.
   * @throws HubError the same errors as {@link redact}
   */
  async endRedaction(): Promise<void> {
    await endRedaction(this.deps.disk, this.files).catch((error: unknown) => {
      throw this.toRedactionError(error);
    });
  }

  private toRedactionError(error: unknown): HubError {
    if (!isDiskFull(error)) return this.log.fail('could not erase redacted content', error);
    const message = "Could not erase redacted content because the hub's disk is full. Free some space, then try again.";
    return new HubError('disk_full', message, { cause: error, outcome: 'unknown' });
  }

  async hasCursor({ sequence, digest }: Cursor): Promise<boolean> {
    if (sequence === 0) return digest === emptyLogEnd(this.hubId).digest;
    if (sequence === this.durableEnd.sequence) return digest === this.durableEnd.digest;
    return (await this.digestAt(sequence)) === digest;
  }

  async close(): Promise<void> {
    this.isClosing = true;
    await this.verification;
    try {
      await this.writeWatermark('closed');
    } finally {
      await this.log.close();
    }
  }
}
