/** Decides where the guides' links to their source lead. */

import { buildFilesUrl, HOST_FILES } from '../../../core/git/code-host';
import { listTreeEntries } from '../../../core/git/committed-tree';
import { hasFormerGuides } from '../../data-dir/mirror-list';
import { MAX_LISTING_BYTES } from '../limits';
import type { PlanRequest } from '../messages';

/**
 * Readers get only the repository's web page, and never a login or a local path. It depends only on the settings and the
 * commit, so every node has the same.
 */
export async function findGuideFilesUrl({ clone, settings }: PlanRequest): Promise<string | undefined> {
  // Version 0.9.0 kept the address from readers, so its yes doesn't cover this.
  if (hasFormerGuides(settings)) return undefined;
  const entries = await listTreeEntries(clone, 'HEAD', HOST_FILES, MAX_LISTING_BYTES);
  return buildFilesUrl({
    remoteUrl: settings.url,
    folder: settings.folder,
    hasPath: (name) => entries.some(({ path }) => `${path}/`.startsWith(`${name}/`)),
    findBranch: () => Promise.resolve(settings.branch),
  });
}
