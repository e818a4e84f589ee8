/** Determines when each local entry was written or last confirmed, from its text and from Git. */

import { onHubError } from '../../base/errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { type CommittedLine, readCommittedLines } from '../../machine/git/blame';
import { listFileVersions } from '../../machine/git/file-history';
import { getEntryTime } from '../../model/entry/entry-time';
import { getField } from '../../model/fields/parse';
import type { EntryView } from '../../reading/view/entry-view';
import { listEntriesDirs } from '../project/entry-files';
import { isMainFile, type ProjectPaths } from '../project/project-directory';

const hasConfirmedField = (line: string): boolean => getField(line.trimStart(), 'confirmed') !== undefined;

/**
 * Returns the time when a line was written. If the date has no time of day, this function uses the end of that day or
 * the commit time, whichever is earlier.
 */
function estimateWriteTimeMs(date: string | undefined, commitMs: number | undefined, id?: string): number | undefined {
  const [, day = '', hour = '23', minute = '59', second = '59'] =
    /^(\d{4}-\d\d-\d\d)(?:-(\d\d)(\d\d)(\d\d))?/.exec(date ?? '') ?? [];
  const statedMs = getEntryTime({ id, date: `${day}-${hour}${minute}${second}` });
  const timesMs = [statedMs, commitMs].filter((time) => time !== undefined);
  return timesMs.length === 0 ? undefined : Math.min(...timesMs);
}

/** Without Git, only the dates in the text are known. */
const ignoreGitError = <T>(gitQuery: Promise<readonly T[]>): Promise<readonly T[]> =>
  gitQuery.catch(onHubError(() => []));

/** Whether only Git can date an entry precisely: its date has no time of day, or it has been confirmed. */
const needsGit = ({ date = '', content }: EntryView): boolean =>
  !/-\d{6}$/.test(date) || getField(content, 'confirmed') !== undefined;

/**
 * Reads the Git history that is needed to date these entries. An entry is either in its type's main file, such as
 * `DECISIONS.md`, whose lines are dated with `git blame`, or in a file of its own.
 * @returns a function that gives the time when an entry was written or confirmed, whichever is later, in epoch
 * milliseconds. It returns undefined if neither is known.
 */
export async function readReviewDates(
  paths: ProjectPaths,
  entries: readonly EntryView[],
): Promise<(entry: EntryView) => number | undefined> {
  const undatedEntries = entries.filter(needsGit);
  const isInMainFile = ({ type, file }: EntryView): boolean => isMainFile(paths, type, file);
  const blameByFile = new Map<string, readonly CommittedLine[]>();
  for (const file of new Set(undatedEntries.filter(isInMainFile).map((entry) => entry.file)))
    blameByFile.set(file, await ignoreGitError(readCommittedLines(file)));

  // Blaming each entry's own file would start one process per entry, so use the file's first and last commit instead.
  const folders = undatedEntries.every(isInMainFile) ? [] : listEntriesDirs(paths);
  const listVersions = (folder: string) =>
    ignoreGitError(listFileVersions(paths.root, toRelativePath(paths.root, folder)));
  const versions = (await Promise.all(folders.map(listVersions))).flat();
  const versionsByFile = Map.groupBy(versions, ({ file }) => file);

  const getCommits = (entry: EntryView, isConfirmed: boolean) => {
    if (!isInMainFile(entry)) {
      const commits = versionsByFile.get(toRelativePath(paths.root, entry.file));
      return { added: commits?.at(-1), confirmed: commits?.[0] };
    }

    const lines = blameByFile.get(entry.file) ?? [];
    // Find the line of the entry's "confirmed" field. If it has that field, the search ends within its own lines.
    let index = isConfirmed ? entry.line : lines.length;
    while (index < lines.length && !hasConfirmedField(lines[index]?.text ?? '')) index++;
    return { added: lines[entry.line - 1], confirmed: lines[index] };
  };

  return (entry) => {
    const confirmedDate = getField(entry.content, 'confirmed');
    const commits = getCommits(entry, confirmedDate !== undefined);

    const writtenMs = estimateWriteTimeMs(entry.date, commits.added?.timeMs, entry.id);
    const confirmedMs =
      confirmedDate === undefined ? undefined : estimateWriteTimeMs(confirmedDate, commits.confirmed?.timeMs);
    const timesMs = [writtenMs, confirmedMs].filter((time) => time !== undefined);
    return timesMs.length === 0 ? undefined : Math.max(...timesMs);
  };
}
