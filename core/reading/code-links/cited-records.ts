/**
 * Looks up the decision record (ADR) that a citation such as `ADR-12` or `adr/0012-queue.md` means. A repository may
 * have several records with that number, so the lookup also uses the citing file's path and the lines around the
 * citation.
 */

import { lazy } from '../../base/lazy';
import { parseLabel } from '../../documents/records/number';
import type { EntryView } from '../view/entry-view';
import { keepNearest, getScopeDepth, keepBest, rankPresence } from '../view/record-reference';
import { type Citation, type CitationTarget, toCitedName } from './citations';

/** The clues to which of several records a citation means. */
export interface CitationContext {
  /** The citing file's lines. Those that aren't known may be missing. */
  readonly lines?: readonly (string | undefined)[];
  /** The files of the change that has the citation. */
  readonly changedFiles?: { has(file: string): boolean };
}

/** How many lines from a cited number the record's path may be, since a comment may wrap between them. */
const PATH_DISTANCE = 2;

/** Scores how much of a record's path a text has. Its name says more than its folder, and a longer path more again. */
function scoreMention({ path = '' }: EntryView, text: string): number {
  const { name } = toCitedName(path);
  const folders = path.toLowerCase().split('/').slice(0, -1);
  const hasName = /\d\D/.test(name) && text.includes(name);
  const hasFolder = text.includes(folders.length === 1 ? `${folders.join()}/` : folders.join('/'));
  const nameScore = hasName ? 1 : 0;
  const folderScore = hasFolder ? folders.length / (folders.length + 1) : 0;
  return nameScore + folderScore;
}

export class CitedRecords {
  private readonly recordsByNumber: ReadonlyMap<number | undefined, readonly EntryView[]>;
  private readonly recordsByName: ReadonlyMap<string, readonly EntryView[]>;

  constructor(entries: readonly EntryView[]) {
    const records = entries.filter(({ label, path }) => label !== undefined || path !== undefined);
    this.recordsByNumber = Map.groupBy(records, ({ label = '' }) => parseLabel(label)?.value);
    // A path identifies a record only if its file has no other.
    const singleRecordFiles = [...Map.groupBy(records, ({ path }) => path).values()]
      .map((inFile) => keepBest(inFile, rankPresence))
      .filter(({ length }) => length === 1);
    this.recordsByName = Map.groupBy(singleRecordFiles.flat(), ({ path = '' }) => toCitedName(path).name);
  }

  /**
   * Chooses among the records that fit a citation. It prefers one whose path is on the same line or nearby, then one in
   * the file's own module, one that the change touches, one that is in use, and finally the nearest one.
   * @param file the citing file
   * @returns several records if the citation is ambiguous
   */
  find(
    { target, line, text }: Citation,
    file: string,
    { lines = [], changedFiles }: CitationContext = {},
  ): EntryView[] {
    const getLines = (distance: number) =>
      target.kind === 'path' ? [text] : lines.slice(Math.max(0, line - 1 - distance), line + distance);
    const scoreWithin = (distance: number) => {
      const getText = lazy(() => getLines(distance).join('\n').toLowerCase().replaceAll('\\', '/'));
      return (record: EntryView): number => scoreMention(record, getText());
    };
    const records = keepBest(
      this.listCandidates(target),
      scoreWithin(0),
      scoreWithin(PATH_DISTANCE),
      // A module's own records come before the change's.
      (record) => Math.max(0, getScopeDepth(record, file)),
      ({ path = '' }) => changedFiles?.has(path) === true,
      rankPresence,
    );
    return keepNearest(records, file).filter(({ path }) => path !== file);
  }

  /** Lists the records that a citation may mean, wherever it is. */
  listCandidates(target: CitationTarget): EntryView[] {
    if (target.kind === 'link') return [];
    return target.kind === 'number' ? this.findByNumber(target) : this.findByPath(target);
  }

  private findByNumber({ number: { series, area, value } }: CitationTarget & { kind: 'number' }): EntryView[] {
    return (this.recordsByNumber.get(value) ?? []).filter(({ label = '', path = '' }) => {
      const recordSeries = parseLabel(label)?.series;
      // Code says "ADR" for a record of any series but an RFC.
      if (series === 'adr' ? recordSeries === 'rfc' : recordSeries !== series) return false;
      const words = `${label}/${path}`.toLowerCase().split(/[-_/]/);
      return area === undefined || area.split('-').every((word) => words.includes(word));
    });
  }

  private findByPath({ name, folder }: CitationTarget & { kind: 'path' }): EntryView[] {
    return (this.recordsByName.get(name) ?? []).filter(
      ({ path }) => path !== undefined && (folder === undefined || toCitedName(path).folder === folder),
    );
  }
}
