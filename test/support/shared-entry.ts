/** Builds test entries in the form that a client sends. */
import type { PublishedEntry } from '../../core/entry/entry';

export const shared = (id: string, more: Partial<PublishedEntry> = {}): PublishedEntry => ({
  id,
  type: 'decision',
  content: `Title of ${id}`,
  timestamp: '2026-01-31T09:30:00Z',
  ...more,
});
