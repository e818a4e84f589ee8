/** Sums up which pages are guides and which are left out, for `ctx doctor`, searches and mirrors. */

import { pluralize } from '../../base/units';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { getReasonLabel, type Omission, type Reason } from './reasons';

export interface FolderCount {
  /** Empty for the project's top folder. */
  readonly folder: string;
  readonly count: number;
}

export interface OmissionCount {
  readonly reason: Reason;
  readonly count: number;
  /** The folders, files or globs with the most pages, largest first. */
  readonly places: readonly string[];
  readonly placeCount: number;
}

const MAX_PLACES = 20;
const MAX_REASONS = 6;
const MAX_PLACE_LENGTH = 60;
/** A folder with this share of the pages, such as a site's `content`, is listed by its subfolders if it is large. */
const MAIN_FOLDER_SHARE = 0.8;
const MIN_SPLIT_PAGES = 20;
const MAX_SPLIT_DEPTH = 4;

export const SETTINGS_ADVICE =
  'To change that, list folders under "guides" or "excludeGuides" in .context/project.yml.';

const byCount = (a: { readonly count: number }, b: { readonly count: number }): number => b.count - a.count;

const sumCounts = (groups: readonly { readonly count: number }[]): number =>
  groups.reduce((sum, { count }) => sum + count, 0);

/** Counts pages by top folder, largest first. */
export function countByFolder(paths: readonly string[], depth = 1): readonly FolderCount[] {
  const groups = Map.groupBy(paths, (path) => path.split('/').slice(0, -1).slice(0, depth).join('/'));
  const counts: FolderCount[] = [];
  for (const [folder, pages] of groups) {
    const isMain = pages.length >= Math.max(MIN_SPLIT_PAGES, MAIN_FOLDER_SHARE * paths.length);
    const parts = isMain && depth < MAX_SPLIT_DEPTH ? countByFolder(pages, depth + 1) : [];
    // Some sites have a folder for each page, and listing those would be no summary.
    if (parts.length > 0 && 2 * parts.length <= pages.length) counts.push(...parts);
    else counts.push({ folder, count: pages.length });
  }
  return counts.sort(byCount);
}

/** Counts the pages that were left out, by reason. Records aren't included, because they are searched too. */
export function countOmissions(omissions: Iterable<Omission>): readonly OmissionCount[] {
  const leftOut = [...omissions].filter((omission) => omission.leftOut !== 'record');
  const counts = [...Map.groupBy(leftOut, (omission) => omission.leftOut)].map(([reason, pages]) => {
    const places = [...Map.groupBy(pages, ({ place }) => place)].sort(([, a], [, b]) => b.length - a.length);
    const names = places.slice(0, MAX_PLACES).map(([place]) => place);
    return { reason, count: pages.length, places: names, placeCount: places.length };
  });
  return counts.sort(byCount);
}

/** For example, "212 guides: 150 in runbooks, 62 elsewhere". */
export function formatFolderCounts(folders: readonly FolderCount[], maxFolders: number): string {
  const parts = folders
    .slice(0, maxFolders)
    .map(
      ({ folder, count }) =>
        `${count} ${folder === '' ? 'at the top' : `in ${toSingleLine(folder, MAX_PLACE_LENGTH)}`}`,
    );
  if (folders.length > maxFolders) parts.push(`${sumCounts(folders.slice(maxFolders))} elsewhere`);
  const total = pluralize(sumCounts(folders), 'guide');
  return parts.length === 0 ? total : `${total}: ${parts.join(', ')}`;
}

function formatOmission({ reason, count, places, placeCount }: OmissionCount): string {
  const [first = '', second = ''] = places.map((place) => toSingleLine(place, MAX_PLACE_LENGTH));
  const label = `(${getReasonLabel(reason)})`;
  if (reason === 'off') return `${count} ${label}`;
  if (placeCount === 1) return `${count} in ${first} ${label}`;
  return `${count} in ${first} and ${placeCount === 2 ? second : `${placeCount - 1} more places`} ${label}`;
}

/** For example, "96 in docs/v1 (old version), 14 in hr (private)". */
export function formatOmissions(omissions: readonly OmissionCount[], maxReasons = MAX_REASONS): string {
  const parts = omissions.slice(0, maxReasons).map(formatOmission);
  if (omissions.length > maxReasons) parts.push(`${sumCounts(omissions.slice(maxReasons))} for other reasons`);
  return parts.join(', ');
}

/** Whether nearly every repository leaves out such pages, so that nobody expects an answer from them. */
const isExpected = ({ reason, places }: OmissionCount): boolean =>
  ['off', 'changelog', 'notice', 'agents'].includes(reason) ||
  (reason === 'hidden' && places.every((place) => /^\.(?:git\w+|claude|changeset)$/.test(place)));

/** @returns a notice for a search without a good result, if more than a third of the pages are left out */
export function describeManyOmissions(guideCount: number, omissions: readonly OmissionCount[]): string | undefined {
  // Every search warns about the limit.
  const unexpected = omissions.filter((omission) => !isExpected(omission) && omission.reason !== 'limit');
  const count = sumCounts(unexpected);
  const total = count + guideCount;
  if (3 * count <= total) return undefined;
  return `The search left out ${count} of ${pluralize(total, 'page')}: ${formatOmissions(unexpected, 2)}. ${SETTINGS_ADVICE}`;
}
