/** The status bar item. It shows the connection status and how many entries are for the user, unread and pending. */

import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { getTypeInfo } from '../../core/model/entry/entry-types';
import { escapeLine, formatAuthor } from '../../core/model/entry/untrusted-text';
import {
  getLag,
  describePhase,
  formatStatusText,
  formatUnreadCount,
  isLocalHubStopped,
  isSignInExpired,
  type FeedCounts,
} from './connection-status';
import type { Project } from './project';
import type { WorkspaceProjects } from './projects';

/** Connection details for the tooltip and diagnostics. Never includes a token. */
export function describeConnection({
  origin,
  status,
  shares,
}: Project): readonly (readonly [label: string, value: string])[] {
  const details = [['Project', origin || 'none'] as const, ['Status', describePhase(status)] as const];
  const pendingDetails = shares.pending === 0 ? [] : [['Queued entries', String(shares.pending)] as const];
  if (status.kind !== 'connected') return [...details, ...pendingDetails];

  const { connection, sync } = status;
  const lag = getLag(sync);
  const error = isLocalHubStopped(status) ? undefined : sync.lastError;
  const errorDetails = error === undefined ? [] : [['Last error', error.message] as const];
  return [
    ...details,
    ['Hub', sync.address ?? connection.address],
    ['Connected as', formatAuthor(connection.client)],
    ['Received', `up to #${sync.cursor?.sequence ?? 0}${lag === 0 ? '' : `, ${lag} remaining`}`],
    ['Subscriptions', connection.types.map((type) => getTypeInfo(type).plural).join(', ')],
    ...errorDetails,
    ...pendingDetails,
  ];
}

function buildTooltip(project: Project): vscode.MarkdownString {
  const text = new vscode.MarkdownString();
  for (const [label, value] of describeConnection(project)) {
    text
      .appendMarkdown(`**${label}** `)
      .appendText(`${escapeLine(value)}\n`)
      .appendMarkdown('\n\n');
  }
  return text;
}

export class StatusBar implements vscode.Disposable {
  private readonly statusItem = vscode.window.createStatusBarItem('ctxHub.status', vscode.StatusBarAlignment.Left, 10);
  private readonly subscriptions: vscode.Disposable;
  private counts: FeedCounts = { unreadCount: 0, forYouCount: 0 };

  constructor(private readonly projects: WorkspaceProjects) {
    this.statusItem.name = 'ctx Hub';
    this.subscriptions = vscode.Disposable.from(
      projects.onDidChange(() => this.draw()),
      vscode.window.onDidChangeActiveTextEditor(() => this.draw()),
    );
  }

  /** The item's text, or an empty string while the item is hidden. */
  get text(): string {
    return this.statusItem.text;
  }

  setCounts(counts: FeedCounts): void {
    if (isDeepStrictEqual(counts, this.counts)) return;
    this.counts = counts;
    this.draw();
  }

  dispose(): void {
    vscode.Disposable.from(this.subscriptions, this.statusItem).dispose();
  }

  /**
   * Finds the project whose status is shown. While the user edits a folder that doesn't use ctx, that is a connected
   * project, so that the window's counts stay visible.
   */
  private findShownProject(): Project | undefined {
    const { current, readers } = this.projects;
    if (current !== undefined && current.status.kind !== 'noContext') return current;
    return readers.find(({ connection }) => connection !== undefined);
  }

  private draw(): void {
    const project = this.findShownProject();
    const pendingCount = project?.shares.pending ?? 0;
    const display = formatStatusText(project?.status, vscode.workspace.isTrusted, {
      ...this.counts,
      pendingCount,
    });
    if (project === undefined || display === undefined) return this.statusItem.hide();

    this.statusItem.text = display.text;
    const { unreadCount, forYouCount } = this.counts;
    const readCommand = unreadCount + forYouCount > 0 ? 'ctxHub.showWhatsNew' : 'ctxHub.feed.focus';
    this.statusItem.command = isSignInExpired(project.status) ? 'ctxHub.signIn' : readCommand;
    this.statusItem.tooltip = buildTooltip(project);

    const labelParts = [
      describePhase(project.status),
      `${forYouCount} for you`,
      formatUnreadCount(unreadCount),
      `${pendingCount} queued`,
    ];
    this.statusItem.accessibilityInformation = { label: `ctx Hub: ${labelParts.join(', ')}` };
    this.statusItem.backgroundColor = display.problem
      ? new vscode.ThemeColor('statusBarItem.warningBackground')
      : undefined;
    this.statusItem.show();
  }
}
