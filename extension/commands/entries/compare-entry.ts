/** Compare and Show History, which open VS Code's diff editor. */

import * as vscode from 'vscode';
import type { EntryHistory } from '../../../core/client/catalog/catalog';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { describeVersionChange } from '../../../core/model/lifecycle/version-history';
import { showPassingNotice } from '../../common/passing-notice';
import { toExcerpt, toQuickPickText, withoutIcons } from '../../common/safe-text';
import { toStableCommand } from '../../common/stable-command';
import { showInfo } from '../../common/vscode-helpers';
import { type SelectedEntry, toSelectedEntry } from '../../feed/entries/entry-actions';
import { showComparison } from '../../feed/entries/entry-diff';
import { findOpenChange, findVersionChange } from '../../feed/entries/entry-page';
import { readEntry, type ReadEntry } from '../../feed/entries/entry-reader';
import { MISSING_ENTRY_MESSAGE } from '../../feed/entries/entry-uri';
import { formatDay } from '../../feed/pages/page-sections';
import type { App } from '../common/app';
import { NOT_SHARED_MESSAGE } from './feed-commands';

async function readShared({ projects }: App, { source, entry }: SelectedEntry) {
  const page = await readEntry(projects, { ...entry, source });
  // Copy the page, so that its type says that `shared` is set.
  if (page?.shared !== undefined) return { ...page, shared: page.shared } satisfies ReadEntry;
  void showInfo(page === undefined ? MISSING_ENTRY_MESSAGE : NOT_SHARED_MESSAGE);
  return undefined;
}

/**
 * Shows the change that someone has yet to act on, such as a proposal or an unshared edit. If there is none, shows its
 * latest change.
 */
export async function compareEntry(app: App, selected: SelectedEntry): Promise<void> {
  const page = await readShared(app, selected);
  if (page === undefined) return;
  const comparison = findOpenChange(page) ?? findVersionChange(page.shared, page.shared.newest.id);
  if (comparison === undefined) return void showInfo('This entry has only one text, so there is nothing to compare.');
  await showComparison(page, comparison);

  // The notice appears only while the entry is in conflict. It reads "Keep what you need on the right, and then
  // Share…", with the last word as a link.
  const { owner, local } = page;
  const isInConflict = (): boolean => owner?.shares.states[local?.id ?? '']?.state === 'diverged';
  void showPassingNotice(
    'Keep what you need on the right, and then',
    { onDidChange: app.projects.onDidChange, lasts: isInConflict },
    toStableCommand('Share…', 'ctxHub.feed.shareConflict', toSelectedEntry(selected)),
  );
}

async function pickVersion({ changes, newest }: EntryHistory, title: string): Promise<string | undefined> {
  const items = changes.versions.toReversed().map((version) => ({
    label: withoutIcons(describeVersionChange(version, newest.type)),
    description: formatDay(version.received_at),
    detail: toExcerpt(version.added.join('\n'), toQuickPickText(title)),
    id: version.id,
  }));
  const options = {
    title: `History: ${toPlainTitle(title, 60)}`,
    placeHolder: 'Select a version to see what it changed',
    // Stay open without the focus, because a page that is still loading takes it.
    ignoreFocusOut: true,
  };
  return (await vscode.window.showQuickPick(items, options))?.id;
}

/** @param versionId skips the list of versions */
export async function showHistory(app: App, selected: SelectedEntry, versionId: unknown): Promise<void> {
  const page = await readShared(app, selected);
  if (page === undefined) return;
  const isGiven = typeof versionId === 'string' && versionId !== '';
  const id = isGiven ? versionId : await pickVersion(page.shared, selected.entry.title);
  const after = page.shared.versions.find((version) => version.id === id);
  if (after === undefined) return;

  // The first version has no earlier text to compare with.
  const comparison = findVersionChange(page.shared, after.id) ?? { after };
  await showComparison(page, comparison);
}
