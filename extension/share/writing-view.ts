/** Keeps a `.context` file quiet around the entry that is being written: folds the others, and dims IDs and timestamps. */
import * as vscode from 'vscode';
import { hasHeadingEntries, parseContext } from '../../core/markdown/parse';
import { throttle } from '../common/throttle';
import { classifyContextFile } from '../language/context-file';

const SELECTOR: vscode.DocumentSelector = { scheme: 'file', pattern: '**/.context/**/*.md' };
const REDRAW_MS = 200;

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

/** Shows only the entry at the cursor in full. Does nothing if the user has left the editor. */
export async function foldOtherEntries(editor: vscode.TextEditor, line: number): Promise<void> {
  const folds = listFolds(editor.document);
  const current = folds.find(({ start, end }) => start <= line && line <= end);
  // Without a direction, folding a line that is already folded would fold the section around it.
  const run = (command: string, ranges: readonly vscode.FoldingRange[]): Thenable<unknown> | undefined =>
    ranges.length === 0 || vscode.window.activeTextEditor !== editor
      ? undefined
      : vscode.commands.executeCommand(command, {
          ...{ levels: 1, direction: 'down' },
          selectionLines: ranges.map(({ start }) => start),
        });
  if (current === undefined) return;
  await run('editor.unfold', [current]);
  await run(
    'editor.fold',
    folds.filter((fold) => fold !== current),
  );
}

export function provideWritingView(): vscode.Disposable {
  const dimmed = vscode.window.createTextEditorDecorationType({
    opacity: '0.45',
    fontWeight: 'normal',
    rangeBehavior: vscode.DecorationRangeBehavior.ClosedClosed,
  });
  const isContextFile = (document: vscode.TextDocument): boolean => vscode.languages.match(SELECTOR, document) > 0;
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
    vscode.languages.registerFoldingRangeProvider(SELECTOR, { provideFoldingRanges: listFolds }),
  );
}
