/** What the user wants the feed to show. This module has no side effects. */

import { type EntryKind, getKindInfo } from '../../../core/model/entry/entry-kind';

export interface FeedFilter {
  readonly unreadOnly: boolean;
  /** Shows the open tasks that mention the user instead of the feed, however old they are. */
  readonly ownTasksOnly?: boolean;
  /** An empty list matches everything, as it does in `projects`. */
  readonly kinds: readonly EntryKind[];
  readonly projects: readonly string[];
  /** Unlike the rest of the filter, hidden projects are remembered, and their entries don't count as unread. */
  readonly hidden: readonly string[];
}

export const SHOW_ALL: FeedFilter = { unreadOnly: false, kinds: [], projects: [], hidden: [] };

/** Whether the filter shows an entry of this kind and project. */
export function matchesFilter(
  filter: FeedFilter,
  entry: { readonly kind: EntryKind; readonly origin: string },
): boolean {
  if (filter.kinds.length > 0 && !filter.kinds.includes(entry.kind)) return false;
  if (filter.projects.length > 0 && !filter.projects.includes(entry.origin)) return false;
  return !filter.hidden.includes(entry.origin);
}

/** @returns an empty string if the filter shows everything */
export function describeFilter({ unreadOnly, ownTasksOnly, kinds, projects, hidden }: FeedFilter): string {
  const kindNames = kinds.map((kind) => getKindInfo(kind).plural.toLowerCase());
  const shown = [...kindNames, ...projects];
  if (ownTasksOnly === true) shown.unshift('my tasks');
  if (unreadOnly) shown.unshift('unread');

  const parts: string[] = [];
  if (shown.length > 0) parts.push(`only ${shown.join(', ')}`);
  if (hidden.length > 0) parts.push(`hiding ${hidden.join(', ')}`);
  return parts.join(' · ');
}
