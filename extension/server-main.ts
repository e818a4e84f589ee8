/**
 * The entry point of the language server for `.context` files and rules. Compiling hundreds of patterns would stall
 * every extension, so all of the editor's work on rules happens in this process.
 */

import { v7 as uuid } from 'uuid';
import { TextDocument } from 'vscode-languageserver-textdocument';
import {
  CodeActionKind,
  CodeLensRefreshRequest,
  CodeLensRequest,
  CompletionRequest,
  createConnection,
  type Diagnostic,
  DocumentSymbolRequest,
  FoldingRangeRequest,
  ProposedFeatures,
  TextDocuments,
  TextDocumentSyncKind,
  type InitializeResult,
} from 'vscode-languageserver/node';
import { getErrorMessage, HubError } from '../core/base/errors';
import { waitUntilSafeToExit } from '../core/machine/terminal/exit-guard';
import { diagnose } from '../core/model/context-files/diagnose';
import { formatLocalDate, formatLocalDay } from '../core/model/context-files/entry-input';
import type { ContextDocument } from '../core/model/context-files/model';
import { parseContext } from '../core/model/context-files/parse';
import { getCitationHover, getCitationDefinitions } from './language/citation-features';
import { classifyContextFile, getScanType, type ContextFileKind } from './language/context-file';
import {
  getCompletions,
  getDiagnostics,
  getJoinActions,
  getQuickFixes,
  getFoldingRanges,
  getCodeLenses,
  getReviewActions,
  getFooterDiagnostics,
  getSecretDiagnostics,
  getShareActions,
  getDocumentSymbols,
} from './language/features';
import { getDocumentPath } from './language/rules/document-projects';
import { ConnectedEditor } from './language/rules/editor';
import { TRUST_NOTIFICATION, type WorkspaceTrust } from './language/rules/editor-protocol';
import { RULE_COMMANDS } from './language/rules/quick-fixes';
import { RuleFeatures, type ServerState } from './language/rules/rule-features';
import { SHARES_NOTIFICATION, type ProjectShares } from './language/share-states';
import { serveRuleOperations } from './rules/serve-operations';

/** The pause in typing after which a document is checked. A held key usually repeats faster, about every 33 ms. */
const DEBOUNCE_MS = 40;
/** In Markdown, editors show suggestions only on request or after a trigger character. */
const COMPLETION_OPTIONS = { triggerCharacters: ['#', '*'] };
const CODE_LENS_OPTIONS = { resolveProvider: true };

const connection = createConnection(ProposedFeatures.all);
const documents = new TextDocuments(TextDocument);
const shares = new Map<string, ProjectShares>();
const pendingChecks = new Map<string, NodeJS.Timeout>();
let editor = new ConnectedEditor(connection);
const shutdown = new AbortController();
const server: ServerState = {
  getEditor: () => editor,
  recheck: scheduleDiagnostics,
  isBusy: () => pendingChecks.size > 0,
  signal: shutdown.signal,
};
const rules = new RuleFeatures(connection, server);
const operations = serveRuleOperations(connection, rules.projects, server);

interface ParsedFile {
  readonly text: TextDocument;
  readonly file: ContextFileKind;
  readonly document: ContextDocument;
}

/** A cache of parsed documents, which ensures that each document version is parsed only once. */
const parseCache = new Map<string, { readonly version: number; readonly parsed: ParsedFile }>();

function parseFile(uri: string): ParsedFile | undefined {
  const text = documents.get(uri);
  const path = uri.startsWith('file:') ? getDocumentPath(uri) : undefined;
  if (text === undefined || path === undefined) return undefined;
  const cached = parseCache.get(uri);
  if (cached?.version === text.version) return cached.parsed;
  const file = classifyContextFile(path);
  if (file === undefined) return undefined;
  const parsed = { text, file, document: parseContext(getScanType(file), text.getText()) };
  parseCache.set(uri, { version: text.version, parsed });
  return parsed;
}

/** Parses a file that users edit directly. Generated mirror files and archives are skipped. */
function parseEditableFile(uri: string): ParsedFile | undefined {
  const parsed = parseFile(uri);
  return parsed?.file.role === 'own' ? parsed : undefined;
}

function getEntryDiagnostics(text: TextDocument): Diagnostic[] {
  const { document } = parseEditableFile(text.uri) ?? {};
  if (document === undefined) return [];
  return [
    ...getDiagnostics(text, diagnose(document, text.getText())),
    ...getFooterDiagnostics(text, document),
    ...getSecretDiagnostics(text, document),
  ];
}

async function publishDiagnostics(uri: string): Promise<void> {
  const text = documents.get(uri);
  const version = text?.version;
  const ruleDiagnostics = await rules.getDiagnostics(uri).catch((error: unknown) => {
    connection.console.error(`Couldn't check ${uri}: ${getErrorMessage(error)}`);
    return [];
  });
  // The document may have been edited or closed while Git was running. An edit schedules its own check.
  if (text === undefined || documents.get(uri) !== text || text.version !== version) return;
  await connection.sendDiagnostics({ uri, version, diagnostics: [...getEntryDiagnostics(text), ...ruleDiagnostics] });
}

function scheduleDiagnostics(uri: string): void {
  clearTimeout(pendingChecks.get(uri));
  const publish = (): void => {
    pendingChecks.delete(uri);
    void publishDiagnostics(uri);
  };
  pendingChecks.set(uri, setTimeout(publish, DEBOUNCE_MS));
}

connection.onInitialize((params): InitializeResult => {
  editor = new ConnectedEditor(connection, params);
  return {
    capabilities: {
      textDocumentSync: { openClose: true, change: TextDocumentSyncKind.Incremental, save: { includeText: false } },
      codeActionProvider: { codeActionKinds: [CodeActionKind.QuickFix] },
      executeCommandProvider: { commands: Object.values(RULE_COMMANDS) },
      ...(!editor.isExtension && {
        documentSymbolProvider: true,
        foldingRangeProvider: true,
        referencesProvider: true,
        hoverProvider: true,
        definitionProvider: true,
        codeLensProvider: CODE_LENS_OPTIONS,
        completionProvider: COMPLETION_OPTIONS,
      }),
    },
  };
});

// The extension sends us every file. Limit these features to Markdown, so that other languages keep their own.
connection.onInitialized(() => {
  if (!editor.isExtension) return;
  const entryFileOptions = {
    documentSelector: [{ scheme: 'file', language: 'markdown', pattern: '**/.context/**/*.md' }],
  };
  const markdownOptions = { documentSelector: [{ scheme: 'file', pattern: '**/*.{md,mdc,markdown}' }] };
  void connection.client.register(DocumentSymbolRequest.type, entryFileOptions);
  void connection.client.register(FoldingRangeRequest.type, entryFileOptions);
  void connection.client.register(CodeLensRequest.type, { ...markdownOptions, ...CODE_LENS_OPTIONS });
  void connection.client.register(CompletionRequest.type, { ...markdownOptions, ...COMPLETION_OPTIONS });
});

// Stop waiting for the network, and let a write finish.
connection.onShutdown(async () => {
  shutdown.abort(new HubError('going_away', 'The window was closed.'));
  await Promise.all([operations.waitUntilIdle(), waitUntilSafeToExit()]);
});

connection.onDocumentSymbol(({ textDocument }) => {
  const parsed = parseFile(textDocument.uri);
  return parsed && getDocumentSymbols(parsed.text, parsed.document);
});
connection.onFoldingRanges(({ textDocument }) => {
  const parsed = parseFile(textDocument.uri);
  return parsed && getFoldingRanges(parsed.text, parsed.document);
});
connection.onCodeAction(async (params) => {
  const { textDocument, range } = params;
  const ruleActions = await rules.getCodeActions(params);
  const editable = parseEditableFile(textDocument.uri);
  if (editable === undefined) return ruleActions;

  const today = formatLocalDay(new Date());
  const shareActions = editor.isExtension ? getShareActions(editable.text, editable.document, range) : [];
  return [
    ...ruleActions,
    ...getJoinActions(editable.text, editable.document, range),
    ...getQuickFixes(editable.text, editable.document, range, editor.hasEditSnippets),
    ...shareActions,
    ...getReviewActions(editable.text, editable.document, range, today),
  ];
});
connection.onCompletion(({ textDocument, position }) => {
  const editable = parseEditableFile(textDocument.uri);
  if (editable === undefined) return rules.getCompletions(textDocument.uri, position);
  const newEntry = { id: uuid(), date: formatLocalDate(new Date()) };
  return getCompletions(editable.text, editable.document, position, editor.hasCompletionSnippets, newEntry);
});
connection.onCodeLens(({ textDocument }) => {
  const editable = parseEditableFile(textDocument.uri);
  if (editable === undefined) return rules.getCodeLenses(textDocument.uri);
  const project = shares.get(editable.file.root);
  return project === undefined ? [] : getCodeLenses(editable.text, editable.document, project);
});
connection.onCodeLensResolve((lens, token) => (lens.command === undefined ? rules.resolveCodeLens(lens, token) : lens));
connection.onReferences(({ textDocument }, token) => rules.findMatches(textDocument.uri, token));
connection.onHover(({ textDocument, position }) => getCitationHover(documents.get(textDocument.uri), position));
connection.onDefinition(({ textDocument, position }) =>
  getCitationDefinitions(documents.get(textDocument.uri), position),
);
connection.onExecuteCommand((params) => rules.execute(params));
// The rules of known projects are already watched, so this notification only matters for a new project.
connection.onDidChangeWatchedFiles(() => rules.recheckAll());
connection.onNotification(TRUST_NOTIFICATION, (trust: WorkspaceTrust) => {
  editor.trust = trust;
  rules.refreshAll();
});
connection.onNotification(SHARES_NOTIFICATION, (project: ProjectShares) => {
  shares.set(project.root.replaceAll('\\', '/'), project);
  if (editor.capabilities.workspace?.codeLens?.refreshSupport !== true) return;
  void connection.sendRequest(CodeLensRefreshRequest.type);
});

documents.onDidOpen(({ document }) => rules.open(document));
documents.onDidChangeContent(({ document }) => scheduleDiagnostics(document.uri));
documents.onDidSave(({ document }) => rules.onSaved(document.uri));
documents.onDidClose(({ document }) => {
  parseCache.delete(document.uri);
  rules.close(document.uri);
  void connection.sendDiagnostics({ uri: document.uri, diagnostics: [] });
});
documents.listen(connection);
connection.listen();
