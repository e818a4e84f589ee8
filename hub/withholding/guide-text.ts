/** The text of a guide that the check for secrets and withheld lines sees. */

import { type Guide, toSearchableText } from '../../core/documents/guides/guide';

/** Includes the status and the owners, which readers get beside the document. An erased line may have had a label. */
export function toCheckedText(guide: Guide): string {
  const { status, owner } = guide.facts ?? {};
  const facts: string[] = [];
  if (status !== undefined) facts.push(status);
  if (owner !== undefined) facts.push(owner, ...owner.split(', '), `Owner: ${owner}`);
  return [toSearchableText(guide).content, ...new Set(facts)].join('\n\n');
}
