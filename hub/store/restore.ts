/** Replaces a hub's log with a backup, but not its clients: who was removed since then stays out. */
import path from 'node:path';
import { HubError } from '../../core/errors';
import type { AuditLine } from '../../core/wire';
import { readClients, writeClients } from '../data/clients';
import { type DataFiles, dataFiles, prepareDataDirectory, readHubId, writeHubId } from '../data/data-directory';
import type { Disk } from '../data/disk';
import { writeMeta } from '../data/meta';
import { closeAfter, copyRange, createFile, readWhole, removeIfThere, replaceWhole } from '../data/whole-file';
import { type ClientTable, NO_CLIENTS, withRevoked } from '../state/client-table';
import { withoutPerson, withRole } from '../state/people';
import type { MachineRecord } from '../state/records';
import { isRole } from '../../core/people';
import { requireSound } from './check/diagnose';

/** Repeats the removals of rights since the backup. */
function withoutLeavers(table: ClientTable, audit: readonly AuditLine[]): ClientTable {
  let now = table;
  for (const { at, event, ...facts } of audit) {
    const [person, machine, clientId, role] = ['person', 'machine', 'client_id', 'role'].map((name) => {
      const value = facts[name];
      return typeof value === 'string' ? value : undefined;
    });
    // Somebody may have joined again since, with a machine of the same name.
    const isNewer = ({ name, joined_at }: MachineRecord): boolean => name === machine && joined_at > at;
    const isBack = now.people.find(({ name }) => name === person)?.machines.some(isNewer) === true;
    let change: ClientTable | HubError = now;
    if (event === 'remove' && person !== undefined && !isBack)
      change = withoutPerson(now, { name: person, machine, at });
    if (event === 'role' && person !== undefined && role !== undefined && isRole(role)) {
      change = withRole(now, person, role);
    }
    if (event === 'revoke' && clientId !== undefined) change = withRevoked(now, clientId, at);
    // A removal that cannot be repeated affected nobody in the backup.
    if (!(change instanceof HubError)) now = change;
  }
  return now;
}

export type RestorePlan = Awaited<ReturnType<typeof planRestore>>;

/** @param audit lines since the backup, oldest first @throws HubError if the backup cannot be used here */
export async function planRestore(
  disk: Disk,
  backup: string,
  dataDir: string,
  audit: readonly AuditLine[],
  onProgress?: (done: number, all: number) => void,
) {
  const { meta, end } = await requireSound({ disk, folder: backup, onProgress }, 'Nothing was restored.');
  const from = dataFiles(backup);
  const to = await prepareDataDirectory(disk, dataDir);
  const isSameHub = (await readHubId(disk, to)) === meta.hub_id;
  if (!isSameHub && ((await disk.facts(to.entries))?.size ?? 0) > 0) {
    throw new HubError('config', `${dataDir} holds the entries of another hub. Name another --data-dir.`);
  }
  const clientsIn = async (file: string): Promise<ClientTable | undefined> => (await readClients(disk, file))?.table;
  const own = isSameHub ? ((await clientsIn(to.clients)) ?? (await clientsIn(to.knownClients))) : undefined;
  const source = audit.length === 0 ? 'the backup' : 'the backup and the audit log';
  return {
    from,
    to,
    meta,
    isSameHub,
    end,
    clients: own ?? withoutLeavers((await clientsIn(from.clients)) ?? NO_CLIENTS, audit),
    clientsFrom: own === undefined ? source : 'the replaced hub',
  };
}

/** @returns the folder with the replaced files, if there were any */
export async function restore(disk: Disk, plan: RestorePlan, now: Date): Promise<string | undefined> {
  const { from, to, meta, end, clients } = plan;
  const copy = `${to.entries}.restoring`;
  await removeIfThere(disk, copy);
  await closeAfter(await disk.open(from.entries, 'read'), (log) =>
    createFile(disk, copy, (target) => copyRange(log, 0, end.length, target, 0)),
  );
  const kept = await setAside(disk, to, now);
  await disk.rename(copy, to.entries);
  await writeHubId(disk, to, meta.hub_id);
  const key = await readWhole(disk, from.hubKey);
  // Keep the hub's key, which may be newer than the backup's. A new data directory has a key that no client knows.
  const keepsKey = plan.isSameHub && (await disk.facts(to.hubKey)) !== undefined;
  if (key !== undefined && !keepsKey) await replaceWhole(disk, to.hubKey, key);
  const { version, records, people } = clients;
  await writeClients(disk, to, { version: version + 1, records, people });
  const log_inode = (await disk.facts(to.entries))?.inode;
  const changes = { raft: undefined, closed: true, watermark: end, log_inode, clients: version + 1 };
  await writeMeta(disk, to, { ...meta, ...changes });
  return kept;
}

async function setAside(disk: Disk, files: DataFiles, now: Date): Promise<string | undefined> {
  const { folder, meta, entries, index } = files;
  const there: string[] = [];
  // meta.json goes first: without it, no hub starts on the remaining files.
  for (const file of [meta, entries, index, path.join(folder, 'raft')]) {
    if ((await disk.facts(file)) !== undefined) there.push(file);
  }
  if (there.length === 0) return undefined;
  const target = path.join(folder, `before-restore-${now.toISOString().replaceAll(':', '-')}`);
  await disk.makeFolder(target);
  for (const file of there) await disk.rename(file, path.join(target, path.basename(file)));
  await disk.syncFolder(target);
  await disk.syncFolder(folder);
  return target;
}
