/**
 * Knows which images each published page shows, as of this node's last pass, and reads them from the clone. Nothing
 * of that is stored, except for the hashes of a withheld page's images.
 */

import { onHubError } from '../../core/base/errors';
import { entryKey, type EntryType } from '../../core/model/entry/entry';
import type { ImageFile, ImagePage, ListedImage } from '../../core/model/protocol/images';
import { storeHashes } from '../engine/remember-lines';
import type { HubContext } from '../server/common/hub-context';
import type { ImageSource } from '../server/http/image-routes';
import type { GuideHold } from '../state/guide-holds';
import { ErasedHashes, listHashGroups } from '../withholding/erased-hashes';
import { askGate } from '../withholding/gate';
import { listImageTexts, omitStoredImages, type PageBlobs, type PageKey } from '../withholding/withheld-images';
import { NO_WITHHELD_TEXT } from '../withholding/withheld-text';
import type { CloneSource } from './clones';
import { HELD_IMAGE, type ImagePlan, type ImageRequest } from './messages';

export interface CloneReader {
  readonly getPath: (source: CloneSource) => string;
  readonly readBlob: (clone: string, blob: string) => Promise<Buffer | undefined>;
}

interface ImageMirrors extends Pick<CloneReader, 'readBlob'> {
  /** @returns undefined unless the project publishes images */
  readonly findClone: (project: string) => string | undefined;
  readonly listActiveHolds: (project: string) => readonly GuideHold[];
}

export class PublishedImages implements ImageSource {
  private readonly pages = new Map<string, ImagePlan['pages']>();
  /** By project, the images of withheld pages whose hashes aren't stored yet. */
  private readonly unstored = new Map<string, PageBlobs>();

  constructor(
    private readonly hub: Pick<HubContext, 'engine' | 'hiddenEntries'>,
    private readonly mirrors: ImageMirrors,
  ) {}

  /** @returns `unread` until this node's first pass, and undefined if readers get no images for the page */
  list(name: ImagePage): readonly ListedImage[] | 'unread' | undefined {
    const { project } = name;
    if (this.mirrors.findClone(project) === undefined) return undefined;
    if (!this.pages.has(project)) return 'unread';
    const page = this.findPage(name);
    const withheld = this.listNewlyWithheld(project);
    if (page === undefined || withheld.has(page.key)) return undefined;

    // The last pass has asked the gate about everything else.
    return page.images.map((image) => {
      const { src, file } = image;
      if (file === undefined) return image;
      const { hold } = askGate(
        { kind: 'image', path: src, blob: file.blob, withheldPages: withheld },
        NO_WITHHELD_TEXT,
      );
      return hold === undefined ? image : { src, problem: HELD_IMAGE };
    });
  }

  findType(name: ImagePage): EntryType | undefined {
    return this.findPage(name)?.type;
  }

  async read(project: string, { blob }: ImageFile): Promise<Buffer | undefined> {
    const clone = this.mirrors.findClone(project);
    return clone === undefined ? undefined : this.mirrors.readBlob(clone, blob);
  }

  /** Gathers what the mirror process needs to plan a project's images. */
  prepare(project: string): ImageRequest {
    this.updateUnstored(project);
    const images = (this.pages.get(project) ?? []).flatMap((page) => page.images);
    const files = images.map(({ file }) => file).filter((file) => file !== undefined);
    return {
      files: new Map(files.map((file) => [file.blob, file])),
      withheld: this.unstored.get(project) ?? new Map(),
    };
  }

  /** @param plan without one, the project has no images until its next pass */
  set(project: string, plan?: ImagePlan): void {
    this.updateUnstored(project, plan?.withheld);
    if (plan === undefined) this.pages.delete(project);
    else this.pages.set(project, plan.pages);
  }

  /** Forgets the images of the mirrors that no longer publish any. */
  prune(): void {
    for (const project of this.pages.keys()) if (this.mirrors.findClone(project) === undefined) this.set(project);
  }

  /** Stores the hashes of the withheld pages' images. After a failure, they stay withheld until a pass succeeds. */
  async remember(project: string): Promise<void> {
    this.updateUnstored(project);
    const texts = listImageTexts(this.unstored.get(project) ?? new Map());
    if (texts.length > 0)
      await storeHashes(this.hub.engine, project, 'operator', texts).catch(onHubError(() => undefined));
  }

  private findPage(name: ImagePage): ImagePlan['pages'][number] | undefined {
    return this.pages
      .get(name.project)
      ?.find(({ key, record }) => ('path' in name ? key === `guide ${name.path}` : record === name.record));
  }

  /** Lists the pages that were withheld after the last pass, each with its images. */
  private listNewlyWithheld(project: string): PageBlobs {
    const heldGuides = new Set(this.mirrors.listActiveHolds(project).map(({ path }) => `guide ${path}`));
    const isWithheld = (key: PageKey): boolean =>
      key.startsWith('entry ')
        ? this.hub.hiddenEntries.keys.has(entryKey({ origin: project, id: key.slice('entry '.length) }))
        : heldGuides.has(key);
    const pages = (this.pages.get(project) ?? []).filter(({ key }) => isWithheld(key));
    return new Map(pages.map(({ key, blobs }) => [key, blobs]));
  }

  /** Brings `unstored` up to date: adds the newly withheld pages' images, and drops those whose hashes are stored. */
  private updateUnstored(project: string, found: PageBlobs = new Map()): void {
    const pages = new Map(this.unstored.get(project));
    for (const [page, blobs] of [...found, ...this.listNewlyWithheld(project)])
      pages.set(page, [...new Set([...(pages.get(page) ?? []), ...blobs])]);
    const erased = new ErasedHashes(listHashGroups(this.hub.engine.clients.table, project));
    this.unstored.set(project, omitStoredImages(pages, erased));
  }
}
