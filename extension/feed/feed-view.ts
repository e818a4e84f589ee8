/** Shows the {@link FeedModel} as a tree that lists each entry once, by date or by project. */
import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import type { ProjectEntry } from '../../core/client/query/load-entries';
import { entryKey } from '../../core/entry/entry';
import { formatWarning, getStatusLabel, getWarnings } from '../../core/entry/entry-warnings';
import { getKindInfo } from '../../core/entry/entry-kind';
import { toSingleLine, toPlainTitle, escapeLine } from '../../core/entry/untrusted-text';
import { pluralize } from '../../core/base/units';
import type { ReviewFinding } from '../../core/review/findings';
import type { WorkspaceProjects } from '../project/projects';
import type { FeedState } from '../project/connection-status';
import { setContext, getSetting } from '../common/vscode-helpers';
import { buildHover, canClearFlag } from './entry-document-provider';
import { type Arrangement, arrangeRows, type FeedGroup, isFiltering, SHOW_ALL } from './feed-groups';
import { type FeedEntry, FeedModel, type FeedRow } from './feed-model';
import { throttle, formatRelativeTime, formatShortAge } from './relative-time';
import { provideUnreadDecorations, UNREAD_URI } from './unread-decorations';
import { createUnsharedGroupItem, createUnsharedItem, type UnsharedRow } from './unshared-items';

/** The minimum interval between redraws. VS Code itself redraws a tree at most every 200 ms. */
const GATHER_MS = 300;
/** How long to defer new entries after the user selects a row, so that the list doesn't shift. */
const QUIET_BEFORE_MOVING_MS = 60_000;
const TIMES_REFRESH_MS = 60_000;

export interface EntryNode extends FeedRow {
  readonly kind: 'entry';
}

interface GroupNode extends FeedGroup {
  readonly kind: 'group';
}

/** A local entry that needs review, because it may be out of date. */
type StaleEntry = ReviewFinding<ProjectEntry>;

type FeedNode =
  | EntryNode
  | GroupNode
  | { readonly kind: 'unsharedGroup'; readonly isOpen: boolean }
  | ({ readonly kind: 'unshared' } & UnsharedRow)
  | { readonly kind: 'more'; readonly group: string }
  | { readonly kind: 'look'; readonly doubted: readonly StaleEntry[] }
  | ({ readonly kind: 'doubted' } & StaleEntry);

/** With more projects than this, those without unread entries start out collapsed. */
const FEW_GROUPS = 3;
/** The name under which "Not shared yet" is paged. No project or period has this name. */
const UNSHARED_GROUP = ':unshared';

const STATE_ICONS = { shared: undefined, waiting: 'clock', refused: 'error' };
const STATUS_ICONS = { holds: undefined, proposed: 'question', past: 'archive' };
const STATE_LABELS = { shared: 'shared', waiting: 'pending', refused: 'rejected' };

/** Wraps right-to-left titles in bidi isolates, so the age appears next to the title instead of inside it. */
const isolated = (title: string): string => (/[\u0590-\u08ff]/.test(title) ? `\u2068${title}\u2069` : title);

const isYours = ({ own, isOwnRule }: FeedEntry): boolean => own !== undefined || isOwnRule === true;

const withYou = (project: string, isOwn: boolean): string => `${escapeLine(project)}${isOwn ? ' (you)' : ''}`;

/** A project can be collapsed, so its heading counts the unread rows. The rows of a period speak for themselves. */
function groupItem({ name, rows, unread }: GroupNode, by: Arrangement['by'], isOpen: boolean): vscode.TreeItem {
  const isOwn = rows.some(({ entry }) => isYours(entry));
  const label = by === 'project' ? withYou(name, isOwn) : name;
  const count = unread === 0 ? String(rows.length) : `${unread} unread`;
  const { Expanded, Collapsed } = vscode.TreeItemCollapsibleState;
  return Object.assign(new vscode.TreeItem(label, isOpen ? Expanded : Collapsed), {
    id: `${by}:${name}`,
    description: by === 'project' ? count : '',
    contextValue: by,
    tooltip: label,
    accessibilityInformation: { label: `${label}, ${pluralize(rows.length, 'entry', 'entries')}, ${unread} unread` },
  });
}

/** A project can't follow itself, so its own rule offers Follow only if another project in the window could. */
function getRuleContext({ entry, source }: EntryNode, projects: WorkspaceProjects): string {
  if (entry.kind !== 'rule') return '';
  const canFollow = !isYours(entry) || projects.listPeers(source, entry.origin).length > 0;
  return canFollow ? '.followable.rule' : '.rule';
}

/**
 * Builds an entry's row. A narrow sidebar cuts off the end of the row, so the title comes first and the icon shows
 * the state. The description has only the details that aren't in the group heading.
 */
function entryItem(node: EntryNode, by: Arrangement['by'], projects: WorkspaceProjects): vscode.TreeItem {
  const { entry, unread, source } = node;
  const { kind, own, origin, writtenAt, standing } = entry;
  const project = projects.byId(source);
  const language = vscode.env.language;
  const title = toPlainTitle(entry.title);
  const reported = getWarnings(project?.reportsOf(entry) ?? {});
  const warnings = [...(standing === 'holds' ? [] : [getStatusLabel(standing)]), ...reported.map(formatWarning)];
  const updated = entry.isUpdated ? 'updated ' : '';
  const details = [
    ...warnings,
    ...(own === undefined || own.state === 'shared' ? [] : [STATE_LABELS[own.state]]),
    ...(by === 'date' ? [withYou(origin, isYours(entry))] : []),
    ...(writtenAt === '' ? [] : [updated + formatShortAge(writtenAt, Date.now(), language)]),
  ];
  const state = own === undefined ? (unread ? 'unread' : undefined) : STATE_LABELS[own.state];
  const spoken = [
    updated + formatRelativeTime(writtenAt, Date.now(), language),
    ...(state === undefined ? [] : [state]),
    ...warnings,
  ];
  const icon = reported.length === 0 ? (STATE_ICONS[own?.state ?? 'shared'] ?? STATUS_ICONS[standing]) : 'warning';
  const color = standing === 'past' ? new vscode.ThemeColor('disabledForeground') : undefined;
  return Object.assign(new vscode.TreeItem(isolated(title)), {
    id: `${source}#${entryKey(entry)}`,
    resourceUri: unread ? UNREAD_URI : undefined,
    description: details.join(' · '),
    iconPath: new vscode.ThemeIcon(icon ?? getKindInfo(kind).icon, color),
    contextValue: `${own !== undefined ? 'own' : unread ? 'entry.unread' : 'entry.read'}${canClearFlag(project, entry) ? '.clearable' : ''}${getRuleContext(node, projects)}`,
    accessibilityInformation: { label: `${kind} from ${escapeLine(origin)}, ${spoken.join(', ')}: ${title}` },
    command: { command: 'ctxHub.feed.openEntry', title: 'Open', arguments: [node] },
  });
}

const moreItem = (group: string): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('Load more'), {
    id: `more:${group}`,
    iconPath: new vscode.ThemeIcon('ellipsis'),
    command: { command: 'ctxHub.feed.loadMore', title: 'Load more', arguments: [group] },
  });

const reviewGroupItem = (count: number): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('Needs review', vscode.TreeItemCollapsibleState.Collapsed), {
    id: 'look',
    description: String(count),
    tooltip: 'Your entries that may be out of date',
  });

function reviewItem({ entry, why }: StaleEntry): vscode.TreeItem {
  const { kind, title, file, line } = entry;
  const position = new vscode.Position(line - 1, 0);
  return Object.assign(new vscode.TreeItem(isolated(toPlainTitle(title))), {
    description: toSingleLine(why[0] ?? ''),
    tooltip: why.map((reason) => toSingleLine(reason)).join('\n'),
    iconPath: new vscode.ThemeIcon(getKindInfo(kind).icon),
    command: {
      command: 'vscode.open',
      title: 'Open',
      arguments: [vscode.Uri.file(file), { selection: new vscode.Range(position, position) }],
    },
  });
}

export class FeedView implements vscode.TreeDataProvider<FeedNode>, vscode.Disposable {
  readonly model = new FeedModel();
  private readonly changeEmitter = new vscode.EventEmitter<FeedNode | undefined>();
  readonly onDidChangeTreeData = this.changeEmitter.event;
  private readonly tree = vscode.window.createTreeView<FeedNode>('ctxHub.feed', { treeDataProvider: this });
  private readonly name = this.tree.title ?? 'Shared Feed';
  private readonly gatherer = throttle(GATHER_MS, () => this.redraw());
  /** Called when the user views the feed. */
  onLook: () => void = () => undefined;
  private quiet: NodeJS.Timeout | undefined;
  private currentArrangement: Arrangement = { ...SHOW_ALL, by: 'date' };
  private stale: readonly StaleEntry[] = [];
  private unshared: readonly UnsharedRow[] = [];
  private state: FeedState | undefined;
  private readonly pageSize = getSetting('ctxHub.feed.pageSize');
  /** The number of entries to show in each group where the user has loaded more entries. */
  private readonly limits = new Map<string, number>();
  /** Whether each group starts out expanded. VS Code remembers when the user later expands or collapses a group. */
  private readonly opened = new Map<string, boolean>();
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly projects: WorkspaceProjects,
    /** Receives the number of entries that arrived since the user last viewed the feed. */
    private readonly showNewCount: (count: number) => void,
  ) {
    const times = setInterval(() => {
      if (this.tree.visible) this.changeEmitter.fire(undefined);
    }, TIMES_REFRESH_MS);
    this.subscriptions = vscode.Disposable.from(
      ...[this.tree, this.changeEmitter, provideUnreadDecorations()],
      vscode.window.onDidChangeWindowState(() => this.changed()),
      // VS Code reports an empty selection for a click during a redraw, so that doesn't mean that the user is done.
      this.tree.onDidChangeSelection(({ selection }) => selection.length > 0 && this.hold(true)),
      this.tree.onDidChangeVisibility(({ visible }) => {
        if (visible) this.changed();
        else this.hold(false);
      }),
      new vscode.Disposable(() => {
        clearInterval(times);
        clearTimeout(this.quiet);
        this.gatherer.close();
      }),
    );
  }

  get selected(): EntryNode | undefined {
    return this.tree.selection.find((node) => node.kind === 'entry');
  }

  /** Schedules a throttled redraw after the model changes. */
  changed(): void {
    this.gatherer.changed();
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
    const names = kinds.map((kind) => getKindInfo(kind).plural.toLowerCase());
    const filter = [...(unreadOnly ? ['unread'] : []), ...names, ...projects].join(', ');
    this.tree.description = reason === undefined ? '' : toSingleLine(reason);
    this.tree.message = [message ?? '', filter === '' ? '' : `Filter: ${filter}.`].join(' ').trim();
  }

  showStale(doubted: readonly StaleEntry[]): void {
    this.stale = doubted;
    this.changed();
  }

  showUnshared(rows: readonly UnsharedRow[]): void {
    if (isDeepStrictEqual(rows, this.unshared)) return;
    this.unshared = rows;
    this.changed();
  }

  showHeld(): void {
    this.model.showHeld();
    this.redraw();
  }

  loadMore(group: string): void {
    this.limits.set(group, this.limitOf(group) + this.pageSize);
    this.redraw();
  }

  getTreeItem(node: FeedNode): vscode.TreeItem {
    const { by } = this.arrangement;
    switch (node.kind) {
      case 'entry':
        return entryItem(node, by, this.projects);
      case 'group':
        return groupItem(node, by, this.opened.get(node.name) ?? true);
      case 'unsharedGroup':
        return createUnsharedGroupItem(this.unshared.length, node.isOpen);
      case 'unshared':
        return createUnsharedItem(node);
      case 'more':
        return moreItem(node.group);
      case 'look':
        return reviewGroupItem(node.doubted.length);
      case 'doubted':
        return reviewItem(node);
    }
  }

  async resolveTreeItem(item: vscode.TreeItem, node: FeedNode): Promise<vscode.TreeItem> {
    // The fallback tooltip is a plain string, so Markdown in the title isn't rendered.
    if (node.kind === 'entry')
      item.tooltip = (await buildHover(this.projects, node)) ?? toSingleLine(node.entry.title, 400);
    return item;
  }

  getChildren(node?: FeedNode): FeedNode[] {
    if (node === undefined) return this.topNodes();
    if (node.kind === 'unsharedGroup')
      return this.page(UNSHARED_GROUP, this.unshared, (row) => ({ kind: 'unshared', ...row }));
    if (node.kind === 'look') return node.doubted.map((finding) => ({ kind: 'doubted', ...finding }));
    return node.kind === 'group' ? this.page(node.name, node.rows, (row) => ({ kind: 'entry', ...row })) : [];
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private topNodes(): FeedNode[] {
    const groups = this.groups();
    const nodes: FeedNode[] = [];
    // Any row hides the welcome view, which an empty feed needs in order to explain a connection problem.
    const showsLocal = !isFiltering(this.arrangement) && (groups.length > 0 || this.state === 'empty');
    if (showsLocal && this.unshared.length > 0) nodes.push({ kind: 'unsharedGroup', isOpen: groups.length === 0 });
    if (showsLocal && this.stale.length > 0 && groups.length > 0) nodes.push({ kind: 'look', doubted: this.stale });
    return [...nodes, ...groups];
  }

  private page<Row>(group: string, rows: readonly Row[], toNode: (row: Row) => FeedNode): FeedNode[] {
    const limit = this.limitOf(group);
    const nodes = rows.slice(0, limit).map(toNode);
    return rows.length > limit ? [...nodes, { kind: 'more', group }] : nodes;
  }

  private groups(): GroupNode[] {
    // When only unread entries are shown, keep the selected entry in the list while the user reads it.
    const kept = this.arrangement.unreadOnly ? this.selected?.entry : undefined;
    const groups = arrangeRows(this.model.rows, this.arrangement, new Date(), kept);
    for (const { name, unread } of groups) {
      const isOpen = this.arrangement.by === 'date' || groups.length <= FEW_GROUPS || unread > 0;
      if (!this.opened.has(name)) this.opened.set(name, isOpen);
    }
    return groups.map((group) => ({ kind: 'group', ...group }));
  }

  private limitOf(group: string): number {
    return this.limits.get(group) ?? this.pageSize;
  }

  /** Defers new entries while the user is browsing the list, so rows don't move under the cursor. */
  private hold(working: boolean): void {
    clearTimeout(this.quiet);
    this.model.hold(working);
    if (working) this.quiet = setTimeout(() => this.hold(false), QUIET_BEFORE_MOVING_MS);
    else this.changed();
  }

  private redraw(): void {
    if (this.tree.visible && vscode.window.state.focused) this.onLook();
    const { heldCount } = this.model;
    const newCount = this.model.newCount(this.arrangement.hidden);
    this.tree.title = heldCount === 0 ? this.name : `${heldCount} new · ${this.name}`;
    this.tree.badge = newCount === 0 ? undefined : { value: newCount, tooltip: `${newCount} new` };
    this.showNewCount(newCount);
    setContext('ctxHub.feedHeld', heldCount > 0);
    this.changeEmitter.fire(undefined);
  }
}
