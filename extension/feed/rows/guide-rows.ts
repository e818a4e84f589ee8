/** The guides in the Projects view. They load in the background, so that the entries never wait for the hub. */

import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { listHubGuides } from '../../../core/client/catalog/hub-guides';
import type { QueryAccess } from '../../../core/client/catalog/query-access';
import type { GuideName } from '../../../core/documents/guides/guide';
import { DEPRECATED_LABEL } from '../../../core/documents/guides/guide-facts';
import {
  buildGuideTree,
  findFrontPage,
  type GuideFolder,
  isMainFolder,
} from '../../../core/documents/guides/guide-tree';
import { escapeLine, toSingleLine } from '../../../core/model/entry/untrusted-text';
import { toStableCommand } from '../../common/stable-command';
import { setContext } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import type { WorkspaceProjects } from '../../project/projects';
import { readAccess } from '../../project/query-access';
import type { SourceId } from '../entries/entry-actions';
import type { SelectedGuide } from '../pages/guide-uri';

/** How long a list of guides is used before it is loaded again. No event tells a client that a guide has changed. */
const MAX_AGE_MS = 60_000;

/** A guide as the tree shows it. Its `title` may include its folder, unlike `guide.title`. */
interface TreeGuide extends Pick<GuideName, 'path' | 'title' | 'deprecated'> {
  readonly guide: SelectedGuide;
}

export interface GuideRow extends TreeGuide {
  readonly kind: 'guide';
  readonly key: string;
  readonly isFrontPage?: boolean;
}

export interface FolderRow {
  readonly kind: 'guideFolder';
  readonly id: string;
  readonly folder: GuideFolder<TreeGuide>;
  readonly isOpen: boolean;
  /** The number of the project's guides. */
  readonly total: number;
}

/** Offers to turn guides on, or says why they are missing. */
export interface GuideNoteRow {
  readonly kind: 'guideNote';
  readonly problem?: string;
}

interface Listing {
  readonly state?: QueryAccess['state'] | undefined;
  readonly counts?: ReadonlyMap<string, number>;
  readonly guides?: readonly TreeGuide[];
  readonly notice?: string | undefined;
}

export function listFolderRows({ id, folder, total }: FolderRow): (GuideRow | FolderRow)[] {
  const toRow = (guide: TreeGuide): GuideRow => ({ ...guide, kind: 'guide', key: `${id} ${guide.path}` });
  const folders = folder.folders.map((child): FolderRow => ({
    kind: 'guideFolder',
    id: `${id} ${child.name}/`,
    folder: child,
    isOpen: isMainFolder(child, total),
    total,
  }));
  return [...folder.indexes.map(toRow), ...folders, ...folder.pages.map(toRow)];
}

function createPageItem({ key, title, path, deprecated, isFrontPage, guide }: GuideRow): vscode.TreeItem {
  const label = toSingleLine(title);
  const details: string[] = [];
  if (deprecated) details.push(DEPRECATED_LABEL);
  if (isFrontPage) details.push(escapeLine(path));

  return {
    id: key,
    label,
    description: details.join(' · '),
    tooltip: escapeLine(path),
    iconPath: new vscode.ThemeIcon(deprecated ? 'archive' : 'file-text'),
    contextValue: 'guide',
    command: toStableCommand('Open', 'ctxHub.feed.openGuide', guide, 'row'),
    ...(deprecated && { accessibilityInformation: { label: `${label}, ${DEPRECATED_LABEL}` } }),
  };
}

function createNoteItem({ problem }: GuideNoteRow): vscode.TreeItem {
  if (problem !== undefined)
    return { label: "Couldn't list the guides", tooltip: problem, iconPath: new vscode.ThemeIcon('warning') };
  return {
    label: "Show Other Projects' Guides…",
    iconPath: new vscode.ThemeIcon('book'),
    command: { command: 'ctxHub.toggleGuideSearch', title: 'Show Guides' },
  };
}

export function createGuideItem(row: GuideRow | FolderRow | GuideNoteRow): vscode.TreeItem {
  if (row.kind === 'guideNote') return createNoteItem(row);
  if (row.kind === 'guide') return createPageItem(row);

  const { id, folder, isOpen } = row;
  const name = folder.path === '' ? 'Guides' : escapeLine(folder.name);
  return {
    id,
    label: name,
    tooltip: name,
    description: String(folder.count),
    ...(folder.path !== '' && { iconPath: new vscode.ThemeIcon('symbol-folder') }),
    collapsibleState: isOpen ? vscode.TreeItemCollapsibleState.Expanded : vscode.TreeItemCollapsibleState.Collapsed,
    accessibilityInformation: { label: `${name}, ${pluralize(folder.count, 'guide')}` },
  };
}

export class GuideRows {
  private readonly listings = new Map<string, { listing: Listing; loadedAt: number; loading?: Promise<void> }>();

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly onDidLoad: () => void,
  ) {}

  /** Makes the next request load again. */
  invalidate(): void {
    for (const cached of this.listings.values()) cached.loadedAt = 0;
  }

  /**
   * Tells the manifest whether the hub may have guides, so that the view is shown even without entries. This sends
   * nothing to the hub.
   */
  async updateContext(): Promise<void> {
    const accesses = await Promise.all(this.projects.all.map((project) => readAccess(project, 'guide-search')));
    setContext(
      'ctxHub.hasHubGuides',
      accesses.some((access) => access?.state === 'on' || access?.state === 'unanswered'),
    );
  }

  /** Counts the guides of each project on a source's hub. */
  getCounts(source: SourceId): ReadonlyMap<string, number> {
    return this.get(source).counts ?? new Map();
  }

  listNotes(): GuideNoteRow[] {
    const listings = this.projects.all.map(({ id }) => this.get(id));
    const problem = listings.find(({ notice }) => notice !== undefined)?.notice;
    if (listings.some(({ state }) => state === 'unanswered')) return [{ kind: 'guideNote' }];
    return problem === undefined ? [] : [{ kind: 'guideNote', problem }];
  }

  /** @param id that of the project's row */
  listProjectRows(id: string, source: SourceId, origin: string) {
    const { guides = [], notice } = this.get(source, origin);
    const frontPage = findFrontPage(guides);
    const folder = buildGuideTree(guides.filter((guide) => guide !== frontPage));
    const tree: FolderRow = { kind: 'guideFolder', id: `${id} guides`, folder, isOpen: true, total: folder.count };
    const first: GuideRow[] = frontPage ? [{ ...frontPage, kind: 'guide', key: `${id} front`, isFrontPage: true }] : [];
    const note: GuideNoteRow[] = notice === undefined ? [] : [{ kind: 'guideNote', problem: notice }];
    return { first, last: folder.count > 0 ? [tree] : note };
  }

  /** Resolves when the project's guides are known. */
  async waitFor(source: SourceId, origin?: string): Promise<void> {
    this.get(source, origin);
    await this.listings.get(`${source}\n${origin ?? ''}`)?.loading;
  }

  /** Returns the last known listing, and loads it again in the background if it is too old. */
  private get(source: SourceId, origin?: string): Listing {
    const key = `${source}\n${origin ?? ''}`;
    const cached = this.listings.get(key) ?? { listing: {}, loadedAt: 0 };
    this.listings.set(key, cached);
    const project = this.projects.byId(source);
    if (project === undefined || Date.now() - cached.loadedAt < MAX_AGE_MS) return cached.listing;
    cached.loadedAt = Date.now();
    cached.loading = this.load(project, origin)
      .catch((error: unknown): Listing => ({ notice: getErrorMessage(error) }))
      .then((listing) => {
        if (isDeepStrictEqual(listing, cached.listing)) return;
        cached.listing = listing;
        this.onDidLoad();
      });
    return cached.listing;
  }

  private async load(project: Project, origin: string | undefined): Promise<Listing> {
    const owner = origin === undefined ? undefined : this.projects.findOwner(project.id, origin);
    const address = { source: (owner ?? project).id, project: origin ?? '', isLocal: owner !== undefined };
    const toTreeGuide = ({ path, title, deprecated }: GuideName): TreeGuide => ({
      path,
      title,
      deprecated,
      guide: { ...address, path, title },
    });
    if (owner !== undefined)
      return { guides: ((await owner.openCatalog().loadGuides())?.names ?? []).map(toTreeGuide) };
    const access = await readAccess(project, 'guide-search');
    if (access?.state !== 'on') return { state: access?.state };
    const { counts, guides, notice } = await listHubGuides(access, origin);
    return { state: access.state, counts, guides: guides.map(toTreeGuide), notice };
  }
}
