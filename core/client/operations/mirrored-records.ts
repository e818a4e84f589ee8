/** Finds the decision record that an entry comes from. Only a change to that file changes the entry. */

import { HubError } from '../../base/errors';
import { shellCommand } from '../../base/shell-quote';
import { findMirroredRecord } from '../../model/entry/record-source';
import { toSingleLine } from '../../model/entry/untrusted-text';
import type { ProjectItem } from '../share-states/project-item';
import { SharedTexts } from '../share-states/shared-texts';
import type { LoadedProject } from './loaded-project';

/** @returns the record's path in the project, which this checkout may lack */
export async function findRecord(
  loaded: LoadedProject,
  { versions, record }: ProjectItem,
): Promise<string | undefined> {
  if (record !== undefined) return record.path;
  if (!(await loaded.isMirrored())) return undefined;
  const texts = await SharedTexts.load(loaded.getFolder(), versions);
  const counted = texts.dropLastDrafts(versions).at(-1);
  const text = counted && texts.get(counted);
  return text && findMirroredRecord(text);
}

/** @throws HubError `usage` if the item comes from a record */
export async function assertNotRecord(
  loaded: LoadedProject,
  item: ProjectItem,
  action: 'change status' | 'delete' | 'edit',
): Promise<void> {
  const record = await findRecord(loaded, item);
  if (record === undefined) return;
  const advice = {
    'change status': "This checkout doesn't have that ADR. Pull, or check out the default branch.",
    delete: shellCommand`ctx keeps ADRs. If it no longer applies: ctx retire ${record}`,
    edit: 'Edit that file, and merge the change.',
  }[action];
  throw new HubError('usage', `"${toSingleLine(item.title)}" comes from ${toSingleLine(record, 300)}.`, { advice });
}
