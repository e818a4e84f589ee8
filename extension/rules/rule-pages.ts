/** Shows the page of one of a project's rules, or of a rule in the feed, and keeps it up to date. */

import * as vscode from 'vscode';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { tryParseJson } from '../../core/base/try-parse-json';
import { getWarnings } from '../../core/model/entry/entry-warnings';
import { formatAuthor } from '../../core/model/entry/untrusted-text';
import { getPersonName } from '../../core/model/protocol/roles';
import type { ConversationData } from '../../core/reading/page/page-data';
import { findHistory } from '../feed/entries/entry-page';
import { findReader } from '../feed/entries/entry-reader';
import { parseEntryUri, RULE_PAGE_EDITOR } from '../feed/entries/entry-uri';
import { loadConversation, onDidChangeQuestions, type PageServices } from '../feed/pages/load-conversation';
import { type OpenPage, type PageLoader, providePages } from '../feed/pages/page-editor';
import type { RequestedPlace } from '../feed/pages/page-places';
import { SlowLookup } from '../feed/pages/slow-lookup';
import { createRulePageUri, RULE_PAGE_SCHEME } from '../language/rule-links';
import type { RuleDetails, RulePageData, RuleReference } from './rule-info';
import { type FileRange, PAGE_COMMANDS, layOutRule, type RulePageContent } from './rule-layout';
import { WITHHELD_NOTE } from './rule-rows';
import type { WorkspaceRules } from './workspace-rules';

interface PageSubject extends Pick<RulePageContent, 'root' | 'details' | 'warnings'> {
  /** For a rule in the feed. */
  readonly conversation?: ConversationData;
  readonly reference: RuleReference;
  /** What to show if the rule can't be read. */
  readonly fallback: string;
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

async function findSubject(
  services: PageServices,
  workspaceRules: WorkspaceRules,
  uri: vscode.Uri,
  place: RequestedPlace | undefined,
): Promise<PageSubject | undefined> {
  if (uri.scheme === RULE_PAGE_SCHEME) {
    const query = parsePageQuery(uri);
    // A diagnostic's link says only where the rule is defined.
    const { file, line } = query;
    const isLink = typeof file === 'string' && typeof line === 'number';
    const { root, id } =
      (isLink ? await workspaceRules.operations.call('findRule', { file, line }) : undefined) ?? query;
    if (typeof root !== 'string' || typeof id !== 'string') return undefined;
    const details = await workspaceRules.operations.call('getRule', root, id);
    const isWithheld = details !== undefined && workspaceRules.byRoot(root)?.isWithheld(details) === true;
    const fallback = 'This rule no longer exists, or its file has an error.';
    return { root, reference: { id }, details, warnings: isWithheld ? [WITHHELD_NOTE] : [], fallback };
  }

  const address = parseEntryUri(uri);
  const project = address && (await findReader(services.projects, address.source));
  const history = address && project && (await findHistory(project.openCatalog(), address));
  if (project === undefined || history === undefined) return undefined;

  const { content, origin, client, received_at: receivedAt } = history.newest;
  const { held, flag, replaced_for } = history.entry;
  const day = new Date(receivedAt).toLocaleDateString('en-US', { dateStyle: 'medium' });
  const source = `Hub project ${origin}, shared by ${formatAuthor(getPersonName(client))} on ${day}`;
  const warnings = getWarnings({ held, flag, replaced_for }).map(({ text }) => text);
  const conversation = (await loadConversation(services, project, history.entry, place)).layOut();
  return { root: project.id, reference: { content, origin, source }, warnings, conversation, fallback: content };
}

function createRuleLoader(services: PageServices, workspaceRules: WorkspaceRules, page: OpenPage): PageLoader {
  const { uri, panel, redraw } = page;
  const { operations } = workspaceRules;
  const cancellation = new vscode.CancellationTokenSource();
  const search = new SlowLookup<Pick<RulePageContent, 'matches'>>(0, redraw);
  /** The checks and globs that the last search was for. */
  let searchKey: string | undefined;
  let found: Pick<RulePageContent, 'matches'> | undefined;

  async function findMatches(
    { root, reference }: PageSubject,
    rule: RulePageData,
  ): Promise<RulePageContent['matches']> {
    if (rule.checks.length === 0) return undefined;
    const key = JSON.stringify([rule.checks, rule.globs]);
    if (key !== searchKey) search.invalidate();
    searchKey = key;
    const lookUp = async () => ({
      matches: await operations.findMatches(root, reference, cancellation.token).catch(explainFailedSearch),
    });
    // A hidden page searches again when it is shown.
    if (panel.visible) found = await search.get(lookUp);
    return found === undefined ? 'Searching this project…' : found.matches;
  }

  return {
    async load(place) {
      const subject = await findSubject(services, workspaceRules, uri, place);
      if (subject === undefined) return 'This rule is no longer available.';
      const rule = await operations.call('describe', subject.root, subject.reference);
      if (rule === undefined) return subject.fallback;
      const article = layOutRule({ ...subject, rule, matches: await findMatches(subject, rule) });
      return { article: { ...article, conversation: subject.conversation }, markdown: '' };
    },
    invalidate: () => search.invalidate(),
    subscriptions: [
      new vscode.Disposable(() => cancellation.cancel()),
      vscode.workspace.onDidGrantWorkspaceTrust(() => {
        search.invalidate();
        redraw();
      }),
      workspaceRules.onDidChange(redraw),
      services.projects.onFeedEvent(([, { kind }]) => kind !== 'gone' && redraw()),
      onDidChangeQuestions(services, uri, redraw),
    ],
  };
}

export const provideRulePages = (services: PageServices, workspaceRules: WorkspaceRules): vscode.Disposable =>
  providePages({
    editor: RULE_PAGE_EDITOR,
    noun: 'rule',
    commands: PAGE_COMMANDS,
    createLoader: (page) => createRuleLoader(services, workspaceRules, page),
  });
