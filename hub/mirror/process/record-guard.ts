/**
 * Keeps a record (an ADR) that readers must not get from reaching them as a guide instead. That also goes for the
 * record's "chapters": the pages that belong to it, such as `adr/0007-queue/costs.md` for `adr/0007-queue.md`.
 *
 * To tell which pages belong together, each path is reduced to a "group": its folder and its number, such as `adr/#7`.
 * A path without a number is its own group.
 */

import { getParent } from '../../../core/base/parent-folder';
import type { HoldReason } from '../../../core/documents/guides/classify-page';
import { isIndexName, removeExtension } from '../../../core/documents/guides/page-names';
import type { GuideGlob } from '../../../core/documents/guides/settings';
import { ATTACHMENTS, listAncestors } from '../../../core/documents/records/candidates';
import { getNameNumber } from '../../../core/documents/records/number';
import { findHome, getName, isSerialName, listParents } from '../../../core/documents/records/paths';
import type { RecordFiles } from '../../../core/documents/records/record';
import { askGate } from '../../withholding/gate';
import { NO_WITHHELD_TEXT } from '../../withholding/withheld-text';

/** Matches a name that starts with a year and a month, such as `2024-03-15-queue.md`. That isn't a record's number. */
const DATED_NAME = /^(?:19|20)\d\d[-_.]?\d\d/;

/** Returns the group that a record and its chapters share: `adr/#7` for `adr/0007-notes.md` and `adr/0007-queue`. */
function toGroup(fileOrFolder: string): string {
  const name = getName(fileOrFolder);
  const number = DATED_NAME.test(name) ? undefined : getNameNumber(name);
  return number === undefined ? fileOrFolder : `${getParent(fileOrFolder)}/#${number.value}`;
}

/** Whether a record's file is in a folder of its own, like `0007-queue/0007-queue.md` or `0007-queue/README.md`. */
function hasOwnFolder(file: string): boolean {
  const folder = getParent(file);
  const name = getName(file);
  if (isSerialName(name)) return getName(toGroup(file)) === getName(toGroup(folder));
  if (isSerialName(getName(folder))) return true;
  return isIndexName(name) && isAmongRecords(file);
}

/** Returns the group of a record's own folder if it has one, and otherwise that of its file. */
function toRecordGroup(file: string): string {
  const folder = getParent(file);
  return toGroup(hasOwnFolder(file) && folder !== '' ? folder : file);
}

/** Whether a page may belong to a record, because it is numbered or in a subfolder of a folder of records. */
function isAmongRecords(page: string): boolean {
  const home = findHome(getParent(page));
  if (home === undefined || home.kind === 'designs' || home.kind === 'topic') return false;
  return home.path !== getParent(page) || isSerialName(getName(page));
}

/** Lists the groups of a page and of the folders above it. It is a chapter of any record in one of them. */
const listPageGroups = (page: string): readonly string[] => [page, ...listParents(page)].map(toGroup);

/** Lists the groups of the records that a page may be a note on: `adr/#7` for `adr/notes/0007-pricing.md`. */
function listNoteGroups(page: string): readonly string[] {
  const groups: string[] = [];
  for (const fileOrFolder of [page, ...listParents(page)]) {
    const folder = getParent(fileOrFolder);
    const homes = listAncestors(folder).filter((home) => ATTACHMENTS.test(folder.slice(home.length)));
    groups.push(...homes.map((home) => toGroup(`${home}/${getName(fileOrFolder)}`)));
  }
  return groups;
}

/** Lists the files that are records, or may be. */
export const listRecordFiles = (readings: readonly RecordFiles[]): readonly string[] =>
  readings.flatMap(({ taken, doubtful }) => [...taken, ...doubtful]);

/** Matches the end of `queue.de` or `queue_pt-BR`. */
const LANGUAGE_SUFFIX = /[._][a-z]{2}(?:[-_][a-z]{2,4})?$/i;

/** Lists the records that have a chapter, a note or a translation, such as `queue.de.md`, among the documents. */
export function listRecordsWithChapters(records: readonly string[], documents: readonly string[]): readonly string[] {
  const recordsByGroup = Map.groupBy(records, toRecordGroup);
  const recordsByStem = Map.groupBy(records, removeExtension);
  const owners = new Set<string>();
  for (const page of documents) {
    const originals = recordsByStem.get(removeExtension(page).replace(LANGUAGE_SUFFIX, '')) ?? [];
    const parentRecords = [...listPageGroups(page), ...listNoteGroups(page)].flatMap(
      (group) => recordsByGroup.get(group) ?? [],
    );
    for (const record of [...originals, ...parentRecords]) if (record !== page) owners.add(record);
  }
  return [...owners].sort();
}

export class RecordGuard {
  /** The pages that are named like a decision log, but only explain records. */
  private readonly explanations: ReadonlySet<string>;
  private readonly recordFiles: ReadonlySet<string>;
  private readonly recordsByGroup: ReadonlyMap<string, readonly string[]>;

  /**
   * @param readings what the search for records has found, with and without `--records`
   * @param publishedFiles the records that readers get as they are at the tip
   * @param addedGlobs the globs from `guides` and `--add-guides`
   * @param deletedRecords the unpublished records that the tip no longer has
   */
  constructor(
    readings: readonly RecordFiles[],
    private readonly publishedFiles: ReadonlySet<string>,
    private readonly addedGlobs: readonly GuideGlob[] = [],
    deletedRecords: readonly string[] = [],
  ) {
    this.explanations = new Set(readings.flatMap(({ explanations }) => explanations));
    this.recordFiles = new Set(listRecordFiles(readings));
    this.recordsByGroup = Map.groupBy([...this.recordFiles, ...deletedRecords], toRecordGroup);
  }

  /** Lists the records that a page is a chapter of. */
  listOwners(page: string): readonly string[] {
    const records = listPageGroups(page).flatMap((group) => this.recordsByGroup.get(group) ?? []);
    return records.filter((record) => record !== page);
  }

  /**
   * Whether a page only explains records, and isn't yet named with `--add-guides`. A hub may have parts of such a page as
   * records, and may have erased some, so publishing all of it needs an operator's consent.
   */
  isWaitingExplanation(page: string): boolean {
    // A glob without a line number comes from `--add-guides`, and not from the project's settings.
    const isAddedByName = ({ text, line, matches }: GuideGlob): boolean =>
      line === undefined && matches(page) && text.toLowerCase().includes(getName(page).toLowerCase());
    return this.explanations.has(page) && !this.addedGlobs.some(isAddedByName);
  }

  /**
   * Returns why a page must not be published as a guide, or undefined if it may be.
   * @param mayBeExcluded see `PagePlace`
   */
  readonly findReason = (page: string, mayBeExcluded = false): HoldReason | undefined => {
    const { hold } = askGate(
      {
        kind: 'page',
        mayBeRecord: this.recordFiles.has(page) || this.isWaitingExplanation(page),
        isAmongRecords: isAmongRecords(page),
        mayBeExcluded,
        owners: this.listOwners(page).map((file) => ({ isPublished: this.publishedFiles.has(file) })),
      },
      NO_WITHHELD_TEXT,
    );
    if (hold === undefined) return undefined;
    const cause = hold.ties[0]?.cause;
    return cause === 'chapter' || cause === 'new_page' ? cause : 'possible_record';
  };
}
