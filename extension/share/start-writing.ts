/** Hands the keyboard from a prompt to a document, without losing what the user types in between. */

import { setTimeout as delay } from 'node:timers/promises';
import * as vscode from 'vscode';
import { HubError } from '../../core/base/errors';
import { TYPING_PAUSE_MS } from '../common/early-text';
import type { EarlyTyping } from './early-typing';

/** How often to try an edit. VS Code rejects one if the user has typed since it was computed. */
const MAX_ATTEMPTS = 10;

/**
 * Waits until the document stops changing. In a slow window, every edit would be rejected for as long as the user
 * types.
 */
async function waitForTypingPause(document: vscode.TextDocument): Promise<void> {
  for (let version = 0; version !== document.version;) {
    version = document.version;
    await delay(TYPING_PAUSE_MS);
  }
}

/**
 * Closes the prompt, and puts its text before anything that the user has typed in the document since.
 * @param start where the cursor was when the document got the focus
 * @throws HubError `io_failed`
 */
export async function takeEarlyText(
  document: vscode.TextDocument,
  start: vscode.Position,
  typing: EarlyTyping,
): Promise<void> {
  const text = await typing.stop();
  if (text === '') return;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const edit = new vscode.WorkspaceEdit();
    edit.insert(document.uri, start, text);
    if (await vscode.workspace.applyEdit(edit)) return;
    await waitForTypingPause(document);
  }
  throw new HubError('io_failed', `Couldn't add what you typed first: ${text}`);
}

/**
 * Opens a file with the cursor at an offset.
 * @param typing the prompt that has received the user's keys until now
 */
export async function startWriting(file: string, offset: number, typing?: EarlyTyping): Promise<void> {
  const document = await vscode.workspace.openTextDocument(file);
  const start = document.positionAt(offset);
  await vscode.window.showTextDocument(document, { preview: false, selection: new vscode.Range(start, start) });
  if (typing !== undefined) await takeEarlyText(document, start, typing);
}
