/** Keeps a `.context` file quiet around the entry that is being written: folds the others, and dims IDs and timestamps. */

import * as vscode from 'vscode';
import { hasHeadingEntries, parseContext } from '../../core/markdown/parse';
import { throttle } from '../common/throttle';
import { CONTEXT_SELECTOR, isContextFile } from '../common/vscode-helpers';
import { classifyContextFile } from '../language/context-file';

const REDRAW_MS = 200;
const MAX_FOLD_ATTEMPTS = 100;

/** Matches a heading's timestamp, an ID comment, and a generated ID in a reference. */
const BOOKKEEPING =
  /(?<=^#{1,3} )\[\d{4}-\d\d-\d\d(?:-\d{6})?\]|<!-- ctx:id=[\w.:-]+ -->|\((?:[\w.-]+\/)?(?:h1-[\da-f]{32}|[\da-f]{8}-[\da-f-]{27})\)/gm;

/** Lists the decisions or learnings, and the comment that explains their format. */
function listFolds(document: vscode.TextDocument): vscode.FoldingRange[] {
  const file = classifyContextFile(document.uri.fsPath);
  if (file?.role !== 'own' || !hasHeadingEntries(file.type)) return [];
  const text = document.getText();
  const { entries } = parseContext(file.type, text);
  const comments = [...text.slice(0, entries[0]?.span.start).matchAll(/^<!--(?:(?!<!--)[^])*?-->/gm)];
  const spans = [
    ...comments.map(({ index, 0: comment }) => ({ start: index, end: index + comment.length })),
    ...entries.map(({ span }) => span),
  ];
  return spans
    .map(({ start, end }) => new vscode.FoldingRange(document.positionAt(start).line, document.positionAt(end).line))
    .filter(({ start, end }) => end > start);
}

/** Shows only the entry at the cursor in full. Stops if the user has left the editor. */
export async function foldOtherEntries(editor: vscode.TextEditor): Promise<void> {
  const { document } = editor;
  const { line } = editor.selection.active;
  if (!listFolds(document).some(({ start, end }) => start <= line && line <= end)) return;
  // If the user types while VS Code asks for the ranges, it folds those of the earlier text.
  for (let attempt = 0, version = 0; attempt < MAX_FOLD_ATTEMPTS && version !== document.version; attempt++) {
    version = document.version;
    for (const command of ['editor.unfoldRecursively', 'editor.foldAllExcept'])
      if (vscode.window.activeTextEditor === editor) await vscode.commands.executeCommand(command);
  }
}

export function provideWritingView(): vscode.Disposable {
  const dimmed = vscode.window.createTextEditorDecorationType({
    opacity: '0.45',
    rangeBehavior: vscode.DecorationRangeBehavior.ClosedClosed,
  });
  const drawThrottle = throttle(REDRAW_MS, () => {
    for (const editor of vscode.window.visibleTextEditors.filter(({ document }) => isContextFile(document))) {
      const { document } = editor;
      const ranges = Array.from(
        document.getText().matchAll(BOOKKEEPING),
        ({ index, 0: match }) =>
          new vscode.Range(document.positionAt(index), document.positionAt(index + match.length)),
      );
      editor.setDecorations(dimmed, ranges);
    }
  });
  drawThrottle.changed();
  return vscode.Disposable.from(
    dimmed,
    new vscode.Disposable(drawThrottle.close),
    vscode.window.onDidChangeVisibleTextEditors(drawThrottle.changed),
    vscode.workspace.onDidChangeTextDocument(({ document }) => isContextFile(document) && drawThrottle.changed()),
    // The language server may still be starting when the first template appears.
    vscode.languages.registerFoldingRangeProvider(CONTEXT_SELECTOR, { provideFoldingRanges: listFolds }),
  );
}
