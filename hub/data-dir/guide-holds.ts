/**
 * `guide-holds.json`: the guides that a single hub's mirrors must not publish. It is separate from `mirrors.json`, so
 * that it outlasts a mirror.
 */

import { getHoldKey, type GuideHold, guideHoldSchema, HOLD_PREFIX } from '../state/guide-holds';
import type { ListFile } from './list-file';

export const GUIDE_HOLDS: ListFile<GuideHold> = {
  name: 'guide-holds',
  format: 1,
  sharedPrefix: HOLD_PREFIX,
  itemSchema: guideHoldSchema,
  getKey: getHoldKey,
  consequence: 'no guides are published',
  advice: 'Delete it and restart the hub, which rebuilds it from audit.jsonl. Without that log, copy it from a backup.',
};
