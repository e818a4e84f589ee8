/** The rows under "For you" for entries on which a project's files and the hub differ. */

import * as vscode from 'vscode';
import { pluralize } from '../../../core/base/units';
import type { OwnDraft } from '../../../core/client/operations/checkout';
import { type EntryName, getPersonName } from '../../../core/model/entry/entry';
import { type EntryKind, getKindInfo, getEntryKind } from '../../../core/model/entry/entry-kind';
import type { ShareState } from '../../../core/model/entry/share-state';
import { formatBranchSuffix, formatDraftState } from '../../../core/model/entry/stage-notes';
import { getDeclaredStage } from '../../../core/model/entry/status';
import { escapeLine, toPlainTitle, toSafeName } from '../../../core/model/entry/untrusted-text';
import { HIDE_EFFECT } from '../../../core/model/protocol/hide-messages';
import type { HideNotice } from '../../../core/model/protocol/responses';
import type { Project } from '../../project/project';
import type { UnsharedEntry } from '../../share/unshared-entries';
import type { SourceId } from '../entries/entry-actions';
import { ATTENTION_COLOR, createOpenCommand, toRowLabel } from './entry-item';

export interface UnsharedRow extends Pick<UnsharedEntry, 'state'> {
  readonly kind: 'unshared';
  readonly source: SourceId;
  readonly entry: EntryName & { readonly title: string; readonly kind: EntryKind; readonly draft?: OwnDraft };
  readonly isRecord: boolean;
  readonly canRetire: boolean;
  /** Absent if no file has it. */
  readonly location: { readonly file: string; readonly line: number } | undefined;
  /** Who shared the version that the file doesn't have. */
  readonly editor: string | undefined;
  /** The project's name, if the window has several projects. */
  readonly project: string | undefined;
  /** Set if the row says that an operator has hidden the entry. */
  readonly hide?: HideNotice;
}

/** One row that replaces many similar ones, such as "12 entries not shared". */
export interface SummaryRow {
  readonly kind: 'summary';
  readonly state: 'local' | 'pending';
  readonly count: number;
}

const MAX_SIMILAR_ROWS = 3;

function canRetire({ records }: Project, { record, content = '' }: UnsharedEntry): boolean {
  if (record === undefined) return getDeclaredStage({ content }) !== 'obsolete';
  return records.all.some(({ path, actions }) => path === record.path && actions.includes('retire'));
}

export function toUnsharedRow(owner: Project, unshared: UnsharedEntry, namesProject: boolean): UnsharedRow {
  const { id, type, kind, title, state, location, newerVersion } = unshared;
  return {
    kind: 'unshared',
    source: owner.id,
    entry: { id, type, kind, title, origin: owner.origin },
    state,
    isRecord: unshared.record !== undefined,
    canRetire: canRetire(owner, unshared),
    location: location && { file: location.file, line: location.line },
    editor: newerVersion?.client && toSafeName(getPersonName(newerVersion.client)),
    project: namesProject ? owner.name : undefined,
  };
}

export function toDraftRow(owner: Project, draft: OwnDraft, namesProject: boolean): UnsharedRow {
  const { id, type, title } = draft;
  return {
    kind: 'unshared',
    source: owner.id,
    entry: { id, type, kind: getEntryKind(draft), title, origin: owner.origin, draft },
    state: 'unmerged',
    isRecord: false,
    canRetire: false,
    location: undefined,
    editor: undefined,
    project: namesProject ? owner.name : undefined,
  };
}

export function toHiddenRow(owner: Project, hide: HideNotice, namesProject: boolean): UnsharedRow {
  const { id, type, title } = hide;
  return {
    kind: 'unshared',
    source: owner.id,
    entry: { id, type, kind: getEntryKind(hide), title, origin: owner.origin },
    state: 'shared',
    isRecord: false,
    canRetire: false,
    location: undefined,
    editor: undefined,
    project: namesProject ? owner.name : undefined,
    hide,
  };
}

/** Puts what needs a decision first, and folds many unshared or pending entries into one row. */
export function summarizeRows(rows: readonly UnsharedRow[]): (UnsharedRow | SummaryRow)[] {
  const pending = rows.filter(({ state }) => state === 'pending');
  const unshared = rows.filter(({ state }) => state === 'local' || state === 'edited');
  const similarRows = new Set([...pending, ...unshared]);
  const fold = (similar: UnsharedRow[], state: SummaryRow['state']): (UnsharedRow | SummaryRow)[] =>
    similar.length > MAX_SIMILAR_ROWS ? [{ kind: 'summary', state, count: similar.length }] : similar;
  return [...rows.filter((row) => !similarRows.has(row)), ...fold(unshared, 'local'), ...fold(pending, 'pending')];
}

interface RowDisplay {
  readonly icon: string;
  readonly label: string;
  readonly explanation: string;
  readonly isProblem?: true;
}

const LOCAL_DISPLAY: RowDisplay = { icon: 'cloud-upload', label: 'not shared', explanation: 'Never shared' };
const STATE_DISPLAY: Readonly<Partial<Record<ShareState, RowDisplay>>> = {
  pending: { icon: 'clock', label: 'queued', explanation: 'It will be sent when the hub is reachable' },
  edited: { icon: 'cloud-upload', label: 'edited', explanation: 'Edited since it was shared' },
  rejected: { icon: 'error', label: 'rejected', explanation: 'Rejected by the hub', isProblem: true },
  diverged: {
    icon: 'git-merge',
    label: 'conflict',
    explanation: 'Edited here and in a newer version',
    isProblem: true,
  },
  deleted: { icon: 'diff-removed', label: 'deleted', explanation: 'Deleted here, but other projects still see it' },
  unmerged: {
    icon: 'git-branch',
    label: 'never merged',
    explanation: 'Shared, but never merged into the default branch',
  },
};

function describeHide({ reason }: HideNotice): RowDisplay {
  const label = reason === undefined ? 'hidden by an operator' : `hidden by an operator: ${escapeLine(reason)}`;
  return { icon: 'eye-closed', label, explanation: HIDE_EFFECT.replace(/\.$/, ''), isProblem: true };
}

function getDisplay({ entry: { draft }, state, hide }: UnsharedRow): RowDisplay {
  if (hide !== undefined) return describeHide(hide);
  if (draft === undefined) return STATE_DISPLAY[state] ?? LOCAL_DISPLAY;
  const label = formatDraftState(draft);
  return {
    icon: 'git-pull-request-closed',
    label,
    explanation: `Your draft${formatBranchSuffix(draft.branch)}: ${label}`,
  };
}

/**
 * Builds a row's `contextValue`, such as `unshared.editable.keepable`. The first word selects the row's inline action.
 */
function getContextValue(row: UnsharedRow): string {
  const { state, isRecord, location } = row;
  const { kind, draft } = row.entry;
  if (row.hide !== undefined) return 'hidden.toRead';
  if (draft !== undefined) return draft.withdrawn === undefined ? 'abandoned.withdrawable' : 'withdrawn';
  const inFile = `.editable${row.canRetire ? '.canRetire' : ''}${isRecord ? '.record' : ''}`;
  const entrySuffix = location === undefined ? '' : inFile;
  const suffix = kind === 'rule' ? '.rule' : entrySuffix;
  if (state === 'unmerged' || (state === 'deleted' && kind !== 'rule')) return `undecided${suffix}`;
  if (state === 'diverged') return `conflict${suffix}`;
  if (state === 'pending') return `pending${suffix}`;
  if (kind === 'rule' || state === 'rejected') return `unshared${suffix}`;
  return `unshared${suffix}${state === 'edited' ? '.comparable' : ''}.keepable`;
}

/** A rule is opened in its file, because there is more to do there. */
function createRowCommand({ source, entry, location }: UnsharedRow): vscode.Command {
  if (location === undefined || entry.kind !== 'rule') return createOpenCommand({ source, entry });
  const selection = new vscode.Range(location.line - 1, 0, location.line - 1, 0);
  return { command: 'vscode.open', title: 'Open', arguments: [vscode.Uri.file(location.file), { selection }] };
}

const isOpenTask = ({ entry, state, canRetire: isOpen }: UnsharedRow): boolean =>
  entry.kind === 'task' && isOpen && ['local', 'edited', 'pending'].includes(state);

export function describeUnshared(row: UnsharedRow): RowDisplay {
  const display = getDisplay(row);
  if (row.state !== 'diverged' || row.editor === undefined) return display;
  return { ...display, label: `conflict with ${row.editor}`, explanation: `${display.explanation} by ${row.editor}` };
}

export function createUnsharedItem(row: UnsharedRow): vscode.TreeItem {
  const { entry, project } = row;
  const { icon, label, explanation, isProblem } = describeUnshared(row);
  const summary = `${getKindInfo(entry.kind).name}: ${toPlainTitle(entry.title)}. ${explanation}.`;
  return Object.assign(new vscode.TreeItem(toRowLabel(entry.title)), {
    description: [label, project].filter((detail) => detail !== undefined).join(' · '),
    iconPath: new vscode.ThemeIcon(icon, isProblem && ATTENTION_COLOR),
    contextValue: getContextValue(row) + (isOpenTask(row) ? '.openTask' : ''),
    tooltip: summary,
    accessibilityInformation: { label: summary },
    command: createRowCommand(row),
  });
}

export function createSummaryItem({ state, count }: SummaryRow): vscode.TreeItem {
  const { icon, label } = STATE_DISPLAY[state] ?? LOCAL_DISPLAY;
  return Object.assign(new vscode.TreeItem(`${pluralize(count, 'entry', 'entries')} ${label}`), {
    id: `summary:${state}`,
    iconPath: new vscode.ThemeIcon(icon),
    contextValue: state === 'pending' ? 'pending' : 'summary.keepable',
    command:
      state === 'pending'
        ? { command: 'ctxHub.feed.retry', title: 'Retry' }
        : { command: 'ctxHub.shareUnshared', title: 'Share Existing Entries…' },
  });
}
