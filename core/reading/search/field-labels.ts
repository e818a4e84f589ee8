/**
 * Keeps search from matching the labels of standard fields, such as `**Status**:`. Most entries have them, so they say
 * nothing about an entry's topic. A label that an author chose is part of the text.
 */

import { decodeEntities } from '../../model/entry/text-symbols';
import { buildLabelPattern } from '../../model/fields/labels';

/** Indexes on users' disks were built without these labels. Adding one means rebuilding those indexes. */
export const STANDARD_LABELS: readonly string[] = (
  'Status|Context|Decision|Rationale|Consequence|Lesson|Application|Questions|About|Replaces|Confirmed|Not confirmed|' +
  'Date|Source|Record|Copied from|Consequences|Applies to|Authors|Links|Document'
).split('|');

const LABEL = String.raw`[ \t]*${buildLabelPattern(STANDARD_LABELS.join('|'))}`;
const LABEL_BELOW_TITLE = new RegExp(String.raw`\n${LABEL}`, 'gi');
const LEADING_LABEL = new RegExp(`^${LABEL}`, 'i');

/** Removes the labels from an entry's text. The first line is the title, which has none. */
export const removeLabels = (text: string): string => text.replaceAll(LABEL_BELOW_TITLE, '\n');

/** Removes the label from one line below the title. */
export const removeLineLabel = (line: string): string => line.replace(LEADING_LABEL, '');

/** Whether an entry's text has all phrases. A phrase with asterisks may quote a label, as `**Status**: Done` does. */
export function containsPhrases(text: string, phrases: readonly RegExp[]): boolean {
  // A record's document is quoted, and a phrase may span its lines.
  const unlabeledText = removeLabels(text).replaceAll('\n>', '\n');
  return phrases.every((phrase) => {
    const searched = phrase.source.includes(String.raw`\*`) ? text : unlabeledText;
    return phrase.test(searched) || (searched.includes('&') && phrase.test(decodeEntities(searched)));
  });
}
