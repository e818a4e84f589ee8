/** A working tree's decision records as entries, with their search terms. Like `LocalIndex`, it is disposable. */

import fs from 'node:fs';
import path from 'node:path';
import type { DecisionRecord } from '../../documents/records/record';
import type { Env } from '../../machine/files/platform';
import { sha256Hex } from '../../machine/files/sha256';
import { getTitle } from '../../model/entry/entry';
import { getDeclaredStage } from '../../model/entry/status';
import type { TermTable } from '../../reading/search/term-table';
import type { ProjectPaths } from '../project/project-directory';
import type { RecordSet } from '../records/load-records';
import { getRecordContent, getRecordId } from '../records/record-text';
import { getIndexPath } from '../state/index-folder';
import { type IndexData, readIndexFile, writeIndexFile } from './index-file';
import type { IndexedEntry, IndexedFile } from './indexed-entry';
import { listEntries, updateTerms } from './local-index';

export type IndexedRecord = IndexedEntry & Pick<DecisionRecord, 'path' | 'key' | 'label'>;

function toIndexedRecord(record: DecisionRecord, root: string): IndexedRecord {
  const { key, label, date, replaces } = record;
  const content = getRecordContent(record);
  return {
    id: getRecordId(record),
    title: getTitle(content),
    date,
    tags: [],
    path: record.path,
    key,
    label,
    file: path.join(root, record.path),
    line: 1,
    isRecord: true,
    sha256: sha256Hex(content),
    length: content.length,
    readText: () => content,
    type: 'decision',
    mayReplace: replaces.length > 0 || undefined,
    declaredStage: getDeclaredStage({ type: 'decision', content }),
  };
}

/** @param known has the terms of the records that haven't changed */
function toIndexData(records: readonly IndexedRecord[], stamp: string, known: IndexData | undefined): IndexData {
  const files = [...Map.groupBy(records, ({ file }) => file)].map(([file, entries]): IndexedFile => ({
    file,
    type: 'decision',
    stamp,
    sha256: '',
    entries,
  }));
  const table = known?.readTerms && updateTerms(listEntries({ files }), known);
  return { project: '', files, versionsStamp: '', versions: undefined, readTerms: table && (() => table) };
}

const indexesByFile = new Map<string, RecordIndex>();

export class RecordIndex {
  /** Sorted by path. */
  readonly entries: readonly IndexedRecord[];

  private constructor(
    private readonly file: string,
    private data: IndexData,
    private hasChanged: boolean,
    private readonly retractedPaths: ReadonlySet<string> = new Set(),
  ) {
    this.entries = listEntries(data) as IndexedRecord[];
  }

  /** @returns undefined if there are no records */
  static async load(paths: ProjectPaths, env: Env, records: RecordSet): Promise<RecordIndex | undefined> {
    const file = getIndexPath(paths, env, 'record-entries');
    if (records.count === 0) {
      if (fs.existsSync(file)) await fs.promises.rm(file).catch(() => undefined);
      return undefined;
    }

    const last = indexesByFile.get(file);
    const known = last?.data ?? readIndexFile(file);
    const update = async (): Promise<RecordIndex> => {
      const { collection, summary, retractedPaths } = await records.read();
      const entries = collection.records.map((record) => toIndexedRecord(record, paths.root));
      return new RecordIndex(file, toIndexData(entries, summary.stamp, known), true, retractedPaths);
    };

    const index =
      known?.files[0]?.stamp === records.stamp ? (last ?? new RecordIndex(file, known, false)) : await update();
    indexesByFile.set(file, index);
    return index;
  }

  /** Returns the terms of {@link entries}, row by row. */
  getTerms(): TermTable {
    if (this.data.readTerms !== undefined) return this.data.readTerms();
    const table = updateTerms(this.entries, undefined);
    this.data = { ...this.data, readTerms: () => table };
    // Save the terms only if the file still exists. A retraction deletes it, and this index may predate that.
    this.hasChanged ||= fs.existsSync(this.file);
    return table;
  }

  /**
   * Saves the index without retracted records. If there are any, it gets no stamp, so it only supplies terms. Never
   * fails.
   */
  async save(): Promise<void> {
    if (!this.hasChanged) return;
    this.hasChanged = false;
    const kept = this.entries.filter((record) => !this.retractedPaths.has(record.path));
    await writeIndexFile(this.file, kept.length === this.entries.length ? this.data : toIndexData(kept, '', this.data));
  }
}
