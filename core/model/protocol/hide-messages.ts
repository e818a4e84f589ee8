/** What authors and operators are told about a hidden entry. */

import { shellCommand } from '../../base/shell-quote';
import { entryKey } from '../entry/entry';
import { escapeLine, toPlainTitle } from '../entry/untrusted-text';
import type { HiddenUpdate, HideNotice } from './responses';

export const HIDE_EFFECT = 'Nobody can read a hidden entry, or your edits of it, until an operator unhides it.';

export function describeHideNotice({ title, reason }: HideNotice): string {
  const subject = `An operator has hidden "${toPlainTitle(title)}"`;
  return reason === undefined ? `${subject}.` : `${subject}: ${escapeLine(reason)}`;
}

export function describeHiddenUpdate(update: HiddenUpdate): string {
  const command = shellCommand`ctx hub unhide ${entryKey(update)}`;
  const fact = `The hidden entry ${entryKey(update)} has a new version, #${update.sequence}.`;
  return escapeLine(`${fact} Read it in the web UI, and release it with: ${command}`);
}
