/** Finds the file that an image means, also if it was written for the project's website. */

import { groupBy } from '../../base/group-by';
import { lazy } from '../../base/lazy';
import { removeExtension } from '../../documents/guides/page-names';
import { splitHref } from '../../model/context-files/site-links';
import { getFolder, joinPath, findNearest, listRoots } from './page-finder';

/** Sites serve these folders at their root. Docusaurus is often in `website`, beside the pages. */
const SERVED_FOLDERS = ['', 'static', 'public', '.vuepress/public', 'assets', 'website/static'];
/** How MDX names a file in an attribute. */
const MDX_CALL = /^\{(?:require|useBaseUrl)\(['"]([^'"]+)['"]\)(?:\.default)?\}$/;
/** Docusaurus, Astro and VuePress accept these for the site's root, or for its `src` folder. */
const ROOT_ALIAS = /^(?:@site|@source|@|~)\//;
const ANTORA_PAGE = /^((?:.*\/)?modules)\/([^/]+)\/(?:pages|partials)\//;

/** Code hosts tell letter cases apart, but the machines on which many sites are built don't. */
const toKey = (path: string): string => path.normalize().toLowerCase();

/** Antora keeps images in a folder of the page's module, or of the one before a colon. */
function listAntoraPaths(path: string, from: string): readonly string[] {
  const [, modules, ownModule] = ANTORA_PAGE.exec(from) ?? [];
  const [, module = ownModule, name] = /^(?:([\w-]+):)?(.*)$/s.exec(path) ?? [];
  return modules === undefined ? [] : ['images', 'assets/images'].map((home) => `${modules}/${module}/${home}/${name}`);
}

/** @returns undefined if the path leaves the project */
const join = (folder: readonly string[], path: string): string | undefined => joinPath(folder, path)?.join('/');

/** Lists where a path leads from these folders of each site that the page may belong to. */
function listSitePaths(path: string, from: string, folders: readonly string[]): string[] {
  const paths = listRoots(from).flatMap((root) => folders.map((folder) => join(root, `${folder}/${path}`)));
  return paths.filter((candidate) => candidate !== undefined);
}

function listRelativePaths(path: string, from: string): (string | undefined)[] {
  const candidates = [
    join(getFolder(from), path),
    // Most sites serve `setup.md` as `setup/`, which adds a level.
    join(removeExtension(from).split('/'), path),
    ...listAntoraPaths(path, from).map((candidate) => join([], candidate)),
  ];
  // Middleman's `image_tag` starts in the folder `images`.
  if (!path.startsWith('.')) candidates.push(...listSitePaths(path, from, [...SERVED_FOLDERS, 'images']));
  return candidates;
}

export class ImageFinder {
  private readonly paths: ReadonlySet<string>;
  private readonly getPathsByKey = lazy(() => groupBy([...this.paths], toKey));
  private readonly getPathsByName = lazy(() => groupBy([...this.paths], (path) => toKey(path).split('/').at(-1)));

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
    const byPath = this.listCandidates(path, from).flatMap((candidate) => {
      const spellings = this.getPathsByKey().get(toKey(candidate)) ?? [];
      return this.paths.has(candidate) ? [candidate, ...spellings] : spellings;
    });
    // For any other link, a file of the same name might be the old copy of a screenshot that had to go.
    return { byPath, byName: isWikiLink ? this.listByName(path) : [] };
  }

  /** The most likely come first. */
  private listCandidates(path: string, from: string): readonly string[] {
    if (ROOT_ALIAS.test(path)) return listSitePaths(path.replace(ROOT_ALIAS, ''), from, ['', 'src', 'website']);
    const candidates = path.startsWith('/') ? this.listRootPaths(path, from) : listRelativePaths(path, from);
    return candidates.filter((candidate) => candidate !== undefined);
  }

  private listRootPaths(path: string, from: string): (string | undefined)[] {
    const candidates: (string | undefined)[] = [];
    const prefix = this.projectFolder === '' ? '/' : `/${this.projectFolder}/`;
    if (path.startsWith(prefix)) candidates.push(join([], path.slice(prefix.length)));
    candidates.push(...listSitePaths(path, from, SERVED_FOLDERS));

    // A site may be served below a name of its own, as in `/handbook/images/flow.png`.
    const withoutPrefix = /^\/[^/]+\/([^/]+\/.+)/.exec(path)?.[1];
    if (withoutPrefix !== undefined) candidates.push(...listSitePaths(withoutPrefix, from, SERVED_FOLDERS));
    return candidates;
  }

  private listByName(name: string): readonly string[] {
    const ending = toKey(`/${name}`);
    const namesakes = this.getPathsByName().get(ending.split('/').at(-1)) ?? [];
    return namesakes.filter((path) => toKey(`/${path}`).endsWith(ending));
  }
}
