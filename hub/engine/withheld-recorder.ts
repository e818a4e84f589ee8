/**
 * Writes the hashes of erased lines and the holds of guides to the audit log, so that a recovery still has them if the
 * hub's other files are lost. `hub/store/replay/withheld-records.ts` reads them.
 */

import { encryptText } from '../../core/machine/files/cipher';
import { type AuditLog, MARK_STATE } from '../monitoring/audit-log';
import { HASH_LENGTH, type HashGroup } from '../state/erased-lines';
import type { GuideHold } from '../state/guide-holds';
import { deriveRecordKey, type WithheldRecord } from '../store/replay/withheld-records';
import type { LogEngine } from './log-engine';

/** Keeps a line under 16 KiB, because log collectors split longer ones. */
const MAX_HASH_CHARS = 1000 * HASH_LENGTH;

export class WithheldRecorder {
  private readonly key: Buffer;
  /** Each group's hashes as they were last recorded, by its hashing key. */
  private readonly recordedHashes = new Map<string, string>();
  /** The holds as they were last recorded, as JSON. */
  private recordedHolds = new Set<string>();

  /** @param hubKey in PEM format */
  constructor(
    private readonly engine: LogEngine,
    private readonly audit: AuditLog,
    hubKey: string,
  ) {
    this.key = deriveRecordKey(hubKey);
  }

  /** Records all erased lines, and then each addition. */
  followErasedLines(): void {
    const recordChanges = (): void => {
      for (const group of this.engine.clients.table.erasedLines ?? []) this.recordGroup(group);
    };
    recordChanges();
    this.engine.onClients(recordChanges);
  }

  /** Takes all holds, and records those that are new or have changed. */
  recordHolds(holds: readonly GuideHold[]): void {
    const holdsByText = new Map(holds.map((hold) => [JSON.stringify(hold), hold]));
    for (const [text, hold] of holdsByText) if (!this.recordedHolds.has(text)) this.write({ hold });
    this.recordedHolds = new Set(holdsByText.keys());
  }

  private recordGroup(group: HashGroup): void {
    const { key, hashes } = group;
    const recorded = this.recordedHashes.get(key) ?? '';
    if (hashes === recorded) return;

    const firstNew = hashes.startsWith(recorded) ? recorded.length : 0;
    for (let start = firstNew; start < hashes.length; start += MAX_HASH_CHARS)
      this.write({ group: { ...group, hashes: hashes.slice(start, start + MAX_HASH_CHARS) } });
    this.recordedHashes.set(key, hashes);
  }

  private write(record: WithheldRecord): void {
    const withheld = encryptText(this.key, JSON.stringify(record));
    this.audit.record(MARK_STATE, [{ hub: this.engine.hubId, withheld }]);
  }
}
