/**
 * Reads and writes `clients.json`, the client table. The file has a checksum so that the hub can detect and log manual
 * edits.
 *
 * Its "reference copy" is `clients.known.json`, which has the table as the hub last wrote it.
 */

import * as z from 'zod';
import { HubError, onHubError } from '../../core/base/errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import { formatAuthor } from '../../core/model/entry/untrusted-text';
import { accessKey } from '../../core/model/protocol/read-access';
import { describeSchemaError } from '../../core/model/protocol/schemas';
import { listSavedChatItems, withPausedChats } from '../state/chats';
import {
  type ClientTable,
  NO_CLIENTS,
  withEndedSessions,
  withErasedLines,
  withSharedItems,
} from '../state/client-table';
import { endedSessionSchema } from '../state/ended-sessions';
import { hashGroupSchema } from '../state/erased-lines';
import { type ClientRecord, type PersonRecord, personSchema, storedRecordSchema } from '../state/records';
import { sharedItemSchema } from '../state/shared-items';
import { isAccessUnconfirmed, withUnconfirmedAccess } from '../state/unconfirmed-access';
import type { DataFiles } from './data-directory';
import type { Disk } from './disk';
import { readWholeFile, ReplaceError, replaceWholeFile } from './durable-file';
import { encodeJsonFile, parseJsonFile, requireFormat } from './meta-file';

/** It changes only with the file's shape, so that a restore by the previous release still finds who was removed. */
const FORMAT = 2;
const MAX_VERSION = 2 ** 52;

export const fileSchema = z.looseObject({
  format: z.literal(FORMAT),
  /** Incremented on every change. The maximum leaves headroom below the largest safe integer. */
  version: z.int().min(0).max(MAX_VERSION),
  clients: z.array(storedRecordSchema),
  people: z.array(personSchema).default([]),
  // The checksum doesn't cover the next three fields.
  erased_lines: z.array(hashGroupSchema).optional(),
  ended_sessions: z.array(endedSessionSchema).optional(),
  shared_items: z.array(sharedItemSchema).optional(),
  checksum: z.string().optional(),
  applied_index: z.int().min(0).optional(),
});

/** Computes the checksum over the fields exactly as they are stored. Older files have no `people` field. */
const computeChecksum = (version: number, records: readonly unknown[], people: readonly unknown[]): string =>
  sha256Hex(JSON.stringify(people.length === 0 ? [version, records] : [version, records, people]));

export function encodeClients(table: ClientTable): Uint8Array {
  const { version, records, people, erasedLines, endedSessions, sharedItems, appliedIndex } = table;
  return encodeJsonFile({
    format: FORMAT,
    version,
    // Omit an empty list, because the checksum would not cover it.
    people: people.length === 0 ? undefined : people,
    clients: records,
    erased_lines: erasedLines,
    ended_sessions: endedSessions,
    shared_items: sharedItems,
    checksum: computeChecksum(version, records, people),
    applied_index: appliedIndex,
  });
}

/**
 * Removes the applied index and the shared items except for chats, for a backup. A backup has no Raft log, and keeps its
 * mirrors in separate files. The checksum covers neither field, so it stays valid.
 */
export const withoutClusterFields = (file: string, bytes: Uint8Array): Uint8Array =>
  encodeJsonFile({
    ...(parseJsonFile(bytes, createCorruptionErrorFactory(file)) as object),
    applied_index: undefined,
    shared_items: listSavedChatItems(decodeClients(file, bytes).table),
  });

const createCorruptionErrorFactory =
  (file: string) =>
  (reason: string, cause?: unknown): HubError =>
    new HubError('bad_data', `${file} is corrupt: ${reason}. Fix it, or restore it from a backup.`, { cause });

export function decodeClients(file: string, bytes: Uint8Array) {
  const createCorruptionError = createCorruptionErrorFactory(file);
  const value = parseJsonFile(bytes, createCorruptionError);
  requireFormat(file, value, FORMAT);
  const parseResult = fileSchema.safeParse(value);
  if (!parseResult.success) throw createCorruptionError(describeSchemaError(parseResult.error));

  const { version, clients: records, people, checksum, applied_index: appliedIndex } = parseResult.data;
  for (const [kind, names] of [
    ['client', records.map(({ id }) => id)],
    ['person', people.map(({ name }) => name)],
  ] as const) {
    const duplicateName = names.find((name, index) => names.indexOf(name) !== index);
    if (duplicateName !== undefined) throw createCorruptionError(`${kind} ${duplicateName} occurs twice`);
  }

  const rawFile = value as { readonly clients: readonly unknown[]; readonly people?: readonly unknown[] };
  const { erased_lines, ended_sessions, shared_items } = parseResult.data;
  const tableWithItems = withSharedItems({ version, records, people, appliedIndex }, shared_items);
  const table = withEndedSessions(withErasedLines(tableWithItems, erased_lines), ended_sessions);
  return { table, isEdited: checksum !== computeChecksum(version, rawFile.clients, rawFile.people ?? []) };
}

/** @returns undefined if the file is missing or corrupt */
export const readClients = (disk: Disk, file: string) =>
  readWholeFile(disk, file)
    .then((bytes) => bytes && decodeClients(file, bytes))
    .catch(onHubError(() => undefined));

/** @returns undefined if the file is missing, corrupt or manually edited */
async function readUneditedTable(disk: Disk, file: string): Promise<ClientTable | undefined> {
  const clientsFile = await readClients(disk, file);
  return clientsFile?.isEdited === false ? clientsFile.table : undefined;
}

/**
 * Prevents the hub from overwriting a manual edit. Manual edits take effect on the next start.
 * @throws HubError `store_failed`
 */
export async function assertClientsNotEdited(disk: Disk, files: DataFiles): Promise<void> {
  if ((await disk.stat(files.clients)) === undefined) return;
  if ((await readUneditedTable(disk, files.clients)) !== undefined) return;
  throw new HubError(
    'store_failed',
    `${files.clients} was edited manually while the hub was running. Nothing was changed. ` +
      'Restart the hub to apply the edit, then try again.',
  );
}

/** Writes `clients.json` and its reference copy, which is used to detect what a manual edit changed. */
export async function writeClients(disk: Disk, files: DataFiles, table: ClientTable): Promise<void> {
  const bytes = encodeClients(table);
  await replaceWholeFile(disk, files.clients, bytes);
  await replaceWholeFile(disk, files.knownClients, bytes).catch((error: unknown) => {
    if (!(error instanceof ReplaceError)) throw error; // A stale copy only makes the edit report less complete.
  });
}

function describeClientChange(
  oldClient: ClientRecord | undefined,
  newClient: ClientRecord | undefined,
): string | undefined {
  if (oldClient === undefined) return 'added';
  if (newClient === undefined) return 'removed';
  const [oldJson, newJson] = [oldClient, newClient].map((record) =>
    JSON.stringify({ ...record, last_seen: undefined }),
  );
  if (oldJson === newJson) return undefined;
  if (oldClient.revoked_at === undefined && newClient.revoked_at !== undefined) return 'revoked';
  if (oldClient.revoked_at !== undefined && newClient.revoked_at === undefined) return 'no longer revoked';
  if (oldClient.token_digest !== newClient.token_digest) return 'token changed';
  return accessKey(oldClient.access) === accessKey(newClient.access) ? 'changed' : 'access changed';
}

function describeChanges(oldTable: ClientTable, newTable: ClientTable): readonly string[] {
  const indexById = ({ records }: ClientTable): Map<string, ClientRecord> =>
    new Map(records.map((record) => [record.id, record]));
  const oldClients = indexById(oldTable);
  const newClients = indexById(newTable);
  const changes: string[] = [];
  for (const record of new Map([...oldClients, ...newClients]).values()) {
    const { id, project, client } = oldClients.get(record.id) ?? record;
    const change = describeClientChange(oldClients.get(id), newClients.get(id));
    if (change !== undefined) changes.push(`${project} ${formatAuthor(client)} (${id}) ${change}`);
  }
  return [...changes, ...describeUserChanges(oldTable.people, newTable.people)];
}

function describeUserChanges(
  oldPeople: readonly PersonRecord[],
  newPeople: readonly PersonRecord[],
): readonly string[] {
  const isActive = (people: readonly PersonRecord[], userName: string): boolean =>
    people.some(({ name, removed_at }) => name === userName && removed_at === undefined);
  const getRole = (people: readonly PersonRecord[], userName: string): string =>
    people.find(({ name }) => name === userName)?.role ?? 'none';

  const changes: string[] = [];
  for (const name of new Set([...oldPeople, ...newPeople].map((person) => person.name))) {
    const isNowActive = isActive(newPeople, name);
    const oldRole = getRole(oldPeople, name);
    const newRole = getRole(newPeople, name);
    if (isActive(oldPeople, name) !== isNowActive) changes.push(`${name} ${isNowActive ? 'added' : 'removed'}`);
    else if (oldRole !== newRole) changes.push(`${name} role changed from ${oldRole} to ${newRole}`);
  }
  return changes;
}

export function describeActiveClients({ people, records }: ClientTable): string {
  const activeUsers = people.filter(({ removed_at }) => removed_at === undefined);
  const ownerlessClients = records.filter(({ person, revoked_at }) => person === undefined && revoked_at === undefined);
  const names = [
    ...activeUsers.map(({ name, role }) => `${name} (${role})`),
    ...ownerlessClients.map(({ client, project }) => `${formatAuthor(client)} (project ${project})`),
  ];
  return names.length === 0 ? 'none' : names.join(', ');
}

async function readCurrentClients(referenceTable: ClientTable | undefined, disk: Disk, files: DataFiles) {
  const bytes = await readWholeFile(disk, files.clients);
  if (bytes !== undefined) {
    try {
      return decodeClients(files.clients, bytes);
    } catch (error) {
      if (referenceTable === undefined || !(error instanceof HubError) || error.code !== 'bad_data') throw error;
      const advice = `You can also replace it with ${files.knownClients}, the last version that the hub wrote.`;
      throw new HubError('bad_data', `${error.message} ${advice}`, { cause: error });
    }
  }
  // Fail if clients.json is missing, because treating it as empty would revoke every client.
  if (referenceTable !== undefined && referenceTable.records.length > 0) {
    throw new HubError(
      'bad_data',
      `${files.clients} is missing. It had ${referenceTable.records.length} registered clients. Replace it with a copy of ${files.knownClients}, the last ` +
        'version that the hub wrote. To start with no clients, delete that file too.',
    );
  }
  return { table: NO_CLIENTS, isEdited: false };
}

export async function checkClients(disk: Disk, files: DataFiles): Promise<void> {
  await readCurrentClients(await readUneditedTable(disk, files.knownClients), disk, files);
}

/**
 * Loads the client table on startup. A single hub applies a manual edit, and logs what it changed.
 * @param minVersion the minimum version according to `meta.json`. A cluster node passes `raft` instead, which causes
 * manual edits to be rejected.
 */
export async function openClients(
  disk: Disk,
  files: DataFiles,
  minVersion: number | 'raft',
  warn: (message: string) => void,
): Promise<ClientTable> {
  const referenceTable = await readUneditedTable(disk, files.knownClients);
  const { table, isEdited } = await readCurrentClients(referenceTable, disk, files);
  const isOlder = minVersion !== 'raft' && table.version < minVersion;
  // A crash between writing clients.json and writing its reference copy leaves the copy one version behind.
  if (!isEdited && !isOlder && table.version >= (referenceTable?.version ?? 0)) return table;

  const changes = referenceTable === undefined ? [] : describeChanges(referenceTable, table);
  const problem = isEdited ? 'was edited manually' : 'is older than the last version that the hub wrote';
  const details = changes.length === 0 ? '' : `: ${changes.join(', ')}`;
  if (minVersion === 'raft') {
    throw new HubError(
      'config',
      `${files.clients} ${problem}${details}. In a cluster, the Raft log controls access. ` +
        `Overwrite the file with ${files.knownClients} and restart. To revoke a client, run: ctx hub client revoke <id>`,
    );
  }
  if (!isEdited && isOlder) {
    throw new HubError(
      'bad_data',
      `${files.clients} ${problem} and could restore access for removed users${details}. Overwrite it with ${files.knownClients}, ` +
        'or restore all files from a backup: ctx hub restore <dir>',
    );
  }

  warn(`${files.clients} ${problem}; ${isEdited ? 'applying the edit' : 'using it anyway'}${details}.`);
  const { records, people } = table;
  const version = Math.max(table.version, referenceTable?.version ?? 0) + 1;
  const editedTable = withEndedSessions(
    withErasedLines({ version, records, people }, table.erasedLines, referenceTable?.erasedLines),
    // An edit may start from an older copy, which lacks the latest sign-outs.
    referenceTable?.endedSessions ?? table.endedSessions,
  );
  const newTable = isAccessUnconfirmed(referenceTable ?? table) ? withUnconfirmedAccess(editedTable) : editedTable;
  await writeClients(disk, files, newTable);
  return newTable;
}

/** Makes access wait in a copied directory. Call this before `meta.json` stops showing that it is a copy. */
export async function suspendAccess(disk: Disk, files: DataFiles, table: ClientTable): Promise<ClientTable> {
  const newTable = withPausedChats(withUnconfirmedAccess(table));
  if (newTable === table) return table;
  // A backup has no reference copy, and is recognized by that.
  if ((await disk.stat(files.knownClients)) === undefined)
    await replaceWholeFile(disk, files.clients, encodeClients(newTable));
  else await writeClients(disk, files, newTable);
  return newTable;
}
