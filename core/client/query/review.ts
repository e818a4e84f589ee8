/** Collects evidence about a project's entries and identifies the entries that need review. */
import { formatLocalDay } from '../../markdown/draft';
import { parseContext } from '../../markdown/parse';
import { ENTRY_TYPES } from '../../entry/entry';
import { onHubError } from '../../base/errors';
import { groupBy } from '../../base/group-by';
import { getEntryKind } from '../../entry/entry-kind';
import { parseStoredEntry } from '../../machine/cache-db/entry-cache';
import { selectLines, selectSearchCandidates } from '../../machine/cache-db/queries';
import { toRelativePath } from '../../machine/files/relative-path';
import { findRelatedEntries, extractDiffTopic } from '../../review/diff-relevance';
import { extractCodeNames, findMissingFiles, TEXT_FILE_PATTERN } from '../../review/missing-files';
import { type ReviewFinding, computeFindings } from '../../review/findings';
import { EMPTY_CORPUS_STATS } from '../../search/search';
import { getStage } from '../../entry/stage';
import {
  queryEntries,
  loadEntriesWithReplacements,
  type ProjectEntry,
  loadLocalEntries,
  type EntryScope,
} from './load-entries';
import { findHubFolder } from '../state/hub-folder';
import { readProjectStates } from '../share-states/project-states';
import { toShareFields } from './share-fields';
import { queryGit } from '../../git/query';
import { buildDiffArgs, listDiffFiles, sampleDiffLines } from '../../git/diff';
import { readFileHistory, findRemovedFiles, listGitFiles } from '../../git/file-history';
import type { ProjectPaths } from '../project/project-directory';
import { getShareNote } from '../../entry/share-notes';
import { formatFlag } from '../../entry/untrusted-text';
import { loadOpenFlags } from './open-flags';
import { readReviewDates } from './review-dates';

/** Whether the entry is neither obsolete nor a finished task. */
export const isActiveEntry = (entry: ProjectEntry): boolean =>
  getStage(entry) !== 'obsolete' && (entry.state ?? 'open') === 'open';

/** Ignores Git errors. Without Git, the checks that rely on history are skipped, but the other checks still run. */
const ignoreGitError = <T>(gitQuery: Promise<T>): Promise<T | undefined> => gitQuery.catch(onHubError(() => undefined));

/**
 * Finds local entries that need review.
 * @param includesShareStates whether an edit that wasn't shared or merged is a reason
 */
export async function reviewProject(
  paths: ProjectPaths,
  scope: Omit<EntryScope, 'types' | 'includesArchived'>,
  now: Date,
  includesShareStates = true,
): Promise<readonly ReviewFinding<ProjectEntry>[]> {
  const { entries, findReplacements } = await loadEntriesWithReplacements(paths, {
    ...scope,
    types: ENTRY_TYPES,
    includesArchived: false,
  });
  const localEntries = entries.filter(({ source }) => source === 'local');
  const getReviewTimeMs = await readReviewDates(paths, localEntries);
  const [earliestMs] = localEntries.flatMap((entry) => getReviewTimeMs(entry) ?? []).sort((a, b) => a - b);
  const earliestDay = earliestMs === undefined ? undefined : formatLocalDay(new Date(earliestMs));
  const history =
    earliestDay === undefined
      ? undefined
      : await ignoreGitError(readFileHistory(paths.root, [`--since=${earliestDay}T00:00:00`, 'HEAD']));
  return computeFindings(localEntries, {
    history,
    getConfirmedMs: getReviewTimeMs,
    getReplacements: (entry) =>
      findReplacements(entry).map(({ project, title, date: day }) => ({
        origin: project === scope.project ? undefined : project,
        title,
        day,
      })),
    includesShareStates,
    now,
  });
}

/** Finds the entries and rules that were never merged, and that no file here has. Also finds unmerged rule changes. */
export async function findUnmergedFindings(
  paths: ProjectPaths,
  scope: Omit<EntryScope, 'types' | 'includesArchived'>,
): Promise<readonly ReviewFinding<ProjectEntry>[]> {
  const folder = findHubFolder(paths, scope.env);
  const { items = [] } = (folder && (await readProjectStates(folder, scope.project))) ?? {};
  const unmergedItems = items.filter(
    (item) => item.state === 'unmerged' && (item.content === undefined || getEntryKind(item) === 'rule'),
  );
  if (unmergedItems.length === 0) return [];
  const itemsBySequence = new Map(unmergedItems.map((item) => [item.versions.at(-1)?.sequence, item]));
  const fullScope = { ...scope, types: ENTRY_TYPES, includesArchived: true, includesLocal: false };
  const { receivedEntries } = await queryEntries(paths, fullScope, (sql) =>
    selectLines(
      sql,
      [...itemsBySequence.keys()].flatMap((sequence) => sequence ?? []),
    ).map((line) => ({
      entry: parseStoredEntry(line),
      newestId: undefined,
      status: undefined,
    })),
  );
  return receivedEntries.flatMap((receivedEntry) => {
    const item = itemsBySequence.get(receivedEntry.sequence);
    const entry = { ...receivedEntry, ...(item && toShareFields(item)) };
    return { entry, why: [getShareNote(entry)?.text ?? ''] };
  });
}

/** Puts the flags on the project's rules, and on its entries that aren't in its files, before the other findings. */
export async function addFlagFindings(
  findings: readonly ReviewFinding<ProjectEntry>[],
  paths: ProjectPaths,
  scope: Omit<EntryScope, 'types' | 'includesArchived'>,
): Promise<readonly ReviewFinding<ProjectEntry>[]> {
  // Loading the findings has already reported an unusable cache.
  const openFlags = await loadOpenFlags(paths, scope.env).catch(onHubError(() => []));
  const listedSequences = new Set(findings.flatMap(({ entry }) => (entry.flag && entry.shared_as) ?? []));
  const otherFlags = openFlags.filter(({ entry }) => !listedSequences.has(entry.sequence));
  if (otherFlags.length === 0) return findings;
  const fullScope = { ...scope, types: ENTRY_TYPES, includesArchived: true, includesLocal: false };
  const { receivedEntries } = await queryEntries(paths, fullScope, () =>
    otherFlags.map(({ entry }) => ({ entry, newestId: undefined, status: undefined })),
  );
  const flagFindings = receivedEntries.flatMap((entry) =>
    entry.flag === undefined ? [] : [{ entry, why: [`Flagged: ${formatFlag(entry.flag)}.`] }],
  );
  return [...flagFindings, ...findings];
}

/** Returns the local entries that the change under review neither added nor edited. */
async function loadUnchangedEntries(
  paths: ProjectPaths,
  ref: string,
  changedFiles: readonly string[],
  { project, onWarning }: Pick<EntryScope, 'project' | 'onWarning'>,
): Promise<readonly ProjectEntry[]> {
  const unchangedEntries: ProjectEntry[] = [];
  for (const type of ENTRY_TYPES) {
    for (const [file, fileEntries] of groupBy(
      await loadLocalEntries(paths, type, project, onWarning),
      (entry) => entry.file,
    )) {
      const relativePath = toRelativePath(paths.root, file);
      const isChanged = changedFiles.some((changedFile) => `/${changedFile}`.endsWith(`/${relativePath}`));
      const baseText = isChanged
        ? ((await ignoreGitError(queryGit(paths.root, ['show', `${ref}:./${relativePath}`]))) ?? '')
        : undefined;
      const baseContents =
        baseText === undefined
          ? undefined
          : new Set(parseContext(type, baseText).entries.map(({ content }) => content));
      unchangedEntries.push(...fileEntries.filter(({ content }) => baseContents?.has(content) !== false));
    }
  }
  return unchangedEntries;
}

/**
 * Whether a name from the code now appears only in documentation. The entry itself mentions the name, so if there are
 * no matches at all, the search must have failed.
 */
async function isRemovedFromCode(root: string, name: string): Promise<boolean> {
  const args = ['grep', '--untracked', '--no-recurse-submodules', '-IlwF', '-e', name, '--', ':/'];
  const files = (await ignoreGitError(queryGit(root, args)))?.match(/.+/g);
  return files?.every((file) => TEXT_FILE_PATTERN.test(file)) === true;
}

const MAX_FROM_OTHER_PROJECTS = 3;
/** Generated files, which are excluded from the review because their diffs include unrelated changes. */
const GENERATED_FILES = ['*.lock', '*-lock.json', '*-lock.yaml', '*go.sum', '*CHANGELOG.md'];

/**
 * Finds local entries that mention code removed by a change. Also finds related decisions and conventions from other
 * projects.
 * @param ref the revision to compare with
 * @throws HubError see {@link buildDiffArgs}
 */
export async function reviewDiff(
  paths: ProjectPaths,
  ref: string,
  scope: Omit<EntryScope, 'types' | 'includesArchived'>,
): Promise<readonly ReviewFinding<ProjectEntry>[]> {
  const diffArgs = await buildDiffArgs(paths.root, ref);
  const files = await listDiffFiles(paths.root, diffArgs, GENERATED_FILES);
  const history = await findRemovedFiles(paths.root, diffArgs);
  const entries = (await loadUnchangedEntries(paths, diffArgs.at(-1) ?? ref, files, scope)).filter(isActiveEntry);
  const mentionedNames = new Set(entries.flatMap(({ content }) => [...extractCodeNames(content)]));
  const namesInRemovedLines = new Set<string>();
  const lines = await sampleDiffLines(paths.root, diffArgs, GENERATED_FILES, (line) => {
    for (const [word] of line.matchAll(/[A-Za-z_][\w-]*/g)) if (mentionedNames.has(word)) namesInRemovedLines.add(word);
  });
  const localFindings: ReviewFinding<ProjectEntry>[] = [];
  for (const entry of entries) {
    const removedNames = findMissingFiles(entry.content, 0, history).flatMap((file) =>
      file.newPath === undefined ? [file.path] : [],
    );
    for (const name of extractCodeNames(entry.content)) {
      if (namesInRemovedLines.has(name) && (await isRemovedFromCode(paths.root, name))) removedNames.push(name);
    }
    const removedNameList = removedNames.join(', ');
    if (removedNameList !== '')
      localFindings.push({
        entry,
        about: removedNameList,
        why: [`This change removes code that the entry mentions: ${removedNameList}.`],
      });
  }
  if (files.length === 0) return localFindings;
  const commitMessages = await queryGit(paths.root, ['log', '--no-merges', '--format=%B', `${ref}..HEAD`, '--']);
  const remainingFiles = files.filter((file) => history.has(file) || history.findMissing(file) === undefined);
  const topic = extractDiffTopic(remainingFiles, lines, commitMessages, (await listGitFiles(paths.root)) ?? []);
  const types = ['decision', 'convention'] as const;
  let corpusStats = EMPTY_CORPUS_STATS;
  const { receivedEntries } = await queryEntries(
    paths,
    { ...scope, types, includesArchived: true, includesLocal: false },
    (sql, view, { source }) => {
      const selection = selectSearchCandidates(sql, topic, { limit: 100 }, view);
      ({ corpusStats } = selection);
      return source.addDraftEdits(selection.candidates);
    },
  );
  const otherProjectEntries = receivedEntries.filter(
    (entry) =>
      entry.origin !== scope.project && entry.flag === undefined && isActiveEntry(entry) && entry.stage !== 'draft',
  );
  const hits = findRelatedEntries(topic, otherProjectEntries, corpusStats).slice(0, MAX_FROM_OTHER_PROJECTS);
  return [...localFindings, ...hits.map(({ entry, line }) => ({ entry, about: line, why: [line] }))];
}
