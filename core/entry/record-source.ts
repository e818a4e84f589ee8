/** Links an entry to the decision record that it was converted from. No I/O. */
import type { PublishedEntry } from './entry';

/** The `meta.tool` of a version that a mirror converted from a record. */
export const RECORD_TOOL = 'ctx-mirror-record';

/** Returns the record's path in its project. Import writes this field last. */
export const findRecordPath = ({ type, content }: Pick<PublishedEntry, 'type' | 'content'>): string | undefined =>
  type === 'decision' ? [...content.matchAll(/^\*\*Source\*\*: (.+)$/gm)].at(-1)?.[1]?.trim() : undefined;
