/**
 * Announces pending updates in the status bar until they are accepted. A notification can't ask for the review, because
 * an extension can't close its own notification once the review has begun.
 */

import * as vscode from 'vscode';
import { pluralize } from '../../core/base/units';
import { queueNotification } from '../common/notification-queue';
import { DISMISS_ACTION, showWarning } from '../common/vscode-helpers';
import type { ProjectUpdate, WorkspaceRules } from './workspace-rules';

/** How long a source must stay unchanged before a warning, so that a batch of retractions causes only one. */
const WARNING_DELAY_MS = 1_500;

export class UpdateNotices implements vscode.Disposable {
  private readonly statusItem = vscode.window.createStatusBarItem(
    'ctxHub.ruleUpdates',
    vscode.StatusBarAlignment.Left,
    8,
  );
  private readonly subscriptions: vscode.Disposable;
  private shownIds = '';
  private warningTimer: NodeJS.Timeout | undefined;

  constructor(
    private readonly workspaceRules: WorkspaceRules,
    private readonly workspaceState: vscode.Memento,
  ) {
    this.statusItem.name = 'ctx Hub: Rule Updates';
    this.statusItem.command = 'ctxHub.reviewRuleUpdate';
    this.statusItem.tooltip = 'Review the changes. Your rules stay as they are until you accept.';
    this.subscriptions = vscode.Disposable.from(
      this.statusItem,
      workspaceRules.onDidChange(() => this.draw()),
    );
  }

  dispose(): void {
    clearTimeout(this.warningTimer);
    this.subscriptions.dispose();
  }

  private draw(): void {
    const updates = this.workspaceRules.updates.map(({ update }) => update);
    const ids = updates.map(({ id }) => id).join();
    if (ids === this.shownIds) return;
    this.shownIds = ids;
    clearTimeout(this.warningTimer);

    const [first] = updates;
    if (first === undefined) return this.statusItem.hide();
    const text = updates.length === 1 ? first.summary : pluralize(updates.length, 'rule update');
    const isUrgent = updates.some(({ withheld }) => withheld.length > 0);
    this.statusItem.text = `$(cloud-download) ${text}`;
    this.statusItem.accessibilityInformation = { label: text };
    this.statusItem.backgroundColor = isUrgent ? new vscode.ThemeColor('statusBarItem.warningBackground') : undefined;
    this.statusItem.show();

    this.warningTimer = setTimeout(() => {
      for (const pending of this.workspaceRules.updates) this.warnIfWithheld(pending);
    }, WARNING_DELAY_MS);
  }

  /** Warns once per update, because withheld text may contain a secret. */
  private warnIfWithheld({ state: { project }, update: { id, source, withheld } }: ProjectUpdate): void {
    const storageKey = `ruleUpdate:${project.id}:${source}`;
    if (withheld.length === 0 || this.workspaceState.get(storageKey) === id) return;
    void this.workspaceState.update(storageKey, id);
    const prefix = this.workspaceRules.all.length > 1 ? `${project.name}: ` : '';
    const names = withheld.map((rule) => `"${rule.slice(source.length + 1)}"`).join(', ');
    const warning = `${prefix}${source} withdrew ${names}. To remove your pinned copy, accept the update in the status bar. If you committed the text, it stays in your Git history.`;
    void queueNotification(async () => {
      // The update may have been accepted while another notification was showing.
      if (this.workspaceRules.updates.some(({ update }) => update.id === id))
        await showWarning(warning, DISMISS_ACTION);
    });
  }
}
