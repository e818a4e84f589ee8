/**
 * Finds and reads a project's decision records, for mirrors, clones and import. All I/O goes through a `FileTree`.
 *
 * `readRecords` lists candidates by path, judges their folders and then their files, links the records that replace
 * each other, and asks Git for the dates and authors that the records don't state.
 */

import { getAt } from '../../base/get-at';
import { getParent } from '../../base/parent-folder';
import { compareStrings } from '../../model/context-files/fields';
import { capitalize } from '../../model/fields/labels';
import { classifyStatusText } from '../../model/fields/status';
import { addFormerReadings } from '../../stored-forms/record-readings';
import { type Candidate, listAncestors, listCandidates } from './candidates';
import { createFileJudge, isAboutFolder, judgeFolder, type ReadCandidate } from './discover';
import { type FactsCache, FileReader } from './file-reader';
import { isUnsupportedFormat } from './formats/source-locations';
import { listNamedFolders, type NamedFolder } from './named-folders';
import { formatLabel, getFolderSeries } from './number';
import { isHistoricFolder, isInFolder, isUnreadableDocument } from './paths';
import { listPrivatePlaces } from './private-pages';
import type { RecordFacts } from './read-file';
import type {
  DecisionRecord,
  FileOrigin,
  FileTree,
  RecordCollection,
  RecordLocation,
  RecordNote,
  SkippedFile,
} from './record';
import { chooseDay, type DateOrder, findCommonOrder } from './record-date';
import { describePendingSuccessor, type LinkedRecord, linkRecords } from './replacements';
import { listStatusFolders } from './status';

export interface ReadOptions {
  /** The only folders and files to read. If there are none, settings and discovery decide. */
  readonly folders?: readonly string[] | undefined;
  readonly cache?: FactsCache | undefined;
}

/** A folder is judged by this many files, so that a blog with thousands of dated posts costs little. */
const SAMPLE_SIZE = 12;

const mayBeRecord = (file: Candidate): boolean => !file.isAttachment && !isAboutFolder(file);

/** Whether the name of a file's folder says little or nothing about records. */
const isInVagueFolder = ({ kind }: Candidate): boolean => kind === 'other' || kind === 'designs';

/**
 * Chooses the files by which a folder is judged. That is all of them, unless the folder's name is vague. Then it is the
 * first few and the last few, so that adding a record hardly changes the sample.
 */
function takeSample(candidates: readonly Candidate[]): readonly Candidate[] {
  const files = candidates.filter(mayBeRecord);
  return files.filter((file, index) => {
    const distanceToEdge = Math.min(index, files.length - 1 - index);
    return !isInVagueFolder(file) || distanceToEdge < SAMPLE_SIZE / 2;
  });
}

/** Judges each folder, and loads the files of the accepted ones. A folder is returned as the list of its candidates. */
async function selectFolders(candidates: readonly Candidate[], reader: FileReader) {
  const folders = [...Map.groupBy(candidates, ({ home }) => home).values()].map((files) => ({
    files,
    sample: takeSample(files),
  }));
  await reader.load(folders.flatMap(({ sample }) => sample));

  const accepted: (readonly Candidate[])[] = [];
  const doubted: (readonly Candidate[])[] = [];
  for (const { files, sample } of folders) {
    const [first] = files;
    if (first === undefined) continue;
    const readFiles = reader.get(sample);
    // If no file could be read, accept the folder by its name, so that `selectFiles` reports the errors.
    const isUnreadable = readFiles.length === 0 && sample.length > 0 && !isInVagueFolder(first);
    const verdict = isUnreadable ? 'records' : judgeFolder(first, readFiles);
    if (verdict === 'records') accepted.push(files);
    else if (verdict === 'doubtful') doubted.push(files);
  }

  await reader.load(accepted.flat().filter(mayBeRecord));
  return { accepted, doubted };
}

/** Returns the records of an accepted folder, and adds its other files to `skipped`, each with the reason. */
function selectFiles(
  candidates: readonly Candidate[],
  reader: FileReader,
  skipped: SkippedFile[],
): readonly ReadCandidate[] {
  for (const file of candidates) {
    const { path, isAttachment } = file;
    const error = reader.errors.get(path);
    if (error !== undefined) skipped.push({ path, message: error, isError: true });
    else if (!mayBeRecord(file))
      skipped.push({
        path,
        message: isAttachment ? 'It only accompanies a record.' : 'It is an index or a guide.',
        isError: false,
      });
  }

  const files = reader.get(candidates);
  const findObjection = createFileJudge(files);
  return files.filter((file) => {
    const message = findObjection(file);
    const { path, kind, home, facts } = file;
    if (message !== undefined) {
      skipped.push({ path, message, isError: false, isTemplate: facts.isTemplate });
      return false;
    }

    const isNamedFile = kind === 'named' && path === home;
    const isExplanation = facts.isExplanation && !isNamedFile;
    if (isExplanation)
      skipped.push({ path, message: 'It only explains decision records.', isError: false, isExplanation });
    return !isExplanation;
  });
}

/** A record's facts, with what the other records in its folder add. See `applyFolderStyle`. */
type StyledFacts = RecordFacts & { readonly folderDateOrder: DateOrder };

/** Chooses the series, such as `adr` or `rfc`, for the records in a folder that have only a bare number. */
function chooseSeries(files: readonly ReadCandidate[], records: readonly RecordFacts[]): string {
  // First choice: a series that at least a third of the records name.
  for (const [series, group] of Map.groupBy(records, ({ number }) => number?.series ?? ''))
    if (series !== '' && 3 * group.length >= records.length) return series;

  const folderSeries = getFolderSeries(`${files[0]?.home ?? ''}/`);
  if (folderSeries !== undefined) return folderSeries;

  const countFilesWith = (section: string): number =>
    files.filter(({ facts }) => facts.sections.includes(section)).length;
  return countFilesWith('proposal') > countFilesWith('decision') ? 'rfc' : 'adr';
}

/** Fills in what a record's neighbors reveal: the name of the series, and whether dates start with the month. */
function applyFolderStyle(files: readonly ReadCandidate[]): readonly StyledFacts[] {
  const records = files.flatMap(({ facts }) => facts.records);
  const series = chooseSeries(files, records);

  // Numbers such as 2023 and 2024 are years if the folder has no others.
  const isByYear = records.every(
    ({ number }) => number === undefined || (number.series === '' && /^20[0-4]\d$/.test(String(number.value))),
  );
  const folderDateOrder = findCommonOrder(records.map(({ date }) => date));

  return records.map((record) => {
    const { number } = record;
    return {
      ...record,
      number: number === undefined || isByYear ? undefined : { ...number, series: number.series || series },
      folderDateOrder,
    };
  });
}

/**
 * Marks a record in a folder such as `old` as archived, unless it states a known status. This isn't part of
 * `readStatus`, because `addFormerReadings` needs the facts without it.
 */
function archiveIfHistoric(facts: StyledFacts): StyledFacts {
  const { source, status = '' } = facts;
  const isArchived = listStatusFolders(source).some(isHistoricFolder) && classifyStatusText(status) === undefined;
  return isArchived ? { ...facts, status: 'Archived', stage: 'obsolete' } : facts;
}

/** Makes a record with `draft: true` a proposal, unless it is obsolete. */
function proposeIfDraft(facts: StyledFacts): StyledFacts {
  const isDraft = facts.marks?.includes('draft') === true && facts.stage === 'current';
  return isDraft ? { ...facts, status: 'Draft', stage: 'proposed' } : facts;
}

/** Keeps what a record says if no draft counts as a proposal, because a hub may have stored or erased that text. */
function addUndraftedReading(record: DecisionRecord, { status, replaces, replacedBy }: DecisionRecord): DecisionRecord {
  const reading = { status, replaces, replacedBy };
  if (JSON.stringify({ ...record, ...reading }) === JSON.stringify(record)) return record;
  return { ...record, formerReadings: [reading, ...(record.formerReadings ?? [])] };
}

/**
 * Whether a record has a private mark or is in a private folder. As with guides, a team can publish such a folder by
 * spelling it out. Another tool's setting doesn't count, because it says nothing about readers.
 */
function isPrivate({ source, marks = [] }: RecordFacts, named: readonly NamedFolder[]): boolean {
  if (marks.includes('private')) return true;
  const chosen = named.filter(({ setting, isListed }) => setting === undefined || isListed === true);
  const isChosen = (place: string): boolean =>
    chosen.some(({ path }) => isInFolder(path, place) && isInFolder(source.normalize('NFC'), path));
  return !listPrivatePlaces(source.normalize('NFC')).every(isChosen);
}

/** Matches a status that needs no successor to make a record obsolete, such as `Rejected` or `Deprecated`. */
const RETIRED_WITHOUT_SUCCESSOR = /^(?:reject|deprec|withdr|retired)/i;

/** Returns the status that follows from the record's own text and from its successors. */
function resolveStatus(record: LinkedRecord<RecordFacts>, notes: RecordNote[]): string | undefined {
  const { source: path, status, stage, successor } = record;
  if (successor !== undefined) return stage === 'obsolete' ? status : 'Superseded';

  const isRetiredAnyway = RETIRED_WITHOUT_SUCCESSOR.test(status ?? '');
  const pendingNotice = isRetiredAnyway ? undefined : describePendingSuccessor(record);
  if (pendingNotice !== undefined) {
    notes.push({ path, message: `${capitalize(pendingNotice)}.` });
    return stage === 'obsolete' ? undefined : status;
  }

  if (status !== undefined && classifyStatusText(status) === undefined)
    notes.push({ path, message: `The status "${status}" was not recognized, so the record counts as current.` });
  return status;
}

const toLocation = ({ source, key }: RecordFacts): RecordLocation => ({ path: source, key });

/** Returns the day that the record states, or else the one from Git. */
function resolveDay(record: StyledFacts, origin: FileOrigin | undefined, notes: RecordNote[]): string | undefined {
  const { source: path, date, dateOrder, folderDateOrder } = record;
  const day = chooseDay(date, dateOrder ?? folderDateOrder, origin?.day);
  if (day === undefined && date?.alternativeDay !== undefined)
    notes.push({
      path,
      message: `"${date.text}" could be ${date.day} or ${date.alternativeDay}, so the date comes from Git.`,
    });
  return (day ?? origin?.day)?.slice(0, 'YYYY-MM-DD'.length);
}

/** Returns the authors that the record states, or else the one from Git, without the domain of an email address. */
function resolveAuthors({ authors }: RecordFacts, origin: FileOrigin | undefined): DecisionRecord['authors'] {
  if (authors.length > 0 || origin?.author === undefined) return authors;
  return [origin.author.replace(/(?<=\S)@.*/, '')];
}

function toRecord(
  record: LinkedRecord<StyledFacts>,
  origin: FileOrigin | undefined,
  notes: RecordNote[],
): DecisionRecord {
  const { number, title, about, links, summary, document, successor } = record;
  const otherSuccessors = [...record.candidates].filter((other) => other !== successor && other.stage !== 'proposed');
  return {
    ...toLocation(record),
    label: number && formatLabel(number),
    title,
    status: resolveStatus(record, notes),
    date: resolveDay(record, origin, notes),
    authors: resolveAuthors(record, origin),
    about,
    links,
    replaces: [...record.predecessors].map(toLocation),
    replacedBy: successor === undefined ? [] : [successor, ...otherSuccessors].map(toLocation),
    summary,
    document,
  };
}

/** Reports the folders that settings or `--records` name, but that have no candidates. */
function listEmptyFolders(named: readonly NamedFolder[], candidates: readonly Candidate[]): readonly SkippedFile[] {
  const pathsWithCandidates = new Set(candidates.flatMap(({ path }) => listAncestors(path.normalize('NFC'))));
  return named
    .filter(({ path }) => !pathsWithCandidates.has(path))
    .map(({ path, setting }) => ({
      path: setting ?? path,
      message:
        setting === undefined
          ? "--records names it, but the project doesn't have it."
          : `It names the folder "${path || '.'}/", but this project has no records there.`,
      isError: true,
    }));
}

/** Reports the documents in the folders of records that ctx can't read, because of their format or their name. */
function listUnsupportedFiles(paths: readonly string[], homes: ReadonlySet<string>): readonly SkippedFile[] {
  return paths
    .filter((path) => isUnreadableDocument(path) && path.includes('/') && homes.has(getParent(path)))
    .map((path) => ({
      path,
      message: isUnsupportedFormat(path)
        ? 'ctx reads only Markdown, AsciiDoc and reStructuredText.'
        : 'Its name has no extension, such as .md.',
      isError: false,
    }));
}

/** Lists the files of the records that state no author, or no unambiguous date. */
function listIncompleteFiles(facts: readonly StyledFacts[]): string[] {
  const files = new Set<string>();
  for (const { source, date, dateOrder, folderDateOrder, authors } of facts)
    if (chooseDay(date, dateOrder ?? folderDateOrder) === undefined || authors.length === 0) files.add(source);
  return [...files];
}

export async function readRecords(
  tree: FileTree,
  { folders = [], cache }: ReadOptions = {},
): Promise<RecordCollection> {
  const skipped: SkippedFile[] = [];
  const notes: RecordNote[] = [];

  // List the files that may be records, by their paths and the project's settings.
  const named = await listNamedFolders(tree, folders, skipped);
  const namedPaths = new Set(named.map(({ path }) => path));
  const listedPaths = new Set(named.filter(({ isListed }) => isListed === true).map(({ path }) => path));
  const readsOnlyNamed = folders.length > 0 && !namedPaths.has('');
  const candidates = listCandidates(tree.paths, namedPaths, listedPaths).filter(
    ({ kind }) => !readsOnlyNamed || kind === 'named',
  );

  // Judge the folders, and then the files in the accepted ones.
  const reader = new FileReader(tree, cache);
  const { accepted, doubted } = await selectFolders(candidates, reader);
  const selected = await reader.addMetadata(accepted.flatMap((files) => selectFiles(files, reader, skipped)));

  const homes = new Set(selected.map(({ home }) => home));
  for (const file of listUnsupportedFiles(tree.paths, homes)) skipped.push(file);

  // Link the records that replace each other.
  const filesByFolder = [...Map.groupBy(selected, ({ home }) => home).values()];
  const statedFacts = filesByFolder.flatMap(applyFolderStyle).sort((a, b) => compareStrings(a.source, b.source));
  const undraftedFacts = statedFacts.map(archiveIfHistoric);
  const facts = undraftedFacts.map(proposeIfDraft);
  const linked = linkRecords(facts);
  for (const { source, text } of linked.notices) notes.push({ path: source, message: `${capitalize(text)}.` });

  // Ask Git about the records that lack a date or an author.
  const incompleteFiles = listIncompleteFiles(facts);
  const origins = incompleteFiles.length === 0 ? undefined : await tree.findOrigins?.(incompleteFiles);
  const records = linked.records.map((linkedRecord): DecisionRecord => {
    const record = toRecord(linkedRecord, origins?.get(linkedRecord.source), notes);
    return isPrivate(linkedRecord, named) ? { ...record, isPrivate: true } : record;
  });
  const hasChanged = linked.hasCrossedFolders || facts.some((record, index) => record !== statedFacts[index]);
  const toRecords = (formerFacts: readonly StyledFacts[], mayCrossFolders: boolean): DecisionRecord[] =>
    linkRecords(formerFacts, { mayCrossFolders }).records.map((record) =>
      toRecord(record, origins?.get(record.source), []),
    );

  const withReadings = addFormerReadings(records, statedFacts, { hasChanged, archiveIfHistoric, toRecords });
  const hasDrafts = facts.some((record, index) => record !== undraftedFacts[index]);
  const undrafted = hasDrafts ? toRecords(undraftedFacts, true) : undefined;

  return {
    records: undrafted?.map((former, index) => addUndraftedReading(getAt(withReadings, index), former)) ?? withReadings,
    folders: [...homes].sort(compareStrings),
    doubtful: doubted.map(([first]) => ({
      path: (first?.home ?? '') || '.',
      message: "It may hold decision records, but ctx isn't sure, so it was left out.",
    })),
    files: {
      taken: [...selected, ...skipped.filter(({ isError }) => isError)].map(({ path }) => path),
      doubtful: doubted.flat().map(({ path }) => path),
      explanations: skipped.filter(({ isExplanation }) => isExplanation).map(({ path }) => path),
    },
    skipped: [...listEmptyFolders(named, candidates), ...skipped],
    notes: [...new Map(notes.map((note) => [`${note.path}\n${note.message}`, note])).values()],
  };
}
