/** Removes the formatting from an entry or rule, so that a text still matches after a formatter has run. */

import { removeFormatting } from '../../model/context-files/formatting';
import { getPreviewText } from '../../model/entry/entry-kind';
import { isRuleEntryId } from '../../model/entry/rule-id';

/** Normalizes the formatting of a rule's prose. Its settings are kept, because every character of a pattern matters. */
export function removeRuleFormatting(content: string): string {
  const text = getPreviewText('rule', content);
  return removeFormatting(text) + content.slice(text.length);
}

export const toPlainText = (id: string, content: string): string =>
  isRuleEntryId(id) ? removeRuleFormatting(content) : removeFormatting(content);
