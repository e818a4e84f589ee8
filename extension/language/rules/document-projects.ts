/** Finds the projects that an open document belongs to. */

import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { listEnclosingProjects } from '../../../core/client/rules/rule-projects';
import { userHome } from '../../../core/machine/files/platform';

/** VS Code uses the `untitled` scheme for a file that has a path but was never saved. */
export function getDocumentPath(uri: string): string | undefined {
  const url = uri.replace(/^untitled:(?:\/\/[^/]*)?(?=\/)/, 'file://');
  try {
    return url.startsWith('file:') ? fileURLToPath(url) : undefined;
  } catch {
    // The URI names another host, or has no absolute path.
    return undefined;
  }
}

/**
 * Returns the roots of the projects that contain a file, nearest first. All of their rules apply, as in `ctx check`.
 * @throws HubError if a folder can't be read
 */
export const findEnclosingProjects = (file: string): string[] =>
  listEnclosingProjects(path.dirname(file), userHome(process.env));

export function isWithinFolder(folder: string, file: string): boolean {
  const relative = path.relative(folder, file);
  return relative.split(path.sep)[0] !== '..' && !path.isAbsolute(relative);
}
