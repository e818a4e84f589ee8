/**
 * Finds the guide or record that a link means, also if it was written for the project's website. It reads no site's
 * configuration, and tries the usual forms in turn. It knows only the pages that the reader can read.
 *
 * For example, in `docs/guides/intro.md`, the link `/guides/setup/` may mean `docs/guides/02-Setup.md`.
 */

import { isIndexPage } from '../../base/index-page';
import { lazy } from '../../base/lazy';
import { countSharedFolders } from '../../base/shared-folders';
import type { GuideName } from '../../documents/guides/guide';
import { isPage } from '../../documents/guides/page-names';
import { listParents } from '../../documents/records/paths';
import { splitHref } from '../../model/context-files/site-links';

export type NamedPage = Pick<GuideName, 'path' | 'urls'> & { readonly title?: string };

const PAGE_EXTENSION = /(?:\.html?)?(?:\.(?:mdx?|markdown|rst|adoc|asciidoc)(?:\.erb)?)?$/i;
/** A site's addresses usually start in such a folder, and otherwise at the top of the project. */
const CONTENT_FOLDER = /^(?:docs?|content|pages|source|src|site|website)$/;

const MAX_ROOT_DEPTH = 8;
const INDEX = 'index.md';

/** Turns a file's or folder's name into its form on a site: `_guides` is `guides`, and `02_Set up` is `set-up`. */
const toSiteName = (name: string): string =>
  name
    .normalize()
    .toLowerCase()
    .replace(/^_/, '')
    .replace(/^\d{1,3}[-_. ]+(?=\p{L})/u, '')
    .replaceAll(/[-_ ]+/g, '-');

/**
 * Resolves a path from a folder. Both the folder and the result are lists of names.
 * @returns undefined if the path leads above the root
 */
export function joinPath(folder: readonly string[], path: string): string[] | undefined {
  const names = [...folder];
  for (const name of path.split('/')) {
    if (name === '..' && names.pop() === undefined) return undefined;
    if (!/^\.{0,2}$/.test(name)) names.push(name);
  }
  return names;
}

/** Returns a page's address without what differs between a site and its repository. */
function toAddress(names: readonly string[], normalize: (name: string) => string): string {
  const last = normalize(names.at(-1)?.replace(PAGE_EXTENSION, '') ?? '');
  const isIndex = last === '' || isIndexPage(toSiteName(last));
  const parts = names.slice(0, -1).map(normalize);
  if (!isIndex) parts.push(last);
  return parts.join('/');
}

const toLowerCase = (name: string): string => name.normalize().toLowerCase();
const toSiteAddress = (names: readonly string[]): string => toAddress(names, toSiteName);
const splitPath = (path: string): string[] => path.split('/').filter((name) => name !== '');
export const getFolder = (path: string): string[] => splitPath(path).slice(0, -1);

/** Lists the folders around a page in which its site may start, the most likely first. */
export function listRoots(from: string): string[][] {
  const folder = getFolder(from).slice(0, MAX_ROOT_DEPTH);
  const roots = Array.from({ length: folder.length + 1 }, (_, length) => folder.slice(0, length));
  const isContent = (root: readonly string[]): boolean => CONTENT_FOLDER.test(root.at(-1) ?? '');
  return [...roots.filter(isContent), ...roots.filter((root) => !isContent(root))];
}

/**
 * Chooses the path that shares the most folders with a page, and of those the shallowest.
 * @returns undefined if several are equally near
 */
export function findNearest(paths: readonly string[], from: string): string | undefined {
  const folder = getFolder(from);
  const byDistance = Map.groupBy([...new Set(paths)], (path) => countSharedFolders(getFolder(path), folder));
  const nearest = byDistance.get(Math.max(...byDistance.keys())) ?? [];
  const depth = Math.min(...nearest.map((path) => splitPath(path).length));
  const [path, other] = nearest.filter((candidate) => splitPath(candidate).length === depth);
  return other === undefined ? path : undefined;
}

/** An address (see `toSiteAddress`), and the path of the page that has it. */
type Place = readonly [key: string, path: string];

/** Ranks pages with one address, the best lowest: an ordinary page, then a folder's `index`, and then its README. */
function rank(path: string): number {
  if (/(?:^|\/)readme\./i.test(path)) return 2;
  return isIndexPage(path) ? 1 : 0;
}

/** Maps each address to its best page. That one is sorted last, so it overwrites the others. */
function toLookup(places: readonly Place[]): ReadonlyMap<string, string> {
  return new Map(places.toSorted(([, a], [, b]) => rank(b) - rank(a) || (a < b ? 1 : -1)));
}

export class PageFinder {
  private readonly byPath: ReadonlyMap<string, NamedPage>;
  /** Caches `findNearest`, because a page may have thousands of links to a name that thousands of pages have. */
  private readonly nearest = new Map<string, string | undefined>();

  constructor(private readonly pages: readonly NamedPage[]) {
    this.byPath = new Map(pages.map((page) => [page.path, page]));
  }

  /** Most links have a page's exact path, so the following are built on demand. */
  private readonly getExactAddresses = lazy(() =>
    toLookup(this.pages.map(({ path }) => [toAddress(splitPath(path), toLowerCase), path])),
  );

  private readonly getPlaces = lazy(() =>
    this.pages.flatMap(({ path, urls = [] }): Place[] => {
      const slugs = urls.filter((url) => !url.startsWith('/'));
      const addresses = [splitPath(path), ...slugs.map((slug) => [...getFolder(path), ...splitPath(slug)])];
      return addresses.map((names) => [toSiteAddress(names), path]);
    }),
  );

  private readonly getAddresses = lazy(() => toLookup(this.getPlaces()));
  private readonly getPlacesByName = lazy(() => Map.groupBy(this.getPlaces(), ([key]) => key.split('/').at(-1)));
  private readonly getPagesByTitle = lazy(() => Map.groupBy(this.pages, ({ title = '' }) => toSiteName(title)));

  private readonly getPermalinks = lazy(() =>
    toLookup(
      this.pages.flatMap(({ path, urls = [] }) =>
        urls.filter((url) => url.startsWith('/')).map((url): Place => [toSiteAddress(splitPath(url)), path]),
      ),
    ),
  );

  /**
   * @param from the path of the page that has the link
   * @returns the path of the page that it leads to
   */
  find(href: string, from: string): string | undefined {
    const { file, heading, isWikiLink } = splitHref(href);
    if (isWikiLink) return file === '' ? from : this.findByName(file, from);
    if (file === '' || file.startsWith('//') || /^[a-z][a-z\d+.-]*:/i.test(file)) return undefined;
    const path = file.replaceAll('\\', '/');
    // On many sites this is the page itself, but nobody links to that without a heading.
    if (path === './' && heading === '') return this.findAt(getFolder(from), path);
    const literal = joinPath(path.startsWith('/') ? [] : getFolder(from), path)?.join('/');
    if (literal !== undefined && this.byPath.has(literal)) return literal;
    return path.startsWith('/') ? this.findFromRoot(path, from) : this.findFromPage(path, from);
  }

  private findAt(folder: readonly string[], path: string): string | undefined {
    const names = joinPath(folder, path);
    if (names === undefined) return undefined;
    return this.getExactAddresses().get(toAddress(names, toLowerCase)) ?? this.getAddresses().get(toSiteAddress(names));
  }

  private findBelow(folders: readonly (readonly string[])[], path: string): string | undefined {
    return folders.map((folder) => this.findAt(folder, path)).find((page) => page !== undefined);
  }

  private findFromPage(path: string, from: string): string | undefined {
    const folder = getFolder(from);
    // Docusaurus, Antora and Middleman also accept a path from the site's root without a slash.
    const findInSite = (): string | undefined =>
      /^[^.].*\/./.test(path) ? this.findBelow(listRoots(from), path) : undefined;
    if (isPage(path)) return this.findAt(folder, path) ?? findInSite();
    // Most sites serve `setup.md` as `setup/`, which adds a level.
    const pageAsFolder = splitPath(toAddress(splitPath(from), (name) => name));
    const folders = path.endsWith('/') ? [pageAsFolder, folder] : [folder, pageAsFolder];
    return this.findBelow(folders, path) ?? this.findFromPermalink(path, from) ?? findInSite();
  }

  private findFromPermalink(path: string, from: string): string | undefined {
    const permalink = this.byPath.get(from)?.urls?.find((url) => url.startsWith('/'));
    const names = permalink && joinPath(permalink.split('/').slice(1, -1), path);
    return names ? this.findInSite(names.join('/'), from) : undefined;
  }

  private findInSite(path: string, from: string): string | undefined {
    return this.getPermalinks().get(toSiteAddress(splitPath(path))) ?? this.findBelow(listRoots(from), path);
  }

  private findFromRoot(path: string, from: string): string | undefined {
    const names = splitPath(path);
    // A site may be served below a name of its own, as in `/handbook/setup`.
    const findWithoutPrefix = (): string | undefined =>
      names.length < 2 || isPage(path) ? undefined : this.findInSite(names.slice(1).join('/'), from);
    return this.findInSite(path, from) ?? this.findByEnding(names, from) ?? findWithoutPrefix();
  }

  private findNearestOnce(key: string, from: string, listPaths: () => readonly string[]): string | undefined {
    const name = `${from}\0${key}`;
    if (!this.nearest.has(name)) this.nearest.set(name, findNearest(listPaths(), from));
    return this.nearest.get(name);
  }

  private findByEnding(names: readonly string[], from: string): string | undefined {
    const ending = toSiteAddress(names);
    const places = this.getPlacesByName().get(ending.split('/').at(-1)) ?? [];
    const suffix = `/${ending}`;
    return this.findNearestOnce(suffix, from, () =>
      places.filter(([key]) => key === ending || key.endsWith(suffix)).map(([, path]) => path),
    );
  }

  private findByName(name: string, from: string): string | undefined {
    const title = toSiteName(name);
    const listTitled = (): string[] => (this.getPagesByTitle().get(title) ?? []).map(({ path }) => path);
    return (
      this.findAt(getFolder(from), name) ??
      this.findByEnding(splitPath(name), from) ??
      this.findNearestOnce(`title ${title}`, from, listTitled)
    );
  }
}

/** Returns a function that finds the folder of pages that a link means, with a trailing slash. */
export function createFolderFinder(pages: readonly NamedPage[]): (href: string, from: string) => string | undefined {
  // A folder has the addresses that its index page would have.
  const folders = new Set(pages.flatMap(({ path }) => listParents(path)));
  const finder = new PageFinder(Array.from(folders, (folder) => ({ path: `${folder}/${INDEX}` })));
  return (href, from) => {
    const { file, isWikiLink } = splitHref(href);
    return isWikiLink || isPage(file) ? undefined : finder.find(href, from)?.slice(0, -INDEX.length);
  };
}
