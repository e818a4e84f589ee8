/** Shows the {@link FeedModel} as a tree that lists each entry once, by date or by project. */
import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { entryKey } from '../../core/entry/entry';
import { formatWarning, listLabels, getWarnings } from '../../core/entry/entry-warnings';
import { getKindInfo } from '../../core/entry/entry-kind';
import type { ShareState } from '../../core/entry/share-state';
import { toSingleLine, toPlainTitle, escapeLine } from '../../core/entry/untrusted-text';
import { pluralize } from '../../core/base/units';
import type { ReviewFinding } from '../../core/review/findings';
import type { WorkspaceProjects } from '../project/projects';
import type { FeedState } from '../project/connection-status';
import { throttle } from '../common/throttle';
import { setContext, getSetting } from '../common/vscode-helpers';
import { buildHover, canClearFlag } from './entry-document-provider';
import {
  type Arrangement,
  arrangeRows,
  type FeedGroup,
  FLAGGED_GROUP,
  isFiltering,
  isListedByArrival,
  SHOW_ALL,
  startsExpanded,
} from './feed-groups';
import { type FeedEntry, FeedModel, type FeedRow, type LocalAddress } from './feed-model';
import { formatRelativeTime, formatShortAge } from './relative-time';
import { TreeChanges } from './tree-changes';
import {
  createUnsharedGroupItem,
  createUnsharedItem,
  getUnsharedGroup,
  type UnsharedGroup,
  type UnsharedRow,
} from './unshared-items';
import { type Stage, STAGES_BY_STATUS } from '../../core/entry/stage';
import { getStageNotes } from '../../core/entry/stage-notes';

/** The minimum interval between redraws. VS Code itself redraws a tree at most every 200 ms. */
const REDRAW_THROTTLE_MS = 300;
/** How long to defer new entries after the user selects a row, so that the list doesn't shift. */
const DEFER_MS = 60_000;
const AGE_REFRESH_MS = 60_000;

export interface EntryNode extends FeedRow {
  readonly kind: 'entry';
}

interface GroupNode extends FeedGroup {
  readonly kind: 'group';
}

/** A local entry that needs review, because it may be out of date. */
type StaleEntry = ReviewFinding<ProjectEntry> & { readonly local: LocalAddress };

type FeedNode =
  | EntryNode
  | GroupNode
  | { readonly kind: 'unsharedGroup'; readonly group: UnsharedGroup; readonly isOpen: boolean }
  | ({ readonly kind: 'unshared' } & UnsharedRow)
  | { readonly kind: 'more'; readonly group: string }
  | { readonly kind: 'reviewGroup'; readonly findings: readonly StaleEntry[] }
  | ({ readonly kind: 'review' } & StaleEntry);

/** The resource of every unread row. A row that is read has no resource, so the decoration itself never changes. */
const UNREAD_URI = vscode.Uri.from({ scheme: 'ctx-hub-unread', path: '/unread' });

const UNREAD_COLOR = new vscode.ThemeColor('list.highlightForeground');

/** Colors the text of unread rows. A badge at the end of the row would take room from the title. */
function provideUnreadDecorations(): vscode.Disposable {
  const decoration = new vscode.FileDecoration(undefined, 'Unread', UNREAD_COLOR);
  return vscode.window.registerFileDecorationProvider({
    provideFileDecoration: ({ scheme }) => (scheme === UNREAD_URI.scheme ? decoration : undefined),
  });
}

const STATUS_ICONS = { draft: 'git-pull-request-draft', proposed: 'question', current: undefined, obsolete: 'archive' };
const STATE_ICONS: Readonly<Partial<Record<ShareState, string>>> = { pending: 'clock', rejected: 'error' };
/** An edit is listed under "Not shared yet", so its row here stands for the shared version. */
const STATE_LABELS: Readonly<Partial<Record<ShareState, string>>> = {
  pending: 'pending',
  rejected: 'rejected',
  behind: 'not in your files yet',
  diverged: 'edited on both sides',
  unmerged: 'never merged',
};

/** A sidebar cuts a row off on the right, which is where a right-to-left title starts. */
const MAX_RTL_TITLE_LENGTH = 30;

/** Wraps right-to-left titles in bidi isolates, so the age appears next to the title instead of inside it. */
function isolateRtl(title: string): string {
  if (!/[\u0590-\u08ff]/.test(title)) return title;
  return `\u2068${/^\P{L}*[\u0590-\u08ff]/u.test(title) ? toSingleLine(title, MAX_RTL_TITLE_LENGTH) : title}\u2069`;
}

const isFromThisWorkspace = ({ own, isOwnRule }: FeedEntry): boolean => own !== undefined || isOwnRule === true;

function createGroupItem({ name, project, rows, unread }: GroupNode, isOpen: boolean): vscode.TreeItem {
  const isOwn = project !== undefined && rows.some(({ entry }) => isFromThisWorkspace(entry));
  const label = `${escapeLine(name)}${isOwn ? ' (you)' : ''}`;
  const { Expanded, Collapsed } = vscode.TreeItemCollapsibleState;
  return Object.assign(new vscode.TreeItem(label, isOpen ? Expanded : Collapsed), {
    id: `group:${name}`,
    description: unread === 0 ? String(rows.length) : `${unread} unread`,
    contextValue: project === undefined ? 'flag' : 'project',
    tooltip: label,
    accessibilityInformation: { label: `${label}, ${pluralize(rows.length, 'entry', 'entries')}, ${unread} unread` },
  });
}

/** A project can't follow itself, so its own rule offers Follow only if another project in the window could. */
function getRuleContext({ entry, source }: EntryNode, projects: WorkspaceProjects): string {
  if (entry.kind !== 'rule') return '';
  const canFollow = !isFromThisWorkspace(entry) || projects.listPeers(source, entry.origin).length > 0;
  return canFollow ? '.followable.rule' : '.rule';
}

/** Shows the most important state, and otherwise the kind of entry. */
function createEntryIcon(
  { entry, unread, needsUpdate }: EntryNode,
  stage: Stage,
  hasWarnings: boolean,
): vscode.ThemeIcon {
  const { kind, own } = entry;
  const stateIcon = needsUpdate === true ? 'sync' : (STATE_ICONS[own?.share.state ?? 'shared'] ?? STATUS_ICONS[stage]);
  const icon = hasWarnings ? 'warning' : stateIcon;
  if (unread) return new vscode.ThemeIcon(icon ?? 'circle-filled', UNREAD_COLOR);
  const color = stage === 'obsolete' ? new vscode.ThemeColor('disabledForeground') : undefined;
  return new vscode.ThemeIcon(icon ?? getKindInfo(kind).icon, color);
}

/** Builds an entry's row. A narrow sidebar cuts off the end, so the title comes first, and the icon shows the state. */
function createEntryItem(node: EntryNode, by: Arrangement['by'], projects: WorkspaceProjects): vscode.TreeItem {
  const { entry, unread, source } = node;
  const { kind, own, origin, status } = entry;
  const project = projects.byId(source);
  const language = vscode.env.language;
  const reports = project?.getReports(entry) ?? {};
  const lifecycle = reports.stage === undefined ? (entry.lifecycle ?? {}) : reports;
  const stage = lifecycle.stage ?? STAGES_BY_STATUS[status];
  const title = toPlainTitle(reports.title ?? entry.title);
  const reportedWarnings = getWarnings({ flag: reports.flag, replaced_for: reports.replaced_for });
  const stageLabels = listLabels({ stage, content: '' }, getStageNotes(lifecycle));
  const warnings = [
    ...(node.needsUpdate === true ? ['update available'] : []),
    ...stageLabels,
    ...reportedWarnings.map(formatWarning),
  ];
  const timestamp = entry.writtenAt;
  // Without "written", an age of three days would contradict the heading "Today".
  const updatePrefix = lifecycle.merged === true ? 'merged ' : 'updated ';
  const prefix = entry.isUpdated ? updatePrefix : isListedByArrival(node, by, new Date()) ? 'written ' : '';
  const stateLabel = own && STATE_LABELS[own.share.state];
  const details = [
    ...warnings,
    ...(stateLabel === undefined ? [] : [stateLabel]),
    ...(unread ? [kind] : []),
    ...(timestamp === '' ? [] : [prefix + formatShortAge(timestamp, Date.now(), language)]),
  ];
  const state = own === undefined ? (unread ? 'unread' : undefined) : (stateLabel ?? 'shared');
  const ariaDetails = [
    prefix + formatRelativeTime(timestamp, Date.now(), language),
    ...(state === undefined ? [] : [state]),
    ...warnings,
  ];
  const isAcceptable = stage !== 'current' && origin === project?.origin && !['rule', 'task'].includes(entry.kind);
  return Object.assign(new vscode.TreeItem(isolateRtl(title)), {
    id: `${source}#${entryKey(entry)}`,
    resourceUri: unread ? UNREAD_URI : undefined,
    description: details.join(' · '),
    iconPath: createEntryIcon(node, stage, reportedWarnings.length > 0),
    contextValue: `${own !== undefined ? 'own' : unread ? 'entry.unread' : 'entry.read'}${node.local === undefined ? '' : '.editable'}${canClearFlag(project, entry) ? '.clearable' : ''}${isAcceptable ? '.acceptable' : ''}${getRuleContext(node, projects)}`,
    accessibilityInformation: { label: `${kind} from ${escapeLine(origin)}, ${ariaDetails.join(', ')}: ${title}` },
    command: { command: 'ctxHub.feed.openEntry', title: 'Open', arguments: [node] },
  });
}

const createLoadMoreItem = (group: string): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('Load more'), {
    id: `more:${group}`,
    iconPath: new vscode.ThemeIcon('ellipsis'),
    command: { command: 'ctxHub.feed.loadMore', title: 'Load more', arguments: [group] },
  });

const createReviewGroupItem = (count: number): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('Needs review', vscode.TreeItemCollapsibleState.Collapsed), {
    id: 'review',
    description: String(count),
    tooltip: 'Your entries that may be out of date',
  });

function createReviewItem({ entry, why }: StaleEntry): vscode.TreeItem {
  const { kind, title, file, line } = entry;
  const position = new vscode.Position(line - 1, 0);
  return Object.assign(new vscode.TreeItem(isolateRtl(toPlainTitle(title))), {
    description: toSingleLine(why[0] ?? ''),
    contextValue: 'review.editable',
    tooltip: why.map((reason) => toSingleLine(reason)).join('\n'),
    iconPath: new vscode.ThemeIcon(getKindInfo(kind).icon),
    command: {
      command: 'vscode.open',
      title: 'Open',
      arguments: [vscode.Uri.file(file), { selection: new vscode.Range(position, position) }],
    },
  });
}

export class FeedView implements vscode.Disposable {
  readonly model = new FeedModel();
  private readonly changeEmitter = new vscode.EventEmitter<FeedNode[] | undefined>();
  private readonly treeChanges = new TreeChanges<FeedNode>(this);
  private readonly tree = vscode.window.createTreeView<FeedNode>('ctxHub.feed', {
    treeDataProvider: {
      onDidChangeTreeData: this.changeEmitter.event,
      getChildren: (node) => this.treeChanges.getChildren(node),
      getTreeItem: (node) => this.getTreeItem(node),
      resolveTreeItem: (item, node) => this.addHover(item, node),
    },
  });
  /** The groups that have had unread entries while the user was browsing. */
  private readonly heldGroups = new Set<string>();
  private isBrowsing = false;
  private readonly viewTitle = this.tree.title ?? 'Shared Feed';
  private readonly redrawThrottle = throttle(REDRAW_THROTTLE_MS, () => this.redraw());
  private deferTimer: NodeJS.Timeout | undefined;
  private currentArrangement: Arrangement = { ...SHOW_ALL, by: 'date' };
  private staleEntries: readonly StaleEntry[] = [];
  private unsharedRows: readonly UnsharedRow[] = [];
  private updatedProjects: readonly string[] = [];
  private state: FeedState | undefined;
  private readonly pageSize = getSetting('ctxHub.feed.pageSize');
  /** The number of entries to show in each group where the user has loaded more entries. */
  private readonly rowLimits = new Map<string, number>();
  /** Whether each group starts out expanded. VS Code remembers when the user later expands or collapses a group. */
  private readonly initiallyExpanded = new Map<string, boolean>();
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly showUnreadCount: (count: number) => void,
  ) {
    const ageTimer = setInterval(() => {
      if (this.tree.visible) this.changed();
    }, AGE_REFRESH_MS);
    this.subscriptions = vscode.Disposable.from(
      ...[this.tree, this.changeEmitter, provideUnreadDecorations()],
      // VS Code reports an empty selection for a click during a redraw, so that doesn't mean that the user is done.
      this.tree.onDidChangeSelection(({ selection }) => selection.length > 0 && this.setDeferring(true)),
      this.tree.onDidChangeVisibility(({ visible }) => {
        if (visible) this.changed();
        else this.setDeferring(false);
      }),
      vscode.window.onDidChangeWindowState(({ focused }) => focused || this.setDeferring(false)),
      new vscode.Disposable(() => {
        clearInterval(ageTimer);
        clearTimeout(this.deferTimer);
        this.redrawThrottle.close();
      }),
    );
  }

  get selected(): EntryNode | undefined {
    return this.tree.selection.find((node) => node.kind === 'entry');
  }

  /** Schedules a throttled redraw after the model changes. */
  changed(): void {
    this.redrawThrottle.changed();
  }

  get arrangement(): Arrangement {
    return this.currentArrangement;
  }

  arrange(arrangement: Arrangement): void {
    this.currentArrangement = arrangement;
    setContext('ctxHub.feedByDay', arrangement.by === 'date');
  }

  /**
   * @param reason why syncing has stopped. The reason appears next to the view's title, because showing it as a message
   * would hide the welcome view.
   */
  setState(state: FeedState, message: string | undefined, reason: string | undefined): void {
    setContext('ctxHub.feedState', state);
    const wasEmpty = this.state === 'empty';
    this.state = state;
    if (wasEmpty !== (state === 'empty')) this.changed();
    const { unreadOnly, kinds, projects } = this.arrangement;
    const kindNames = kinds.map((kind) => getKindInfo(kind).plural.toLowerCase());
    const filter = [...(unreadOnly ? ['unread'] : []), ...kindNames, ...projects].join(', ');
    this.tree.description = reason === undefined ? '' : toSingleLine(reason);
    this.tree.message = [message ?? '', filter === '' ? '' : `Filter: ${filter}.`].join(' ').trim();
  }

  showStale(findings: readonly StaleEntry[]): void {
    this.staleEntries = findings;
    this.changed();
  }

  showUnshared(rows: readonly UnsharedRow[]): void {
    if (isDeepStrictEqual(rows, this.unsharedRows)) return;
    this.unsharedRows = rows;
    this.changed();
  }

  showDeferred(): void {
    this.model.showDeferred();
    this.redraw();
  }

  loadMore(group: string): void {
    this.rowLimits.set(group, this.getLimit(group) + this.pageSize);
    this.redraw();
  }

  getTreeItem(node: FeedNode): vscode.TreeItem {
    const { by } = this.arrangement;
    switch (node.kind) {
      case 'entry':
        return createEntryItem(node, by, this.projects);
      case 'group':
        return createGroupItem(node, this.initiallyExpanded.get(node.name) ?? true);
      case 'unsharedGroup':
        return createUnsharedGroupItem(node.group, this.listUnshared(node.group).length, node.isOpen);
      case 'unshared':
        return createUnsharedItem(node);
      case 'more':
        return createLoadMoreItem(node.group);
      case 'reviewGroup':
        return createReviewGroupItem(node.findings.length);
      case 'review':
        return createReviewItem(node);
    }
  }

  private async addHover(item: vscode.TreeItem, node: FeedNode): Promise<vscode.TreeItem> {
    // The fallback tooltip is a plain string, so Markdown in the title isn't rendered.
    if (node.kind === 'entry')
      item.tooltip = (await buildHover(this.projects, node)) ?? toSingleLine(node.entry.title, 400);
    return item;
  }

  getChildren(node?: FeedNode): FeedNode[] {
    if (node === undefined) return this.getRootNodes();
    // The colon keeps the name apart from those of projects and periods.
    if (node.kind === 'unsharedGroup')
      return this.paginate(`:${node.group}`, this.listUnshared(node.group), (row) => ({ kind: 'unshared', ...row }));
    if (node.kind === 'reviewGroup') return node.findings.map((finding) => ({ kind: 'review', ...finding }));
    return node.kind === 'group' ? this.paginate(node.name, node.rows, (row) => ({ kind: 'entry', ...row })) : [];
  }

  /** @param names the followed hub projects that have a pending update */
  setUpdatedProjects(names: readonly string[]): void {
    if (names.join() === this.updatedProjects.join()) return;
    this.updatedProjects = names;
    this.changed();
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private getRootNodes(): FeedNode[] {
    const groups = this.buildGroups();
    const nodes: FeedNode[] = [];
    // Any row hides the welcome view, which an empty feed needs in order to explain a connection problem.
    const showsLocal = !isFiltering(this.arrangement) && (groups.length > 0 || this.state === 'empty');
    for (const group of showsLocal ? (['unshared', 'unmerged'] as const) : []) {
      const isOpen = groups.length === 0 || group === 'unmerged';
      if (this.listUnshared(group).length > 0) nodes.push({ kind: 'unsharedGroup', group, isOpen });
    }
    const flaggedRows = groups.find(({ name }) => name === FLAGGED_GROUP)?.rows ?? [];
    const findings = this.staleEntries.filter(
      ({ local }) => !flaggedRows.some((row) => isDeepStrictEqual(row.local, local)),
    );
    if (showsLocal && findings.length > 0 && groups.length > 0) nodes.push({ kind: 'reviewGroup', findings });
    return [...groups, ...nodes];
  }

  private listUnshared(group: UnsharedGroup): readonly UnsharedRow[] {
    return this.unsharedRows.filter((row) => getUnsharedGroup(row) === group);
  }

  private paginate<Row>(group: string, rows: readonly Row[], toNode: (row: Row) => FeedNode): FeedNode[] {
    const limit = this.getLimit(group);
    const nodes = rows.slice(0, limit).map(toNode);
    return rows.length > limit ? [...nodes, { kind: 'more', group }] : nodes;
  }

  private buildGroups(): GroupNode[] {
    // When only unread entries are shown, keep the selected entry in the list while the user reads it.
    const openEntry = this.arrangement.unreadOnly ? this.selected?.entry : undefined;
    if (!this.isBrowsing) this.heldGroups.clear();
    const groups = arrangeRows(this.model.rows, this.arrangement, new Date(), openEntry, this.heldGroups);
    for (const group of groups) {
      if (group.unread > 0) this.heldGroups.add(group.name);
      if (!this.initiallyExpanded.has(group.name))
        this.initiallyExpanded.set(group.name, startsExpanded(group, groups));
    }
    return groups.map((group) => ({ kind: 'group', ...group }));
  }

  private getLimit(group: string): number {
    return this.rowLimits.get(group) ?? this.pageSize;
  }

  /** Defers new entries while the user is browsing the list, so rows don't move under the cursor. */
  private setDeferring(isBrowsing: boolean): void {
    clearTimeout(this.deferTimer);
    this.model.setDeferring(isBrowsing);
    this.isBrowsing = isBrowsing;
    if (isBrowsing) this.deferTimer = setTimeout(() => this.setDeferring(false), DEFER_MS);
    else this.changed();
  }

  private redraw(): void {
    const { deferredCount } = this.model;
    const unreadCount = this.model.countUnread(this.arrangement.hidden);
    // The Activity Bar adds up the badges of both views, and the Rules view counts pending updates.
    const newsCount = this.model.countUnread(this.arrangement.hidden, this.updatedProjects);
    const flagCount = this.model.rows.filter(({ needsAnswer }) => needsAnswer === true).length;
    const counts = [
      ...(newsCount > 0 ? [`${newsCount} unread`] : []),
      ...(flagCount > 0 ? [`${flagCount} flagged`] : []),
    ];
    this.tree.title = deferredCount === 0 ? this.viewTitle : `${deferredCount} new · ${this.viewTitle}`;
    this.tree.badge = counts.length === 0 ? undefined : { value: newsCount + flagCount, tooltip: counts.join(', ') };
    this.showUnreadCount(unreadCount);
    setContext('ctxHub.hasUnread', unreadCount > 0);
    setContext('ctxHub.feedHeld', deferredCount > 0);
    const changedNodes = this.treeChanges.findChanged();
    if (changedNodes?.length !== 0) this.changeEmitter.fire(changedNodes);
  }
}
