/** Shows the {@link FeedModel} as a tree, with icons, ages and labels for screen readers. */
import * as vscode from 'vscode';
import type { KnownEntry } from '../../core/client/known-entries';
import { localDate } from '../../core/context/draft';
import { entryKey } from '../../core/entry';
import { typeFacts } from '../../core/entry-types';
import { oneLine, plainTitle, visibleLine } from '../../core/foreign-text';
import { DAY_MS } from '../../core/quantity';
import type { Finding } from '../../core/review/findings';
import type { Projects } from '../project/projects';
import type { FeedState } from '../project/status';
import { setContext, setting } from '../shared/editor';
import { hoverOf } from './entry-documents';
import { type Arrangement, arrange, type FeedGroup, isFiltering, SHOW_ALL } from './feed-groups';
import { FeedModel, type FeedRow } from './feed-model';
import { gather, relativeTime, shortAge } from './feed-times';

/** The editor redraws a tree at most every 200 ms. */
const GATHER_MS = 300;
/** The list does not move while the user works in it, and for this long afterwards. */
const QUIET_BEFORE_MOVING_MS = 60_000;
const TIMES_REFRESH_MS = 60_000;

export interface EntryNode extends FeedRow {
  readonly kind: 'entry';
}

interface GroupNode extends FeedGroup {
  readonly kind: 'group';
}

/** An own entry that has changed since it was shared, or may no longer hold. */
type Doubted = Finding<KnownEntry>;

type FeedNode =
  | EntryNode
  | GroupNode
  | { readonly kind: 'more'; readonly group: string }
  | { readonly kind: 'look'; readonly doubted: readonly Doubted[] }
  | ({ readonly kind: 'doubted' } & Doubted);

/** If there are more groups than this, those without unread entries are collapsed at first. */
const FEW_GROUPS = 3;

const STATE_ICONS = { shared: undefined, waiting: 'clock', refused: 'error' };

/** Extensions cannot make labels bold. A dot is also visible to people who cannot distinguish colors. */
const labelOf = (text: string, unread: boolean): string => (unread ? `● ${text}` : text);

/** Isolating characters keep the age next to a title in Arabic or Hebrew, and not between its words. */
const isolated = (title: string): string => (/[\u0590-\u08ff]/.test(title) ? `\u2068${title}\u2069` : title);

const withYou = (project: string, isOwn: boolean): string => `${visibleLine(project)}${isOwn ? ' (you)' : ''}`;

/** `YYYY-MM-DD` in local time. */
function localDay(timestamp: string): string {
  const time = new Date(timestamp);
  return Number.isNaN(time.getTime()) ? '' : localDate(time).slice(0, 'YYYY-MM-DD'.length);
}

function dayName(day: string): string {
  const ago = (days: number): string => localDay(new Date(Date.now() - days * DAY_MS).toISOString());
  if (day === '') return 'No date';
  if (day === ago(0)) return 'Today';
  if (day === ago(1)) return 'Yesterday';
  const format = { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric' } as const;
  return new Date(`${day}T00:00`).toLocaleDateString(vscode.env.language, format);
}

function groupItem({ name, rows, unread }: GroupNode, by: Arrangement['by'], isOpen: boolean): vscode.TreeItem {
  const isOwn = rows.some(({ entry }) => entry.own !== undefined);
  const label = by === 'project' ? withYou(name, isOwn) : dayName(name);
  const { Expanded, Collapsed } = vscode.TreeItemCollapsibleState;
  return Object.assign(new vscode.TreeItem(labelOf(label, unread > 0), isOpen ? Expanded : Collapsed), {
    id: `${by}:${name}`,
    description: unread === 0 ? String(rows.length) : `${rows.length} · ${unread} unread`,
    contextValue: by,
    tooltip: label,
    accessibilityInformation: { label: `${label}, ${rows.length} entries, ${unread} unread` },
  });
}

/** Beside the title, as little as possible: what the group above does not say, and its age. */
function entryItem(node: EntryNode, by: Arrangement['by']): vscode.TreeItem {
  const { entry, unread, source, flag } = node;
  const { type, own, origin, writtenAt, standing } = entry;
  const language = vscode.env.language;
  const title = plainTitle(entry.title);
  // Why a reader should look twice: the entry's own words, and what others say.
  const doubts = [...(standing === 'holds' ? [] : [standing]), ...(flag === undefined ? [] : [flag.kind])];
  const facts = [
    ...doubts,
    ...(by === 'day' ? [withYou(origin, own !== undefined)] : []),
    ...(own === undefined || own.state === 'shared' ? [] : [own.state]),
    ...(writtenAt === '' ? [] : [shortAge(writtenAt, Date.now(), language)]),
  ];
  const state = own?.state ?? (unread ? 'unread' : undefined);
  const spoken = [relativeTime(writtenAt, Date.now(), language), ...(state === undefined ? [] : [state]), ...doubts];
  // Most titles leave no room for the words beside them.
  const icon = flag === undefined ? STATE_ICONS[own?.state ?? 'shared'] : 'warning';
  const color = standing === 'past' ? new vscode.ThemeColor('disabledForeground') : undefined;
  return Object.assign(new vscode.TreeItem(labelOf(isolated(title), unread)), {
    id: `${source}#${entryKey(entry)}`,
    description: facts.join(' · '),
    iconPath: new vscode.ThemeIcon(icon ?? typeFacts(type).icon, color),
    contextValue: own !== undefined ? 'own' : unread ? 'entry.unread' : 'entry.read',
    accessibilityInformation: { label: `${type} from ${visibleLine(origin)}, ${spoken.join(', ')}: ${title}` },
    command: { command: 'ctxHub.feed.openEntry', title: 'Open', arguments: [node] },
  });
}

const moreItem = (group: string): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('Load more'), {
    id: `more:${group}`,
    iconPath: new vscode.ThemeIcon('ellipsis'),
    command: { command: 'ctxHub.feed.loadMore', title: 'Load more', arguments: [group] },
  });

const lookItem = (count: number): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem('Needs a look', vscode.TreeItemCollapsibleState.Collapsed), {
    id: 'look',
    description: String(count),
    tooltip: 'Own entries that have changed since they were shared, or may no longer hold',
  });

function doubtedItem({ entry, why }: Doubted): vscode.TreeItem {
  const { type, title, file, line } = entry;
  const at = new vscode.Position(line - 1, 0);
  return Object.assign(new vscode.TreeItem(isolated(plainTitle(title))), {
    description: oneLine(why[0] ?? ''),
    tooltip: why.map((each) => oneLine(each)).join('\n'),
    iconPath: new vscode.ThemeIcon(typeFacts(type).icon),
    command: {
      command: 'vscode.open',
      title: 'Open',
      arguments: [vscode.Uri.file(file), { selection: new vscode.Range(at, at) }],
    },
  });
}

export class FeedView implements vscode.TreeDataProvider<FeedNode>, vscode.Disposable {
  readonly model = new FeedModel();
  readonly #changed = new vscode.EventEmitter<FeedNode | undefined>();
  readonly onDidChangeTreeData = this.#changed.event;
  readonly #tree = vscode.window.createTreeView<FeedNode>('ctxHub.feed', { treeDataProvider: this });
  readonly #name = this.#tree.title ?? 'Shared Feed';
  readonly #gatherer = gather(GATHER_MS, () => this.#redraw());
  /** Called when the user looks at the feed. */
  onLook: () => void = () => undefined;
  #quiet: NodeJS.Timeout | undefined;
  #arrangement: Arrangement = { ...SHOW_ALL, by: 'project' };
  #doubted: readonly Doubted[] = [];
  readonly #pageSize = setting('ctxHub.feed.pageSize');
  /** How many entries a group shows, if the user has loaded more. */
  readonly #limits = new Map<string, number>();
  /** Whether a group was expanded at first. The editor remembers what the user changes. */
  readonly #opened = new Map<string, boolean>();
  readonly #subscriptions: vscode.Disposable;

  constructor(
    private readonly projects: Projects,
    /** Gets how many entries arrived since the user last looked. */
    private readonly tellNew: (count: number) => void,
  ) {
    const times = setInterval(() => {
      if (this.#tree.visible) this.#changed.fire(undefined);
    }, TIMES_REFRESH_MS);
    this.#subscriptions = vscode.Disposable.from(
      ...[this.#tree, this.#changed],
      vscode.window.onDidChangeWindowState(() => this.changed()),
      this.#tree.onDidChangeSelection(({ selection }) => this.#hold(selection.length > 0)),
      this.#tree.onDidChangeVisibility(({ visible }) => {
        if (visible) this.changed();
        else this.#hold(false);
      }),
      new vscode.Disposable(() => {
        clearInterval(times);
        clearTimeout(this.#quiet);
        this.#gatherer.close();
      }),
    );
  }

  get selected(): EntryNode | undefined {
    return this.#tree.selection.find((node) => node.kind === 'entry');
  }

  /** Shows a change of the model at once, or together with the next ones. */
  changed(): void {
    this.#gatherer.changed();
  }

  get arrangement(): Arrangement {
    return this.#arrangement;
  }

  arrange(arrangement: Arrangement): void {
    this.#arrangement = arrangement;
    setContext('ctxHub.feedByDay', arrangement.by === 'day');
  }

  /** @param reason why nothing arrives; beside the title, because a message would hide the buttons of an empty feed */
  setState(state: FeedState, message: string | undefined, reason: string | undefined): void {
    setContext('ctxHub.feedState', state);
    const { unreadOnly, types, projects } = this.arrangement;
    const names = types.map((type) => typeFacts(type).plural.toLowerCase());
    const filter = [...(unreadOnly ? ['unread'] : []), ...names, ...projects].join(', ');
    this.#tree.description = reason === undefined ? '' : oneLine(reason);
    this.#tree.message = [message ?? '', filter === '' ? '' : `Filter: ${filter}.`].join(' ').trim();
  }

  showDoubted(doubted: readonly Doubted[]): void {
    this.#doubted = doubted;
    this.changed();
  }

  showHeld(): void {
    this.model.showHeld();
    this.#redraw();
  }

  loadMore(group: string): void {
    this.#limits.set(group, this.#limitOf(group) + this.#pageSize);
    this.#redraw();
  }

  getTreeItem(node: FeedNode): vscode.TreeItem {
    const { by } = this.arrangement;
    switch (node.kind) {
      case 'entry':
        return entryItem(node, by);
      case 'group':
        return groupItem(node, by, this.#opened.get(node.name) ?? true);
      case 'more':
        return moreItem(node.group);
      case 'look':
        return lookItem(node.doubted.length);
      case 'doubted':
        return doubtedItem(node);
    }
  }

  async resolveTreeItem(item: vscode.TreeItem, node: FeedNode): Promise<vscode.TreeItem> {
    // A title is plain text, so that it cannot contain Markdown.
    if (node.kind === 'entry') item.tooltip = (await hoverOf(this.projects, node)) ?? oneLine(node.entry.title, 400);
    return item;
  }

  getChildren(node?: FeedNode): FeedNode[] {
    if (node === undefined) {
      const groups = this.#groups();
      // Alone, it would hide the first steps, and a filter is for something else.
      const isShown = this.#doubted.length > 0 && groups.length > 0 && !isFiltering(this.arrangement);
      return isShown ? [{ kind: 'look', doubted: this.#doubted }, ...groups] : groups;
    }
    if (node.kind === 'look') return node.doubted.map((each) => ({ kind: 'doubted', ...each }));
    if (node.kind !== 'group') return [];
    const limit = this.#limitOf(node.name);
    const rows = node.rows.slice(0, limit).map((row): FeedNode => ({ kind: 'entry', ...row }));
    return node.rows.length > limit ? [...rows, { kind: 'more', group: node.name }] : rows;
  }

  dispose(): void {
    this.#subscriptions.dispose();
  }

  #groups(): GroupNode[] {
    // When only unread entries are shown, the selected one stays while the user reads it.
    const kept = this.arrangement.unreadOnly ? this.selected?.entry : undefined;
    const groups = arrange(this.model.rows, this.arrangement, localDay, kept);
    for (const { name, unread } of groups) {
      if (!this.#opened.has(name)) this.#opened.set(name, unread > 0 || groups.length <= FEW_GROUPS);
    }
    return groups.map((group) => ({ kind: 'group', ...group }));
  }

  #limitOf(group: string): number {
    return this.#limits.get(group) ?? this.#pageSize;
  }

  /** While the user works in the list, new entries wait, so that no row moves under the cursor. */
  #hold(working: boolean): void {
    clearTimeout(this.#quiet);
    this.model.hold(working);
    if (working) this.#quiet = setTimeout(() => this.#hold(false), QUIET_BEFORE_MOVING_MS);
    else this.changed();
  }

  #redraw(): void {
    if (this.#tree.visible && vscode.window.state.focused) this.onLook();
    const { heldCount } = this.model;
    const newCount = this.model.newCount(this.arrangement.hidden);
    this.#tree.title = heldCount === 0 ? this.#name : `${heldCount} new · ${this.#name}`;
    this.#tree.badge = newCount === 0 ? undefined : { value: newCount, tooltip: `${newCount} new` };
    this.tellNew(newCount);
    setContext('ctxHub.feedHeld', heldCount > 0);
    this.#changed.fire(undefined);
  }
}
