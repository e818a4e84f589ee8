/** Tests `ctx lsp --stdio`, which is how editors other than VS Code start the language server. */

import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import {
  CodeActionRequest,
  CompletionRequest,
  createProtocolConnection,
  DidOpenTextDocumentNotification,
  DocumentSymbolRequest,
  ExitNotification,
  InitializedNotification,
  PublishDiagnosticsNotification,
  ShutdownRequest,
  StreamMessageReader,
  StreamMessageWriter,
  type CodeAction,
  type CompletionItem,
  type Diagnostic,
  type DocumentSymbol,
  type ProtocolConnection,
} from 'vscode-languageserver/node';
import { CTX, removeTempDirs, run, tempDir, until, userEnv, type Running } from '../../../support/processes';
import { newProject, succeeded, type CliProject } from '../../../support/projects';

const DEADLINE_MS = 30_000;

describe('ctx lsp', () => {
  after(removeTempDirs);

  function startServer({ dir, env }: CliProject): { readonly server: Running; readonly editor: ProtocolConnection } {
    const server = run([process.execPath, CTX, 'lsp', '--stdio'], { cwd: dir, env });
    const { stdin, stdout } = server.process as ChildProcess & {
      readonly stdin: NodeJS.WritableStream;
      readonly stdout: NodeJS.ReadableStream;
    };
    const editor = createProtocolConnection(new StreamMessageReader(stdout), new StreamMessageWriter(stdin));
    editor.listen();
    return { server, editor };
  }

  it('provides diagnostics and completions, and exits on request', async () => {
    const project = await newProject('alpha');
    const { server, editor } = startServer(project);
    const told: Diagnostic[] = [];
    editor.onNotification(PublishDiagnosticsNotification.type, ({ diagnostics }) => void told.push(...diagnostics));
    await editor.sendRequest('initialize', { processId: process.pid, rootUri: null, capabilities: {} });
    await editor.sendNotification(InitializedNotification.type, {});
    const uri = pathToFileURL(project.file('DECISIONS.md')).href;
    const text =
      '# Decisions\n\n## [2026-01-02-030405] Use UTC ö\n\n**Context**: TBD\n\n**Consequence**: one clock,\nghp_0a1B2c3D4e5F6g7H8i9J0k1L2m3N4o5P6q7R\n\n**';
    const textDocument = { uri, languageId: 'markdown', version: 1, text };
    await editor.sendNotification(DidOpenTextDocumentNotification.type, { textDocument });
    await until('it says what is wrong', () => told.length > 0, DEADLINE_MS);
    assert.ok(
      told.some(({ message }) => JSON.stringify(message).includes('Context is a placeholder')),
      JSON.stringify(told),
    );
    const secret = told.find(({ code }) => code === 'secret');
    assert.match(JSON.stringify(secret?.message), /looks like a GitHub token/);
    assert.equal(secret?.range.start.line, 7);
    const start = { line: 2, character: 0 };
    const asked = { textDocument: { uri }, range: { start, end: start }, context: { diagnostics: told } };
    const [fix] = ((await editor.sendRequest(CodeActionRequest.type, asked)) ?? []) as CodeAction[];
    assert.match(JSON.stringify(fix?.edit), /\*\*Rationale\*\*: \[Why this option\? Optional\]/);
    const place = { textDocument: { uri }, position: { line: 9, character: 2 } };
    const items = (await editor.sendRequest(CompletionRequest.type, place)) as CompletionItem[];
    assert.deepEqual(
      items.map(({ label }) => label),
      ['**Context**', '**Rationale**', 'New decision'],
    );
    const symbols = (await editor.sendRequest(DocumentSymbolRequest.type, { textDocument: { uri } })) ?? [];
    assert.deepEqual(
      (symbols as DocumentSymbol[]).map(({ name }) => name),
      ['Use UTC ö'],
    );
    await editor.sendRequest(ShutdownRequest.type);
    await editor.sendNotification(ExitNotification.type);
    assert.equal((await server.finished).code, 0);
  });

  it('exits when its editor disconnects', async () => {
    const { server, editor } = startServer(await newProject('alpha'));
    await editor.sendRequest('initialize', { processId: null, rootUri: null, capabilities: {} });
    server.process.stdin?.end();
    assert.notEqual((await server.finished).code, null);
  });

  it('explains its purpose when a user runs it directly', async () => {
    const home = tempDir('ctx-lsp');
    const alone = run([process.execPath, CTX, 'lsp'], { cwd: home, env: userEnv(home) });
    const { code, stdout, stderr } = await alone.finished;
    assert.deepEqual([code, stdout], [64, '']);
    assert.match(stderr, /ctx lsp --stdio/);
    succeeded(await run([process.execPath, CTX, 'lsp', '--help'], { cwd: home, env: userEnv(home) }).finished);
  });
});
