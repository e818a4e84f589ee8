/**
 * Decides whether a new decision is an ADR, and in which folder. For example:
 *
 * - `docs/adr` is a "home", the folder of a series of records.
 * - `docs/adr/payments` is a "topic", a subfolder that groups some of them.
 * - `docs/adr/accepted` is a status folder. New records go there if it has any files.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { listNamedFolders } from '../../documents/records/named-folders';
import { findHome, getFolderStatus, getName, isHistoricFolder, isInFolder } from '../../documents/records/paths';
import type { DecisionRecord } from '../../documents/records/record';
import { getTopic, listSeries } from '../../documents/records/series';
import { parseSettings, updateSettings } from '../../documents/records/settings';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { readRegularFile } from '../../machine/files/regular-file';
import { toRelativePath } from '../../machine/files/relative-path';
import { PROJECT_FILE } from '../../machine/git/project-settings';
import { formatLocalDay } from '../../model/context-files/entry-input';
import { RECORD_EXTENSION } from '../../model/entry/record-source';
import type { EntryReference } from '../../model/lifecycle/references';
import { getScopeDepth, keepBest } from '../../reading/view/record-reference';
import { createHubDir } from '../project/hub-directory';
import { CONTEXT_DIR, type ProjectPaths } from '../project/project-directory';
import { sortNewestFirst } from '../records/numbering';
import type { NewEntry } from './change';
import type { LoadedProject } from './loaded-project';
import { openTree } from './record-files';

export interface DecisionPlace {
  /**
   * `undecided` if the project has both ADRs and `.context`, and no setting. The caller then asks the user, or uses
   * `.context` if it can't ask.
   */
  readonly usual: 'adr' | 'context' | 'undecided';
  /** Where an ADR would go, from the project's root. Never empty. If there are several, the user has to choose. */
  readonly folders: readonly string[];
}

export interface PlaceHints extends Pick<NewEntry, 'replaces' | 'about'> {
  /** The absolute path of the folder or file in which the user works. */
  readonly near?: string | undefined;
}

const DEFAULT_FOLDER = 'docs/adr';

/**
 * Selects the folders that are nearest to the files. The deepest folder that contains one of them wins. Next comes
 * the folder for the files' part of the project, such as `pay/docs/adr` for a file in `pay`.
 */
function selectNearest(folders: readonly string[], files: readonly string[]): readonly string[] {
  const scoreContainment = (folder: string): number =>
    folder !== '.' && files.some((file) => isInFolder(file, folder)) ? folder.length : 0;
  const scoreScope = (folder: string): number =>
    Math.max(...files.map((file) => getScopeDepth({ path: `${folder}/` }, `${file}/`)));
  return keepBest(folders, scoreContainment, scoreScope);
}

/** A record has a key only if it is one of several in its file. */
const isWholeFile = ({ key }: DecisionRecord): boolean => key === '';

/** This many of the latest records show where a team files new ones. */
const RECENT_COUNT = 5;
const ACCEPTED_STATUS = /^(?:accepted|approved|adopted|active)$/;
/** The year or month in a path such as `adr/2024`, `adr/2024-03` or `adr/2024/03`. */
const DATED_FOLDER = /(?<=\/)20\d\d(?:([-/])[01]\d)?(?=\/|$)/;

/** Replaces the year or month in a folder's path with the present one. */
function toPresentFolder(folder: string): string {
  const [year = '', month = ''] = formatLocalDay(new Date()).split('-');
  return folder.replace(DATED_FOLDER, (_, separator?: string) => (separator ? year + separator + month : year));
}

/**
 * Narrows a folder down to its topics, which are subfolders such as `docs/adr/payments`. It returns:
 *
 * 1. the nearest topics that contain one of the files, if any does
 * 2. the folder itself, unless all of the latest records are in topics
 * 3. the topic of the latest records, if they all have the same one
 * 4. otherwise, every topic
 */
function selectTopics(folder: string, records: readonly DecisionRecord[], files: readonly string[]): readonly string[] {
  const inFolder = records.filter((record) => isInFolder(record.path, folder));
  const listTopics = (topicRecords: readonly DecisionRecord[]): string[] => [
    ...new Set(topicRecords.map((record) => toPresentFolder(getTopic(record.path)) || '.')),
  ];
  const isBelow = (topic: string): boolean => topic !== folder && isInFolder(topic, folder);
  const topics = listTopics(inFolder);
  const topicsWithFiles = topics.filter((topic) => isBelow(topic) && files.some((file) => isInFolder(file, topic)));
  if (topicsWithFiles.length > 0) return selectNearest(topicsWithFiles, files);

  // The numbers of several series don't say which records are the latest.
  const isOneSeries = listSeries(inFolder).length === 1;
  const recentTopics = isOneSeries ? listTopics(sortNewestFirst(inFolder).slice(0, RECENT_COUNT)) : topics;
  if (recentTopics.length === 0 || !recentTopics.every(isBelow)) return [folder];
  return recentTopics.length === 1 ? recentTopics : topics;
}

/** Returns a folder's subfolder for accepted records, or the folder itself if it has none. */
function getAcceptedFolder(folder: string, files: readonly string[]): string {
  const subfolders = files
    .filter((file) => isInFolder(file, folder))
    .map((file) => path.posix.relative(folder, file).split('/')[0] ?? '');
  const accepted = subfolders.find((name) => ACCEPTED_STATUS.test(name.toLowerCase()));
  return accepted === undefined ? folder : path.posix.join(folder, accepted);
}

/** The slash at the end of `docs/adr/`, but not a lone `/`. */
const TRAILING_SLASH = /(?<=.)\/$/;

/** Reads the `decisions` setting, as a path without a trailing slash. */
async function readDecisionsSetting({ paths, options }: LoadedProject): Promise<string | undefined> {
  const { bytes } = (await readRegularFile(path.join(paths.root, PROJECT_FILE))) ?? {};
  const settings = bytes && parseSettings(bytes);
  if (bytes !== undefined && settings === undefined)
    options.onNotice?.(`${PROJECT_FILE} isn't valid YAML, so its settings are ignored.`);
  for (const key of settings?.ignoredKeys ?? [])
    options.onNotice?.(`${PROJECT_FILE} has a setting "${key}" that ctx can't use.`);

  const folder = settings?.get('decisions');
  return folder && path.posix.normalize(folder.replaceAll('\\', '/')).replace(TRAILING_SLASH, '');
}

/** For a project without records, lists the folders that settings name, or else those that have a template. */
async function listPreparedFolders(loaded: LoadedProject, templateFiles: readonly string[]): Promise<string[]> {
  const namedFolders = await listNamedFolders(await openTree(loaded, []), [], []);
  const folders =
    namedFolders.length > 0
      ? namedFolders.map((folder) => folder.path)
      : templateFiles.map((file) => findHome(getTopic(file))?.path).filter((home) => home !== undefined);
  const uniqueFolders = new Set(folders.map((folder) => folder || '.'));
  return [...uniqueFolders].filter((folder) => !RECORD_EXTENSION.test(folder));
}

/** Whether a folder such as `diagrams` has a lone document, which belongs to a record and doesn't start a series. */
const isStrayFolder = (folder: string, recordFiles: readonly string[]): boolean =>
  findHome(folder) === undefined && recordFiles.filter((file) => isInFolder(file, folder)).length === 1;

/** False for a status folder such as `rejected`. */
function takesAcceptedRecords(folder: string): boolean {
  const status = getFolderStatus(getName(folder));
  return status === undefined || ACCEPTED_STATUS.test(status);
}

/** Lists the folders that take new records, including one that has only a setting or a template so far. */
async function listFolders(loaded: LoadedProject): Promise<readonly string[]> {
  const { folders, records, skipped } = await loaded.readRecordCollection();
  const recordFiles = records.filter(isWholeFile).map((record) => record.path);
  const usedFolders = folders
    .map((folder) => folder || '.')
    .filter((folder) => recordFiles.some((file) => file !== folder && isInFolder(file, folder)));
  if (usedFolders.length === 0) {
    const templateFiles = skipped.filter(({ isTemplate }) => isTemplate).map((template) => template.path);
    return await listPreparedFolders(loaded, templateFiles);
  }

  const currentFolders = usedFolders
    .filter((folder) => !isStrayFolder(folder, recordFiles) && !isHistoricFolder(getName(folder)))
    .map((folder) => getAcceptedFolder(folder, recordFiles))
    .filter(takesAcceptedRecords);
  return currentFolders.length > 0 ? currentFolders : usedFolders;
}

/** Lists the files of this project's records that a new decision replaces. */
async function listReplacedFiles(loaded: LoadedProject, replaces: readonly EntryReference[]): Promise<string[]> {
  const ownReferences = replaces.filter(({ origin }) => origin === undefined);
  if (ownReferences.length === 0) return [];
  const items = await loaded.readRecords();
  return ownReferences.map(({ id }) => items.find(id)?.path).filter((file) => file !== undefined);
}

/**
 * Finds where a new decision goes. The `decisions` setting wins, except that a replacement goes next to the records
 * that it replaces. Without it, the ADR folders nearest to the user's files are offered.
 */
export async function findDecisionPlace(
  loaded: LoadedProject,
  { near, replaces = [], about = [] }: PlaceHints,
): Promise<DecisionPlace> {
  const { root, contextDir } = loaded.paths;
  const setting = await readDecisionsSetting(loaded);
  const folders = await listFolders(loaded);
  const namedFolder = setting === undefined || isInFolder(setting, CONTEXT_DIR) ? undefined : setting;

  let usual: DecisionPlace['usual'];
  if (namedFolder !== undefined) usual = 'adr';
  else if (setting !== undefined || folders.length === 0) usual = 'context';
  else usual = fs.existsSync(contextDir) ? 'undecided' : 'adr';

  const predecessors = await listReplacedFiles(loaded, replaces);
  if (namedFolder !== undefined && predecessors.length === 0) return { usual, folders: [namedFolder] };
  if (folders.length === 0) return { usual, folders: [namedFolder ?? DEFAULT_FOLDER] };

  // Offer the folders nearest to the replaced records, or else to where the user works and what the decision is about.
  const files = predecessors.length > 0 ? predecessors : [toRelativePath(root, near ?? root), ...about];
  const records = (await loaded.readRecordCollection()).records.filter(isWholeFile);
  const recordFiles = records.map((record) => record.path);
  const topics = selectNearest(folders, files).flatMap((folder) => selectTopics(folder, records, files));
  return { usual, folders: topics.map((topic) => getAcceptedFolder(topic, recordFiles)) };
}

/** @param folder undefined for `.context` */
export async function saveDecisionPlace(paths: ProjectPaths, folder: string | undefined): Promise<void> {
  const file = path.join(paths.root, PROJECT_FILE);
  const { bytes = Buffer.alloc(0), stats } = (await readRegularFile(file)) ?? {};
  const text = updateSettings(bytes, { decisions: folder ?? CONTEXT_DIR });
  if (text === undefined) throw new HubError('config', `${PROJECT_FILE} isn't valid YAML. Fix it, and try again.`);
  await createHubDir(paths);
  await writeFileAtomic(file, text, { expected: { stats } });
}
