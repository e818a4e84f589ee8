/** Chooses the line that the JSON of a search result has as `match`. */

import { getTitle } from '../../model/entry/entry';
import { getEntryKind, getPreviewText } from '../../model/entry/entry-kind';
import { isBookkeepingField } from '../../model/fields/field-table';
import { readLabelKey, removeLabel } from '../../model/fields/labels';
import { toProse } from '../../model/fields/record-content';
import { containsPhrases, removeLineLabel } from './field-labels';
import type { TermFinder } from './query';
import type { Hit, SearchableEntry } from './rank';
import { quoteReply } from './reply-excerpts';
import { splitWords } from './words';

/** The maximum number of lines to scan per entry, because there can be many results and each can be long. */
const MAX_SCANNED_LINES = 200;

const toComparableText = (text: string): string => splitWords(text.toLowerCase()).join(' ');

/** Creates a function that tells whether a line of an entry adds anything to the title in a search result. */
function createLineFilter(content: string, findTerms: TermFinder): (line: string) => boolean {
  const title = toComparableText(getTitle(content));
  return (line) => {
    // Search questions help with matching but make poor snippets.
    if (readLabelKey(line) === 'questions') return false;
    if (isBookkeepingField(readLabelKey(line)) && findTerms(removeLineLabel(line)).length === 0) return false;
    // A decision's `**Decision**` field may be a copy of its title.
    const text = toComparableText(removeLabel(line));
    return text !== '' && text !== title;
  };
}

/** Returns the line with the most matching terms, choosing the first in a tie. */
export function findBestLine({ entry, match, via }: Hit<SearchableEntry>): string {
  const { phrases, findTerms, isDraft = false, reply } = match;
  if (reply !== undefined) return `(reply) ${quoteReply(reply, match)}`;
  const content = toProse(getPreviewText(getEntryKind(entry), match.content));
  const isInformative = createLineFilter(content, findTerms);

  let bestLine = '';
  let bestPhraseCount = 0;
  let bestTermCount = -1;
  for (const line of content.split('\n', MAX_SCANNED_LINES).slice(1)) {
    const termCount = new Set(findTerms(removeLineLabel(line))).size;
    const phraseCount = phrases.filter((phrase) => containsPhrases(`\n${line}`, [phrase])).length;
    // A phrase match outweighs all term matches combined.
    const isBetter = phraseCount === bestPhraseCount ? termCount > bestTermCount : phraseCount > bestPhraseCount;
    if (isBetter && isInformative(line)) {
      bestLine = line.trim();
      bestPhraseCount = phraseCount;
      bestTermCount = termCount;
    }
  }

  if (via === 'meaning') return removeLineLabel(bestLine).trim();
  return isDraft && bestLine !== '' ? `(draft) ${bestLine}` : bestLine;
}
