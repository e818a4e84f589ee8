/**
 * Reads the share states that `ctx status` reports. An entry is "settled" if its file has the text of its newest shared
 * version, so that there is nothing to report. The local index shows which entries are settled, so their files don't
 * have to be parsed.
 */

import { onHubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import {
  findOversharedEntries,
  mayBeOvershared,
  type OversharedEntry,
} from '../../stored-forms/shares/overshared-text';
import { type IndexedEntry, type IndexedFile, toFileEntry } from '../local-index/indexed-entry';
import { isSettled } from '../local-index/indexed-versions';
import { LocalIndex } from '../local-index/local-index';
import { readVersions, type VersionIndex } from '../outbox/entry-versions';
import { readContextFile } from '../project/context-file';
import { findClashingIds } from '../project/duplicate-ids';
import { getLocalId } from '../project/local-entries';
import type { HubFolder } from '../state/hub-folder';
import { IndexPart } from '../state/index-folder';
import { findLeftOutText, type LeftOutText } from './left-out-text';
import { addRuleStates, compareEntries, type ProjectStates } from './project-states';

/** Returns why entries can't be shared: a merge conflict in their file, or a duplicate ID. */
function findBlockers({ files }: LocalIndex): ReadonlyMap<IndexedEntry, string> {
  // Both sides of a merge conflict usually have the same ID.
  const candidates = files.filter(({ conflict }) => conflict === undefined).flatMap(({ entries }) => entries);
  const clashes = findClashingIds(candidates, ({ type, sha256 }) => `${type} ${sha256}`);
  const blockers = new Map<IndexedEntry, string>();
  for (const { conflict, entries } of files) {
    for (const entry of entries) {
      const blocker = conflict ?? clashes.get(entry.id);
      if (blocker !== undefined) blockers.set(entry, blocker);
    }
  }
  return blockers;
}

async function readOvershared(
  { files }: LocalIndex,
  project: string,
  versions: VersionIndex,
): Promise<OversharedEntry[]> {
  const overshared: OversharedEntry[] = [];
  for (const { file, type, entries } of files) {
    if (!entries.some((entry) => mayBeOvershared(entry, versions))) continue;
    const parsedEntries = (await readContextFile(file, type))?.document.entries ?? [];
    const localEntries = parsedEntries.map((entry) => ({ entry, id: getLocalId(entry, project) }));
    overshared.push(...findOversharedEntries(localEntries, versions));
  }
  return overshared;
}

type LeftOutById = readonly (readonly [id: string, leftOut: LeftOutText])[];

/** Caches the left-out text, because finding it takes a parse of the whole file, and it may stay there for months. */
const leftOutPart = new IndexPart<{ readonly key: string; readonly leftOutById: LeftOutById }>('left-out');

/** The key of a cache that has been cleared. Any other key is a hash of what the cached text depends on. */
const CLEARED_KEY = '';

async function parseLeftOutText(files: readonly IndexedFile[], project: string, versions: VersionIndex) {
  const leftOutById: [string, LeftOutText][] = [];
  for (const { file, type } of files) {
    const source = await readContextFile(file, type);
    if (source === undefined) continue;
    for (const entry of source.document.entries) {
      const leftOut = findLeftOutText({ entry, source }, project, versions);
      if (leftOut.leftOutSections !== undefined || leftOut.ownerId !== undefined)
        leftOutById.push([getLocalId(entry, project), leftOut]);
    }
  }
  return leftOutById;
}

/** @returns the entries that sections follow, and the sections that are parsed as entries */
async function readLeftOutText(
  folder: HubFolder,
  index: LocalIndex,
  project: string,
  versions: VersionIndex,
): Promise<LeftOutById> {
  // The index has a warning for each file with such a section.
  const files = index.files.filter(({ warning }) => warning !== undefined);
  const cached = leftOutPart.read(folder.project, folder.env);
  if (files.length === 0) {
    // Clear the cached copy, because the user may have deleted a section that was private.
    if (cached !== undefined && cached.key !== CLEARED_KEY)
      await leftOutPart.write(folder.project, folder.env, { key: CLEARED_KEY, leftOutById: [] });
    return [];
  }

  const key = sha256Hex(
    JSON.stringify([project, files.map(({ file, sha256 }) => [file, sha256]), [...versions.keys()]]),
  );
  if (cached?.key === key) return cached.leftOutById;

  const leftOutById = await parseLeftOutText(files, project, versions);
  // The sections may have been shared as part of an entry, and ctx must not keep a copy of retracted text.
  const isRetracted = leftOutById.some(([id]) => versions.get(id)?.some(({ redacted }) => redacted === true) === true);
  const isUnchanged = (await LocalIndex.load(folder.project, project, folder.env)) === index;
  if (isUnchanged && !isRetracted) await leftOutPart.write(folder.project, folder.env, { key, leftOutById });
  return leftOutById;
}

/**
 * Like `readVersions`, but verifies only the ledger's new lines. The versions of a settled entry may lack their text.
 */
export async function readIndexedVersions(folder: HubFolder, project: string): Promise<VersionIndex> {
  // An unreadable entry file says nothing about the versions.
  const index = await LocalIndex.load(folder.project, project, folder.env).catch(onHubError(() => undefined));
  return index?.versions ?? readVersions(folder);
}

/** Like {@link readIndexedVersions}, for a caller that needs no texts. It usually looks at no entry file. */
export async function readVersionsWithoutTexts(folder: HubFolder, project: string): Promise<VersionIndex> {
  const versions = await LocalIndex.loadVersions(folder.project, project, folder.env).catch(
    onHubError(() => undefined),
  );
  return versions ?? readVersions(folder);
}

/**
 * Like `readProjectStates`, but leaves out the entries whose text the hub already has, and the locations of the others.
 * @throws HubError if a file can't be read, or isn't UTF-8
 */
export async function readUnsettledStates(folder: HubFolder, project: string): Promise<ProjectStates> {
  const index = await LocalIndex.load(folder.project, project, folder.env);
  await index.save();
  // A skipped file's entries would seem deleted, so fail with the error from reading it.
  for (const { file, type, isSkipped } of index.files) if (isSkipped === true) await readContextFile(file, type);

  const blockers = findBlockers(index);
  const versions = index.versions ?? (await readVersions(folder));
  const leftOutById = new Map(await readLeftOutText(folder, index, project, versions));

  const needsState = (entry: IndexedEntry): boolean =>
    entry.privateFile !== undefined ||
    blockers.has(entry) ||
    leftOutById.has(entry.id) ||
    !isSettled(entry, versions.get(entry.id));
  const settledIds = index.entries.filter((entry) => !needsState(entry)).map(({ id }) => id);
  const entries = index.entries.filter(needsState).map((entry) => ({
    ...toFileEntry(entry),
    blocker: blockers.get(entry),
    ...leftOutById.get(entry.id),
    // The index classifies a task without its checkbox.
    declaredStage: entry.state === undefined ? entry.declaredStage : undefined,
  }));

  const states = await compareEntries({ folder, project, versions, settledIds }, entries);
  return addRuleStates(folder, { ...states, overshared: await readOvershared(index, project, versions) }, versions);
}
