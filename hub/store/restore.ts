/** Restores a hub's log from a backup, preserving access changes made after the backup. */

import path from 'node:path';
import { HubError, onHubError } from '../../core/base/errors';
import type { Protections } from '../../core/machine/local-hub/saved-start';
import { readClients, writeClients } from '../data-dir/clients-file';
import { isCopiedDirectory } from '../data-dir/copied-directory';
import { type DataFiles, dataFiles, prepareDataDirectory, readHubId, writeHubId } from '../data-dir/data-directory';
import type { Disk } from '../data-dir/disk';
import {
  closeAfter,
  copyRange,
  createFile,
  readWholeFile,
  removeIfExists,
  replaceWholeFile,
} from '../data-dir/durable-file';
import { CONSENTS_DATA_FORMAT, DATA_FORMAT, type Meta, readMeta, writeMeta } from '../data-dir/meta-file';
import { MIRROR_LIST, type StoredMirror } from '../data-dir/mirror-list';
import { ORGANIZATION_LIST } from '../data-dir/organization-list';
import { writeProtectionsFile } from '../data-dir/protections-file';
import { SHARED_ITEMS } from '../data-dir/shared-items-file';
import { listAuditFiles, listRotatedFiles } from '../monitoring/audit-log';
import { parseHubKey } from '../network/tls-certificate';
import { type Chat, listChats, listSavedChatItems } from '../state/chats';
import { type ClientTable, NO_CLIENTS, withErasedLines } from '../state/client-table';
import { isActiveMirror } from '../state/mirrors';
import { isAccessUnconfirmed, withUnconfirmedAccess } from '../state/unconfirmed-access';
import { readProtections } from '../upgrade/files/logged-protections';
import { dropLostConsents } from '../upgrade/files/organization-guides';
import { intersectKeptLines } from '../withholding/kept-lines';
import { mergeWithheld } from '../withholding/merge-withheld';
import { requireIntact } from './integrity/diagnose';
import { REPLACED_FOLDER_PREFIX } from './log-copies';
import { copyPositions } from './position-file';
import { restoreAccess } from './replay/access';
import { type AuditHistory, readAuditHistory } from './replay/audit-history';
import { replayGuideMarks } from './replay/guide-marks';
import type { RedoItem } from './replay/redo';
import { mergeLists, readSavedMirrors, writeSavedMirrors } from './saved-mirrors';

/** Returns the latest time for which the backup is known to include all earlier access changes. */
async function findBackupTime(folder: string, meta: Meta, { records, people }: ClientTable): Promise<string> {
  // A database backup doesn't record the client table version. Use the backup's start time, because the backup reads
  // the client table first and copies the audit log later.
  if (meta.clients === undefined) return meta.created_at;
  const times = [
    (await readAuditHistory(listAuditFiles(folder).slice(-1))).lastTime,
    ...records.map(({ created_at, revoked_at }) => revoked_at ?? created_at),
    ...people.flatMap(({ invitations }) =>
      invitations.map(({ created_at, used: redemption }) => redemption?.at ?? created_at),
    ),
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

/** Reads the keys that the hub had at the backup and may have had since. */
export async function readHubKeys(disk: Disk, ...folders: readonly DataFiles[]): Promise<readonly string[]> {
  const keys: string[] = [];
  for (const { hubKey } of folders) {
    const pem = (await readWholeFile(disk, hubKey))?.toString();
    if (pem !== undefined) keys.push(pem);
  }
  return keys;
}

function createMirrorRedoItem(project: string, mirror: StoredMirror | undefined): RedoItem {
  const name = mirror?.member?.organization ?? project;
  const message =
    mirror === undefined
      ? `${project} is still mirrored, but the backup lacks its mirror. Repeat any later redactions, and add it again: ctx hub mirror <url> --project ${project}`
      : `The mirror of ${name} is paused, so that it can't publish again what was hidden or redacted after the backup. Start the hub, repeat any such change that the audit log lacks, and run: ctx hub mirror --resume`;
  return { code: 'mirror', subject: project, message };
}

function createChatRedoItem({ name }: Chat): RedoItem {
  const message = `The chat ${name} is paused, so that a drill posts nothing. Start the hub, check the chat's limits with "ctx hub chat", and run: ctx hub chat resume ${name}`;
  return { code: 'chat', subject: name, message };
}

/** Limits a mirror's kept lines (see `kept-lines.ts`) to those that the backup has too. */
function limitKeptLines(mirror: StoredMirror, savedMirrors: readonly StoredMirror[]): StoredMirror {
  const saved = savedMirrors.find(({ project }) => project === mirror.project);
  return { ...mirror, keptLines: mirror.keptLines && intersectKeptLines(mirror.keptLines, saved?.keptLines) };
}

/** The hub's own protections are newer than the backup's. Those of another hub that has run here count for nothing. */
async function chooseProtections(
  disk: Disk,
  backupDir: string,
  ownDir: string | undefined,
): Promise<Protections | undefined> {
  const own = ownDir === undefined ? undefined : await readProtections(disk, ownDir);
  if (own !== undefined) return own;
  const saved = await readProtections(disk, backupDir);
  return saved && { ...saved, isCopy: true };
}

/**
 * Whether a single hub's own directory shows every change of access since the backup. An audit log from anywhere else
 * doesn't count, because a copy can be too old.
 */
async function hasIntactAuditLog(
  disk: Disk,
  files: DataFiles,
  history: AuditHistory,
  backup: { readonly hubId: string; readonly time: string },
  survivingClients: ClientTable | undefined,
): Promise<boolean> {
  const metaFile = await readMeta(disk, files).catch(onHubError(() => undefined));
  if (await isCopiedDirectory(disk, files, metaFile?.meta)) return false;
  if (!history.lines.some(({ hub }) => hub === backup.hubId)) return false;
  if (history.corruptLines.some(({ at }) => at >= backup.time)) return false;

  // The client table has the changes that were rotated away, unless it came from a backup itself.
  if (survivingClients !== undefined) return !isAccessUnconfirmed(survivingClients);
  return history.firstTime <= backup.time;
}

export type RestorePlan = Awaited<ReturnType<typeof planRestore>>;

/**
 * Works out what a restore would write, and what the operator has to redo. {@link applyRestore} carries that out.
 * @param auditFiles audit logs from outside the data directory
 * @throws HubError if the backup cannot be used here
 */
export async function planRestore(
  disk: Disk,
  backupDir: string,
  dataDir: string,
  auditFiles: readonly string[],
  now: Date,
  onProgress?: (doneBytes: number, totalBytes: number) => void,
) {
  const { meta, end } = await requireIntact({ disk, folder: backupDir, onProgress }, 'Nothing was restored.');
  const backupFiles = dataFiles(backupDir);
  const targetFiles = await prepareDataDirectory(disk, dataDir);
  const isSameHub = (await readHubId(disk, targetFiles)) === meta.hub_id;
  if (!isSameHub && ((await disk.stat(targetFiles.entries))?.size ?? 0) > 0) {
    throw new HubError('config', `${dataDir} contains another hub's entries. Choose another --data-dir.`);
  }

  const readClientTable = async (file: string): Promise<ClientTable | undefined> =>
    (await readClients(disk, file))?.table;
  const survivingClients = isSameHub
    ? ((await readClientTable(targetFiles.clients)) ?? (await readClientTable(targetFiles.knownClients)))
    : undefined;
  const isNode = (await disk.stat(path.join(targetFiles.folder, 'raft'))) !== undefined;
  const backupClients = (await readClientTable(backupFiles.clients)) ?? NO_CLIENTS;

  const localFiles = listAuditFiles(targetFiles.folder);
  const localHistory = await readAuditHistory(localFiles);
  const otherFiles = auditFiles.flatMap((file) => [...listRotatedFiles(file), file]);
  const history =
    otherFiles.length === 0 ? localHistory : await readAuditHistory([...new Set([...localFiles, ...otherFiles])]);
  const localLines = new Set(localHistory.lines.map((line) => JSON.stringify(line)));

  const backupTime = await findBackupTime(backupDir, meta, backupClients);
  const access = restoreAccess({
    hubId: meta.hub_id,
    backupTable: backupClients,
    backupTime,
    survivingClients: survivingClients && { table: survivingClients, isNode },
    history,
    otherLines: history.lines.filter((line) => !localLines.has(JSON.stringify(line))),
    now: now.toISOString(),
  });

  // Keep this hub's existing key, which may be newer than the backup's. Don't keep a new data directory's key, because
  // no client has pinned that key.
  const keepsKey = isSameHub && (await disk.stat(targetFiles.hubKey)) !== undefined;
  const key = keepsKey ? undefined : await readWholeFile(disk, backupFiles.hubKey);
  // Check whether the hub key was replaced after the backup, because a replacement may mean that the old key was
  // leaked.
  const isKeyReplaced =
    key !== undefined && access.key !== undefined && parseHubKey(key.toString()).trust !== access.key;
  const hasAdminToken = (await disk.stat(targetFiles.adminToken)) !== undefined;

  const mirrorRecords = access.table.records.filter(isActiveMirror);
  const saved = await readSavedMirrors(disk, meta.hub_id, NO_CLIENTS, backupDir);
  const surviving = await readSavedMirrors(
    disk,
    meta.hub_id,
    survivingClients ?? NO_CLIENTS,
    isSameHub ? dataDir : undefined,
  );
  const survivingMirrors = surviving.mirrors.map((mirror) => limitKeptLines(mirror, saved.mirrors));
  // The recovery that follows only adds holds, so a guide that was unhidden after the backup is released here.
  const replayedHolds = replayGuideMarks(saved.holds, history.lines, backupTime);
  const withheld = mergeWithheld(
    { mirrors: saved.mirrors, holds: replayedHolds, erasedLines: backupClients.erasedLines },
    { mirrors: survivingMirrors, holds: surviving.holds, erasedLines: survivingClients?.erasedLines },
  );
  const mirrors = mergeLists(MIRROR_LIST, saved.mirrors, withheld.mirrors).filter(({ project }) =>
    mirrorRecords.some((record) => record.project === project),
  );
  const accessSource = history.lastTime === '' ? 'the backup' : 'the backup and the audit log';

  // A node may have been cut off while the others removed a user.
  const backup = { hubId: meta.hub_id, time: backupTime };
  const isAccessKnown =
    isSameHub && !isNode && (await hasIntactAuditLog(disk, targetFiles, localHistory, backup, survivingClients));
  const sharedItems = listSavedChatItems(backupClients, survivingClients ?? NO_CLIENTS);
  const clients = withErasedLines({ ...access.table, sharedItems }, withheld.erasedLines);

  const redoItems = [...access.redoItems];
  for (const { project, archived_at } of mirrorRecords) {
    // An archived mirror has nothing to resume, and adding it again would undo the archiving.
    if (archived_at !== undefined) continue;
    const settings = mirrors.find((mirror) => mirror.project === project);
    redoItems.push(createMirrorRedoItem(project, settings));
  }
  redoItems.push(...listChats(clients).map(createChatRedoItem));
  if (isKeyReplaced) redoItems.push(REPLACED_KEY);
  if (!hasAdminToken) redoItems.push(NEW_ADMIN_TOKEN);

  return {
    backupFiles,
    targetFiles,
    meta,
    end,
    history,
    backupTime,
    hubKeys: await readHubKeys(disk, backupFiles, targetFiles),
    hasSurvivingClients: survivingClients !== undefined,
    key: isKeyReplaced ? undefined : key,
    clients: isAccessKnown ? clients : withUnconfirmedAccess(clients),
    mirrors,
    holds: withheld.holds,
    organizations: mergeLists(ORGANIZATION_LIST, saved.organizations, surviving.organizations),
    protections: await chooseProtections(disk, backupDir, isSameHub ? dataDir : undefined),
    clientsSource: survivingClients === undefined ? accessSource : 'the replaced hub',
    redoItems,
  };
}

/** @returns the directory that the replaced files were moved to, if there were any */
export async function applyRestore(disk: Disk, plan: RestorePlan, now: Date): Promise<string | undefined> {
  const { backupFiles, targetFiles, meta, end, key, clients } = plan;
  const temporaryFile = `${targetFiles.entries}.restoring`;
  await removeIfExists(disk, temporaryFile);
  await closeAfter(await disk.open(backupFiles.entries, 'read'), (log) =>
    createFile(disk, temporaryFile, (target) => copyRange(log, 0, end.length, target, 0)),
  );
  const previousDataDir = await moveOldFilesAside(disk, targetFiles, now);
  await disk.rename(temporaryFile, targetFiles.entries);
  await writeHubId(disk, targetFiles, meta.hub_id);
  if (key !== undefined) await replaceWholeFile(disk, targetFiles.hubKey, key);
  await writeClients(disk, targetFiles, clients);
  await writeSavedMirrors(disk, targetFiles.folder, plan);
  await copyPositions(disk, backupFiles, targetFiles);
  if (meta.format < CONSENTS_DATA_FORMAT) await dropLostConsents(disk, targetFiles.folder, clients);
  if (plan.protections !== undefined) await writeProtectionsFile(disk, targetFiles.folder, plan.protections);
  await SHARED_ITEMS.remove(disk, targetFiles.folder);
  const log_inode = (await disk.stat(targetFiles.entries))?.inode;
  const changes = { raft: undefined, closed: true, watermark: end, log_inode, clients: clients.version };
  await writeMeta(disk, targetFiles, { ...meta, ...changes, format: DATA_FORMAT });
  return previousDataDir;
}

async function moveOldFilesAside(disk: Disk, files: DataFiles, now: Date): Promise<string | undefined> {
  const { folder, meta, entries, index } = files;
  const existingFiles: string[] = [];
  // Move meta.json first, so that no hub can start from the remaining files.
  for (const file of [meta, entries, index, path.join(folder, 'raft')]) {
    if ((await disk.stat(file)) !== undefined) existingFiles.push(file);
  }
  if (existingFiles.length === 0) return undefined;
  const target = path.join(folder, `${REPLACED_FOLDER_PREFIX}${now.toISOString().replaceAll(':', '-')}`);
  await disk.makeFolder(target);
  for (const file of existingFiles) await disk.rename(file, path.join(target, path.basename(file)));
  await disk.syncFolder(target);
  await disk.syncFolder(folder);
  return target;
}
