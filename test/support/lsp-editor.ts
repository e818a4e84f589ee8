/** A minimal editor that talks to `ctx lsp --stdio`. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { TextDocument } from 'vscode-languageserver-textdocument';
import {
  type CodeAction,
  type Command,
  createMessageConnection,
  type Diagnostic,
  type InitializeParams,
  type MessageConnection,
  type PublishDiagnosticsParams,
  StreamMessageReader,
  StreamMessageWriter,
  TextDocumentEdit,
  type TextEdit,
  type WorkspaceEdit,
} from 'vscode-languageserver/node';
import { CACHED_CODE, CTX, run, type Running, tempDir, until, userEnv } from './processes';

const DEADLINE_MS = 60_000;
const SEVERITIES = ['', 'error', 'warning', 'information', 'hint'];

/** Formats a diagnostic as `line:column severity code`, with one-based numbers as in `ctx check`. */
export const summarizeDiagnostic = ({ range: { start }, severity, code }: Diagnostic): string =>
  `${start.line + 1}:${start.character + 1} ${SEVERITIES[severity ?? 0] ?? ''} ${code ?? ''}`.trim();

export class LspEditor {
  readonly connection: MessageConnection;
  readonly server: Running;
  /** The server's requests and notifications, other than diagnostics. */
  readonly received: { readonly method: string; readonly params: unknown }[] = [];
  /** What the user types when asked for a reason. */
  reason: string | null = null;
  private readonly documents = new Map<string, TextDocument>();
  private readonly published = new Map<string, PublishDiagnosticsParams>();

  constructor(env: Record<string, string> = {}) {
    const home = tempDir('ctx-lsp');
    this.server = run([process.execPath, CTX, 'lsp', '--stdio'], {
      cwd: home,
      env: { ...CACHED_CODE, ...userEnv(home, env) },
    });
    const { stdin, stdout } = this.server.process;
    assert.ok(stdin && stdout);
    this.connection = createMessageConnection(new StreamMessageReader(stdout), new StreamMessageWriter(stdin));
    this.connection.onNotification('textDocument/publishDiagnostics', (params: PublishDiagnosticsParams) => {
      this.published.set(params.uri, params);
    });
    this.connection.onNotification((method, params) => void this.received.push({ method, params }));
    this.connection.onRequest('workspace/applyEdit', async ({ edit }: { edit: WorkspaceEdit }) => {
      await this.apply(edit);
      return { applied: true };
    });
    this.connection.onRequest((method, params) => {
      this.received.push({ method, params });
      return method === 'ctxHub/askReason' ? this.reason : null;
    });
    this.connection.listen();
  }

  async initialize(params: Partial<InitializeParams> = {}): Promise<this> {
    await this.connection.sendRequest('initialize', { processId: null, rootUri: null, capabilities: {}, ...params });
    await this.connection.sendNotification('initialized', {});
    return this;
  }

  /**
   * Opens a file, with its saved text by default.
   * @returns the document's URI
   */
  async open(file: string, text = fs.readFileSync(file, 'utf8'), scheme = 'file'): Promise<string> {
    const uri = pathToFileURL(file).href.replace('file://', scheme === 'file' ? '$&' : `${scheme}:`);
    const textDocument = { uri, languageId: path.extname(file).slice(1), version: 1, text };
    this.documents.set(uri, TextDocument.create(uri, textDocument.languageId, 1, text));
    await this.connection.sendNotification('textDocument/didOpen', { textDocument });
    return uri;
  }

  async closeAll(): Promise<void> {
    for (const uri of this.documents.keys()) {
      await this.connection.sendNotification('textDocument/didClose', { textDocument: { uri } });
    }
    this.documents.clear();
    this.received.length = 0;
  }

  document(uri: string): TextDocument {
    const document = this.documents.get(uri);
    assert.ok(document, `${uri} is open`);
    return document;
  }

  async edit(uri: string, { range, newText: text }: TextEdit): Promise<void> {
    const document = this.document(uri);
    const contentChanges = [{ range, text }];
    const { version } = TextDocument.update(document, contentChanges, document.version + 1);
    await this.connection.sendNotification('textDocument/didChange', {
      textDocument: { uri, version },
      contentChanges,
    });
  }

  /** Replaces the first occurrence of a text. An empty text stands for the end of the document. */
  async replace(uri: string, from: string, newText: string): Promise<void> {
    const document = this.document(uri);
    const offset = from === '' ? document.getText().length : document.getText().indexOf(from);
    assert.notEqual(offset, -1, document.getText());
    const range = { start: document.positionAt(offset), end: document.positionAt(offset + from.length) };
    await this.edit(uri, { range, newText });
  }

  /** Waits for the diagnostics of the document's current version. */
  diagnostics(uri: string): Promise<Diagnostic[]> {
    const find = (): Diagnostic[] | false => {
      const last = this.published.get(uri);
      return last?.version === this.document(uri).version && last.diagnostics;
    };
    return until(`diagnostics for ${uri}`, find, DEADLINE_MS);
  }

  async summaries(uri: string): Promise<string[]> {
    return (await this.diagnostics(uri)).map(summarizeDiagnostic);
  }

  /** Waits for diagnostics that change without an edit. */
  async waitFor(uri: string, expected: readonly string[]): Promise<void> {
    const matches = async (): Promise<boolean> => (await this.summaries(uri)).join() === expected.join();
    await until('the diagnostics change', matches, DEADLINE_MS).catch(async () => {
      assert.deepEqual(await this.summaries(uri), expected);
    });
  }

  /** Returns the quick fixes for the document's first diagnostic. */
  async fixes(uri: string): Promise<CodeAction[]> {
    const diagnostics = (await this.diagnostics(uri)).slice(0, 1);
    const params = { textDocument: { uri }, range: diagnostics[0]?.range, context: { diagnostics } };
    return this.connection.sendRequest('textDocument/codeAction', params);
  }

  async runFix(uri: string, title: RegExp): Promise<void> {
    const fix = (await this.fixes(uri)).find((action) => title.test(action.title));
    assert.ok(fix, `a fix matches ${String(title)}`);
    if (fix.edit !== undefined) await this.apply(fix.edit);
    if (fix.command !== undefined) await this.execute(fix.command);
  }

  async execute(command: Command): Promise<void> {
    await this.connection.sendRequest('workspace/executeCommand', command);
  }

  /** Returns the parameters of the server's last message with this method. */
  last(method: string): unknown {
    return this.received.findLast((message) => message.method === method)?.params;
  }

  async stop(): Promise<void> {
    await this.connection.sendRequest('shutdown');
    await this.connection.sendNotification('exit');
    assert.equal((await this.server.finished).code, 0);
  }

  private async apply({ changes = {}, documentChanges = [] }: WorkspaceEdit): Promise<void> {
    const versioned = documentChanges.flatMap((change) =>
      TextDocumentEdit.is(change) ? [[change.textDocument.uri, change.edits as TextEdit[]] as const] : [],
    );
    for (const [uri, edits] of [...Object.entries(changes), ...versioned]) {
      for (const edit of edits) await this.edit(uri, edit);
    }
  }
}
