/**
 * Finds the entries that need review, for `ctx review` and for agents. Each result is a "finding": an entry and the
 * reasons to look at it, such as a flag, or a file that it mentions and that has been deleted.
 */

import { onHubError } from '../../base/errors';
import { readCommitMessages } from '../../machine/git/commit-log';
import { listDiffFiles, sampleDiffLines } from '../../machine/git/diff';
import { readFileHistory, findRemovedFiles, listGitFiles } from '../../machine/git/file-history';
import { listFilesWithWord } from '../../machine/git/grep';
import { formatLocalDay } from '../../model/context-files/entry-input';
import { getShareNote } from '../../model/entry/share-notes';
import { getStage } from '../../model/entry/stage';
import { RELEASED_WORDING } from '../../model/entry/wording';
import { findRelatedEntries, extractDiffTopic } from '../../reading/review/diff-relevance';
import { type ReviewFinding, computeFindings, describeFlagFinding } from '../../reading/review/findings';
import { extractCodeNames, findMissingFiles, TEXT_FILE_PATTERN } from '../../reading/review/missing-files';
import { findBestLine } from '../../reading/search/snippet';
import type { EntryView } from '../../reading/view/entry-view';
import type { Catalog } from '../catalog/catalog';
import { readReviewDates } from './review-dates';
import { GENERATED_FILES, keepUnchangedEntries } from './unchanged-entries';

/** Ignores Git errors. Without Git, the checks that rely on history are skipped, but the other checks still run. */
const ignoreGitError = <T>(gitQuery: Promise<T>): Promise<T | undefined> => gitQuery.catch(onHubError(() => undefined));

/**
 * Finds local entries that need review.
 * @param includesShareStates whether an edit that wasn't shared or merged is a reason
 * @param entries the project's entries, if the caller has them already
 */
export async function reviewProject(
  catalog: Catalog,
  now: Date,
  includesShareStates = true,
  entries?: readonly EntryView[],
): Promise<readonly ReviewFinding<EntryView>[]> {
  const { paths } = catalog;
  const localEntries =
    entries?.filter(({ source }) => source === 'local') ?? (await catalog.list({ source: 'local' })).entries;

  const getReviewTimeMs = await readReviewDates(paths, localEntries);
  const [earliestMs] = localEntries
    .map((entry) => getReviewTimeMs(entry))
    .filter((timeMs) => timeMs !== undefined)
    .sort((a, b) => a - b);
  const earliestDay = earliestMs === undefined ? undefined : formatLocalDay(new Date(earliestMs));
  const history =
    earliestDay === undefined
      ? undefined
      : await ignoreGitError(readFileHistory(paths.root, [`--since=${earliestDay}T00:00:00`, 'HEAD']));

  return computeFindings(localEntries, {
    history,
    getConfirmedMs: getReviewTimeMs,
    getReplacements: ({ replacements }) =>
      replacements.map(({ project, title, date: day }) => ({
        origin: project === catalog.project ? undefined : project,
        title,
        day,
      })),
    includesShareStates,
    now,
  });
}

/** Finds the entries and rules that were never merged, and that no file here has. Also finds unmerged rule changes. */
export async function findUnmergedFindings(catalog: Catalog): Promise<readonly ReviewFinding<EntryView>[]> {
  const { entries } = await catalog.list({ source: 'hub', project: catalog.project, includesOlder: true });
  return entries
    .filter((entry) => entry.share_state === 'unmerged')
    .map((entry) => ({ entry, why: [getShareNote(entry, RELEASED_WORDING)?.text ?? ''] }));
}

/** Puts the flags on the project's rules, and on its entries that aren't in its files, before the other findings. */
export async function addFlagFindings(
  catalog: Catalog,
  findings: readonly ReviewFinding<EntryView>[],
): Promise<readonly ReviewFinding<EntryView>[]> {
  // Loading the findings has already reported an unusable cache.
  const flaggedEntries = await catalog.listOpenFlags().catch(onHubError(() => []));
  const listedSequences = new Set(
    findings.filter(({ entry }) => entry.flag !== undefined).flatMap(({ entry }) => entry.shared_as ?? []),
  );
  const flagFindings = flaggedEntries
    .filter(({ origin, sequence }) => origin === catalog.project && !listedSequences.has(sequence))
    .map((entry) => ({ entry, why: [describeFlagFinding(entry.flag)] }));
  return [...flagFindings, ...findings];
}

/**
 * Whether a name from the code now appears only in documentation. The entry itself mentions the name, so if there are
 * no matches at all, the search must have failed.
 */
async function isRemovedFromCode(root: string, name: string): Promise<boolean> {
  const files = await ignoreGitError(listFilesWithWord(root, name));
  return files?.every((file) => TEXT_FILE_PATTERN.test(file)) === true;
}

/**
 * Finds the entries that mention a file which a change deletes, or a name which it removes from the code.
 * @param namesInRemovedLines the mentioned names that the change removes somewhere. Other code may still have them.
 */
async function findRemovedMentions(
  root: string,
  entries: readonly EntryView[],
  history: Awaited<ReturnType<typeof findRemovedFiles>>,
  namesInRemovedLines: ReadonlySet<string>,
): Promise<ReviewFinding<EntryView>[]> {
  const findings: ReviewFinding<EntryView>[] = [];
  for (const entry of entries) {
    const removedNames = findMissingFiles(entry.content, 0, history)
      .filter((file) => file.newPath === undefined)
      .map((file) => file.path);
    for (const name of extractCodeNames(entry.content)) {
      if (namesInRemovedLines.has(name) && (await isRemovedFromCode(root, name))) removedNames.push(name);
    }

    const removedNameList = removedNames.join(', ');
    if (removedNameList !== '')
      findings.push({
        entry,
        about: removedNameList,
        why: [`This change removes code that the entry mentions: ${removedNameList}.`],
      });
  }
  return findings;
}

const MAX_FROM_OTHER_PROJECTS = 3;

/** Finds other projects' decisions and conventions on a change's topic, leaving out those that may not apply. */
async function findRelatedInOtherProjects(
  catalog: Catalog,
  topic: ReturnType<typeof extractDiffTopic>,
): Promise<ReviewFinding<EntryView>[]> {
  const types = ['decision', 'convention'] as const;
  const { entries: candidates, corpusStats } = await catalog.findCandidates([topic], {
    source: 'hub',
    types,
    limit: 100,
  });

  // The hub may have this checkout's own records under another project name.
  const twinSequences = await catalog.listTwinSequences();
  const otherProjectEntries = candidates.filter(
    (entry) =>
      entry.origin !== catalog.project &&
      !twinSequences.has(entry.sequence) &&
      entry.flag === undefined &&
      entry.archived !== true &&
      ['current', 'proposed'].includes(getStage(entry)),
  );

  const hits = findRelatedEntries(topic, otherProjectEntries, corpusStats).slice(0, MAX_FROM_OTHER_PROJECTS);
  return hits.map((hit) => ({ entry: hit.entry, about: findBestLine(hit), why: [findBestLine(hit)] }));
}

/**
 * Finds local entries that mention code removed by a change. Also finds related decisions and conventions from other
 * projects.
 * @param ref the revision to compare with
 * @param diffArgs the result of `buildDiffArgs` for that revision
 */
export async function reviewDiff(
  catalog: Catalog,
  ref: string,
  diffArgs: readonly string[],
): Promise<readonly ReviewFinding<EntryView>[]> {
  const { paths } = catalog;
  const files = await listDiffFiles(paths.root, diffArgs, GENERATED_FILES);
  const history = await findRemovedFiles(paths.root, diffArgs);
  const localEntries = (await catalog.listOwn()).filter(({ stage }) => stage !== 'obsolete');
  const isChanged = (file: string): boolean => files.some((changedFile) => `/${changedFile}`.endsWith(`/${file}`));
  const entries = await keepUnchangedEntries(localEntries, paths.root, diffArgs.at(-1) ?? ref, isChanged);

  const mentionedNames = new Set(entries.flatMap(({ content }) => [...extractCodeNames(content)]));
  const namesInRemovedLines = new Set<string>();
  const lines = await sampleDiffLines(paths.root, diffArgs, GENERATED_FILES, (line) => {
    for (const [word] of line.matchAll(/[A-Za-z_][\w-]*/g)) if (mentionedNames.has(word)) namesInRemovedLines.add(word);
  });

  const localFindings = await findRemovedMentions(paths.root, entries, history, namesInRemovedLines);
  if (files.length === 0) return localFindings;

  const commitMessages = await readCommitMessages(paths.root, ref);
  const remainingFiles = files.filter((file) => history.has(file) || history.findMissing(file) === undefined);
  const topic = extractDiffTopic(remainingFiles, lines, commitMessages, (await listGitFiles(paths.root)) ?? []);

  return [...localFindings, ...(await findRelatedInOtherProjects(catalog, topic))];
}
