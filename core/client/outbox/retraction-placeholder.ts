/**
 * The entry that takes a retracted entry's ID in a new project, and is then retracted too. See `carry-retractions.ts`.
 */

import type { EntryType, PublishedEntry } from '../../model/entry/entry';

export const PLACEHOLDER_TEXT = 'Retracted under a previous project name';

export const createPlaceholder = (id: string, type: EntryType): PublishedEntry => ({
  id,
  type,
  content: PLACEHOLDER_TEXT,
  timestamp: new Date().toISOString(),
});
