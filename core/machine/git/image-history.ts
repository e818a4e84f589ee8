/** Finds in Git's history the images that were deleted while another of the same name stayed. */

import path from 'node:path';
import { parseRawLog, RAW_LOG, type RawChange } from './raw-log';
import { readGit } from './stream';

const PATHSPECS = ['png', 'jpg', 'jpeg', 'gif', 'webp', 'svg'].map((extension) => `:(icase)*.${extension}`);
const MAX_HISTORY_BYTES = 64 * 1024 * 1024;

const toNameKey = (file: string): string => path.posix.basename(file).normalize().toLowerCase();

const isDeletion = ({ newBlob }: RawChange): boolean => /^0+$/.test(newBlob);

export class ImageHistory {
  /** @param changesByName newest first */
  private constructor(private readonly changesByName: ReadonlyMap<string, readonly RawChange[]>) {}

  /**
   * Walks the history of `HEAD`, in which a merge is one change.
   * @param prefix the project's folder with a trailing slash, or ''. All paths are relative to it.
   */
  static async read(repository: string, prefix: string): Promise<ImageHistory> {
    const args = [...RAW_LOG, '--first-parent', '-m', `--relative=${prefix}`, 'HEAD', '--', ...PATHSPECS];
    const changes = parseRawLog(await readGit(repository, args, { maxBytes: MAX_HISTORY_BYTES }));
    return new ImageHistory(Map.groupBy(changes, (change) => toNameKey(change.path)));
  }

  /** Lists the files of the same name, but with other content, that were deleted after this one got its content. */
  listDeletedNamesakes(file: string, blob: string): readonly string[] {
    const deleted: string[] = [];
    const changesByCommit = Map.groupBy(this.changesByName.get(toNameKey(file)) ?? [], ({ commit }) => commit);

    // Go back through the commits, until the one that gave the file its content.
    let name = file;
    for (const changes of changesByCommit.values()) {
      const deletions = changes.filter(isDeletion);
      const getsContentHere = changes.some((change) => change.path === name && change.oldBlob !== blob);
      if (getsContentHere) {
        // If the file was only moved here, its content is older, so go on with its former path.
        const move = deletions.find(({ oldBlob }) => oldBlob === blob);
        if (move === undefined) break;
        name = move.path;
      }
      for (const deletion of deletions) if (deletion.oldBlob !== blob) deleted.push(deletion.path);
    }
    return deleted;
  }
}
