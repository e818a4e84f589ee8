/** `ctx hub restore <dir>`: replaces the data of a stopped hub with a backup. People removed since stay removed. */
import path from 'node:path';
import type { Command } from 'commander';
import * as z from 'zod';
import { HubError, onFault } from '../../core/errors';
import { readSmallFile } from '../../core/machine/files/plain-file';
import { confirm } from '../../core/machine/terminal/process-io';
import { plural } from '../../core/quantity';
import { markOrderMembers, type MarkOrder } from '../../core/requests';
import type { AuditLine } from '../../core/wire';
import { refuseNode } from '../cluster/node-data';
import { parseAudit, readAudit } from '../config/audit';
import { whoCanConnect } from '../data/clients';
import { prepareDataDirectory } from '../data/data-directory';
import { asIoError, nodeDisk } from '../data/disk';
import { placeOf } from '../data/in-database';
import type { LogEngine } from '../engine/log-engine';
import { markEntries, OPERATOR, withdrawAgain } from '../engine/mark-entries';
import { type Withdrawn, withdrawnIn } from '../store/import';
import { tailOf } from '../store/log-reader';
import { planRestore, restore, type RestorePlan } from '../store/restore';
import { addCommand, type CommandContext, type Flags, type Run } from './context';

const markOrderSchema = z.object(markOrderMembers);

type RestoreRun = Run<Flags<'auditFile', 'force' | 'yes'>>;

async function requireConsent(
  { end, clients, clientsFrom, to }: RestorePlan,
  { io, flags }: RestoreRun,
): Promise<void> {
  io.stderr(
    `The backup ends at sequence ${end.sequence}. It replaces the entries in ${to.folder}.\n` +
      `Who can connect afterwards, as known from ${clientsFrom}: ${whoCanConnect(clients)}.\n`,
  );
  if (flags.yes === true) return;
  if (!io.stdinIsTty) throw new HubError('usage', 'Nothing was restored. To go ahead without a question, give --yes.');
  if (!(await confirm('Restore it? [y/N] ', io.signal))) throw new HubError('usage', 'Nothing was restored.');
}

/** What the audit log says of a lost log. @param from when the backup ends, which has the marks before */
function marksOf(audit: readonly AuditLine[], from: string): readonly MarkOrder[] {
  return audit.flatMap(({ at, event, mark, origin, entry_id: id, person, since }) => {
    const order = { mark, reason: 'Repeated after a restore', of: { origin, id, person, since } };
    const parsed = event === 'mark' && at >= from ? markOrderSchema.safeParse(order).data : undefined;
    return parsed ?? [];
  });
}

/** When the hub received the last line of its log; '' if there is none. */
async function lastReceived(engine: LogEngine): Promise<string> {
  const { sequence } = engine.head();
  const [line] = sequence === 0 ? [] : await engine.readAfter(sequence - 1, 1);
  return line === undefined ? '' : tailOf(line).received_at;
}

/** Repeats what was taken back or hidden since the backup, so that it does not reappear. */
async function withdraw({ io, dataDir, opened }: RestoreRun, audit: readonly AuditLine[]): Promise<void> {
  // What the logs say that this restore and any interrupted ones have replaced.
  let withdrawn: Withdrawn = new Map();
  for (const name of (await nodeDisk.list(dataDir)).filter((each) => each.startsWith('before-restore-')).sort()) {
    const log = path.join(dataDir, name, 'entries.jsonl');
    if ((await nodeDisk.facts(log)) !== undefined) withdrawn = await withdrawnIn(log, withdrawn);
  }
  if (withdrawn.size === 0 && audit.length === 0) return;
  await opened(async (engine) => {
    const orders = marksOf(audit, await lastReceived(engine));
    const marked = await withdrawAgain(engine, withdrawn);
    if (marked > 0)
      io.stderr(`Taken back or hidden since the backup, and so again: ${plural(marked, 'entry', 'entries')}.\n`);
    for (const order of orders) {
      // The backup may not have the entry.
      await markEntries(engine, new Set(), order, OPERATOR).catch(onFault(() => undefined, 'invalid'));
    }
  });
}

/** A restored node is a single hub with the id and key of the cluster, which may still be running. */
const STILL_A_CLUSTER =
  'Nothing was restored. To replace this node, remove it (ctx hub peer remove), empty its data directory, and add it ' +
  'again (ctx hub peer add). Only if the whole cluster is gone, make a single hub of this node with --force.';

/** A backup can replace files, but not data that several hubs share. */
async function refuseDatabase(backup: string, dataDir: string): Promise<void> {
  const place = await placeOf(nodeDisk, dataDir);
  if (place === undefined) return;
  const audit = path.join(dataDir, 'audit.jsonl');
  const advice =
    `Restore the backup to a new folder: ctx hub restore ${backup} --data-dir <folder> --audit-file ${audit}. ` +
    'Then move that to an empty schema: ctx hub move --data-dir <folder> --engine-url-file <file>.';
  const what = `The entries of the hub on ${dataDir} are in the database at ${place}. Nothing was restored.`;
  throw new HubError('config', what, { advice });
}

async function run(given: RestoreRun, backup: string): Promise<void> {
  const { io, flags, dataDir, answer } = given;
  const trouble = `The backup ${backup} cannot be restored`;
  await prepareDataDirectory(nodeDisk, dataDir);
  const work = given.locked(async () => {
    await refuseDatabase(backup, dataDir);
    if (flags.force !== true) await refuseNode(nodeDisk, dataDir, STILL_A_CLUSTER);
    const { auditFile } = flags;
    const exported = auditFile === undefined ? [] : parseAudit(readSmallFile(path.resolve(io.cwd, auditFile)));
    const audit = [...(await readAudit(dataDir, {}, Infinity)), ...exported];
    const plan = await given.progress('Reading', trouble, (update) =>
      planRestore(nodeDisk, path.resolve(io.cwd, backup), dataDir, audit, update),
    );
    await requireConsent(plan, given);
    const kept = await restore(nodeDisk, plan, new Date());
    const { sequence } = plan.end;
    await withdraw(given, exported);
    const text = `Restored ${plural(sequence, 'entry', 'entries')} to ${dataDir}. Start the hub: ctx hub start\n`;
    answer('hub_restored', { sequence, replaced: kept ?? null }, text);
    if (kept !== undefined) io.stderr(`What was replaced is in ${kept}.\n`);
  });
  await work.catch((error: unknown) => {
    throw asIoError(error, trouble);
  });
}

const HELP = `
People and clients stay as they are now: anybody removed since the backup stays out. If the data directory is lost, give an
audit log that you saved elsewhere, and everybody whom it names as removed stays out.

Examples:
  $ ctx hub restore /mnt/backup/ctx-hub
  $ ctx hub restore /mnt/backup/ctx-hub --audit-file /var/log/ctx-audit.jsonl
`;

export function addRestoreCommand(hub: Command, context: CommandContext): void {
  addCommand(hub, context, 'restore', 'replace the entries of a stopped hub with those of a backup', HELP, run)
    .argument('<dir>', 'folder that "ctx hub backup" made')
    .option('--audit-file <file>', 'audit log from elsewhere, for a hub whose data directory is lost')
    .option('--force', 'also restore a node of a cluster, if the whole cluster is gone: it becomes a single hub')
    .option('--yes', 'do not ask');
}
