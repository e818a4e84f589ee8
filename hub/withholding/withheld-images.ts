/**
 * Keeps the images of a withheld page (one that was hidden, retracted or redacted) from being shown on another page. An
 * image is withheld only for as long as a page that showed it is.
 *
 * An image is identified by its "blob", which is Git's ID for a file's content. The hub stores hashes of the page and
 * the blob among those of the erased lines, because every node and backup keeps these.
 */

import type { GuideHold } from '../state/guide-holds';
import type { ErasedHashes, Remembered } from './erased-hashes';
import { formatRedactionTimes, toReleaseKey } from './guide-releases';

/** A guide by its path, or a version of an entry by its ID. */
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

export const hasStoredImages = (erased: ErasedHashes, page: PageKey): boolean => erased.has(`image ${page}`);

/** Leaves out the images whose hashes are already stored. */
export function omitStoredImages(pages: PageBlobs, erased: ErasedHashes): PageBlobs {
  const rest = new Map<PageKey, readonly string[]>();
  for (const [page, blobs] of pages) {
    const newBlobs = blobs.filter((blob) => !erased.has(`image ${blob} ${page}`));
    if (newBlobs.length > 0) rest.set(page, newBlobs);
  }
  return rest;
}

/**
 * Lists the withheld pages that showed a blob.
 * @param pages every withheld page, each with those of its blobs whose hashes may not be stored yet
 */
export function listWithholdingPages(blob: string, pages: PageBlobs, erased: ErasedHashes): readonly PageKey[] {
  const hasStoredHash = erased.has(`image ${blob}`);
  const withholdingPages: PageKey[] = [];
  for (const [page, blobs] of pages) {
    const showedBlob = blobs.includes(blob) || (hasStoredHash && erased.has(`image ${blob} ${page}`));
    if (showedBlob) withholdingPages.push(page);
  }
  return withholdingPages;
}

/** Returns the key that releases an image for one page. The key changes if that page is redacted again. */
export function toImageReleaseKey(blob: string, page: PageKey, holds: readonly GuideHold[]): string {
  const redactions = holds.filter(({ path, cause }) => cause === 'redacted' && page === `guide ${path}`);
  return toReleaseKey(page, `\0image ${blob} ${formatRedactionTimes(redactions)}`);
}
