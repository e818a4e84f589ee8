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

export const listImageTexts = (pages: PageBlobs): Remembered[] =>
  [...pages].flatMap(([page, blobs]) =>
    blobs.flatMap((blob) => [`image ${page}`, `image ${blob}`, `image ${blob} ${page}`] as const),
  );

export const knowsImagesOf = (erased: ErasedHashes, page: PageKey): boolean => erased.has(`image ${page}`);

/** Leaves out what the hashes have already. */
export function omitRemembered(pages: PageBlobs, erased: ErasedHashes): PageBlobs {
  const rest = [...pages].map(
    ([page, blobs]) => [page, blobs.filter((blob) => !erased.has(`image ${blob} ${page}`))] as const,
  );
  return new Map(rest.filter(([, blobs]) => blobs.length > 0));
}

/**
 * Lists those of the withheld pages that showed a blob.
 * @param pages each with the blobs that may not have their hashes yet
 */
export function listWithholdingPages(blob: string, pages: PageBlobs, erased: ErasedHashes): readonly PageKey[] {
  const isRemembered = erased.has(`image ${blob}`);
  return [...pages].flatMap(([page, blobs]) =>
    blobs.includes(blob) || (isRemembered && erased.has(`image ${blob} ${page}`)) ? page : [],
  );
}

/** Releases a blob for one page, until that is redacted again. */
export function toImageReleaseKey(blob: string, page: PageKey, holds: readonly GuideHold[]): string {
  const redactions = holds.filter(({ path, cause }) => cause === 'redacted' && page === `guide ${path}`);
  return toReleaseKey(page, `\0image ${blob} ${formatRedactionTimes(redactions)}`);
}
