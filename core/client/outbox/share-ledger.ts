/**
 * The ledger (`shared.jsonl`) is this machine's record of which of the project's entries are on the hub. Entries sent
 * from this machine are stored in full, so they can be resent unchanged if the hub loses them, such as after a restore.
 */

import { sha256Hex } from '../../machine/files/sha256';
import type { EntryType, PublishedEntry } from '../../model/entry/entry';
import { isPlaceholder } from '../../model/entry/shared-versions';
import type { HubFolder } from '../state/hub-folder';

export interface SharedRecord {
  readonly id: string;
  readonly type: EntryType;
  readonly sequence: number;
  /** The hex-encoded content hash, used to detect later edits to the local entry. */
  readonly sha256: string;
  readonly supersedes?: string | undefined;
  /**
   * When the hub received the entry (RFC 3339). Set for entries sent by another machine, and for erased versions that
   * only promoted a draft. A stored record may lack it.
   */
  readonly received_at?: string | undefined;
  /** The entry as this machine sent it. Absent if another machine sent it. */
  readonly entry?: PublishedEntry | undefined;
  /** Whether the hub withholds the text from all readers. Reset to false when the text is available again. */
  readonly redacted?: boolean | undefined;
  /**
   * Whether its author or an operator is known to have erased it. A version that is only `redacted` may just be hidden,
   * and come back.
   */
  readonly retracted?: boolean | undefined;
  /** Whether a repair has dropped this version from the hub. It is resent only if the user asks. */
  readonly dropped?: boolean | undefined;
  /** Set once a restore has voided the record of a retracted version, even if the hub then has the version again. */
  readonly erased?: Erasure | undefined;
  /** Whether the hub has yet to be told again of this folder's retraction of the version. */
  readonly unconfirmed?: boolean | undefined;
}

export const isRetracted = (record: Pick<SharedRecord, 'redacted' | 'retracted'> | undefined): boolean =>
  record?.redacted === true && record.retracted === true;

/** What a folder knows about a retracted version that it has had. */
export interface Erasure extends Pick<SharedRecord, 'type' | 'sha256'> {
  /** Whether this folder shared it, and so may retract it again. */
  readonly is_own: boolean;
}

export function getErasure(record: SharedRecord): Erasure | undefined {
  const { erased, redacted, retracted, type, sha256, received_at } = record;
  if (redacted !== true || isPlaceholder(record)) return erased;
  return { type, sha256, is_own: erased?.is_own ?? (retracted === true && received_at === undefined) };
}

export type Ledger = ReadonlyMap<string, SharedRecord>;

/** Creates a ledger record for one of this project's entries on the hub. */
export function createSeenRecord(
  entry: PublishedEntry & { readonly sequence: number; readonly received_at?: string },
): SharedRecord {
  const { id, type, sequence, content, supersedes, received_at } = entry;
  return { id, type, sequence, sha256: sha256Hex(content), supersedes, received_at };
}

/**
 * Creates a placeholder for a withheld entry that this machine never received. It only records that the ID is in use.
 * The sequence number 0 marks it as a placeholder, and its type is arbitrary, because the real one is unknown.
 */
export const createWithheldRecord = (id: string): SharedRecord => ({
  id,
  type: 'task',
  sequence: 0,
  sha256: '',
  redacted: true,
});

/**
 * Builds the ledger from its lines. If several lines have the same ID, the last one wins, but the stored copy of a sent
 * entry is kept even if a later line omits it.
 */
export function buildLedger(lines: readonly object[]): Ledger {
  const ledger = new Map<string, SharedRecord>();
  for (const record of lines as readonly SharedRecord[]) {
    let earlier = ledger.get(record.id);
    // The hub may report a hide before it acknowledges the version, which must not turn that into a retraction.
    if (earlier !== undefined && isPlaceholder(earlier) && earlier.retracted !== true)
      earlier = { ...earlier, redacted: undefined };
    // Take these fields from the earlier line, unless the new line has them.
    const { entry, redacted, retracted, erased, unconfirmed } = { ...earlier, ...record };
    let merged = record;
    if (entry !== record.entry || redacted !== record.redacted || retracted !== record.retracted)
      merged = { ...merged, entry, redacted, retracted };
    if (erased !== record.erased || unconfirmed !== record.unconfirmed) merged = { ...merged, erased, unconfirmed };
    ledger.set(record.id, merged);
  }
  return ledger;
}

export const readLedger = async ({ ledger }: HubFolder): Promise<Ledger> => buildLedger((await ledger.read()).values);

/** Whether this text was retracted. Retracted text is never sent again, even if newer versions exist. */
export function wasRetracted(
  chain: readonly Pick<SharedRecord, 'redacted' | 'sha256' | 'erased'>[],
  sha256: string,
): boolean {
  return chain.some(
    (version) => version.erased?.sha256 === sha256 || (version.redacted === true && version.sha256 === sha256),
  );
}
