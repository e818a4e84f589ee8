/**
 * Reads the texts that a decision record (an ADR) has had in Git, so that they can be compared with its shared
 * versions. `VersionHistory` uses this for ADRs, and `entry-history.ts` for the entries in `.context`.
 */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { deriveRecordId } from '../../documents/records/identity';
import { readRecords } from '../../documents/records/read-records';
import type { DecisionRecord, FileTree } from '../../documents/records/record';
import { sha256, sha256Hex } from '../../machine/files/sha256';
import { readGitBlobs } from '../../machine/git/changes';
import { listTreeEntries } from '../../machine/git/committed-tree';
import { listFileVersions } from '../../machine/git/file-history';
import { parseRecordContent } from '../../model/fields/record-content';
import type { CommittedText } from '../history/entry-history';
import { toSharedForm } from './record-items';

export const MAX_COMMITS = 30;

const parseRecordContents = (contents: readonly string[]) =>
  contents.map((content) => parseRecordContent(content)).filter((record) => record !== undefined);

const listPaths = (contents: readonly string[]): string[] => [
  ...new Set(parseRecordContents(contents).map((record) => record.path)),
];

type ListBlobs = () => Promise<readonly { path: string; blob: string }[]>;

/**
 * Reads decision records from Git. Each method takes `contents`, the local and shared texts of one record, which give
 * its paths and titles. Use one instance per command.
 */
export class CommittedRecords {
  private readonly trees = new Map<string, Promise<readonly DecisionRecord[]>>();

  constructor(private readonly root: string) {}

  /** @param refs revisions in `git log` syntax */
  async listCommits(contents: readonly string[], refs: readonly string[] = []): Promise<CommittedText[]> {
    const commits: CommittedText[] = [];
    for (const file of listPaths(contents).toReversed()) {
      const versions = await listFileVersions(this.root, `:(literal)${file}`, [
        `--max-count=${MAX_COMMITS}`,
        ...refs,
      ]).catch(onHubError(() => []));
      for (const { commit, blob } of versions) {
        const records = await this.read(blob, file, () => Promise.resolve([{ path: file, blob }])).catch(
          onHubError(() => []),
        );
        const isPrivate = records.some((record) => record.isPrivate === true);
        for (const content of selectTexts(records, contents))
          commits.push({ content, commit, position: commits.length, sha256: sha256Hex(content), isPrivate });
      }
    }
    return commits;
  }

  /** @returns no text if the branch lacks the record, or undefined if Git fails */
  async readTip(contents: readonly string[], ref: string): Promise<string[] | undefined> {
    const texts: string[] = [];
    // Read the whole folder, because only a neighboring record may say that this one is superseded.
    for (const folder of new Set(listPaths(contents).map((file) => path.posix.dirname(file)))) {
      const records = await this.read(ref, folder, () => listTreeEntries(this.root, ref, [folder])).catch(
        onHubError(() => undefined),
      );
      if (records === undefined) return undefined;
      texts.push(...selectTexts(records, contents));
    }
    return texts;
  }

  /**
   * Parses the records in a file or folder, once per Git object.
   * @param object the blob or ref that the records are read from
   */
  private read(object: string, fileOrFolder: string, listBlobs: ListBlobs): Promise<readonly DecisionRecord[]> {
    const key = `${object}:${fileOrFolder}`;
    const records = this.trees.get(key) ?? this.load(fileOrFolder, listBlobs);
    this.trees.set(key, records);
    return records;
  }

  private async load(fileOrFolder: string, listBlobs: ListBlobs): Promise<readonly DecisionRecord[]> {
    const blobsByPath = new Map((await listBlobs()).map((entry) => [entry.path, entry.blob]));
    const read: FileTree['read'] = async (files, maxBytes) => {
      const blobs = files.map((file) => blobsByPath.get(file) ?? '');
      const contents = new Map<string, () => Uint8Array>();
      // The blobs arrive in the order of `files`, so the number read so far is the index of the next file.
      for await (const { bytes } of readGitBlobs(this.root, blobs, maxBytes))
        contents.set(files[contents.size] ?? '', () => bytes);
      return contents;
    };
    return (await readRecords({ paths: [...blobsByPath.keys()], read }, { folders: [fileOrFolder] })).records;
  }
}

/**
 * Picks out the record that `contents` describe, and returns its text in shared form. It is matched by path, or if no
 * path matches, by title and summary, because it may have been renumbered.
 */
function selectTexts(records: readonly DecisionRecord[], contents: readonly string[]): string[] {
  const expected = parseRecordContents(contents);
  const atSamePath = records.filter((record) =>
    expected.some(({ path: file, title }) => file === record.path && (record.key === '' || title === record.title)),
  );
  const isRenumbered = (record: DecisionRecord): boolean =>
    expected.some(({ title, summary }) => title === record.title && summary === record.summary);
  const matches = atSamePath.length > 0 ? atSamePath : records.filter(isRenumbered);
  return matches.map((record) => toSharedForm(record, (location) => deriveRecordId(location, sha256), contents));
}
