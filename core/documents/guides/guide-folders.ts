/** Finds and names the folders that a reader sees above a guide. A folder's path ends with a slash. */

import { isIndexPage } from '../../base/index-page';
import { capitalize } from '../../model/fields/labels';

interface Page {
  readonly path: string;
}

/** Matches the folders that site generators require, whose names tell a reader nothing. */
const SITE_FOLDER = /^_?(?:docs?|documentation|source|src|content|pages|site|website|en)\/$/i;

/** Groups pages by their subfolder of `folder`, such as `api/`. The pages directly in `folder` are grouped under ''. */
export const groupBySubfolder = <P extends Page>(
  pages: readonly P[],
  folder: string,
): ReadonlyMap<string, readonly P[]> =>
  Map.groupBy(pages, ({ path }) => /^[^/]*\//.exec(path.slice(folder.length))?.[0] ?? '');

/**
 * Finds the folder that only wraps a project's guides, such as `source/` or `src/content/docs/`. It has most of them,
 * and either a site generator's name or no folder beside it.
 * @returns '' if there is none
 */
export function findWrapper(guides: readonly Page[]): string {
  let wrapper = '';
  let pages = guides;
  for (;;) {
    const subfolders = [...groupBySubfolder(pages, wrapper)].filter(([name]) => name !== '');
    const main = subfolders.find(([, { length }]) => 2 * length > guides.length);
    const isOnlyFolder = wrapper === '' && subfolders.length === 1;
    if (main === undefined || !(isOnlyFolder || SITE_FOLDER.test(main[0]))) return wrapper;
    wrapper += main[0];
    pages = main[1];
  }
}

/** Lists the folders above a guide or a folder in its project's tree, outermost first. */
export function listFoldersAbove(path: string, guides: readonly Page[], wrapper = findWrapper(guides)): string[] {
  const folders = Array.from(path.matchAll(/\/(?!$)/g), ({ index }) => path.slice(0, index + 1));
  const parentFolder = folders.at(-1) ?? '';
  // The tree shows a folder that has only its index as that page.
  if (isIndexPage(path) && !guides.some((other) => other.path !== path && other.path.startsWith(parentFolder)))
    folders.pop();
  return path.startsWith(wrapper) ? folders.filter(({ length }) => length > wrapper.length) : folders;
}

/** Names a folder as site generators do: `docs/02-getting-started/` is "Getting started". */
export function toFolderTitle(folder: string): string {
  const name = folder.split('/').at(-2) ?? '';
  const words = name.replace(/^\d{1,3}[-_. ]+(?=\p{L})/u, '').replaceAll(/(?<!\d)[-_]|[-_](?!\d)/g, ' ');
  const title = words.trim() || name;
  return title === title.toLowerCase() ? capitalize(title) : title;
}
