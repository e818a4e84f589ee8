/** Reads the images on an entry's page. The page gets their bytes, so it needs no access to any file or address. */

import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import { withFileErrors } from '../../../core/machine/files/file-errors';
import { readChecked } from '../../../core/machine/files/regular-file';
import type { PageImage } from '../../../core/reading/page/links';

/** The size limit for all images on a page together. An image that is shown twice counts twice. */
export const MAX_PAGE_IMAGE_BYTES = 16 * 1024 ** 2;

/**
 * The supported image types. SVG is safe here, because a browser runs no script in an image and loads nothing for it.
 */
const MEDIA_TYPES: Readonly<Partial<Record<string, string>>> = {
  '.png': 'png',
  '.jpg': 'jpeg',
  '.jpeg': 'jpeg',
  '.gif': 'gif',
  '.webp': 'webp',
  '.avif': 'avif',
  '.svg': 'svg+xml',
};

const GIT_LFS_POINTER = 'version https://git-lfs';
const NO_EXTRA_OPEN_FLAGS = 0;

/** @returns a function that reads one page's images, by their real paths in a checkout */
export function createImageReader(): (file: string) => PageImage {
  let remainingBytes = MAX_PAGE_IMAGE_BYTES;
  return (file) => {
    const type = MEDIA_TYPES[path.extname(file).toLowerCase()];
    if (type === undefined) return { problem: 'not a supported image' };
    try {
      const { bytes } = withFileErrors('read', file, () =>
        readChecked(file, NO_EXTRA_OPEN_FLAGS, ({ size }) => {
          if (size > remainingBytes) throw new HubError('too_large', `${file} is too large to show.`);
        }),
      );
      remainingBytes -= bytes.length;
      if (bytes.toString('latin1', 0, GIT_LFS_POINTER.length) === GIT_LFS_POINTER)
        return { problem: 'not downloaded from Git LFS' };
      return { uri: `data:image/${type};base64,${bytes.toString('base64')}` };
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      return { problem: error.code === 'too_large' ? 'too large to show' : "can't be read" };
    }
  };
}
