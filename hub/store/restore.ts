/** Restores a hub's log from a backup, preserving access changes made after the backup. */
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { auditPath } from '../monitoring/audit-log';
import { parseHubKey } from '../network/tls-certificate';
import { readClients, writeClients } from '../data-dir/clients-file';
import { type DataFiles, dataFiles, prepareDataDirectory, readHubId, writeHubId } from '../data-dir/data-directory';
import type { Disk } from '../data-dir/disk';
import { type Meta, writeMeta } from '../data-dir/meta-file';
import {
  closeAfter,
  copyRange,
  createFile,
  readWholeFile,
  removeIfExists,
  replaceWholeFile,
} from '../data-dir/durable-file';
import { type ClientTable, NO_CLIENTS } from '../state/client-table';
import { requireIntact } from './integrity/diagnose';
import { restoreAccess } from './replay/access';
import { readAuditHistory, listRotatedFiles } from './replay/audit-history';
import type { RedoItem } from './replay/redo';

function auditFilesIn(folder: string): readonly string[] {
  const file = auditPath(folder);
  return [...listRotatedFiles(file), ...(fs.existsSync(file) ? [file] : [])];
}

/** Returns the latest time for which the backup is known to include all earlier access changes. */
async function findBackupTime(folder: string, meta: Meta, { records, people }: ClientTable): Promise<string> {
  // A database backup doesn't record the client table version. Use the backup's start time, because the backup reads
  // the client table first and copies the audit log later.
  if (meta.clients === undefined) return meta.created_at;
  const times = [
    (await readAuditHistory(auditFilesIn(folder).slice(-1))).last,
    ...records.map(({ created_at, revoked_at }) => revoked_at ?? created_at),
    ...people.flatMap(({ invitations }) => invitations.map(({ created_at, used }) => used?.at ?? created_at)),
  ];
  return times.sort().at(-1) ?? '';
}

const NEW_ADMIN_TOKEN: RedoItem = {
  code: 'admin_token',
  message:
    "Backups don't include the admin token. Unless the hub uses a separate --secrets directory, it creates a new token on its next start. Update any scripts that use the token.",
};

const REPLACED_KEY: RedoItem = {
  code: 'hub_key',
  message:
    'The hub key was replaced after the backup, so the old one was not restored. Copy the current hub.key into the data directory, or start the hub with --new-key.',
};

export type RestorePlan = Awaited<ReturnType<typeof planRestore>>;

/** @param auditFiles audit logs from outside the data directory @throws HubError if the backup cannot be used here */
export async function planRestore(
  disk: Disk,
  backup: string,
  dataDir: string,
  auditFiles: readonly string[],
  now: Date,
  onProgress?: (done: number, all: number) => void,
) {
  const { meta, end } = await requireIntact({ disk, folder: backup, onProgress }, 'Nothing was restored.');
  const from = dataFiles(backup);
  const to = await prepareDataDirectory(disk, dataDir);
  const isSameHub = (await readHubId(disk, to)) === meta.hub_id;
  if (!isSameHub && ((await disk.stat(to.entries))?.size ?? 0) > 0) {
    throw new HubError('config', `${dataDir} contains another hub's entries. Choose another --data-dir.`);
  }
  const clientsIn = async (file: string): Promise<ClientTable | undefined> => (await readClients(disk, file))?.table;
  const own = isSameHub ? ((await clientsIn(to.clients)) ?? (await clientsIn(to.knownClients))) : undefined;
  const isNode = (await disk.stat(path.join(to.folder, 'raft'))) !== undefined;
  const inBackup = (await clientsIn(from.clients)) ?? NO_CLIENTS;
  const localFiles = auditFilesIn(to.folder);
  const local = await readAuditHistory(localFiles);
  const otherFiles = auditFiles.flatMap((file) => [...listRotatedFiles(file), file]);
  const history =
    otherFiles.length === 0 ? local : await readAuditHistory([...new Set([...localFiles, ...otherFiles])]);
  const localLines = new Set(local.lines.map((line) => JSON.stringify(line)));
  const access = restoreAccess({
    hubId: meta.hub_id,
    backup: inBackup,
    backupTime: await findBackupTime(backup, meta, inBackup),
    surviving: own && { table: own, isNode },
    history,
    otherLines: history.lines.filter((line) => !localLines.has(JSON.stringify(line))),
    now: now.toISOString(),
  });

  // Keep this hub's existing key, which may be newer than the backup's. Don't keep a new data directory's key, because
  // no client has pinned that key.
  const keepsKey = isSameHub && (await disk.stat(to.hubKey)) !== undefined;
  const key = keepsKey ? undefined : await readWholeFile(disk, from.hubKey);
  // Check whether the hub key was replaced after the backup, because a replacement may mean that the old key was
  // leaked.
  const isReplaced = key !== undefined && access.key !== undefined && parseHubKey(key.toString()).trust !== access.key;
  const hasAdminToken = (await disk.stat(to.adminToken)) !== undefined;
  const source = history.last === '' ? 'the backup' : 'the backup and the audit log';
  return {
    from,
    to,
    meta,
    end,
    history,
    key: isReplaced ? undefined : key,
    clients: access.table,
    clientsFrom: own === undefined ? source : 'the replaced hub',
    redo: [...access.redo, ...(isReplaced ? [REPLACED_KEY] : []), ...(hasAdminToken ? [] : [NEW_ADMIN_TOKEN])],
  };
}

/** @returns the directory that the replaced files were moved to, if there were any */
export async function applyRestore(disk: Disk, plan: RestorePlan, now: Date): Promise<string | undefined> {
  const { from, to, meta, end, key, clients } = plan;
  const copy = `${to.entries}.restoring`;
  await removeIfExists(disk, copy);
  await closeAfter(await disk.open(from.entries, 'read'), (log) =>
    createFile(disk, copy, (target) => copyRange(log, 0, end.length, target, 0)),
  );
  const kept = await setAside(disk, to, now);
  await disk.rename(copy, to.entries);
  await writeHubId(disk, to, meta.hub_id);
  if (key !== undefined) await replaceWholeFile(disk, to.hubKey, key);
  await writeClients(disk, to, clients);
  const log_inode = (await disk.stat(to.entries))?.inode;
  const changes = { raft: undefined, closed: true, watermark: end, log_inode, clients: clients.version };
  await writeMeta(disk, to, { ...meta, ...changes });
  return kept;
}

async function setAside(disk: Disk, files: DataFiles, now: Date): Promise<string | undefined> {
  const { folder, meta, entries, index } = files;
  const there: string[] = [];
  // Move meta.json first, so that no hub can start from the remaining files.
  for (const file of [meta, entries, index, path.join(folder, 'raft')]) {
    if ((await disk.stat(file)) !== undefined) there.push(file);
  }
  if (there.length === 0) return undefined;
  const target = path.join(folder, `before-restore-${now.toISOString().replaceAll(':', '-')}`);
  await disk.makeFolder(target);
  for (const file of there) await disk.rename(file, path.join(target, path.basename(file)));
  await disk.syncFolder(target);
  await disk.syncFolder(folder);
  return target;
}
