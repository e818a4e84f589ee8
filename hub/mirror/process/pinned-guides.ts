/** Notices when a commit makes an item of `excludeGuides` stop matching, as renaming its folder does. */

import { toSingleLine } from '../../../core/entry/untrusted-text';
import { hasCommittedPath } from '../../../core/git/committed-files';
import { listPages, type Pages } from '../../../core/guides/find-guides';
import type { GuideGlob } from '../../../core/guides/settings';
import type { GuideRequest, PlanRequest } from '../messages';
import { TipFiles } from './tip-files';

const isIdle = ({ matches }: GuideGlob, { paths }: Pages): boolean => !paths.some(matches);

const listIdleGlobs = (pages: Pages): readonly GuideGlob[] =>
  pages.settings.excluded.filter((glob) => isIdle(glob, pages));

/** @returns the only pages that may be published until the setting is corrected, or undefined if it is right */
export async function findPinnedPaths(
  { clone, settings, lastCommit }: PlanRequest,
  pages: Pages,
  { hashes }: GuideRequest,
): Promise<readonly string[] | undefined> {
  if (listIdleGlobs(pages).length === 0) return undefined;
  const { guideCommit: commit = lastCommit, pinnedPaths } = settings;
  if (pinnedPaths !== undefined || commit === undefined) return pinnedPaths;
  // After a force-push, nothing says whether the item used to match.
  if (!(await hasCommittedPath(clone, commit, settings.folder))) return [...hashes.keys()];
  const previous = await listPages((await TipFiles.open(clone, settings.folder, commit)).toTree(), []);
  // The same commit may have replaced the item with a wrong one.
  const globs = [...previous.settings.excluded, ...pages.settings.excluded];
  const broken = globs.filter((glob) => !isIdle(glob, previous) && isIdle(glob, pages));
  if (broken.length === 0) return undefined;
  return previous.paths.filter((page) => !broken.some(({ matches }) => matches(page)));
}

export function describePin(pages: Pages): string {
  const globs = listIdleGlobs(pages).map(({ text }) => `"${toSingleLine(text, 100)}"`);
  return `No new pages are published, because an excluded folder may have been renamed. In .context/project.yml, correct or remove these items of "excludeGuides": ${globs.slice(0, 10).join(', ')}`;
}
