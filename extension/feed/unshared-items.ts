/** The tree items of the feed's "Not shared yet" group. */
import * as vscode from 'vscode';
import { type EntryKind, getKindInfo } from '../../core/entry/entry-kind';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { pluralize } from '../../core/base/units';
import type { UnsharedEntry } from '../share/unshared-entries';
import type { LocalAddress, SourceId } from './feed-model';

export interface UnsharedRow extends Omit<UnsharedEntry, 'nextVersion' | 'kind'> {
  /** Not named `kind`, which tells the tree's nodes apart. */
  readonly entryKind: EntryKind;
  readonly source: SourceId;
  readonly local: LocalAddress;
  /** The project's name, if the window has several projects. */
  readonly project: string | undefined;
}

const STATE_DISPLAY = {
  new: { icon: undefined, explanation: 'Never shared' },
  edited: { icon: 'diff-modified', explanation: 'Edited since it was shared' },
  deleted: { icon: 'diff-removed', explanation: 'Deleted here, but followers still have it' },
  draft: { icon: 'edit', explanation: 'Not finished' },
};

export function createUnsharedGroupItem(count: number, isOpen: boolean): vscode.TreeItem {
  const { Expanded, Collapsed } = vscode.TreeItemCollapsibleState;
  return Object.assign(new vscode.TreeItem('Not shared yet', isOpen ? Expanded : Collapsed), {
    id: 'unshared',
    description: String(count),
    contextValue: 'unsharedGroup',
    tooltip: 'Your entries that were never shared, or were edited since',
    accessibilityInformation: { label: `Not shared yet, ${pluralize(count, 'entry', 'entries')}` },
  });
}

export function createUnsharedItem({ entryKind, title, state, location, project }: UnsharedRow): vscode.TreeItem {
  const { icon = getKindInfo(entryKind).icon, explanation } = STATE_DISPLAY[state];
  const item = new vscode.TreeItem(toPlainTitle(title));
  const summary = `${getKindInfo(entryKind).name}: ${toPlainTitle(title)}. ${explanation}.`;
  item.description = [...(state === 'new' ? [] : [state]), ...(project === undefined ? [] : [project])].join(' · ');
  item.iconPath = new vscode.ThemeIcon(icon);
  item.contextValue = entryKind === 'rule' ? 'unshared.rule' : `unshared${state === 'draft' ? '.draft' : ''}.editable`;
  item.tooltip = summary;
  item.accessibilityInformation = { label: summary };
  if (location !== undefined) {
    const selection = new vscode.Range(location.line - 1, 0, location.line - 1, 0);
    item.command = {
      command: 'vscode.open',
      title: 'Open',
      arguments: [vscode.Uri.file(location.file), { selection }],
    };
  }
  return item;
}
