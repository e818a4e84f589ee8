/**
 * `guide-holds.json`: the guides that this process's mirrors must not publish. It is separate from `mirrors.json`, so
 * that it outlasts a mirror, and a version of ctx that rewrites that file.
 */
import { getHoldKey, type GuideHold, guideHoldSchema } from '../state/guide-holds';
import type { Disk } from './disk';
import { type ListFile, readListFile, readMergedLists, writeListFile } from './list-file';

const GUIDE_HOLDS: ListFile<GuideHold> = {
  name: 'guide-holds',
  format: 1,
  itemSchema: guideHoldSchema,
  getKey: getHoldKey,
  consequence: 'no guides are published',
  advice: 'Copy it from a backup, or delete it and hide or redact the guides again.',
};

/** @throws HubError `bad_data` if the file is invalid */
export const readGuideHolds = (disk: Disk, dataDir: string): Promise<readonly GuideHold[]> =>
  readListFile(GUIDE_HOLDS, disk, dataDir);

export const writeGuideHolds = (disk: Disk, dataDir: string, holds: readonly GuideHold[]): Promise<void> =>
  writeListFile(GUIDE_HOLDS, disk, dataDir, holds);

/** Reads the holds for a backup or a restore. See {@link readMergedLists}. */
export const readMergedGuideHolds = (disk: Disk, ...dataDirs: readonly string[]): Promise<readonly GuideHold[]> =>
  readMergedLists(GUIDE_HOLDS, disk, dataDirs);
