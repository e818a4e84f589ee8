/**
 * The view that lists the ADRs ("records") in the window's repositories by number. It needs no `.context` folder and no
 * hub.
 */

import * as vscode from 'vscode';
import { HELD_LABELS } from '../../core/model/entry/held-files';
import { getStateLabel } from '../../core/model/entry/stage';
import { escapeLine, toPlainTitle } from '../../core/model/entry/untrusted-text';
import { formatLabeledTitle } from '../../core/reading/code-links/link-text';
import { getBadgeUri } from '../common/row-badges';
import { canWithdraw, type SelectedEntry } from '../feed/entries/entry-actions';
import type { FeedView } from '../feed/feed-view';
import type { OpenEntry } from '../feed/open-selection';
import { addHover } from '../feed/pages/entry-hover';
import { createOpenCommand, OBSOLETE_COLOR, STAGE_ICONS, toRowLabel } from '../feed/rows/entry-item';
import { TreeChanges } from '../feed/rows/tree-changes';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { ProjectRecord } from '../project/read-records';

interface RecordRow extends SelectedEntry, Pick<ProjectRecord, 'actions'> {
  readonly entry: ProjectRecord['entry'] & SelectedEntry['entry'];
}

interface FolderNode {
  readonly id: string;
  readonly name: string;
  readonly rows: readonly RecordRow[];
}

type RecordsNode = FolderNode | RecordRow | { readonly warning: string };

export const toRecordRow = ({ id, origin }: Project, { entry, actions }: ProjectRecord): RecordRow => ({
  source: id,
  entry: { ...entry, origin },
  actions,
});

const getRowId = ({ source, entry }: OpenEntry): string => `${source} ${entry.first_id ?? entry.id}`;

/**
 * Creates a record's row. The icon and the color show the stage too, because most titles push the description out of
 * view.
 */
function createRecordItem(row: RecordRow): vscode.TreeItem {
  const { entry, actions } = row;
  // `doubt` is set if the record's text contradicts its status, for example by saying that it no longer applies.
  const { stage, flag, held, doubt } = entry;
  const title = formatLabeledTitle(entry);
  const stateLabels = [
    getStateLabel(entry),
    held && HELD_LABELS[held],
    doubt === undefined ? undefined : 'check status',
    flag?.kind,
  ].filter((label) => label !== undefined);
  const capabilities = ['file.editable.record', ...actions];
  if (canWithdraw(entry)) capabilities.push('withdrawable');

  const isUnsharedDraft = entry.source === 'record' && stage === 'draft';
  const stageIcon = STAGE_ICONS[stage] ?? 'law';
  const icon = isUnsharedDraft ? 'cloud-upload' : stageIcon;
  const needsAttention = flag !== undefined || held !== undefined || doubt !== undefined;
  return Object.assign(new vscode.TreeItem(toRowLabel(title)), {
    id: getRowId(row),
    description: stateLabels.join(' · '),
    resourceUri: stage === 'obsolete' ? getBadgeUri('', OBSOLETE_COLOR) : undefined,
    iconPath: new vscode.ThemeIcon(needsAttention ? 'warning' : icon),
    contextValue: capabilities.join('.'),
    accessibilityInformation: { label: [toPlainTitle(title), ...stateLabels].join(', ') },
    command: createOpenCommand(row),
  });
}

function createItem(node: RecordsNode): vscode.TreeItem {
  if ('entry' in node) return createRecordItem(node);
  if ('warning' in node) return { label: escapeLine(node.warning), iconPath: new vscode.ThemeIcon('info') };
  const { id, name, rows } = node;
  const collapsibleState = vscode.TreeItemCollapsibleState.Expanded;
  return { id, label: name, description: String(rows.length), collapsibleState };
}

export class RecordsView implements vscode.Disposable {
  private readonly changeEmitter = new vscode.EventEmitter<RecordsNode[] | undefined>();
  private readonly treeChanges = new TreeChanges<RecordsNode>(this);
  private readonly subscriptions: vscode.Disposable;
  readonly tree: vscode.TreeView<RecordsNode>;
  readonly getTreeItem = createItem;

  constructor(
    private readonly projects: WorkspaceProjects,
    feedView: FeedView,
  ) {
    this.tree = vscode.window.createTreeView<RecordsNode>('ctxHub.records', {
      treeDataProvider: {
        onDidChangeTreeData: this.changeEmitter.event,
        getChildren: (node) => this.treeChanges.getChildren(node),
        getTreeItem: createItem,
        getParent: (node) => ('entry' in node ? this.findRow(node)?.folder : undefined),
        resolveTreeItem: (item, node) => ('entry' in node ? addHover(projects, item, node) : item),
      },
    });
    this.subscriptions = vscode.Disposable.from(
      this.tree,
      this.changeEmitter,
      this.tree.onDidChangeSelection(({ selection }) => feedView.select(selection)),
      projects.onFeedEvent(([, { kind }]) => {
        if (kind !== 'loaded' && kind !== 'gone') return;
        // Firing `undefined` redraws the whole tree.
        const changedNodes = this.treeChanges.findChanged();
        if (changedNodes === undefined || changedNodes.length > 0) this.changeEmitter.fire(changedNodes);
      }),
    );
  }

  getChildren(node?: RecordsNode): RecordsNode[] {
    if (node !== undefined) return 'rows' in node ? [...node.rows] : [];

    const projects = this.projects.all;
    const folders: FolderNode[] = [];
    for (const project of projects) {
      for (const [folder, records] of Map.groupBy(project.records.all, (record) => record.folder)) {
        const needsProjectName = projects.length > 1 || folder === '';
        folders.push({
          id: `${project.id} ${folder}`,
          name: escapeLine(needsProjectName ? `${project.name}/${folder}` : folder),
          rows: records.map((record) => toRecordRow(project, record)),
        });
      }
    }

    const warnings = projects.flatMap(({ records }) => records.warnings.map((warning) => ({ warning })));
    // If there is only one folder, list its rows without it.
    const topNodes = folders.length > 1 ? folders : folders.flatMap(({ rows }) => rows);
    return [...topNodes, ...warnings];
  }

  async select(open: OpenEntry): Promise<boolean> {
    const row = this.findRow(open)?.row;
    if (row === undefined) return false;
    await this.tree.reveal(row);
    return true;
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private findRow(open: OpenEntry): { readonly row: RecordsNode; readonly folder: FolderNode | undefined } | undefined {
    for (const node of this.getChildren()) {
      const folder = 'rows' in node ? node : undefined;
      const candidates = folder?.rows ?? [node];
      const row = candidates.find((child) => 'entry' in child && getRowId(child) === getRowId(open));
      if (row !== undefined) return { row, folder };
    }
    return undefined;
  }
}
