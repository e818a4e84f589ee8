/** Arranges a project's guides by folder, for the web UI and the editor. */

import { compareNaturally } from '../../base/compare-naturally';
import { isIndexPage } from '../../base/index-page';
import { getParent } from '../../base/parent-folder';
import { findWrapper, groupBySubfolder } from './guide-folders';

interface TitledPage {
  readonly path: string;
  readonly title: string;
}

export interface GuideFolder<G> {
  /** With a trailing slash, or '' for the project. */
  readonly path: string;
  /** Several names, if the folders between them have nothing else. */
  readonly name: string;
  /** The folder's front pages, such as its README. */
  readonly indexes: readonly G[];
  readonly folders: readonly GuideFolder<G>[];
  readonly pages: readonly G[];
  /** How many guides it has in all. */
  readonly count: number;
}

const isIndex = ({ path }: TitledPage): boolean => isIndexPage(path);
const getFolderName = ({ path }: TitledPage): string => path.split('/').at(-2) ?? '';

/** Chooses what tells guides with the same title apart: the folder's name, or else its path, or else the whole path. */
function findHints<G extends TitledPage>(namesakes: readonly G[]): [G, string][] {
  const byFolderName = Map.groupBy(namesakes, getFolderName);
  const byFolderPath = Map.groupBy(namesakes, ({ path }) => getParent(path));

  return namesakes.map((guide) => {
    if (byFolderName.get(getFolderName(guide))?.length === 1) return [guide, getFolderName(guide)];
    const folderPath = getParent(guide.path);
    if (byFolderPath.get(folderPath)?.length === 1) return [guide, folderPath];
    return [guide, guide.path];
  });
}

/** Adds a hint in parentheses to each title that several guides have. */
function withDistinctTitles<G extends TitledPage>(guides: readonly G[]): G[] {
  const guidesByTitle = Map.groupBy(guides, ({ title }) => title.toLowerCase());
  const sharedTitles = [...guidesByTitle.values()].filter((namesakes) => namesakes.length > 1);
  const hints = new Map(sharedTitles.flatMap(findHints));

  return guides.map((guide) => {
    const hint = hints.get(guide) ?? '';
    return hint === '' ? guide : { ...guide, title: `${guide.title} (${hint})` };
  });
}

function buildFolder<G extends TitledPage>(guides: readonly G[], path: string, name: string): GuideFolder<G> {
  const children = groupBySubfolder(guides, path);
  const directPages = children.get('') ?? [];
  const subfolders = [...children].filter(([child]) => child !== '').sort(([a], [b]) => compareNaturally(a, b));
  const onlyChild = subfolders[0]?.[0] ?? '';
  // A folder that has nothing but one subfolder is merged with it, as in `docs/api`.
  if (name !== '' && directPages.length === 0 && subfolders.length === 1)
    return buildFolder(guides, path + onlyChild, `${name}/${onlyChild.slice(0, -1)}`);

  const folders = subfolders.map(([child, pages]) => buildFolder(pages, path + child, child.slice(0, -1)));
  // Many sites give each page a folder of its own.
  const isOnePage = ({ count, indexes }: GuideFolder<G>): boolean => count === 1 && indexes.length === 1;
  const pages = [
    ...directPages.filter((guide) => !isIndex(guide)),
    ...folders.filter(isOnePage).flatMap(({ indexes }) => indexes),
  ];

  // Authors order their pages with numbers and dates.
  const getSortName = (guide: G): string =>
    /^\d/.test(guide.path.slice(path.length)) ? guide.path.slice(path.length) : guide.title;
  return {
    path,
    name,
    indexes: directPages.filter(isIndex),
    folders: folders.filter((folder) => !isOnePage(folder)),
    pages: pages.sort((a, b) => compareNaturally(getSortName(a), getSortName(b))),
    count: guides.length,
  };
}

/** @param root a folder that has all of the guides */
export const buildGuideTree = <G extends TitledPage>(guides: readonly G[], root = ''): GuideFolder<G> =>
  buildFolder(withDistinctTitles(guides), root, '');

/**
 * Builds a tree without the folder that wraps the guides.
 * @returns the README with the wrapper's contents, and then the rest of the repository if there is any
 */
export function buildSiteTree<G extends TitledPage>(guides: readonly G[]): GuideFolder<G>[] {
  const wrapper = findWrapper(guides);
  const isWrapped = ({ path }: G): boolean => path.startsWith(wrapper);
  const titled = withDistinctTitles(guides);
  const site = buildFolder(titled.filter(isWrapped), wrapper, '');
  const rest = buildFolder(
    titled.filter((guide) => !isWrapped(guide)),
    '',
    '',
  );
  const parts = [
    { ...site, indexes: [...rest.indexes, ...site.indexes], count: site.count + rest.indexes.length },
    { ...rest, indexes: [], count: rest.count - rest.indexes.length },
  ];
  return parts.filter(({ count }) => count > 0);
}

/** Lists a folder's guides from the top of its tree to the bottom. */
export const listInOrder = <G>({ indexes, folders, pages }: GuideFolder<G>): G[] => [
  ...indexes,
  ...folders.flatMap(listInOrder),
  ...pages,
];

/** Whether a folder starts out open, because it has most of the project's guides, as `docs` often does. */
export const isMainFolder = (folder: GuideFolder<unknown>, total: number): boolean => 2 * folder.count > total;

/** Finds the page that a project opens with: its README, as on a code host, or else its site's front page. */
export function findFrontPage<G extends TitledPage>(guides: readonly G[]): G | undefined {
  const patterns = [
    /^readme\./i,
    /^\.github\/readme\./i,
    /^_?index\./i,
    /^(?:docs?|content|pages|source|src)\/[^/]+$/i,
  ];
  const indexes = guides.filter(isIndex);
  for (const pattern of patterns) {
    const page = indexes.find(({ path }) => pattern.test(path));
    if (page !== undefined) return page;
  }
  return undefined;
}
