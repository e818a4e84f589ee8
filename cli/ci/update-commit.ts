/**
 * Creates and recognizes the single commit on an update branch, which is where the CI job proposes newer versions of
 * the rules that a project follows. The commit's message ends with a fingerprint, a hash of the updated files, by which
 * a later run can tell whether it has anything new to push.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { sha256Hex } from '../../core/machine/files/sha256';
import { UPDATE_AUTHOR } from '../../core/rules/checks/commit-check';
import { formatPinnedRule, parseFollowedFile } from '../../core/rules/formats/followed-file';
import { FOLLOWED_RULES_DIR } from '../../core/rules/formats/model';
import type { Checkout } from './checkout';

const TRAILER = 'Ctx-Update';

export interface UpdateBranchTip {
  readonly commit: string;
  readonly parent: string | undefined;
  /** Undefined if someone else made or amended the commit. */
  readonly fingerprint: string | undefined;
}

/**
 * Hashes the updated files. Leaves out a source's version, which also changes with commits that don't touch its rules.
 * @param files relative to the project's `folder`
 * @param revision a commit, or undefined for the working tree
 */
export async function fingerprintUpdate(
  checkout: Checkout,
  folder: string,
  files: readonly string[],
  revision?: string,
): Promise<string> {
  const readText = (file: string): Promise<string> =>
    revision === undefined
      ? fs.promises.readFile(path.join(checkout.root, file), 'utf8')
      : checkout.git(['cat-file', 'blob', `${revision}:${file}`]);
  const contents = files.toSorted().map(async (file) => {
    // A deleted file counts as empty.
    const text = (await readText(path.posix.join(folder, file)).catch(() => '')).trimEnd();
    const isFollowed = file.startsWith(`${FOLLOWED_RULES_DIR}/`);
    const pinnedSource = isFollowed ? parseFollowedFile(path.basename(file, '.md'), text, sha256Hex).pinned : undefined;
    if (pinnedSource === undefined) return [file, text];
    const rules = pinnedSource.rules.map(({ rule, entryId }) => [formatPinnedRule(rule), entryId]);
    return [file, pinnedSource.settings, pinnedSource.reviewed, rules];
  });
  return sha256Hex(JSON.stringify(await Promise.all(contents))).slice(0, 16);
}

/**
 * Commits files on top of `HEAD` without moving it, then restores them, so that later steps in the job see the branch
 * as it was.
 * @param files relative to the repository root
 */
export async function commitUpdate(
  checkout: Checkout,
  files: readonly string[],
  subject: string,
  fingerprint: string,
): Promise<string> {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'ctx-index-'));
  const env = {
    GIT_INDEX_FILE: path.join(folder, 'index'),
    GIT_AUTHOR_NAME: UPDATE_AUTHOR.name,
    GIT_AUTHOR_EMAIL: UPDATE_AUTHOR.email,
    GIT_COMMITTER_NAME: UPDATE_AUTHOR.name,
    GIT_COMMITTER_EMAIL: UPDATE_AUTHOR.email,
  };
  try {
    await checkout.git(['read-tree', 'HEAD'], env);
    await checkout.git(['update-index', '--add', '--remove', '--', ...files], env);
    const tree = await checkout.git(['write-tree'], env);
    await checkout.git(['read-tree', '-m', '-u', tree, 'HEAD'], env);
    return await checkout.git(
      ['commit-tree', tree, '-p', 'HEAD', '-m', subject, '-m', `${TRAILER}: ${fingerprint}`],
      env,
    );
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

export async function fetchUpdateBranch(checkout: Checkout, branch: string): Promise<UpdateBranchTip> {
  const commit = await checkout.git(['rev-parse', await checkout.fetchBranch(branch, 'tip')]);
  // Read the raw commit, because other commands hide the parent in a shallow clone.
  const text = await checkout.git(['cat-file', 'commit', commit]);
  const lines = text.split('\n');
  const readField = (prefix: string): string | undefined =>
    lines.find((line) => line.startsWith(prefix))?.slice(prefix.length);
  const isFromUpdateJob = ['author ', 'committer '].every(
    (role) => readField(role)?.includes(`<${UPDATE_AUTHOR.email}>`) === true,
  );
  return { commit, parent: readField('parent '), fingerprint: isFromUpdateJob ? readField(`${TRAILER}: `) : undefined };
}
