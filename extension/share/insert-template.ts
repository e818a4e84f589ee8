/** Inserts an entry template into a `.context` file, with the cursor in its title. */

import { setTimeout as delay } from 'node:timers/promises';
import * as vscode from 'vscode';
import { HubError } from '../../core/base/errors';
import { detectLineEnding, insertEntry } from '../../core/markdown/insert';
import type { Draft, Splice } from '../../core/markdown/model';
import type { Span } from '../../core/text/fields';
import { TYPING_PAUSE_MS } from '../common/text-prompt';
import { setContext } from '../common/vscode-helpers';
import { findFirstPrompt, toPlainTemplate, toSnippet } from '../language/snippets';
import { foldOtherEntries } from './writing-view';

/** VS Code rejects an edit if the user has typed since it was computed. */
const MAX_ATTEMPTS = 10;
/** Without `keepWhitespace`, VS Code would reindent selected code in the draft. */
export const SNIPPET_OPTIONS = { undoStopBefore: true, undoStopAfter: true, keepWhitespace: true };

/** Lets the empty feed offer to share the draft instead of starting another one, until it is saved or left. */
export function trackDraft(document: vscode.TextDocument): void {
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

/** In a slow window, every edit would be rejected for as long as the user types. */
async function waitForTypingPause(document: vscode.TextDocument): Promise<void> {
  for (let version = 0; version !== document.version;) {
    version = document.version;
    await delay(TYPING_PAUSE_MS);
  }
}

/** Puts text at the start of the first tab stop, before anything that the user has typed there since. */
export async function typeAt(document: vscode.TextDocument, start: vscode.Position, prompt: string, text: string) {
  const promptRange = new vscode.Range(start, start.translate(0, prompt.length));
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const edit = new vscode.WorkspaceEdit();
    // Replacing the prompt in one edit would leave the text selected, and the next key would overwrite it.
    const hasPrompt = prompt !== '' && document.getText(promptRange) === prompt;
    if (hasPrompt) edit.delete(document.uri, promptRange);
    else edit.insert(document.uri, start, text);
    if (!(await vscode.workspace.applyEdit(edit))) await waitForTypingPause(document);
    else if (!hasPrompt) return;
  }
  throw new HubError('io_failed', `Couldn't add what you typed first: ${text}`);
}

/** Makes Tab work again in a draft, by replacing its text with a snippet of the same text. */
export async function resumeTemplate(document: vscode.TextDocument, stops: readonly Span[]): Promise<void> {
  const text = document.getText();
  const { version } = document;
  const snippet = new vscode.SnippetString();
  const start = stops[0]?.start ?? 0;
  let offset = start;
  for (const stop of stops) {
    snippet.appendText(text.slice(offset, stop.start)).appendPlaceholder(text.slice(stop.start, stop.end));
    offset = stop.end;
  }
  const editor = await vscode.window.showTextDocument(document);
  await vscode.commands.executeCommand('leaveSnippet');
  const range = new vscode.Range(document.positionAt(start), document.positionAt(offset));
  if (document.version === version) await editor.insertSnippet(snippet, range, SNIPPET_OPTIONS);
}

/** Moves an insertion to the end of the line above. Otherwise, the new entry would show the next entry's lens for a while. */
function insertBeforeLineBreak(fileText: string, splice: Splice): Splice {
  const { span, text } = splice;
  const lineBreak = detectLineEnding(fileText);
  if (span.end > span.start || !text.endsWith(lineBreak) || !fileText.endsWith(lineBreak, span.start)) return splice;
  const start = span.start - lineBreak.length;
  return { span: { start, end: start }, text: lineBreak + text.slice(0, -lineBreak.length) };
}

/**
 * @param takeEarlyText returns what the user typed before the template appeared
 * @throws HubError `io_failed`
 */
export async function insertTemplate(
  document: vscode.TextDocument,
  draft: Draft,
  takeEarlyText: () => Promise<string>,
): Promise<void> {
  // Inserting the snippet moves the focus, so no key can reach the file before the template does.
  const editor = await vscode.window.showTextDocument(document, { preview: false, preserveFocus: true });
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const { version } = document;
    const { span, text } = insertBeforeLineBreak(document.getText(), insertEntry(document.getText(), draft));
    const range = new vscode.Range(document.positionAt(span.start), document.positionAt(span.end));
    const snippet = new vscode.SnippetString(toSnippet(draft.type, text));
    const addEarlyText = async (): Promise<void> => {
      const earlyText = await takeEarlyText();
      const stop = findFirstPrompt(draft.type, text);
      if (earlyText !== '' && stop !== undefined)
        await typeAt(document, document.positionAt(span.start + stop.textBefore.length), stop.prompt, earlyText);
    };
    if (await editor.insertSnippet(snippet, range, SNIPPET_OPTIONS).then(undefined, () => false)) {
      const { line } = document.positionAt(span.start + text.search(/\S/));
      // Reveal the CodeLens above the heading, which may have scrolled out of view.
      const lineAbove = new vscode.Position(Math.max(0, line - 1), 0);
      editor.revealRange(new vscode.Range(lineAbove, lineAbove), vscode.TextEditorRevealType.AtTop);
      trackDraft(document);
      await addEarlyText();
      // Folding waits for every language server, which may still be starting.
      return void foldOtherEntries(editor);
    }
    if (document.version !== version) continue;
    // The user has switched to another file, so there is no editor for a snippet.
    const edit = new vscode.WorkspaceEdit();
    edit.replace(document.uri, range, toPlainTemplate(draft.type, text));
    if (await vscode.workspace.applyEdit(edit)) return addEarlyText();
  }
  throw new HubError('io_failed', `Couldn't add the template to ${document.fileName}. Try again.`);
}
