/** The ID and the text that a record in the working tree has as an entry. */

import { formatRecordContent } from '../../documents/records/content';
import { deriveRecordId } from '../../documents/records/identity';
import type { DecisionRecord, RecordLocation } from '../../documents/records/record';
import { sha256 } from '../../machine/files/sha256';

export const getRecordId = (location: RecordLocation): string => deriveRecordId(location, sha256);

export const getRecordContent = (record: DecisionRecord): string => formatRecordContent(record, getRecordId);
