/** Tells an image's format by its content. */

import type { ImageFile, ImageType } from '../../../core/model/protocol/images';

export type ImageFormat = Pick<ImageFile, 'type' | 'width' | 'height'>;

const HEAD_BYTES = 8 * 1024;
const PNG_SIZE_OFFSET = 16;

const SIGNATURES: readonly (readonly [ImageType, matches: (head: string) => boolean])[] = [
  ['image/png', (head) => head.startsWith('\x89PNG\r\n\x1A\n') && head.length >= PNG_SIZE_OFFSET + 8],
  ['image/jpeg', (head) => head.startsWith('\xFF\xD8\xFF')],
  ['image/gif', (head) => /^GIF8[79]a/.test(head)],
  ['image/webp', (head) => /^RIFF.{4}WEBP/s.test(head)],
  // The first element follows any declarations and comments.
  ['image/svg+xml', (head) => /^(?:\xEF\xBB\xBF)?\s*</.test(head) && findRootName(head) === 'svg'],
];

const findRootName = (head: string): string | undefined =>
  /<(?:\w+:)?(\w+)/.exec(head.replaceAll(/<!--.*?(?:-->|$)/gs, ''))?.[1];

/** @returns the reason, if a mirror can't publish the file as an image */
export function readImageFormat(bytes: Buffer): ImageFormat | string {
  const head = bytes.toString('latin1', 0, HEAD_BYTES);
  if (head.startsWith('version https://git-lfs')) return 'stored in Git LFS';
  const [type] = SIGNATURES.find(([, matches]) => matches(head)) ?? [];
  if (type === undefined) return 'not a PNG, JPEG, GIF, WebP or SVG image';
  if (type !== 'image/png') return { type };
  // Most screenshots are PNG files. With their size, the text doesn't move while they load.
  return { type, width: bytes.readUInt32BE(PNG_SIZE_OFFSET), height: bytes.readUInt32BE(PNG_SIZE_OFFSET + 4) };
}
