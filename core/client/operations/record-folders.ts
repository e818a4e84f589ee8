/** Decides whether a new decision is an ADR, and in which folder. */
import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { PROJECT_FILE } from '../../git/project-settings';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { readRegularFile } from '../../machine/files/regular-file';
import { toRelativePath } from '../../machine/files/relative-path';
import { parseSettings, updateSettings } from '../../records/settings';
import { createHubDir } from '../project/hub-directory';
import { CONTEXT_DIR, type ProjectPaths } from '../project/project-directory';
import type { NewEntry } from './change';
import type { LoadedProject } from './loaded-project';
import { RECORD_EXTENSION } from '../../entry/record-source';
import { listNamedFolders } from '../../records/named-folders';
import { openTree } from './record-files';
import { getFolderStatus, getName, isInFolder } from '../../records/paths';
import { getScopeDepth, keepBest } from '../../view/record-reference';
import { getTopic, listSeries } from '../../records/series';
import type { DecisionRecord } from '../../records/record';

export interface DecisionPlace {
  /** `undecided` if the project has both ADRs and `.context`, and no setting. Ask then, or else use `.context`. */
  readonly usual: 'adr' | 'context' | 'undecided';
  /** Where an ADR would go, from the project's root. Never empty. If there are several, the user has to choose. */
  readonly folders: readonly string[];
}

export interface PlaceHints extends Pick<NewEntry, 'replaces' | 'about'> {
  /** The absolute path of the folder or file in which the user works. */
  readonly near?: string | undefined;
}

const DEFAULT_FOLDER = 'docs/adr';

/** Prefers a folder that has one of the files, and then one that serves them, as `pay/docs/adr` serves `pay`. */
const selectNearest = (folders: readonly string[], files: readonly string[]): readonly string[] =>
  keepBest(
    folders,
    (folder) => (folder !== '.' && files.some((file) => isInFolder(file, folder)) ? folder.length : 0),
    (folder) => Math.max(...files.map((file) => getScopeDepth({ path: `${folder}/` }, `${file}/`))),
  );

/** Narrows a folder down to the topic that has one of the files. If it only holds several series, any may be meant. */
function selectTopics(folder: string, records: readonly DecisionRecord[], files: readonly string[]): readonly string[] {
  const inFolder = records.filter((record) => record.key === '' && isInFolder(record.path, folder));
  const topics = [...new Set(inFolder.map((record) => getTopic(record.path) || '.'))];
  // A year's folder takes no new records once that year is over.
  const below = topics.filter((topic) => topic.length > folder.length && !/\/20\d\d(?:\/|$)/.test(topic));
  const visited = below.filter((topic) => files.some((file) => isInFolder(file, topic)));
  if (visited.length > 0) return selectNearest(visited, files);
  return below.length === topics.length && listSeries(inFolder).length > 1 ? below : [folder];
}

async function readSetting({ paths, options }: LoadedProject): Promise<string | undefined> {
  const { bytes } = (await readRegularFile(path.join(paths.root, PROJECT_FILE))) ?? {};
  const settings = bytes && parseSettings(bytes);
  if (bytes !== undefined && settings === undefined)
    options.onNotice?.(`${PROJECT_FILE} isn't valid YAML, so its settings are ignored.`);
  for (const key of settings?.ignoredKeys ?? [])
    options.onNotice?.(`${PROJECT_FILE} has a setting "${key}" that ctx can't use.`);
  const folder = settings?.get('decisions');
  return folder && path.posix.normalize(folder.replaceAll('\\', '/')).replace(/(?<=.)\/$/, '');
}

/** Lists the folders that take new records, including one that another ADR tool has only set up. */
async function listFolders(loaded: LoadedProject): Promise<readonly string[]> {
  const { folders, records } = (await loaded.readRecords()).collection;
  const files = records.filter(({ key }) => key === '').map((record) => record.path);
  const found = folders
    .map((folder) => folder || '.')
    .filter((folder) => files.some((file) => file !== folder && isInFolder(file, folder)));
  if (found.length === 0) {
    const named = await listNamedFolders(await openTree(loaded, []), [], []);
    return [...new Set(named.map((folder) => folder.path || '.'))].filter((folder) => !RECORD_EXTENSION.test(folder));
  }
  const open = found
    .map((folder) => {
      const accepted = path.posix.join(folder, 'accepted');
      return files.some((file) => isInFolder(file, accepted)) ? accepted : folder;
    })
    .filter((folder) => /^(?:accepted|approved|adopted|active|)$/.test(getFolderStatus(getName(folder)) ?? ''));
  return open.length > 0 ? open : found;
}

export async function findDecisionPlace(
  loaded: LoadedProject,
  { near, replaces = [], about = [] }: PlaceHints,
): Promise<DecisionPlace> {
  const { root, contextDir } = loaded.paths;
  const setting = await readSetting(loaded);
  const items = await loaded.readRecords();
  const folders = await listFolders(loaded);
  const namedFolder = setting === undefined || isInFolder(setting, CONTEXT_DIR) ? undefined : setting;
  const usualWithoutSetting = folders.length === 0 ? 'context' : fs.existsSync(contextDir) ? 'undecided' : 'adr';
  const usual = namedFolder !== undefined ? 'adr' : setting === undefined ? usualWithoutSetting : 'context';
  const predecessors = replaces.flatMap(({ origin, id }) => (origin === undefined ? (items.find(id)?.path ?? []) : []));
  if (folders.length === 0 || (namedFolder !== undefined && predecessors.length === 0))
    return { usual, folders: [namedFolder ?? DEFAULT_FOLDER] };
  const files = predecessors.length > 0 ? predecessors : [toRelativePath(root, near ?? root), ...about];
  const { records } = items.collection;
  return { usual, folders: selectNearest(folders, files).flatMap((folder) => selectTopics(folder, records, files)) };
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
