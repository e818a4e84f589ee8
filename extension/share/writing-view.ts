/** Dims the IDs and timestamps in a `.context` file, so that its text stands out. */

import * as vscode from 'vscode';
import { throttle } from '../common/throttle';
import { isContextFile } from '../common/vscode-helpers';

const REDRAW_MS = 200;

/** Matches a heading's timestamp, an ID comment, and a generated ID in a reference. */
const BOOKKEEPING =
  /(?<=^#{1,3} )\[\d{4}-\d\d-\d\d(?:-\d{6})?\]|<!-- ctx:id=[\w.:-]+ -->|\((?:[\w.-]+\/)?(?:h1-[\da-f]{32}|[\da-f]{8}-[\da-f-]{27})\)/gm;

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
  );
}
