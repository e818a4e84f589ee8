/** Decides which mentions a Done in the terminal covers. The command syncs, which may bring a question that nobody saw. */

import type { MentionedEntry } from '../../machine/cache-db/for-you';
import { isDone } from '../../model/entry/done-mentions';
import type { Mention } from '../../model/lifecycle/audience';
import type { CacheSummary, Catalog } from './catalog';
import { loadForYou } from './for-you';

/** What a machine had before the command started. */
export interface ShownMentions {
  readonly mentions: readonly Mention[];
  readonly catalog: Catalog;
  readonly progress: CacheSummary['progress'];
}

export async function loadShownMentions(catalog: Catalog): Promise<ShownMentions> {
  const { mentioned } = await loadForYou(catalog, { limit: Infinity });
  const summary = await catalog.readSummary();
  return { catalog, mentions: mentioned.flatMap(({ mentions }) => mentions), progress: summary?.progress };
}

/**
 * A user who names an entry that this machine never had has seen its first question elsewhere, such as in a chat.
 */
export async function listShownMentions(
  { entry, mentions }: MentionedEntry,
  shown: ShownMentions,
): Promise<readonly Mention[]> {
  const lastSequence = shown.progress?.cursor?.sequence ?? 0;
  // An erasure drops the entries outside the subscription, although they were shown. A restore reuses numbers.
  const isSameLog = shown.progress?.epoch === (await shown.catalog.readSummary())?.progress?.epoch;
  const wasShown = (mention: Mention): boolean =>
    isDone(mention, shown) || (isSameLog && mention.sequence <= lastSequence);
  const firstUnseen = mentions.findIndex((mention) => !wasShown(mention));
  if (firstUnseen === -1) return mentions;
  return mentions.slice(0, entry.number > lastSequence ? 1 : firstUnseen);
}
