/** The extension entry point: creates the services and wires them together. */

import path from 'node:path';
import * as vscode from 'vscode';
import { getErrorMessage } from '../core/base/errors';
import { repairMergeDriver } from '../core/client/project/merge-driver-setup';
import { watchFiles } from '../core/machine/files/file-watch';
import { setGitCondition } from '../core/machine/git/process';
import { setEditorProxy } from '../core/machine/proxy-settings';
import { waitUntilSafeToExit } from '../core/machine/terminal/exit-guard';
import { FileEntries } from './code/file-entries';
import { AgentServers } from './commands/agents/agent-servers';
import { createCommandTable } from './commands/command-table';
import type { App } from './commands/common/app';
import { completeWalkthroughStep } from './commands/common/walkthrough';
import { serveReplyBoxes } from './commands/conversation/reply-box';
import { openSentLink } from './commands/entries/entry-links';
import { offerOneFileOnBranch } from './commands/hubs/one-file-offer';
import { offerFirstImport } from './commands/import/import-entries';
import { watchImports } from './commands/import/stale-imports';
import { EditorGit } from './common/editor-git';
import { provideRowBadges } from './common/row-badges';
import { registerCommands, setContext, showWarning } from './common/vscode-helpers';
import { provideVersionDocuments } from './feed/entries/version-documents';
import { provideEntryWarnings } from './feed/entry-warning-lenses';
import { FeedController } from './feed/feed-controller';
import { FeedView } from './feed/feed-view';
import { OpenPages } from './feed/open-pages';
import { selectOpenEntry } from './feed/open-selection';
import { provideEntryPages } from './feed/pages/entry-renderer';
import { provideGuidePages } from './feed/pages/guide-renderer';
import { ProjectsView } from './feed/projects-view';
import { watchDocuments } from './feed/rows/document-items';
import { type MenuManifest, RowActions } from './feed/rows/row-actions';
import { WhatsNew } from './feed/whats-new/whats-new';
import { HubService } from './hub/hub-service';
import { LanguageService } from './language/client';
import type { Project } from './project/project';
import { WorkspaceProjects } from './project/projects';
import { watchSetupStep } from './project/setup-step';
import { watchSignInExpiry } from './project/sign-in-expiry';
import { StatusBar } from './project/status-bar';
import { watchDecisionLogs } from './records/log-diagnostics';
import { provideRecordLenses } from './records/record-lenses';
import { RecordsView } from './records/records-view';
import { createRulesFeature } from './rules/rules-feature';
import { provideTextsInFile } from './share/changed-entry';
import { provideDocumentHints } from './share/document-hints';
import { provideDocumentLenses } from './share/document-lenses';
import { EntryDocuments } from './share/entry-documents';
import { provideMentionCompletion } from './share/mention-completion';
import { Sharing } from './share/sharing';
import { provideWritingView } from './share/writing-view';

declare const CTX_VERSION: string;

/** Extension internals that are exposed to tests as read-only values. */
export interface ExtensionParts extends Pick<App, 'view' | 'projectsView' | 'projects' | 'rules'> {
  readonly recordsView: RecordsView;
  readonly statusBar: StatusBar;
  readonly agentServers: AgentServers;
}

let shutDown: (() => Promise<unknown>) | undefined;

/** Updates the context keys that control which menu items are shown. */
function updateContextKeys({ all }: WorkspaceProjects): void {
  const setContextIfAnyProject = (key: `ctxHub.${string}`, test: (project: Project) => boolean): void =>
    setContext(key, all.some(test));
  setContextIfAnyProject('ctxHub.hasContext', ({ hasContent }) => hasContent);
  setContextIfAnyProject('ctxHub.hasRecords', ({ records }) => records.all.length > 0);
  setContextIfAnyProject(
    'ctxHub.canMirror',
    ({ connection, records }) =>
      (connection === undefined || connection.isLocal) && !records.all.some(({ entry }) => entry.mirrored),
  );
  setContextIfAnyProject('ctxHub.connected', ({ connection }) => connection !== undefined);
  setContextIfAnyProject('ctxHub.usesLocalHub', ({ connection }) => connection?.isLocal === true);
  setContext('ctxHub.allConnected', all.length > 0 && all.every(({ connection }) => connection !== undefined));
}

/** Connects to the local hub when another window or a terminal starts it, and restarts the hub after a crash. */
function watchLocalHub({ context, hub, projects }: App): void {
  const reconnect = async (): Promise<void> => {
    if ((await hub.find()) !== undefined) await projects.refreshAll();
  };
  // VS Code's watcher can miss a folder that doesn't exist yet, as on the first run.
  const stopWatching = watchFiles([path.join(hub.dataDir, 'hub.json')], () => void reconnect());
  context.subscriptions.push({ dispose: stopWatching });
  projects.onDidChange((project) => {
    const { status } = project ?? {};
    const isLocal = status?.kind === 'connected' && status.connection.isLocal;
    if (isLocal && status.sync.phase === 'waiting') void hub.restartIfCrashed();
  });
}

/**
 * Starts the local hub if a workspace project uses it. Failures are only logged, since the user may not need the hub
 * yet.
 */
async function startLocalHubIfUsed({ hub, projects, log }: App): Promise<void> {
  try {
    await hub.addCliToPath();
    const localHubId = await hub.localId();
    if (localHubId === undefined || !projects.all.some(({ connection }) => connection?.hubId === localHubId)) return;
    const runningHub = await hub.find();
    if (runningHub !== undefined) void hub.offerRestart(runningHub);
    else if ((await hub.startOnDemand()) !== undefined) await projects.refreshAll();
  } catch (error) {
    log.error(`failed to start the local hub: ${getErrorMessage(error)}`);
  }
}

/** Repairs each project's Git merge driver, which may refer to a folder that an update of the extension has removed. */
function repairMergeDrivers({ all }: WorkspaceProjects): void {
  if (vscode.workspace.isTrusted) for (const { paths } of all) repairMergeDriver(paths.root);
}

/**
 * Applies VS Code's proxy settings to hub connections, now and on each change. Those connections don't use the HTTP
 * modules that VS Code patches.
 */
function watchProxySettings(): vscode.Disposable {
  const apply = (): void => {
    const settings = vscode.workspace.getConfiguration('http');
    setEditorProxy({
      proxy: settings.get('proxy'),
      noProxy: settings.get('noProxy'),
      proxySupport: settings.get('proxySupport'),
    });
  };
  apply();
  return vscode.workspace.onDidChangeConfiguration((event) => event.affectsConfiguration('http') && apply());
}

export async function activate(context: vscode.ExtensionContext): Promise<ExtensionParts> {
  const { subscriptions, workspaceState, extensionPath } = context;

  setGitCondition(() => vscode.workspace.isTrusted);
  const editorGit = new EditorGit(context.environmentVariableCollection);
  await editorGit.find();

  const log = vscode.window.createOutputChannel('ctx Hub', { log: true });
  const hub = new HubService(context, log, CTX_VERSION);
  const projects = new WorkspaceProjects(log, hub);
  const sharing = new Sharing(hub, workspaceState, log, projects);
  const documents = new EntryDocuments(context.globalStorageUri, projects, log);
  const statusBar = new StatusBar(projects);
  const view = new FeedView(projects, (counts) => statusBar.setCounts(counts));
  const languageService = new LanguageService(path.join(extensionPath, 'dist', 'language-server.js'), log);
  const rules = createRulesFeature(context, { projects, view }, languageService, log);
  const feed = new FeedController(view, projects, { ...rules, workspaceState, log });
  const projectsView = new ProjectsView(projects, view, feed, log);
  const recordsView = new RecordsView(projects, view);
  const fileEntries = new FileEntries(projects);
  const pages = new OpenPages(projects, feed, log);
  const rowActions = new RowActions(context.extension.packageJSON as MenuManifest);
  const whatsNew = new WhatsNew({ projects, view, feed, log, rowActions, extensionUri: context.extensionUri });

  const app: App = {
    rules,
    context,
    log,
    projects,
    view,
    feed,
    pages,
    whatsNew,
    projectsView,
    fileEntries,
    hub,
    sharing,
    documents,
  };

  const agentServers = new AgentServers(projects, hub, log);
  editorGit.onDidChange(() => {
    agentServers.refresh();
    void languageService.restart();
  });
  projects.onDidChange((project) => {
    updateContextKeys(projects);
    if (project === undefined) {
      repairMergeDrivers(projects);
      return;
    }
    void languageService.notifyShares({
      root: project.paths.root,
      project: project.origin,
      states: project.shares.states,
    });
  });
  sharing.onDidShare((project) => {
    setContext('ctxHub.hasShared', true);
    completeWalkthroughStep(app, 'share');
    void offerFirstImport(app, project);
    void offerOneFileOnBranch(app, project);
  });
  rules.workspace.onDidChange(() => feed.reloadReadStates());
  shutDown = () => Promise.all([feed.flush(), projects.close(), languageService.close()]);
  watchLocalHub(app);

  const handleUri = (uri: vscode.Uri): void => {
    if (uri.path === '/join') void vscode.commands.executeCommand('ctxHub.connect', uri.query);
    else openSentLink(app, uri).catch((error: unknown) => showWarning(getErrorMessage(error)));
  };
  const onTrustGranted = async (): Promise<void> => {
    await editorGit.find();
    await projects.refreshAll();
    repairMergeDrivers(projects);
    await startLocalHubIfUsed(app);
  };

  subscriptions.push(
    log,
    editorGit,
    projects,
    view,
    feed,
    statusBar,
    languageService,
    agentServers.register(),
    projectsView,
    fileEntries,
    provideRowBadges(),
    watchSetupStep(projects, hub),
    pages,
    whatsNew,
    provideEntryPages({ projects, view }, vscode.Uri.joinPath(context.extensionUri, 'dist')),
    provideGuidePages(projects, vscode.Uri.joinPath(context.extensionUri, 'dist')),
    serveReplyBoxes(app),
    provideVersionDocuments(projects),
    provideWritingView(),
    documents,
    provideDocumentLenses(documents, projects, hub),
    provideDocumentHints(documents, log),
    provideMentionCompletion(documents, projects),
    provideTextsInFile(),
    watchDocuments(documents, projects, (rows) => view.showDocuments(rows), log),
    recordsView,
    provideRecordLenses(projects),
    provideEntryWarnings(projects),
    registerCommands(createCommandTable(app), log),
    selectOpenEntry(projects, pages, [recordsView, projectsView], log),
    watchImports(app),
    watchDecisionLogs(app.projects, app.log),
    watchProxySettings(),
    watchSignInExpiry(projects),
    vscode.window.registerUriHandler({ handleUri }),
    vscode.workspace.onDidGrantWorkspaceTrust(onTrustGranted),
  );

  await projects.update();

  if (vscode.workspace.isTrusted) void startLocalHubIfUsed(app);
  return { view, projectsView, recordsView, projects, rules, statusBar, agentServers };
}

export async function deactivate(): Promise<void> {
  await Promise.all([shutDown?.(), waitUntilSafeToExit()]);
}
