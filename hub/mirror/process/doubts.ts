/**
 * Keeps a mirror from retiring an entry by mistake.
 *
 * `planPass` retires an entry that the branch's newest commit (the "tip") no longer has. But an entry also seems to be
 * gone if its file has a merge conflict, or its whole folder is missing or has become a symbolic link. Such a problem
 * is a `Doubt`. The pass then reports the problem, and leaves the entry as it is.
 */

import { CONTEXT_DIR } from '../../../core/client/project/project-directory';
import { isImportable } from '../../../core/documents/records/formats/source-locations';
import { isRecordSetting, isInFolder } from '../../../core/documents/records/paths';
import { parseMirrorMeta } from '../../../core/model/entry/mirror-meta';
import { findRecordPath } from '../../../core/model/entry/record-source';
import { isReviewedVersion } from '../../../core/rules/following/hub-rules';
import type { MirrorSettings } from '../../data-dir/mirror-list';
import type { LoggedVersion } from '../tip/tip';
import { LINK_MESSAGE, type TipFiles } from '../tip/tip-files';
import type { Doubt, PassInput } from './plan-pass';
import type { TipEntries } from './read-entries';
import { findRecordFolder, type TipRecords } from './read-records';
import type { TipRules } from './read-rules';

/** All that a pass has read from the branch's newest commit. */
export interface Tip {
  readonly files: TipFiles;
  readonly entries: TipEntries;
  readonly records: TipRecords;
  readonly rules: TipRules;
  /** Whether a file is where the mirror looks for records, and gave no error. */
  readonly isReadable: (file: string) => boolean;
}

/** Maps a file's path to those that it had before it was renamed. */
export type FormerPaths = ReadonlyMap<string, readonly string[]>;

/** Matches `../other/adr.md` and `https://example.com/adr.md`. */
const OUTSIDE_PROJECT = /^\.\.\/|^\w+:/;

const reportMissingFolder = (file: string): Doubt => ({
  file,
  isMissing: true,
  message: 'It is missing, so nothing from it was retired. To retire all of it, commit the folder with only a README.',
});

/** Reports a folder that is missing or behind a symbolic link. '' is the project's root, which always exists. */
function findFolderProblem(files: TipFiles, folder: string): Doubt | undefined {
  const link = files.findLink(folder);
  if (link !== undefined) return { file: link, message: LINK_MESSAGE };
  return folder === '' || files.exists(folder) ? undefined : reportMissingFolder(folder);
}

/** Lists each file that gave no record under its former paths too, because the hub may know it by one of those. */
function indexFailures({ failures }: TipRecords, formerPaths: FormerPaths): ReadonlyMap<string, Doubt> {
  const byPath = new Map<string, Doubt>();
  for (const [file, message] of failures) {
    for (const name of [file, ...(formerPaths.get(file) ?? [])]) byPath.set(name, { file, message });
  }
  return byPath;
}

/**
 * Returns the path of the record (ADR) that a version was published from.
 * @returns undefined if the version came from `.context`, as an imported copy of a record does
 */
function findRecordFile(shown: LoggedVersion): string | undefined {
  const file = findRecordPath(shown);
  if (file === undefined || parseMirrorMeta(shown)?.isRecord === false) return undefined;

  // A handwritten entry's `Source` may be anything, such as a URL or a path outside the project.
  const isProjectDocument = isImportable(file) && !OUTSIDE_PROJECT.test(file);
  return isProjectDocument ? file : undefined;
}

/** Creates a function that looks for a reason not to retire a missing entry, such as an unreadable file. */
export function createDoubtFinder(
  tip: Tip,
  settings: MirrorSettings,
  formerPaths: FormerPaths,
): PassInput['findDoubt'] {
  const { files, entries, records, rules } = tip;
  const failures = indexFailures(records, formerPaths);
  const settingProblem = records.problems.find(({ file }) => isRecordSetting(file));

  const findRecordDoubt = (file: string): Doubt | undefined => {
    const problem = failures.get(file) ?? findFolderProblem(files, findRecordFolder(file, settings.records));
    if (problem !== undefined) return problem;
    if (!files.exists(file)) return undefined;

    // The file is still there, so discovery may only have stopped finding it.
    const leftOut = settings.records.length > 0 ? [] : records.leftOut;
    return settingProblem ?? leftOut.find((folder) => isInFolder(file, folder.file));
  };

  return ({ kind }, shown) => {
    // What a user has shared from a `.context` that isn't committed is simply not merged.
    const isUnmerged = !isReviewedVersion(shown) && !files.exists(CONTEXT_DIR);
    const contextProblem = isUnmerged ? undefined : findFolderProblem(files, CONTEXT_DIR);
    if (kind === 'rule') return contextProblem ?? rules.ruleProblems[0];
    if (kind === 'adoption') return contextProblem ?? rules.adoptionProblems[0];

    const file = findRecordFile(shown);
    const entryDoubt = entries.doubts.get(shown.type) ?? entries.findMove(shown.content);
    if (file === undefined) return contextProblem ?? entryDoubt;
    return findRecordDoubt(file) ?? entryDoubt;
  };
}
