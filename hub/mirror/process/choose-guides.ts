/**
 * Chooses the pages, such as a README or `docs/setup.md`, that a mirror may publish as guides. `plan-guides.ts` calls
 * this before it parses any of them.
 *
 * The choice is that of `findGuides`, with three limits that only a mirror has:
 * - A record (an ADR) that readers don't get can't be a guide (`record-guard.ts`).
 * - While a glob in `excludeGuides` has stopped matching, no new page is added. The paths are then "pinned".
 * - If the operator's consent doesn't cover all guides, only the pages in `agreedGuides` are published.
 */

import type { Publishing } from '../../../core/documents/guides/classify-page';
import {
  findGuides,
  type FoundGuides,
  type PageReader,
  type Pages,
  listPages,
} from '../../../core/documents/guides/find-guides';
import { type GuideGlob, parseAddedGuides } from '../../../core/documents/guides/settings';
import { hasCommittedPath } from '../../../core/machine/git/committed-files';
import { readBlobSizes } from '../../../core/machine/git/committed-tree';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { hasLimitedGuides } from '../../data-dir/mirror-list';
import { listAgreedGuides } from '../../upgrade/mirror/agreed-guides';
import type { GuideRequest, PlanRequest } from '../messages';
import { TipFiles } from '../tip/tip-files';
import type { PassFacts } from './guide-sources';
import { RecordGuard } from './record-guard';

export interface ChosenGuides extends FoundGuides {
  /** How many more pages a repeated `--guides` would add. */
  readonly awaitingCount: number;
  /** Set while an item of `excludeGuides` has stopped matching. */
  readonly pinnedPaths: readonly string[] | undefined;
  /** Set unless the operator has agreed to all guides. */
  readonly agreedGuides: readonly string[] | undefined;
}

export const withPublishing = (pages: Pages, publishing: Publishing): Pages => ({
  ...pages,
  settings: { ...pages.settings, publishing },
});

/** Lists the tip's pages. The operator's `--add-guides` globs are added to those in the repository's settings. */
export async function listMirroredPages({ tip, request }: PassFacts): Promise<Pages> {
  const pages = await listPages(tip.files.toTree(), tip.records.files.taken);
  const added = [...parseAddedGuides(request.settings.addedGuides ?? []), ...pages.settings.added];
  return { ...pages, settings: { ...pages.settings, added } };
}

/** Creates the guard that keeps records out of the guides. No glob in the repository can overrule `--records`. */
export async function createRecordGuard(facts: PassFacts, { settings }: Pages): Promise<RecordGuard> {
  const { tip, unpublishedFiles, deletedRecords } = facts;
  const published = tip.records.all.map(({ path }) => path).filter((path) => !unpublishedFiles.has(path));
  const intact = new Set(published.filter((path) => !deletedRecords.includes(path)));
  return new RecordGuard(await tip.records.listReadings(), intact, settings.added, deletedRecords);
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

const matchesNothing = ({ matches }: GuideGlob, { paths }: Pages): boolean => !paths.some(matches);

const listUnmatchedExclusions = (pages: Pages): readonly GuideGlob[] =>
  pages.settings.excluded.filter((glob) => matchesNothing(glob, pages));

/**
 * Notices when a commit makes an item of `excludeGuides` stop matching, as renaming its folder does.
 * @returns the only pages that may be published until the setting is corrected, or undefined if it is right
 */
async function findPinnedPaths(
  { clone, settings, lastCommit }: PlanRequest,
  pages: Pages,
  { hashes }: GuideRequest,
): Promise<readonly string[] | undefined> {
  if (listUnmatchedExclusions(pages).length === 0) return undefined;

  const { guideCommit: commit = lastCommit, pinnedPaths } = settings;
  if (pinnedPaths !== undefined || commit === undefined) return pinnedPaths;

  // After a force-push, nothing says whether the item used to match.
  if (!(await hasCommittedPath(clone, commit, settings.folder))) return [...hashes.keys()];

  const previous = await listPages((await TipFiles.open(clone, settings.folder, commit)).toTree(), []);
  // The same commit may have replaced the item with a wrong one.
  const globs = [...previous.settings.excluded, ...pages.settings.excluded];
  const broken = globs.filter((glob) => !matchesNothing(glob, previous) && matchesNothing(glob, pages));
  if (broken.length === 0) return undefined;
  return previous.paths.filter((page) => !broken.some(({ matches }) => matches(page)));
}

function describePin(pages: Pages): string {
  const globs = listUnmatchedExclusions(pages).map(({ text }) => `"${toSingleLine(text, 100)}"`);
  return `No new pages are published, because an excluded folder may have been renamed. In .context/project.yml, correct or remove these items of "excludeGuides": ${globs.slice(0, 10).join(', ')}`;
}

export async function chooseGuides(
  { request, tip }: PassFacts,
  pages: Pages,
  guard: RecordGuard,
  guideRequest: GuideRequest,
): Promise<ChosenGuides> {
  const reader = createReader(request.clone, tip.files);
  const pinnedPaths = await findPinnedPaths(request, pages, guideRequest);
  const pinned = pinnedPaths && new Set(pinnedPaths);
  const publishing: Publishing = {
    findHoldReason: (page) => guard.findReason(page, pinned !== undefined && !pinned.has(page)),
  };

  const all = await findGuides(withPublishing(pages, publishing), reader);
  const pinNotes = pinnedPaths === undefined ? [] : [describePin(pages)];
  const notes = [...pinNotes, ...all.notes];
  if (!hasLimitedGuides(request.settings))
    return { ...all, notes, awaitingCount: 0, pinnedPaths, agreedGuides: undefined };

  const agreedGuides =
    request.settings.agreedGuides ?? (await listAgreedGuides(pages, tip.records.files.doubtful, reader));
  const agreed = await findGuides(withPublishing(pages, { ...publishing, agreedPaths: new Set(agreedGuides) }), reader);
  // If a page would be left out even after a repeated `--guides`, report that reason instead.
  const leftOut = new Map([...agreed.leftOut].map(([page, omission]) => [page, all.leftOut.get(page) ?? omission]));
  const awaitingCount = all.paths.filter((page) => leftOut.has(page)).length;
  return { paths: agreed.paths, leftOut, notes, awaitingCount, pinnedPaths, agreedGuides };
}
