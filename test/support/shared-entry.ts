/** Builds test entries in the format that clients send to a hub. */

import type { PublishedEntry } from '../../core/model/entry/entry';

export const shared = (id: string, more: Partial<PublishedEntry> = {}): PublishedEntry => ({
  id,
  type: 'decision',
  content: `Title of ${id}`,
  timestamp: '2026-01-31T09:30:00Z',
  ...more,
});
