/** Shows the {@link FeedModel} as an inbox: what is for the user, then everything unread, and then the rest. */

import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { pluralize } from '../../core/base/units';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { getImportKey } from '../../core/model/lifecycle/news';
import { throttle } from '../common/throttle';
import { getSetting, setContext } from '../common/vscode-helpers';
import { type FeedCounts, type FeedState, formatCount, formatFeedCounts } from '../project/connection-status';
import type { WorkspaceProjects } from '../project/projects';
import type { SelectedEntry } from './entries/entry-actions';
import { describeFilter, matchesFilter } from './model/feed-filter';
import { FOLDED_TASKS, UNREAD_GROUP } from './model/feed-groups';
import { FeedModel, WHOLE_FEED } from './model/feed-model';
import type { BurstRow, EntryRow, FeedRow, UnreadGroup } from './model/feed-rows';
import { addHover } from './pages/entry-hover';
import { createDocumentItem, type DocumentRow } from './rows/document-items';
import { createEntryItem, createLoadMoreItem } from './rows/entry-item';
import { type Group, GroupStates } from './rows/group-states';
import { type AllImportsRow, createAllImportsItem, createImportItem } from './rows/import-items';
import {
  createSummaryItem,
  createUnsharedItem,
  summarizeRows,
  type SummaryRow,
  type UnsharedRow,
} from './rows/needs-you-items';
import { TreeChanges } from './rows/tree-changes';

/** The minimum interval between redraws. VS Code itself redraws a tree at most every 200 ms. */
const REDRAW_THROTTLE_MS = 300;
/** How long to defer new entries after the user selects a row, so that the list doesn't shift. */
const DEFER_MS = 60_000;
const AGE_REFRESH_MS = 60_000;
const FOR_YOU = 'For you';
const OWN_TASKS = 'My tasks';

export type ForYouRow = EntryRow | DocumentRow | UnsharedRow | SummaryRow;

interface TasksNode {
  readonly kind: 'tasks';
  readonly count: number;
  readonly nodes: readonly FeedNode[];
}

interface GroupNode extends Group {
  readonly kind: 'group';
  /** Set for one project's unread entries. What's New then opens with only those. */
  readonly origin?: string;
  readonly nodes: readonly FeedNode[];
}

export interface UnreadGroupNode extends GroupNode, Pick<UnreadGroup, 'unread'> {
  /** Set if all of its rows are from one project. */
  readonly onlyOrigin?: string | undefined;
}

type FeedNode =
  | GroupNode
  | UnreadGroupNode
  | FeedRow
  | BurstRow
  | TasksNode
  | AllImportsRow
  | DocumentRow
  | UnsharedRow
  | SummaryRow
  | { readonly kind: 'more'; readonly group: string; readonly description?: string }
  | { readonly kind: 'noMatches' }
  | { readonly kind: 'connect' };

/** Creates the row for other projects' tasks. It has only an arrow instead of an icon, like the row for the imports. */
const createTasksItem = ({ count }: TasksNode): vscode.TreeItem => ({
  id: FOLDED_TASKS,
  label: `${pluralize(count, 'task')} in other projects`,
  collapsibleState: vscode.TreeItemCollapsibleState.Collapsed,
});

function createBurstItem({ name, origin, count, isCountComplete }: BurstRow): vscode.TreeItem {
  const label = `${formatCount(count)}${isCountComplete ? '' : '+'} more from ${escapeLine(origin)}`;
  return Object.assign(createLoadMoreItem(name), { label, contextValue: 'burst' });
}

/**
 * Creates the row that offers to connect. The welcome view has this button too, but is hidden once there are entries.
 */
const createConnectItem = (): vscode.TreeItem => ({
  id: 'connect',
  label: 'Connect This Project…',
  tooltip: 'You can read the feed without connecting. To share or flag an entry, connect this project.',
  iconPath: new vscode.ThemeIcon('plug'),
  command: { command: 'ctxHub.connectProject', title: 'Connect This Project…' },
});

const createNoMatchesItem = (): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('No matches. Show all entries'), {
    id: 'noMatches',
    iconPath: new vscode.ThemeIcon('filter-filled'),
    command: { command: 'ctxHub.showAllEntries', title: 'Show All Entries' },
  });

export class FeedView implements vscode.Disposable {
  readonly model = new FeedModel(getSetting('ctxHub.feed.pageSize'));
  private readonly changeEmitter = new vscode.EventEmitter<FeedNode[] | undefined>();
  private readonly treeChanges = new TreeChanges<FeedNode>(this);
  private readonly tree = vscode.window.createTreeView<FeedNode>('ctxHub.feed', {
    treeDataProvider: {
      onDidChangeTreeData: this.changeEmitter.event,
      getChildren: (node) => this.treeChanges.getChildren(node),
      getTreeItem: (node) => this.getTreeItem(node),
      resolveTreeItem: (item, node) => (node.kind === 'entry' ? addHover(this.projects, item, node) : item),
    },
  });
  private readonly redrawThrottle = throttle(REDRAW_THROTTLE_MS, () => this.redraw());
  /** The entry that was selected last, here or in another view. */
  selected: SelectedEntry | undefined;
  /** The entry that is selected here. Choosing its row again isn't reported, so `selected` may be another one. */
  selectedRow: SelectedEntry | undefined;
  private readonly queryEmitter = new vscode.EventEmitter<void>();
  /** Fires when other rows have to be loaded, for example because the user has expanded an import. */
  readonly onDidChangeQuery = this.queryEmitter.event;
  private readonly drawEmitter = new vscode.EventEmitter<void>();
  /** Fires when the rows may have changed, also while the view is hidden. */
  readonly onDidDraw = this.drawEmitter.event;
  private deferTimer: NodeJS.Timeout | undefined;
  private unsharedRows: readonly UnsharedRow[] = [];
  private documentRows: readonly DocumentRow[] = [];
  private state: FeedState | undefined;
  private readonly groupStates = new GroupStates();
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly showCounts: (counts: FeedCounts) => void,
  ) {
    let day = new Date().getDate();
    const ageTimer = setInterval(() => {
      // At midnight, entries move to other groups.
      if (day !== new Date().getDate()) this.queryEmitter.fire();
      day = new Date().getDate();
      if (this.tree.visible) this.changed();
    }, AGE_REFRESH_MS);
    this.subscriptions = vscode.Disposable.from(
      this.tree,
      this.changeEmitter,
      this.queryEmitter,
      this.drawEmitter,
      this.tree.onDidChangeSelection(({ selection }) => {
        // VS Code reports an empty selection for a click during a redraw, so that doesn't mean that the user is done.
        if (selection.length === 0) return;
        this.select(selection);
        this.selectedRow = this.selected;
        this.setDeferring(true);
      }),
      this.tree.onDidCollapseElement(({ element }) => this.setExpanded(element, false)),
      this.tree.onDidExpandElement(({ element }) => this.setExpanded(element, true)),
      this.tree.onDidChangeVisibility(({ visible }) => {
        this.releaseRows();
        if (visible) this.changed();
        else this.setDeferring(false);
      }),
      vscode.window.onDidChangeWindowState(({ focused }) => {
        if (!focused) this.setDeferring(false);
      }),
      vscode.window.onDidChangeActiveTextEditor((editor) => {
        if (editor === undefined) return;
        this.setDeferring(false);
        this.releaseRows();
      }),
      new vscode.Disposable(() => {
        clearInterval(ageTimer);
        clearTimeout(this.deferTimer);
        this.redrawThrottle.close();
      }),
    );
  }

  /** Remembers the entry that a keybinding acts on. */
  select(selection: readonly object[]): void {
    // VS Code reports an empty selection for a click during a redraw.
    if (selection.length > 0) this.selected = selection.find((node): node is SelectedEntry => 'entry' in node);
  }

  /** Schedules a throttled redraw after the model changes. */
  changed(): void {
    this.redrawThrottle.changed();
  }

  /** @param message hides the welcome view */
  setState(state: FeedState, message?: string): void {
    setContext('ctxHub.feedState', state);
    this.tree.message = message ?? '';
    if (state === this.state) return;
    this.state = state;
    this.changed();
  }

  showUnshared(rows: readonly UnsharedRow[]): void {
    if (isDeepStrictEqual(rows, this.unsharedRows)) return;
    this.unsharedRows = rows;
    this.changed();
  }

  showDocuments(rows: readonly DocumentRow[]): void {
    this.documentRows = rows;
    this.changed();
  }

  showDeferred(): void {
    this.setDeferring(false);
  }

  /** Moves the rows that were read from "Unread" to the groups below it. */
  releaseRows(): void {
    if (this.model.releaseRows()) this.queryEmitter.fire();
  }

  /** Lists what is "For you". The tree, the What's New page and the status bar all show this list. */
  listForYou(): readonly ForYouRow[] {
    // Any row hides the welcome view, which an empty feed needs in order to explain a connection problem. But an
    // unfinished document has no other place.
    const needsWelcome = this.state !== 'empty' && this.state !== 'filling';
    if (needsWelcome) return this.documentRows;
    return [...this.model.forYouRows, ...this.documentRows, ...summarizeRows(this.unsharedRows)];
  }

  getTreeItem(node: FeedNode): vscode.TreeItem {
    switch (node.kind) {
      case 'group':
        return this.createGroupItem(node);
      case 'entry':
        return createEntryItem(node, this.projects, true);
      case 'burst':
        return createBurstItem(node);
      case 'tasks':
        return createTasksItem(node);
      case 'connect':
        return createConnectItem();
      case 'allImports':
        return createAllImportsItem(node);
      case 'import':
        return createImportItem(node);
      case 'document':
        return createDocumentItem(node);
      case 'unshared':
        return createUnsharedItem(node);
      case 'summary':
        return createSummaryItem(node);
      case 'more':
        return createLoadMoreItem(node.group, node.description);
      case 'noMatches':
        return createNoMatchesItem();
    }
  }

  getChildren(node?: FeedNode): FeedNode[] {
    if (node === undefined) return this.buildRoots();
    if (node.kind !== 'import') return 'nodes' in node ? [...node.nodes] : [];
    const rows = this.model.listImportedRows(node);
    return rows.length > 0 && rows.length < node.count
      ? [...rows, { kind: 'more', group: getImportKey(node) }]
      : [...rows];
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private setExpanded(node: FeedNode, isExpanded: boolean): void {
    if (node.kind === 'group') return isExpanded ? this.groupStates.expand(node) : this.groupStates.collapse(node);
    if (node.kind !== 'import') return;
    this.model.setImportExpanded(node, isExpanded);
    if (isExpanded) this.queryEmitter.fire();
  }

  private createGroupItem(group: GroupNode | UnreadGroupNode): vscode.TreeItem {
    const { Expanded, Collapsed } = vscode.TreeItemCollapsibleState;
    const { name } = group;
    const { id, isOpen } = this.groupStates.update(group);
    const item = Object.assign(new vscode.TreeItem(escapeLine(group.origin ?? name), isOpen ? Expanded : Collapsed), {
      id,
    });
    if ('unread' in group) {
      const count = group.unread.length === 0 ? '' : formatCount(group.unread.length);
      const description =
        group.onlyOrigin === undefined ? count : `${count} from ${escapeLine(group.onlyOrigin)}`.trim();
      return Object.assign(item, { description, contextValue: 'unreadGroup' });
    }
    if (name !== FOR_YOU) return item;
    return Object.assign(item, { description: formatCount(this.listForYou().length), contextValue: 'forYou' });
  }

  private buildRoots(): FeedNode[] {
    const { model, projects } = this;
    if (model.filter.ownTasksOnly === true) return this.buildOwnTasks();
    const entryNodes = [...this.buildUnread(), ...this.buildPeriods(), ...this.buildTasks()];
    const isFilteredOut = entryNodes.length === 0 && !model.isEmpty && describeFilter(model.filter) !== '';

    const nodes: FeedNode[] = [];
    if (projects.hubReader !== undefined && projects.all.length > 0 && !model.isEmpty) nodes.push({ kind: 'connect' });
    nodes.push(...this.buildForYou(), ...entryNodes);
    if (isFilteredOut) nodes.push({ kind: 'noMatches' });
    return [...nodes, ...this.buildImports()];
  }

  private buildOwnTasks(): FeedNode[] {
    const { ownTaskRows, filter } = this.model;
    const nodes = ownTaskRows.filter(
      ({ entry, unread }) => matchesFilter(filter, entry) && (unread || !filter.unreadOnly),
    );
    return nodes.length === 0 ? [{ kind: 'noMatches' }] : [{ kind: 'group', name: OWN_TASKS, nodes }];
  }

  private buildForYou(): GroupNode[] {
    const rows = this.listForYou();
    if (rows.length === 0) return [];
    const limit = this.model.getGroupLimit(FOR_YOU);
    const nodes = rows.length > limit ? [...rows.slice(0, limit), { kind: 'more', group: FOR_YOU } as const] : rows;
    return [{ kind: 'group', name: FOR_YOU, nodes }];
  }

  private buildUnread(): UnreadGroupNode[] {
    const { rows, restCount, unread } = this.model.unreadGroup;
    if (rows.length === 0) return [];
    const more = { kind: 'more', group: UNREAD_GROUP, description: `${formatCount(restCount)} left` } as const;
    const toGroup = (name: string, ownRows: readonly EntryRow[], ownUnread = unread): UnreadGroupNode => {
      const newestUnread = ownRows.find((row) => row.unread);
      const unreadTime = newestUnread && this.model.getArrival(newestUnread).time;
      return { kind: 'group', name, nodes: ownRows, unread: ownUnread, unreadTime };
    };
    const unreadByProject = Map.groupBy(unread, ({ origin }) => origin);
    const projects = [...Map.groupBy(rows, ({ entry }) => entry.origin)].map(([origin, projectRows]) => {
      const ownRows = projectRows.map((row) => ({ ...row, namesProject: false, namesAuthor: true }));
      return { ...toGroup(`${UNREAD_GROUP} in ${origin}`, ownRows, unreadByProject.get(origin) ?? []), origin };
    });
    // A narrow side bar cuts a project's name off in a row, so a heading has it. One project needs no second heading.
    const onlyProject = projects.length === 1 && restCount === 0 ? projects[0] : undefined;
    if (onlyProject !== undefined) return [{ ...toGroup(UNREAD_GROUP, rows), onlyOrigin: onlyProject.origin }];
    return [{ ...toGroup(UNREAD_GROUP, rows), nodes: restCount === 0 ? projects : [...projects, more] }];
  }

  private buildTasks(): TasksNode[] {
    const { rows, restCount } = this.model.foldedTasks;
    if (rows.length === 0) return [];
    const nodes = restCount === 0 ? rows : [...rows, { kind: 'more', group: FOLDED_TASKS } as const];
    return [{ kind: 'tasks', count: rows.length + restCount, nodes }];
  }

  private buildPeriods(): FeedNode[] {
    const { groups, hasMore } = this.model.listGroups(new Date());
    const nodes = groups.map(({ period, rows }): FeedNode => ({ kind: 'group', name: period, nodes: rows }));
    if (hasMore) nodes.push({ kind: 'more', group: WHOLE_FEED, description: 'older entries' });
    return nodes;
  }

  private buildImports(): AllImportsRow[] {
    const nodes = this.model.importRows;
    return nodes.length === 0 ? [] : [{ kind: 'allImports', nodes }];
  }

  /** Defers new entries while the user is browsing the list, so rows don't move under the cursor. */
  private setDeferring(isBrowsing: boolean): void {
    clearTimeout(this.deferTimer);
    const showsDeferred = !isBrowsing && this.model.hasDeferred;
    this.model.setDeferring(isBrowsing);
    // Load the page again, because an import that was arriving has been loaded in two parts.
    if (showsDeferred) this.queryEmitter.fire();
    if (isBrowsing) this.deferTimer = setTimeout(() => this.setDeferring(false), DEFER_MS);
    else this.changed();
  }

  private redraw(): void {
    const { hasDeferred, filter } = this.model;
    const unreadCount = this.model.countUnread();
    const forYouCount = this.listForYou().length;
    const filterText = describeFilter(filter);
    const countText = formatFeedCounts({ unreadCount, forYouCount });
    this.tree.badge = countText === '' ? undefined : { value: forYouCount + unreadCount, tooltip: countText };
    const details = [filterText, hasDeferred ? 'new entries' : '', countText];
    this.tree.description = details.filter((detail) => detail !== '').join(' · ');
    this.showCounts({ unreadCount, forYouCount });
    setContext('ctxHub.hasUnread', unreadCount > 0 || this.model.forYouRows.some(({ unread }) => unread));
    setContext('ctxHub.feedHeld', hasDeferred);
    setContext('ctxHub.feedFiltered', filterText !== '');
    const changedNodes = this.treeChanges.findChanged();
    if (changedNodes?.length !== 0) this.changeEmitter.fire(changedNodes);
    this.drawEmitter.fire();
  }
}
