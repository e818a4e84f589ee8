/**
 * What this machine knows about its project's entries on the hub (`shared.jsonl`). Entries that this machine sent are
 * kept whole: if the hub loses them (a backup was restored), they are sent again exactly as they were.
 */
import fs from 'node:fs';
import path from 'node:path';
import type { EntryType, PublishedEntry } from '../../entry/entry';
import { withFileErrors } from '../../machine/files/file-errors';
import { sha256Hex } from '../../machine/files/sha256';
import { type HubFolder, getBackupPath } from '../state/hub-folder';

export interface SharedRecord {
  readonly id: string;
  readonly type: EntryType;
  readonly sequence: number;
  /** Hash of the content, in hex. It shows whether the local entry has changed since. */
  readonly sha256: string;
  readonly supersedes?: string | undefined;
  /** When the hub received it, if another machine sent it; RFC 3339. Older versions did not note it. */
  readonly received_at?: string | undefined;
  /** As this machine sent it; absent when another machine did. */
  readonly entry?: PublishedEntry | undefined;
  /** The hub gives its text to nobody. False when it does so again. */
  readonly redacted?: boolean | undefined;
}

export type Ledger = ReadonlyMap<string, SharedRecord>;

/** The record of an entry of our project that the hub has. */
export function createSeenRecord(
  entry: PublishedEntry & { readonly sequence: number; readonly received_at?: string },
): SharedRecord {
  const { id, type, sequence, content, supersedes, received_at } = entry;
  return { id, type, sequence, sha256: sha256Hex(content), supersedes, received_at };
}

/** The hub has withheld it since before this machine could see it. Only its id matters, because it stays taken. */
export const createWithheldRecord = (id: string): SharedRecord => ({
  id,
  type: 'task',
  sequence: 0,
  sha256: '',
  redacted: true,
});

/** The last line for an id counts, but an entry that this machine sent is kept when the hub sends it later. */
export function buildLedger(lines: readonly object[]): Ledger {
  const ledger = new Map<string, SharedRecord>();
  for (const record of lines as readonly SharedRecord[]) {
    const { entry, redacted } = { ...ledger.get(record.id), ...record };
    const isWhole = entry === record.entry && redacted === record.redacted;
    ledger.set(record.id, isWhole ? record : { ...record, entry, redacted });
  }
  return ledger;
}

export const readLedger = async ({ ledger }: HubFolder): Promise<Ledger> => buildLedger((await ledger.read()).values);

type EarlierName = Readonly<Record<'hub_id' | 'project', string>>;

/** Name of the ledger of an earlier connection, in the same folder. */
export const archivedLedgerName = ({ hub_id, project }: EarlierName): string =>
  `shared-${hub_id.replaceAll(/[^a-zA-Z0-9-]/g, '').slice(0, 36)}-${project}.jsonl`;

/** For another hub or name, this ledger says nothing. It is kept, so that the user can publish from it. */
export function archiveLedger(folder: HubFolder, before: EarlierName): void {
  const { dir, ledger } = folder;
  if (!fs.existsSync(ledger.file)) return;
  withFileErrors('rename', ledger.file, () => {
    fs.rmSync(getBackupPath(folder, ledger), { force: true });
    fs.renameSync(ledger.file, path.join(dir, archivedLedgerName(before)));
  });
}
