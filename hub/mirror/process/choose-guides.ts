/** Chooses the pages that a mirror may publish as guides, before any is parsed. */

import { readBlobSizes } from '../../../core/git/committed-tree';
import { fitToLimits } from '../../../core/guides/budget';
import type { Publishing } from '../../../core/guides/classify-page';
import { findGuides, type FoundGuides, type PageReader, type Pages } from '../../../core/guides/find-guides';
import { readRecords } from '../../../core/records/read-records';
import { hasFormerGuides } from '../../data-dir/mirror-list';
import type { GuideRequest } from '../messages';
import { listFormerGuides } from './former-guide-paths';
import type { PassFacts } from './guide-sources';
import { describePin, findPinnedPaths } from './pinned-guides';
import { RecordGuard } from './record-guard';
import type { TipFiles } from './tip-files';

export interface ChosenGuides extends FoundGuides {
  /** How many more pages a repeated `--guides` would add. */
  readonly awaitingCount: number;
  /** Set while an item of `excludeGuides` has stopped matching. */
  readonly pinnedPaths: readonly string[] | undefined;
}

export const withPublishing = (pages: Pages, publishing: Publishing): Pages => ({
  ...pages,
  settings: { ...pages.settings, publishing },
});

/** `--records` may be there to keep other records from readers, and a glob in the repository can't overrule that. */
export async function createRecordGuard({ tip, request, unpublishedFiles }: PassFacts): Promise<RecordGuard> {
  const { files, records } = tip;
  const usual = request.settings.records.length === 0 ? [] : [(await readRecords(files.toTree())).files];
  const published = records.all.map(({ path }) => path).filter((path) => !unpublishedFiles.has(path));
  return new RecordGuard([records.files, ...usual], new Set(published));
}

function createReader(clone: string, files: TipFiles): PageReader {
  const getBlob = (file: string): string => files.getBlob(file) ?? '';
  return {
    read: (paths, maxBytes) => files.read(paths, maxBytes),
    async readSizes(paths) {
      const sizes = await readBlobSizes(clone, paths.map(getBlob));
      return (file) => sizes.get(getBlob(file)) ?? 0;
    },
  };
}

export async function chooseGuides(
  { request, tip }: PassFacts,
  pages: Pages,
  guard: RecordGuard,
  known: GuideRequest,
): Promise<ChosenGuides> {
  const reader = createReader(request.clone, tip.files);
  const pinnedPaths = await findPinnedPaths(request, pages, known);
  const publishing = { findRecordReason: guard.findReason, pinnedPaths: pinnedPaths && new Set(pinnedPaths) };
  const all = await findGuides(withPublishing(pages, publishing), reader);
  const pinNotes = pinnedPaths === undefined ? [] : [describePin(pages)];
  if (!hasFormerGuides(request.settings))
    return { ...all, notes: [...pinNotes, ...all.notes], awaitingCount: 0, pinnedPaths };

  const formerPaths = listFormerGuides(pages, tip.records.files.doubtful);
  const fitting = new Set(fitToLimits(formerPaths, await reader.readSizes(formerPaths)).paths);
  const former = await findGuides(withPublishing(pages, { ...publishing, formerPaths: fitting }), reader);
  // A page that `--guides` wouldn't add either has a better reason.
  const leftOut = new Map([...former.leftOut].map(([page, omission]) => [page, all.leftOut.get(page) ?? omission]));
  const awaitingCount = all.paths.filter((page) => leftOut.has(page)).length;
  return { paths: former.paths, leftOut, notes: [...pinNotes, ...all.notes], awaitingCount, pinnedPaths };
}
