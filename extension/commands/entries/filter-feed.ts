/** Commands that choose what the feed shows. */

import * as vscode from 'vscode';
import type { EntryName } from '../../../core/model/entry/entry';
import { ENTRY_KINDS, getKindInfo } from '../../../core/model/entry/entry-kind';
import { pickMany } from '../../common/pick-many';
import { type FeedFilter, SHOW_ALL } from '../../feed/model/feed-filter';
import type { App } from '../common/app';

interface FilterItem extends vscode.QuickPickItem {
  /** Returns the changes to apply to the feed's filter when the user selects this filter. */
  readonly apply?: ((current: FeedFilter) => Partial<FeedFilter>) | undefined;
}

export async function filterFeed({ view, feed }: App): Promise<void> {
  const { unreadOnly, ownTasksOnly = false, kinds, projects, hidden } = view.model.filter;
  const projectNames = [...new Set([...view.model.projectNames, ...projects])]
    .filter((name) => !hidden.includes(name))
    .sort();
  const createSeparator = (label: string): FilterItem => ({ label, kind: vscode.QuickPickItemKind.Separator });
  const createFilterItem = (label: string, picked: boolean, apply: FilterItem['apply']): FilterItem => ({
    label,
    picked,
    apply,
  });

  const kindItems = ENTRY_KINDS.map((kind) =>
    createFilterItem(getKindInfo(kind).plural, kinds.includes(kind), (current) => ({
      kinds: [...current.kinds, kind],
    })),
  );
  const hiddenItems = hidden.map((name) =>
    createFilterItem(name, true, (current) => ({ hidden: [...current.hidden, name] })),
  );
  if (hidden.length > 0) hiddenItems.unshift(createSeparator('Hidden projects'));
  const projectItems = projectNames.map((name) =>
    createFilterItem(name, projects.includes(name), (current) => ({ projects: [...current.projects, name] })),
  );

  const items = [
    createFilterItem('Unread only', unreadOnly, () => ({ unreadOnly: true })),
    createFilterItem('My tasks', ownTasksOnly, () => ({ ownTasksOnly: true })),
    createSeparator('Types'),
    ...kindItems,
    // List hidden projects first, because the project list can be long.
    ...hiddenItems,
    createSeparator('Projects'),
    ...projectItems,
  ];
  const pickedItems = await pickMany(items, { placeholder: 'Select filters, or clear them all to show every entry' });
  if (pickedItems !== undefined)
    feed.setFilter(pickedItems.reduce((current, { apply }) => ({ ...current, ...apply?.(current) }), SHOW_ALL));
}

/** @param node a project's row, or the row of one of its entries or imports */
export function setProjectHidden({ view, feed }: App, node: unknown, isHidden: boolean): void {
  const { entry, origin = entry?.origin } = (node ?? {}) as { readonly origin?: string; readonly entry?: EntryName };
  if (origin === undefined) return;
  const { filter } = view.model;
  const hidden = filter.hidden.filter((name) => name !== origin);
  if (isHidden) hidden.push(origin);
  feed.setFilter({ ...filter, hidden });
}
