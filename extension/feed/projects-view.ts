/** Shows what currently applies in each project, and its guides. It loads only the nodes that the user has expanded. */

import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import type { Catalog, Category } from '../../core/client/catalog/catalog';
import { reviewProject } from '../../core/client/review/review';
import { isPage } from '../../core/documents/guides/page-names';
import type { EntryName } from '../../core/model/entry/entry';
import { getKindInfo, isEntryKind } from '../../core/model/entry/entry-kind';
import { escapeLine, toSingleLine } from '../../core/model/entry/untrusted-text';
import type { ReviewFinding } from '../../core/reading/review/findings';
import { type EntryView, getNewestSequence } from '../../core/reading/view/entry-view';
import { coalesce } from '../common/coalesce';
import { throttle } from '../common/throttle';
import { getSetting } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { ProjectRecords } from '../project/read-records';
import type { SourceId } from './entries/entry-actions';
import type { FeedController } from './feed-controller';
import type { FeedView } from './feed-view';
import type { FeedModel } from './model/feed-model';
import type { EntryRow } from './model/feed-rows';
import type { OpenEntry } from './open-selection';
import { addHover } from './pages/entry-hover';
import type { GuideAddress } from './pages/guide-uri';
import { createEntryItem, createLoadMoreItem, createOpenCommand, toRowLabel } from './rows/entry-item';
import {
  createGuideItem,
  type FolderRow,
  type GuideNoteRow,
  type GuideRow,
  GuideRows,
  listFolderRows,
} from './rows/guide-rows';
import { TreeChanges } from './rows/tree-changes';

const RELOAD_THROTTLE_MS = 1_000;
/** Finding the entries that need review scans Git's history, which is slow. */
const REVIEW_THROTTLE_MS = 30_000;
/** How far down a row can be selected automatically. Selecting a row loads all rows above it. */
const MAX_PAGES_TO_SELECT = 10;
const STAGE_NAMES = { proposed: 'Proposals', draft: 'Drafts', obsolete: 'Retired' };

interface ProjectNode {
  readonly kind: 'project';
  readonly id: string;
  readonly source: SourceId;
  readonly origin: string;
  readonly count: number;
  readonly guideCount: number;
  readonly isOwn: boolean;
  readonly isArchived: boolean;
}

interface CategoryNode {
  readonly kind: 'category';
  readonly id: string;
  readonly source: SourceId;
  readonly category: Category;
  readonly sequences: readonly number[];
}

/** A local entry that may be out of date. */
interface ReviewNode extends Pick<ReviewFinding<EntryView>, 'why'> {
  readonly kind: 'review';
  readonly source: SourceId;
  readonly entry: EntryName & { readonly title: string };
}

/** Leads to the ADRs view, so that the side bar doesn't list a checkout's records twice. */
interface RecordsLink {
  readonly kind: 'records';
  readonly count: number;
}

type ParentNode =
  | ProjectNode
  | CategoryNode
  | FolderRow
  | { readonly kind: 'reviewGroup'; readonly id: string; readonly nodes: readonly ReviewNode[] };
type ProjectsNode =
  | ParentNode
  | EntryRow
  | ReviewNode
  | RecordsLink
  | GuideRow
  | GuideNoteRow
  | { readonly kind: 'more'; readonly group: string };

const isParent = (node: ProjectsNode): node is ParentNode => 'id' in node;

function createParentItem(id: string, name: string, count: number, isOpen = false): vscode.TreeItem {
  const { Expanded, Collapsed } = vscode.TreeItemCollapsibleState;
  return Object.assign(new vscode.TreeItem(name, isOpen ? Expanded : Collapsed), {
    id,
    description: String(count),
    tooltip: name,
    accessibilityInformation: { label: `${name}, ${pluralize(count, 'entry', 'entries')}` },
  });
}

const createReviewItem = ({ source, entry, why }: ReviewNode): vscode.TreeItem =>
  Object.assign(new vscode.TreeItem(toRowLabel(entry.title)), {
    description: toSingleLine(why[0] ?? ''),
    contextValue: 'review.editable.retire',
    tooltip: why.map((reason) => toSingleLine(reason)).join('\n'),
    iconPath: new vscode.ThemeIcon(getKindInfo(entry.type).icon),
    command: createOpenCommand({ source, entry }),
  });

const createRecordsItem = ({ count }: RecordsLink): vscode.TreeItem => ({
  label: 'Show ADRs',
  description: String(count),
  iconPath: new vscode.ThemeIcon('arrow-up'),
  command: { command: 'ctxHub.records.focus', title: 'Show ADRs' },
});

function omitRecords(categories: readonly CategoryNode[], { all }: ProjectRecords): (CategoryNode | RecordsLink)[] {
  const listed = new Set(all.map(({ entry }) => getNewestSequence(entry)));
  const others = categories
    .map((node) => ({ ...node, sequences: node.sequences.filter((sequence) => !listed.has(sequence)) }))
    .filter(({ sequences }) => sequences.length > 0);
  return all.length === 0 ? others : [{ kind: 'records', count: all.length }, ...others];
}

/** Requires workspace trust, because a repository's Git config can run arbitrary commands. */
async function listStaleEntries(project: Project): Promise<ReviewNode[]> {
  if (!vscode.workspace.isTrusted) return [];
  const { id: source, origin } = project;
  // The feed already has rows for the share states.
  const findings = await reviewProject(project.openCatalog(), new Date(), false);
  return findings.map(({ entry: { id, type, title }, why }) => ({
    kind: 'review',
    source,
    entry: { id, type, title, origin },
    why,
  }));
}

export class ProjectsView implements vscode.Disposable {
  private readonly changeEmitter = new vscode.EventEmitter<ProjectsNode[] | undefined>();
  /** The children of the expanded nodes, by their parent's ID. */
  private readonly loadedChildren = new Map<string, readonly ProjectsNode[]>();
  /** An expanded project's categories, which are valid until the cache's position changes. */
  private readonly contents = new Map<string, { readonly position: string; readonly nodes: CategoryNode[] }>();
  private staleNodes: readonly ReviewNode[] = [];
  private readonly reviewThrottle = throttle(REVIEW_THROTTLE_MS, () => void this.findStale());
  private readonly pageCounts = new Map<string, number>();
  private readonly treeChanges = new TreeChanges<ProjectsNode>({
    getChildren: (node) => this.listChildren(node),
    getTreeItem: (node) => this.getTreeItem(node),
  });
  /** The parents of the nodes on the way to a row that is being selected. */
  private readonly parents = new WeakMap<ProjectsNode, ParentNode>();
  readonly tree = vscode.window.createTreeView<ProjectsNode>('ctxHub.projects', {
    showCollapseAll: true,
    treeDataProvider: {
      onDidChangeTreeData: this.changeEmitter.event,
      getChildren: (node) => this.getChildren(node),
      getTreeItem: (node) => this.getTreeItem(node),
      getParent: (node) => this.parents.get(node),
      resolveTreeItem: (item, node) => (node.kind === 'entry' ? addHover(this.projects, item, node) : item),
    },
  });
  private readonly loader = coalesce(() => this.reload());
  private readonly reloadThrottle = throttle(RELOAD_THROTTLE_MS, this.loader.request);
  private readonly model: FeedModel;
  private readonly guides: GuideRows;
  private readonly subscriptions: vscode.Disposable;

  constructor(
    private readonly projects: WorkspaceProjects,
    feedView: FeedView,
    feed: FeedController,
    private readonly log: vscode.LogOutputChannel,
  ) {
    this.model = feedView.model;
    this.guides = new GuideRows(projects, this.loader.request);
    const seenShares = new WeakSet<Project['shares']>();
    this.subscriptions = vscode.Disposable.from(
      this.tree,
      this.changeEmitter,
      feed.onDidLoad(this.reloadThrottle.changed),
      vscode.workspace.onDidSaveTextDocument(({ uri }) => isPage(uri.path) && this.refreshGuides()),
      projects.onDidChange((project) => {
        if (project === undefined || seenShares.has(project.shares)) return;
        seenShares.add(project.shares);
        this.reloadThrottle.changed();
      }),
      this.tree.onDidChangeVisibility(() => this.refreshGuides()),
      this.tree.onDidCollapseElement(({ element }) => isParent(element) && this.unload(element)),
      this.tree.onDidChangeSelection(({ selection }) => feedView.select(selection)),
    );
  }

  async getChildren(node?: ProjectsNode): Promise<ProjectsNode[]> {
    if (node !== undefined && isParent(node)) await this.loadOnce(node);
    return this.treeChanges.getChildren(node);
  }

  getTreeItem(node: ProjectsNode): vscode.TreeItem {
    switch (node.kind) {
      case 'project': {
        const { id, origin, count, guideCount, isOwn, isArchived } = node;
        const name = escapeLine(origin);
        const notes: string[] = [];
        if (isOwn) notes.push('this project');
        if (isArchived) notes.push('archived');

        // A bare number needs its noun only next to the number of guides.
        const entries = guideCount === 0 ? count : pluralize(count, 'entry', 'entries');
        const entryCounts = count === 0 ? [] : [entries];
        const guideCounts = guideCount === 0 ? [] : [pluralize(guideCount, 'guide')];
        return Object.assign(createParentItem(id, [name, ...notes, ...guideCounts].join(', '), count), {
          label: name,
          description: [...notes, ...entryCounts, ...guideCounts].join(' · '),
          iconPath: new vscode.ThemeIcon(isArchived ? 'archive' : 'repo'),
          contextValue: this.model.filter.hidden.includes(origin) ? 'hiddenProject' : 'project',
        });
      }
      case 'category': {
        const { id, category, sequences } = node;
        const name = isEntryKind(category) ? getKindInfo(category).plural : STAGE_NAMES[category];
        return createParentItem(id, name, sequences.length, category === 'decision');
      }
      case 'entry':
        return createEntryItem(node, this.projects);
      case 'reviewGroup':
        return createParentItem(node.id, 'Needs review', node.nodes.length);
      case 'review':
        return createReviewItem(node);
      case 'records':
        return createRecordsItem(node);
      case 'guide':
      case 'guideFolder':
      case 'guideNote':
        return createGuideItem(node);
      case 'more':
        return createLoadMoreItem(node.group);
    }
  }

  async reveal({ source, origin }: Pick<ProjectNode, 'source' | 'origin'>): Promise<void> {
    const id = this.getProjectId(source, origin);
    const node = this.listProjects().find((project) => project.id === id);
    if (node !== undefined) await this.tree.reveal(node, { expand: true, focus: true });
  }

  async select({ source, entry }: OpenEntry): Promise<boolean> {
    const { origin = '', sequence = 0, first_id: firstId } = entry;
    const project = this.listProjects().find(({ id }) => id === this.getProjectId(source, origin));
    if (project === undefined) return false;

    const category = (await this.loadOnce(project))
      .filter((node) => node.kind === 'category')
      .find(({ sequences }) => sequences.includes(sequence));
    if (category === undefined) return false;

    const pageCount = Math.ceil((category.sequences.indexOf(sequence) + 1) / getSetting('ctxHub.feed.pageSize'));
    if (pageCount > (this.pageCounts.get(category.id) ?? 1)) {
      if (pageCount > MAX_PAGES_TO_SELECT) return false;
      this.pageCounts.set(category.id, pageCount);
      await this.reload();
    }

    const row = (await this.loadOnce(category)).find(
      (node) => node.kind === 'entry' && node.entry.first_id === firstId,
    );
    if (row === undefined || !this.tree.visible) return false;
    this.parents.set(row, category).set(category, project);
    await this.tree.reveal(row);
    return true;
  }

  async selectGuide({ source, project: origin, path, isLocal }: GuideAddress): Promise<void> {
    const isOpenGuide = (node: ProjectsNode): boolean =>
      node.kind === 'guide' && node.path === path && node.guide.isLocal === isLocal && node.guide.project === origin;
    if (this.tree.selection.some(isOpenGuide)) return;

    await this.guides.waitFor(source);
    const project = this.listProjects().find(({ id }) => id === this.getProjectId(source, origin));
    if (project === undefined) return;
    await this.guides.waitFor(project.source, origin);
    await this.reload();

    let node: ProjectsNode | undefined = project;
    while (node !== undefined && isParent(node)) {
      const parent: ParentNode = node;
      node = (await this.loadOnce(parent)).find(
        (child) => isOpenGuide(child) || (child.kind === 'guideFolder' && path.startsWith(child.folder.path)),
      );
      if (node !== undefined) this.parents.set(node, parent);
    }
    if (node !== undefined && this.tree.visible) await this.tree.reveal(node);
  }

  refreshGuides(): void {
    this.guides.invalidate();
    this.reloadThrottle.changed();
  }

  /** @returns false if the group isn't one of this view's */
  loadMore(group: string): boolean {
    if (!this.loadedChildren.has(group)) return false;
    this.pageCounts.set(group, (this.pageCounts.get(group) ?? 1) + 1);
    this.loader.request();
    return true;
  }

  dispose(): void {
    this.reloadThrottle.close();
    this.reviewThrottle.close();
    this.loader.close();
    this.subscriptions.dispose();
  }

  private getProjectId(source: SourceId, origin: string): string {
    return `${this.projects.byId(source)?.connection?.hubId ?? ''} ${origin}`;
  }

  /** Lists the window's own projects first, and archived ones last. A project is read through the connection that has most of its entries. */
  private listProjects(): ProjectNode[] {
    const nodes = new Map<string, ProjectNode>();
    for (const { id: source } of this.projects.readers) {
      const { counts, archivedProjects } = this.model.getPage(source);
      const guideCounts = this.guides.getCounts(source);
      for (const origin of new Set([...counts.keys(), ...guideCounts.keys()])) {
        const count = counts.get(origin) ?? 0;
        const guideCount = guideCounts.get(origin) ?? 0;
        const id = this.getProjectId(source, origin);
        const isOwn = this.projects.findOwner(source, origin) !== undefined;
        const isArchived = archivedProjects.includes(origin);
        const existing = nodes.get(id);
        if (count + guideCount > (existing === undefined ? 0 : existing.count + existing.guideCount))
          nodes.set(id, { kind: 'project', id, source, origin, count, guideCount, isOwn, isArchived });
      }
    }
    return [...nodes.values()].sort(
      (a, b) =>
        Number(b.isOwn) - Number(a.isOwn) ||
        Number(a.isArchived) - Number(b.isArchived) ||
        a.origin.localeCompare(b.origin),
    );
  }

  private listChildren(node?: ProjectsNode): ProjectsNode[] {
    if (node === undefined) return [...this.listProjects(), ...this.guides.listNotes()];
    return isParent(node) ? [...(this.loadedChildren.get(node.id) ?? [])] : [];
  }

  private async loadOnce(node: ParentNode): Promise<readonly ProjectsNode[]> {
    const children = this.loadedChildren.get(node.id) ?? (await this.loadChildren(node));
    this.loadedChildren.set(node.id, children);
    return children;
  }

  /** @throws HubError if the connection or the cache is unusable. VS Code shows the message. */
  private async loadChildren(node: ParentNode): Promise<readonly ProjectsNode[]> {
    const limit = (this.pageCounts.get(node.id) ?? 1) * getSetting('ctxHub.feed.pageSize');
    const addMore = (nodes: readonly ProjectsNode[], total: number): readonly ProjectsNode[] =>
      total > limit ? [...nodes, { kind: 'more', group: node.id }] : nodes;
    if (node.kind === 'reviewGroup') return addMore(node.nodes.slice(0, limit), node.nodes.length);
    if (node.kind === 'guideFolder') return listFolderRows(node);

    const { source } = node;
    const catalog = this.projects.byId(source)?.openCatalog();
    if (catalog === undefined) return [];
    if (node.kind === 'category') {
      const sharedEntries = await catalog.getShared(node.sequences.slice(0, limit));
      const entries = await Promise.all(sharedEntries.map((entry) => catalog.withUsableNames(entry)));
      const rows = entries.map((entry): EntryRow => ({
        kind: 'entry',
        key: `${node.id} ${entry.first_id}`,
        source,
        entry,
        unread: false,
      }));
      return addMore(rows, node.sequences.length);
    }

    if (node.isOwn) this.reviewThrottle.changed();
    const owner = this.projects.findOwner(source, node.origin);
    const stale = this.staleNodes.filter((candidate) => candidate.source === owner?.id);
    const reviewGroups =
      stale.length === 0 ? [] : [{ kind: 'reviewGroup', id: `${node.id} review`, nodes: stale } as const];

    const categories = await this.loadCategories(catalog, node);
    const hasGuides = node.isOwn || node.guideCount > 0;
    const { first = [], last = [] } = hasGuides ? this.guides.listProjectRows(node.id, source, node.origin) : {};
    const entryRows = owner === undefined ? categories : omitRecords(categories, owner.records);
    return [...first, ...entryRows, ...reviewGroups, ...last];
  }

  private async loadCategories(catalog: Catalog, { id, source, origin }: ProjectNode): Promise<CategoryNode[]> {
    const position = JSON.stringify([source, (await catalog.readSummary())?.progress?.cursor]);
    const existing = this.contents.get(id);
    if (existing?.position === position) return existing.nodes;
    const nodes = (await catalog.listContents(origin)).map(([category, sequences]): CategoryNode => ({
      kind: 'category',
      id: `${id} ${category}`,
      source,
      category,
      sequences,
    }));
    this.contents.set(id, { position, nodes });
    return nodes;
  }

  /** Forgets what was loaded below a collapsed node. That isn't kept up to date, so VS Code has to ask for it again. */
  private unload(node: ParentNode): void {
    for (const cached of [this.loadedChildren, this.contents, this.pageCounts])
      for (const id of cached.keys()) if (`${id} `.startsWith(`${node.id} `)) cached.delete(id);
    this.changeEmitter.fire([node]);
  }

  private async findStale(): Promise<void> {
    const searches = this.projects.all.map((project) =>
      listStaleEntries(project).catch((error: unknown) => {
        this.log.warn(`${project.name}: can't find the entries that need review: ${getErrorMessage(error)}`);
        return [];
      }),
    );
    const nodes = (await Promise.all(searches)).flat();
    if (isDeepStrictEqual(nodes, this.staleNodes)) return;
    this.staleNodes = nodes;
    this.loader.request();
  }

  /** Reloads what is on the screen, and redraws what has changed. */
  private async reload(): Promise<void> {
    await this.guides.updateContext();
    if (!this.tree.visible) return;

    const parents: ParentNode[] = this.listProjects();
    try {
      // The list grows during this loop.
      for (const parent of parents) {
        if (!this.loadedChildren.has(parent.id)) continue;
        const children = await this.loadChildren(parent);
        this.loadedChildren.set(parent.id, children);
        parents.push(...children.filter(isParent));
      }
    } catch (error) {
      this.log.warn(`can't reload the Projects view: ${getErrorMessage(error)}`);
    }

    const changedNodes = this.treeChanges.findChanged();
    if (changedNodes?.length !== 0) this.changeEmitter.fire(changedNodes);
  }
}
