/** Lets a reader choose one of the guides in a folder that a page links to. */

import * as vscode from 'vscode';
import { compareNaturally } from '../../../core/base/compare-naturally';
import { type GuideName, NO_PAGES } from '../../../core/documents/guides/guide';
import { DEPRECATED_LABEL } from '../../../core/documents/guides/guide-facts';
import { escapeLine, toSingleLine } from '../../../core/model/entry/untrusted-text';
import { toMessageText, withoutIcons } from '../../common/safe-text';
import { showInfo } from '../../common/vscode-helpers';
import type { WorkspaceProjects } from '../../project/projects';
import { findReader, loadPages } from '../entries/entry-reader';
import type { GuideAddress, SelectedGuide } from './guide-uri';

interface GuideItem extends vscode.QuickPickItem {
  readonly guide: GuideName;
}

function toItem(guide: GuideName, folder: string): GuideItem {
  const details = [escapeLine(guide.path.slice(folder.length))];
  if (guide.deprecated) details.unshift(DEPRECATED_LABEL);
  return { label: withoutIcons(toSingleLine(guide.title)), description: withoutIcons(details.join(' · ')), guide };
}

/** @param folder its path ends with a slash */
export async function pickGuideInFolder(
  projects: WorkspaceProjects,
  folder: GuideAddress,
): Promise<SelectedGuide | undefined> {
  const reader = await findReader(projects, folder.source);
  const owner = folder.isLocal ? reader : undefined;
  const { guides } = reader === undefined ? NO_PAGES : await loadPages(reader, folder.project, owner);
  const items = guides
    .filter(({ path }) => path.startsWith(folder.path))
    .toSorted((a, b) => compareNaturally(a.path, b.path))
    .map((guide) => toItem(guide, folder.path));

  const name = toMessageText(`${folder.project}/${folder.path}`);
  if (items.length === 0) {
    void showInfo(`Couldn't list the guides in ${name}. They may have moved, or the hub may be offline.`);
    return undefined;
  }

  const title = `Guides in ${escapeLine(`${folder.project}/${folder.path}`)}`;
  const item = await vscode.window.showQuickPick(items, { title, matchOnDescription: true });
  return item && { ...folder, path: item.guide.path, title: item.guide.title };
}
