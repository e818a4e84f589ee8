/** A mention as `ctx feed --json` prints it. */

import { getNoteNoun } from '../../../core/model/entry/notes';
import { type Mention, quoteMention } from '../../../core/model/lifecycle/audience';
import { toReleasedText } from '../../../core/reading/view/entry-json';
import type { ReceivedView } from '../../../core/reading/view/entry-view';

export const toMentionJson = (mention: Mention, entry: ReceivedView): object => ({
  sequence: mention.sequence,
  in: mention.note === undefined ? 'entry' : getNoteNoun(mention.note),
  client: mention.client,
  team: mention.isTeam && mention.name,
  at: mention.at,
  text: quoteMention(mention, entry) ?? toReleasedText(entry).title,
  unread: mention.isRead !== true,
});
