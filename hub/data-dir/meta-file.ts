/** Reads and writes `meta.json`, which stores the hub ID, the durable end of the log and any known gaps. */

import path from 'node:path';
import * as z from 'zod';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { sha256Hex } from '../../core/machine/files/sha256';
import { cursorSchema, describeSchemaError } from '../../core/model/protocol/schemas';
import { type DataFiles, readHubId, assertNotOriginalHub, RepairableError } from './data-directory';
import type { Disk } from './disk';
import { readWholeFile, replaceWholeFile } from './durable-file';

/** The data directory's format. A hub refuses to start in a directory with a higher one. */
export const DATA_FORMAT = 4;
/** In an older format, an organization's list may lack the consents to its guides. */
export const CONSENTS_DATA_FORMAT = 3;
/** The lowest format that opens. A directory or a backup keeps it until a hub starts in it or restores it. */
export const OLDEST_DATA_FORMAT = 2;

/** @throws HubError `unsupported_version` if this version can't open the file's format */
export function requireFormat(file: string, value: unknown, newestFormat: number): void {
  const format = z.looseObject({ format: z.number() }).safeParse(value).data?.format;
  if (format === undefined || (format >= OLDEST_DATA_FORMAT && format <= newestFormat)) return;
  const importCommand = `ctx hub import ${shellQuote(path.join(path.dirname(file), 'entries.jsonl'))}`;
  const [writer, advice] =
    format > newestFormat
      ? ['a newer hub', 'Upgrade ctx.']
      : ['a preview of ctx Hub', `Start the hub with a new --data-dir and import the entries: ${importCommand}`];
  const problem = `${file} was written by ${writer} (format ${format}; this version reads ${newestFormat})`;
  throw new HubError('unsupported_version', `${problem}. ${advice}`);
}

const gapSchema = z.looseObject({
  /** The range of sequence numbers that are missing from the log. */
  first: z.int().min(1),
  last: z.int().min(1),
  recorded_at: z.string(),
  /** The SHA-256 of the line after the gap. Absent if that line continues the hash chain from before the gap. */
  next_sha256: z.optional(z.string().regex(/^[0-9a-f]{64}$/)),
});

export const metaSchema = z.looseObject({
  format: z.int().min(OLDEST_DATA_FORMAT).max(DATA_FORMAT),
  hub_id: z.string(),
  created_at: z.string(),
  /** Whether the hub shut down cleanly. If so, the log ends exactly at the watermark. */
  closed: z.boolean(),
  watermark: cursorSchema.extend({ length: z.int().min(0) }),
  gaps: z.array(gapSchema),
  /** The inode of `entries.jsonl`. A different inode means that the log was copied, for example from a backup. */
  log_inode: z.int().min(0).optional(),
  /** The current `clients.json` version. Starting with an older version would restore access for removed users. */
  clients: z.int().min(0).optional(),
  /** Cluster state. Only the Raft engine reads and writes this field. */
  raft: z.unknown().optional(),
});

export type Gap = z.infer<typeof gapSchema>;
export type Meta = z.infer<typeof metaSchema>;
/** The log position up to which all data is known to be durable. */
export type Watermark = Meta['watermark'];

/** The parsed file. `isEdited` is true if the file was modified after the hub wrote it. */
export type MetaFile = { readonly meta: Meta; readonly isEdited: boolean };

/** Computes the checksum over the fields exactly as they are stored. */
const computeChecksum = (fields: object): string => sha256Hex(JSON.stringify(fields));

/**
 * @throws HubError `bad_data` if the file is corrupt, `unsupported_version` if a newer hub wrote it, or `config` if it
 * belongs to the original ctx hub
 */
export async function readMeta(disk: Disk, files: DataFiles): Promise<MetaFile | undefined> {
  await assertNotOriginalHub(disk, files);
  const bytes = await readWholeFile(disk, files.meta);
  if (bytes === undefined) return undefined;
  const createMetaError = (problem: string, cause?: unknown): RepairableError =>
    new RepairableError(`${files.meta} is ${problem}. Run:`, 'rebuild-meta', files, cause);
  const value = parseJsonFile(bytes, (reason, cause) => createMetaError(`not valid JSON (${reason})`, cause));
  requireFormat(files.meta, value, DATA_FORMAT);
  const parseResult = metaSchema.safeParse(value);
  if (!parseResult.success) throw createMetaError(`corrupt: ${describeSchemaError(parseResult.error)}`);
  const { checksum, ...fields } = value as Record<string, unknown>;
  // A file without a checksum counts as unedited.
  return { meta: parseResult.data, isEdited: checksum !== undefined && checksum !== computeChecksum(fields) };
}

export async function requireMeta(disk: Disk, files: DataFiles): Promise<Meta> {
  if ((await disk.stat(files.folder))?.kind !== 'folder') {
    throw new HubError('usage', `Data directory ${files.folder} not found. Specify another one with --data-dir.`);
  }
  const metaFile = await readMeta(disk, files);
  if (metaFile !== undefined) return metaFile.meta;
  if ((await disk.stat(files.entries)) === undefined) {
    const problem = `${files.folder} does not contain hub data. Specify another directory with --data-dir.`;
    throw new HubError('usage', problem);
  }
  throw new RepairableError(`${files.meta} is missing. Restore it from a backup, or run:`, 'rebuild-meta', files);
}

/**
 * Checks that `hub.id` and `meta.json` belong to the same hub.
 * @returns an error if they don't
 */
export async function findIdentityMismatch(
  disk: Disk,
  files: DataFiles,
  meta: Meta,
): Promise<RepairableError | undefined> {
  const hubId = await readHubId(disk, files);
  if (hubId === meta.hub_id) return undefined;
  const problem =
    hubId === undefined
      ? `${files.hubId} is missing. Restore it from a backup, or run:`
      : `${files.meta} belongs to another hub: it has the ID ${meta.hub_id}, but hub.id has ${hubId}. Restore the correct file, or run:`;
  return new RepairableError(problem, 'rebuild-meta', files);
}

export async function writeMeta(disk: Disk, files: DataFiles, meta: Meta): Promise<void> {
  const fields: Record<string, unknown> = { ...meta };
  delete fields['checksum'];
  await replaceWholeFile(disk, files.meta, encodeJsonFile({ ...fields, checksum: computeChecksum(fields) }));
}

export const encodeJsonFile = (value: object): Uint8Array => Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`);

const INVALID_JSON_SUFFIX = ' is not valid JSON';

/**
 * @param createError creates the error to throw. The reason passed to it omits the file excerpt from the parser's
 * message, because the excerpt could contain a secret.
 */
export function parseJsonFile(bytes: Uint8Array, createError: (reason: string, cause: unknown) => HubError): unknown {
  const text = Buffer.from(bytes).toString('utf8');
  try {
    return JSON.parse(text.replace(/^\ufeff/, '')); // Some editors add a byte order mark.
  } catch (error) {
    const reason = getErrorMessage(error);
    // For example: Unexpected token 'x', ..."excerpt"... is not valid JSON
    const excerptStart = reason.search(/,? ?(?:\.\.\.)?"/);
    const hasExcerpt = reason.endsWith(INVALID_JSON_SUFFIX) && excerptStart !== -1;
    const safeReason = hasExcerpt ? (reason.slice(0, excerptStart) + INVALID_JSON_SUFFIX).trim() : reason;
    throw createError(safeReason, error);
  }
}
