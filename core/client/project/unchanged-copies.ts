/** Recognizes the copies that an earlier import made of the same text. */

import { groupBy } from '../../base/group-by';
import type { DraftFromSource } from '../../integrations/import/convert-sources';
import { listContentVariants } from '../../integrations/import/match-entries';
import { hashUnformatted, type ImportRecord, matchesImportRecord } from './import-history';

export const isSameText = (record: ImportRecord, sourceDraft: DraftFromSource): boolean =>
  listContentVariants(sourceDraft).some(
    (content) => matchesImportRecord(record, content) || record.unlinked === hashUnformatted(content),
  );

/** An upgrade must change nothing, so a file stays as an earlier version copied it until the file changes. */
export function keepUnchangedCopies(
  drafts: readonly DraftFromSource[],
  records: readonly ImportRecord[],
): readonly DraftFromSource[] {
  const recordsBySource = groupBy(records, ({ source }) => source);
  return drafts.flatMap((sourceDraft) => {
    const { source, earlierCopies = [] } = sourceDraft;
    const ownRecords = recordsBySource.get(source) ?? [];
    const recordsById = groupBy(ownRecords, ({ id }) => id);
    // The entries of a file that was split stay apart, because none of them is the whole record.
    const wasImported = (copy: DraftFromSource): boolean =>
      copy.key === '' ? ownRecords.some((record) => isSameText(record, copy)) : recordsById.has(copy.draft.id);
    return earlierCopies.some(wasImported) ? earlierCopies : sourceDraft;
  });
}
