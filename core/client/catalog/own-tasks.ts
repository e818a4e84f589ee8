/** Lists the open tasks of all projects that mention the user. */

import { isOpenTaskFor } from '../../model/lifecycle/asked-users';
import { sortNewestFirst } from '../../reading/view/entry-query';
import type { EntryView } from '../../reading/view/entry-view';
import type { Catalog } from './catalog';
import { loadForYou, refreshUnsubscribed } from './for-you';

/** @throws HubError if the connection or the cache is unusable */
export async function loadOwnTasks(catalog: Catalog): Promise<EntryView[]> {
  const warning = await refreshUnsubscribed(catalog);
  if (warning !== undefined) catalog.warn(warning);
  const { tasks, names } = await loadForYou(catalog, { limit: 0, listsTasks: true });

  // A task's file says whether it is done, even before that is shared.
  const inFiles = await catalog.listOwn(['task']);
  const numbers = new Set(inFiles.map(({ number }) => number));
  const received = tasks.filter(({ number }) => !numbers.has(number));
  return sortNewestFirst([...inFiles.filter((task) => isOpenTaskFor(task, names)), ...received]);
}
