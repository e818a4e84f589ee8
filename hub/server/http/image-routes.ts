/**
 * Serves the images in mirrored guides and entries (docs/reference/protocol/wire.md#images). A reader gets an image only
 * through a page that they may read, and that shows it.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import * as z from 'zod';
import type { EntryType } from '../../../core/model/entry/entry';
import type { ImageFile, ImagePage, ImageReadResponse, ListedImage } from '../../../core/model/protocol/images';
import { canRead, type ReadFilter } from '../../../core/model/protocol/read-access';
import { parseWithSchema } from '../../../core/model/protocol/schemas';
import type { ReadableGuides } from '../../guides/readable-guides';
import type { Reply } from '../common/http-responses';

export interface ImageSource {
  /**
   * @returns undefined if readers get no images through the page, and `unread` until this node has read the repository
   */
  list(page: ImagePage): readonly ListedImage[] | 'unread' | undefined;
  /** @returns undefined unless the page is a known entry */
  findType(page: ImagePage): EntryType | undefined;
  /** @returns undefined if the clone doesn't have it */
  read(project: string, file: ImageFile): Promise<Buffer | undefined>;
}

const IN_PROJECT = z.object({ project: z.string(), src: z.string().optional() });
const IMAGE_REQUEST = z.union([IN_PROJECT.extend({ path: z.string() }), IN_PROJECT.extend({ record: z.string() })]);

const IMAGE_HEADERS = {
  // An SVG is a document once its address is opened. It then runs nothing, loads nothing, and has no origin.
  'content-security-policy': "default-src 'none'; style-src 'unsafe-inline'; img-src data:; font-src data:; sandbox",
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  // The browser must revalidate before each use, so a reader who has lost access to the page loses its images too.
  'cache-control': 'private, no-cache',
};

/** The images that one reader may see. */
export class ReadableImages {
  /** @param getFilter is called for each check, because access can change while a request waits */
  constructor(
    private readonly source: ImageSource,
    private readonly guides: ReadableGuides,
    private readonly getFilter: () => ReadFilter,
  ) {}

  async list(page: ImagePage): Promise<ReturnType<ImageSource['list']>> {
    const { project } = page;
    if (this.source.list(page) === undefined) return undefined;
    const mayRead =
      'path' in page
        ? (await this.guides.read(page)).guide !== undefined
        : canRead(this.getFilter(), { origin: project, type: this.source.findType(page) ?? 'decision' });
    return mayRead ? this.source.list(page) : undefined;
  }

  async find(page: ImagePage, src: string | undefined): Promise<ImageFile | undefined> {
    const images = await this.list(page);
    return images === 'unread' ? undefined : images?.find((image) => image.src === src)?.file;
  }

  async read(page: ImagePage, src: string | undefined, file: ImageFile): Promise<Buffer | undefined> {
    const bytes = await this.source.read(page.project, file);
    // An operator may have hidden the page meanwhile.
    return (await this.find(page, src))?.blob === file.blob ? bytes : undefined;
  }
}

/** Sends an image to a browser as a file, with an ETag. */
export async function sendImage(
  images: ReadableImages,
  query: URLSearchParams,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<Reply> {
  const { src, ...page } = parseWithSchema(IMAGE_REQUEST, Object.fromEntries(query), 'invalid', 'Invalid request');
  // The reader has left the page while the request waited.
  if (request.socket.destroyed) return undefined;
  const file = await images.find(page, src);
  if (file === undefined) return 404;
  const headers = { ...IMAGE_HEADERS, etag: `"${file.blob}"` };
  if (request.headers['if-none-match']?.includes(headers.etag) === true) {
    response.writeHead(304, headers).end();
    return undefined;
  }
  const bytes = await images.read(page, src, file);
  if (bytes === undefined) return 404;
  response.writeHead(200, { ...headers, 'content-type': file.type, 'content-length': bytes.length }).end(bytes);
  return undefined;
}

/** Answers a program with one image in base64, or with the list of a page's images if the request names none. */
export async function answerImageRead(images: ReadableImages, body: unknown): Promise<ImageReadResponse> {
  const { src, ...page } = parseWithSchema(IMAGE_REQUEST, body, 'invalid', 'Invalid request');
  const listed = await images.list(page);
  if (listed === 'unread') return { unsearched: [page.project] };
  if (src === undefined) return { unsearched: [], images: listed };
  const file = listed?.find((image) => image.src === src)?.file;
  const bytes = file && (await images.read(page, src, file));
  return { unsearched: [], data: bytes?.toString('base64') };
}
