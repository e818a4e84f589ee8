/** The requests for the images in mirrored guides and entries (docs/reference/protocol/wire.md#images). */

import { arrayOf, isNumber, isString, objectOf, optional } from '../../base/shape';
import type { GuideCoverage } from './guide-search';

/** For browsers. */
export const IMAGE_PATH = '/v1/image';
/** For programs. */
export const IMAGE_READ_PATH = '/v1/guides/images';
export const MAX_IMAGE_BYTES = 5 * 1024 * 1024;

const IMAGE_TYPES = ['image/png', 'image/jpeg', 'image/gif', 'image/webp', 'image/svg+xml'] as const;
export type ImageType = (typeof IMAGE_TYPES)[number];

/** A guide by its `path`, or the text of an ADR or another entry by `hashEntryPage`. */
export type ImagePage = { readonly project: string } & ({ readonly path: string } | { readonly record: string });

export interface ImageFile {
  /** Git's ID of its content. */
  readonly blob: string;
  readonly type: ImageType;
  readonly bytes: number;
  /** In pixels, if they are known. */
  readonly width?: number | undefined;
  readonly height?: number | undefined;
}

/** One of a page's images, with its file or the reason why it has none. */
export interface ListedImage {
  /** Its destination, as the page has it. */
  readonly src: string;
  readonly file?: ImageFile | undefined;
  /** Why it has no file, in a few words. */
  readonly problem?: string | undefined;
}

export interface ImageReadResponse extends GuideCoverage {
  /** Missing if the reader gets no images through this page. */
  readonly images?: readonly ListedImage[] | undefined;
  /** For a request with `src`, that image in Base64, in place of the list. */
  readonly data?: string | undefined;
}

const isImageFile = objectOf<ImageFile>({
  blob: isString,
  type: (value): value is ImageType => IMAGE_TYPES.some((type) => type === value),
  bytes: isNumber,
  width: optional(isNumber),
  height: optional(isNumber),
});

export const isImageReadResponse = objectOf<ImageReadResponse>({
  unsearched: arrayOf(isString),
  images: optional(
    arrayOf(objectOf<ListedImage>({ src: isString, file: optional(isImageFile), problem: optional(isString) })),
  ),
  data: optional(isString),
});
