/**
 * Decides which guides (pages such as a README) a pass publishes, removes and holds back. `planFromClone` calls
 * `planGuides` after it has planned the entries.
 *
 * The "index" is the hub's store of the published guides, and `GuideRequest` says what it has now. A guide that the
 * index already has is usually not parsed again.
 */

import { isDeepStrictEqual } from 'node:util';
import { onHubError } from '../../../core/base/errors';
import type { Pages } from '../../../core/documents/guides/find-guides';
import type { Guide } from '../../../core/documents/guides/guide';
import { MAX_GUIDE_BYTES } from '../../../core/documents/guides/limits';
import { countByFolder, countOmissions } from '../../../core/documents/guides/page-summary';
import { parseGuide } from '../../../core/documents/guides/parse-guide';
import { explainReason } from '../../../core/documents/guides/reasons';
import { sha256Hex } from '../../../core/machine/files/sha256';
import { readLastChanges } from '../../../core/machine/git/change-days';
import { buildFilesUrl, HOST_FILES } from '../../../core/machine/git/code-host';
import { listTreeEntries } from '../../../core/machine/git/committed-tree';
import { requireHead } from '../../../core/machine/git/revisions';
import { hasLimitedGuides } from '../../data-dir/mirror-list';
import type { GuideHold } from '../../state/guide-holds';
import { MAX_LISTING_BYTES } from '../limits';
import {
  type FileProblem,
  type GuideCheck,
  type GuideReport,
  type GuideRequest,
  type GuideUpdate,
  type HeldGuide,
  type PlanRequest,
} from '../messages';
import { tryRead } from '../tip/tip-files';
import { chooseGuides, type ChosenGuides, createRecordGuard, listMirroredPages } from './choose-guides';
import { listChapters, type PassFacts, traceGuides } from './guide-sources';
import { findGuideHold, listHeldPaths } from './hold-guide';
import { KeptLineTracker } from './kept-line-tracker';
import { type GuideChoice, planImages } from './plan-images';
import type { RecordGuard } from './record-guard';

/** Increase this when the parser or the secret scanner changes, so that mirrors read their guides again. */
const PARSER_VERSION = 5;

interface GuidePlan {
  readonly guides: GuideReport;
  readonly guideUpdate?: GuideUpdate;
  readonly guideCheck?: GuideCheck | undefined;
}

const NO_GUIDES: GuideReport = {
  count: 0,
  isMoreThanReadme: false,
  indexedCount: 0,
  held: [],
  skipped: [],
  errors: [],
  notes: [],
};

/** Nearly every repository has a README, so that alone doesn't justify asking an operator or creating a project. */
export const isMoreThanReadme = (paths: readonly string[]): boolean =>
  paths.some((path) => !/^(?:\.github\/)?readme\.\w+$/i.test(path));

/** Returns a plan that takes all of the project's guides down. */
const publishNone = ({ hashes }: GuideRequest, errors: readonly string[]): GuidePlan => ({
  guides: { ...NO_GUIDES, errors },
  guideUpdate: {
    changed: [],
    removed: [...hashes.keys()],
    sources: [],
    waiting: [],
    isFirst: hashes.size === 0,
  },
});

/** Parses guides, and sorts them into those to publish, those held back, and those that can't be read. */
async function readChanged(
  facts: PassFacts,
  paths: readonly string[],
  holds: ReadonlyMap<string, readonly GuideHold[]>,
  keptLineTracker: KeptLineTracker,
) {
  const guides: Guide[] = [];
  const held: HeldGuide[] = [];
  const skipped: FileProblem[] = [];
  for (const [file, read] of await facts.tip.files.read(paths, MAX_GUIDE_BYTES)) {
    let message = 'It has no text of its own.';
    const guide = tryRead(
      () => parseGuide(file, read()),
      (problem) => (message = problem),
    );
    if (guide === undefined) {
      skipped.push({ file, message });
      continue;
    }

    const hold = findGuideHold({ guide, bytes: read(), holds: holds.get(file) ?? [] }, facts, keptLineTracker);
    if (hold === undefined) guides.push(guide);
    else held.push(hold);
  }
  return { guides, held, skipped };
}

/** Matches a path with a control character or a backslash. */
const BAD_PATH = /[\p{Cc}\\]/u;
const EXPLANATION_MESSAGE =
  'It explains decision records, and may quote some. To publish it, name the file with --add-guides.';

/** Lists the files that aren't published although a checkout shows them as guides, or a setting names them. */
function listRefusals(
  { paths, leftOut }: ChosenGuides,
  { settings }: Pages,
  guard: RecordGuard,
): readonly FileProblem[] {
  const isNamed = (file: string): boolean => settings.added.some(({ matches }) => matches(file));
  const records = [...leftOut].filter(([file, omission]) => omission.leftOut === 'possible_record' && isNamed(file));
  const message = 'Its path has a control character or a backslash. Rename it.';
  return [
    ...records.map(([file]) => ({
      file,
      message: guard.isWaitingExplanation(file) ? EXPLANATION_MESSAGE : explainReason('possible_record'),
    })),
    ...paths.filter((file) => BAD_PATH.test(file)).map((file) => ({ file, message })),
  ];
}

/**
 * Decides where the guides' links to their source lead: to the repository's web page, and never to a login or a local
 * path. The address depends only on the settings and the commit, so every node has the same one.
 */
async function findGuideFilesUrl({ clone, settings }: PlanRequest): Promise<string | undefined> {
  // A limited consent doesn't cover showing the repository's address to readers.
  if (hasLimitedGuides(settings)) return undefined;
  const entries = await listTreeEntries(clone, 'HEAD', HOST_FILES, MAX_LISTING_BYTES);
  return buildFilesUrl({
    remoteUrl: settings.url,
    folder: settings.folder,
    hasPath: (name) => entries.some(({ path }) => `${path}/`.startsWith(`${name}/`)),
    findBranch: () => Promise.resolve(settings.branch),
  });
}

async function plan(facts: PassFacts, guideRequest: GuideRequest): Promise<GuidePlan> {
  // Choose the guides by their paths. Without `--guides`, counting them is all that is needed.
  const { request, tip } = facts;
  const pages = await listMirroredPages(facts);
  if (pages.errors.length > 0) return publishNone(guideRequest, pages.errors);

  const guard = await createRecordGuard(facts, pages);
  const chosen = await chooseGuides(facts, pages, guard, guideRequest);
  const paths = chosen.paths.filter((file) => !BAD_PATH.test(file));
  const filesUrl = await findGuideFilesUrl(request);
  const report = {
    ...NO_GUIDES,
    filesUrl,
    count: paths.length,
    isMoreThanReadme: isMoreThanReadme(paths),
    folders: countByFolder(paths),
    leftOut: countOmissions(chosen.leftOut.values()),
    awaitingCount: chosen.awaitingCount,
  };
  const findImages = async (shown: Pick<GuideChoice, 'paths' | 'parsedGuides' | 'holdsByPath'>) =>
    guideRequest.images &&
    planImages(facts, { ...shown, pages, chosen, holds: guideRequest.holds }, guideRequest.images);
  if (request.settings.guides !== true) {
    const images = await findImages({ paths, parsedGuides: [], holdsByPath: new Map() });
    return { guides: { ...report, images: images?.report } };
  }

  // The index has a guide already if its blob, the parser's version and its links' address are the same.
  const urlHash = filesUrl === undefined ? '' : ` ${sha256Hex(filesUrl).slice(0, 16)}`;
  const getHash = (file: string): string => `${PARSER_VERSION} ${tip.files.getBlob(file) ?? ''}${urlHash}`;
  const isIndexed = (file: string): boolean => guideRequest.hashes.get(file) === getHash(file);
  const changedPaths = paths.filter((file) => !isIndexed(file));

  // Set aside those that are hidden, or are the source of a withheld entry. Then read and check the others.
  const { active, sources } = await traceGuides(facts, paths, new Set(changedPaths), guideRequest);
  const withheld = listHeldPaths(active, facts);
  const withheldFiles = new Set(withheld.map(({ file }) => file));

  const publishablePaths = paths.filter((file) => !withheldFiles.has(file));
  const keptLineTracker = await KeptLineTracker.open(facts, guideRequest, active, publishablePaths);
  // A redacted guide may have been cleaned and released, which every pass checks.
  const needsReading = (file: string): boolean =>
    !isIndexed(file) || !keptLineTracker.currentPaths.has(file) || active.has(file);
  const { guides, held, skipped } = await readChanged(
    facts,
    publishablePaths.filter(needsReading),
    active,
    keptLineTracker,
  );

  const published = new Set([
    ...publishablePaths.filter((file) => !needsReading(file)),
    ...guides.map(({ path }) => path),
  ]);
  const changed = guides.filter(({ path }) => !isIndexed(path));
  const chapters = listChapters(facts, [...published].sort(), guard);
  const images = await findImages({ paths: [...published], parsedGuides: guides, holdsByPath: active });

  return {
    guides: {
      ...report,
      count: published.size,
      folders: countByFolder([...published]),
      indexedCount: changed.length,
      held: [...held, ...withheld],
      skipped: [...skipped, ...listRefusals(chosen, pages, guard)],
      notes: chosen.notes,
      images: images?.report,
    },
    guideUpdate: {
      changed: changed.map((guide) => ({ ...guide, filesUrl, hash: getHash(guide.path) })),
      removed: [...guideRequest.hashes.keys()].filter((file) => !published.has(file)),
      sources,
      keptLines: keptLineTracker.finish(
        published,
        held.map(({ file }) => file),
      ),
      waiting: held.filter(({ isWaiting }) => isWaiting).map(({ file }) => file),
      chapters: isDeepStrictEqual(chapters, guideRequest.chapters) ? undefined : chapters,
      isFirst: guideRequest.hashes.size === 0,
      images: images?.plan,
    },
    guideCheck: {
      guideCommit: await requireHead(request.clone),
      pinnedPaths: chosen.pinnedPaths,
      agreedGuides: chosen.agreedGuides,
      shadowedImages: (images ?? request.settings).shadowedImages,
    },
  };
}

/** Adds the day and the commit of its last change to each changed guide. */
async function addLastChanges(planned: GuidePlan, { request, prefix }: PassFacts): Promise<GuidePlan> {
  const { guideUpdate: update } = planned;
  if (update === undefined) return planned;
  const changes = await readLastChanges(
    request.clone,
    prefix,
    update.changed.map(({ path }) => path),
  );
  const changed = update.changed.map((guide) => {
    const { day, commit } = changes.get(guide.path) ?? {};
    return { ...guide, changed: day, commit };
  });
  return { ...planned, guideUpdate: { ...update, changed } };
}

/** Plans a pass's guides. If they exceed a limit, none are published, but the pass goes on with the entries. */
export async function planGuides(facts: PassFacts, guideRequest: GuideRequest): Promise<GuidePlan> {
  if (guideRequest.refusal !== undefined) return publishNone(guideRequest, [guideRequest.refusal]);
  return plan(facts, guideRequest)
    .then((planned) => addLastChanges(planned, facts))
    .catch(onHubError(({ message }) => publishNone(guideRequest, [message]), 'too_large'));
}
