/** `ctx feed --done <id>`: takes the user's mentions on some entries off "For you". */

import type { ProgramIo } from '../../core/base/program-io';
import { loadForYou, markForYouRead, markMentionsDone } from '../../core/client/catalog/user-feed';
import { EVERYTHING_READ } from '../../core/model/entry/read-mark';
import { getNewestSequence, type ReceivedView } from '../../core/reading/view/entry-view';
import { createNoticePrinter, type JsonFlag, printResult, sanitizeLine, sanitizeTitle } from '../common/output';
import { resolveEntryOrLink } from './entry-lookup';

export async function runFeedDone(references: readonly string[], flags: JsonFlag, io: ProgramIo): Promise<void> {
  // Look all of them up first, so that a mistyped one changes nothing.
  const resolvedEntries = [];
  for (const reference of references) resolvedEntries.push(await resolveEntryOrLink(reference, { io }));

  const results: object[] = [];
  let text = '';
  let warning: string | undefined;
  for (const { entry, catalog } of resolvedEntries) {
    const { id, type, number, origin = catalog.project } = entry;
    const isSelected = (other: ReceivedView): boolean =>
      other.sequence === getNewestSequence(entry) || (other.origin === origin && other.first_id === id);
    const { mentioned } = await loadForYou(catalog, { after: EVERYTHING_READ, isSelected, limit: 1 });
    const mentions = mentioned.flatMap((item) => item.mentions);
    if (mentions.length > 0) {
      const error = await markMentionsDone(catalog.reader, io.env, mentions);
      warning = error && `The hub and your other machines learn of this with the next sync. ${error.problem}`;
      await markForYouRead(catalog.reader, io.env, { mentioned, replied: [], answers: [] });
    }

    results.push({ id, type, origin, number, count: mentions.length });
    const action = mentions.length > 0 ? 'Done with' : 'No mention waits for you on';
    text += `${action} ${sanitizeLine(await catalog.getShortId(entry))}: ${sanitizeTitle(entry.title)}\n`;
  }
  printResult(flags, io, 'mentions_done', { entries: results }, text);
  if (warning !== undefined) createNoticePrinter(io)(warning);
}
