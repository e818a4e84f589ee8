/** Tells an author about entries that a repair dropped from the hub, for `ctx sync` and `ctx status`. */
import { shellCommand } from '../../../core/base/shell-quote';
import { readLedger } from '../../../core/client/outbox/share-ledger';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { findHubFolder } from '../../../core/client/state/hub-folder';
import { getTitle } from '../../../core/entry/entry';
import { toPlainTitle } from '../../../core/entry/untrusted-text';
import type { Env } from '../../../core/machine/files/platform';
import { sanitizeLine } from '../../common/output';

interface DroppedEntry {
  readonly id: string;
  readonly sequence: number;
  readonly title: string;
}

/** Leaves out a dropped version if the hub has a newer one. */
export async function findDroppedEntries(paths: ProjectPaths, env: Env): Promise<readonly DroppedEntry[]> {
  const folder = findHubFolder(paths, env);
  const records = folder === undefined ? [] : [...(await readLedger(folder)).values()];
  const replacedIds = new Set(records.map(({ supersedes }) => supersedes));
  return records.flatMap(({ id, sequence, entry, dropped }) =>
    dropped !== true || entry === undefined || replacedIds.has(id)
      ? []
      : { id, sequence, title: getTitle(entry.content) },
  );
}

export function formatDroppedEntries(entries: readonly DroppedEntry[]): string[] {
  if (entries.length === 0) return [];
  const lines = entries.flatMap(({ id, sequence, title }) => [
    `  #${sequence} ${toPlainTitle(title)}`,
    `    ${shellCommand`To share it again: ctx share --id ${id}`}`,
  ]);
  return [
    'Dropped when the hub was repaired, and not resent in case an operator meant to remove them:',
    ...lines.map((line) => sanitizeLine(line)),
  ];
}
