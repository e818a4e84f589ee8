/** Finds when files arrived on the default branch. */

import { getFolderPrefix } from '../../base/parent-folder';
import { findDefaultBranch } from './default-branch';
import { PLAIN_LOG } from './query';
import { splitNul, tryGit } from './stream';

/** @returns epoch milliseconds by file. A rename counts as an arrival, and so does a shallow clone's first commit. */
export async function findMergeTimes(root: string, files: readonly string[]): Promise<ReadonlyMap<string, number>> {
  const times = new Map<string, number>();
  if (files.length === 0) return times;
  const { ref = 'HEAD' } = (await findDefaultBranch(root)) ?? {};
  const options = ['--first-parent', '-m', '--no-renames', '--diff-filter=A', '--relative', '--name-only', '-z'];
  const folders = new Set(files.map((file) => `:(literal)${getFolderPrefix(file) || file}`));
  const output = await tryGit(root, [...PLAIN_LOG, ...options, '--format=/%ct', ref, '--', ...folders]);
  let timeMs = 0;
  for (const field of splitNul(output ?? '').map((text) => text.trim())) {
    if (field.startsWith('/')) timeMs = 1_000 * Number(field.slice(1));
    else if (!times.has(field)) times.set(field, timeMs);
  }
  return times;
}
