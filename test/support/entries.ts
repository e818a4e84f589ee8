/** Builds stamped entries and client records for tests. */

import type { StampedEntry } from '../../core/model/entry/entry';
import { encodeJsonString } from '../../core/model/protocol/log-line';
import type { AcceptedEntry, AdmittedEntry, Command } from '../../hub/state/commands';
import type { ClientRecord } from '../../hub/state/records';

export const entry = (id: string, more: Partial<StampedEntry> = {}): StampedEntry => ({
  id,
  type: 'decision',
  content: `Title of ${id}\n\nBody of ${id}.`,
  origin: 'alpha',
  client: 'ada@laptop',
  timestamp: '2026-01-31T09:30:00Z',
  ...more,
});

export const accepted = (stamped: StampedEntry): AcceptedEntry => ({
  ...stamped,
  content: encodeJsonString(stamped.content),
});

/** Builds a command that skips the entrance, to test what is behind it. */
export const publish = (...entries: readonly StampedEntry[]): Command => ({
  kind: 'publish',
  entries: entries.map(accepted) as AdmittedEntry[],
});

export const record = (id: string, more: Partial<ClientRecord> = {}): ClientRecord => ({
  id: id.padStart(16, '0'),
  project: 'alpha',
  client: 'ada@laptop',
  token_digest: 'ab'.repeat(32),
  created_at: '2026-01-31T09:30:00.000Z',
  ...more,
});
