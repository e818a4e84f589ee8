/** The content of a `hidden` or `shown` mark. Readers get the mark, but not the operator's reason. */

import { randomUUID } from 'node:crypto';
import * as z from 'zod';
import { tryParseJson } from '../../core/base/try-parse-json';

/** The content of a mark that a restore has repeated. A repeated redaction counts from its `timestamp`. */
export const REAPPLIED_REASON = 'Reapplied after a restore';
const LATER_CONTENT = 'Follows a hidden version';
const PUBLIC_CONTENTS: ReadonlySet<string> = new Set(['hidden', 'shown', LATER_CONTENT, REAPPLIED_REASON]);

export const hideDetailsSchema = z.object({
  reason: z.string().exactOptional(),
  /** The user whose entries the operator has selected. */
  person: z.string().exactOptional(),
  /** Set if the hub hid the version by itself, because it follows a hidden one. */
  cause: z.literal('later').exactOptional(),
});
export type HideDetails = Readonly<z.infer<typeof hideDetailsSchema>>;

export const isPublicContent = (content: string): boolean => PUBLIC_CONTENTS.has(content);

export function encodeHideDetails(kind: 'hidden' | 'shown', { reason, person, cause }: HideDetails): string {
  if (cause === 'later') return LATER_CONTENT;
  if (reason === undefined && person === undefined) return kind;
  // Readers get the content's hash. Without the salt, they could test guesses against it.
  return JSON.stringify({ reason, person, salt: randomUUID() });
}

export function decodeHideDetails(content: string): HideDetails {
  if (content === LATER_CONTENT) return { cause: 'later' };
  if (isPublicContent(content)) return {};
  // An older mark has only the reason.
  return hideDetailsSchema.safeParse(tryParseJson(content)).data ?? { reason: content };
}
