/** Finds in Git's history when files were last changed. */

import { PLAIN_LOG } from './query';
import { isAncestorOfHead } from './revisions';
import { streamGit, tryGit } from './stream';

/** The most commits to read, because more would take several seconds. A file that none of them changed gets no day. */
const MAX_COMMITS = 20_000;
/** Starts the field that describes a commit, to tell it from the file names that follow. */
const COMMIT_PREFIX = '\u0001';

export interface LastChange {
  /** `YYYY-MM-DD` */
  readonly day: string;
  readonly commit: string;
}

/** Yields the files that some commits have changed, newest first, each with its commit. */
async function* listChanges(repository: string, prefix: string, commits: string) {
  const format = ['-z', '--root', '--name-only', '--no-renames', '--no-show-signature', '--format=%x01%cs %H'];
  const args = [...PLAIN_LOG, ...format, `--max-count=${MAX_COMMITS}`, `--relative=${prefix}`, commits, '--'];

  const decoder = new TextDecoder();
  /** The start of a field that continues in the next chunk. */
  let rest = '';
  let day = '';
  let commit = '';
  for await (const chunk of streamGit(repository, args)) {
    const fields = (rest + decoder.decode(chunk, { stream: true })).split('\0');
    rest = fields.pop() ?? '';
    for (const field of fields) {
      if (field.startsWith(COMMIT_PREFIX)) [day = '', commit = ''] = field.slice(COMMIT_PREFIX.length).split(' ');
      else yield { file: field.replace(/^\n/, ''), day, commit };
    }
  }
}

/**
 * Returns each file's last commit. A shallow clone gives none, because its first commit
 * seems to add every file.
 * @param prefix the project's folder with a trailing slash, or ''. The files are relative to it.
 * @throws HubError if Git fails
 */
export async function readLastChanges(
  repository: string,
  prefix: string,
  files: readonly string[],
): Promise<ReadonlyMap<string, LastChange>> {
  const changes = new Map<string, LastChange>();
  const remaining = new Set(files);
  if (remaining.size === 0 || (await tryGit(repository, ['rev-parse', '--is-shallow-repository'])) !== 'false')
    return changes;
  for await (const { file, day, commit } of listChanges(repository, prefix, 'HEAD')) {
    if (remaining.delete(file) && /^\d{4}-\d\d-\d\d$/.test(day)) changes.set(file, { day, commit });
    if (remaining.size === 0) break;
  }
  return changes;
}

/** Whether a change that was made elsewhere has yet to reach the checkout. */
export async function lacksChange(root: string, { day, commit }: LastChange): Promise<boolean> {
  if (await isAncestorOfHead(root, commit)) return false;
  // A shallow clone lacks old commits although it has their changes, so there the dates decide.
  if ((await tryGit(root, ['rev-parse', '--is-shallow-repository'])) === 'false') return true;
  const headDay = await tryGit(root, [...PLAIN_LOG, '-1', '--no-show-signature', '--format=%cs']);
  return headDay !== undefined && day > headDay;
}

/**
 * Lists the files whose last commit may differ between two commits.
 * @throws HubError if Git fails, as it does if one of them no longer exists
 */
export async function listFilesChangedBetween(
  repository: string,
  prefix: string,
  commit: string,
  otherCommit: string,
): Promise<ReadonlySet<string>> {
  const files = new Set<string>();
  for await (const { file } of listChanges(repository, prefix, `${commit}...${otherCommit}`)) files.add(file);
  return files;
}
