/**
 * Finds the reason that an entry's status gives for its retirement. "Deprecated: we moved to Kafka" gives "we moved to
 * Kafka".
 */

import { decodeValue, outlineRecord } from '../../documents/records/writing/outline';
import { locateStatuses } from '../../documents/records/writing/status-style';
import type { LifecycleFields, StagedEntry } from '../../model/entry/stage';
import { getStage } from '../../model/entry/stage';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { getField } from '../../model/fields/parse';
import { toPlainText } from '../../model/fields/plain';
import { parseRecordContent } from '../../model/fields/record-content';
import { classifyStatusText } from '../../model/fields/status';
import { findSuccessorReference } from '../../model/lifecycle/references';

const MAX_STATUS_LENGTH = 1_000;
const MAX_REASON_LENGTH = 240;

/** Matches what separates a status from its reason: a colon, a dash or "because". */
const SEPARATOR = /: | [–—-] |,? because (?!of )/;

/**
 * Replaces "Superseded by <successor>" with "Retired", because the successor's title may contain a separator.
 * @returns undefined if the successor has neither an ID nor a link, so that its end is unknown
 */
function removeSuccessor(status: string, successorId: string | undefined): string | undefined {
  const idEnd = successorId === undefined ? -1 : status.indexOf(`${successorId})`);
  if (idEnd !== -1) return `Retired${status.slice(status.indexOf(')', idEnd) + 1)}`;
  const [beforeReason = ''] = status.split(SEPARATOR, 1);
  if (!/ (?:by|durch|par|por) /i.test(beforeReason)) return status;
  const link = /\]\([^()]*\)/.exec(status);
  return link === null ? undefined : `Retired${status.slice(link.index + link[0].length)}`;
}

function parseReason(statusText: string, successorId?: string): string | undefined {
  const [paragraph = ''] = statusText.slice(0, MAX_STATUS_LENGTH).split('\n\n', 1);
  const status = toPlainText(removeSuccessor(paragraph, successorId) ?? '');
  const separator = SEPARATOR.exec(status);
  if (separator === null || classifyStatusText(status.slice(0, separator.index)) !== 'obsolete') return undefined;
  const reason = status.slice(separator.index + separator[0].length);
  // A date isn't a reason.
  return /\p{L}/u.test(reason) ? toSingleLine(reason, MAX_REASON_LENGTH) : undefined;
}

/** Reads the reason from the `Status` field, or else from a record's document, whose field often has only a word. */
function readReason(content: string): string | undefined {
  const reason = parseReason(getField(content, 'status') ?? '', findSuccessorReference(content)?.id);
  const record = parseRecordContent(content);
  if (reason !== undefined || record === undefined) return reason;
  return locateStatuses(outlineRecord(record.document))
    .map((field) => parseReason(decodeValue(field)))
    .find((found) => found !== undefined);
}

/** @returns one line of untrusted text, for an obsolete entry or one whose retirement isn't in effect yet */
export function findRetirementReason(entry: StagedEntry & LifecycleFields): string | undefined {
  const { content, draft, proposed } = entry;
  if (getStage(entry) === 'obsolete') return readReason(content);
  return draft !== undefined && proposed?.declaredStage === 'obsolete' ? readReason(proposed.content) : undefined;
}
