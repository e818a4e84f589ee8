/** The entry point of the language server for `.context` files. */
import { fileURLToPath } from 'node:url';
import { v7 as uuid } from 'uuid';
import {
  CodeActionKind,
  CodeLensRefreshRequest,
  createConnection,
  ProposedFeatures,
  TextDocuments,
  TextDocumentSyncKind,
  type InitializeResult,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { diagnose } from '../../core/markdown/diagnose';
import { formatLocalDate } from '../../core/markdown/draft';
import type { ContextDocument } from '../../core/markdown/model';
import { parseContext } from '../../core/markdown/parse';
import { classifyContextFile, getScanType, type ContextFileKind } from './context-file';
import {
  getCompletions,
  getDiagnostics,
  getQuickFixes,
  getFoldingRanges,
  getCodeLenses,
  getReviewActions,
  getSecretDiagnostics,
  getDocumentSymbols,
} from './features';
import { SHARES_NOTIFICATION, type ProjectShares } from './share-states';

const connection = createConnection(ProposedFeatures.all);
const documents = new TextDocuments(TextDocument);
const shares = new Map<string, ProjectShares>();
let canRefreshLenses = false;
/** Whether the client supports snippets in completions and in edits. */
let snippets = { completion: false, edit: false };

interface Scanned {
  readonly text: TextDocument;
  readonly file: ContextFileKind;
  readonly document: ContextDocument;
}

/** A cache of parsed documents, which ensures that each document version is parsed only once. */
const scans = new Map<string, { readonly version: number; readonly scanned: Scanned }>();

function scan(uri: string): Scanned | undefined {
  const text = documents.get(uri);
  if (text === undefined || !uri.startsWith('file:')) return undefined;
  const known = scans.get(uri);
  if (known?.version === text.version) return known.scanned;
  const file = classifyContextFile(fileURLToPath(uri));
  if (file === undefined) return undefined;
  const scanned = { text, file, document: parseContext(getScanType(file), text.getText()) };
  scans.set(uri, { version: text.version, scanned });
  return scanned;
}

/** Parses a file that users edit directly. Generated mirror files and archives are skipped. */
function scanOwn(uri: string): Scanned | undefined {
  const scanned = scan(uri);
  return scanned?.file.role === 'truth' ? scanned : undefined;
}

function publishDiagnostics(text: TextDocument): void {
  const { document } = scanOwn(text.uri) ?? {};
  const problems = document === undefined ? [] : getDiagnostics(text, diagnose(document, text.getText()));
  const secrets = document === undefined ? [] : getSecretDiagnostics(text, document);
  void connection.sendDiagnostics({ uri: text.uri, version: text.version, diagnostics: [...problems, ...secrets] });
}

connection.onInitialize(({ capabilities }): InitializeResult => {
  const { workspace, textDocument } = capabilities;
  canRefreshLenses = workspace?.codeLens?.refreshSupport === true;
  snippets = {
    completion: textDocument?.completion?.completionItem?.snippetSupport === true,
    edit: workspace?.workspaceEdit?.snippetEditSupport === true,
  };
  return {
    capabilities: {
      textDocumentSync: TextDocumentSyncKind.Incremental,
      documentSymbolProvider: true,
      foldingRangeProvider: true,
      codeLensProvider: {},
      codeActionProvider: { codeActionKinds: [CodeActionKind.QuickFix] },
      // In Markdown, editors show suggestions only on request or after a trigger character.
      completionProvider: { triggerCharacters: ['#', '*'] },
    },
  };
});

connection.onDocumentSymbol(({ textDocument }) => {
  const scanned = scan(textDocument.uri);
  return scanned && getDocumentSymbols(scanned.text, scanned.document);
});
connection.onFoldingRanges(({ textDocument }) => {
  const scanned = scan(textDocument.uri);
  return scanned && getFoldingRanges(scanned.text, scanned.document);
});
connection.onCodeAction(({ textDocument, range }) => {
  const own = scanOwn(textDocument.uri);
  if (own === undefined) return undefined;
  const today = formatLocalDate(new Date()).slice(0, 'YYYY-MM-DD'.length);
  return [
    ...getQuickFixes(own.text, own.document, range, snippets.edit),
    ...getReviewActions(own.text, own.document, range, today),
  ];
});
connection.onCompletion(({ textDocument, position }) => {
  const own = scanOwn(textDocument.uri);
  const fresh = { id: uuid(), date: formatLocalDate(new Date()) };
  return own && getCompletions(own.text, own.document, position, snippets.completion, fresh);
});
connection.onCodeLens(({ textDocument }) => {
  const own = scanOwn(textDocument.uri);
  const project = own && shares.get(own.file.root);
  return own === undefined || project === undefined ? [] : getCodeLenses(own.text, own.document, project);
});
connection.onNotification(SHARES_NOTIFICATION, (project: ProjectShares) => {
  shares.set(project.root.replaceAll('\\', '/'), project);
  if (canRefreshLenses) void connection.sendRequest(CodeLensRefreshRequest.type);
});

documents.onDidChangeContent(({ document }) => publishDiagnostics(document));
documents.onDidClose(({ document }) => {
  scans.delete(document.uri);
  void connection.sendDiagnostics({ uri: document.uri, diagnostics: [] });
});
documents.listen(connection);
connection.listen();
