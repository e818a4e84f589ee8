/** Finds the decision record that a mirror has converted an entry from. Only a change to that file changes the entry. */
import { HubError } from '../../base/errors';
import { findMirroredRecord } from '../../entry/record-source';
import { toSingleLine } from '../../entry/untrusted-text';
import type { ProjectItem } from '../share-states/project-item';
import { SharedTexts } from '../share-states/shared-texts';
import type { LoadedProject } from './loaded-project';

/** @returns the record's path in the project, which this checkout may lack */
export async function findRecord(loaded: LoadedProject, { versions }: ProjectItem): Promise<string | undefined> {
  if (!(await loaded.isMirrored())) return undefined;
  const texts = await SharedTexts.load(loaded.getFolder(), versions);
  const [counted] = texts.dropLastDrafts(versions).slice(-1);
  const text = counted && texts.get(counted);
  return text && findMirroredRecord(text);
}

const ADVICE = {
  accept: 'Set the status in that file',
  retire: 'Mark it as deprecated or superseded in that file',
  delete: 'Delete that file',
  edit: 'Edit that file',
} as const;

/** @throws HubError `usage` if the item comes from a record */
export async function assertNotRecord(
  loaded: LoadedProject,
  item: ProjectItem,
  action: keyof typeof ADVICE,
): Promise<void> {
  const record = await findRecord(loaded, item);
  if (record === undefined) return;
  throw new HubError('usage', `"${toSingleLine(item.title)}" comes from ${toSingleLine(record, 300)}.`, {
    advice: `${ADVICE[action]}, and merge the change.`,
  });
}
