/** Shows the prompts' questions on the empty lines of a new entry's document, until the user has answered them. */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../core/base/errors';
import { parseNewDocument } from '../../core/documents/authoring/entry-document';
import { hasExplanation } from '../../core/model/context-files/completeness';
import { readInputParts } from '../../core/model/context-files/entry-input';
import { toLf } from '../../core/model/context-files/fields';
import type { EntryType } from '../../core/model/entry/entry';
import { getQuestion } from '../common/field-prompts';
import type { EntryDocuments } from './entry-documents';

/** The zero-based line on which the reason starts, below the title and a blank line. */
const REASON_LINE = 2;

function listHints(type: EntryType, document: vscode.TextDocument): vscode.DecorationOptions[] {
  const hints: vscode.DecorationOptions[] = [];
  const addHint = ({ range: { end } }: vscode.TextLine, field: string): void => {
    hints.push({
      range: new vscode.Range(end, end),
      renderOptions: { after: { contentText: getQuestion(type, field) } },
    });
  };
  const titleLine = document.lineAt(0);
  if (titleLine.text.trim() === '#') addHint(titleLine, 'title');
  const reasonLine = document.lineCount > REASON_LINE ? document.lineAt(REASON_LINE) : undefined;
  if (reasonLine?.isEmptyOrWhitespace !== true) return hints;
  const entry = readInputParts({ ...parseNewDocument(type, toLf(document.getText())), type });
  if (!hasExplanation(entry)) addHint(reasonLine, 'context');
  return hints;
}

export function provideDocumentHints(documents: EntryDocuments, log: vscode.LogOutputChannel): vscode.Disposable {
  const hintStyle = vscode.window.createTextEditorDecorationType({
    after: { color: new vscode.ThemeColor('editorGhostText.foreground'), fontStyle: 'italic', fontWeight: 'normal' },
  });

  const draw = async (editor: vscode.TextEditor): Promise<void> => {
    const document = await documents.find(editor.document.uri);
    // Only new entries get hints. An existing entry may have no explanation on purpose.
    if (document === undefined || document.original !== undefined) return;
    editor.setDecorations(hintStyle, listHints(document.type, editor.document));
  };
  const logError = (error: unknown): void => log.warn(`can't show a document's hints: ${getErrorMessage(error)}`);
  const drawAll = (): void => {
    for (const editor of vscode.window.visibleTextEditors) draw(editor).catch(logError);
  };

  drawAll();
  return vscode.Disposable.from(
    hintStyle,
    vscode.window.onDidChangeVisibleTextEditors(drawAll),
    vscode.workspace.onDidChangeTextDocument(({ document }) => documents.isInStore(document.uri) && drawAll()),
  );
}
