/**
 * What a project's entry files and its ledger hold, without parsing them for every command. Only a file whose stamp has
 * changed is read again. The index is disposable: with or without it, `LocalIndex.load` gives the same result.
 */

import fs from 'node:fs';
import { onHubError } from '../../base/errors';
import { lazy } from '../../base/lazy';
import type { Env } from '../../machine/files/platform';
import { MISSING_STAMP, readTrustedStamp } from '../../machine/files/trusted-stamp';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry-types';
import { countEntryTerms, type TermTable, TermTableBuilder } from '../../reading/search/term-table';
import { buildVersionIndex, type VersionIndex } from '../outbox/entry-versions';
import { wasRetracted } from '../outbox/share-ledger';
import { listContextFiles } from '../project/context-file';
import type { ProjectPaths } from '../project/project-directory';
import { type HubFolder, getBackupPath, findHubFolder } from '../state/hub-folder';
import { getIndexPath } from '../state/index-folder';
import { type IndexData, readIndexFile, writeIndexFile } from './index-file';
import {
  formatWarning,
  type IndexedEntry,
  type IndexedFile,
  readIndexedFile,
  getTextKey,
  toFileEntry,
} from './indexed-entry';
import { updateVersions } from './indexed-versions';

export const listEntries = ({ files }: Pick<IndexData, 'files'>): IndexedEntry[] =>
  files.flatMap(({ entries }) => entries);

async function updateFiles(paths: ProjectPaths, project: string, known: IndexData | undefined): Promise<IndexedFile[]> {
  const knownFiles = new Map(known?.files.map((indexedFile) => [indexedFile.file, indexedFile]));
  const files: IndexedFile[] = [];
  for (const type of ENTRY_TYPES) {
    for (const file of listContextFiles(paths, type)) {
      const stamp = readTrustedStamp(file);
      const knownFile = knownFiles.get(file);
      if (stamp === MISSING_STAMP) continue;
      const isUnchanged = stamp !== '' && stamp === knownFile?.stamp && knownFile.isPartial !== true;
      files.push(isUnchanged ? knownFile : await readIndexedFile({ file, type, stamp }, project, knownFile));
    }
  }
  return files;
}

function readVersionsStamp(folder: HubFolder | undefined): string {
  if (folder === undefined) return MISSING_STAMP;
  // An outbox can be restored from its backup, which is a second link to it.
  const files = [folder.ledger.file, folder.outbox.file, getBackupPath(folder, folder.outbox)];
  const stamps = files.map(readTrustedStamp);
  return stamps.includes('') ? '' : [folder.signer.id, ...stamps].join();
}

/** Counts the terms of only those entries that the known table lacks. */
export function updateTerms(entries: readonly IndexedEntry[], known: IndexData | undefined): TermTable {
  const table = known?.readTerms?.();
  const knownRows = new Map(known && listEntries(known).map((entry, row) => [getTextKey(entry), row]));
  const rows = entries.map((entry) => knownRows.get(getTextKey(entry)));
  const usedRows = new Set(rows.filter((row) => row !== undefined));
  const builder = new TermTableBuilder(usedRows.size === knownRows.size ? table : undefined);
  for (const [index, entry] of entries.entries()) {
    const knownRow = rows[index];
    if (table !== undefined && knownRow !== undefined) builder.copyRow(table, knownRow);
    else builder.addRow(countEntryTerms(toFileEntry(entry)));
  }
  return builder.build();
}

const hasSameFiles = (a: IndexData, b: Pick<IndexData, 'files'>, field: 'stamp' | 'sha256'): boolean =>
  a.files.length === b.files.length &&
  a.files.every((file, index) => file.file === b.files[index]?.file && file[field] === b.files[index][field]);

async function updateIndex(paths: ProjectPaths, project: string, env: Env, known?: IndexData): Promise<IndexData> {
  const folder = findHubFolder(paths, env);
  const versionsStamp = readVersionsStamp(folder);
  const files = await updateFiles(paths, project, known);

  const hasSameTexts = known !== undefined && hasSameFiles(known, { files }, 'sha256');
  const hasSameVersions = hasSameTexts && versionsStamp !== '' && versionsStamp === known.versionsStamp;
  const entries = listEntries({ files });

  // An unreadable ledger is reported when the cache is read, and when the user shares an entry.
  const versions =
    (hasSameVersions ? known.versions : undefined) ??
    (folder && (await updateVersions(folder, entries, known?.versions).catch(onHubError(() => undefined))));

  if (known?.readTerms === undefined) return { project, files, versionsStamp, versions, readTerms: undefined };
  const table = hasSameTexts && listEntries(known).length === entries.length ? undefined : updateTerms(entries, known);
  return { project, files, versionsStamp, versions, readTerms: table === undefined ? known.readTerms : () => table };
}

/** Drops retracted entries before the index is saved. Their files may keep them, but ctx must not keep a copy. */
function omitRetracted(data: IndexData, versions: VersionIndex | undefined): IndexData {
  const isRetracted = ({ id, sha256 }: IndexedEntry): boolean => {
    const chain = versions?.get(id) ?? [];
    return chain.at(-1)?.redacted === true || wasRetracted(chain, sha256);
  };
  if (!listEntries(data).some(isRetracted)) return data;

  const files = data.files.map((file): IndexedFile => {
    const entries = file.entries.filter((entry) => !isRetracted(entry));
    return entries.length === file.entries.length ? file : { ...file, entries, warning: undefined, isPartial: true };
  });
  return { ...data, files, readTerms: data.readTerms && lazy(() => updateTerms(listEntries({ files }), data)) };
}

const needsSaving = (data: IndexData, known: IndexData | undefined): boolean =>
  known?.versionsStamp !== data.versionsStamp ||
  !hasSameFiles(known, data, 'stamp') ||
  !hasSameFiles(known, data, 'sha256');

/** The last index of each project that this process has used. A command reads it several times, an editor all day. */
const indexesByFile = new Map<string, LocalIndex>();

export class LocalIndex {
  /** In the order of `listContextFiles`. */
  readonly entries: readonly IndexedEntry[];
  /** Undefined if the ledger can't be read. The versions of a settled entry may lack their text. */
  readonly versions: VersionIndex | undefined;

  private constructor(
    private readonly file: string,
    private data: IndexData,
    private hasChanged: boolean,
  ) {
    this.entries = listEntries(data);
    this.versions = data.versions && buildVersionIndex(data.versions.shared, data.versions.queued);
  }

  /** @throws HubError if a file or folder can't be read */
  static async load(paths: ProjectPaths, project: string, env: Env): Promise<LocalIndex> {
    const file = getIndexPath(paths, env);
    const last = indexesByFile.get(file);
    const lastData = last?.data ?? readIndexFile(file);
    const known = lastData?.project === project ? lastData : undefined;

    const data = await updateIndex(paths, project, env, known);
    const hasChanged = needsSaving(data, known);
    if (last !== undefined && !hasChanged && data.versions === known?.versions) return last;
    const index = new LocalIndex(file, data, hasChanged || last?.hasChanged === true);
    indexesByFile.set(file, index);
    return index;
  }

  /** Like {@link load}, but looks at no entry file if the ledger and the outbox are unchanged. Any version may lack its text. */
  static async loadVersions(paths: ProjectPaths, project: string, env: Env): Promise<VersionIndex | undefined> {
    const file = getIndexPath(paths, env);
    const stored = indexesByFile.has(file) ? undefined : readIndexFile(file);
    // `load` would hand out a remembered index as it is, so it must not lack the retracted entries.
    const isWhole = stored?.files.every(({ isPartial }) => isPartial !== true) === true;
    if (isWhole) indexesByFile.set(file, new LocalIndex(file, stored, false));

    const last = indexesByFile.get(file);
    const stamp = readVersionsStamp(findHubFolder(paths, env));
    if (last?.versions !== undefined && stamp !== '' && stamp === last.data.versionsStamp) return last.versions;
    return (await LocalIndex.load(paths, project, env)).versions;
  }

  get files(): readonly IndexedFile[] {
    return this.data.files;
  }

  listWarnings(types: readonly EntryType[]): string[] {
    const warnings: string[] = [];
    for (const { file, type, warning } of this.data.files) {
      if (warning !== undefined && types.includes(type)) warnings.push(formatWarning(file, warning));
    }
    return warnings;
  }

  /** Returns the terms of {@link entries}, row by row. */
  getTerms(): TermTable {
    if (this.data.readTerms !== undefined) return this.data.readTerms();
    const table = updateTerms(this.entries, undefined);
    this.data = { ...this.data, readTerms: () => table };
    this.hasChanged = true;
    return table;
  }

  /** Stores the index for the next command, if it has changed. Never fails. */
  async save(): Promise<void> {
    if (!this.hasChanged) return;
    this.hasChanged = false;
    if (this.entries.length > 0 || fs.existsSync(this.file))
      await writeIndexFile(this.file, omitRetracted(this.data, this.versions));
  }
}
