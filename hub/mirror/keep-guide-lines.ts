/** Lets the published guides keep the lines of a text that was just erased or hidden. */

import type { StoredMirror } from '../data-dir/mirror-list';
import { findSharedLines, type Match, type SharedLines } from '../server/find-repeats';
import { toCheckedText } from '../withholding/guide-text';
import { addKeptLines } from '../withholding/kept-lines';
import { changeMirror, type PassContext } from './pass-context';

/** Finds the published guides that have any of these lines. Each keeps those, even if the index is lost before a pass. */
export async function keepGuideLines(
  context: PassContext,
  project: string,
  lines: ReadonlySet<string>,
): Promise<readonly Match[]> {
  const found: (SharedLines & { readonly path: string })[] = [];
  for (const path of (await context.guides.listPaths(project)) ?? []) {
    const guide = await context.guides.read(project, path);
    const shared = findSharedLines(guide === undefined ? '' : toCheckedText(guide), lines);
    if (shared.lineCount > 0) found.push({ path, ...shared });
  }
  const keep = (mirror: StoredMirror): StoredMirror => ({
    ...mirror,
    keptLines: mirror.keptLines && addKeptLines(mirror.keptLines, found),
  });
  // After a failure, the next pass adds them.
  if (found.length > 0) await changeMirror(context, project, keep).catch(() => undefined);
  return found.map(({ path, ...shared }) => ({ kind: 'guide', name: `${project}/${path}`, ...shared }));
}
