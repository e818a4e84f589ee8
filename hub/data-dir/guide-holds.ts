/**
 * `guide-holds.json`: the guides that this process's mirrors must not publish. It is separate from `mirrors.json`, so
 * that it outlasts a mirror, and a version of ctx that rewrites that file. It has no text of a guide.
 */
import * as z from 'zod';
import type { Disk } from './disk';
import { type ListFile, readListFile, readMergedLists, writeListFile } from './list-file';

/** The path that stands for all of a project's guides. */
export const ALL_GUIDES = '';

const guideHoldSchema = z.object({
  project: z.string(),
  path: z.string(),
  /** A `source` is held back only while its `entry` is withheld. It is noted early, because a redaction erases the link. */
  cause: z.enum(['hidden', 'redacted', 'source']),
  entry: z.string().optional(),
});
export type GuideHold = Readonly<z.infer<typeof guideHoldSchema>>;

export const guideMarkSchema = z.object({
  project: z.string(),
  path: z.string(),
  mark: z.enum(['hidden', 'redacted', 'shown']),
});
export type GuideMark = Readonly<z.infer<typeof guideMarkSchema>>;

const getKey = ({ project, path, cause, entry }: GuideHold): string => JSON.stringify([project, path, cause, entry]);

const GUIDE_HOLDS: ListFile<GuideHold> = {
  name: 'guide-holds',
  format: 1,
  itemSchema: guideHoldSchema,
  getKey,
  consequence: 'no guides are published',
  advice: 'Copy it from a backup, or delete it and hide or redact the guides again.',
};

export const addHolds = (holds: readonly GuideHold[], added: readonly GuideHold[]): readonly GuideHold[] => [
  ...new Map([...holds, ...added].map((hold) => [getKey(hold), hold])).values(),
];

export const applyGuideMark = (holds: readonly GuideHold[], { project, path, mark }: GuideMark): readonly GuideHold[] =>
  mark === 'shown'
    ? holds.filter((hold) => getKey(hold) !== getKey({ project, path, cause: 'hidden' }))
    : addHolds(holds, [{ project, path, cause: mark }]);

/** @throws HubError `bad_data` if the file is invalid */
export const readGuideHolds = (disk: Disk, dataDir: string): Promise<readonly GuideHold[]> =>
  readListFile(GUIDE_HOLDS, disk, dataDir);

export const writeGuideHolds = (disk: Disk, dataDir: string, holds: readonly GuideHold[]): Promise<void> =>
  writeListFile(GUIDE_HOLDS, disk, dataDir, holds);

/** Reads the holds for a backup or a restore. See {@link readMergedLists}. */
export const readMergedGuideHolds = (disk: Disk, ...dataDirs: readonly string[]): Promise<readonly GuideHold[]> =>
  readMergedLists(GUIDE_HOLDS, disk, dataDirs);
