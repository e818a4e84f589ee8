/**
 * Reads and writes `clients.json`, the client table. The file has a checksum so that the hub can detect and log manual
 * edits.
 */
import * as z from 'zod';
import { accessKey } from '../../core/protocol/read-access';
import { HubError, onHubError } from '../../core/base/errors';
import { sha256Hex } from '../../core/machine/files/sha256';
import { describeSchemaError } from '../../core/protocol/schemas';
import { type ClientTable, NO_CLIENTS } from '../state/client-table';
import { type ClientRecord, type PersonRecord, personSchema, recordSchema } from '../state/records';
import type { DataFiles } from './data-directory';
import type { Disk } from './disk';
import { DATA_FORMAT, encodeJsonFile, parseJsonFile, requireFormat } from './meta-file';
import { readWholeFile, ReplaceError, replaceWholeFile } from './durable-file';

const MAX_VERSION = 2 ** 52;

const fileSchema = z.looseObject({
  format: z.literal(DATA_FORMAT),
  /** Incremented on every change. The maximum leaves headroom below the largest safe integer. */
  version: z.int().min(0).max(MAX_VERSION),
  clients: z.array(recordSchema),
  people: z.array(personSchema).default([]),
  checksum: z.string().optional(),
  applied_index: z.int().min(0).optional(),
});

/** Computes the checksum over the fields exactly as they are stored. Older files have no `people` field. */
const checksumOf = (version: number, records: readonly unknown[], people: readonly unknown[]): string =>
  sha256Hex(JSON.stringify(people.length === 0 ? [version, records] : [version, records, people]));

export function encodeClients({ version, records, people, appliedIndex }: ClientTable): Uint8Array {
  return encodeJsonFile({
    format: DATA_FORMAT,
    version,
    // Omit an empty list, because the checksum would not cover it.
    people: people.length === 0 ? undefined : people,
    clients: records,
    checksum: checksumOf(version, records, people),
    applied_index: appliedIndex,
  });
}

/**
 * Removes the applied index, for use in a directory that has no Raft log. The checksum doesn't cover the applied index.
 */
export const withoutAppliedIndex = (file: string, bytes: Uint8Array): Uint8Array =>
  encodeJsonFile({ ...(parseJsonFile(bytes, corruptFileError(file)) as object), applied_index: undefined });

const corruptFileError =
  (file: string) =>
  (why: string, cause?: unknown): HubError =>
    new HubError('bad_data', `${file} is corrupt: ${why}. Fix it, or restore it from a backup.`, { cause });

export function decodeClients(file: string, bytes: Uint8Array) {
  const corrupt = corruptFileError(file);
  const value = parseJsonFile(bytes, corrupt);
  requireFormat(file, value);
  const parsed = fileSchema.safeParse(value);
  if (!parsed.success) throw corrupt(describeSchemaError(parsed.error));
  const { version, clients: records, people, checksum, applied_index: appliedIndex } = parsed.data;
  for (const [what, names] of [
    ['client', records.map(({ id }) => id)],
    ['person', people.map(({ name }) => name)],
  ] as const) {
    const double = names.find((name, at) => names.indexOf(name) !== at);
    if (double !== undefined) throw corrupt(`${what} ${double} occurs twice`);
  }
  const raw = value as { readonly clients: readonly unknown[]; readonly people?: readonly unknown[] };
  const table: ClientTable = { version, records, people, appliedIndex };
  return { table, isEdited: checksum !== checksumOf(version, raw.clients, raw.people ?? []) };
}

/** @returns undefined if the file is missing or corrupt */
export const readClients = (disk: Disk, file: string) =>
  readWholeFile(disk, file)
    .then((bytes) => bytes && decodeClients(file, bytes))
    .catch(onHubError(() => undefined));

/** @returns undefined if the file is missing, corrupt or manually edited */
async function writtenByHub(disk: Disk, file: string): Promise<ClientTable | undefined> {
  const found = await readClients(disk, file);
  return found?.isEdited === false ? found.table : undefined;
}

/**
 * Prevents the hub from overwriting a manual edit. Manual edits take effect on the next start.
 * @throws HubError `store_failed`
 */
export async function assertClientsNotEdited(disk: Disk, files: DataFiles): Promise<void> {
  if ((await disk.stat(files.clients)) === undefined) return;
  if ((await writtenByHub(disk, files.clients)) !== undefined) return;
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

function changeOf(before: ClientRecord | undefined, after: ClientRecord | undefined): string | undefined {
  if (before === undefined) return 'added';
  if (after === undefined) return 'removed';
  const [old, now] = [before, after].map((record) => JSON.stringify({ ...record, last_seen: undefined }));
  if (old === now) return undefined;
  if (before.revoked_at === undefined && after.revoked_at !== undefined) return 'revoked';
  if (before.revoked_at !== undefined && after.revoked_at === undefined) return 'no longer revoked';
  if (before.token_digest !== after.token_digest) return 'token changed';
  return accessKey(before.access) === accessKey(after.access) ? 'changed' : 'access changed';
}

function changesBetween(before: ClientTable, after: ClientTable): readonly string[] {
  const byId = ({ records }: ClientTable): Map<string, ClientRecord> =>
    new Map(records.map((record) => [record.id, record]));
  const [old, now] = [byId(before), byId(after)];
  const changes = [...new Map([...old, ...now]).values()].flatMap((record) => {
    const { id, project, client } = old.get(record.id) ?? record;
    const change = changeOf(old.get(id), now.get(id));
    return change === undefined ? [] : [`${project} ${client} (${id}) ${change}`];
  });
  return [...changes, ...changedPeople(before.people, after.people)];
}

function changedPeople(before: readonly PersonRecord[], after: readonly PersonRecord[]): readonly string[] {
  const isHere = (people: readonly PersonRecord[], wanted: string): boolean =>
    people.some(({ name, removed_at }) => name === wanted && removed_at === undefined);
  const names = [...new Set([...before, ...after].map(({ name }) => name))];
  return names.flatMap((name) => {
    const [was, is] = [isHere(before, name), isHere(after, name)];
    if (was !== is) return [`${name} ${is ? 'added' : 'removed'}`];
    const [old, now] = [before, after].map((people) => people.find((person) => person.name === name)?.role);
    return old === now ? [] : [`${name} role changed from ${old ?? 'none'} to ${now ?? 'none'}`];
  });
}

export function describeActiveClients({ people, records }: ClientTable): string {
  const here = people.filter(({ removed_at }) => removed_at === undefined);
  const others = records.filter(({ person, revoked_at }) => person === undefined && revoked_at === undefined);
  const names = [
    ...here.map(({ name, role }) => `${name} (${role})`),
    ...others.map(({ client, project }) => `${client} (project ${project})`),
  ];
  return names.length === 0 ? 'none' : names.join(', ');
}

async function readBeside(known: ClientTable | undefined, disk: Disk, files: DataFiles) {
  const bytes = await readWholeFile(disk, files.clients);
  if (bytes !== undefined) {
    try {
      return decodeClients(files.clients, bytes);
    } catch (error) {
      if (known === undefined || !(error instanceof HubError) || error.code !== 'bad_data') throw error;
      const back = `You can also replace it with ${files.knownClients}, the last version that the hub wrote.`;
      throw new HubError('bad_data', `${error.message} ${back}`, { cause: error });
    }
  }
  // Fail if clients.json is missing, because treating it as empty would revoke every client.
  if (known !== undefined && known.records.length > 0) {
    throw new HubError(
      'bad_data',
      `${files.clients} is missing. It had ${known.records.length} registered clients. Replace it with a copy of ${files.knownClients}, the last ` +
        'version that the hub wrote. To start with no clients, delete that file too.',
    );
  }
  return { table: NO_CLIENTS, isEdited: false };
}

export async function checkClients(disk: Disk, files: DataFiles): Promise<void> {
  await readBeside(await writtenByHub(disk, files.knownClients), disk, files);
}

/**
 * @param least the minimum version according to `meta.json`. A cluster node passes `raft` instead, which causes manual
 * edits to be rejected.
 */
export async function openClients(
  disk: Disk,
  files: DataFiles,
  least: number | 'raft',
  warn: (message: string) => void,
): Promise<ClientTable> {
  const known = await writtenByHub(disk, files.knownClients);
  const { table, isEdited } = await readBeside(known, disk, files);
  const isOlder = least !== 'raft' && table.version < least;
  // A crash between writing clients.json and writing its reference copy leaves the copy one version behind.
  if (!isEdited && !isOlder && table.version >= (known?.version ?? 0)) return table;
  const changes = known === undefined ? [] : changesBetween(known, table);
  const what = isEdited ? 'was edited manually' : 'is older than the last version that the hub wrote';
  const details = changes.length === 0 ? '' : `: ${changes.join(', ')}`;
  if (least === 'raft') {
    throw new HubError(
      'config',
      `${files.clients} ${what}${details}. In a cluster, the Raft log controls access. ` +
        `Overwrite the file with ${files.knownClients} and restart. To revoke a client, run: ctx hub client revoke <id>`,
    );
  }
  if (!isEdited && isOlder) {
    throw new HubError(
      'bad_data',
      `${files.clients} ${what} and could restore access for removed users${details}. Overwrite it with ${files.knownClients}, ` +
        'or restore all files from a backup: ctx hub restore <dir>',
    );
  }
  warn(`${files.clients} ${what}; ${isEdited ? 'applying the edit' : 'using it anyway'}${details}.`);
  const { records, people } = table;
  const adopted = { version: Math.max(table.version, known?.version ?? 0) + 1, records, people };
  await writeClients(disk, files, adopted);
  return adopted;
}
