/**
 * Lists the pages (guides, ADRs and other entries) that have images, with the images of each. `plan-images.ts` needs
 * the published pages to know which images to serve, and the withheld ones to know which images to hold back.
 */

import type { Guide } from '../../../core/documents/guides/guide';
import { MAX_GUIDE_BYTES } from '../../../core/documents/guides/limits';
import { parseGuide } from '../../../core/documents/guides/parse-guide';
import { hashEntryPage } from '../../../core/machine/files/record-page-hash';
import type { EntryType, PublishedEntry } from '../../../core/model/entry/entry';
import { parseFileVia } from '../../../core/model/entry/file-via';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { listImages } from '../../../core/reading/page/list-images';
import { hasLimitedImages } from '../../data-dir/mirror-list';
import type { GuideHold } from '../../state/guide-holds';
import { isActiveHold } from '../../withholding/published-pages';
import { hasStoredImages, type PageKey } from '../../withholding/withheld-images';
import type { TipItem } from '../tip/tip';
import { tryRead } from '../tip/tip-files';
import type { PassFacts } from './guide-sources';

export interface IllustratedPage {
  readonly key: PageKey;
  readonly path: string;
  /** For an entry, see `hashEntryPage`. */
  readonly record?: string | undefined;
  readonly type?: EntryType | undefined;
  /** The destinations of its images. */
  readonly sources: readonly string[];
}

/** Matches any file that may have an image, so that the others needn't be parsed. A zero byte means UTF-16. */
const IMAGE_MARKUP = /!\[|img|image|figure|\0/i;

async function readGuides(
  { tip }: PassFacts,
  paths: readonly string[],
  parsedGuides: readonly Guide[] = [],
): Promise<IllustratedPage[]> {
  const { files } = tip;
  const documents = new Map(parsedGuides.map(({ path, document }) => [path, document]));
  const unloadedPaths = paths.filter((path) => !files.loaded.has(path));
  const contents = await files.read(unloadedPaths, MAX_GUIDE_BYTES);

  const readDocument = (path: string): string | undefined => {
    const bytes = files.loaded.get(path) ?? contents.get(path)?.();
    if (bytes === undefined || !IMAGE_MARKUP.test(bytes.toString('latin1'))) return undefined;
    return parseGuide(path, bytes)?.document;
  };
  return paths.map((path) => {
    const document = documents.get(path) ?? tryRead(() => readDocument(path));
    return { key: `guide ${path}`, path, sources: listImages(document ?? '') };
  });
}

/** @param file where the links of an entry that isn't an ADR start */
function readEntry({ id, type }: PublishedEntry, content: string, file: string): IllustratedPage {
  const record = parseRecordContent(content);
  const sources = listImages(record?.document ?? content);
  const name = sources.length === 0 ? undefined : hashEntryPage(type, content);
  return { key: `entry ${id}`, path: record?.path ?? file, record: name, type, sources };
}

/** Lists the items of one kind that have images, if readers get the text that they have in the newest commit. */
export function listPublishedEntries(facts: PassFacts, kind: TipItem['kind']): readonly IllustratedPage[] {
  const planned = new Map(facts.versions.map((version) => [`${version.type} ${version.content}`, version]));

  const pages: IllustratedPage[] = [];
  for (const item of facts.items) {
    if (item.kind !== kind || facts.heldIds.has(item.id)) continue;
    // Entries share a file, so another one's problem says nothing about this one.
    if (kind === 'record' && facts.unpublishedFiles.has(item.file)) continue;
    const version = planned.get(`${item.type} ${item.content}`) ?? facts.chains.find(item.id)?.lastFinal;
    if (version?.content === item.content) pages.push(readEntry(version, item.content, item.file));
  }
  return pages.filter(({ sources }) => sources.length > 0);
}

/** Lists the pages with images that readers have once the pass is done. */
export async function listPublishedPages(
  facts: PassFacts,
  guidePaths: readonly string[],
  parsedGuides: readonly Guide[],
): Promise<readonly IllustratedPage[]> {
  const guides = (await readGuides(facts, guidePaths, parsedGuides)).filter(({ sources }) => sources.length > 0);
  const entries = hasLimitedImages(facts.request.settings) ? [] : listPublishedEntries(facts, 'entry');
  return [...guides, ...listPublishedEntries(facts, 'record'), ...entries];
}

/**
 * Lists the withheld pages. If the hub doesn't know which images one showed, as when it was hidden before `--images`,
 * they are read from its text.
 * @param holdsByPath the holds that apply to each present guide, under any name that it has had
 * @param hasUnstoredImages whether the hub has a page's images in memory, and has yet to store their hashes
 */
export async function listWithheldPages(
  facts: PassFacts,
  holds: readonly GuideHold[],
  holdsByPath: ReadonlyMap<string, readonly GuideHold[]>,
  hasUnstoredImages: (page: PageKey) => boolean,
): Promise<readonly IllustratedPage[]> {
  const { items, chains, withheld } = facts;
  const needsReading = (page: PageKey): boolean => !hasUnstoredImages(page) && !hasStoredImages(withheld.erased, page);
  const itemsByChain = new Map(items.map((item) => [chains.find(item.id), item]));
  const hasImages = (content: string): boolean =>
    !hasLimitedImages(facts.request.settings) || parseRecordContent(content) !== undefined;

  // Drafts are ignored. Any writer can share one and retract it, which must not hold back an image.
  const versions = chains.versions.filter(({ isWithheld, meta }) => isWithheld && meta?.draft === undefined);
  const records: IllustratedPage[] = [];
  for (const version of versions) {
    const key = `entry ${version.id}` as const;
    const chain = chains.find(version.id);
    const item = chain && itemsByChain.get(chain);
    // A hidden version still has its text. An erased one doesn't, so the file's present text is read instead.
    const tipContent = chain?.lastFinal?.id === version.id ? item?.content : undefined;
    const { hiddenContent = '' } = version;
    const content = hiddenContent === '' ? tipContent : hiddenContent;
    // If its file is gone, the version still says in which folder that was.
    const file = item?.file ?? `${parseFileVia(version.meta?.via)?.linkFolder ?? '.context/'}entry.md`;
    if (content !== undefined && needsReading(key) && hasImages(content))
      records.push(readEntry(version, content, file));
    else records.push({ key, path: '', sources: [] });
  }

  // List every guide with a hold. One whose images have to be read is listed again, with them, at the end.
  const heldPaths = new Set(holds.map(({ path }) => path));
  const guides = [...heldPaths].map((path) => ({ key: `guide ${path}`, path, sources: [] }) as const);
  const { allowed } = facts.request;
  const activePaths = new Set(holds.filter((hold) => isActiveHold(hold, allowed)).map(({ path }) => path));
  const unknownPaths = [...activePaths].filter((path) => needsReading(`guide ${path}`));

  // A guide that was renamed since is read under its new name.
  const newPaths = new Map<string, string>();
  for (const [newPath, guideHolds] of holdsByPath)
    for (const { path } of guideHolds) if (!facts.tip.files.exists(path)) newPaths.set(path, newPath);
  const presentPaths = unknownPaths.map((path) => newPaths.get(path) ?? path);
  const pages = new Map((await readGuides(facts, presentPaths)).map((page) => [page.path, page]));

  const readPages: IllustratedPage[] = [];
  for (const path of unknownPaths) {
    const page = pages.get(newPaths.get(path) ?? path);
    if (page !== undefined) readPages.push({ ...page, key: `guide ${path}` });
  }
  return [...records, ...guides, ...readPages];
}
