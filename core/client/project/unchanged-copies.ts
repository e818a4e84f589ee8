/** Recognizes the copies that an earlier import made of the same text. */

import type { InputFromSource } from '../../integrations/import/convert-sources';
import { listContentVariants } from '../../integrations/import/match-entries';
import { hashUnformatted, type ImportRecord, matchesImportRecord } from './import-history';

export const isSameText = (record: ImportRecord, sourceInput: InputFromSource): boolean =>
  listContentVariants(sourceInput).some(
    (content) => matchesImportRecord(record, content) || record.unlinked === hashUnformatted(content),
  );

/** An upgrade must change nothing, so a file stays as an earlier version copied it until the file changes. */
export function keepUnchangedCopies(
  inputs: readonly InputFromSource[],
  records: readonly ImportRecord[],
): readonly InputFromSource[] {
  const recordsBySource = Map.groupBy(records, ({ source }) => source);
  return inputs.flatMap((sourceInput) => {
    const { source, earlierCopies = [] } = sourceInput;
    const ownRecords = recordsBySource.get(source) ?? [];
    const recordsById = Map.groupBy(ownRecords, ({ id }) => id);
    // The entries of a file that was split stay apart, because none of them is the whole record.
    const wasImported = (copy: InputFromSource): boolean =>
      copy.key === '' ? ownRecords.some((record) => isSameText(record, copy)) : recordsById.has(copy.input.id);
    return earlierCopies.some(wasImported) ? earlierCopies : sourceInput;
  });
}
