/**
 * Remembers the lines of text that a redaction is about to erase, so that a mirror or the CI job doesn't publish them
 * again from another file, and each version's body, so that nobody publishes it under another ID. Only keyed hashes are
 * stored, in the client table. They are grouped by project, and by whether a writer or an operator erased them. See ADR-8.
 */

import { randomBytes } from 'node:crypto';
import { HubError } from '../../core/base/errors';
import type { StoredEntry } from '../../core/model/entry/entry';
import type { ClientTable } from '../state/client-table';
import { HASH_LENGTH, type HashGroup } from '../state/erased-lines';
import { parseStoredEntry } from '../store/log-reader';
import { reduceBody } from '../withholding/comparable-body';
import { listErasedLines } from '../withholding/comparable-lines';
import { encloseHashes, hashAll, listHashGroups, type Remembered } from '../withholding/erased-hashes';
import { executeCommand, type LogEngine } from './log-engine';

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

/** Returns the key that the project's hashes are computed with, or a new random key if it has no hashes yet. */
export const getGroupKey = (table: ClientTable, project: string, by: HashGroup['by']): string =>
  listHashGroups(table, project).find((group) => group.by === by)?.key ?? randomBytes(16).toString('hex');

/** @throws HubError `too_large` */
export async function storeGroup(engine: LogEngine, group: HashGroup): Promise<void> {
  requireRoom(engine.clients.table, group.project, group.by, group.hashes.length / HASH_LENGTH);
  await executeCommand(engine, { kind: 'erased_lines', group }, 'applied');
}

/** @throws HubError see {@link storeGroup} */
export function storeHashes(
  engine: LogEngine,
  project: string,
  by: HashGroup['by'],
  texts: readonly Remembered[],
): Promise<void> {
  const key = getGroupKey(engine.clients.table, project, by);
  return storeGroup(engine, { project, by, key, hashes: hashAll(key, new Set(texts)) });
}

/** Runs `store`, and turns its failure into a warning, because missing hashes must not delay an erasure. */
export async function tryToRemember(store: () => Promise<void>): Promise<string | undefined> {
  try {
    await store();
    return undefined;
  } catch (error) {
    // Without a leader, the erasure would only wait a second time and then fail.
    if (!(error instanceof HubError) || error.code === 'no_leader') throw error;
    return `The hub couldn't remember the erased lines, so a mirror or the share job may publish a copy of them. ${error.problem}`;
  }
}

function listRemembered(content: string): Remembered[] {
  const texts = new Set<Remembered>(listErasedLines(content).map((line) => `line ${line}` as const));
  const body = reduceBody(content);
  if (body !== '') texts.add(`body ${body}`);
  return [...texts];
}

/**
 * Stores the hashes of these versions' lines and bodies. Call this before the versions are marked, so that a mirror's pass never
 * sees the mark without the hashes.
 * @returns see {@link tryToRemember}
 */
export const rememberLines = (
  engine: LogEngine,
  versions: readonly Pick<StoredEntry, 'origin' | 'id'>[],
  by: HashGroup['by'],
): Promise<string | undefined> =>
  tryToRemember(async () => {
    for (const [project, projectVersions] of Map.groupBy(versions, ({ origin }) => origin)) {
      const key = getGroupKey(engine.clients.table, project, by);
      const seen = new Set<string>();
      let hashes = '';
      for (const version of projectVersions) {
        const stored = await engine.find(version);
        if (stored === undefined || seen.size > MAX_PROJECT_LINES) continue;
        const texts = listRemembered(parseStoredEntry(stored).content).filter((text) => !seen.has(text));
        for (const text of texts) seen.add(text);
        if (texts.length > 0) hashes += encloseHashes(key, version.id, hashAll(key, texts));
      }
      if (hashes !== '') await storeGroup(engine, { project, by, key, hashes });
    }
  });
