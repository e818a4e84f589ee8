/** Tells what was deleted from what is only out of a pass's reach, and must not be retired. */

import { CONTEXT_DIR } from '../../../core/client/project/project-directory';
import { parseMirrorMeta } from '../../../core/entry/mirror-meta';
import { findRecordPath } from '../../../core/entry/record-source';
import { isImportable } from '../../../core/records/formats/source-locations';
import { isRecordSetting, isInFolder } from '../../../core/records/paths';
import { isReviewedVersion } from '../../../core/rules/following/hub-rules';
import type { MirrorSettings } from '../../data-dir/mirror-list';
import type { Doubt, PassInput } from './plan-pass';
import type { TipEntries } from './read-entries';
import { findRecordFolder, type TipRecords } from './read-records';
import type { TipRules } from './read-rules';
import { LINK_MESSAGE, type TipFiles } from './tip-files';

export interface Tip {
  readonly files: TipFiles;
  readonly entries: TipEntries;
  readonly records: TipRecords;
  readonly rules: TipRules;
  /** Whether a file is where the mirror looks for records, and gave no error. */
  readonly isReadable: (file: string) => boolean;
}

export type FormerPaths = ReadonlyMap<string, readonly string[]>;

const reportMissingFolder = (file: string): Doubt => ({
  file,
  isMissing: true,
  message: 'It is missing, so nothing from it was retired. To retire all of it, commit the folder with only a README.',
});

export function createDoubtFinder(
  tip: Tip,
  settings: MirrorSettings,
  formerPaths: FormerPaths,
): PassInput['findDoubt'] {
  const { files, entries, records, rules } = tip;
  const failures = new Map(
    [...records.failures].flatMap(([file, message]) =>
      [file, ...(formerPaths.get(file) ?? [])].map((name) => [name, { file, message }] as const),
    ),
  );
  const findMissingFolder = (folder: string): Doubt | undefined => {
    const link = files.findLink(folder);
    if (link !== undefined) return { file: link, message: LINK_MESSAGE };
    return folder === '' || files.exists(folder) ? undefined : reportMissingFolder(folder);
  };
  const settingProblem = records.problems.find(({ file }) => isRecordSetting(file));
  return ({ kind }, shown) => {
    // What a user has shared from a `.context` that isn't committed is simply not merged.
    const isUnmerged = !isReviewedVersion(shown) && !files.exists(CONTEXT_DIR);
    const contextProblem = isUnmerged ? undefined : findMissingFolder(CONTEXT_DIR);
    if (kind !== 'entry') return contextProblem ?? (kind === 'rule' ? rules.ruleProblems : rules.adoptionProblems)[0];
    const file = findRecordPath(shown);
    const doubt = entries.doubts.get(shown.type) ?? entries.findMove(shown.content);
    // A copy of a record was in `.context`, and a handwritten entry's `Source` may be anything.
    if (
      file === undefined ||
      parseMirrorMeta(shown)?.isRecord === false ||
      !isImportable(file) ||
      /^\.\.\/|^\w+:/.test(file)
    )
      return contextProblem ?? doubt;
    const leftOut = settings.records.length > 0 ? [] : records.leftOut;
    return (
      failures.get(file) ??
      findMissingFolder(findRecordFolder(file, settings.records)) ??
      (files.exists(file) ? (settingProblem ?? leftOut.find((folder) => isInFolder(file, folder.file))) : undefined) ??
      doubt
    );
  };
}
