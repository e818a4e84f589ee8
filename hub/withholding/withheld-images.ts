/**
 * Remembers the images of hidden and redacted pages, so that no other page can show them. An image is identified by its
 * Git blob. The hashes are stored with the erased lines, which every node, backup and earlier version keeps. An image
 * is withheld only for as long as a page that showed it is.
 */

import type { GuideHold } from '../state/guide-holds';
import type { ErasedHashes, Remembered } from './erased-hashes';
import { formatRedactionTimes, toReleaseKey } from './guide-releases';

/** A guide by its path, or a version of an ADR by its ID. */
export type PageKey = `${'guide' | 'entry'} ${string}`;

/** The blobs that each page showed when it was withheld. */
export type PageBlobs = ReadonlyMap<PageKey, readonly string[]>;

/** Lists the texts to hash for each image: its page, its blob and both together, so that each can be looked up. */
export function listImageTexts(pages: PageBlobs): Remembered[] {
  const texts: Remembered[] = [];
  for (const [page, blobs] of pages) {
    for (const blob of blobs) texts.push(`image ${page}`, `image ${blob}`, `image ${blob} ${page}`);
  }
  return texts;
}

export const knowsImagesOf = (erased: ErasedHashes, page: PageKey): boolean => erased.has(`image ${page}`);

/** Leaves out the images whose hashes are already stored. */
export function omitRemembered(pages: PageBlobs, erased: ErasedHashes): PageBlobs {
  const rest = new Map<PageKey, readonly string[]>();
  for (const [page, blobs] of pages) {
    const newBlobs = blobs.filter((blob) => !erased.has(`image ${blob} ${page}`));
    if (newBlobs.length > 0) rest.set(page, newBlobs);
  }
  return rest;
}

/**
 * Lists those of the withheld pages that showed a blob.
 * @param pages each with the blobs that may not have their hashes yet
 */
export function listWithholdingPages(blob: string, pages: PageBlobs, erased: ErasedHashes): readonly PageKey[] {
  const isRemembered = erased.has(`image ${blob}`);
  const withholdingPages: PageKey[] = [];
  for (const [page, blobs] of pages) {
    const showedBlob = blobs.includes(blob) || (isRemembered && erased.has(`image ${blob} ${page}`));
    if (showedBlob) withholdingPages.push(page);
  }
  return withholdingPages;
}

/** Returns the key that releases an image for one page. The key changes if that page is redacted again. */
export function toImageReleaseKey(blob: string, page: PageKey, holds: readonly GuideHold[]): string {
  const redactions = holds.filter(({ path, cause }) => cause === 'redacted' && page === `guide ${path}`);
  return toReleaseKey(page, `\0image ${blob} ${formatRedactionTimes(redactions)}`);
}
