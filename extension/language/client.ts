/** Starts the language server for the editor, and tells it which entries are shared. */
import * as vscode from 'vscode';
import { LanguageClient, TransportKind } from 'vscode-languageclient/node';
import { SHARES_NOTIFICATION, type ProjectShares } from './share-states';

const PATTERN = '**/.context/**/*.md';

type Symbols = vscode.DocumentSymbol[] | vscode.SymbolInformation[] | null | undefined;

/** The editor lists the headings of a Markdown file by itself, but not its list items. */
function withoutHeadings(symbols: Symbols): vscode.DocumentSymbol[] {
  return (symbols ?? []).flatMap((symbol) => {
    if (!('children' in symbol)) return [];
    const isItem = symbol.kind === vscode.SymbolKind.Constant || symbol.kind === vscode.SymbolKind.Boolean;
    return isItem ? [symbol] : withoutHeadings(symbol.children);
  });
}

/** What every new entry lacks at first. */
const AT_FIRST: readonly unknown[] = ['missing-field', 'placeholder'];
const BEGINS = /^(?:#{1,3} |- \[)/;

type Show = (uri: vscode.Uri, diagnostics: vscode.Diagnostic[]) => void;

/** The line at which the entry around this line begins. */
function entryAt(document: vscode.TextDocument, line: number): number {
  let at = Math.min(line, document.lineCount - 1);
  while (at > 0 && !BEGINS.test(document.lineAt(at).text)) at--;
  return at;
}

/** Nobody is told that a field is empty before they could fill it in: that waits until the cursor leaves the entry. */
class WhileWriting implements vscode.Disposable {
  readonly #found = new Map<string, { readonly diagnostics: vscode.Diagnostic[]; readonly show: Show }>();
  /** The entry with the cursor: the file, and the line where it begins. */
  #at = '';
  readonly #watching = vscode.window.onDidChangeTextEditorSelection(({ textEditor: { document, selection } }) => {
    const uri = document.uri.toString();
    const found = this.#found.get(uri);
    const at = `${uri}#${entryAt(document, selection.active.line)}`;
    if (found === undefined || at === this.#at) return;
    this.#at = at;
    this.show(document.uri, found.diagnostics, found.show);
  });

  show(uri: vscode.Uri, diagnostics: vscode.Diagnostic[], show: Show): void {
    if (diagnostics.length === 0) this.#found.delete(uri.toString());
    else this.#found.set(uri.toString(), { diagnostics, show });
    const editor = vscode.window.activeTextEditor;
    if (editor?.document.uri.toString() !== uri.toString()) return show(uri, diagnostics);
    const { document, selection } = editor;
    const here = entryAt(document, selection.active.line);
    const isEarly = ({ code, range }: vscode.Diagnostic): boolean =>
      AT_FIRST.includes(code) && entryAt(document, range.start.line) === here;
    show(
      uri,
      diagnostics.filter((each) => !isEarly(each)),
    );
  }

  dispose(): void {
    this.#watching.dispose();
  }
}

export class LanguageService implements vscode.Disposable {
  readonly #client: LanguageClient;
  readonly #whileWriting = new WhileWriting();
  #started: Promise<void> | undefined;

  constructor(
    serverModule: string,
    private readonly log: vscode.LogOutputChannel,
  ) {
    const run = { module: serverModule, transport: TransportKind.ipc };
    this.#client = new LanguageClient(
      'ctxHub',
      'ctx Hub',
      { run, debug: run },
      {
        documentSelector: [{ scheme: 'file', language: 'markdown', pattern: PATTERN }],
        outputChannel: log,
        middleware: {
          handleDiagnostics: (uri, diagnostics, next) => this.#whileWriting.show(uri, diagnostics, next),
          provideDocumentSymbols: async (document, token, next) => withoutHeadings(await next(document, token)),
        },
      },
    );
  }

  async tell(shares: ProjectShares): Promise<void> {
    this.#started ??= this.#client.start().catch((error: unknown) => {
      this.log.error(`the language server did not start: ${String(error)}`);
    });
    await this.#started;
    if (this.#client.isRunning()) await this.#client.sendNotification(SHARES_NOTIFICATION, shares);
  }

  async close(): Promise<void> {
    await this.#started;
    if (this.#client.isRunning()) await this.#client.stop();
  }

  dispose(): void {
    this.#whileWriting.dispose();
    void this.close();
  }
}
