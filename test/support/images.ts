/** Makes images, and asks a hub for those of a page as the web UI does. */

import { crc32, deflateSync } from 'node:zlib';
import { IMAGE_PATH } from '../../core/model/protocol/images';
import type { TextTargets } from '../../core/model/protocol/web-api';
import type { PageVisitor } from './web-ui-client';

function toChunk(type: string, data: Buffer): Buffer {
  const chunk = Buffer.concat([Buffer.alloc(4), Buffer.from(type), data, Buffer.alloc(4)]);
  chunk.writeUInt32BE(data.length);
  chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4);
  return chunk;
}

/** Creates a gray PNG. Its width tells it from the others. */
export function createPng(width: number, height = 1, padding = Buffer.of()): Buffer {
  const header = Buffer.of(0, 0, 0, 0, 0, 0, 0, 0, 8, 0, 0, 0, 0);
  header.writeUInt32BE(width);
  header.writeUInt32BE(height, 4);
  const row = Buffer.concat([Buffer.of(0), Buffer.alloc(width, 0x99)]);
  return Buffer.concat([
    Buffer.from('\x89PNG\r\n\x1A\n', 'latin1'),
    toChunk('IHDR', header),
    toChunk('paDd', padding),
    toChunk('IDAT', deflateSync(Buffer.alloc(row.length * height, row))),
    toChunk('IEND', Buffer.of()),
  ]);
}

export const formatSvg = (content: string): string =>
  `<?xml version="1.0"?>\n<!-- A <drawing> -->\n<svg xmlns="http://www.w3.org/2000/svg" width="320" height="40">\n${content}\n</svg>\n`;

/** Formats an entry for a file in `.context`, with a pasted image. */
export const formatIllustratedEntry = (id: string, src: string): string =>
  `## [2025-01-05-101500] Watch the ${id}\n\n<!-- ctx:id=${id} -->\n\n**Context**: It looked like this.\n\n![The ${id}](${src})\n\n`;

export const toImageUrl = (page: object, src: string): string =>
  `${IMAGE_PATH}?${new URLSearchParams({ ...page, src }).toString()}`;

export const fetchImage = ({ headers }: PageVisitor, url: string, extraHeaders = {}): Promise<Response> =>
  fetch(`${headers['origin'] ?? ''}${url}`, { headers: { ...headers, ...extraHeaders } });

/** @returns a PNG's width, the type of another image, or the status of a rejection */
export async function describeImage(visitor: PageVisitor, url: string): Promise<string> {
  const response = await fetchImage(visitor, url);
  const bytes = Buffer.from(await response.arrayBuffer());
  const type = response.headers.get('content-type') ?? '';
  if (!response.ok) return `HTTP ${response.status}`;
  return type === 'image/png' ? `${bytes.readUInt32BE(16)} px` : type;
}

/**
 * Requests each of a page's images, also those that it says aren't shown.
 * @param url that of the guide's or the entry's details
 * @returns by destination, what {@link describeImage} says, or else why the hub has rejected it
 */
export async function readImages(visitor: PageVisitor, url: string): Promise<Record<string, string>> {
  const { page = {}, listed = [] } = ((await visitor.get(url)).body as TextTargets).images ?? {};
  const results: Record<string, string> = {};
  for (const { src, problem } of listed) {
    const description = await describeImage(visitor, toImageUrl(page, src));
    results[src] = description === 'HTTP 404' ? (problem ?? description) : description;
  }
  return results;
}
