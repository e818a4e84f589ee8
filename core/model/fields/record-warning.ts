/**
 * Finds the warning that an ADR opens with, such as "**Warning:** we no longer do this". It runs for every row of a
 * list, so it uses patterns instead of the Markdown lexer, which is slow to load.
 */

import { toPlainText } from './plain';
import { getRecordHead } from './record-head';

const KIND = '(warning|caution|danger|attention|note|important)';
const SIGN = '(?:⚠\uFE0F?|:warning:)';
/** Matches the label in `**Warning:**`, `## Warning`, `[!WARNING]`, `:::warning` and `!!! warning`, or only a sign. */
const LABEL = new RegExp(
  [
    String.raw`^(?:#{1,6} )?[*_]{0,2}(?:${SIGN} ?[*_]{0,2})?${KIND}[*_]{0,2}(?:[:!][*_]{0,2}|$)`,
    String.raw`^(?:\[!|:::+ ?|!!! )${KIND}\b\]?`,
    String.raw`^${SIGN}`,
  ].join('|'),
  'gimu',
);
/** Text under "Note" or "Important" is a warning only if it also matches `NO_LONGER`. */
const REMARK_KIND = /^(?:note|important)$/i;
const NO_LONGER = /\b(?:we|this(?: \w+)?) (?:(?:is|are) )?no longer\b/i;

export function findOpeningWarning(document: string): string | undefined {
  const head = getRecordHead(document).replaceAll(/^(?:> ?)+/gm, '');
  for (const { 0: label, 1: word, 2: blockKind, index } of head.matchAll(LABEL)) {
    const rest = head.slice(index + label.length).trimStart();
    const [paragraph = ''] = rest.split(/\n\s*\n|^(?::::|#{1,6} )/m, 1);
    const text = toPlainText(paragraph).trim();
    const isRemark = REMARK_KIND.test(word ?? blockKind ?? '') && !NO_LONGER.test(text);
    if (text !== '' && !isRemark) return text;
  }
  return undefined;
}
