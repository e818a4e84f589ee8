/** Finds the feed's rows for the entries that the user has yet to share, and for the user's own drafts. */

import type * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { isLeftToMirror } from '../../core/client/share-states/project-item';
import { formatDraftState } from '../../core/model/entry/stage-notes';
import { parseEntryText } from '../../core/model/fields/parse';
import { coalesce } from '../common/coalesce';
import { throttle } from '../common/throttle';
import { openEditorCheckout } from '../project/open-checkout';
import type { Project } from '../project/project';
import type { WorkspaceProjects } from '../project/projects';
import type { findUnsharedEntries, UnsharedEntry } from '../share/unshared-entries';
import { toDraftRow, toUnsharedRow, type UnsharedRow } from './rows/needs-you-items';

const SEARCH_THROTTLE_MS = 1_000;

export interface UnsharedServices {
  readonly workspaceState: vscode.Memento;
  readonly log: vscode.LogOutputChannel;
  readonly findUnshared: (project: Project) => ReturnType<typeof findUnsharedEntries>;
}

const getRowKey = ({ source, entry }: UnsharedRow): string => `${source} ${entry.id}`;

/** Returns where the workspace state stores the user's choice to keep an entry local, and not to share it. */
const getKeepLocalKey = (project: Project, id: string): string => `kept:${project.id}:${id}`;

/**
 * Returns the value that is stored for that choice: the hash of the entry's text. So a shared entry is listed again
 * after its next edit. One that was never shared has no hash, and stays off the list.
 */
const getKeepLocalValue = ({ shares }: Project, id: string): string => shares.states[id]?.sha256 ?? '';

export class UnsharedSearch {
  rows: readonly UnsharedRow[] = [];
  /** For each project, its share state, its name and its hub at the last search. */
  private readonly searchedInputs = new WeakMap<Project, readonly unknown[]>();
  private readonly searcher = coalesce(() => this.search());
  private readonly searchThrottle = throttle(SEARCH_THROTTLE_MS, this.searcher.request);
  /** The keys of all rows that the last search found, including those that aren't shown yet. */
  private foundKeys: ReadonlySet<string> = new Set();

  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly services: UnsharedServices,
    private readonly onSearched: () => void,
  ) {}

  /** @returns whether the project has changed in a way that needs another search */
  updateInputs(project: Project): boolean {
    const inputs = [project.shares, project.origin, project.connection?.hubId];
    const previousInputs = this.searchedInputs.get(project);
    const isUnchanged = inputs.every((value, index) => value === previousInputs?.[index]);
    if (isUnchanged) return false;
    this.searchedInputs.set(project, inputs);
    return true;
  }

  request(): void {
    this.searchThrottle.changed();
  }

  async keep(project: Project, id: string): Promise<void> {
    await project.refreshShares();
    await this.services.workspaceState.update(getKeepLocalKey(project, id), getKeepLocalValue(project, id));
    this.request();
  }

  async keepAll(): Promise<void> {
    for (const { source, entry, state } of this.rows) {
      const project = this.projects.byId(source);
      if (project === undefined || (state !== 'local' && state !== 'edited')) continue;
      await this.services.workspaceState.update(
        getKeepLocalKey(project, entry.id),
        getKeepLocalValue(project, entry.id),
      );
    }
    this.request();
  }

  close(): void {
    this.searchThrottle.close();
    this.searcher.close();
  }

  /** Searches only connected projects. No project is connected in Restricted Mode, where Git must not run. */
  private async search(): Promise<void> {
    const connectedProjects = this.projects.all.filter(({ connection }) => connection !== undefined);
    const isOneOfMany = connectedProjects.length > 1;
    const logError = (error: unknown): [] => {
      this.services.log.warn(`can't list unshared entries: ${getErrorMessage(error)}`);
      return [];
    };
    const searches = connectedProjects.map((project) => this.listRows(project, isOneOfMany).catch(logError));
    const rowsByProject = await Promise.all(searches);
    this.rows = this.delayNewRows(rowsByProject.flat());
    this.onSearched();
  }

  private async listRows(project: Project, isOneOfMany: boolean): Promise<UnsharedRow[]> {
    const { entries, undecided, pending } = await this.services.findUnshared(project);
    // The Rules view marks unshared rules, but it has no row for a deleted one.
    const listedEntries = entries
      .filter(({ kind, state }) => kind !== 'rule' || state === 'deleted')
      .filter((entry) => !this.isMeantToStayLocal(project, entry));
    const checkout = await openEditorCheckout(project.paths);
    const drafts = await checkout.listOwnDrafts();
    const draftRows = drafts
      .filter((draft) => formatDraftState(draft) !== '')
      .map((draft) => toDraftRow(project, draft, isOneOfMany));
    const entryRows = [...undecided, ...listedEntries, ...pending]
      .filter((entry) => !isLeftToMirror(entry, drafts))
      .map((entry) => toUnsharedRow(project, entry, isOneOfMany));
    return [...entryRows, ...draftRows];
  }

  private isMeantToStayLocal(project: Project, { id, state, content = '' }: UnsharedEntry): boolean {
    if (state !== 'local' && state !== 'edited') return false;
    if (state === 'local' && parseEntryText(content).findAll('copied from').length > 0) return true;
    return this.services.workspaceState.get(getKeepLocalKey(project, id)) === getKeepLocalValue(project, id);
  }

  /**
   * Leaves out the unshared entries that only this search has found. Sharing writes the file before it queues the
   * entry, so a row would otherwise flash up during every share.
   */
  private delayNewRows(rows: readonly UnsharedRow[]): readonly UnsharedRow[] {
    const previousKeys = this.foundKeys;
    this.foundKeys = new Set(rows.map(getRowKey));
    const shownRows = rows.filter((row) => {
      const mayBeQueuedSoon = row.state === 'local' || row.state === 'edited';
      return !mayBeQueuedSoon || previousKeys.has(getRowKey(row));
    });
    if (shownRows.length < rows.length) this.request();
    return shownRows;
  }
}
