/**
 * Preserves uncommitted entries that a new leader overwrote in this node's Raft log. The entries are saved before the
 * log is truncated. Once the node has caught up, the saved entries that were never committed are moved to
 * `entries.jsonl.rejected`.
 */

import fsp from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { HubError } from '../../core/base/errors';
import { SerialQueue } from '../../core/base/serial-queue';
import { appendValues, readValues } from '../../core/machine/files/append-file';
import { entryKey } from '../../core/model/entry/entry';
import { decodeJsonString } from '../../core/model/protocol/log-line';
import { ignoreMissing } from '../data-dir/disk';
import { decodeBatch } from './command-batch';
import { raftFolder } from './node-data';
import type { RaftEntry } from './raft/message';

/** How long saved entries stay pending. The delay gives the publishing client time to retry or give up. */
export const SETTLE_MS = 5_000;

export const rejectedPath = (folder: string): string => path.join(folder, 'entries.jsonl.rejected');
export const pendingPath = (folder: string): string => path.join(raftFolder(folder), 'discarded.jsonl');
const REJECTION_REASON = 'stored by a leader that had lost its majority, then overwritten by the new leader';

const lineSchema = z.looseObject({ id: z.string(), origin: z.string() });
type RejectedLine = z.infer<typeof lineSchema>;

/** Reads saved entries. A torn last line is skipped, because its entry is still in the Raft log or the pending file. */
export async function readRejectedLines(file: string): Promise<readonly RejectedLine[]> {
  const values = await readValues(file);
  return values.map((value) => lineSchema.safeParse(value).data).filter((line) => line !== undefined);
}

const hasText = ({ content }: RejectedLine): boolean => typeof content === 'string' && content.trim() !== '';

export class RejectedEntries {
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;
  private runningMove: Promise<void> = Promise.resolve();
  /** Serializes changes to the pending-entries and rejected-entries files. */
  private readonly fileQueue = new SerialQueue();
  /**
   * The number of saves so far. Entries that are saved while the node is catching up aren't moved until the next
   * attempt.
   */
  private saveCount = 0;
  private isCaughtUp: () => Promise<boolean> = () => Promise.resolve(false);
  /** The error message that explains why saved entries can't be moved, if there is currently an error. */
  errorMessage: string | undefined;
  /** The keys in the rejected-entries file that the log didn't have at the last count, and that file's version. */
  private lastCount: { readonly modifiedMs: number; readonly keys: readonly string[] } | undefined;

  constructor(
    private readonly folder: string,
    private readonly findCommitted: (keys: readonly string[]) => Promise<Pick<ReadonlySet<string>, 'has'>>,
    private readonly warn: (message: string) => void,
    private readonly crash: (error: unknown) => void,
  ) {}

  start(isCaughtUp: () => Promise<boolean>): void {
    this.isCaughtUp = isCaughtUp;
    // The previous run may have left pending entries.
    this.scheduleMove();
  }

  /** Saves the entries durably. Don't remove them from the Raft log until the returned promise resolves. */
  async save(entries: readonly RaftEntry[], rejectedAt: Date): Promise<void> {
    const publishedEntries = entries
      .filter((entry) => entry.kind === 'data')
      .flatMap(({ data }) => decodeBatch(data).commands)
      .filter((command) => command.kind === 'publish')
      .flatMap((command) => command.entries);
    if (publishedEntries.length === 0) return;

    this.saveCount++;
    const rejectionFields = { rejected_at: rejectedAt.toISOString(), reason: REJECTION_REASON };
    const lines = publishedEntries.map((entry) => ({
      ...entry,
      content: decodeJsonString(entry.content),
      ...rejectionFields,
    }));
    await this.fileQueue.run(() => appendValues(pendingPath(this.folder), lines));
    this.scheduleMove();
  }

  /** Counts the rejected entries that have neither been published since, nor erased. */
  async count(): Promise<number> {
    const file = rejectedPath(this.folder);
    const modifiedMs = (await ignoreMissing(fsp.stat(file)))?.mtimeMs;
    if (modifiedMs === undefined) return 0;
    const keys =
      this.lastCount?.modifiedMs === modifiedMs
        ? this.lastCount.keys
        : (await readRejectedLines(file)).filter(hasText).map(entryKey);
    const committedKeys = await this.findCommitted(keys);
    this.lastCount = { modifiedMs, keys: keys.filter((key) => !committedKeys.has(key)) };
    return this.lastCount.keys.length;
  }

  private scheduleMove(): void {
    if (this.isClosed) return;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.runningMove = this.moveIfCaughtUp().catch((error: unknown) => this.handleError(error));
    }, SETTLE_MS);
  }

  /** Handles an error. If the disk is full, the entries stay pending until space is available. */
  private handleError(error: unknown): void {
    if (!(error instanceof HubError) || error.code !== 'disk_full') return this.crash(error);
    const message = `Could not save rejected entries yet: ${error.message}`;
    if (message !== this.errorMessage) this.warn(message);
    this.errorMessage = message;
    this.scheduleMove();
  }

  private async moveIfCaughtUp(): Promise<void> {
    const { saveCount } = this;
    if ((await readRejectedLines(pendingPath(this.folder))).length === 0) return;
    const isCaughtUp = await this.isCaughtUp();
    await this.fileQueue.run(async () => {
      if (isCaughtUp && this.saveCount === saveCount) await this.moveRejected();
      else this.scheduleMove();
    });
  }

  private async moveRejected(): Promise<void> {
    const { folder } = this;
    const pendingFile = pendingPath(folder);
    const lines = await readRejectedLines(pendingFile);
    const committedKeys = await this.findCommitted(lines.map(entryKey));
    const savedKeys = new Set((await readRejectedLines(rejectedPath(folder))).map(entryKey));
    const rejectedLines = [...new Map(lines.map((line) => [entryKey(line), line])).values()].filter(
      (line) => !committedKeys.has(entryKey(line)) && !savedKeys.has(entryKey(line)),
    );
    if (rejectedLines.length > 0) {
      await appendValues(rejectedPath(folder), rejectedLines);
      this.warn(
        `Saved ${rejectedLines.length} entries that were never committed to ${rejectedPath(folder)}. To list them, run: ctx hub rejected`,
      );
    }
    await fsp.rm(pendingFile, { force: true });
    this.errorMessage = undefined;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearTimeout(this.timer);
    await this.runningMove;
  }
}
