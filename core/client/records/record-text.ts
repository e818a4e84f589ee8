/** The ID and the text that a record in the working tree has as an entry. */

import { sha256 } from '../../machine/files/sha256';
import { formatRecordContent } from '../../records/content';
import { deriveRecordId } from '../../records/identity';
import type { DecisionRecord, RecordLocation } from '../../records/record';

export const getRecordId = (location: RecordLocation): string => deriveRecordId(location, sha256);

export const getRecordContent = (record: DecisionRecord): string => formatRecordContent(record, getRecordId);
