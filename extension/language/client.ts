/** Starts the language server and notifies it whenever an entry's share state changes. */
import * as vscode from 'vscode';
import { LanguageClient, TransportKind } from 'vscode-languageclient/node';
import { SHARES_NOTIFICATION, type ProjectShares } from './share-states';

const PATTERN = '**/.context/**/*.md';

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
const ENTRY_START = /^(?:#{1,3} |- \[)/;

type Show = (uri: vscode.Uri, diagnostics: vscode.Diagnostic[]) => void;

/** Finds the first line of the entry that contains `line`. */
function entryAt(document: vscode.TextDocument, line: number): number {
  let start = Math.min(line, document.lineCount - 1);
  while (start > 0 && !ENTRY_START.test(document.lineAt(start).text)) start--;
  return start;
}

/**
 * Suppresses empty-field warnings until the cursor leaves the entry, so the user has a chance to fill in the fields.
 */
class DeferredDiagnostics implements vscode.Disposable {
  private readonly found = new Map<string, { readonly diagnostics: vscode.Diagnostic[]; readonly show: Show }>();
  /** The file and first line of the entry under the cursor. */
  private at = '';
  private readonly watching = vscode.window.onDidChangeTextEditorSelection(
    ({ textEditor: { document, selection } }) => {
      const uri = document.uri.toString();
      const found = this.found.get(uri);
      const at = `${uri}#${entryAt(document, selection.active.line)}`;
      if (found === undefined || at === this.at) return;
      this.at = at;
      this.show(document.uri, found.diagnostics, found.show);
    },
  );

  show(uri: vscode.Uri, diagnostics: vscode.Diagnostic[], show: Show): void {
    if (diagnostics.length === 0) this.found.delete(uri.toString());
    else this.found.set(uri.toString(), { diagnostics, show });
    const editor = vscode.window.activeTextEditor;
    if (editor?.document.uri.toString() !== uri.toString()) return show(uri, diagnostics);
    const { document, selection } = editor;
    const here = entryAt(document, selection.active.line);
    const isEarly = ({ code, range }: vscode.Diagnostic): boolean =>
      INCOMPLETE_CODES.includes(code) && entryAt(document, range.start.line) === here;
    show(
      uri,
      diagnostics.filter((diagnostic) => !isEarly(diagnostic)),
    );
  }

  dispose(): void {
    this.watching.dispose();
  }
}

export class LanguageService implements vscode.Disposable {
  private readonly client: LanguageClient;
  private readonly whileWriting = new DeferredDiagnostics();
  private started: Promise<void> | undefined;

  constructor(
    serverModule: string,
    private readonly log: vscode.LogOutputChannel,
  ) {
    const run = { module: serverModule, transport: TransportKind.ipc };
    this.client = new LanguageClient(
      'ctxHub',
      'ctx Hub',
      { run, debug: run },
      {
        documentSelector: [{ scheme: 'file', language: 'markdown', pattern: PATTERN }],
        outputChannel: log,
        middleware: {
          handleDiagnostics: (uri, diagnostics, next) => this.whileWriting.show(uri, diagnostics, next),
          provideDocumentSymbols: async (document, token, next) => withoutHeadings(await next(document, token)),
        },
      },
    );
  }

  async notifyShares(shares: ProjectShares): Promise<void> {
    this.started ??= this.client.start().catch((error: unknown) => {
      this.log.error(`the language server did not start: ${String(error)}`);
    });
    await this.started;
    if (this.client.isRunning()) await this.client.sendNotification(SHARES_NOTIFICATION, shares);
  }

  async close(): Promise<void> {
    await this.started;
    if (this.client.isRunning()) await this.client.stop();
  }

  dispose(): void {
    this.whileWriting.dispose();
    void this.close();
  }
}
