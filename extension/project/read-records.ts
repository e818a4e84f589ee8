/**
 * Reads a project's decision records (ADRs) for the views, and decides what the user can do with each, such as accept
 * or retire it. Does not import `vscode`.
 */

import { compareNaturally } from '../../core/base/compare-naturally';
import { getParent } from '../../core/base/parent-folder';
import type { Catalog } from '../../core/client/catalog/catalog';
import { checkRecords } from '../../core/client/records/load-records';
import { getFolderStatus, getName, isInFolder } from '../../core/documents/records/paths';
import { type DecisionRecord, getRecordStage } from '../../core/documents/records/record';
import { classifyStatusText } from '../../core/model/fields/status';
import type { EntryView } from '../../core/reading/view/entry-view';

type RecordAction = 'share' | 'accept' | 'restore' | 'replace' | 'retire';

export interface ProjectRecord {
  /**
   * The entry that is shown for the record. It comes from the record's file, from an imported copy, or from the hub.
   */
  readonly entry: EntryView;
  readonly path: string;
  /** The folder or log that it is listed under. */
  readonly folder: string;
  readonly actions: readonly RecordAction[];
  readonly isPrivate?: true | undefined;
  /** The record that replaces it in this checkout, but not yet for the team. */
  readonly unmergedSuccessor?: EntryView | undefined;
}

export interface ProjectRecords {
  /** Sorted by folder, and then by number. */
  readonly all: readonly ProjectRecord[];
  /** Messages about the files and folders that were skipped. */
  readonly warnings: readonly string[];
}

export const NO_RECORDS: ProjectRecords = { all: [], warnings: [] };

const ACTIONS_BY_STAGE = {
  proposed: ['accept', 'retire'],
  current: ['replace', 'retire'],
  obsolete: ['restore'],
} as const;

/** Lists the actions that change a record's status. They edit its file, so they depend on the status in that file. */
function listStatusActions(record: DecisionRecord): readonly RecordAction[] {
  const { path, key } = record;
  // ctx writes only Markdown, and doesn't edit a decision log, which is one file with several records.
  const isInLog = key !== '';
  const isMarkdown = /\.(?:mdx?|markdown)$/i.test(path);
  if (isInLog || !isMarkdown) return [];

  // A record in a folder such as `superseded` is obsolete whatever its status line says, so an edit would do nothing.
  const folderStatus = getFolderStatus(getName(getParent(path))) ?? '';
  if (!folderStatus.startsWith('archive') && classifyStatusText(folderStatus) === 'obsolete') return [];
  return ACTIONS_BY_STAGE[getRecordStage(record)];
}

/**
 * Whether an action fits the stage that the team sees: an obsolete entry can only be restored, and no other can be.
 * That stage may differ from the file's, if a retirement is still a draft or the file is yet to be pulled.
 */
const isPossible = (action: RecordAction, { stage }: EntryView): boolean =>
  stage === 'obsolete' ? action === 'restore' : action !== 'restore';

/** The share states in which the hub doesn't have the text of the file. */
const UNSHARED_STATES = ['edited', 'rejected', 'diverged', 'retracted'];

function listActions(entry: EntryView, file: DecisionRecord, unmergedSuccessor: EntryView | undefined): RecordAction[] {
  const { isRecord, source, archived, dormant, share_state: state = '' } = entry;
  // Sharing the successor shares this record's new status too.
  if (isRecord !== true || unmergedSuccessor?.source === 'record') return [];
  // A record is dormant if, for example, all of its shared drafts have expired or been withdrawn.
  const isUnshared = source === 'record' || dormant === true || UNSHARED_STATES.includes(state);

  const actions =
    unmergedSuccessor === undefined ? listStatusActions(file).filter((action) => isPossible(action, entry)) : [];
  // An archived project merges nothing, so a shared record would stay a draft.
  if (isUnshared && archived !== true && file.isPrivate !== true) actions.unshift('share');
  return actions;
}

const isUnmerged = ({ stage, draft, proposed }: EntryView): boolean =>
  stage === 'draft' || (draft !== undefined && proposed === undefined);

export async function readProjectRecords(catalog: Catalog): Promise<ProjectRecords> {
  const check = await checkRecords(catalog.paths, catalog.options.env);
  const warnings = [...check.warnings, ...check.doubts];
  warnings.forEach(catalog.warn);
  if (check.count === 0) return NO_RECORDS;

  const { records, folders } = (await check.read()).collection;
  const files = new Map(records.map((record) => [record.path, record]));
  const entries = await catalog.listRecords();
  const unmerged = entries.filter(isUnmerged);

  // Pair each entry with its file.
  const all: ProjectRecord[] = [];
  for (const entry of entries) {
    const { path = '' } = entry;
    const file = files.get(path);
    // A record that was renamed on this branch still has the hub's path.
    if (file === undefined && entry.isRecord !== true) continue;
    const folder = folders.findLast((name) => name !== '' && isInFolder(path, name)) ?? getParent(path);
    const isSuccessor = (other: EntryView) => file?.replacedBy.some((successor) => successor.path === other.path);
    const unmergedSuccessor = entry.source === 'record' ? undefined : unmerged.find(isSuccessor);
    const actions = file === undefined ? [] : listActions(entry, file, unmergedSuccessor);
    all.push({ entry, path, folder, actions, isPrivate: file?.isPrivate, unmergedSuccessor });
  }

  // Sort by label instead of path, so that a record keeps its position after it has moved to a subfolder such as
  // `archived`.
  all.sort(
    (a, b) =>
      compareNaturally(a.folder, b.folder) || compareNaturally(a.entry.label ?? a.path, b.entry.label ?? b.path),
  );
  return { all, warnings };
}

/**
 * Finds the record that an entry is read from. An imported copy has none, because it is edited like any other entry.
 */
export function findRecord(
  { all }: ProjectRecords,
  { id, first_id: firstId = id }: Pick<EntryView, 'id' | 'first_id'>,
): ProjectRecord | undefined {
  return all.find(({ entry }) => {
    if (entry.isRecord !== true) return false;
    const hasSameFirstVersion = (entry.first_id ?? entry.id) === firstId;
    return entry.id === id || hasSameFirstVersion;
  });
}
