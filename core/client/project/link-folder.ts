/** Finds where the links of an entry in this checkout start. */

import fs from 'node:fs';
import path from 'node:path';
import { toRelativePath } from '../../machine/files/relative-path';
import { findLinkFolder } from '../../markdown/linked-paths';
import type { ProjectPaths } from './project-directory';

/**
 * See {@link findLinkFolder}.
 * @param file the entry's absolute path
 */
export const findLocalLinkFolder = ({ root }: ProjectPaths, content: string, file: string): string | undefined =>
  findLinkFolder(content, toRelativePath(root, file), (target) => fs.existsSync(path.join(root, target)));
