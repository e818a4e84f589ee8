/** The tree items of the feed's groups "Not shared yet" and "Never merged". */
import * as vscode from 'vscode';
import { type EntryKind, getKindInfo } from '../../core/entry/entry-kind';
import type { ShareState } from '../../core/entry/share-state';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { pluralize } from '../../core/base/units';
import type { UnsharedEntry } from '../share/unshared-entries';
import type { LocalAddress, SourceId } from './feed-model';

export interface UnsharedRow extends Pick<UnsharedEntry, 'id' | 'type' | 'title' | 'state' | 'isUnfinished'> {
  /** Absent if no file has it. */
  readonly location: { readonly file: string; readonly line: number } | undefined;
  /** The newest shared version. */
  readonly version: { readonly id: string; readonly sequence?: number | undefined } | undefined;
  /** Not named `kind`, which tells the tree's nodes apart. */
  readonly entryKind: EntryKind;
  readonly source: SourceId;
  readonly local: LocalAddress;
  /** The project's name on the hub. */
  readonly origin: string;
  /** The project's name, if the window has several projects. */
  readonly project: string | undefined;
}

const GROUPS = {
  unshared: { label: 'Not shared yet', tooltip: 'Your entries that were never shared, or were changed since' },
  unmerged: { label: 'Never merged', tooltip: 'Shared entries and changes that never reached the default branch' },
};

export type UnsharedGroup = keyof typeof GROUPS;

export const getUnsharedGroup = ({ state }: UnsharedRow): UnsharedGroup =>
  state === 'unmerged' ? 'unmerged' : 'unshared';

interface RowDisplay {
  readonly icon?: string;
  readonly label?: string;
  readonly explanation: string;
}

const UNFINISHED_DISPLAY: RowDisplay = { icon: 'edit', label: 'unfinished', explanation: 'Not finished' };
const STATE_DISPLAY: Readonly<Partial<Record<ShareState, RowDisplay>>> = {
  rejected: { icon: 'error', label: 'rejected', explanation: 'Rejected by the hub' },
  edited: { icon: 'diff-modified', label: 'edited', explanation: 'Edited since it was shared' },
  diverged: { icon: 'git-compare', label: 'edited on both sides', explanation: 'Edited here and in a newer version' },
  deleted: { icon: 'diff-removed', label: 'deleted', explanation: 'Deleted here, but other projects still see it' },
  unmerged: { icon: 'git-branch', explanation: 'Shared, but never merged into the default branch' },
};

export function createUnsharedGroupItem(group: UnsharedGroup, count: number, isOpen: boolean): vscode.TreeItem {
  const { Expanded, Collapsed } = vscode.TreeItemCollapsibleState;
  const { label, tooltip } = GROUPS[group];
  return Object.assign(new vscode.TreeItem(label, isOpen ? Expanded : Collapsed), {
    id: group,
    description: String(count),
    contextValue: `${group}Group`,
    tooltip,
    accessibilityInformation: { label: `${label}, ${pluralize(count, 'entry', 'entries')}` },
  });
}

function getContextValue({ entryKind, state, isUnfinished }: UnsharedRow): string {
  if (state === 'unmerged' || (state === 'deleted' && entryKind !== 'rule')) return 'undecided';
  if (state === 'diverged') return entryKind === 'rule' ? 'diverged' : 'diverged.editable';
  return entryKind === 'rule' ? 'unshared.rule' : `unshared${isUnfinished ? '.draft' : ''}.editable`;
}

/** Opens the file, or the shared version if that is what the row is about. */
function createOpenCommand({ state, location, version, source, origin, type, title }: UnsharedRow) {
  if (location !== undefined && state !== 'unmerged') {
    const selection = new vscode.Range(location.line - 1, 0, location.line - 1, 0);
    return { command: 'vscode.open', title: 'Open', arguments: [vscode.Uri.file(location.file), { selection }] };
  }
  const row = { kind: 'entry', source, entry: { ...version, type, origin, title } };
  return { command: 'ctxHub.feed.openEntry', title: 'Open', arguments: [row] };
}

export function createUnsharedItem(row: UnsharedRow): vscode.TreeItem {
  const { entryKind, title, state, isUnfinished, project } = row;
  const display = isUnfinished ? UNFINISHED_DISPLAY : STATE_DISPLAY[state];
  const { icon = getKindInfo(entryKind).icon, label, explanation = 'Never shared' } = display ?? {};
  const item = new vscode.TreeItem(toPlainTitle(title));
  const summary = `${getKindInfo(entryKind).name}: ${toPlainTitle(title)}. ${explanation}.`;
  item.description = [label, project].filter((detail) => detail !== undefined).join(' · ');
  item.iconPath = new vscode.ThemeIcon(icon);
  item.contextValue = getContextValue(row);
  item.tooltip = summary;
  item.accessibilityInformation = { label: summary };
  item.command = createOpenCommand(row);
  return item;
}
