/** Tells an author about entries that a repair dropped from the hub, for `ctx sync` and `ctx status`. */

import { shellCommand } from '../../../core/base/shell-quote';
import { type DroppedEntry, listDroppedEntries } from '../../../core/client/outbox/outbox-view';
import type { ProjectPaths } from '../../../core/client/project/project-directory';
import { findHubFolder } from '../../../core/client/state/hub-folder';
import type { Env } from '../../../core/machine/files/platform';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { sanitizeLine } from '../../common/output';

export async function findDroppedEntries(paths: ProjectPaths, env: Env): Promise<readonly DroppedEntry[]> {
  const folder = findHubFolder(paths, env);
  return folder === undefined ? [] : listDroppedEntries(folder);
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
