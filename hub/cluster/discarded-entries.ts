/**
 * Entries that were only in this node's Raft log, and that the majority replaced. They are saved before they are
 * removed from the log. After the node has caught up, those that were not committed after all go to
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

/** Saved entries wait this long. By then their publisher has tried again or given up. */
export const SETTLE_MS = 5_000;

export const rejectedPath = (folder: string): string => path.join(folder, 'entries.jsonl.rejected');
export const pendingPath = (folder: string): string => path.join(raftFolder(folder), 'discarded.jsonl');
const REASON = 'stored by a leader that had lost its majority, and replaced by what the majority decided';

const lineSchema = z.looseObject({ id: z.string(), origin: z.string() });
type RejectedLine = z.infer<typeof lineSchema>;

/** Skips an incomplete last line: its entry is still in the Raft log, or among the saved entries. */
export async function readRejectedLines(file: string): Promise<readonly RejectedLine[]> {
  return (await readValues(file)).flatMap((value) => lineSchema.safeParse(value).data ?? []);
}

export class RejectedEntries {
  private timer: NodeJS.Timeout | undefined;
  private closed = false;
  private settling: Promise<void> = Promise.resolve();
  /** Only one task at a time changes the files. */
  private readonly turns = new SerialQueue();
  /** Counts the saves. Entries that were saved while the node caught up have to wait for the next time. */
  private saves = 0;
  private isCaughtUp: () => Promise<boolean> = () => Promise.resolve(false);
  /** Why saved entries cannot be moved now, as a message. */
  fault: string | undefined;

  constructor(
    private readonly folder: string,
    private readonly known: (keys: readonly string[]) => Promise<Pick<ReadonlySet<string>, 'has'>>,
    private readonly warn: (message: string) => void,
    private readonly crash: (error: unknown) => void,
  ) {}

  start(isCaughtUp: () => Promise<boolean>): void {
    this.isCaughtUp = isCaughtUp;
    // The last run may have left saved entries.
    this.settleLater();
  }

  /** Resolves when the entries are durable. Only then may they be removed from the log. */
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

  /** After an error. On a full disk, the entries stay where they are until there is space. */
  private failed(error: unknown): void {
    if (!(error instanceof HubError) || error.code !== 'disk_full') return this.crash(error);
    const fault = `Rejected entries could not be saved yet: ${error.message}`;
    if (fault !== this.fault) this.warn(fault);
    this.fault = fault;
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
        `${rejected.length} entries that were never committed are in ${rejectedPath(folder)}. To list them: ctx hub rejected`,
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
