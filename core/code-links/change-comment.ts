/** Formats the part of a pull request's comment that lists the decisions about its change. No I/O. */
import { toPlainTitle } from '../entry/untrusted-text';
import { formatCodeSpan } from '../review/diff-relevance';
import type { EntryView } from '../view/entry-view';
import { type LinkedEntry, type ChangeLink, MAX_CHANGE_DECISIONS } from './file-links';
import { describeChangeLinks, formatLabeledTitle } from './link-text';

/**
 * @param getLocation says where to read an entry
 * @returns an empty string if there are no decisions
 */
export function formatChangeDecisions(
  decisions: readonly LinkedEntry<ChangeLink>[],
  getLocation: (entry: EntryView) => string,
): string {
  if (decisions.length === 0) return '';
  const items = decisions.slice(0, MAX_CHANGE_DECISIONS).map(({ entry, links }) => {
    const { stage, successor, flag } = entry;
    const successorNote =
      successor === undefined ? '' : `, and replaced by ${formatCodeSpan(toPlainTitle(successor.title))}`;
    const flagNote = flag === undefined ? '' : ` is flagged as ${flag.kind}`;
    const note = stage === 'obsolete' ? ` is **obsolete**${successorNote}` : flagNote;
    return `- ${formatCodeSpan(toPlainTitle(formatLabeledTitle(entry)))}${note}. ${describeChangeLinks(links, formatCodeSpan)} (${formatCodeSpan(getLocation(entry))})`;
  });
  const omittedCount = decisions.length - items.length;
  const overflow = omittedCount === 0 ? '' : `\n${omittedCount} more: \`ctx review --diff\`\n`;
  return `**Decisions about this change**\n\n${items.join('\n')}\n${overflow}`;
}
