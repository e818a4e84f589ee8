/** Hides and unhides a user's notes: their flags, answers and replies. */

import { MAX_MARK_IDS } from '../../core/base/limits';
import type { EntryName } from '../../core/model/entry/entry';
import { type HideDetails, toHideContent } from '../store/hide-details';
import { appendMark } from './erase-notes';
import type { LogEngine } from './log-engine';

/** @param notes each with the ID of its own line, and with the project and type of its entry */
export async function appendNoteMarks(
  engine: LogEngine,
  notes: readonly EntryName[],
  kind: 'hidden' | 'shown',
  author: { readonly client: string; readonly details: HideDetails },
): Promise<void> {
  for (const group of Map.groupBy(notes, ({ origin, type }) => `${origin} ${type}`).values()) {
    const [first] = group;
    if (first === undefined) continue;
    const { origin, type } = first;
    for (let start = 0; start < group.length; start += MAX_MARK_IDS) {
      const note_ids = group.slice(start, start + MAX_MARK_IDS).map(({ id }) => id);
      const content = toHideContent(kind, author.details);
      await appendMark(engine, {
        origin,
        client: author.client,
        content,
        mark: { kind, origin, type, ids: [], note_ids },
      });
    }
  }
}
