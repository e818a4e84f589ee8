/**
 * Preserves uncommitted entries that a new leader overwrote in this node's Raft log. The entries are saved before the
 * log is truncated. Once the node has caught up, the saved entries that were never committed are moved to
 * `entries.jsonl.rejected`.
 */
import fsp from 'node:fs/promises';
import path from 'node:path';
import * as z from 'zod';
import { entryKey } from '../../core/entry/entry';
import { HubError } from '../../core/base/errors';
import { decodeJsonString } from '../../core/protocol/log-line';
import { appendValues, readValues } from '../../core/machine/files/append-file';
import { SerialQueue } from '../../core/base/serial-queue';
import type { RaftEntry } from './raft/message';
import { decodeBatch } from './command-batch';
import { raftFolder } from './node-data';

/** How long saved entries stay pending. The delay gives the publishing client time to retry or give up. */
export const SETTLE_MS = 5_000;

export const rejectedPath = (folder: string): string => path.join(folder, 'entries.jsonl.rejected');
export const pendingPath = (folder: string): string => path.join(raftFolder(folder), 'discarded.jsonl');
const REASON = 'stored by a leader that had lost its majority, then overwritten by the new leader';

const lineSchema = z.looseObject({ id: z.string(), origin: z.string() });
type RejectedLine = z.infer<typeof lineSchema>;

/** Reads saved entries. A torn last line is skipped, because its entry is still in the Raft log or the pending file. */
export async function readRejectedLines(file: string): Promise<readonly RejectedLine[]> {
  return (await readValues(file)).flatMap((value) => lineSchema.safeParse(value).data ?? []);
}

export class RejectedEntries {
  private timer: NodeJS.Timeout | undefined;
  private closed = false;
  private settling: Promise<void> = Promise.resolve();
  /** Serializes changes to the pending-entries and rejected-entries files. */
  private readonly turns = new SerialQueue();
  /**
   * The number of saves so far. Entries that are saved while the node is catching up aren't moved until the next
   * attempt.
   */
  private saves = 0;
  private isCaughtUp: () => Promise<boolean> = () => Promise.resolve(false);
  /** The error message that explains why saved entries can't be moved, if there is currently an error. */
  fault: string | undefined;

  constructor(
    private readonly folder: string,
    private readonly known: (keys: readonly string[]) => Promise<Pick<ReadonlySet<string>, 'has'>>,
    private readonly warn: (message: string) => void,
    private readonly crash: (error: unknown) => void,
  ) {}

  start(isCaughtUp: () => Promise<boolean>): void {
    this.isCaughtUp = isCaughtUp;
    // The previous run may have left pending entries.
    this.settleLater();
  }

  /** Saves the entries durably. Don't remove them from the Raft log until the returned promise resolves. */
  async save(entries: readonly RaftEntry[], at: Date): Promise<void> {
    const published = entries.flatMap((entry) =>
      entry.kind !== 'data'
        ? []
        : decodeBatch(entry.data).commands.flatMap((command) => (command.kind === 'publish' ? command.entries : [])),
    );
    if (published.length === 0) return;
    this.saves++;
    const stamp = { rejected_at: at.toISOString(), reason: REASON };
    const lines = published.map((each) => ({ ...each, content: decodeJsonString(each.content), ...stamp }));
    await this.turns.run(() => appendValues(pendingPath(this.folder), lines));
    this.settleLater();
  }

  private settleLater(): void {
    if (this.closed) return;
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.settling = this.settle().catch((error: unknown) => this.failed(error));
    }, SETTLE_MS);
  }

  /** Handles an error. If the disk is full, the entries stay pending until space is available. */
  private failed(error: unknown): void {
    if (!(error instanceof HubError) || error.code !== 'disk_full') return this.crash(error);
    const message = `Could not save rejected entries yet: ${error.message}`;
    if (message !== this.fault) this.warn(message);
    this.fault = message;
    this.settleLater();
  }

  private async settle(): Promise<void> {
    const { saves } = this;
    if ((await readRejectedLines(pendingPath(this.folder))).length === 0) return;
    const isCaughtUp = await this.isCaughtUp();
    await this.turns.run(async () => {
      if (isCaughtUp && this.saves === saves) await this.moveRejected();
      else this.settleLater();
    });
  }

  private async moveRejected(): Promise<void> {
    const { folder } = this;
    const pending = pendingPath(folder);
    const lines = await readRejectedLines(pending);
    const committed = await this.known(lines.map(entryKey));
    const written = new Set((await readRejectedLines(rejectedPath(folder))).map(entryKey));
    const rejected = [...new Map(lines.map((line) => [entryKey(line), line])).values()].filter(
      (line) => !committed.has(entryKey(line)) && !written.has(entryKey(line)),
    );
    if (rejected.length > 0) {
      await appendValues(rejectedPath(folder), rejected);
      this.warn(
        `Saved ${rejected.length} entries that were never committed to ${rejectedPath(folder)}. To list them, run: ctx hub rejected`,
      );
    }
    await fsp.rm(pending, { force: true });
    this.fault = undefined;
  }

  async close(): Promise<void> {
    this.closed = true;
    clearTimeout(this.timer);
    await this.settling;
  }
}
