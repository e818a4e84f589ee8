/**
 * Finds the queued drafts of new ADRs ("records") that were merged under another name while they waited, for example
 * because `0007-use-redis.md` was renumbered to `0008-use-redis.md`. No later merge could end such a draft, and readers
 * would get the decision twice. `outdated-versions.ts` calls this before sending.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { DAY_MS } from '../../base/units';
import { sha256 } from '../../machine/files/sha256';
import { hasCommittedPath } from '../../machine/git/committed-files';
import type { PublishedEntry } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { parseRecordContent, type RecordContent } from '../../model/fields/record-content';
import { isDraft } from '../../model/lifecycle/lifecycle';
import { isRemoval } from '../../model/lifecycle/verdicts';
import { formatDropAdvice, type RejectedResult } from '../../model/sync/outbox-batches';
import { readProjectName } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import type { HubSession } from '../transport/hub-session';
import { readSyncPages } from '../transport/sync-pages';

/**
 * Fetches the merged decision records that arrived since a time, and the IDs of all decisions that arrived since then.
 */
async function fetchRecords(session: HubSession, origin: string, sinceMs: number) {
  const recordsByPath = new Map<string, RecordContent>();
  const storedIds = new Set<string>();
  const since = new Date(Math.max(0, sinceMs)).toISOString();
  for await (const { entries } of readSyncPages(session, { origins: [origin], types: ['decision'], since })) {
    for (const entry of entries) {
      storedIds.add(entry.id);
      const record = isDraft(entry) ? undefined : parseRecordContent(entry.content);
      if (record === undefined) continue;
      if (isRemoval(entry.content)) recordsByPath.delete(record.path);
      else recordsByPath.set(record.path, record);
    }
  }
  // An empty `key` means that the ADR is a whole file.
  return { records: [...recordsByPath.values()].map((record) => ({ ...record, key: '' })), storedIds };
}

/** Whether the checkout or the draft's branch has both files, which shows that they are different records. */
async function hasBoth(root: string, branch: string | undefined, files: readonly string[]): Promise<boolean> {
  if (files.every((file) => fs.existsSync(path.join(root, file)))) return true;
  const areOnBranch = await Promise.all(
    files.map((file) => hasCommittedPath(root, `refs/heads/${branch}`, `./${file}`)),
  );
  return areOnBranch.every(Boolean);
}

/**
 * Returns a rejection for each queued draft whose record was merged under another name.
 * @throws HubError if the hub can't be read right now
 */
export async function rejectMergedRecords(
  session: HubSession,
  { project, env }: HubFolder,
  entries: readonly PublishedEntry[],
): Promise<readonly RejectedResult[]> {
  const queued = [];
  for (const entry of entries) {
    if (!isDraft(entry) || entry.supersedes !== undefined) continue;
    const draft = parseRecordContent(entry.content);
    if (draft !== undefined) queued.push({ entry, draft, ids: [entry.id], path: draft.path, title: draft.title });
  }
  if (queued.length === 0) return [];

  const sinceMs = Math.min(Date.now(), ...queued.map(({ entry }) => Date.parse(entry.timestamp))) - DAY_MS;
  const origin = await readProjectName(project, env, () => undefined);
  const { records, storedIds } = await fetchRecords(session, origin, sinceMs);

  const { matchRecords } = await import('../../documents/records/identity');
  const unsent = queued.filter(({ entry }) => !storedIds.has(entry.id));
  const rejections: RejectedResult[] = [];
  for (const [record, { entry, draft }] of matchRecords(records, unsent, sha256)) {
    const isSameFolder = path.posix.dirname(record.path) === path.posix.dirname(draft.path);
    if (!isSameFolder || record.path === draft.path) continue;
    if (await hasBoth(project.root, entry.meta?.draft, [record.path, draft.path])) continue;

    const problem = `"${toSingleLine(draft.title)}" was already merged as ${toSingleLine(record.path)}, so its draft wasn't sent.`;
    const advice = `If that is another decision, pull it, and share yours again. ${formatDropAdvice(entry.id)}`;
    rejections.push({ entry, error: new HubError('invalid', problem, { advice }) });
  }
  return rejections;
}
