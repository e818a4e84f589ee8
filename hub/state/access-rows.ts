/** Encodes the client table for the audit log: one row per client or user, with fingerprints in place of digests. */

import { tryParseJson } from '../../core/base/try-parse-json';
import { sha256Hex } from '../../core/machine/files/sha256';
import type { ClientTable } from './client-table';
import { LINK_DIGEST } from './links';
import { type ClientRecord, type PersonRecord, personSchema, recordSchema } from './records';

export type AccessRow = ClientRecord | PersonRecord;
/** Changed rows by ID. `undefined` represents a deleted row. */
export type RowChanges = ReadonlyMap<string, AccessRow | undefined>;

/** The digest stored for a disabled token. No secret hashes to this value. */
export const DISABLED_DIGEST = '0'.repeat(64);

/**
 * The fingerprint length. A fingerprint is long enough to tell tokens apart but too short to verify a token, so an
 * attacker can't add a token by forging an audit log.
 */
const FINGERPRINT_CHARS = 16;
const getFingerprint = (digest: string): string => digest.slice(0, FINGERPRINT_CHARS);

export const isPersonRow = (row: AccessRow): row is PersonRecord => 'machines' in row;

export function indexRowsById({ records, people }: ClientTable): ReadonlyMap<string, AccessRow> {
  return new Map<string, AccessRow>([
    ...records.map((record) => [record.id, record] as const),
    ...people.map((person) => [`person:${person.name}`, person] as const),
  ]);
}

export function applyRows(table: ClientTable, changes: RowChanges): ClientTable {
  const rowsById = new Map([...indexRowsById(table), ...changes]);
  const rows = [...rowsById.values()].filter((row) => row !== undefined);
  return {
    version: table.version,
    records: rows.filter((row): row is ClientRecord => !isPersonRow(row)),
    people: rows.filter(isPersonRow),
  };
}

/** Sorts keys and omits activity, such as jobs, so that the same access gives the same text on every node. */
function canonicalize(key: string, value: unknown): unknown {
  if (key === 'last_seen' || key === 'jobs' || key === 'last_pass' || key === 'done_mentions') return undefined;
  if (key === 'token_digest') return getFingerprint(value as string);
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** A cache of encoded rows. Rows are immutable, and each change affects only a few rows. */
const encodedRows = new WeakMap<AccessRow, string>();

function encodeRow(row: AccessRow): string {
  const text = encodedRows.get(row) ?? JSON.stringify(row, canonicalize);
  encodedRows.set(row, text);
  return text;
}

export const encodeRows = (table: ClientTable): ReadonlyMap<string, string> =>
  new Map([...indexRowsById(table)].map(([id, row]) => [id, encodeRow(row)]));

export const hashAccess = (table: ClientTable): string =>
  sha256Hex([...encodeRows(table).values()].sort().join('\n')).slice(0, FINGERPRINT_CHARS);

/** Builds a map from fingerprint to token digest for all tokens in the given tables. */
export function indexDigests(tables: readonly ClientTable[]): ReadonlyMap<string, string> {
  const tokens = tables.flatMap(({ records, people }) => [
    ...records,
    ...people.flatMap(({ machines, invitations }) => [...machines, ...invitations]),
  ]);
  // A link has no secret, so the audit log is enough to restore it.
  const digests = [LINK_DIGEST, ...tokens.map(({ token_digest }) => token_digest)];
  return new Map(digests.map((digest) => [getFingerprint(digest), digest]));
}

/** Whether the digest is a placeholder: the token is disabled, or only its fingerprint is known. */
export const isPlaceholderDigest = ({ token_digest }: { readonly token_digest: string }): boolean =>
  token_digest.endsWith(DISABLED_DIGEST.slice(FINGERPRINT_CHARS));

/**
 * Parses a row from the audit log, and replaces each fingerprint with its token's digest.
 * @param digests from {@link indexDigests}; other tokens get a placeholder
 * @returns undefined for a corrupt row
 */
export function decodeRow(text: string, digests: ReadonlyMap<string, string>): AccessRow | undefined {
  const resolvedText = text.replaceAll(/(?<="token_digest":")[0-9a-f]+/g, (fingerprint) => {
    return digests.get(fingerprint) ?? getFingerprint(fingerprint).padEnd(DISABLED_DIGEST.length, '0');
  });
  const value = tryParseJson(resolvedText);
  return recordSchema.safeParse(value).data ?? personSchema.safeParse(value).data;
}
