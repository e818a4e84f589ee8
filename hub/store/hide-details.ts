/** What a `hidden` or `shown` mark says about its cause. Readers get the mark, but not why an operator made it. */

import * as z from 'zod';
import { sha256 } from '../../core/machine/files/sha256';
import type { Mark } from '../../core/model/entry/entry';
import { encodeJsonString, hashContent } from '../../core/model/protocol/log-line';
import { type LogLine, parseStoredEntry, StoredLine } from './log-reader';

/** The content of a mark that a restore has repeated. A repeated redaction counts from its `timestamp`. */
export const REAPPLIED_REASON = 'Reapplied after a restore';
const LATER_CONTENT = 'Follows a hidden version';
/** The contents that no person has written. */
const STANDARD_CONTENTS: ReadonlySet<string> = new Set(['hidden', 'shown', LATER_CONTENT, REAPPLIED_REASON]);

export const hideDetailsSchema = z.object({
  reason: z.string().exactOptional(),
  /** The user whose entries the operator has selected. */
  person: z.string().exactOptional(),
  /** Set if the hub hid the version by itself, because it follows a hidden one. */
  cause: z.literal('later').exactOptional(),
});
export type HideDetails = Readonly<z.infer<typeof hideDetailsSchema>>;

export function toHideContent(kind: 'hidden' | 'shown', { reason, cause }: HideDetails): string {
  return cause === 'later' ? LATER_CONTENT : (reason ?? kind);
}

export function readHideDetails({ person }: Mark, content: string): HideDetails {
  if (content === LATER_CONTENT) return { cause: 'later' };
  return { ...(!STANDARD_CONTENTS.has(content) && { reason: content }), ...(person !== undefined && { person }) };
}

/** Returns a note as if it were on another version of its entry. */
export function toMovedNote(line: LogLine, versionId: string): LogLine {
  const stored = parseStoredEntry(line);
  const { reply } = stored.mark ?? {};
  const target = reply === undefined ? { ids: [versionId], sequences: [] } : { reply: { ...reply, to: versionId } };
  return new StoredLine(Buffer.from(JSON.stringify({ ...stored, mark: { ...stored.mark, ...target } })));
}

/**
 * Returns a mark as readers get it. It also lacks the line's nonce, or they could test guesses against its digest.
 * @returns undefined if they can get it as it is
 */
export function toPublicMark(line: LogLine): LogLine | undefined {
  const stored = parseStoredEntry(line);
  const { mark } = stored;
  if (mark === undefined || (STANDARD_CONTENTS.has(stored.content) && mark.person === undefined)) return undefined;

  const content_sha256 = hashContent(sha256, encodeJsonString(mark.kind));
  const fields = {
    ...stored,
    content: mark.kind,
    content_sha256,
    nonce: undefined,
    mark: { ...mark, person: undefined },
  };
  return new StoredLine(Buffer.from(JSON.stringify(fields)));
}
