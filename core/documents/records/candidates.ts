/**
 * Groups the documents that may be decision records by folder, from their paths alone. For example:
 *
 *     docs/adr/                     the "home": the folder that is judged as a whole
 *       0001-use-utc.md             a record
 *       payments/0002-retry.md      a record in a "topic" subfolder
 *       superseded/0003-soap.md     a record in a status folder, which isn't a topic
 *       0004-queue/README.md        the "main file" of a record that has a folder of its own
 *       0004-queue/benchmark.md     an attachment
 */

import { getParent } from '../../base/parent-folder';
import { isImportable, SAMPLE_FOLDER } from './formats/source-locations';
import { getNameNumber } from './number';
import {
  findHome,
  type FolderKind,
  getFolderStatus,
  getName,
  isLogName,
  mayHaveTeamRecords,
  isSerialName,
  isTopicLogName,
  toNameWords,
  toNumberKey,
  listParents,
} from './paths';

export interface Candidate {
  readonly path: string;
  /** The name of the file, or of its folder if the record has a folder of its own. */
  readonly name: string;
  /** The folder that is judged as a whole, or the file itself if it is a log or was named. */
  readonly home: string;
  readonly kind: FolderKind | 'named' | 'log' | 'other';
  /** Whether it is in a topic's subfolder, where other documents are more likely. */
  readonly isNested: boolean;
  readonly mayBeLog: boolean;
  /** Whether it only accompanies a record. */
  readonly isAttachment: boolean;
  /** Set if the team has declared its folder's documents to be records, whatever they look like. */
  readonly isListed?: boolean;
}

/** A folder such as `docs`, or the project's root, also has other documents. */
export const isGeneralFolder = (folder: string): boolean => /^(?:docs?|)$/.test(getName(folder));

/** Matches the usual names of the main file in a record's own folder. */
const MAIN_NAME = /^(?:readme|index|adr|decision(?: record)?|rf[cd]|proposal)$/;
/** Matches a path, from the records' home, that leads through a folder of notes or other attachments. */
export const ATTACHMENTS =
  /(?:^|\/)[._]?(?:assets|attachments|images?|img|diagrams|appendi\w+|evidence|research|reviews?|notes|meetings?|minutes|examples?)(?:\/|$)/i;

/** Matches a folder's name whose number may not be a record's: `02-payments`, `2024`, `2024-Q1` or `7`. */
const TOPIC_OR_YEAR = /^(?:\d\d?\D|(?:19|20)\d\d(?:.\w\d)?$|\d\d?$)/;

/** Finds the record in a folder such as `0012-queue`. A numbered folder with numbered files is a topic or a year. */
function findMainFile(folder: string, files: readonly string[]): string | undefined {
  const name = getName(folder);
  if (!isSerialName(name) || findHome(folder)?.path === folder || getFolderStatus(name) !== undefined) return undefined;
  const serialFiles = files.filter((file) => isSerialName(getName(file)));
  const mayBeTopicOrYear = TOPIC_OR_YEAR.test(name);
  if (serialFiles.length > 0 && mayBeTopicOrYear) return undefined;

  return (
    files.find((file) => toNameWords(getName(file)) === toNameWords(name)) ??
    files.find((file) => MAIN_NAME.test(toNameWords(getName(file)))) ??
    (files.length === 1 && /\p{L}/u.test(name) && findHome(folder) !== undefined ? files[0] : undefined)
  );
}

/** Lists a path, its parents and the root, nearest first. */
export const listAncestors = (file: string): readonly string[] =>
  file === '' ? [''] : [file, ...listParents(file), ''];

/** Returns `docs/adr` for `docs/adr/superseded`, and any other folder unchanged. */
const skipStatusFolder = (folder: string): string =>
  getFolderStatus(getName(folder)) === undefined ? folder : getParent(folder);

class CandidateFinder {
  readonly filesByFolder: ReadonlyMap<string, readonly string[]>;
  private readonly mainFiles = new Map<string, string | undefined>();
  private readonly numberedFiles: ReadonlySet<string>;

  constructor(
    documents: readonly string[],
    private readonly namedPaths: ReadonlySet<string>,
  ) {
    this.filesByFolder = Map.groupBy(documents, getParent);
    this.numberedFiles = new Set(documents.map((file) => toNumberKey(file)));
    for (const [folder, files] of this.filesByFolder)
      if (!namedPaths.has(folder)) this.mainFiles.set(folder, findMainFile(folder, files));
  }

  /** Returns the candidates among the files that are directly in a folder. */
  list(folder: string, files: readonly string[]): readonly Candidate[] {
    const mainFile = this.mainFiles.get(folder);
    const parent = mainFile === undefined ? folder : getParent(folder);
    const topic = skipStatusFolder(parent);
    const home = this.findHome(parent);
    const mayHaveRecords = home?.kind === 'named' || mayHaveTeamRecords(parent);
    const isInAttachments = home !== undefined && this.belongsToOneRecord(parent, home.path);
    const isSeries = files.filter((file) => isSerialName(getName(file))).length > 1;
    const isAmongRecords = home !== undefined && home.kind !== 'designs';

    const toCandidate = (path: string): Candidate | undefined => {
      const name = getName(path === mainFile && !isSerialName(getName(path)) ? folder : path);
      const hasLogName = isLogName(name);
      const mayBeLog =
        isAmongRecords && isSeries ? hasLogName && !isSerialName(name) : hasLogName || isTopicLogName(name);
      const alone = { path, name, home: path, mayBeLog, isNested: false, isAttachment: false };
      if (this.namedPaths.has(path.normalize('NFC'))) return { ...alone, kind: 'named' };
      if (!mayHaveRecords) return undefined;

      const isChapter = mainFile !== undefined && path !== mainFile;
      // Outside a folder of records, only the file's own name can make it a candidate.
      if (!isAmongRecords) {
        if (mayBeLog) return { ...alone, kind: 'log' };
        const hasRecordName = isSerialName(name) || (isSeries && /^adr[-_ ]/i.test(name));
        if (!hasRecordName || isChapter) return undefined;
        return { ...alone, home: topic, kind: home?.kind ?? (topic === parent ? 'other' : 'designs') };
      }

      const isAttachment =
        isInAttachments ||
        this.isNote(name, parent, home.path) ||
        isChapter ||
        (path === mainFile && this.numberedFiles.has(toNumberKey(folder)));
      return { ...alone, home: home.path, kind: home.kind, isNested: topic.length > home.path.length, isAttachment };
    };
    return files.map(toCandidate).filter((candidate) => candidate !== undefined);
  }

  /** Finds a folder's home. A folder that settings name wins over one whose name only suggests records. */
  private findHome(folder: string): { readonly path: string; readonly kind: FolderKind | 'named' } | undefined {
    const path = listAncestors(folder).find((ancestor) => this.namedPaths.has(ancestor.normalize('NFC')));
    // Naming the root doesn't name every folder in the project.
    if (path === '' && skipStatusFolder(folder) !== '') return findHome(folder);
    const isNamed = path !== undefined && !SAMPLE_FOLDER.test(`${folder.slice(path.length)}/`);
    return isNamed ? { path, kind: 'named' } : findHome(folder);
  }

  /** Whether a file is a note in a folder such as `reviews`. One with a number that no record has is a record. */
  private isNote(name: string, folder: string, home: string): boolean {
    return (
      ATTACHMENTS.test(folder.slice(home.length)) &&
      (getNameNumber(name) === undefined || this.numberedFiles.has(toNumberKey(`${home}/${name}`)))
    );
  }

  /** Whether a folder belongs to a single record, as `0004-queue/data` does. */
  private belongsToOneRecord(folder: string, home: string): boolean {
    const belongsToRecord = (ancestor: string): boolean =>
      this.mainFiles.get(ancestor) !== undefined ||
      (/\d{3}/.test(getName(ancestor)) && this.numberedFiles.has(toNumberKey(ancestor)));
    return listAncestors(folder).some((ancestor) => ancestor.length > home.length && belongsToRecord(ancestor));
  }
}

/**
 * Lists the documents among a project's paths that may be records. No file is read.
 * @param namedPaths the folders and files that settings name
 * @param listedPaths those of them that are listed under `records`
 */
export function listCandidates(
  paths: readonly string[],
  namedPaths: ReadonlySet<string>,
  listedPaths?: ReadonlySet<string>,
): readonly Candidate[] {
  const documents = paths.filter((file) => isImportable(file) && !/(?:^|\/)\.context\//.test(file)).sort();
  const finder = new CandidateFinder(documents, namedPaths);
  const isListed = ({ home }: Candidate): boolean =>
    listedPaths?.has(home.normalize('NFC')) === true && !isGeneralFolder(home);

  return [...finder.filesByFolder]
    .flatMap(([folder, files]) => finder.list(folder, files))
    .map((file) => (isListed(file) ? { ...file, isListed: true, isAttachment: false } : file));
}
