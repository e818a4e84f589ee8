/**
 * Repeats an imported entry's new status in the ADR that it was imported from, so that people who read the ADR's file
 * aren't misled. If that isn't possible, as with a guideline from `AGENTS.md`, it says that the file is unchanged.
 *
 * `Checkout.apply` calls this once the entries are saved. The entry is what the user has asked to change, so no problem
 * with its source makes that change fail.
 */

import { onHubError } from '../../base/errors';
import { type DecisionRecord, getRecordStage } from '../../documents/records/record';
import { getDeclaredStage } from '../../model/entry/status';
import { getField } from '../../model/fields/parse';
import type { DeclaredStage } from '../../model/fields/status';
import { findSuccessorReference } from '../../model/lifecycle/references';
import { recordSourceEdits } from '../project/import-history';
import { readImportSource } from '../project/stale-copies';
import type { ChangedCopy } from './changed-copies';
import type { LoadedProject } from './loaded-project';
import { findTarget, planStatusChanges, type StatusChange } from './plan-record-status';
import { formatPath, writeRecords } from './record-files';

/** Matches the reason in a status that `buildRetiredFields` has written. */
const REASON = / on \d{4}-\d\d-\d\d: (.+)/;

const describeUnchanged = ({ source, entry }: ChangedCopy, explanation = 'Update it yourself.'): string =>
  `"${formatPath(entry.title)}" was imported from ${formatPath(source)}, which ctx didn't change. ${explanation}`;

async function findSourceRecord(loaded: LoadedProject, copy: ChangedCopy): Promise<DecisionRecord | undefined> {
  if (copy.entry.type !== 'decision') return undefined;
  const items = await loaded.readRecords();
  return items.find(copy.id) ?? items.collection.records.find(({ path, key }) => path === copy.source && key === '');
}

/** @returns undefined if ctx has no status for the stage */
async function toStatusChange(
  loaded: LoadedProject,
  record: DecisionRecord,
  content: string,
  stage: DeclaredStage,
): Promise<StatusChange | undefined> {
  if (stage === 'current') return { record, kind: 'accepted' };
  if (stage !== 'obsolete') return undefined;

  const reason = REASON.exec(getField(content, 'status') ?? '')?.[1];
  const reference = findSuccessorReference(content);
  if (reference !== undefined)
    return { record, kind: 'superseded', successor: await findTarget(loaded, reference), reason };
  return { record, kind: getRecordStage(record) === 'proposed' ? 'rejected' : 'deprecated', reason };
}

/**
 * Writes all of the statuses or none, because one ADR's status may contradict another's.
 * @returns a note for each file that was written
 */
async function writeStatuses(loaded: LoadedProject, changes: readonly StatusChange[]): Promise<string[]> {
  const steps = await planStatusChanges(loaded, changes);
  const edits = steps.map(({ edit }) => edit).filter((edit) => edit?.kind === 'record');
  await writeRecords(loaded, edits, () => recordSourceEdits(loaded.paths, edits));
  const notes = changes
    .filter(({ record }) => edits.some(({ path }) => path === record.path))
    .map(({ record, kind }) => `Marked ${formatPath(record.path)} as ${kind} too.`);
  return [...notes, ...new Set(steps.map(({ notice }) => notice).filter((notice) => notice !== undefined))];
}

/**
 * @param loaded the project after the entries were saved
 * @returns what to tell the user
 */
export async function updateSources(loaded: LoadedProject, copies: readonly ChangedCopy[]): Promise<string[]> {
  const notes: string[] = [];
  const changesByCopy = new Map<ChangedCopy, StatusChange>();
  for (const copy of copies) {
    const stage = getDeclaredStage(copy.entry);
    const record = await findSourceRecord(loaded, copy).catch(onHubError(() => undefined));
    if (record !== undefined && getRecordStage(record) === stage && !copy.wasUnfilled) continue;

    const change = record && (await toStatusChange(loaded, record, copy.entry.content, stage));
    if (change !== undefined) changesByCopy.set(copy, change);
    // A deleted source usually means that the team has switched to `.context`.
    else if ((await readImportSource(loaded.paths.root, copy.source)) !== undefined)
      notes.push(describeUnchanged(copy));
  }

  const writeNotes = await writeStatuses(loaded, [...changesByCopy.values()]).catch(
    onHubError(({ problem }) => {
      // The entry itself has changed.
      const cause = problem.replace(', so nothing was changed', '');
      return [...changesByCopy.keys()].map((copy) => describeUnchanged(copy, `${cause} Update it yourself.`));
    }),
  );
  return [...notes, ...writeNotes];
}
