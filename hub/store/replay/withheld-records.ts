/**
 * Reads the audit log's records of erased lines and guide holds, which `hub/engine/withheld-recorder.ts` writes.
 *
 * They are encrypted with the hub key. Anyone who has the hashes can guess a short erased line, and an audit log goes to
 * more places than a backup does.
 */

import { createHmac, createPrivateKey } from 'node:crypto';
import * as z from 'zod';
import { lazy } from '../../../core/base/lazy';
import { decryptText } from '../../../core/machine/files/cipher';
import { MARK_STATE } from '../../monitoring/audit-log';
import { type HashGroup, hashGroupSchema } from '../../state/erased-lines';
import { type GuideHold, guideHoldSchema } from '../../state/guide-holds';
import { type AuditHistory, getTextField } from './audit-history';

const recordSchema = z.object({ group: hashGroupSchema.optional(), hold: guideHoldSchema.optional() });
export type WithheldRecord = z.infer<typeof recordSchema>;

export interface LoggedWithheld {
  readonly erasedLines: readonly HashGroup[];
  /** Oldest first. These include the holds of guides that were unhidden later. */
  readonly holds: readonly GuideHold[];
  /** Whether there are records that none of the keys opens. */
  readonly isIncomplete: boolean;
}

/** @param hubKey in PEM format */
export function deriveRecordKey(hubKey: string): Buffer {
  const keyBytes = createPrivateKey(hubKey).export({ type: 'pkcs8', format: 'der' });
  return createHmac('sha256', keyBytes).update('ctx-withheld.v1').digest();
}

function decryptRecord(ciphertext: string, getKeys: readonly (() => Buffer)[]): WithheldRecord | undefined {
  for (const getKey of getKeys) {
    try {
      return recordSchema.parse(JSON.parse(decryptText(getKey(), ciphertext)));
    } catch {
      // The hub key may have been replaced, or its file may be corrupt.
    }
  }
  return undefined;
}

/**
 * Reads what a hub has recorded since a backup.
 * @param hubKeys the keys that the hub may have had, in PEM format
 */
export function readLoggedWithheld(
  lines: AuditHistory['lines'],
  backup: { readonly hubId: string; readonly time: string },
  hubKeys: readonly string[],
): LoggedWithheld {
  const getKeys = hubKeys.map((hubKey) => lazy(() => deriveRecordKey(hubKey)));
  const erasedLines: HashGroup[] = [];
  const holds: GuideHold[] = [];
  let isIncomplete = false;

  for (const line of lines) {
    const ciphertext = line.event === MARK_STATE ? getTextField(line, 'withheld') : undefined;
    if (ciphertext === undefined || line['hub'] !== backup.hubId || line.at < backup.time) continue;

    const record = decryptRecord(ciphertext, getKeys);
    if (record === undefined) isIncomplete = true;
    if (record?.group !== undefined) erasedLines.push(record.group);
    if (record?.hold !== undefined) holds.push(record.hold);
  }
  return { erasedLines, holds, isIncomplete };
}
