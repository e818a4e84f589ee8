/** Gets the images on another project's page from the hub. The page gets their bytes, as it does for a checkout's. */

import { listHubImages, readHubImage } from '../../../core/client/catalog/hub-guides';
import type { QueryAccess } from '../../../core/client/catalog/query-access';
import type { ImagePage, ListedImage } from '../../../core/model/protocol/images';
import type { PageImage, TextLinks } from '../../../core/reading/page/links';
import { MAX_PAGE_IMAGE_BYTES } from './page-images';
import { SlowLookup } from './slow-lookup';

/** After this, the text appears, and the images follow. */
const WAIT_MS = 1_000;
const MAX_CONCURRENT_READS = 4;
const TOO_LARGE = { problem: 'too large to show' };

interface LoadedImage extends ListedImage {
  /** In Base64. */
  readonly data?: string | undefined;
}

/** Returns a function that takes an image's size from the page's budget, and tells whether the image fits. */
function createBudget(): (bytes: number) => boolean {
  let remainingBytes = MAX_PAGE_IMAGE_BYTES;
  return (bytes) => {
    const fits = bytes <= remainingBytes;
    if (fits) remainingBytes -= bytes;
    return fits;
  };
}

/** @param loaded what the page has already. It stays while the hub is offline. */
async function loadImages(access: QueryAccess, page: ImagePage, loaded: readonly LoadedImage[]) {
  const listed = await listHubImages(access, page);
  if (listed === undefined) return loaded;
  const fits = createBudget();
  const load = async (image: ListedImage): Promise<LoadedImage> => {
    const { src, file } = image;
    if (file === undefined) return image;
    if (!fits(file.bytes)) return { src, ...TOO_LARGE };
    const loadedData = loaded.find((other) => other.file?.blob === file.blob)?.data;
    return { ...image, data: loadedData ?? (await readHubImage(access, page, src)) };
  };
  const images: LoadedImage[] = [];
  for (let start = 0; start < listed.length; start += MAX_CONCURRENT_READS)
    images.push(...(await Promise.all(listed.slice(start, start + MAX_CONCURRENT_READS).map(load))));
  return images;
}

function createFinder(images: readonly LoadedImage[]): TextLinks['findImage'] {
  const bySource = new Map(images.map((image) => [image.src, image]));
  // An image that is shown twice uses the budget twice.
  const fits = createBudget();
  return (src): PageImage | undefined => {
    const image = bySource.get(src);
    if (image === undefined) return undefined;
    const { file, data, problem = "couldn't be loaded" } = image;
    if (file === undefined || data === undefined) return { problem };
    return fits(Buffer.byteLength(data, 'base64')) ? { uri: `data:${file.type};base64,${data}` } : TOO_LARGE;
  };
}

/** The images of one open page. */
export class HubImages {
  private readonly lookup: SlowLookup<readonly LoadedImage[]>;
  private loaded: readonly LoadedImage[] = [];

  constructor(redraw: () => void) {
    this.lookup = new SlowLookup(WAIT_MS, redraw);
  }

  /** Makes the next draw ask the hub again. */
  invalidate(): void {
    this.lookup.invalidate();
  }

  /** @returns what finds the images for one draw */
  async load(access: QueryAccess | undefined, page: ImagePage): Promise<TextLinks['findImage']> {
    if (access?.state !== 'on') return undefined;
    const lookUp = async (): Promise<readonly LoadedImage[]> => {
      this.loaded = await loadImages(access, page, this.loaded);
      return this.loaded;
    };
    return createFinder((await this.lookup.get(lookUp)) ?? []);
  }
}
