/** Reads a project's decision records, and decides what the user can do with each. Does not import `vscode`. */

import { compareNaturally } from '../../core/base/compare-naturally';
import type { Catalog } from '../../core/client/catalog/catalog';
import { checkRecords } from '../../core/client/records/load-records';
import { getFolderStatus, getName, getParent, isInFolder } from '../../core/documents/records/paths';
import { type DecisionRecord, getRecordStage } from '../../core/documents/records/record';
import { classifyStatusText } from '../../core/model/fields/status';
import type { EntryView } from '../../core/reading/view/entry-view';

type RecordAction = 'share' | 'accept' | 'restore' | 'replace' | 'retire';

export interface ProjectRecord {
  /** The one entry that stands for it, which may be an imported copy or the hub's. */
  readonly entry: EntryView;
  readonly path: string;
  /** The folder or log that it is listed under. */
  readonly folder: string;
  readonly actions: readonly RecordAction[];
  /** The record that replaces it in this checkout, but not yet for the team. */
  readonly unmergedSuccessor?: EntryView | undefined;
}

export interface ProjectRecords {
  /** By folder and number. */
  readonly all: readonly ProjectRecord[];
  /** About the files and folders that were skipped. */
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
  // ctx writes only Markdown, and doesn't edit a log.
  if (key !== '' || !/\.(?:mdx?|markdown)$/i.test(path)) return [];
  // No status line can undo a folder such as `superseded`.
  const folderStatus = getFolderStatus(getName(getParent(path))) ?? '';
  if (!folderStatus.startsWith('archive') && classifyStatusText(folderStatus) === 'obsolete') return [];
  return ACTIONS_BY_STAGE[getRecordStage(record)];
}

/**
 * Whether an action fits the stage that the team sees: an obsolete entry can only be restored, and no other can be.
 * That stage may differ from the file's, if a retirement is still a draft or the file is yet to be pulled.
 */
const isPossible = (action: RecordAction, { stage }: EntryView): boolean =>
  (action === 'restore') === (stage === 'obsolete');

function listActions(entry: EntryView, file: DecisionRecord, unmergedSuccessor: EntryView | undefined): RecordAction[] {
  const { isRecord, source, archived, dormant, share_state: state = '' } = entry;
  // Sharing the successor shares this record's new status too.
  if (isRecord !== true || unmergedSuccessor?.source === 'record') return [];
  const isUnshared =
    source === 'record' || dormant === true || ['edited', 'rejected', 'diverged', 'retracted'].includes(state);

  const actions =
    unmergedSuccessor === undefined ? listStatusActions(file).filter((action) => isPossible(action, entry)) : [];
  // An archived project merges nothing, so a shared record would stay a draft.
  if (isUnshared && archived !== true) actions.unshift('share');
  return actions;
}

const isUnmerged = ({ stage, draft, proposed }: EntryView): boolean =>
  stage === 'draft' || (draft !== undefined && proposed === undefined);

export async function readProjectRecords(catalog: Catalog): Promise<ProjectRecords> {
  const found = await checkRecords(catalog.paths, catalog.options.env);
  const warnings = [...found.warnings, ...found.doubts];
  warnings.forEach(catalog.warn);
  if (found.count === 0) return NO_RECORDS;

  const { records, folders } = (await found.read()).collection;
  const files = new Map(records.map((record) => [record.path, record]));
  const entries = await catalog.listRecords();
  const unmerged = entries.filter(isUnmerged);

  const all: ProjectRecord[] = [];
  for (const entry of entries) {
    const { path = '' } = entry;
    const file = files.get(path);
    // A record that was renamed on this branch still has the hub's path.
    if (file === undefined && entry.isRecord !== true) continue;
    const folder = folders.findLast((name) => name !== '' && isInFolder(path, name)) ?? getParent(path);
    const unmergedSuccessor =
      entry.source === 'record'
        ? undefined
        : unmerged.find((other) => file?.replacedBy.some((by) => by.path === other.path));
    const actions = file === undefined ? [] : listActions(entry, file, unmergedSuccessor);
    all.push({ entry, path, folder, actions, unmergedSuccessor });
  }

  // Sort by label instead of path, so that a record keeps its position after it has moved to a subfolder such as
  // `archived`.
  all.sort(
    (a, b) =>
      compareNaturally(a.folder, b.folder) || compareNaturally(a.entry.label ?? a.path, b.entry.label ?? b.path),
  );
  return { all, warnings };
}

/** Finds the record that an entry is read from. An imported copy is an entry like any other. */
export const findRecord = (
  { all }: ProjectRecords,
  { id, first_id: firstId = id }: Pick<EntryView, 'id' | 'first_id'>,
): ProjectRecord | undefined =>
  all.find(({ entry }) => entry.isRecord === true && (entry.id === id || (entry.first_id ?? entry.id) === firstId));
