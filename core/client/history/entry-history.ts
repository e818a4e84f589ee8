/**
 * Reads the texts that the entries in `.context` have had in Git. The code in `share-states` compares them with the
 * shared versions, to tell an edit from an outdated checkout, and a deleted entry from one that this branch never had.
 */

import fs from 'node:fs';
import path from 'node:path';
import { onHubError } from '../../base/errors';
import { toRelativePath } from '../../machine/files/relative-path';
import { sha256Hex } from '../../machine/files/sha256';
import { listCommittedFiles, readFileVersions } from '../../machine/git/committed-files';
import { listTextChanges, listVersionNames, readPatches } from '../../machine/git/file-changes';
import { listFileVersions } from '../../machine/git/file-history';
import { listMissingBlobs } from '../../machine/git/missing-history';
import { findRepositoryRoot } from '../../machine/git/repository';
import { findSnapshot } from '../../machine/git/snapshot';
import { ID_PREFIX, parseIdComment } from '../../model/context-files/comments';
import { isDerivedId } from '../../model/context-files/model';
import { parseContext } from '../../model/context-files/parse';
import { ENTRY_TYPES, type EntryType } from '../../model/entry/entry';
import { renderField } from '../../model/fields/labels';
import { getTextForms, type TextForms } from '../../stored-forms/shares/legacy-text';
import { listEntryFolders, listMainFiles } from '../project/entry-files';
import { getLocalId } from '../project/local-entries';
import { type ProjectPaths, isEntryFileName } from '../project/project-directory';
import type { HubFolder } from '../state/hub-folder';

/** The maximum number of commits read per file, so that the cost doesn't grow with the project's age. */
const MAX_COMMITS = 100;
/** Fewer commits are read of a large file, so that its versions add up to about this size. */
const MAX_HISTORY_BYTES = 16 * 1024 * 1024;

/** An entry's text at one commit, formatted as it would be for sharing. */
export interface CommittedText extends TextForms {
  readonly commit: string;
  /** The commit's index in the log, where 0 is the newest. */
  readonly position: number;
  readonly sha256: string;
  /** Known only for a decision record. For an entry, see {@link wasPrivateIn}. */
  readonly isPrivate?: boolean;
}

interface TextHistory {
  /** The entry's committed versions, newest first. */
  readonly commits: readonly CommittedText[];
  /** The entry's title as of the newest commit. */
  readonly title: string;
  readonly content: string;
}

export interface BranchHistory {
  /** Each entry's history, by entry ID. */
  readonly texts: ReadonlyMap<string, TextHistory>;
  /** Whether older commits may have been left unread. */
  readonly isTruncated: boolean;
}

/** Includes the usual spelling, which a commit may have even if the working tree has another. */
const listMainPaths = (paths: ProjectPaths, type: EntryType): readonly string[] => [
  ...new Set([...listMainFiles(paths, type), paths.files[type]]),
];

const listFolderPaths = (paths: ProjectPaths, type: EntryType): readonly string[] => [
  ...new Set([...listEntryFolders(paths, type), paths.entryFolders[type]]),
];

const getEntryPaths = (paths: ProjectPaths, type: EntryType): readonly string[] => [
  ...listMainPaths(paths, type),
  ...listFolderPaths(paths, type),
];

interface VersionListing {
  /** Input for `git cat-file --batch`, with an object name and a commit on each line, newest first. */
  readonly batchInput: string;
  readonly isTruncated: boolean;
}

type VersionLister = (paths: ProjectPaths, type: EntryType, refs: readonly string[]) => Promise<VersionListing>;

/** By default, Git leaves out the side of a merge whose changes were all discarded. The user has seen that text. */
const ALL_SIDES = '--simplify-merges';

const getMaxCommits = (file: string): number =>
  Math.min(MAX_COMMITS, Math.ceil(MAX_HISTORY_BYTES / (fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0)));

async function listRecentVersions(root: string, fileOrFolder: string, refs: readonly string[], maxCount: number) {
  const versions = await listFileVersions(root, toRelativePath(root, fileOrFolder), [ALL_SIDES, ...refs]);
  const recentVersions = new Set(
    [...Map.groupBy(versions, ({ file }) => file).values()].flatMap((fileVersions) => fileVersions.slice(0, maxCount)),
  );
  return versions.filter((version) => recentVersions.has(version));
}

async function listFolderVersions(paths: ProjectPaths, type: EntryType, refs: readonly string[]) {
  const listings = await Promise.all(
    listFolderPaths(paths, type).map((folder) => listRecentVersions(paths.root, folder, refs, MAX_COMMITS)),
  );
  return listings.flat().filter(({ file }) => isEntryFileName(path.basename(file)));
}

const toBatchInput = (versions: readonly { readonly blob: string; readonly commit: string }[]): string =>
  versions.map(({ blob, commit }) => `${blob} ${commit}\n`).join('');

async function listMainFileVersions(root: string, file: string, refs: readonly string[]): Promise<VersionListing> {
  const maxCount = getMaxCommits(file);
  const batchInput = await listVersionNames(root, toRelativePath(root, file), [ALL_SIDES, ...refs], maxCount);
  return { batchInput, isTruncated: batchInput.split('\n').length > maxCount };
}

const listAllVersions: VersionLister = async (paths, type, refs) => {
  const [folderVersions, ...listings] = await Promise.all([
    listFolderVersions(paths, type, refs),
    ...listMainPaths(paths, type).map((file) => listMainFileVersions(paths.root, file, refs)),
  ]);
  return {
    batchInput: toBatchInput(folderVersions) + listings.map(({ batchInput }) => batchInput).join(''),
    isTruncated: listings.some(({ isTruncated }) => isTruncated),
  };
};

/** Like `listAllVersions`, but skips the file contents that a partial clone hasn't downloaded. */
const listPresentVersions: VersionLister = async (paths, type, refs) => {
  const missingBlobs = await listMissingBlobs(paths.root, refs, getEntryPaths(paths, type));
  const versions = await listFolderVersions(paths, type, refs);
  for (const file of listMainPaths(paths, type))
    versions.push(...(await listRecentVersions(paths.root, file, refs, getMaxCommits(file))));
  return { batchInput: toBatchInput(versions.filter(({ blob }) => !missingBlobs.has(blob))), isTruncated: true };
};

/** Lists only the files of one commit. This is also the fallback for a partial clone that lacks older trees. */
const listTipVersions: VersionLister = async (paths, type, [ref = 'HEAD']) => {
  const pathspecs = getEntryPaths(paths, type).map((file) => toRelativePath(paths.root, file));
  const versions = (await listCommittedFiles(paths.root, ref, pathspecs))
    .filter(({ file }) => isEntryFileName(path.posix.basename(file)))
    .map(({ blob }) => ({ blob, commit: 'tip' }));
  return { batchInput: toBatchInput(versions), isTruncated: true };
};

async function readTexts(
  paths: ProjectPaths,
  project: string,
  types: readonly EntryType[],
  refs: readonly string[],
  listVersions: VersionLister,
): Promise<BranchHistory> {
  const { root } = paths;
  const historiesById = new Map<string, { commits: CommittedText[]; title: string; content: string }>();
  let isTruncated = false;

  for (const type of types) {
    const { batchInput, ...listing } = await listVersions(paths, type, refs);
    isTruncated ||= listing.isTruncated;
    for (const [position, { commit, fileText }] of (await readFileVersions(root, batchInput)).entries()) {
      for (const entry of parseContext(type, fileText).entries) {
        const id = getLocalId(entry, project);
        const { content, legacyContents } = getTextForms(entry);
        const textHistory = historiesById.get(id) ?? { commits: [], title: entry.title, content };
        const newerCommit = textHistory.commits.at(-1);
        // Most commits don't change a given entry, so reuse one copy of its text.
        const text = newerCommit?.content === content ? newerCommit : { content, sha256: sha256Hex(content) };
        textHistory.commits.push({ ...text, legacyContents, commit, position });
        historiesById.set(id, textHistory);
      }
    }
  }

  return { texts: historiesById, isTruncated };
}

/**
 * Reads the committed texts of a project's entries.
 * @param refs other branches, in `git log` syntax
 * @returns `undefined` if Git isn't installed, or there is no repository or commit
 */
export async function readBranchHistory(
  paths: ProjectPaths,
  project: string,
  types: readonly EntryType[],
  refs: readonly string[] = [],
): Promise<BranchHistory | undefined> {
  if (findRepositoryRoot(paths.root) === undefined) return undefined;
  const tryReading = (listVersions: VersionLister): Promise<BranchHistory | undefined> =>
    readTexts(paths, project, types, refs, listVersions).catch(onHubError(() => undefined));
  // A partial clone lacks old objects, so reading the full history may fail or time out.
  const history = await tryReading(listAllVersions);
  if (history !== undefined || refs.length > 0) return history;
  return (await tryReading(listPresentVersions)) ?? tryReading(listTipVersions);
}

/**
 * Reads the entries of one type in a branch's last commit.
 * @returns their text by ID, or `undefined` if Git fails
 */
export function readBranchTip(
  paths: ProjectPaths,
  project: string,
  type: EntryType,
  ref: string,
): Promise<ReadonlyMap<string, TextForms> | undefined> {
  const { root } = paths;
  const read = async (): Promise<ReadonlyMap<string, TextForms>> => {
    const files = await readFileVersions(root, (await listTipVersions(paths, type, [ref])).batchInput);
    const entries = files.flatMap(({ fileText }) => parseContext(type, fileText).entries);
    return new Map(entries.map((entry) => [getLocalId(entry, project), getTextForms(entry)]));
  };
  return read().catch(onHubError(() => undefined));
}

/** Whether an entry's file was private in a commit. If Git fails, it may have been. */
export async function wasPrivateIn(
  paths: ProjectPaths,
  project: string,
  { type, ids }: { readonly type: EntryType; readonly ids: readonly string[] },
  commit: string,
): Promise<boolean> {
  const { findPrivateFile } = await import('../../documents/records/private-files');
  const read = async (): Promise<boolean> => {
    const pathspecs = getEntryPaths(paths, type).map((file) => toRelativePath(paths.root, file));
    const files = await listCommittedFiles(paths.root, commit, pathspecs);
    // Git repeats the word after each blob, which here is the file's index.
    const versions = await readFileVersions(paths.root, files.map(({ blob }, index) => `${blob} ${index}\n`).join(''));
    return versions
      .map(({ commit: index, fileText }) => ({ file: files[Number(index)]?.file ?? '', text: fileText }))
      .filter((source) => findPrivateFile(source) !== undefined)
      .some(({ text }) => parseContext(type, text).entries.some((entry) => ids.includes(getLocalId(entry, project))));
  };
  return read().catch(onHubError(() => true));
}

interface NamedEntry {
  readonly id: string;
  readonly type: EntryType;
  readonly title: string;
}

/** Lists the commits that add or delete an entry, newest first. Other lines may have its ID or its title too. */
async function listAdditionsAndDeletions(
  paths: ProjectPaths,
  { id, type, title }: NamedEntry,
  refs: readonly string[],
): Promise<{ readonly timeMs: number; readonly isDeletion: boolean }[]> {
  // Parse the line as an entry. A heading without a date starts one only if a field follows it, so add a field.
  const readTitle = (line: string): string | undefined =>
    parseContext(type, `${line}\n\n${renderField('context', 'Any')}`).entries[0]?.title;
  const identifiesEntry = (line: string): boolean =>
    isDerivedId(id) ? readTitle(line) === title : parseIdComment(line)?.id === id;

  const marker = isDerivedId(id) ? title : ID_PREFIX + id;
  const changes = await listTextChanges(paths.root, marker, refs, getEntryPaths(paths, type));
  return changes
    .map(({ timeMs, addedLines, removedLines }) => ({
      timeMs,
      growth: addedLines.filter(identifiesEntry).length - removedLines.filter(identifiesEntry).length,
    }))
    .filter(({ growth }) => growth !== 0)
    .map(({ timeMs, growth }) => ({ timeMs, isDeletion: growth < 0 }));
}

/**
 * Whether one of the commits deletes an entry. Such a commit has no text of the entry, so its history doesn't show it.
 * @param refs revisions in `git log` syntax
 */
export async function isDeletedInCommits(
  paths: ProjectPaths,
  entry: NamedEntry,
  refs: readonly string[],
): Promise<boolean> {
  return (await listAdditionsAndDeletions(paths, entry, refs)).some(({ isDeletion }) => isDeletion);
}

/**
 * Returns when a branch that has an entry added it again, in epoch milliseconds, or undefined if it never deleted it.
 */
export async function readRestoreTime(
  paths: ProjectPaths,
  entry: NamedEntry,
  ref: string,
): Promise<number | undefined> {
  const [latest, previous] = await listAdditionsAndDeletions(paths, entry, [ref]);
  return latest?.isDeletion === false && previous?.isDeletion === true ? latest.timeMs : undefined;
}

/** Returns when a branch that lacks an entry deleted it, in epoch milliseconds, or undefined if Git doesn't show that. */
export async function readDeletionTime(
  paths: ProjectPaths,
  entry: NamedEntry,
  ref: string,
): Promise<number | undefined> {
  const [latest] = await listAdditionsAndDeletions(paths, entry, [ref]);
  return latest?.isDeletion === true ? latest.timeMs : undefined;
}

/** Lists the IDs of the entries in the added and removed lines of some patches. */
function listIdsInPatches(patches: string, type: EntryType, projectNames: readonly string[]): string[] {
  const ids: string[] = [];
  // Each hunk starts with a line such as "@@ -1,2 +1,3 @@". Without the leading + and -, it is a piece of the file.
  for (const hunk of patches.split(/^@@ .*\n/m)) {
    const text = hunk.replaceAll(/^[+-]/gm, '');
    const { entries } = parseContext(type, text);
    for (const entry of entries) for (const name of projectNames) ids.push(getLocalId(entry, name));

    // An ID comment can be in a different hunk from its heading.
    for (const line of text.split(/\r?\n/)) {
      const comment = parseIdComment(line);
      if (comment !== undefined) ids.push(comment.id);
    }
  }
  return ids;
}

/** Returns the IDs of all entries ever committed to the branch, or `undefined` if the history is unavailable. */
export async function readBranchIds(
  { project: paths, branchIds, askGit }: HubFolder,
  projectNames: readonly string[],
): Promise<ReadonlySet<string> | undefined> {
  const { root } = paths;
  const ids = new Set<string>();
  if (findRepositoryRoot(root) === undefined) return ids;

  const { head, isShallow = false } = (await findSnapshot(root, askGit)) ?? {};
  if (head === undefined) return ids;
  if (isShallow) return undefined;

  // A list that was saved without `v2` may be incomplete.
  const cacheKey = [head, ...projectNames, 'v2'].join(' ');
  const [cached] = (await branchIds.read()).values as readonly {
    readonly key: string;
    readonly ids?: readonly string[];
  }[];
  if (cached?.key === cacheKey) return cached.ids && new Set(cached.ids);

  const patchesByType = await Promise.all(
    ENTRY_TYPES.map((type) => readPatches(root, head, getEntryPaths(paths, type))),
  ).catch(onHubError(() => undefined));
  for (const [typeIndex, type] of ENTRY_TYPES.entries()) {
    for (const id of listIdsInPatches(patchesByType?.[typeIndex] ?? '', type, projectNames)) ids.add(id);
  }

  // Cache failures too, because Git may take a long time to fail.
  await branchIds
    .replace([{ key: cacheKey, ids: patchesByType && [...ids] }], { isLockHeld: false })
    .catch(() => undefined);
  return patchesByType && ids;
}
