/**
 * `ctx hub restore <dir>`: replaces the data of a stopped hub with a backup. Access changes made after the backup stay
 * in effect.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { pluralize } from '../../core/base/units';
import { collectValues } from '../../core/machine/command-line/program';
import { formatStartCommand } from '../../core/machine/local-hub/control-client';
import { savedStartPath } from '../../core/machine/local-hub/saved-start';
import { promptConfirm } from '../../core/machine/terminal/process-io';
import { assertNotClusterNode } from '../cluster/node-data';
import { describeActiveClients } from '../data-dir/clients-file';
import { dataFiles, prepareDataDirectory } from '../data-dir/data-directory';
import { readDatabaseMarker } from '../data-dir/database-marker';
import { asIoError, nodeDisk } from '../data-dir/disk';
import { confirmAccess, formatConfirmAdvice } from '../runtime/confirm-access';
import type { Recovery } from '../runtime/recovery';
import { isAccessUnconfirmed, listAccess } from '../state/unconfirmed-access';
import type { AuditHistory } from '../store/replay/audit-history';
import type { RedoItem } from '../store/replay/redo';
import { planRestore, applyRestore, type RestorePlan } from '../store/restore';
import { listTimestampedBackups } from './backup';
import { addHubCommand, type HubCommandContext, type CommandFlags, type CommandRun } from './command-helpers';
import { askAboutAccess } from './confirm-access';

type RestoreRun = CommandRun<
  CommandFlags<never, 'force' | 'yes' | 'confirmAccess'> & { readonly auditFile?: readonly string[] }
>;

const formatRedo = (redoItems: readonly RedoItem[]): string =>
  redoItems.length === 0
    ? ''
    : `To finish the restore:\n${[...new Set(redoItems.map(({ message }) => `  - ${message}\n`))].join('')}`;

async function requireConsent(
  { end, clients, clientsSource, targetFiles, redoItems }: RestorePlan,
  { io, flags }: RestoreRun,
): Promise<void> {
  io.stderr(
    `The backup ends at sequence ${end.sequence}. It replaces the entries in ${targetFiles.folder}.\n` +
      `Access after the restore, according to ${clientsSource}: ${describeActiveClients(clients)}.\n`,
  );
  if (flags.yes === true) return;
  io.stderr(formatRedo(redoItems));
  if (!io.stdinIsTty) throw new HubError('usage', 'Nothing was restored. To restore without a prompt, pass --yes.');
  if (!(await promptConfirm('Restore it? [y/N] ', io.signal))) throw new HubError('usage', 'Nothing was restored.');
}

/** `--yes` doesn't confirm access, because a script that restores doesn't know who has left. */
async function isAccessConfirmed({ clients }: RestorePlan, { io, flags }: RestoreRun): Promise<boolean> {
  if (!isAccessUnconfirmed(clients) || flags.confirmAccess === true) return true;
  return flags.yes !== true && askAboutAccess(io, listAccess(clients));
}

const createConfirmRedoItem = (dataDir: string): RedoItem => ({
  code: 'confirm_access',
  message: `The hub can't know who was removed after the backup, so it lets nobody in yet. Start it. ${formatConfirmAdvice(dataDir)}`,
});

const UNREADABLE_LINES: RedoItem = {
  code: 'erased_lines',
  message:
    "The audit log's erased lines can't be read with this hub key, so a mirror may publish a copy of them. Copy the current hub.key into the data directory, and restore again.",
};

function describeLaterNotes({ noteCount, lostNoteCount }: Recovery, { lastTime }: AuditHistory): string {
  const countNotes = (count: number): string => pluralize(count, 'reply, flag or answer', 'replies, flags and answers');
  const sentences: string[] = [];
  if (noteCount !== undefined) sentences.push(`Kept ${countNotes(noteCount)} from the replaced log.`);
  if (lostNoteCount > 0)
    sentences.push(
      `Clients will resend ${countNotes(lostNoteCount)}. The audit log ends at ${lastTime}, so redact any again that was erased after that.`,
    );
  sentences.push(
    'Of any other later reply, flag or answer, its writer gets the text and the command that sends it again.',
  );
  return `${sentences.join('\n')}\n`;
}

/** Runs the recovery now, because the next start has neither the operator's audit logs nor the backup's key. */
async function recoverRestored(run: RestoreRun, plan: RestorePlan): Promise<readonly RedoItem[]> {
  const recovery = await run.withEngine((engine) => run.recover(engine, { hubKeys: plan.hubKeys, restore: plan }));
  const { markCount, redoItems, hasUnreadableRecords } = recovery;
  if (markCount > 0) run.io.stderr(`Redacted or hid ${pluralize(markCount, 'entry', 'entries')} again.\n`);
  run.io.stderr(describeLaterNotes(recovery, plan.history));
  return hasUnreadableRecords && !plan.hasSurvivingClients ? [UNREADABLE_LINES, ...redoItems] : redoItems;
}

/**
 * A restored node becomes a single-node hub with the cluster's ID and key, which is unsafe if the cluster is still
 * running.
 */
const CLUSTER_NODE_ADVICE =
  'Nothing was restored. To replace this node, remove it (ctx hub peer remove), empty its data directory, and add it ' +
  'again (ctx hub peer add). If the whole cluster is lost, use --force to restore this node as a single-node hub.';

/**
 * Refuses to restore a hub that uses a database. A restore can replace only local files, not data that several hubs
 * share.
 */
async function rejectDatabaseHub(backupDir: string, dataDir: string): Promise<void> {
  const databaseLocation = await readDatabaseMarker(nodeDisk, dataDir);
  if (databaseLocation === undefined) return;
  const auditFile = path.join(dataDir, 'audit.jsonl');
  const advice =
    `Restore the backup to a new directory: ctx hub restore ${shellQuote(backupDir)} --data-dir <folder> --audit-file ${shellQuote(auditFile)}. ` +
    'Then move it to an empty schema: ctx hub move --data-dir <folder> --engine-url-file <file>.';
  const message = `The hub in ${dataDir} stores its entries in the database at ${databaseLocation}. Nothing was restored.`;
  throw new HubError('config', message, { advice });
}

/** Rejects a path that has no backup. If it is the parent directory of `--keep`, the error names the newest backup. */
async function requireBackup(backupDir: string): Promise<void> {
  let advice = 'Specify a directory that "ctx hub backup" created.';
  if ((await nodeDisk.stat(backupDir))?.kind === 'folder') {
    // An incomplete backup is reported when it is verified.
    const { meta, entries } = dataFiles(backupDir);
    if ((await nodeDisk.stat(meta)) !== undefined || (await nodeDisk.stat(entries)) !== undefined) return;

    const newestBackup = listTimestampedBackups(backupDir).findLast((dir) => fs.existsSync(dataFiles(dir).meta));
    if (newestBackup !== undefined)
      advice = `Specify one of the backups inside it, such as the newest: ${shellQuote(newestBackup)}`;
  }
  throw new HubError('usage', `${backupDir} does not contain a backup.`, { advice });
}

async function runRestore(run: RestoreRun, backupDir: string): Promise<void> {
  const { io, flags, dataDir, printResult } = run;
  const failureMessage = `The backup ${backupDir} cannot be restored`;
  await prepareDataDirectory(nodeDisk, dataDir);

  const restorePromise = run.withLock(async () => {
    await rejectDatabaseHub(backupDir, dataDir);
    if (flags.force !== true) await assertNotClusterNode(nodeDisk, dataDir, CLUSTER_NODE_ADVICE);
    await requireBackup(path.resolve(io.cwd, backupDir));

    const auditFiles = (flags.auditFile ?? []).map((file) => path.resolve(io.cwd, file));
    const plan = await run.withProgress('Reading', failureMessage, (update) =>
      planRestore(nodeDisk, path.resolve(io.cwd, backupDir), dataDir, auditFiles, new Date(), update),
    );
    await requireConsent(plan, run);
    const isConfirmed = await isAccessConfirmed(plan, run);

    const previousDataDir = await applyRestore(nodeDisk, plan, new Date());
    // A cluster node has just become a single hub, so its saved options would start the wrong kind.
    if (flags.force === true) {
      await fsp.rm(savedStartPath(dataDir), { force: true });
      io.stderr(
        "ctx: warning: the hub doesn't keep the node's start options. Pass --host and --port again, or clients won't find it.\n",
      );
    }

    if (plan.protections === undefined) {
      io.stderr(
        "ctx: warning: the backup doesn't show which options the hub ran with. If it had approval, sign-in or TLS options, add them when you start it.\n",
      );
    }

    const { sequence } = plan.end;
    const redoItems = [...plan.redoItems, ...(await recoverRestored(run, plan))];
    // Confirm last, so that an interrupted restore lets nobody in.
    if (!isConfirmed) redoItems.push(createConfirmRedoItem(dataDir));
    else if (isAccessUnconfirmed(plan.clients)) await run.withEngine(confirmAccess);
    const text = `Restored ${pluralize(sequence, 'entry', 'entries')} to ${dataDir}. Start the hub: ${formatStartCommand(dataDir)}\n`;
    printResult(
      'hub_restored',
      { sequence, replaced: previousDataDir ?? null, redo: redoItems },
      text + formatRedo(redoItems),
    );
    if (previousDataDir !== undefined) io.stderr(`The previous data was saved in ${previousDataDir}.\n`);
  });

  await restorePromise.catch((error: unknown) => {
    throw asIoError(error, failureMessage);
  });
}

const HELP = `
Access changes made after the backup stay in effect: revocations, removals,
roles, read limits, replaced tokens, used invitations and redactions. If the
data directory is lost, pass a copy of the audit log to replay these changes.
ctx also reads rotated audit logs in the same directory. The command lists any
changes that you need to reapply manually.

Unless the data directory still has its own audit log, the hub lets nobody in
until you confirm who has access: at the prompt, with --confirm-access, or later
with "ctx hub confirm-access".

Examples:
  $ ctx hub restore /mnt/backup/ctx-hub
  $ ctx hub restore /mnt/backup/ctx-hub --audit-file /var/log/ctx-audit.jsonl
`;

export function addRestoreCommand(hub: Command, context: HubCommandContext): void {
  addHubCommand(hub, context, 'restore', 'Restore a stopped hub from a backup', HELP, runRestore)
    .argument('<dir>', 'Directory created by "ctx hub backup"')
    .option('--audit-file <file>', 'Audit log to replay if the data directory was lost (repeatable)', collectValues)
    .option('--force', 'Restore a cluster node as a single-node hub. Use only if the whole cluster is lost')
    .option('--confirm-access', 'Confirm that everyone whom the restore lists should still have access')
    .option('--yes', "Don't ask for confirmation. This doesn't confirm access");
}
