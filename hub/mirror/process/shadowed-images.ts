/**
 * An image's path may match files in several folders, of which the first is shown. The others are shadowed, and must not
 * take its place. Otherwise, deleting a blurred screenshot would publish the original from the next folder. Each pass
 * notes them for the next, because a force-push may remove the first file from Git's history. The history in turn
 * has the files that no pass has seen.
 */

import { posix } from 'node:path';
import { getParent } from '../../../core/documents/records/paths';
import { sha256Hex } from '../../../core/machine/files/sha256';
import type { ImageHistory } from '../../../core/machine/git/image-history';
import { ImageFinder } from '../../../core/reading/page/image-finder';
import type { IllustratedPage } from './image-pages';
import type { TipFiles } from './tip-files';

/** No other file can come before the one that a relative path names. */
const isExactPath = (src: string, page: string, path: string): boolean =>
  !src.startsWith('/') && posix.join(getParent(page), src) === path;

const hash = (text: string): string => sha256Hex(text).slice(0, 8);

/** A key is a match (see `toMatch`), and a hash of the path of the file that came before it. */
const getMatch = (key: string): string => key.split(' ', 2).join(' ');

export class ShadowedImages {
  /** The keys of the files that a page passes over at the tip. */
  private readonly currentKeys = new Set<string>();
  /** The keys of the files that are still in the project, but no longer behind the one that shadowed them. */
  private readonly exposedKeys: string[];
  private readonly blockedMatches: Set<string>;
  /** The matches that a page finds first. */
  private readonly foundMatches = new Set<string>();

  /** @param storedKeys what {@link listKeys} returned in the last pass */
  constructor(
    private readonly files: TipFiles,
    private readonly finder: ImageFinder,
    private readonly pages: readonly IllustratedPage[],
    storedKeys: readonly string[] = [],
  ) {
    for (const { path, sources } of pages) for (const src of sources) this.addLink(src, path);

    const blobs = new Set(files.paths.map(files.getBlob));
    this.exposedKeys = storedKeys.filter((key) => blobs.has(key.split(' ')[0]) && !this.currentKeys.has(key));
    this.blockedMatches = new Set(this.exposedKeys.map(getMatch));
  }

  /** Adds the files that a page finds only because another one was deleted. Most projects need no history for that. */
  async addFromHistory(readHistory: () => Promise<ImageHistory>, projectFolder: string): Promise<void> {
    for (const { path: page, sources } of this.pages) {
      for (const src of sources) {
        const path = this.finder.find(src, page);
        if (path === undefined || isExactPath(src, page, path) || this.has(src, page, path)) continue;

        const deleted = (await readHistory()).listDeletedNamesakes(path, this.files.getBlob(path) ?? '');
        const firstPath = new ImageFinder([...deleted, path], projectFolder).find(src, page);
        if (firstPath === undefined || firstPath === path) continue;
        this.exposedKeys.push(this.toKey(src, path, firstPath));
        this.blockedMatches.add(this.toMatch(src, path));
      }
    }
  }

  has(src: string, page: string, path: string): boolean {
    return !isExactPath(src, page, path) && this.blockedMatches.has(this.toMatch(src, path));
  }

  /** Leaves out the files that readers get through the same link on another page. */
  listKeys(): readonly string[] | undefined {
    const isShown = (match: string): boolean => this.foundMatches.has(match) && !this.blockedMatches.has(match);
    const keys = [...this.exposedKeys, ...this.currentKeys].filter((key) => !isShown(getMatch(key)));
    return keys.length === 0 ? undefined : keys.sort();
  }

  private addLink(src: string, page: string): void {
    const { files, finder } = this;
    const path = finder.find(src, page) ?? '';
    if (!isExactPath(src, page, path)) this.foundMatches.add(this.toMatch(src, path));
    for (const other of finder.listMatches(src, page))
      if (files.getBlob(other) !== files.getBlob(path)) this.currentKeys.add(this.toKey(src, other, path));
  }

  /** It names neither the page nor the file, so it outlasts a move of either. */
  private toMatch(src: string, path: string): string {
    return `${this.files.getBlob(path) ?? ''} ${hash(src)}`;
  }

  private toKey(src: string, path: string, firstPath: string): string {
    return `${this.toMatch(src, path)} ${hash(firstPath)}`;
  }
}
