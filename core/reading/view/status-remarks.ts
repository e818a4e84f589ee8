/** Finds what readers are told about a decision record's status, beyond its stage. `buildEntryView` calls this. */

import { findUnreadCopyStatus, findUnreadStatus, hasObsoleteStatus } from '../../documents/records/own-status';
import type { LifecycleFields, RelatedEntry, Stage } from '../../model/entry/stage';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { parseRecordContent } from '../../model/fields/record-content';
import { findOpeningWarning } from '../../model/fields/record-warning';
import { findRejection, findRetiringSentence, statesRetirement } from '../../model/fields/status-doubt';

const MAX_DOUBT_LENGTH = 240;

interface RemarkedEntry extends Pick<LifecycleFields, 'successor'> {
  readonly content: string;
  readonly stage: Stage;
}

function findDoubt(content: string, stage: Stage): string | undefined {
  const record = parseRecordContent(content);
  const sentence = record && (findRetiringSentence(record) ?? findOpeningWarning(record.document));
  // A proposal's status has been read, and reading it again would take time.
  if (sentence !== undefined || stage === 'proposed') return sentence;
  return record === undefined ? findUnreadCopyStatus(content) : findUnreadStatus(record);
}

/**
 * Returns at most one of these:
 * - `doubt`: the record isn't obsolete, but a sentence in it suggests that it is, or warns against it. Or it has a
 *   status that ctx can't read.
 * - `rejection`: the entry is obsolete without a successor, and says that it was rejected.
 * - `retired_by`: only the successor says that the record is replaced, and the record itself doesn't.
 * @param replacements the entries that say that they replace it
 */
export function describeStatus(
  { content, stage, successor }: RemarkedEntry,
  replacements: readonly RelatedEntry[],
): Pick<LifecycleFields, 'doubt' | 'rejection' | 'retired_by'> | undefined {
  if (stage !== 'obsolete') {
    const sentence = findDoubt(content, stage);
    // A double quote would let the sentence pass for ctx's own words.
    return sentence === undefined
      ? undefined
      : { doubt: toSingleLine(sentence.replaceAll('"', "'"), MAX_DOUBT_LENGTH) };
  }
  const rejection = successor === undefined ? findRejection(content) : undefined;
  if (rejection !== undefined) return { rejection };
  const record = parseRecordContent(content);
  if (record === undefined || successor === undefined) return undefined;
  const claimant = replacements.findLast(({ project }) => project === successor.project);
  return statesRetirement(record) || hasObsoleteStatus(record) ? undefined : { retired_by: claimant };
}
