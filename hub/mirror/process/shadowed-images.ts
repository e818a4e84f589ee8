/**
 * An image's path may match files in several folders, of which the first is shown. The others are shadowed, and stay so
 * while their content is in the project. Otherwise, deleting a blurred screenshot would publish the original from the
 * next folder. Git's history can't decide that, because a force-push may have removed the first file from it.
 */

import { posix } from 'node:path';
import { getParent } from '../../../core/documents/records/paths';
import { sha256Hex } from '../../../core/machine/files/sha256';
import type { ImageFinder } from '../../../core/reading/page/image-finder';
import type { IllustratedPage } from './image-pages';
import type { TipFiles } from './tip-files';

/** No other file can come before the one that a relative path names. */
const isExactPath = (src: string, page: string, path: string): boolean =>
  !src.startsWith('/') && posix.join(getParent(page), src) === path;

export class ShadowedImages {
  private readonly keys: ReadonlySet<string>;

  /** @param storedKeys what {@link listKeys} returned in the last pass */
  constructor(
    private readonly files: TipFiles,
    storedKeys: readonly string[] = [],
  ) {
    const blobs = new Set(files.paths.map(files.getBlob));
    this.keys = new Set(storedKeys.filter((key) => blobs.has(key.split(' ')[0])));
  }

  has(src: string, page: string, path: string): boolean {
    return !isExactPath(src, page, path) && this.keys.has(this.toKey(src, path));
  }

  /** Adds the files that these pages pass over, unless another page finds them in the same way. */
  listKeys(finder: ImageFinder, pages: readonly IllustratedPage[]): readonly string[] | undefined {
    const passedOver = new Set<string>();
    const found = new Set<string>();
    for (const { path: page, sources } of pages) {
      for (const src of sources) {
        const path = finder.find(src, page) ?? '';
        if (!isExactPath(src, page, path)) found.add(this.toKey(src, path));
        for (const match of finder.listMatches(src, page))
          if (this.files.getBlob(match) !== this.files.getBlob(path)) passedOver.add(this.toKey(src, match));
      }
    }
    const newKeys = [...passedOver].filter((key) => !found.has(key));
    const keys = [...new Set([...this.keys, ...newKeys])].sort();
    return keys.length === 0 ? undefined : keys;
  }

  /** It names neither the page nor the file, so it outlasts a move of either. */
  private toKey(src: string, path: string): string {
    return `${this.files.getBlob(path) ?? ''} ${sha256Hex(src).slice(0, 8)}`;
  }
}
