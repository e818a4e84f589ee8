/** Finds in Git's history the images that were deleted while another of the same name stayed. */

import path from 'node:path';
import { groupBy } from '../base/group-by';
import { PLAIN_LOG } from './query';
import { readGit, splitNul } from './stream';

const PATHSPECS = ['png', 'jpg', 'jpeg', 'gif', 'webp', 'svg'].map((extension) => `:(icase)*.${extension}`);
const MAX_HISTORY_BYTES = 64 * 1024 * 1024;

interface Change {
  readonly file: string;
  /** Otherwise, the file was added. */
  readonly isDeletion: boolean;
  readonly blob: string | undefined;
  /** Counts back from the newest commit. */
  readonly age: number;
}

const toNameKey = (file: string): string => path.posix.basename(file).normalize().toLowerCase();

export class ImageHistory {
  private constructor(private readonly changesByName: ReadonlyMap<string, readonly Change[]>) {}

  /**
   * Walks the history of `HEAD`, in which a merge is one change.
   * @param prefix the project's folder with a trailing slash, or ''. All paths are relative to it.
   */
  static async read(repository: string, prefix: string): Promise<ImageHistory> {
    const options = ['--first-parent', '-m', '--raw', '--no-abbrev', '--no-renames', '--diff-filter=AD', '-z'];
    const args = [...PLAIN_LOG, ...options, '--format=%H', `--relative=${prefix}`, 'HEAD', '--', ...PATHSPECS];
    const fields = splitNul(await readGit(repository, args, { maxBytes: MAX_HISTORY_BYTES })).values();

    const changes: Change[] = [];
    let age = 0;
    for (const field of fields) {
      const [, oldBlob, newBlob, status] = /^\s*:\d+ \d+ (\w+) (\w+) ([AD])$/.exec(field) ?? [];
      if (status === undefined) {
        age++;
        continue;
      }
      const isDeletion = status === 'D';
      changes.push({ file: fields.next().value ?? '', isDeletion, blob: isDeletion ? oldBlob : newBlob, age });
    }
    return new ImageHistory(groupBy(changes, ({ file }) => toNameKey(file)));
  }

  /** Lists the files of the same name, but with other content, that were deleted after this one was added. */
  listDeletedNamesakes(file: string, blob: string): string[] {
    const changes = this.changesByName.get(toNameKey(file)) ?? [];
    const deletions = new Set(changes.filter(({ isDeletion }) => isDeletion));
    const findAddition = (name: string, minAge: number): Change | undefined =>
      changes.find((change) => change.file === name && !change.isDeletion && change.age >= minAge);
    const findMove = (addition: Change): Change | undefined =>
      [...deletions].find((deletion) => deletion.age === addition.age && deletion.blob === addition.blob);

    // Moving a file doesn't make it newer.
    let addition = findAddition(file, 0);
    while (addition !== undefined) {
      const move = findMove(addition);
      if (move === undefined) break;
      deletions.delete(move);
      addition = findAddition(move.file, move.age + 1);
    }

    const addedAge = addition?.age ?? Infinity;
    return [...deletions]
      .filter((deletion) => deletion.age < addedAge && deletion.blob !== blob)
      .map((deletion) => deletion.file);
  }
}
