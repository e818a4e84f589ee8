/** Starts the language server when an open file has something to check or a view needs rules, and shows the server's prompts. */

import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { LanguageClient, State, TransportKind } from 'vscode-languageclient/node';
import { getErrorMessage, HubError } from '../../core/base/errors';
import { hasRuleFiles } from '../../core/client/rules/has-rule-files';
import { classifyContextFile } from './context-file';
import { linkToRulePages } from './rule-links';
import { findEnclosingProjects, getDocumentPath } from './rules/document-projects';
import {
  ASK_REASON_REQUEST,
  type ExtensionOptions,
  type LocationList,
  OPEN_RULE_COMMAND,
  OPERATION_REQUEST,
  type OperationRequest,
  type OperationResponse,
  RULES_CHANGED_NOTIFICATION,
  SHOW_MATCHES_COMMAND,
  type ReasonPrompt,
  SHOW_LOCATIONS_NOTIFICATION,
  TRUST_NOTIFICATION,
  type WorkspaceTrust,
} from './rules/editor-protocol';
import type { OpenArguments } from './rules/quick-fixes';
import { SHARES_NOTIFICATION, type ProjectShares } from './share-states';

type Symbols = vscode.DocumentSymbol[] | vscode.SymbolInformation[] | null | undefined;

/** Keeps only the symbols for list items, because VS Code already shows Markdown headings in the outline. */
function withoutHeadings(symbols: Symbols): vscode.DocumentSymbol[] {
  return (symbols ?? []).flatMap((symbol) => {
    if (!('children' in symbol)) return [];
    const isItem = symbol.kind === vscode.SymbolKind.Constant || symbol.kind === vscode.SymbolKind.Boolean;
    return isItem ? [symbol] : withoutHeadings(symbol.children);
  });
}

/** Diagnostic codes that every new entry triggers until it is filled in. */
const INCOMPLETE_CODES: readonly unknown[] = ['missing-field', 'placeholder'];
/** Matches the first line of an entry: a heading such as `## Title`, or a task such as `- [ ] Title`. */
const ENTRY_START = /^(?:#{1,3} |- \[)/;

type ShowDiagnostics = (uri: vscode.Uri, diagnostics: vscode.Diagnostic[]) => void;

function findEntryStart(document: vscode.TextDocument, line: number): number {
  let start = Math.min(line, document.lineCount - 1);
  while (start > 0 && !ENTRY_START.test(document.lineAt(start).text)) start--;
  return start;
}

/**
 * Suppresses empty-field warnings until the cursor leaves the entry, so the user has a chance to fill in the fields.
 */
class DeferredDiagnostics implements vscode.Disposable {
  private readonly latestByUri = new Map<
    string,
    { readonly diagnostics: vscode.Diagnostic[]; readonly show: ShowDiagnostics }
  >();
  /** The file and first line of the entry under the cursor. */
  private cursorEntry = '';
  private readonly selectionListener = vscode.window.onDidChangeTextEditorSelection(
    ({ textEditor: { document, selection } }) => {
      const uri = document.uri.toString();
      const latestDiagnostics = this.latestByUri.get(uri);
      if (latestDiagnostics === undefined) return;
      const entryKey = `${uri}#${findEntryStart(document, selection.active.line)}`;
      if (entryKey === this.cursorEntry) return;
      this.cursorEntry = entryKey;
      this.show(document.uri, latestDiagnostics.diagnostics, latestDiagnostics.show);
    },
  );

  show(uri: vscode.Uri, diagnostics: vscode.Diagnostic[], show: ShowDiagnostics): void {
    if (!diagnostics.some(({ code }) => INCOMPLETE_CODES.includes(code))) {
      this.latestByUri.delete(uri.toString());
      return show(uri, diagnostics);
    }

    this.latestByUri.set(uri.toString(), { diagnostics, show });
    const editor = vscode.window.activeTextEditor;
    if (editor?.document.uri.toString() !== uri.toString()) return show(uri, diagnostics);

    const { document, selection } = editor;
    const cursorEntryStart = findEntryStart(document, selection.active.line);
    const isDeferred = ({ code, range }: vscode.Diagnostic): boolean =>
      INCOMPLETE_CODES.includes(code) && findEntryStart(document, range.start.line) === cursorEntryStart;
    show(
      uri,
      diagnostics.filter((diagnostic) => !isDeferred(diagnostic)),
    );
  }

  dispose(): void {
    this.selectionListener.dispose();
  }
}

function needsServer({ uri }: vscode.TextDocument): boolean {
  const file = getDocumentPath(uri.toString());
  if (file === undefined) return false;
  if (classifyContextFile(file) !== undefined || /\/\.context\/rules(?:\/|\.yml$)/.test(uri.path)) return true;
  try {
    return findEnclosingProjects(file).some(hasRuleFiles);
  } catch (error) {
    if (error instanceof HubError) return false;
    throw error;
  }
}

function readTrust(): WorkspaceTrust {
  const { isTrusted, workspaceFolders = [] } = vscode.workspace;
  return { trustedFolders: isTrusted ? workspaceFolders.map(({ uri }) => uri.fsPath) : [] };
}

async function askReason({ title, prompt }: ReasonPrompt): Promise<string | null> {
  const validateInput = (text: string): string | undefined => (text.trim() === '' ? 'Enter a reason.' : undefined);
  // A rule's page can take the focus back after a click on its button.
  const options = { title, prompt, placeHolder: 'Reason', validateInput, ignoreFocusOut: true };
  return (await vscode.window.showInputBox(options)) ?? null;
}

export class LanguageService implements vscode.Disposable {
  private readonly client: LanguageClient;
  private readonly deferredDiagnostics = new DeferredDiagnostics();
  private readonly shares = new Map<string, ProjectShares>();
  private readonly listeners: vscode.Disposable;
  private startPromise: Promise<void> | undefined;
  private isClosed = false;
  private readonly rulesEmitter = new vscode.EventEmitter<string | undefined>();
  /**
   * Fires with a project's root, or undefined if the server has just started, so that every project's rules need
   * loading.
   */
  readonly onDidChangeRules = this.rulesEmitter.event;

  constructor(
    serverModule: string,
    private readonly log: vscode.LogOutputChannel,
  ) {
    const serverOptions = { module: serverModule, transport: TransportKind.ipc };
    const newRuleWatcher = vscode.workspace.createFileSystemWatcher(
      '**/.context{,/rules,/rules.yml,/rules/**}',
      false,
      true,
      true,
    );

    this.client = new LanguageClient(
      'ctxHub',
      'ctx Hub',
      { run: serverOptions, debug: serverOptions },
      {
        documentSelector: [{ scheme: 'file' }, { scheme: 'untitled' }],
        initializationOptions: (): ExtensionOptions => ({ extension: readTrust() }),
        synchronize: { fileEvents: newRuleWatcher },
        outputChannel: log,
        middleware: {
          handleDiagnostics: (uri, diagnostics, next) =>
            this.deferredDiagnostics.show(uri, linkToRulePages(diagnostics), next),
          // Ask again if the document changed in the meantime. VS Code would show the outdated lenses on their old
          // lines, and so above another entry.
          provideCodeLenses: async (document, token, next) => {
            for (;;) {
              const { version } = document;
              const lenses = await next(document, token);
              if (version === document.version || token.isCancellationRequested) return lenses;
            }
          },
          // VS Code forgets a lens's arguments when the lenses are refreshed, but can keep showing the old lens. So this lens
          // has none, and applies to the editor in which it was clicked.
          resolveCodeLens: async (lens, token, next) => {
            const resolvedLens = await next(lens, token);
            if (resolvedLens?.command?.command === SHOW_MATCHES_COMMAND) resolvedLens.command.arguments = [];
            return resolvedLens;
          },
          executeCommand: (command, args, next) => {
            if (command === SHOW_MATCHES_COMMAND)
              return next(command, [{ uri: vscode.window.activeTextEditor?.document.uri.toString() }]) as unknown;
            if (command !== OPEN_RULE_COMMAND) return next(command, args) as unknown;
            const { root, file, line } = args[0] as OpenArguments;
            return vscode.commands.executeCommand('ctxHub.openRule', { file: path.join(root, file), line });
          },
          provideDocumentSymbols: async (document, token, next) => withoutHeadings(await next(document, token)),
        },
      },
    );

    const sendTrust = (): Promise<void> => this.send(TRUST_NOTIFICATION, readTrust());
    const startIfNeeded = (): void => this.startFor(vscode.workspace.textDocuments);
    this.listeners = vscode.Disposable.from(
      this.rulesEmitter,
      this.client.onNotification(RULES_CHANGED_NOTIFICATION, ({ root }: { root: string }) =>
        this.rulesEmitter.fire(root),
      ),
      newRuleWatcher,
      newRuleWatcher.onDidCreate(startIfNeeded),
      vscode.workspace.onDidOpenTextDocument((document) => this.startFor([document])),
      // File events can be lost, and don't cover a project whose root is outside the workspace.
      vscode.window.onDidChangeActiveTextEditor((editor) => this.startFor(editor ? [editor.document] : [])),
      vscode.workspace.onDidSaveTextDocument((document) => this.startFor([document])),
      vscode.workspace.onDidGrantWorkspaceTrust(sendTrust),
      vscode.workspace.onDidChangeWorkspaceFolders(sendTrust),
      this.client.onRequest(ASK_REASON_REQUEST, askReason),
      this.client.onNotification(SHOW_LOCATIONS_NOTIFICATION, (list: LocationList) => void this.peekLocations(list)),
      // The server has no share states when it starts, or restarts after a crash.
      this.client.onDidChangeState(({ newState }) => {
        if (newState !== State.Running) return;
        for (const shares of this.shares.values()) void this.send(SHARES_NOTIFICATION, shares);
        this.rulesEmitter.fire(undefined);
      }),
    );

    startIfNeeded();
  }

  async notifyShares(shares: ProjectShares): Promise<void> {
    // Each notification makes the window request all CodeLenses again.
    if (isDeepStrictEqual(shares, this.shares.get(shares.root))) return;
    this.shares.set(shares.root, shares);
    await this.send(SHARES_NOTIFICATION, shares);
  }

  /** Starts the server if it isn't running, even after VS Code has given up restarting it. */
  async sendOperation(request: OperationRequest, token?: vscode.CancellationToken): Promise<OperationResponse> {
    if (this.isClosed) throw new HubError('going_away', 'The window is closing.');
    if (this.client.state === State.Stopped) this.start();

    try {
      await this.startPromise;
      // The client would send an undefined token as a second parameter.
      if (token === undefined) return await this.client.sendRequest(OPERATION_REQUEST, request);
      return await this.client.sendRequest(OPERATION_REQUEST, request, token);
    } catch (error) {
      throw new HubError('internal', `The language server didn't answer (${getErrorMessage(error)}). Try again.`);
    }
  }

  /** Gives a running server this process's current environment. */
  async restart(): Promise<void> {
    if (this.startPromise === undefined) return;
    this.startPromise = this.startPromise
      .then(() => (this.isClosed || !this.client.isRunning() ? undefined : this.client.restart()))
      .catch((error: unknown) => this.log.error(`the language server did not restart: ${getErrorMessage(error)}`));
    await this.startPromise;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.startPromise;
    if (this.client.isRunning()) await this.client.stop();
  }

  dispose(): void {
    this.listeners.dispose();
    this.deferredDiagnostics.dispose();
    void this.close();
  }

  private startFor(documents: readonly vscode.TextDocument[]): void {
    if (this.startPromise === undefined && documents.some(needsServer)) this.start();
  }

  private start(): void {
    this.startPromise = this.client.start().catch((error: unknown) => {
      this.log.error(`the language server did not start: ${getErrorMessage(error)}`);
    });
  }

  /** Does nothing if the server isn't needed yet. */
  private async send(method: string, params: ProjectShares | WorkspaceTrust): Promise<void> {
    await this.startPromise;
    if (this.client.isRunning()) await this.client.sendNotification(method, params);
  }

  private async peekLocations({ uri, locations }: LocationList): Promise<void> {
    const converter = this.client.protocol2CodeConverter;
    const targets = locations.map((location) => converter.asLocation(location));
    const anchor = [converter.asUri(uri), new vscode.Position(0, 0)];
    await vscode.commands.executeCommand('editor.action.showReferences', ...anchor, targets);
  }
}
