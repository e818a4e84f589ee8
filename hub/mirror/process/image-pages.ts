/**
 * Lists the pages (guides and ADRs) that have images, with the images that each refers to. `plan-images.ts` needs the
 * published pages to know which images to serve, and the withheld ones to know which images to hold back.
 */

import { MAX_GUIDE_BYTES } from '../../../core/documents/guides/limits';
import { parseGuide } from '../../../core/documents/guides/parse-guide';
import { hashRecordPage } from '../../../core/machine/files/record-page-hash';
import type { PublishedEntry } from '../../../core/model/entry/entry';
import { parseRecordContent } from '../../../core/model/fields/record-content';
import { listImages } from '../../../core/reading/page/list-images';
import type { GuideHold } from '../../state/guide-holds';
import { isReleasedHold } from '../../withholding/guide-releases';
import { hasStoredImages, type PageKey } from '../../withholding/withheld-images';
import type { PassFacts } from './guide-sources';
import { tryRead } from './tip-files';

export interface IllustratedPage {
  readonly key: PageKey;
  readonly path: string;
  /** For an ADR, see `hashRecordPage`. */
  readonly record?: string | undefined;
  /** The destinations of its images. */
  readonly sources: readonly string[];
}

/** Matches any file that may have an image, so that the others needn't be parsed. A zero byte means UTF-16. */
const IMAGE_MARKUP = /!\[|img|image|figure|\0/i;

async function readGuides({ tip }: PassFacts, paths: readonly string[]): Promise<IllustratedPage[]> {
  const { files } = tip;
  const unloadedPaths = paths.filter((path) => !files.loaded.has(path));
  const contents = await files.read(unloadedPaths, MAX_GUIDE_BYTES);

  const readDocument = (path: string): string | undefined => {
    const bytes = files.loaded.get(path) ?? contents.get(path)?.();
    if (bytes === undefined || !IMAGE_MARKUP.test(bytes.toString('latin1'))) return undefined;
    return parseGuide(path, bytes)?.document;
  };
  return paths.map((path) => {
    const document = tryRead(() => readDocument(path));
    return { key: `guide ${path}`, path, sources: listImages(document ?? '') };
  });
}

function readRecord(id: string, content: string): IllustratedPage[] {
  const record = parseRecordContent(content);
  if (record === undefined) return [];
  const sources = listImages(record.document);
  return [{ key: `entry ${id}`, path: record.path, record: hashRecordPage(content), sources }];
}

/**
 * Lists the pages with images that readers have once the pass is done. An ADR is included only if readers get the text
 * that it has in the newest commit.
 */
export async function listPublishedPages(
  facts: PassFacts,
  guidePaths: readonly string[],
): Promise<readonly IllustratedPage[]> {
  const { items, chains, versions, unpublishedFiles } = facts;
  const planned = new Map<string, PublishedEntry>(versions.map((version) => [version.content, version]));

  const records: IllustratedPage[] = [];
  for (const { kind, id, file, content } of items) {
    if (kind !== 'record' || unpublishedFiles.has(file)) continue;
    const version = planned.get(content) ?? chains.find(id)?.lastFinal;
    if (version?.content === content) records.push(...readRecord(version.id, content));
  }

  const guides = await readGuides(facts, guidePaths);
  return [...guides, ...records].filter(({ sources }) => sources.length > 0);
}

/**
 * Lists the withheld pages. If the hub doesn't know which images one showed, as when it was hidden before `--images`,
 * they are read from its text.
 * @param hasUnstoredImages whether the hub has a page's images in memory, and has yet to store their hashes
 */
export async function listWithheldPages(
  facts: PassFacts,
  holds: readonly GuideHold[],
  hasUnstoredImages: (page: PageKey) => boolean,
): Promise<readonly IllustratedPage[]> {
  const { items, chains, withheld } = facts;
  const needsReading = (page: PageKey): boolean => !hasUnstoredImages(page) && !hasStoredImages(withheld.erased, page);
  const tipContents = new Map(items.map(({ id, content }) => [chains.find(id)?.lastFinal?.id, content]));

  // Drafts are ignored. Any writer can share one and retract it, which must not hold back an image.
  const versions = chains.versions.filter(({ isWithheld, meta }) => isWithheld && meta?.draft === undefined);
  const records: IllustratedPage[] = [];
  for (const { id, hiddenContent = '' } of versions) {
    const key = `entry ${id}` as const;
    // A hidden version still has its text. An erased one doesn't, so the file's present text is read instead.
    const content = hiddenContent === '' ? tipContents.get(id) : hiddenContent;
    if (content !== undefined && needsReading(key)) records.push(...readRecord(id, content));
    else records.push({ key, path: '', sources: [] });
  }

  // List every guide with a hold. One whose images have to be read is listed again, with them, at the end.
  const heldPaths = new Set(holds.map(({ path }) => path));
  const guides = [...heldPaths].map((path) => ({ key: `guide ${path}`, path, sources: [] }) as const);
  const { allowed } = facts.request;
  const activePaths = new Set(holds.filter((hold) => !isReleasedHold(hold, allowed)).map(({ path }) => path));
  const unknownPaths = [...activePaths].filter((path) => needsReading(`guide ${path}`));
  return [...records, ...guides, ...(await readGuides(facts, unknownPaths))];
}
