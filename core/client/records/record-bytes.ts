/**
 * Reads the bytes of a decision record or a guide in the working tree. Reading, writing and importing all use this, so
 * that they reject the same files.
 */

import { HubError } from '../../base/errors';
import { readWorkingTreeFile } from '../rules/working-tree';

/** @throws HubError if the file is a link, or too large */
export function readRecordBytes(root: string, file: string, maxBytes: number): Uint8Array {
  const content = readWorkingTreeFile(root, file, maxBytes, true);
  if (content === undefined) throw new HubError('bad_data', "It isn't a regular file, and ctx doesn't follow links.");
  if (content.size > maxBytes) throw new HubError('too_large', `It is larger than ${maxBytes / 1024} KiB.`);
  return content.bytes;
}

/** Implements `FileTree.read` without reading anything yet: each file gets a function that reads it. */
export const readOnDemand = (
  files: readonly string[],
  read: (file: string) => Uint8Array,
): Promise<Map<string, () => Uint8Array>> => Promise.resolve(new Map(files.map((file) => [file, () => read(file)])));
