/**
 * The entry that takes a retracted entry's ID in a new project, and is then retracted too. See `carry-retractions.ts`.
 */

import type { EntryType, PublishedEntry } from '../../model/entry/entry';
import { PLACEHOLDER_TEXT } from '../../model/entry/shared-versions';

export const createPlaceholder = (id: string, type: EntryType): PublishedEntry => ({
  id,
  type,
  content: PLACEHOLDER_TEXT,
  timestamp: new Date().toISOString(),
});
