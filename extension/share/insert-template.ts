/** Inserts an entry template into a `.context` file, with the cursor in its title. */
import * as vscode from 'vscode';
import { HubError } from '../../core/base/errors';
import { insertEntry } from '../../core/markdown/insert';
import type { Draft } from '../../core/markdown/model';
import { setContext } from '../common/vscode-helpers';
import { toPlainTemplate, toSnippet } from '../language/snippets';

/** VS Code rejects an edit if the user has typed since it was computed. */
const MAX_ATTEMPTS = 10;
/** Without `keepWhitespace`, VS Code would reindent selected code in the draft. */
const SNIPPET_OPTIONS = { undoStopBefore: true, undoStopAfter: true, keepWhitespace: true };

/** Lets the empty feed offer to share the draft instead of starting another one, until it is saved or left. */
function trackDraft(document: vscode.TextDocument): void {
  const stop = (): void => {
    setContext('ctxHub.isDrafting', false);
    listeners.dispose();
  };
  const listeners = vscode.Disposable.from(
    vscode.window.onDidChangeActiveTextEditor((editor) => editor?.document !== document && stop()),
    vscode.workspace.onDidSaveTextDocument((saved) => saved === document && stop()),
  );
  setContext('ctxHub.isDrafting', true);
}

/** @throws HubError `io_failed` */
export async function insertTemplate(document: vscode.TextDocument, draft: Draft): Promise<void> {
  // Inserting the snippet moves the focus, so no key can reach the file before the template does.
  const editor = await vscode.window.showTextDocument(document, { preview: false, preserveFocus: true });
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const { version } = document;
    const { span, text } = insertEntry(document.getText(), draft);
    const range = new vscode.Range(document.positionAt(span.start), document.positionAt(span.end));
    const snippet = new vscode.SnippetString(toSnippet(draft.type, text));
    if (await editor.insertSnippet(snippet, range, SNIPPET_OPTIONS).then(undefined, () => false)) {
      // Reveal the CodeLens above the heading, which may have scrolled out of view.
      const lineAbove = new vscode.Position(Math.max(0, range.start.line - 1), 0);
      editor.revealRange(new vscode.Range(lineAbove, lineAbove), vscode.TextEditorRevealType.AtTop);
      trackDraft(document);
      return;
    }
    if (document.version !== version) continue;
    // The user has switched to another file, so there is no editor for a snippet.
    const edit = new vscode.WorkspaceEdit();
    edit.replace(document.uri, range, toPlainTemplate(draft.type, text));
    if (await vscode.workspace.applyEdit(edit)) return;
  }
  throw new HubError('io_failed', `Couldn't add the template to ${document.fileName}. Try again.`);
}
