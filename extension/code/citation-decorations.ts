/** Puts a cited entry's title at the end of its line, and strikes through the citations of obsolete entries. */

import * as vscode from 'vscode';
import { getAt } from '../../core/base/get-at';
import type { Citation } from '../../core/reading/code-links/citations';
import { type FileLink, keepObsoleteCitations } from '../../core/reading/code-links/file-links';
import { formatCitedTitle } from '../../core/reading/code-links/link-text';
import { type DocumentLinks, isShownInCode } from './document-links';

/** The pause in typing after which a document is read again. */
const DEBOUNCE_MS = 300;
/** In a file with more citing lines, only each entry's first citation and the cursor's line get a title. */
const MAX_TITLED_LINES = 10;
const MAX_TITLE_LENGTH = 70;

export const toCitationRange = ({ line, column, text }: Citation): vscode.Range =>
  new vscode.Range(line - 1, column, line - 1, column + text.length);

const hasCitation = (link: FileLink): link is FileLink & { readonly citation: Citation } => link.citation !== undefined;

function formatLineTitle(links: readonly FileLink[]): string {
  const entries = [...new Set(links.map(({ entry }) => entry))];
  const { isAmbiguous, text } = getAt(links, 0);
  if (isAmbiguous === true) return `${text} is ambiguous`;
  return (
    formatCitedTitle(getAt(entries, 0), MAX_TITLE_LENGTH) +
    (entries.length === 1 ? '' : ` (and ${entries.length - 1} more)`)
  );
}

export class CitationDecorations implements vscode.Disposable {
  private readonly titleType = vscode.window.createTextEditorDecorationType({
    after: { color: new vscode.ThemeColor('editorCodeLens.foreground'), fontStyle: 'italic', margin: '0 0 0 3ch' },
    isWholeLine: true,
  });
  private readonly obsoleteType = vscode.window.createTextEditorDecorationType({
    textDecoration: 'line-through',
    rangeBehavior: vscode.DecorationRangeBehavior.ClosedClosed,
  });
  private readonly decoratedEditors = new WeakSet<vscode.TextEditor>();
  private readonly subscriptions: vscode.Disposable;
  /** Set while the user is typing. */
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly links: DocumentLinks) {
    const updateAll = (): void => {
      this.timer = undefined;
      for (const editor of vscode.window.visibleTextEditors) void this.update(editor);
    };
    this.subscriptions = vscode.Disposable.from(
      this.titleType,
      this.obsoleteType,
      links.onDidChange(updateAll),
      vscode.window.onDidChangeVisibleTextEditors(updateAll),
      vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
        if (document.uri.scheme !== 'file' || contentChanges.length === 0) return;
        clearTimeout(this.timer);
        this.timer = setTimeout(updateAll, DEBOUNCE_MS);
      }),
      vscode.window.onDidChangeTextEditorSelection(({ textEditor }) => {
        if (this.timer === undefined && this.decoratedEditors.has(textEditor)) void this.update(textEditor);
      }),
    );
    updateAll();
  }

  dispose(): void {
    clearTimeout(this.timer);
    this.subscriptions.dispose();
  }

  private async update(editor: vscode.TextEditor): Promise<void> {
    const { document } = editor;
    const { version } = document;
    const { links = [] } = (isShownInCode() ? await this.links.get(document) : undefined) ?? {};
    const cited = links.filter(hasCitation);
    if (document.version !== version) return;

    // An editor without citations needs an update only to clear its earlier decorations.
    if (cited.length === 0 && !this.decoratedEditors.has(editor)) return;
    if (cited.length > 0) this.decoratedEditors.add(editor);
    else this.decoratedEditors.delete(editor);

    const linksByLine = [...Map.groupBy(cited, ({ citation }) => citation.line - 1)];
    // Map each entry to the first line that cites it. The list is reversed, because a later pair overwrites an earlier
    // one.
    const firstLines = new Map(cited.toReversed().map(({ entry, citation }) => [entry, citation.line - 1]));
    const keyLines = new Set([...firstLines.values(), editor.selection.active.line]);
    const titles = linksByLine
      .filter(([line]) => linksByLine.length <= MAX_TITLED_LINES || keyLines.has(line))
      .map(([line, lineLinks]) => {
        const { end } = document.lineAt(line).range;
        return {
          range: new vscode.Range(end, end),
          renderOptions: { after: { contentText: formatLineTitle(lineLinks) } },
        };
      });

    const obsoleteRanges = keepObsoleteCitations(cited).map(({ citation }) => toCitationRange(citation));
    editor.setDecorations(this.titleType, titles);
    editor.setDecorations(this.obsoleteType, obsoleteRanges);
  }
}
