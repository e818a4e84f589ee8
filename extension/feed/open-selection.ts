/** Keeps the open entry or guide selected in the views that list it, as the Explorer does for a file. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import type { EntryView } from '../../core/reading/view/entry-view';
import { coalesce } from '../common/coalesce';
import type { WorkspaceProjects } from '../project/projects';
import { findRecordInFile } from '../project/record-in-file';
import type { SourceId } from './entries/entry-actions';
import { readEntry } from './entries/entry-reader';
import { ENTRY_SCHEME, parseEntryUri } from './entries/entry-uri';
import type { OpenPages } from './open-pages';
import { type GuideAddress, parseGuideUri } from './pages/guide-uri';

export interface OpenEntry {
  readonly source: SourceId;
  readonly entry: EntryView;
}

interface SelectingView {
  readonly tree: Pick<vscode.TreeView<unknown>, 'visible' | 'onDidChangeVisibility'>;
  /** @returns false if the view doesn't list the entry */
  select(open: OpenEntry): Promise<boolean>;
  selectGuide?(guide: GuideAddress): Promise<void>;
}

/** Finds the entry whose page, or the record whose file, is in the active tab. */
async function findOpenEntry(projects: WorkspaceProjects): Promise<OpenEntry | undefined> {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  if (!(input instanceof vscode.TabInputCustom || input instanceof vscode.TabInputText)) return undefined;
  const { uri } = input;
  if (uri.scheme === ENTRY_SCHEME) {
    const address = parseEntryUri(uri);
    const page = address && (await readEntry(projects, address));
    const entry = page?.record?.entry ?? page?.shared?.entry;
    return page && entry && { source: (page.owner ?? page.reader).id, entry };
  }
  const found = findRecordInFile(projects, uri);
  return found && { source: found.project.id, entry: found.record.entry };
}

/** @param views in order of preference */
export function selectOpenEntry(
  projects: WorkspaceProjects,
  pages: OpenPages,
  views: readonly SelectingView[],
  log: vscode.LogOutputChannel,
): vscode.Disposable {
  const select = async (): Promise<void> => {
    const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
    const guide = input instanceof vscode.TabInputCustom ? parseGuideUri(input.uri) : undefined;
    for (const view of views) if (guide !== undefined && view.tree.visible) await view.selectGuide?.(guide);
    const open = views.some(({ tree }) => tree.visible) ? await findOpenEntry(projects) : undefined;
    if (open === undefined) return;
    // Selecting a row in a hidden view would open the view.
    for (const view of views) if (view.tree.visible && (await view.select(open))) return;
  };
  const selections = coalesce(() =>
    select().catch((error: unknown) => log.warn(`can't select the open entry: ${getErrorMessage(error)}`)),
  );
  return vscode.Disposable.from(
    new vscode.Disposable(() => selections.close()),
    pages.onDidChooseTab(selections.request),
    ...views.map(({ tree }) => tree.onDidChangeVisibility(selections.request)),
  );
}
