/** Finds the decisions that a citation's number or path stands for. No I/O. */
import { groupBy } from '../base/group-by';
import { getSourcePath } from '../entry/record-source';
import { getRecordNumber, type RecordNumber } from '../records/number';
import type { EntryView } from '../view/entry-view';
import { type CitationTarget, toCitedName } from './citations';

interface CitableRecord {
  readonly entry: EntryView;
  readonly number: RecordNumber | undefined;
  /** The file that it was imported from, or an empty string. */
  readonly source: string;
}

/** Counts the folders that two paths have in common, from the root. */
function countSharedFolders(a: string, b: string): number {
  const [folders, otherFolders] = [a.split('/').slice(0, -1), b.split('/').slice(0, -1)];
  const index = folders.findIndex((name, depth) => name !== otherFolders[depth]);
  return index === -1 ? folders.length : index;
}

/** Prefers the records in the citing file's own part of the repository. */
function keepNearest(records: readonly CitableRecord[], file: string): readonly CitableRecord[] {
  const depths = records.map(({ source }) => countSharedFolders(source, file));
  const maxDepth = Math.max(...depths);
  return records.filter((_, index) => depths[index] === maxDepth);
}

export class CitedRecords {
  private readonly recordsByNumber: ReadonlyMap<number | undefined, readonly CitableRecord[]>;
  private readonly recordsByName: ReadonlyMap<string, readonly CitableRecord[]>;

  constructor(entries: readonly EntryView[]) {
    const records = entries
      .filter(({ kind }) => kind === 'decision')
      .map((entry) => ({ entry, number: getRecordNumber(entry.content), source: getSourcePath(entry.content) ?? '' }));
    this.recordsByNumber = groupBy(records, ({ number }) => number?.value);
    // A file that holds several decisions stands for none of them.
    const ownFiles = [...groupBy(records, ({ source }) => source).values()].filter(({ length }) => length === 1);
    this.recordsByName = groupBy(ownFiles.flat(), ({ source }) => toCitedName(source).name);
  }

  /** @param file the citing file */
  find(target: Exclude<CitationTarget, { kind: 'link' }>, file: string): EntryView[] {
    const records = target.kind === 'number' ? this.findByNumber(target) : this.findByPath(target);
    return keepNearest(records, file).flatMap(({ entry, source }) => (source === file ? [] : entry));
  }

  private findByNumber({ number: { series, value }, group }: CitationTarget & { kind: 'number' }): CitableRecord[] {
    // A record's series often comes from its folder, which can have any name. Code says "ADR" for all of those.
    return (this.recordsByNumber.get(value) ?? []).filter(
      ({ number, source }) =>
        (number?.series === 'rfc') === (series === 'rfc') &&
        (group === undefined || source.toLowerCase().split(/[-_/]/).includes(group)),
    );
  }

  private findByPath({ name, folder }: CitationTarget & { kind: 'path' }): CitableRecord[] {
    return (this.recordsByName.get(name) ?? []).filter(
      ({ source }) => source !== '' && (folder === undefined || toCitedName(source).folder === folder),
    );
  }
}
