/** Provides entries' pages and versions as read-only documents. */
import * as vscode from 'vscode';
import { throttle } from '../common/throttle';
import { setContext } from '../common/vscode-helpers';
import type { WorkspaceProjects } from '../project/projects';
import { findLocalAddress, listCopyTargets } from './entry-actions';
import { renderVersion, VERSION_SCHEME } from './entry-diff';
import { readEntry } from './entry-reader';
import { renderEntry } from './entry-renderer';
import { ENTRY_SCHEME, type EntryAddress, MISSING_ENTRY_MESSAGE, parseEntryUri } from './entry-uri';
import { followPageLinks, isPageLink } from './page-links';

const REFRESH_MS = 300;

async function renderPage(projects: WorkspaceProjects, uri: vscode.Uri): Promise<string | undefined> {
  if (isPageLink(uri)) return '';
  const address = parseEntryUri(uri);
  const entry = address && (await readEntry(projects, address));
  return entry && renderEntry(entry);
}

/** Decides which buttons the title bar of each open page has. */
function updateTitleActions(projects: WorkspaceProjects): void {
  const uris = vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .flatMap(({ input }) =>
      input instanceof vscode.TabInputCustom || input instanceof vscode.TabInputText ? input.uri : [],
    )
    .filter(({ scheme }) => scheme === ENTRY_SCHEME);
  const listPaths = (isOffered: (address: EntryAddress) => boolean): string[] =>
    uris.filter((uri) => [parseEntryUri(uri) ?? []].flat().some(isOffered)).map(({ path }) => path);
  setContext(
    'ctxHub.editablePages',
    listPaths((address) => findLocalAddress(projects, address.source, address) !== undefined),
  );
  setContext(
    'ctxHub.copyablePages',
    listPaths(({ source, origin }) => listCopyTargets(projects, source, origin).length > 0),
  );
}

/** Open documents follow edits, retractions and flags. */
function provideScheme(projects: WorkspaceProjects, scheme: string, render: typeof renderPage): vscode.Disposable {
  const changeEmitter = new vscode.EventEmitter<vscode.Uri>();
  const refreshThrottle = throttle(REFRESH_MS, () => {
    for (const { uri } of vscode.workspace.textDocuments) if (uri.scheme === scheme) changeEmitter.fire(uri);
  });
  return vscode.Disposable.from(
    changeEmitter,
    projects.onFeedEvent(refreshThrottle.changed),
    projects.onDidChange(refreshThrottle.changed),
    new vscode.Disposable(refreshThrottle.close),
    vscode.workspace.registerTextDocumentContentProvider(scheme, {
      onDidChange: changeEmitter.event,
      provideTextDocumentContent: async (uri) => (await render(projects, uri)) ?? MISSING_ENTRY_MESSAGE,
    }),
  );
}

export const provideDocuments = (projects: WorkspaceProjects): vscode.Disposable =>
  vscode.Disposable.from(
    provideScheme(projects, ENTRY_SCHEME, renderPage),
    provideScheme(projects, VERSION_SCHEME, renderVersion),
    projects.onDidChange(() => updateTitleActions(projects)),
    vscode.window.tabGroups.onDidChangeTabs(() => updateTitleActions(projects)),
    followPageLinks(projects),
  );
