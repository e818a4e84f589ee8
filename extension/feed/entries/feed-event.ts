/** Describes what has happened to an entry, for its row and its hover. This module has no side effects. */

import { getStateLabel, type LifecycleFields } from '../../../core/model/entry/stage';
import { getStageNotes } from '../../../core/model/entry/stage-notes';
import { capitalize } from '../../../core/model/fields/labels';
import type { EntryView } from '../../../core/reading/view/entry-view';

type FeedEntry = LifecycleFields & Pick<EntryView, 'type' | 'content' | 'news'>;

/**
 * Returns a word for the start of a row, such as `proposed`, if the title alone would suggest that the entry applies.
 */
export function findCaveat(entry: FeedEntry): string | undefined {
  const { stage, draft, proposed, doubt } = entry;
  if (stage === 'obsolete') return getStateLabel(entry);
  if (draft !== undefined && proposed !== undefined) return getStageNotes({ stage, draft, proposed })[0]?.label;
  if (stage !== 'current') return getStateLabel({ ...entry, archived: undefined });
  return doubt === undefined ? undefined : 'check status';
}

/** Says when an entry became news, such as `Merged on Jan 5, 2027, 11:26 AM`. */
export function describeNews(entry: FeedEntry, language: string): string | undefined {
  if (entry.news === undefined) return undefined;
  const time = new Date(entry.news.at).toLocaleString(language, { dateStyle: 'medium', timeStyle: 'short' });
  return `${capitalize(entry.news.event)} on ${time}`;
}
