/** A guide's status, owner and review dates. The web UI uses this file too. */

import { toSingleLine } from '../../model/entry/untrusted-text';
import type { GuideFacts } from '../../model/protocol/guide-search';

export const DEPRECATED_LABEL = 'deprecated';
export const DEPRECATED_NOTICE = 'This guide is deprecated, so it may no longer apply.';

export function withOverdue<G extends { readonly facts?: GuideFacts | undefined }>(guide: G, now: Date): G {
  const { review_due: due } = guide.facts ?? {};
  const isOverdue = due !== undefined && due < now.toISOString().slice(0, due.length);
  return isOverdue ? { ...guide, facts: { ...guide.facts, review_overdue: true } } : guide;
}

/** Lists the facts as untrusted phrases, such as `owner: payments`. The caller shows that a guide is deprecated. */
export function describeFacts(facts: GuideFacts = {}, formatDay = (day: string): string => day): string[] {
  const { status, owner, last_reviewed: reviewed, review_due: due, review_date: date } = facts;

  const phrases: string[] = [];
  if (status && status.toLowerCase() !== DEPRECATED_LABEL) phrases.push(`status: ${toSingleLine(status)}`);
  if (owner) phrases.push(`owner: ${toSingleLine(owner)}`);
  if (reviewed) phrases.push(`reviewed ${formatDay(reviewed)}`);
  if (due) phrases.push(`review ${facts.review_overdue ? 'overdue since' : 'due'} ${formatDay(due)}`);
  if (date) phrases.push(`review date ${formatDay(date)}`);
  return phrases;
}
