/** Shows a diff in a read-only tab for the user to confirm, before it is written or shared. */
import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import { toMessageText } from '../common/safe-text';
import { showInfo } from '../common/vscode-helpers';

const SCHEME = 'ctx-hub-review';
const MAX_QUESTION_LENGTH = 500;

/** The manifest has a button in the editor's title bar for each of these. */
const BUTTON_LABELS = { update: 'Accept Update', share: 'Share' } as const;

interface ReviewRequest {
  readonly kind: keyof typeof BUTTON_LABELS;
  readonly title: string;
  readonly question: string;
  readonly before: string;
  readonly after: string;
}

/** The question is part of the tab, because an extension can't close a notification once it has been answered. */
const formatPrompt = ({ kind, question }: ReviewRequest): string =>
  `${toMessageText(question, MAX_QUESTION_LENGTH)}\nSelect "${BUTTON_LABELS[kind]}" at the top right, or close this tab to cancel.\n\n`;

function getReviewUri({ input }: vscode.Tab): vscode.Uri | undefined {
  if (input instanceof vscode.TabInputTextDiff) return input.modified;
  return input instanceof vscode.TabInputText ? input.uri : undefined;
}

const findTabs = (uri: vscode.Uri): vscode.Tab[] =>
  vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .filter((tab) => getReviewUri(tab)?.toString() === uri.toString());

export class ReviewEditor implements vscode.Disposable {
  private readonly openReviews = new Map<
    string,
    { readonly request: ReviewRequest; readonly settle: (isConfirmed: boolean) => void }
  >();
  private readonly provider = vscode.workspace.registerTextDocumentContentProvider(SCHEME, {
    provideTextDocumentContent: ({ path, query }) => {
      const request = this.openReviews.get(path)?.request;
      if (request === undefined) return 'This review has ended.';
      return formatPrompt(request) + (query === 'before' ? request.before : request.after);
    },
  });

  /** @returns false if the user closes the tab, or if the same review is opened again */
  async ask(request: ReviewRequest): Promise<boolean> {
    const { kind, title, question } = request;
    for (const openReview of this.openReviews.values())
      if (openReview.request.question === question) openReview.settle(false);
    // VS Code caches documents by URI and restores tabs after a reload, so a URI is never used twice.
    const uri = vscode.Uri.from({ scheme: SCHEME, path: `/${kind}/${randomUUID()}/${title.replaceAll('/', ' ')}.md` });
    const decision = new Promise<boolean>((settle) => this.openReviews.set(uri.path, { request, settle }));
    const closeListener = vscode.window.tabGroups.onDidChangeTabs(({ closed }) => {
      const wasClosed = closed.some((tab) => getReviewUri(tab)?.path === uri.path) && findTabs(uri).length === 0;
      if (wasClosed) this.openReviews.get(uri.path)?.settle(false);
    });
    try {
      // Start at the top, because a diff would otherwise scroll past the warnings to its first change.
      const options = { preview: false, selection: new vscode.Range(0, 0, 0, 0) };
      await vscode.commands.executeCommand('vscode.diff', uri.with({ query: 'before' }), uri, title, options);
      return await decision;
    } finally {
      closeListener.dispose();
      this.openReviews.delete(uri.path);
      await vscode.window.tabGroups.close(findTabs(uri));
    }
  }

  /** Confirms the review at a URI, or else the one in the active tab. */
  confirm(argument: unknown): void {
    const { activeTab } = vscode.window.tabGroups.activeTabGroup;
    const uri = argument instanceof vscode.Uri ? argument : activeTab && getReviewUri(activeTab);
    const review = uri?.scheme === SCHEME ? this.openReviews.get(uri.path) : undefined;
    if (review === undefined) void showInfo('This review has ended.');
    else review.settle(true);
  }

  dispose(): void {
    this.provider.dispose();
  }
}
