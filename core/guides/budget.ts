/** Keeps a project's guides within the limits, and says what that leaves out. No I/O. */
import { pluralize } from '../base/units';
import { MAX_GUIDE_BYTES, MAX_GUIDES, MAX_TOTAL_GUIDE_BYTES } from './limits';

/**
 * Takes the first guides that fit. One that is too large by itself takes no room, and fails when it is read.
 * @param getSize returns a file's size in bytes
 */
export function fitToLimits(
  paths: readonly string[],
  getSize: (path: string) => number,
): { readonly paths: readonly string[]; readonly warning?: string } {
  let totalBytes = 0;
  for (const [index, path] of paths.entries()) {
    const size = getSize(path);
    if (size <= MAX_GUIDE_BYTES) totalBytes += size;
    if (index < MAX_GUIDES && totalBytes <= MAX_TOTAL_GUIDE_BYTES) continue;
    const limit = index < MAX_GUIDES ? `${MAX_TOTAL_GUIDE_BYTES / 1024 ** 2} MiB` : String(MAX_GUIDES);
    const problem = `Left out ${pluralize(paths.length - index, 'guide')}, starting with ${path}, because the limit is ${limit}.`;
    const advice = 'To make room, list folders under "excludeGuides" in .context/project.yml.';
    return { paths: paths.slice(0, index), warning: `${problem} ${advice}` };
  }
  return { paths };
}
