/** Tracks the entries that arrived from other projects in the past 24 hours and haven't yet been listed for this user. */
import { DAY_MS } from '../../base/units';
import type { Env } from '../../machine/files/platform';
import { findHubFolder } from '../state/hub-folder';
import type { SignedFile } from '../state/signed-file';
import type { ProjectPaths } from '../project/project-directory';

const MAX_READ_SEQUENCES = 10_000;

interface ReceivedEntry {
  readonly sequence?: number | undefined;
  readonly received_at?: string | undefined;
}

async function loadReadSequences(file: SignedFile | undefined): Promise<ReadonlySet<unknown>> {
  const [record] = ((await file?.read())?.values ?? []) as readonly { readonly sequences: readonly unknown[] }[];
  return new Set(record?.sequences);
}

function filterUnread<E extends ReceivedEntry>(entries: readonly E[], readSequences: ReadonlySet<unknown>): E[] {
  const cutoffTime = new Date(Date.now() - DAY_MS).toISOString();
  return entries.filter(({ sequence, received_at = '' }) => received_at >= cutoffTime && !readSequences.has(sequence));
}

export async function findUnreadEntries<E extends ReceivedEntry>(
  paths: ProjectPaths,
  env: Env,
  entries: readonly E[],
): Promise<readonly E[]> {
  return filterUnread(entries, await loadReadSequences(findHubFolder(paths, env)?.readSequences));
}

export async function markEntriesRead(paths: ProjectPaths, env: Env, entries: readonly ReceivedEntry[]): Promise<void> {
  const file = findHubFolder(paths, env)?.readSequences;
  const readSequences = await loadReadSequences(file);
  const unreadEntries = filterUnread(entries, readSequences);
  if (unreadEntries.length === 0) return;
  const sequences = [...readSequences, ...unreadEntries.map(({ sequence }) => sequence)].slice(-MAX_READ_SEQUENCES);
  // If this write fails, the entries are just shown as new again.
  await file?.replace([{ sequences }], false).catch(() => undefined);
}
