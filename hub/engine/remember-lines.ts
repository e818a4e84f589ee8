/**
 * Stores keyed hashes of the lines that are about to be erased, so that they aren't published again unattended. See
 * ADR-8.
 */
import { randomBytes } from 'node:crypto';
import { HubError } from '../../core/base/errors';
import { groupBy } from '../../core/base/group-by';
import type { StoredEntry } from '../../core/entry/entry';
import { listErasedLines } from '../erasure/comparable-lines';
import { hashWithKey, listHashGroups, type Remembered } from '../erasure/erased-hashes';
import { HASH_LENGTH, type HashGroup } from '../state/erased-lines';
import { parseStoredEntry } from '../store/log-reader';
import { executeCommand, type LogEngine } from './log-engine';
import type { ClientTable } from '../state/client-table';

/** Writers and operators each have these limits, which keep the client table at a few megabytes. */
const MAX_HUB_LINES = 250_000;
const MAX_PROJECT_LINES = 100_000;

/** @throws HubError `too_large` */
function requireRoom(table: ClientTable, project: string, by: HashGroup['by'], addedCount: number): void {
  const count = (groups: readonly HashGroup[] = []): number =>
    groups.reduce((sum, group) => sum + (group.by === by ? group.hashes.length / HASH_LENGTH : 0), addedCount);
  if (count(table.erasedLines) > MAX_HUB_LINES || count(listHashGroups(table, project)) > MAX_PROJECT_LINES)
    throw new HubError('too_large', `It has reached its limit for lines that ${by}s have erased.`);
}

/** @throws HubError `unsupported_version` until every node can store them */
export async function storeHashes(
  engine: LogEngine,
  project: string,
  by: HashGroup['by'],
  texts: ReadonlySet<Remembered>,
): Promise<void> {
  const key =
    listHashGroups(engine.clients.table, project).find((group) => group.by === by)?.key ??
    randomBytes(16).toString('hex');
  // Sorted, so that their order says nothing about the text.
  const hashes = [...texts].map((text) => hashWithKey(key, text)).sort();
  await executeCommand(
    engine,
    { kind: 'erased_lines', group: { project, by, key, hashes: hashes.join('') } },
    'applied',
  );
}

/**
 * Call this before the versions are marked, so that no pass sees the mark without the hashes.
 * @returns a warning if the hashes couldn't be stored, which must not delay the erasure
 */
export async function rememberLines(
  engine: LogEngine,
  versions: readonly Pick<StoredEntry, 'origin' | 'id'>[],
  by: HashGroup['by'],
): Promise<string | undefined> {
  try {
    for (const [project, projectVersions] of groupBy(versions, ({ origin }) => origin)) {
      const texts = new Set<Remembered>();
      for (const version of projectVersions) {
        const stored = await engine.find(version);
        if (stored === undefined || texts.size > MAX_PROJECT_LINES) continue;
        for (const line of listErasedLines(parseStoredEntry(stored).content)) texts.add(`line ${line}`);
      }
      requireRoom(engine.clients.table, project, by, texts.size);
      if (texts.size > 0) await storeHashes(engine, project, by, texts);
    }
    return undefined;
  } catch (error) {
    // Without a leader, the erasure would only wait a second time and then fail.
    if (!(error instanceof HubError) || error.code === 'no_leader') throw error;
    const reason = error.code === 'unsupported_version' ? 'A node runs an older ctx, or is offline.' : error.problem;
    return `The hub couldn't remember the erased lines, so a mirror or the share job may publish a copy of them. ${reason}`;
  }
}
