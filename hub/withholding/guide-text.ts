/** The text of a guide that the check for secrets and withheld lines sees. */

import { type Guide, toSearchableText } from '../../core/documents/guides/guide';

/**
 * Returns a guide's text, followed by its status and owners, because readers get those too. The owners are listed in
 * several forms, since an erased line may have been `Ada`, `Ada, Bob` or `Owner: Ada, Bob`.
 */
export function toCheckedText(guide: Guide): string {
  const { status, owner } = guide.facts ?? {};
  const facts: string[] = [];
  if (status !== undefined) facts.push(status);
  if (owner !== undefined) facts.push(owner, ...owner.split(', '), `Owner: ${owner}`);
  return [toSearchableText(guide).content, ...new Set(facts)].join('\n\n');
}
