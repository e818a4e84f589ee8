/** The hover on an entry's row. */

import * as vscode from 'vscode';
import { getEntryKind, getPreviewText } from '../../../core/model/entry/entry-kind';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { toSummaryContent } from '../../../core/reading/search/excerpts';
import type { WorkspaceProjects } from '../../project/projects';
import type { SelectedEntry } from '../entries/entry-actions';
import { readEntry } from '../entries/entry-reader';
import { describeNews } from '../entries/feed-event';
import { describeHover } from './entry-renderer';

const MAX_HOVER_LINES = 12;
const MAX_HOVER_LENGTH = 1_200;

function truncateForHover(content: string): string {
  const leadingText = content.slice(0, MAX_HOVER_LENGTH).replace(/[\uD800-\uDBFF]$/, '');
  const leadingLines = leadingText.split('\n', MAX_HOVER_LINES).join('\n');
  return leadingLines.length === content.length ? content : `${leadingLines.trimEnd()}\n…`;
}

/** Shows the start of the entry. The hover has no actions, because the row's menu has them all. */
export async function addHover(
  projects: WorkspaceProjects,
  item: vscode.TreeItem,
  { source, entry }: SelectedEntry,
): Promise<vscode.TreeItem> {
  const page = await readEntry(projects, { ...entry, source });
  const markdown =
    page &&
    (await describeHover(
      page,
      (content) => toSummaryContent(content) ?? truncateForHover(getPreviewText(getEntryKind(entry), content)),
      page.shared && describeNews(page.shared.entry, vscode.env.language),
    ));
  // The fallback is a plain string, so Markdown in it isn't rendered.
  item.tooltip = markdown === undefined ? toSingleLine(entry.title, 400) : new vscode.MarkdownString(markdown);
  return item;
}
