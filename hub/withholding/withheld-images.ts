/**
 * The images of the pages that were hidden or redacted. Their hashes are among the erased lines, which every node, backup
 * and earlier version keeps. Each hash names its page, and counts only while that is withheld.
 */

import type { GuideHold } from '../state/guide-holds';
import type { ErasedHashes, Remembered } from './erased-hashes';
import { formatRedactionTimes, toReleaseKey } from './guide-releases';

/** A guide by its path, or a version of an ADR by its ID. */
export type PageKey = `${'guide' | 'entry'} ${string}`;

/** The blobs that each page showed when it was withheld. */
export type PageBlobs = ReadonlyMap<PageKey, readonly string[]>;

export function listImageTexts(pages: PageBlobs): Remembered[] {
  const texts: Remembered[] = [];
  for (const [page, blobs] of pages) {
    for (const blob of blobs) texts.push(`image ${page}`, `image ${blob}`, `image ${blob} ${page}`);
  }
  return texts;
}

export const knowsImagesOf = (erased: ErasedHashes, page: PageKey): boolean => erased.has(`image ${page}`);

/** Leaves out what the hashes have already. */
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

/** Releases a blob for one page, until that is redacted again. */
export function toImageReleaseKey(blob: string, page: PageKey, holds: readonly GuideHold[]): string {
  const redactions = holds.filter(({ path, cause }) => cause === 'redacted' && page === `guide ${path}`);
  return toReleaseKey(page, `\0image ${blob} ${formatRedactionTimes(redactions)}`);
}
