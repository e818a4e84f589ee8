/** Reads the share states that `ctx status` reports from the local index, so that unchanged files aren't parsed. */

import { type IndexedEntry, toFileEntry } from '../local-index/indexed-entry';
import { isSettled, LocalIndex } from '../local-index/local-index';
import { readVersions, type VersionIndex } from '../outbox/entry-versions';
import { readContextFile } from '../project/context-file';
import { findClashingIds } from '../project/duplicate-ids';
import { getLocalId } from '../project/local-entries';
import type { HubFolder } from '../state/hub-folder';
import { findLeftOutText, type LeftOutText } from './left-out-text';
import { findOversharedEntries, mayBeOvershared, type OversharedEntry } from './overshared-text';
import { addRuleStates, compareEntries, type ProjectStates } from './project-states';

/** Returns why entries can't be shared: a merge conflict in their file, or a duplicate ID. */
function findBlockers({ files }: LocalIndex): ReadonlyMap<IndexedEntry, string> {
  // Both sides of a merge conflict usually have the same ID.
  const candidates = files.flatMap(({ conflict, entries }) => (conflict === undefined ? entries : []));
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

/** @returns by ID, the entries that sections follow, and the sections that are parsed as entries */
async function readLeftOutText(
  { files }: LocalIndex,
  project: string,
  versions: VersionIndex,
): Promise<ReadonlyMap<string, LeftOutText>> {
  const leftOutById = new Map<string, LeftOutText>();
  // The index has a warning for each file with such a section.
  for (const { file, type } of files.filter(({ warning }) => warning !== undefined)) {
    const source = await readContextFile(file, type);
    if (source === undefined) continue;
    for (const entry of source.document.entries) {
      const leftOut = findLeftOutText({ entry, source }, project, versions);
      if ((leftOut.leftOutSections ?? leftOut.ownerId) !== undefined)
        leftOutById.set(getLocalId(entry, project), leftOut);
    }
  }
  return leftOutById;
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
  // The index's versions lack the text that was sent, which shows whether an entry was overshared.
  const versions = await readVersions(folder);
  const blockers = findBlockers(index);
  const leftOutById = await readLeftOutText(index, project, versions);
  const needsState = (entry: IndexedEntry): boolean =>
    blockers.has(entry) || leftOutById.has(entry.id) || !isSettled(entry, versions.get(entry.id));
  const settledIds = index.entries.filter((entry) => !needsState(entry)).map(({ id }) => id);
  const entries = index.entries.filter(needsState).map((entry) => ({
    ...toFileEntry(entry),
    blocker: blockers.get(entry),
    ...leftOutById.get(entry.id),
    // The index classifies a task without its checkbox.
    declaredStage: entry.state === undefined ? entry.declaredStage : undefined,
  }));
  const states = await compareEntries({ folder, project, versions, settledIds }, entries);
  return addRuleStates(folder, { ...states, overshared: await readOvershared(index, project, versions) });
}
