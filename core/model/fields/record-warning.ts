/** Finds the warning that a record opens with. Every row of a list gets here, and the lexer is slow to load. */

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
/** Most notes are only remarks. */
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
