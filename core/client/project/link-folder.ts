/** Finds where the links of an entry in this checkout start, and which images they lead to. */

import fs from 'node:fs';
import path from 'node:path';
import { toRelativePath } from '../../machine/files/relative-path';
import { findLinkedPaths, findLinkFolder, IMAGE_LINK } from '../../model/context-files/linked-paths';
import type { ProjectPaths } from './project-directory';

/**
 * See {@link findLinkFolder}.
 * @param file the entry's absolute path
 */
export const findLocalLinkFolder = ({ root }: ProjectPaths, content: string, file: string): string | undefined =>
  findLinkFolder(content, toRelativePath(root, file), (target) => fs.existsSync(path.join(root, target)));

/**
 * Lists the project's files that an entry shows as images, by their paths from its root.
 * @param file the entry's absolute path
 */
export function listLocalImages(paths: ProjectPaths, content: string, file: string): string[] {
  if (!/!\[|<img\b/i.test(content)) return [];
  const linkedPaths = findLinkedPaths(content, findLocalLinkFolder(paths, content, file)).values();
  const images = [...linkedPaths]
    .filter((linked) => linked.isUncertain !== true && IMAGE_LINK.test(linked.path))
    .map((linked) => linked.path);
  return [...new Set(images)].filter((image) => fs.existsSync(path.join(paths.root, image)));
}
