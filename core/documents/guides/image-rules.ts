/**
 * Decides from an image's path whether a mirror keeps it from readers, because it is in a folder such as `private` or
 * `drafts`, or one that `excludeGuides` lists. `plan-images.ts` calls this.
 */

import { getParent } from '../../base/parent-folder';
import { getName, isInFolder, listParents } from '../records/paths';
import type { Pages } from './find-guides';
import { isIndexName } from './page-names';
import { findSensitiveFolderReason } from './path-rules';
import { getReasonLabel, type Omission } from './reasons';

/** Documentation tools keep their images in these. */
const TOOL_FOLDERS = new Set([
  '.gitbook',
  '.github',
  '.gitlab',
  '.vuepress',
  '.vitepress',
  '.context',
  '.attachments',
  '.assets',
  '.image',
  '.images',
  '.img',
  '.media',
]);

/**
 * Creates a function that says why a page may not show an image.
 * @param omissions the pages that aren't guides, each with the reason why it is left out
 */
export function createImageGuard(
  { settings }: Pages,
  omissions: ReadonlyMap<string, Omission>,
): (image: string, page: string) => string | undefined {
  const isExcluded = (path: string): boolean => settings.excluded.some(({ matches }) => matches(path));

  // Hugo keeps a page's images beside its index file.
  const unpublishedFolders = new Set<string>();
  for (const [page, { leftOut: reason }] of omissions)
    if (reason === 'unpublished' && isIndexName(getName(page))) unpublishedFolders.add(getParent(page));

  const findLabel = (folder: string): string | undefined => {
    const name = getName(folder);
    // A glob such as `internal/**/*.md` means the images there too, although it doesn't match them. To find such a
    // glob, test a made-up page in the folder. Its name is literally `*.md`, so a glob for one page doesn't match.
    if (isExcluded(`${folder}/*.md`)) return getReasonLabel('excluded');
    if (unpublishedFolders.has(folder) || /^_?unpublished$/i.test(name)) return 'unpublished';
    const isHidden = name.startsWith('.') && !TOOL_FOLDERS.has(name.toLowerCase());
    const reason = isHidden ? 'hidden' : findSensitiveFolderReason(folder);
    return reason && getReasonLabel(reason);
  };

  return (image, page) => {
    if (isExcluded(image)) return 'matches "excludeGuides"';
    // The page is published, so its own folders are fine.
    const otherFolders = listParents(image).filter((folder) => !isInFolder(page, folder));
    const label = otherFolders.map(findLabel).find((found) => found !== undefined);
    return label && `in a folder that is left out: ${label}`;
  };
}
