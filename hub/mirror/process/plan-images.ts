/**
 * Decides which images readers get with `--images`: finds the file behind each image of a published page, checks its
 * format, and asks the gate about it. Every pass does that anew, also for unchanged pages, because an
 * image can change without its page. A "blob" is Git's ID for a file's content.
 */

import type { Pages } from '../../../core/documents/guides/find-guides';
import type { Guide } from '../../../core/documents/guides/guide';
import { createImageGuard } from '../../../core/documents/guides/image-rules';
import { readGitBlobs } from '../../../core/machine/git/changes';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { type ImageFile, type ListedImage, MAX_IMAGE_BYTES } from '../../../core/model/protocol/images';
import { ImageFinder } from '../../../core/reading/page/image-finder';
import { hasLimitedImages } from '../../data-dir/mirror-list';
import type { GuideHold } from '../../state/guide-holds';
import { askGate } from '../../withholding/gate';
import type { SourceText } from '../../withholding/scan-text';
import { toSvgText } from '../../withholding/svg-text';
import type { PageBlobs } from '../../withholding/withheld-images';
import { MAX_IMAGES, MAX_SVG_BYTES, MIB } from '../limits';
import {
  type FileProblem,
  HELD_IMAGE,
  type HeldGuide,
  type ImagePlan,
  type ImageReport,
  type ImageRequest,
  toHeldFile,
} from '../messages';
import type { ChosenGuides } from './choose-guides';
import type { PassFacts } from './guide-sources';
import { readImageFormat } from './image-format';
import { type IllustratedPage, listPublishedEntries, listPublishedPages, listWithheldPages } from './image-pages';
import { type ImageLink, ShadowedImages } from './shadowed-images';

export interface GuideChoice {
  readonly pages: Pages;
  readonly chosen: ChosenGuides;
  /** The guides that readers get. */
  readonly paths: readonly string[];
  /** Those of them that this pass has already parsed. */
  readonly parsedGuides: readonly Guide[];
  readonly holds: readonly GuideHold[];
  /** See `traceGuides`. */
  readonly holdsByPath: ReadonlyMap<string, readonly GuideHold[]>;
}

/** A page's image, with its file unless there is a problem. */
interface Use extends Pick<ListedImage, 'src' | 'problem'> {
  readonly page: IllustratedPage;
  readonly path?: string | undefined;
}

/** What was found in an image's blob: its format or a problem, and for an SVG its text. */
interface Content extends Pick<ListedImage, 'file' | 'problem'> {
  readonly source?: SourceText;
}

const TOO_MANY = "over the mirror's limit for images";

function listUses(
  { tip: { files }, withheld }: PassFacts,
  choice: GuideChoice,
  shadowed: ShadowedImages,
  links: readonly ImageLink[],
): Use[] {
  const guard = createImageGuard(choice.pages, choice.chosen.leftOut);
  const uses: Use[] = [];
  for (const link of links) {
    const { page, src, path } = link;
    if (path === undefined) {
      uses.push({ page, src, problem: "not among the project's files" });
      continue;
    }

    // The gate is asked again once the file is read.
    const blob = files.getBlob(path) ?? '';
    const { hold } = askGate({ kind: 'image', path, blob, isShadowed: shadowed.has(link) }, withheld);
    if (hold === undefined)
      uses.push({ page, src, path, problem: files.isLink(path) ? 'a symbolic link' : guard(path, page.path) });
    else uses.push({ page, src, problem: hold.message });
  }
  return uses;
}

const listPaths = (uses: readonly Use[]): string[] => uses.map(({ path }) => path).filter((path) => path !== undefined);

/** Reads the blobs that no earlier pass has accepted, and every SVG, whose text may have been erased since. */
async function readContents(
  { request }: PassFacts,
  blobs: readonly string[],
  acceptedFiles: ImageRequest['files'],
): Promise<ReadonlyMap<string, Content>> {
  const contents = new Map<string, Content>(blobs.map((blob) => [blob, { file: acceptedFiles.get(blob) }]));
  const needsReading = (blob: string): boolean => {
    const type = acceptedFiles.get(blob)?.type;
    return type === undefined || type === 'image/svg+xml';
  };
  const unread = blobs.filter(needsReading);
  if (unread.length === 0) return contents;

  let svgBytes = 0;
  const inspect = (blob: string, bytes: Buffer, size: number): Content => {
    const format = size > MAX_IMAGE_BYTES ? `larger than ${MAX_IMAGE_BYTES / MIB} MiB` : readImageFormat(bytes);
    if (typeof format === 'string') return { problem: format };
    const file: ImageFile = { ...format, blob, bytes: size };
    if (file.type !== 'image/svg+xml' || request.settings.images !== true) return { file };

    svgBytes += size;
    if (svgBytes > MAX_SVG_BYTES) return { problem: TOO_MANY };
    const svg = bytes.toString();
    return { file, source: { text: toSvgText(svg), readFile: () => svg } };
  };

  let index = 0;
  for await (const { bytes, size } of readGitBlobs(request.clone, unread, MAX_IMAGE_BYTES)) {
    const blob = unread[index++] ?? '';
    contents.set(blob, inspect(blob, bytes, size));
  }
  return contents;
}

/** Finds the pages' images, reads them, and decides which readers get. Without `--images`, this only counts them. */
export async function planImages(
  facts: PassFacts,
  choice: GuideChoice,
  imageRequest: ImageRequest,
): Promise<{
  readonly report: ImageReport;
  readonly plan: ImagePlan;
  readonly shadowedImages: readonly string[] | undefined;
}> {
  const { files } = facts.tip;
  const { settings } = facts.request;
  const getBlob = (path: string): string => files.getBlob(path) ?? '';
  const finder = new ImageFinder(files.paths, settings.folder);

  // Find the file behind each image. If that file was deleted, another one with its name must not take its place.
  const links: ImageLink[] = [];
  for (const page of await listPublishedPages(facts, choice.paths, choice.parsedGuides))
    for (const src of page.sources) links.push({ page, src, path: finder.find(src, page.path) });

  const shadowed = new ShadowedImages(files, finder, links, settings.shadowedImages);
  await shadowed.addFromHistory(facts);
  const uses = listUses(facts, choice, shadowed, links);

  // Read the files.
  const paths = [...new Set(listPaths(uses.filter(({ problem }) => problem === undefined)))];
  // While `excludeGuides` is broken, no new image is added, because its folder may be meant to be excluded.
  const isPinned = choice.chosen.pinnedPaths !== undefined;
  const blobs = [...new Set(paths.map(getBlob))].filter((blob) => !isPinned || imageRequest.files.has(blob));
  const contents = await readContents(facts, blobs.slice(0, MAX_IMAGES), imageRequest.files);

  // Hold back the images that a withheld page showed, and those with a secret or a withheld line.
  const withheldPages = await listWithheldPages(facts, choice.holds, choice.holdsByPath, (page) =>
    imageRequest.withheld.has(page),
  );
  const withheld: PageBlobs = new Map(
    withheldPages.map(({ key, path, sources }) => {
      const shown = sources.map((src) => finder.find(src, path)).filter((file) => file !== undefined);
      return [key, imageRequest.withheld.get(key) ?? shown.map(getBlob)];
    }),
  );

  const allowed = new Set(facts.request.allowed);
  const exemptions = { isReleased: (key: string) => allowed.has(key) };
  const held: HeldGuide[] = [];
  for (const path of paths) {
    const { file, source } = contents.get(getBlob(path)) ?? {};
    const { hold } = askGate(
      { kind: 'image', path, blob: file?.blob ?? '', source, withheldPages: withheld, holds: choice.holds, exemptions },
      facts.withheld,
    );
    if (hold !== undefined) held.push(toHeldFile(settings.project, path, hold));
  }

  // Give each use its file, or the reason that readers don't get it.
  const heldPaths = new Set(held.map(({ file }) => file));
  const toListed = ({ src, path = '', problem }: Use): ListedImage => {
    if (problem !== undefined) return { src, problem };
    if (heldPaths.has(path)) return { src, problem: HELD_IMAGE };
    const content = contents.get(getBlob(path));
    if (content === undefined) return { src, problem: isPinned ? 'waits for "excludeGuides"' : TOO_MANY };
    return content.file === undefined ? { src, problem: content.problem } : { src, file: content.file };
  };
  const decided = uses.map((use) => ({ ...use, listed: toListed(use) }));

  // Build the operator's report, and the list of each page's images.
  const skipped: FileProblem[] = [];
  for (const { page, src, listed } of decided) {
    if (listed.problem === undefined || listed.problem === HELD_IMAGE) continue;
    skipped.push({ file: page.path, message: `${toSingleLine(src, 200)} (${listed.problem})` });
  }

  const usesByPage = Map.groupBy(decided, ({ page }) => page);
  const pages = Array.from(usesByPage, ([{ key, record, type }, pageUses]) => ({
    key,
    record,
    type,
    images: pageUses.map(({ listed }) => listed),
    blobs: listPaths(pageUses).map(getBlob),
  }));
  const count = new Set(decided.filter(({ listed }) => listed.file !== undefined).map(({ path }) => path)).size;
  const shadowedImages = shadowed.listKeys();
  const awaitingCount = hasLimitedImages(settings) ? listPublishedEntries(facts, 'entry').length : 0;
  return { report: { count, awaitingCount, held, skipped }, plan: { pages, withheld }, shadowedImages };
}
