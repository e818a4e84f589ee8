/**
 * Finds the file that an image's address refers to, even if the address was written for the project's website. In
 * `docs/setup.md`, `/img/flow.png` may be `static/img/flow.png`, because site generators serve that folder at the root.
 */

import { lazy } from '../../base/lazy';
import { removeExtension } from '../../documents/guides/page-names';
import { splitHref } from '../../model/context-files/site-links';
import { getFolder, joinPath, findNearest, listRoots } from './page-finder';

/** Sites serve these folders at their root. Docusaurus is often in `website`, beside the pages. */
const SERVED_FOLDERS = ['', 'static', 'public', '.vuepress/public', 'assets', 'website/static'];
/** Matches the `{require('./flow.png').default}` with which MDX names a file in an attribute. */
const MDX_CALL = /^\{(?:require|useBaseUrl)\(['"]([^'"]+)['"]\)(?:\.default)?\}$/;
/** Docusaurus, Astro and VuePress accept these for the site's root, or for its `src` folder. */
const ROOT_ALIAS = /^(?:@site|@source|@|~)\//;
const ANTORA_PAGE = /^((?:.*\/)?modules)\/([^/]+)\/(?:pages|partials)\//;
const PROJECT_ROOT: readonly string[] = [];

/** Code hosts tell letter cases apart, but the machines on which many sites are built don't. */
const foldCase = (path: string): string => path.normalize().toLowerCase();

/** Lists where a path leads from each of these folders, unless that is outside the project. */
function resolveFrom(folders: readonly (readonly string[])[], path: string): string[] {
  const paths: string[] = [];
  for (const folder of folders) {
    const names = joinPath(folder, path);
    if (names !== undefined) paths.push(names.join('/'));
  }
  return paths;
}

/** Lists where Antora would look: in the `images` folder of the page's module, or of the one in `module:flow.png`. */
function listAntoraPaths(path: string, from: string): string[] {
  const [, modules, pageModule] = ANTORA_PAGE.exec(from) ?? [];
  if (modules === undefined) return [];

  const [, module = pageModule, name = ''] = /^(?:([\w-]+):)?(.*)$/s.exec(path) ?? [];
  const folders = ['images', 'assets/images'].map((home) => `${modules}/${module}/${home}`.split('/'));
  return resolveFrom(folders, name);
}

/** Lists where a path leads from these folders of each site that the page may belong to. */
function listSitePaths(path: string, from: string, siteFolders: readonly string[]): string[] {
  const folders: string[][] = [];
  for (const root of listRoots(from))
    for (const folder of siteFolders) folders.push(folder === '' ? root : [...root, ...folder.split('/')]);
  return resolveFrom(folders, path);
}

function listRelativePaths(path: string, from: string): string[] {
  // Most sites serve `setup.md` as `setup/`, which adds a level.
  const servedFolder = removeExtension(from).split('/');
  const candidates = resolveFrom([getFolder(from), servedFolder], path);
  candidates.push(...listAntoraPaths(path, from));

  // Middleman's `image_tag` starts in the folder `images`.
  if (!path.startsWith('.')) candidates.push(...listSitePaths(path, from, [...SERVED_FOLDERS, 'images']));
  return candidates;
}

export class ImageFinder {
  private readonly paths: ReadonlySet<string>;
  private readonly getPathsByFoldedPath = lazy(() => Map.groupBy([...this.paths], foldCase));
  private readonly getPathsByName = lazy(() =>
    Map.groupBy([...this.paths], (path) => foldCase(path).split('/').at(-1)),
  );

  /**
   * @param paths the project's files
   * @param projectFolder where the project is in its repository, or ''
   */
  constructor(
    paths: readonly string[],
    private readonly projectFolder = '',
  ) {
    this.paths = new Set(paths);
  }

  /**
   * @param from the path of the page that shows the image
   * @returns the path of its file
   */
  find(href: string, from: string): string | undefined {
    const { byPath, byName } = this.match(href, from);
    return byPath[0] ?? findNearest(byName, from);
  }

  /** Lists every file that {@link find} might return if the others were gone. */
  listMatches(href: string, from: string): readonly string[] {
    const { byPath, byName } = this.match(href, from);
    return [...byPath, ...byName];
  }

  private match(href: string, from: string): Readonly<Record<'byPath' | 'byName', readonly string[]>> {
    const { file, isWikiLink } = splitHref(href.replace(MDX_CALL, '$1'));
    const path = file.replaceAll('\\', '/');

    const byPath: string[] = [];
    for (const candidate of this.listCandidates(path, from)) {
      // The exact spelling comes before the others.
      if (this.paths.has(candidate)) byPath.push(candidate);
      byPath.push(...(this.getPathsByFoldedPath().get(foldCase(candidate)) ?? []));
    }

    // Only a wiki link is matched by name. For any other, a namesake might be the old copy of a deleted screenshot.
    return { byPath, byName: isWikiLink ? this.listByName(path) : [] };
  }

  /** Lists the paths that a link may mean, the most likely first. */
  private listCandidates(path: string, from: string): readonly string[] {
    if (ROOT_ALIAS.test(path)) return listSitePaths(path.replace(ROOT_ALIAS, ''), from, ['', 'src', 'website']);
    return path.startsWith('/') ? this.listRootPaths(path, from) : listRelativePaths(path, from);
  }

  private listRootPaths(path: string, from: string): string[] {
    // On a code host, such a path starts at the top of the repository.
    const prefix = this.projectFolder === '' ? '/' : `/${this.projectFolder}/`;
    const candidates = path.startsWith(prefix) ? resolveFrom([PROJECT_ROOT], path.slice(prefix.length)) : [];
    candidates.push(...listSitePaths(path, from, SERVED_FOLDERS));

    // A site may be served below a name of its own, as in `/handbook/images/flow.png`.
    const withoutPrefix = /^\/[^/]+\/([^/]+\/.+)/.exec(path)?.[1];
    if (withoutPrefix !== undefined) candidates.push(...listSitePaths(withoutPrefix, from, SERVED_FOLDERS));
    return candidates;
  }

  private listByName(name: string): readonly string[] {
    const ending = foldCase(`/${name}`);
    const namesakes = this.getPathsByName().get(ending.split('/').at(-1)) ?? [];
    return namesakes.filter((path) => foldCase(`/${path}`).endsWith(ending));
  }
}
