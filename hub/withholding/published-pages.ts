/** Asks the gate about guides that readers have already, so that a hub can take one down without waiting for a pass. */

import type { GuideHold } from '../state/guide-holds';
import { askGate } from './gate';
import { NO_WITHHELD_TEXT } from './withheld-text';

/** @param allowed the keys that an operator has released */
export function isActiveHold(hold: GuideHold, allowed: readonly string[]): boolean {
  const exemptions = { isReleased: (key: string): boolean => allowed.includes(key) };
  const guide = { kind: 'guide', path: hold.path, holds: [hold], isPublished: true, exemptions } as const;
  return askGate(guide, NO_WITHHELD_TEXT).hold !== undefined;
}

/** @param withheldIds the versions that readers have just lost */
export function isHeldChapter(recordIds: readonly string[], withheldIds: ReadonlySet<string>): boolean {
  const owners = recordIds.map((id) => ({ isPublished: !withheldIds.has(id) }));
  const page = { kind: 'page', mayBeRecord: false, isAmongRecords: false, owners } as const;
  return askGate(page, NO_WITHHELD_TEXT).hold !== undefined;
}
