/**
 * Sends the entries that a project's linked worktrees have queued. Agents create a worktree for each task and remove it
 * afterward, so often nothing else would send them.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import { HubError, onHubError } from '../../base/errors';
import { pluralize } from '../../base/units';
import { toFileError } from '../../machine/files/file-errors';
import type { BatchOutcome } from '../../model/sync/outbox-batches';
import { listConnectedProjects } from '../state/connected-projects';
import { readConnection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';
import { findMainFolder, isSameTarget } from '../state/worktree-link';
import { describeVersion } from './entry-versions';
import { Outbox } from './outbox';
import { sendOutbox } from './send-outbox';

interface WorktreeSendOptions {
  readonly signal: AbortSignal;
  /** Receives messages about entries that were rejected or are still queued. */
  readonly log: (message: string) => void;
}

/**
 * Sends each linked worktree's outbox. Does nothing when called in a linked worktree.
 *
 * The results go to the worktree's own ledger. In the main checkout's ledger, a version would seem to be shared from
 * there, and the older text in its files would pass for an edit.
 * @returns how many entries were sent, and how many are still queued
 */
export async function sendWorktreeOutboxes(mainFolder: HubFolder, { signal, log }: WorktreeSendOptions) {
  const counts = { sharedCount: 0, pendingCount: 0 };
  const connection = await readConnection(mainFolder.project, mainFolder.env);
  if (connection === undefined || findMainFolder(mainFolder) !== undefined) return counts;

  for (const { link, folder, backup } of await listConnectedProjects(mainFolder.env)) {
    if (link === undefined || !isSameTarget(link, connection)) continue;
    if (link.main !== mainFolder.realRoot && fs.existsSync(link.main)) continue;

    const outbox = new Outbox(folder ?? { ...backup, project: mainFolder.project });
    const onBatch = ({ sharedResults, rejectedResults }: BatchOutcome): void => {
      counts.sharedCount += sharedResults.length;
      for (const { entry, error } of rejectedResults)
        log(`${describeVersion(entry)} from the worktree ${link.place} was rejected: ${error.message}`);
    };

    const send = async (): Promise<void> => {
      const error = (await outbox.count()) === 0 ? undefined : await sendOutbox(outbox, { signal, onBatch });
      if (error instanceof HubError) throw error;
      if (folder === undefined) await discardBackup(backup, mainFolder);
    };

    await send().catch(
      onHubError(async ({ message }) => {
        const pendingCount = await outbox.count().catch(() => 0);
        counts.pendingCount += pendingCount;
        if (pendingCount === 0) return;
        const subject = pluralize(pendingCount, 'entry is', 'entries are');
        log(`${subject} still queued in the worktree ${link.place}: ${message}`);
      }),
    );
  }
  return counts;
}

/**
 * Deletes the backup of a removed worktree's outbox. The main checkout takes over its rejected entries, so that
 * `ctx status` keeps reporting them.
 */
async function discardBackup(backup: HubFolder, mainFolder: HubFolder): Promise<void> {
  if ((await backup.rejected.read()).values.length > 0) await new Outbox(mainFolder).importFrom(backup, ['rejected']);
  await fsp.rm(backup.dir, { recursive: true, force: true }).catch((error: unknown) => {
    throw toFileError(error, 'delete', backup.dir);
  });
}
