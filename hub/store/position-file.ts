/**
 * Stores users' positions in `positions.jsonl` (docs/reference/protocol/hub-storage.md#positions). Each change is
 * appended as a line. Lines may come in any order and more than once, so two files are merged by joining them.
 */

import { tryParseJson } from '../../core/base/try-parse-json';
import { isConversationPositions } from '../../core/model/entry/positions';
import type { DataFiles } from '../data-dir/data-directory';
import { asIoError, type Disk, type DiskFile, ignoreMissing } from '../data-dir/disk';
import {
  closeAfter,
  createFile,
  readWholeFile,
  removeIfExists,
  replaceWholeFile,
  writeFully,
} from '../data-dir/durable-file';
import { type PositionStorage, PositionTable, type UserPositions } from './position-table';

/** The file is written anew once it has doubled, and has grown by at least this much. */
const MIN_GROWTH_BYTES = 1024 * 1024;
/** About what one conversation takes. */
const ROW_BYTES = 200;

/** A line starts with its line break, so that it never continues one that a crash has cut off. */
const encodeLines = (changes: readonly UserPositions[]): Buffer =>
  Buffer.from(changes.map((change) => `\n${JSON.stringify(change)}`).join(''));

function parseLine(line: string): UserPositions | undefined {
  const { name, positions } = (tryParseJson(line) ?? {}) as Partial<UserPositions>;
  const isValid = typeof name === 'string' && Array.isArray(positions) && positions.every(isConversationPositions);
  return isValid ? { name, positions } : undefined;
}

/** @returns the file's length */
export async function writePositions(disk: Disk, file: string, table: Pick<PositionTable, 'scan'>): Promise<number> {
  let length = 0;
  await createFile(disk, file, async (newFile) => {
    for (const user of table.scan()) {
      const bytes = encodeLines([user]);
      await writeFully(newFile, bytes, length);
      length += bytes.length;
      // A small write doesn't wait for anything, and shares must go on meanwhile.
      await new Promise(setImmediate);
    }
  });
  return length;
}

/** Adds the positions of one directory to those of another, in which no hub runs. */
export async function copyPositions(disk: Disk, source: DataFiles, target: DataFiles): Promise<void> {
  const bytes = await readWholeFile(disk, source.positions);
  if (bytes === undefined) return;
  const ownBytes = (await readWholeFile(disk, target.positions)) ?? Buffer.alloc(0);
  await replaceWholeFile(disk, target.positions, Buffer.concat([ownBytes, bytes]));
}

class PositionFile implements PositionStorage {
  readonly table = new PositionTable(this);
  private compactLength = 0;

  constructor(
    private readonly disk: Disk,
    private readonly files: DataFiles,
  ) {}

  async load(warn: (message: string) => void): Promise<void> {
    const text = (await readWholeFile(this.disk, this.files.positions))?.toString() ?? '';
    let corruptCount = 0;
    for (const line of text.split('\n').filter((written) => written !== '')) {
      const change = parseLine(line);
      if (change === undefined) corruptCount++;
      else this.table.load(change);
    }
    for (const name of this.table.names) this.compactLength += this.table.of(name).size * ROW_BYTES;
    if (corruptCount === 0) return;
    warn(
      `Dropped corrupt lines of ${this.files.positions}: ${corruptCount}. Users' machines will resend what they have read.`,
    );
    await this.rewrite().catch(() => undefined);
  }

  append(changes: readonly UserPositions[]): Promise<void> {
    const bytes = encodeLines(changes);
    const appendIfSmall = async (file: DiskFile): Promise<boolean> => {
      const length = await file.size();
      if (length > 2 * this.compactLength + MIN_GROWTH_BYTES) return false;
      await writeFully(file, bytes, length);
      await file.sync();
      return true;
    };
    return this.withHubErrors(async () => {
      const file = await ignoreMissing(this.disk.open(this.files.positions, 'update'));
      if (file === undefined || !(await closeAfter(file, appendIfSmall))) await this.rewrite();
    });
  }

  remove(): Promise<void> {
    return this.withHubErrors(() => this.rewrite());
  }

  private async rewrite(): Promise<void> {
    const { disk, files } = this;
    const temporaryFile = `${files.positions}.new`;
    await removeIfExists(disk, temporaryFile);
    this.compactLength = await writePositions(disk, temporaryFile, this.table);
    await disk.rename(temporaryFile, files.positions);
    await disk.syncFolder(files.folder);
  }

  private withHubErrors(write: () => Promise<void>): Promise<void> {
    return write().catch((error: unknown) => {
      throw asIoError(error, 'The hub could not store what was read');
    });
  }
}

export async function openPositionFile(
  disk: Disk,
  files: DataFiles,
  warn: (message: string) => void,
): Promise<PositionTable> {
  const file = new PositionFile(disk, files);
  await file.load(warn);
  return file.table;
}
