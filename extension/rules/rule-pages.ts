/** Shows the page of one of a project's rules, or of a rule in the feed, and keeps it up to date. */

import * as vscode from 'vscode';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { getWarnings } from '../../core/model/entry/entry-warnings';
import { formatAuthor } from '../../core/model/entry/untrusted-text';
import { getPersonName } from '../../core/model/protocol/roles';
import type { ConversationData } from '../../core/reading/page/page-data';
import { coalesce } from '../common/coalesce';
import { findHistory } from '../feed/entries/entry-page';
import { findReader } from '../feed/entries/entry-reader';
import { parseEntryUri, RULE_PAGE_EDITOR } from '../feed/entries/entry-uri';
import { openConversationPage } from '../feed/pages/conversation-pages';
import { loadConversation, type PageServices } from '../feed/pages/load-conversation';
import { onDidChangeQuestions, toShownPage } from '../feed/pages/page-editor';
import { getPlace, onDidChangePlace, type RequestedPlace } from '../feed/pages/page-places';
import { createRulePageUri, RULE_PAGE_SCHEME } from '../language/rule-links';
import { isWithinFolder } from '../language/rules/document-projects';
import type { RuleDetails, RulePageData, RuleReference } from './rule-info';
import { type FileRange, PAGE_COMMANDS, layOutRule, type RulePageContent } from './rule-layout';
import { WITHHELD_NOTE } from './rule-rows';
import type { WorkspaceRules } from './workspace-rules';

interface PageSubject extends Pick<RulePageContent, 'root' | 'details' | 'warnings'> {
  /** For a rule in the feed. */
  readonly conversation?: ConversationData;
  readonly place?: RequestedPlace | undefined;
  readonly reference: RuleReference;
  /** What to show if the rule can't be read. */
  readonly fallback: string;
}

interface ShownRule extends PageSubject {
  readonly rule: RulePageData;
}

const parsePageQuery = ({ query }: vscode.Uri): Readonly<Record<string, unknown>> =>
  (tryParseJson(query) ?? {}) as Readonly<Record<string, unknown>>;

export async function showRulePage(
  { root, id }: Pick<RuleDetails, 'root' | 'id'>,
  options: vscode.TextDocumentShowOptions = { preview: true },
): Promise<void> {
  const uri = createRulePageUri(id, { root, id });
  await vscode.commands.executeCommand('vscode.openWith', uri, RULE_PAGE_EDITOR, options);
}

export async function closeRulePages({ root, id, path }: RuleDetails): Promise<void> {
  const showsRule = ({ input }: vscode.Tab): boolean => {
    if (!(input instanceof vscode.TabInputCustom) || input.uri.scheme !== RULE_PAGE_SCHEME) return false;
    const query = parsePageQuery(input.uri);
    return query['file'] === path || (query['root'] === root && query['id'] === id);
  };
  const { tabGroups } = vscode.window;
  await tabGroups.close(tabGroups.all.flatMap(({ tabs }) => tabs.filter(showsRule)));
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

function explainFailedSearch(error: unknown): string {
  const isUntrusted = error instanceof HubError && error.code === 'forbidden';
  return `${isUntrusted ? '' : "Couldn't search this project. "}${getErrorMessage(error)}`;
}

export class RulePages implements vscode.CustomReadonlyEditorProvider {
  constructor(
    private readonly services: PageServices,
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
    let shownRule: ShownRule | undefined;
    let drawCount = 0;
    let matches: RulePageContent['matches'];
    /** The checks and globs that `matches` is for. Undefined if the project has to be searched again. */
    let searchKey: string | undefined;
    const { operations } = this.workspaceRules;
    const cancellation = new vscode.CancellationTokenSource();

    const page = openConversationPage(uri, panel, { commands: PAGE_COMMANDS });
    const showRule = (): void => {
      if (shownRule === undefined) return;
      const article = { ...layOutRule({ ...shownRule, matches }), conversation: shownRule.conversation };
      page.show(toShownPage({ article, markdown: '' }, shownRule.place));
    };
    const showInsteadOfRule = (text: string): void => {
      shownRule = undefined;
      searchKey = undefined;
      page.show(toShownPage(text, undefined));
    };

    // Run one search at a time, because in a large project, files can be saved faster than it can be searched.
    const searches = coalesce(async () => {
      if (shownRule === undefined || !panel.visible) return;
      const { root, reference, rule } = shownRule;
      const key = JSON.stringify([rule.checks, rule.globs]);
      if (key === searchKey) return;
      searchKey = key;
      matches = await operations.findMatches(root, reference, cancellation.token).catch(explainFailedSearch);
      showRule();
    });
    const searchAgain = (): void => {
      searchKey = undefined;
      searches.request();
    };

    const draw = async (): Promise<void> => {
      const currentDraw = ++drawCount;
      try {
        const subject = await this.findSubject(uri);
        const rule = subject && (await operations.call('describe', subject.root, subject.reference));
        if (currentDraw !== drawCount) return;
        if (subject === undefined || rule === undefined) {
          showInsteadOfRule(subject?.fallback ?? 'This rule is no longer available.');
          return;
        }
        if (shownRule === undefined && rule.checks.length > 0) matches = 'Searching this project…';
        shownRule = { ...subject, rule };
        showRule();
        searches.request();
      } catch (error) {
        if (currentDraw === drawCount) showInsteadOfRule(`Couldn't show the rule. ${getErrorMessage(error)}`);
      }
    };

    let wasVisible = panel.visible;
    const listeners = vscode.Disposable.from(
      vscode.workspace.onDidSaveTextDocument(({ uri: { fsPath } }) => {
        if (shownRule !== undefined && isWithinFolder(shownRule.root, fsPath)) searchAgain();
      }),
      vscode.workspace.onDidGrantWorkspaceTrust(searchAgain),
      this.workspaceRules.onDidChange(draw),
      onDidChangePlace((key) => key === uri.toString() && draw()),
      onDidChangeQuestions(this.services.view, uri, () => void draw()),
      this.services.projects.onFeedEvent(([, { kind }]) => kind !== 'gone' && draw()),
      panel.onDidChangeViewState(() => {
        // Other programs may have changed files while the page was hidden.
        if (panel.visible && !wasVisible) searchAgain();
        wasVisible = panel.visible;
      }),
    );
    panel.onDidDispose(() => {
      listeners.dispose();
      searches.close();
      cancellation.cancel();
    });
    void draw();
  }

  private async findSubject(uri: vscode.Uri): Promise<PageSubject | undefined> {
    if (uri.scheme === RULE_PAGE_SCHEME) {
      const query = parsePageQuery(uri);
      // A diagnostic's link says only where the rule is defined.
      const { file, line } = query;
      const isLink = typeof file === 'string' && typeof line === 'number';
      const { root, id } =
        (isLink ? await this.workspaceRules.operations.call('findRule', { file, line }) : undefined) ?? query;
      if (typeof root !== 'string' || typeof id !== 'string') return undefined;
      const details = await this.workspaceRules.operations.call('getRule', root, id);
      const isWithheld = details !== undefined && this.workspaceRules.byRoot(root)?.isWithheld(details) === true;
      const fallback = 'This rule no longer exists, or its file has an error.';
      return { root, reference: { id }, details, warnings: isWithheld ? [WITHHELD_NOTE] : [], fallback };
    }

    const address = parseEntryUri(uri);
    const project = address && (await findReader(this.services.projects, address.source));
    const history = address && project && (await findHistory(project.openCatalog(), address));
    if (project === undefined || history === undefined) return undefined;

    const { content, origin, client, received_at: receivedAt } = history.newest;
    const { held, flag, replaced_for } = history.entry;
    const day = new Date(receivedAt).toLocaleDateString('en-US', { dateStyle: 'medium' });
    const source = `Hub project ${origin}, shared by ${formatAuthor(getPersonName(client))} on ${day}`;
    const warnings = getWarnings({ held, flag, replaced_for }).map(({ text }) => text);
    const place = getPlace(uri);
    const conversation = (await loadConversation(this.services, project, history.entry, place)).layOut();
    return {
      root: project.id,
      reference: { content, origin, source },
      warnings,
      conversation,
      place,
      fallback: content,
    };
  }
}
