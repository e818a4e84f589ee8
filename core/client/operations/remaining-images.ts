/** Finds the images that a retraction leaves behind. The hub never had them, so they stay in the project and in Git. */

import { onHubError } from '../../base/errors';
import type { EntryVersion } from '../outbox/entry-versions';
import { listLocalImages } from '../project/link-folder';
import { SharedTexts } from '../share-states/shared-texts';
import { ensureHubFolder } from '../state/hub-folder';
import type { LoadedProject } from './loaded-project';

/**
 * Call it before the versions are erased, because the entry's file may no longer link to an image.
 * @returns paths from the project's root
 */
export async function listRemainingImages(
  loaded: LoadedProject,
  id: string,
  versions: readonly EntryVersion[],
): Promise<string[]> {
  const { paths, options } = loaded;
  // An unreadable file must not block a retraction.
  const item = await loaded.findItem(id).catch(onHubError(() => undefined));
  const file = item?.location?.file ?? paths.files.decision;

  const texts = await SharedTexts.load(ensureHubFolder(paths, options.env), versions);
  const contents = [item?.content, ...versions.map((version) => texts.getContent(version))];
  return [...new Set(contents.flatMap((content = '') => listLocalImages(paths, content, file)))];
}
