/** Decides what readers are told about an item that a pass can't publish. */

import type { ReaderNote } from '../../../core/protocol/mirror';
import type { Chain, TipItem } from './tip';

/** @returns nothing if readers have the file's text, or must not learn of the entry */
export function listReaderNotes(item: TipItem, chain: Chain | undefined): readonly ReaderNote[] {
  const { shown, versions = [] } = chain ?? {};
  if (item.kind === 'adoption') return [];
  if (shown !== undefined) {
    const isSame = [item.content, ...(item.formerContents ?? [])].includes(shown.content);
    return isSame ? [] : [{ id: shown.id, type: shown.type, state: 'changed' }];
  }
  const draft = versions.findLast(({ isWithheld }) => !isWithheld);
  // A record's ID is a hash, whereas any other may be words that its author chose.
  const id = draft?.id ?? (item.kind === 'record' ? item.ownId : undefined);
  return id === undefined ? [] : [{ id, type: (draft ?? item).type, state: 'unpublished' }];
}
