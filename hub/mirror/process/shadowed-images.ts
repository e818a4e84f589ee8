/**
 * Keeps the deletion of an image from publishing another one with the same name. `plan-images.ts` calls this.
 *
 * A link such as `/img/login.png` may match files in several folders. The first is shown, and the others are
 * "shadowed". If the first is a blurred screenshot and is deleted, the original in the next folder must not take its
 * place.
 *
 * Each pass stores the shadowed files for the next, because a force-push may remove the first file from Git's history.
 * The history is read too, for the files that were deleted before any pass saw them. Each file is stored as a "key" of
 * three parts: its blob (Git's ID for its content), a hash of the link, and a hash of the shown file's path.
 */

import { posix } from 'node:path';
import { lazy } from '../../../core/base/lazy';
import { getParent } from '../../../core/base/parent-folder';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { ImageHistory } from '../../../core/machine/git/image-history';
import { ImageFinder } from '../../../core/reading/page/image-finder';
import type { TipFiles } from '../tip/tip-files';
import type { PassFacts } from './guide-sources';
import type { IllustratedPage } from './image-pages';

/** An image on a page. */
export interface ImageLink {
  readonly page: IllustratedPage;
  readonly src: string;
  /** The file that `src` leads to in the newest commit, if any. */
  readonly path: string | undefined;
}

/** Whether the file is exactly where a relative link points, so that no other file can come before it. */
const isExactPath = ({ page, src, path }: ImageLink): boolean =>
  !src.startsWith('/') && posix.join(getParent(page.path), src) === path;

const hash = (text: string): string => sha256Hex(text).slice(0, 8);

/** Returns the first part of a key (see `toMatch`), without the hash of the shadowing file's path. */
const getMatch = (key: string): string => key.split(' ', 2).join(' ');

export class ShadowedImages {
  /** The keys for the next pass. */
  private readonly keys = new Set<string>();
  /** The links whose file is first only because another one is gone. */
  private readonly blockedLinks = new Set<ImageLink>();
  /** The links for which another file could have come first. */
  private readonly inexactLinks: readonly ImageLink[];

  /** @param storedKeys what {@link listKeys} returned in the last pass */
  constructor(
    private readonly files: TipFiles,
    finder: ImageFinder,
    links: readonly ImageLink[],
    storedKeys: readonly string[] = [],
  ) {
    this.inexactLinks = links.filter((link) => link.path !== undefined && !isExactPath(link));

    for (const { page, src, path = '' } of links) {
      for (const other of finder.listMatches(src, page.path))
        if (files.getBlob(other) !== files.getBlob(path)) this.keys.add(this.toKey(src, other, path));
    }

    // These files are still in the project, but no longer behind the one that shadowed them.
    const blobs = new Set(files.paths.map(files.getBlob));
    const exposedKeys = storedKeys.filter((key) => blobs.has(key.split(' ')[0]) && !this.keys.has(key));
    for (const key of exposedKeys) this.keys.add(key);

    const exposedMatches = new Set(exposedKeys.map(getMatch));
    for (const link of this.inexactLinks)
      if (exposedMatches.has(this.toMatch(link.src, link.path))) this.blockedLinks.add(link);
  }

  /** Adds the files that a page finds only because another one was deleted. Most projects need no history for that. */
  async addFromHistory({ request, prefix, readHistory }: PassFacts): Promise<void> {
    const readImageHistory = lazy(() => ImageHistory.read(request.clone, prefix));
    const readPageHistory = lazy(() => readHistory(this.inexactLinks.map(({ page }) => page.path)));

    for (const link of this.inexactLinks) {
      if (this.has(link)) continue;
      const { page, src, path = '' } = link;
      const deleted = (await readImageHistory()).listDeletedNamesakes(path, this.files.getBlob(path) ?? '');
      if (deleted.length === 0) continue;

      // The page may have been in another folder while the deleted file was there.
      const formerPages = (await readPageHistory()).formerPaths.get(page.path) ?? [];
      const finder = new ImageFinder([...deleted, path], request.settings.folder);
      const firstPaths = [page.path, ...formerPages].map((from) => finder.find(src, from));
      const shadowingPath = firstPaths.find((firstPath) => firstPath !== undefined && firstPath !== path);
      if (shadowingPath === undefined) continue;

      this.keys.add(this.toKey(src, path, shadowingPath));
      this.blockedLinks.add(link);
    }
  }

  has(link: ImageLink): boolean {
    return this.blockedLinks.has(link);
  }

  /** Lists the keys to store for the next pass, except those of files that another page shows by the same link. */
  listKeys(): readonly string[] | undefined {
    const shownLinks = this.inexactLinks.filter((link) => !this.has(link));
    const shownMatches = new Set(shownLinks.map(({ src, path }) => this.toMatch(src, path)));
    const keys = [...this.keys].filter((key) => !shownMatches.has(getMatch(key)));
    return keys.length === 0 ? undefined : keys.sort();
  }

  /** A match is a link's text and a file's content. It names no path, so it outlasts a move of the page or the file. */
  private toMatch(src: string, path = ''): string {
    return `${this.files.getBlob(path) ?? ''} ${hash(src)}`;
  }

  private toKey(src: string, path: string, firstPath: string): string {
    return `${this.toMatch(src, path)} ${hash(firstPath)}`;
  }
}
