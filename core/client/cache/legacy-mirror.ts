/**
 * Migrates the legacy mirror. Versions up to 0.1 stored received entries in each project's folder, as JSON Lines files
 * with a signed record of their lengths and hashes. These files are imported once, so that the entries don't have to be
 * downloaded again.
 *
 * This "mirror" was a project's copy of the hub's entries. It has nothing to do with a hub's mirror of a Git
 * repository.
 */

import fs from 'node:fs';
import path from 'node:path';
import { acquireLock } from '../../machine/files/file-lock';
import { listDirectory, readRegularFile } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { isAdoptionEntry } from '../../model/entry/adoption-id';
import { ENTRY_TYPES, type EntryType, type StoredEntry } from '../../model/entry/entry';
import type { Cursor } from '../../model/protocol/log-line';
import { accessKey, type ClientAccess } from '../../model/protocol/read-access';
import type { EntryFlags } from '../../model/sync/entry-flags';
import { isValidEntry } from '../../model/sync/validate-incoming';
import type { Connection } from '../state/connection-file';
import type { HubFolder } from '../state/hub-folder';

interface FileChecksum {
  readonly bytes: number;
  readonly sha256: string;
}

type ChecksumsByType = Readonly<Partial<Record<EntryType, FileChecksum>>>;

interface MirrorState {
  readonly hub_id: string;
  readonly cursor: Cursor | null;
  readonly types: readonly EntryType[];
  readonly project?: string;
  readonly access?: ClientAccess;
  readonly origins?: readonly string[];
  readonly days?: number;
  readonly since?: string;
  readonly shown?: number;
  readonly flags?: EntryFlags;
  readonly files: ChecksumsByType;
  /** The expected file records after the update in progress. After a crash, a file may already match its new record. */
  readonly next?: ChecksumsByType;
  readonly archive: Readonly<Record<string, FileChecksum>>;
}

/** Reads a file's entries, if its content matches one of the signed records. Returns undefined otherwise. */
async function readVerifiedEntries(file: string, type: EntryType, records: readonly (FileChecksum | undefined)[]) {
  const content = (await readRegularFile(file).catch(() => undefined))?.bytes ?? Buffer.alloc(0);
  const record = records.find((candidate) => candidate?.sha256 === sha256Hex(content.subarray(0, candidate?.bytes)));
  if (record === undefined) return undefined;
  const lines = content.toString('utf8', 0, record.bytes).split('\n').slice(0, -1);
  const entries = lines.map((line) => JSON.parse(line) as StoredEntry);
  return entries.filter((entry) => entry.type === type && isValidEntry(entry) && !isAdoptionEntry(entry));
}

async function readAllEntries(dir: string, state: MirrorState): Promise<readonly StoredEntry[] | undefined> {
  const entriesBySequence = new Map<number, StoredEntry>();
  for (const type of ENTRY_TYPES) {
    const files = Object.entries(state.archive)
      .filter(([name]) => name.startsWith(`${type}s-`))
      .map(([name, record]): [string, (FileChecksum | undefined)[]] => [path.join('archive', name), [record]]);
    if (state.files[type] !== undefined) files.push([`${type}s.jsonl`, [state.files[type], state.next?.[type]]]);
    for (const [name, records] of files) {
      const entries = await readVerifiedEntries(path.join(dir, name), type, records);
      if (entries === undefined) return undefined;
      for (const entry of entries) entriesBySequence.set(entry.sequence, entry);
    }
  }
  return [...entriesBySequence.values()].sort((a, b) => a.sequence - b.sequence);
}

function matchesConnection(
  state: MirrorState,
  { hub_id: hubId, project, types = ENTRY_TYPES, origins, days }: Connection,
): boolean {
  const hasSameFilter = accessKey({ types, origins }) === accessKey({ types: state.types, origins: state.origins });
  return hasSameFilter && state.hub_id === hubId && state.project === project && state.days === days;
}

/** Reads the legacy mirror. Returns `undefined` if it's missing or unusable, which causes a full sync. */
export async function readLegacyMirror({ dir, mirrorState }: HubFolder, connection: Connection) {
  const [state] = (await mirrorState.read()).values as readonly MirrorState[];
  if (state === undefined) return undefined;
  if (state.cursor === null || !matchesConnection(state, connection)) return undefined;
  const entries = await readAllEntries(dir, state);
  const { access, cursor, since, shown, flags = {} } = state;
  return entries && { entries, flags, access, progress: { cursor, since, shown } };
}

/** Lists the mirror's JSON files that can contain entries. The Markdown files are generated from these files. */
export const listLegacyMirrorFiles = ({ dir }: HubFolder): readonly string[] => [
  ...ENTRY_TYPES.map((type) => path.join(dir, `${type}s.jsonl`)),
  ...listDirectory(path.join(dir, 'archive')).map((name) => path.join(dir, 'archive', name)),
];

/** Deletes the legacy mirror, unless an older version of ctx is using it. */
export async function removeLegacyMirror({ dir, mirrorLock, mirrorState }: HubFolder): Promise<void> {
  const lock = await acquireLock(mirrorLock, { timeoutMs: 0 }).catch(() => undefined);
  if (lock === undefined) return;
  const names = ENTRY_TYPES.flatMap((type) => [`${type}s.md`, `${type}s.jsonl`]);
  for (const name of [...names, 'archive', path.basename(mirrorState.file)])
    fs.rmSync(path.join(dir, name), { recursive: true, force: true });
  await lock.release();
}
