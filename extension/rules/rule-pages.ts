/** Shows the page of one of a project's rules, or of a rule in the feed, and keeps it up to date. */
import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { getWarnings } from '../../core/entry/entry-warnings';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { getPersonName } from '../../core/protocol/roles';
import { coalesce } from '../common/coalesce';
import { throttle } from '../common/throttle';
import { findEntry, parseEntryUri, RULE_PAGE_EDITOR } from '../feed/entry-document-provider';
import { createRulePageUri, RULE_PAGE_SCHEME } from '../language/rule-links';
import { isWithinFolder } from '../language/rules/document-projects';
import type { WorkspaceProjects } from '../project/projects';
import { MatchSearch } from './match-search';
import { markdownToHtml, textToHtml, toHtmlDocument } from './page-html';
import type { RuleDetails, RulePageData, RuleReference, UnsavedFile } from './rule-info';
import { type FileRange, OPEN_MATCH_COMMAND, renderRulePage, type RulePageContent } from './rule-page-html';
import { WITHDRAWN_NOTE } from './rule-rows';
import type { WorkspaceRules } from './workspace-rules';

const TYPING_PAUSE_MS = 500;
const DISK_CHANGE_INTERVAL_MS = 2_000;

type Matches = RulePageContent['matches'];

const listUnsavedFiles = (root: string): UnsavedFile[] =>
  vscode.workspace.textDocuments
    .filter(({ isDirty, uri }) => isDirty && uri.scheme === 'file' && isWithinFolder(root, uri.fsPath))
    .map((document) => ({ file: toRelativePath(root, document.uri.fsPath), text: document.getText() }));

interface PageSubject extends Pick<RulePageContent, 'root' | 'warnings'> {
  readonly reference: RuleReference;
  /** What to show if the rule can't be read. */
  readonly fallback: string;
}

interface ShownRule extends PageSubject {
  readonly rule: RulePageData;
}

export async function showRulePage(
  { root, id }: Pick<RuleDetails, 'root' | 'id'>,
  options: vscode.TextDocumentShowOptions = { preview: true },
): Promise<void> {
  const uri = createRulePageUri(id, { root, id });
  await vscode.commands.executeCommand('vscode.openWith', uri, RULE_PAGE_EDITOR, options);
}

/** Opens a match next to the rule's page, so that the list stays in view. */
export async function openRuleMatch({ file, line, column }: FileRange): Promise<void> {
  // Don't go by the active group, which changes only some time after a click on the page.
  const showsPage = ({ activeTab }: vscode.TabGroup): boolean =>
    activeTab?.input instanceof vscode.TabInputWebview ||
    (activeTab?.input instanceof vscode.TabInputCustom && activeTab.input.viewType === RULE_PAGE_EDITOR);
  const { activeTabGroup, all } = vscode.window.tabGroups;
  const viewColumn =
    [activeTabGroup, ...all].find((group) => !showsPage(group))?.viewColumn ?? vscode.ViewColumn.Beside;
  const selection = new vscode.Range(line - 1, column - 1, line - 1, column - 1);
  await vscode.window.showTextDocument(vscode.Uri.file(file), { selection, viewColumn });
}

export class RulePages implements vscode.CustomReadonlyEditorProvider {
  constructor(
    private readonly projects: WorkspaceProjects,
    private readonly workspaceRules: WorkspaceRules,
  ) {}

  register(): vscode.Disposable {
    return vscode.window.registerCustomEditorProvider(RULE_PAGE_EDITOR, this, {
      supportsMultipleEditorsPerDocument: true,
      webviewOptions: { enableFindWidget: true },
    });
  }

  openCustomDocument(uri: vscode.Uri): vscode.CustomDocument {
    return { uri, dispose: () => undefined };
  }

  resolveCustomEditor({ uri }: vscode.CustomDocument, panel: vscode.WebviewPanel): void {
    const { webview } = panel;
    webview.options = { enableCommandUris: [OPEN_MATCH_COMMAND], localResourceRoots: [] };
    let shownHtml = '';
    let shownRule: ShownRule | undefined;
    let isDisposed = false;
    let drawCount = 0;
    let typingTimer: NodeJS.Timeout | undefined;
    let matches: Matches;
    let hasSearched = false;
    const { service } = this.workspaceRules;
    const matchSearch = new MatchSearch(service);
    const search = async ({ root, reference, rule }: ShownRule): Promise<Matches> =>
      // Listing the project's files runs Git.
      vscode.workspace.isTrusted
        ? matchSearch.find({ root, reference, rule, unsaved: listUnsavedFiles(root) })
        : "Matches aren't listed in Restricted Mode.";
    const show = (html: string): void => {
      if (!isDisposed && html !== shownHtml) webview.html = toHtmlDocument((shownHtml = html));
    };
    const showRule = (): void => {
      if (shownRule !== undefined) show(renderRulePage({ ...shownRule, matches }));
    };
    const showInsteadOfRule = (html: string): void => {
      shownRule = undefined;
      show(html);
    };
    // In a large project, files can change faster than it can be searched.
    const searches = coalesce(async () => {
      if (shownRule === undefined || !panel.visible) return;
      matches = await search(shownRule).catch(
        (error: unknown) => `Couldn't search this project. ${getErrorMessage(error)}`,
      );
      hasSearched = true;
      showRule();
    });
    const draw = async (): Promise<void> => {
      const currentDraw = ++drawCount;
      try {
        const subject = await this.findSubject(uri);
        const rule = subject && (await service.call('describe', subject.root, subject.reference));
        if (currentDraw !== drawCount) return;
        if (subject === undefined || rule === undefined) {
          showInsteadOfRule(markdownToHtml(subject?.fallback ?? 'This rule is no longer available.'));
          return;
        }
        if (!hasSearched && rule.checks.length > 0) matches = 'Searching this project…';
        shownRule = { ...subject, rule };
        showRule();
        searches.request();
      } catch (error) {
        if (currentDraw === drawCount)
          showInsteadOfRule(`<p>Couldn't show the rule. ${textToHtml(getErrorMessage(error))}</p>`);
      }
    };
    const diskThrottle = throttle(DISK_CHANGE_INTERVAL_MS, () => void draw());
    const onDiskChange = ({ path, fsPath }: vscode.Uri): void => {
      if (path.includes('/.git/')) return;
      matchSearch.recordChange(fsPath);
      if (panel.visible) diskThrottle.changed();
    };
    // A pattern without a base folder uses the workspace's existing watcher.
    const watcher = vscode.workspace.createFileSystemWatcher('**');
    const listeners = vscode.Disposable.from(
      watcher,
      ...[watcher.onDidCreate, watcher.onDidChange, watcher.onDidDelete].map((subscribe) => subscribe(onDiskChange)),
      // Don't rely on the watcher alone, because it drops events under load and users can disable it.
      vscode.workspace.onDidSaveTextDocument(({ uri: savedUri }) => onDiskChange(savedUri)),
      this.workspaceRules.onDidChange(draw),
      this.projects.onFeedEvent(([, { kind }]) => kind === 'marked' && draw()),
      vscode.workspace.onDidChangeTextDocument(({ document }) => {
        if (!panel.visible || document.uri.scheme !== 'file') return;
        clearTimeout(typingTimer);
        typingTimer = setTimeout(() => void draw(), TYPING_PAUSE_MS);
      }),
      panel.onDidChangeViewState(draw),
    );
    panel.onDidDispose(() => {
      listeners.dispose();
      diskThrottle.close();
      clearTimeout(typingTimer);
      searches.close();
      isDisposed = true;
    });
    void draw();
  }

  private async findSubject(uri: vscode.Uri): Promise<PageSubject | undefined> {
    if (uri.scheme === RULE_PAGE_SCHEME) {
      const query = (tryParseJson(uri.query) ?? {}) as Readonly<Record<string, unknown>>;
      // A diagnostic's link says only where the rule is defined.
      const { file, line } = query;
      const isLink = typeof file === 'string' && typeof line === 'number';
      const { root, id } =
        (isLink ? await this.workspaceRules.service.call('findRule', { file, line }) : undefined) ?? query;
      if (typeof root !== 'string' || typeof id !== 'string') return undefined;
      const state = this.workspaceRules.byRoot(root);
      const isWithdrawn = state?.snapshot.rules.some((rule) => rule.id === id && state.isWithdrawn(rule)) === true;
      const fallback = 'This rule no longer exists, or its file has an error.';
      return { root, reference: { id }, warnings: isWithdrawn ? [WITHDRAWN_NOTE] : [], fallback };
    }
    const address = parseEntryUri(uri);
    const project = address && this.projects.byId(address.source);
    const entry = address && (await findEntry(this.projects, address));
    if (project === undefined || entry === undefined) return undefined;
    const { content, origin, client, received_at: receivedAt } = entry;
    const day = new Date(receivedAt).toLocaleDateString('en-US', { dateStyle: 'medium' });
    const source = `Hub project ${origin}, shared by ${getPersonName(client)} on ${day}`;
    const warnings = getWarnings(project.getReports(entry)).map(({ text }) => text);
    return { root: project.id, reference: { content, origin, source }, warnings, fallback: content };
  }
}
