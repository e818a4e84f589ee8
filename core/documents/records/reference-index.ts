/**
 * Looks up the decision record that a reference means, for `replacements.ts`. The reference in "Superseded by ADR 12"
 * is a number. Others are a link such as `0012-queue.md`, or a title.
 *
 * Several folders may have an ADR 12, so a lookup starts near the record that has the reference. A "scope" is how far
 * it looks: the same file, the same folder, or the same "collection", which is a folder of records with its subfolders.
 */

import path from 'node:path';
import { RECORD_EXTENSION } from '../../model/entry/record-source';
import { normalizeFieldName } from './formats/field-names';
import { isDecisionsName, isIndexFile } from './formats/source-locations';
import { removeTitleNumber } from './formats/titles';
import { getFileNumber, isGeneralSeries, type RecordNumber } from './number';
import { getFolderStatus, isHistoricFolder, listParents } from './paths';
import type { RecordReference } from './record-references';

export interface IndexedRecord {
  readonly source: string;
  readonly title: string;
  readonly number: RecordNumber | undefined;
}

/** Returns a path as links on a website may spell it: without an extension or `/README.md`. */
function toStem(file: string): string {
  const stem = isIndexFile(path.posix.basename(file)) ? path.posix.dirname(file) : file;
  return stem.replace(RECORD_EXTENSION, '').replace(/\/$/, '').normalize('NFC').toLowerCase();
}

const getName = (file: string): string => path.posix.basename(toStem(file));
const getFolder = (file: string): string => path.posix.dirname(toStem(file));
/** Returns the words of a file's name, which survive renumbering: `use a queue` for `0012-use-a-queue.md`. */
const getSlug = (file: string): string => normalizeFieldName(getName(file).replace(/^\p{L}{0,8}[-_ ]?\d+/u, ''));
const toTitleKey = (title: string): string => normalizeFieldName(removeTitleNumber(title.replaceAll(/[*`"]/g, '')));

/** Matches the end of `adr/archive` or `adr/superseded`. */
const STATUS_SUBFOLDER = /\/(?:archived?|deprecated|superseded|obsolete|old|accepted|proposed|rejected)$/;

/** Returns the folder whose records share their numbers, although some have moved to a subfolder such as `archive`. */
function getCollection(file: string): string {
  const folders = getFolder(file).split('/');
  const index = folders.findLastIndex((folder) => isDecisionsName(folder) || /^rfcs?$/.test(folder));
  if (index !== -1) return folders.slice(0, index + 1).join('/');
  return getFolder(file).replace(STATUS_SUBFOLDER, '');
}

/** Where to look, nearest first, because each service in a repository may have an ADR 92 of its own. */
const listScopes = (source: string): readonly string[] => [
  `file ${toStem(source)}`,
  `folder ${getFolder(source)}`,
  `collection ${getCollection(source)}`,
];

/** Whether a folder is named like an archive or after a status, such as `old` or `superseded`. */
const isSetAside = (folder: string): boolean => isHistoricFolder(folder) || getFolderStatus(folder) !== undefined;

/** Returns the collection that a record was in before it moved to a folder such as `historic-adrs`. */
function getFormerCollection(file: string): string {
  const collection = getCollection(file);
  return isSetAside(path.posix.basename(collection)) ? getCollection(collection) : collection;
}

const toNumberKey = ({ series, value }: RecordNumber): string => `${isGeneralSeries(series) ? '' : series} ${value}`;

const URL_SCHEME = /^[a-z][a-z\d+.-]*:/i;

/** The names that a record can be looked up by. */
const NAME_LISTERS = {
  path: ({ source }) => [toStem(source)],
  name: ({ source }) => [getName(source)],
  slug: ({ source }) => [getSlug(source)],
  title: ({ title }) => [toTitleKey(title)],
  number: ({ number }) => (number === undefined ? [] : [toNumberKey(number), toNumberKey({ ...number, series: '' })]),
} satisfies Record<string, (record: IndexedRecord) => string[]>;

type Lookup = readonly [kind: keyof typeof NAME_LISTERS, name: string];

const listAllScopes = ({ source }: IndexedRecord): string[] => [
  ...listScopes(source),
  `former ${getFormerCollection(source)}`,
  'project',
];

function groupByAll<R>(records: readonly R[], listKeys: (record: R) => string[]): ReadonlyMap<string, readonly R[]> {
  const groups = new Map<string, R[]>();
  for (const record of records) {
    for (const key of new Set(listKeys(record))) {
      const group = groups.get(key) ?? [];
      group.push(record);
      groups.set(key, group);
    }
  }
  return groups;
}

/**
 * Finds records by their path, file name, slug, title or number. A lookup tries the scopes from the nearest one outward.
 * Few records have references, so each table is built only when one needs it.
 */
export class ReferenceIndex<R extends IndexedRecord> {
  private readonly byKindAndName = new Map<string, ReadonlyMap<string, readonly R[]>>();
  private readonly byLookupAndScope = new Map<string, ReadonlyMap<string, readonly R[]>>();

  constructor(private readonly records: readonly R[]) {}

  /** @returns the records that the reference may mean */
  find(reference: RecordReference, { source }: R): readonly R[] {
    return this.findInScopes(reference, source, listScopes(source));
  }

  /** Looks beyond a record's collection, for a reference that matches nothing in it. */
  findInOtherFolders(reference: RecordReference, { source }: R): readonly R[] {
    const found = this.findInScopes(reference, source, [`former ${getFormerCollection(source)}`]);
    const { target = '', exists } = reference;
    const isMissingNeighbor = exists !== true && [getFolder(source), '.'].includes(getFolder(target));
    if (found.length > 0 || !isMissingNeighbor || getSlug(target) === '') return found;

    // A number may mean another record there, so the file's whole name must match.
    const scopes = listParents(toStem(source)).map((folder) => `folder ${folder}`);
    if (isSetAside(path.posix.basename(getFolder(source)))) scopes.push('project');
    return this.findNearest(['name', getName(target)], scopes);
  }

  private findInScopes(reference: RecordReference, source: string, scopes: readonly string[]): readonly R[] {
    const { target, exists } = reference;
    if (target === undefined) return this.findByLabel(reference, scopes, true);
    const isUrl = URL_SCHEME.test(target);
    if (isUrl) return this.findByUrl(target);

    // If the file is a log with several records, the link's text has to say which one is meant.
    const inFile = this.get(['path', toStem(target)]);
    if (inFile.length > 1) {
      const labeled = this.findByLabel(reference, [`file ${toStem(target)}`], false);
      return labeled.length > 0 ? labeled : inFile;
    }
    if (inFile.length > 0 || exists === true || target.startsWith('../')) return inFile;

    return this.findMoved(
      reference,
      target.includes('/') ? target : path.posix.join(getFolder(source), target),
      source,
      scopes.filter((scope) => !scope.startsWith('file ')),
    );
  }

  private get([kind, name]: Lookup): readonly R[] {
    const byName = this.byKindAndName.get(kind) ?? groupByAll(this.records, NAME_LISTERS[kind]);
    this.byKindAndName.set(kind, byName);
    return byName.get(name) ?? [];
  }

  private findNearest(lookup: Lookup, scopes: readonly string[]): readonly R[] {
    const key = lookup.join(' ');
    const byScope = this.byLookupAndScope.get(key) ?? groupByAll(this.get(lookup), listAllScopes);
    this.byLookupAndScope.set(key, byScope);
    return scopes.map((scope) => byScope.get(scope)).find((records) => records !== undefined) ?? [];
  }

  /**
   * Finds records by a reference's number, or else by its title.
   * @param mayWiden whether a number of another series is looked up in the whole project
   */
  private findByLabel({ number, title = '' }: RecordReference, scopes: readonly string[], mayWiden: boolean) {
    if (number === undefined) return title === '' ? [] : this.findNearest(['title', toTitleKey(title)], scopes);
    // An ADR may replace "RFC 3" in another folder.
    const isOtherSeries = mayWiden && !isGeneralSeries(number.series);
    return this.findNearest(['number', toNumberKey(number)], isOtherSeries ? [...scopes, 'project'] : scopes);
  }

  /** Finds the record whose whole path a URL ends with. A name alone could be a record of another repository. */
  private findByUrl(url: string): readonly R[] {
    const stem = toStem(url.replace(/[?#].*/, ''));
    const records = getSlug(stem) === '' ? [] : this.get(['name', path.posix.basename(stem)]);
    return records.length > 1 ? records : records.filter(({ source }) => stem.endsWith(`/${toStem(source)}`));
  }

  /** Finds the record behind a broken link, if one of the two files was moved, renumbered or renamed. */
  private findMoved(
    { title = '' }: RecordReference,
    target: string,
    source: string,
    scopes: readonly string[],
  ): readonly R[] {
    const slug = getSlug(target);
    const number = getFileNumber(target);
    // A link into another folder of records doesn't mean one of this folder's.
    const isElsewhere =
      isDecisionsName(getCollection(target)) && !getCollection(source).endsWith(getCollection(target));
    if (isElsewhere) return [];

    const lookups: Lookup[] = [['name', getName(target)]];
    if (slug !== '') lookups.push(['slug', slug]);
    if (title !== '') lookups.push(['title', toTitleKey(title)]);
    const found = lookups.map((lookup) => this.findNearest(lookup, scopes)).find((records) => records.length > 0);
    if (found !== undefined || number === undefined) return found ?? [];

    // Only the number is left. It may belong to another record by now, so the names must also share a word.
    const numbered = this.findNearest(['number', toNumberKey({ ...number, series: '' })], scopes);
    const words = new Set(slug.split(' ').filter((word) => word.length > 3));
    const isSimilar = (record: R): boolean =>
      getSlug(record.source)
        .split(' ')
        .some((word) => words.has(word));
    return slug === '' || numbered.length > 1 ? numbered : numbered.filter(isSimilar);
  }
}
