/**
 * Deletes the files in which 0.1 stored received entries, in each project's state directory. Nothing reads them, and
 * nothing else would erase retracted text from them. The hub sends their entries again.
 */

import fs from 'node:fs';
import path from 'node:path';
import { listDirectory } from '../../../machine/files/regular-file';
import { ENTRY_TYPES } from '../../../model/entry/entry';
import type { HubFolder } from '../../state/hub-folder';

const NAMES = new Set([...ENTRY_TYPES.flatMap((type) => [`${type}s.md`, `${type}s.jsonl`]), 'archive', 'mirror.jsonl']);

export async function removeReceivedFiles({ dir }: HubFolder): Promise<void> {
  for (const name of listDirectory(dir)) {
    if (NAMES.has(name)) await fs.promises.rm(path.join(dir, name), { recursive: true, force: true });
  }
}
